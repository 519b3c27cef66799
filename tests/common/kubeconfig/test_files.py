"""Kubeconfigs are found and merged as kubectl does it."""

from __future__ import annotations

import json
import os
import traceback
from pathlib import Path

import pytest
import yaml

from clickhouse_byoc.common.kubeconfig import select_context
from clickhouse_byoc.contract.documents import Document
from clickhouse_byoc.errors import KubeconfigError


def write(file: Path, name: str, server: str, user: Document | None = None, **top: object) -> str:
    document = {
        "current-context": name,
        "contexts": [{"name": name, "context": {"cluster": name, "user": name}}],
        "clusters": [{"name": name, "cluster": {"server": server, "certificate-authority": "ca"}}],
        "users": [{"name": name, "user": user or {"token": server}}],
    } | {key.replace("_", "-"): value for key, value in top.items()}
    file.parent.mkdir(exist_ok=True)
    file.write_text(yaml.safe_dump(document))
    return str(file)


def listed(*files: object) -> dict[str, str]:
    return {"KUBECONFIG": os.pathsep.join(map(str, files))}


def server_of(document: Document) -> str:
    [cluster] = document["clusters"]
    return str(cluster["cluster"]["server"])


def test_the_path_goes_before_the_variable_and_that_before_the_home(tmp_path: Path) -> None:
    write(tmp_path / ".kube/config", "c", "home")
    write(tmp_path / "given", "c", "given")
    home = {"HOME": str(tmp_path), "KUBECONFIG": ""}
    both = home | listed(write(tmp_path / "variable", "c", "variable"))
    assert server_of(select_context(home, context=None)) == "home"
    assert server_of(select_context(both, context=None)) == "variable"
    assert server_of(select_context(both, context=None, path="~/given")) == "given"
    with pytest.raises(KubeconfigError, match=r"no kubeconfig at .*gone"):
        select_context(home | listed(tmp_path / "gone"), context=None)
    with pytest.raises(KubeconfigError, match=r"no kubeconfig at .*gone"):
        select_context(both, context=None, path=str(tmp_path / "gone"))


def test_the_first_file_wins_and_missing_or_empty_ones_are_skipped(tmp_path: Path) -> None:
    (tmp_path / "empty").touch()
    environment = listed(
        *("", tmp_path / "gone", tmp_path / "empty"),
        write(tmp_path / "1", "a", "first", current_context=""),
        write(tmp_path / "2", "b", "second"),
        write(tmp_path / "3", "a", "third"),
    )
    assert server_of(select_context(environment, context=None)) == "second"
    assert server_of(select_context(environment, context="a")) == "first"
    assert select_context(environment, context="b")["users"] == [
        {"name": "b", "user": {"token": "second"}}
    ]


def test_paths_are_relative_to_the_file_that_names_them(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    user = {"client-certificate": "c", "client-key": "/k", "tokenFile": "t"}
    write(tmp_path / "a/config", "c", "s", users=None)
    write(tmp_path / "b/config", "c", "s", user | {"exec": {"command": "bin/login"}})
    monkeypatch.chdir(tmp_path)
    selected = select_context(listed("a/config", "b/config"), context=None)
    assert selected["clusters"][0]["cluster"]["certificate-authority"] == f"{tmp_path}/a/ca"
    assert selected["users"][0]["user"] == {
        "client-certificate": f"{tmp_path}/b/c",
        "client-key": "/k",
        "tokenFile": f"{tmp_path}/b/t",
        "exec": {"command": f"{tmp_path}/b/bin/login"},
    }


def test_a_bare_command_is_left_to_path_and_a_date_stays_text(tmp_path: Path) -> None:
    file = tmp_path / "config"
    write(file, "c", "s", {"exec": {"command": "aws"}, "expiry": "DATE"})
    file.write_text(file.read_text().replace("DATE", "2030-01-02T03:04:05Z"))
    [user] = json.loads(json.dumps(select_context(listed(file), context=None)))["users"]
    assert user["user"] == {"exec": {"command": "aws"}, "expiry": "2030-01-02T03:04:05Z"}


@pytest.mark.parametrize(("name", "problem"), [("x", "no context 'x'"), (None, "no current")])
def test_a_missing_context_names_those_that_exist(
    tmp_path: Path, name: str | None, problem: str
) -> None:
    files = [write(tmp_path / each, each, "s", current_context=None) for each in "ba"]
    with pytest.raises(KubeconfigError, match=rf"{problem}.* Its contexts are: a, b\.$"):
        select_context(listed(*files), context=name)


CONTEXT = "current-context: c\ncontexts: [{name: c, context: {cluster: k}}]\n"
INVALID = {
    "not YAML": ("token: [s3cret", "not a valid YAML mapping"),
    "a list": ("[s3cret]", "not a valid YAML mapping"),
    "users as a mapping": ("users: {token: s3cret}", "users must be a list"),
    "contexts as text": ("contexts: 5", "contexts must be a list"),
    "no cluster": (CONTEXT, "no cluster 'k'"),
    "no server": (CONTEXT + "clusters: [{name: k}]", "no server for cluster 'k'"),
}


@pytest.mark.parametrize(("text", "message"), INVALID.values(), ids=INVALID.keys())
def test_an_invalid_file_is_named_without_its_content(
    tmp_path: Path, text: str, message: str
) -> None:
    (tmp_path / "config").write_text(text)
    with pytest.raises(KubeconfigError, match=f"{tmp_path}/config .*{message}") as raised:
        select_context(listed(tmp_path / "config"), context=None)
    assert "s3cret" not in "".join(traceback.format_exception(raised.value, limit=0))
