import threading
from types import SimpleNamespace

import pytest

from clickhouse_byoc.infra.aws import support
from clickhouse_byoc.infra.config import ConfigError, parse
from clickhouse_byoc.infra.deploying import deploy
from tests.engine import MemoryMonitor, run
from tests.infra.config.documents import GOOD, changed


@pytest.fixture
def provider_arrived(monkeypatch):
    arrived, register = threading.Event(), MemoryMonitor.RegisterResource

    def note(monitor, request):
        if request.type == "pulumi:providers:aws":
            arrived.set()
        return register(monitor, request)

    monkeypatch.setattr(MemoryMonitor, "RegisterResource", note)
    return arrived


def test_the_engine_gets_the_provider_while_the_program_is_imported(provider_arrived, monkeypatch):
    def program():
        assert provider_arrived.wait(30)
        return lambda *_: SimpleNamespace(outputs={})

    monkeypatch.setattr(support, "program", program)
    run(lambda: deploy(parse(GOOD)))


def test_a_missing_key_file_is_reported_before_the_provider_changes(provider_arrived):
    document = changed("tailscale", {"enabled": True, "authKeyFile": "no-such-file"})
    with pytest.raises(ConfigError, match="authKeyFile"):
        run(lambda: deploy(parse(document)))
    assert not provider_arrived.is_set()
