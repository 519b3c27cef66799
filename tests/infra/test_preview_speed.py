import json

import pulumi
import pytest

from clickhouse_byoc.infra.preview_speed import DEBUG, drop_debug_lines
from tests.local.plugins.project import new_project


@pytest.fixture
def sent(monkeypatch):
    messages = []
    monkeypatch.setattr(pulumi.log, "debug", messages.append)
    return messages


def test_debug_lines_are_not_sent_unless_asked_for(sent, monkeypatch):
    monkeypatch.delenv(DEBUG, raising=False)
    drop_debug_lines()
    pulumi.log.debug("registering", resource=None)
    assert sent == []


def test_debug_lines_are_sent_on_request(sent, monkeypatch):
    monkeypatch.setenv(DEBUG, "1")
    drop_debug_lines()
    pulumi.log.debug("registering")
    assert sent == ["registering"]


NESTED = """
    import pulumi
    from clickhouse_byoc.infra.preview_speed import shorten_stack_traces

    class Group(pulumi.ComponentResource):
        def __init__(self, name, inner=None):
            super().__init__("test:index:Group", name)
            if inner:
                Group(inner)

    def create():
        Group("outer", "inner")

    shorten_stack_traces()
    create()
"""


@pytest.mark.engine
def test_the_state_keeps_source_positions_and_whole_traces_only_on_request(tmp_path, pulumi_cli):
    project = new_project(tmp_path, pulumi_cli)
    project.write(NESTED)
    project.init()

    def planned(**env):
        plan, _ = json.JSONDecoder().raw_decode(project.run("preview", "--json", **env).check())
        return {each["urn"].rpartition("::")[2]: each["newState"] for each in plan["steps"]}

    short, whole = planned(), planned(**{DEBUG: "1"})
    for name in ("outer", "inner"):
        assert short[name]["sourcePosition"] == whole[name]["sourcePosition"]
        assert len(short[name]["stackTrace"]) == 1 < len(whole[name]["stackTrace"])
    assert short["outer"]["sourcePosition"] != short["inner"]["sourcePosition"]
