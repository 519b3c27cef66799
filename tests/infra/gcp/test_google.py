"""How the checks of a project get credentials, and what they do while a service is busy."""

from pathlib import Path

import pytest
from werkzeug.wrappers import Request, Response

from clickhouse_byoc.infra.gcp import google
from clickhouse_byoc.infra.gcp.google import GoogleError, credentials_in, google_in, metadata_host
from clickhouse_byoc.local.gcp.storage.serving import serve_in_threads
from tests.clouds.worlds import free_port
from tests.local.gcp.stand_ins import StandIns, metadata


def test_a_pod_uses_its_own_identity_unless_a_file_is_named(tmp_path: Path) -> None:
    there, port = StandIns(), free_port()
    account = there.bound_pod("127.0.0.1", "control-plane")
    environment = {"HOME": str(tmp_path), "GCE_METADATA_HOST": f"127.0.0.1:{port}"}
    with metadata(there, "127.0.0.1", port):
        assert there.tokens[credentials_in(environment).token] == account
        with pytest.raises(GoogleError, match="there are no credentials"):
            credentials_in(environment | {"GOOGLE_APPLICATION_CREDENTIALS": "~/missing.json"})
        there.pods.clear()
        with pytest.raises(GoogleError, match="the metadata server gave no token"):
            credentials_in(environment)


@pytest.mark.parametrize(("name", "found"), [("Google Compute Engine\n", True), ("Laptop", False)])
def test_only_googles_machines_have_a_metadata_server(
    name: str, found: bool, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(google, "MACHINE_NAME", tmp_path / "name")
    assert metadata_host({}) is None
    google.MACHINE_NAME.write_text(name)
    assert (metadata_host({}) is not None) == found
    assert metadata_host({"NO_GCE_CHECK": "true"}) is None


def test_a_call_is_repeated_while_the_service_is_busy_but_not_after_a_refusal() -> None:
    statuses = [503, 200, 403, 200]

    @Request.application
    def fake_service(_: Request) -> Response:
        return Response("{}", statuses.pop(0))

    with serve_in_threads(fake_service, "127.0.0.1") as url:
        api = google_in({"GOOGLE_OAUTH_ACCESS_TOKEN": "a", "GOOGLE_IAM_CUSTOM_ENDPOINT": f"{url}/"})
        assert api.get("iam", "a") == {}
        with pytest.raises(GoogleError, match="403"):
            api.get("iam", "a")
