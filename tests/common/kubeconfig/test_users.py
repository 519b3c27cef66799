"""Every kind of user reaches the API server with the right identity, or gets a clear error."""

from __future__ import annotations

import base64
import json
import os
import subprocess
import sys
import traceback
from datetime import UTC, datetime, timedelta
from pathlib import Path

import pytest

from clickhouse_byoc.common.kubeconfig import credentials, open_http
from clickhouse_byoc.contract.documents import Document
from clickhouse_byoc.errors import KubeconfigError, OperationError
from clickhouse_byoc.operations.cluster import POD
from clickhouse_byoc.operations.kubeconfig import cluster_from_text, cluster_in
from tests.common.kubeconfig.servers import Site, echo_server, serving

EXEC = "client.authentication.k8s.io/v1beta1"
PAIR = {"client-certificate": "ada.crt", "client-key": "ada.key"}


def encoded(content: bytes) -> str:
    return base64.b64encode(content).decode()


def command(script: str, **options: object) -> Document:
    return {"exec": {"apiVersion": EXEC, "command": "sh", "args": ["-c", script], **options}}


def printing(folder: Path, *statuses: Document) -> Document:
    """Each run prints the next status. One more run fails."""
    file = folder / "statuses"
    file.write_text("".join(json.dumps({"status": each}) + "\n" for each in statuses))
    return command(f"head -n1 {file}; tail -n+2 {file} > {file}.new; mv {file}.new {file}")


def oidc(expiry: int) -> tuple[Document, str]:
    token = f"e30.{encoded(json.dumps({'exp': expiry}).encode()).rstrip('=')}.x"
    return {"auth-provider": {"name": "oidc", "config": {"id-token": token}}}, f"Bearer {token}"


def after(seconds: int) -> Document:
    return {"expirationTimestamp": (datetime.now(UTC) + timedelta(seconds=seconds)).isoformat()}


USERS = {
    "token": ({"token": "t"}, "Bearer t"),
    "token file": ({"tokenFile": "token"}, "Bearer mounted"),
    "token file before token": ({"tokenFile": "token", "token": "t"}, "Bearer mounted"),
    "token for a missing file": ({"tokenFile": "gone", "token": "t"}, "Bearer t"),
    "plugin": (command("""echo '{"status": {"token": "made"}}'"""), "Bearer made"),
    "token before plugin": ({"token": "t", **command("exit 1")}, "Bearer t"),
    "certificate before plugin": (PAIR | command("exit 1"), "ada"),
    "password": ({"username": "a", "password": "b"}, f"Basic {encoded(b'a:b')}"),
    "certificate": (PAIR, "ada"),
    "oidc": oidc(2**33),
    "nobody": ({}, None),
}


@pytest.mark.parametrize(("user", "identity"), USERS.values(), ids=USERS.keys())
def test_every_client_has_the_users_identity(
    site: Site, user: Document, identity: str | None
) -> None:
    (site.folder / "token").write_text("mounted\n")
    cluster = cluster_in(site.kubeconfig(user), site.folder / "config")
    expected = {"path": "/api/v1/namespaces/mine/pods/p", "identity": identity, "as": []}
    assert cluster.get(POD, "p") == expected
    assert cluster.client.get(POD.resource(), "p") == expected
    assert cluster.http().get("/").json()["identity"] == identity


def test_certificates_may_be_in_the_kubeconfig(site: Site) -> None:
    ca, certificate, key = (
        encoded((site.folder / name).read_bytes()) for name in ("ca.crt", "ada.crt", "ada.key")
    )
    user = {"client-certificate-data": certificate, "client-key-data": key}
    document = site.kubeconfig(user, certificate_authority=None, certificate_authority_data=ca)
    cluster = cluster_from_text(json.dumps(document), "acme")
    assert cluster.get(POD, "p")["identity"] == "ada"
    assert cluster.address() == cluster_in(site.kubeconfig(), None).address()


def test_no_credential_is_sent_without_tls(site: Site) -> None:
    with serving(echo_server(), None) as port:
        document = site.kubeconfig({"token": "t"}, server=f"127.0.0.1:{port}")
        assert open_http(document, {}).get("/").json()["identity"] is None


def test_a_plugin_runs_again_only_when_its_token_expires_or_is_rejected(
    site: Site, tmp_path: Path
) -> None:
    statuses = [{"token": "short", **after(5)}, {"token": "rejected"}, {"token": "b", **after(99)}]
    client = open_http(site.kubeconfig(printing(tmp_path, *statuses)), os.environ)
    answers = [client.patch("/", content="x").json() for _ in range(3)]
    assert [each["identity"] for each in answers] == ["Bearer short", "Bearer b", "Bearer b"]
    assert {each["body"] for each in answers} == {"x"}


@pytest.mark.parametrize(("first", "used"), [("first", "first"), ("rejected", "second")])
def test_a_given_first_token_saves_the_run_of_the_plugin(
    site: Site, tmp_path: Path, first: str, used: str
) -> None:
    cluster = cluster_in(site.kubeconfig(printing(tmp_path, {"token": "second"})), None)
    cluster.start_with(first)
    assert cluster.get(POD, "p")["identity"] == f"Bearer {used}"
    assert ("second" in (tmp_path / "statuses").read_text()) == (used == "first")


def test_a_rejected_fixed_token_is_reported(site: Site) -> None:
    with pytest.raises(OperationError) as raised:
        cluster_in(site.kubeconfig({"token": "rejected"}), None).get(POD, "p")
    assert "does not recognize your identity" in raised.value.remedy


def test_a_token_file_is_read_again(
    site: Site, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(credentials, "TOKEN_FILE_LIFETIME", timedelta())
    client = open_http(site.kubeconfig({"tokenFile": str(tmp_path / "token")}), {})
    for token in ("old", "new"):
        (tmp_path / "token").write_text(token)
        assert client.get("/").json()["identity"] == f"Bearer {token}"


def test_a_plugin_can_give_a_certificate_and_renew_it(site: Site, tmp_path: Path) -> None:
    ada, bob = (
        {
            "clientCertificateData": (site.folder / f"{name}.crt").read_text(),
            "clientKeyData": (site.folder / f"{name}.key").read_text(),
        }
        for name in ("ada", "bob")
    )
    client = open_http(site.kubeconfig(printing(tmp_path, ada | after(5), bob)), os.environ)
    assert [client.get("/").json()["identity"] for _ in range(3)] == ["ada", "bob", "bob"]


def test_a_plugin_sees_the_given_environment_and_its_own_variables(
    site: Site, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("AWS_PROFILE", "ours")
    script = tmp_path / "login-here"
    token = "$AWS_ACCESS_KEY_ID,${AWS_PROFILE-none},$STAGE,$1"
    script.write_text(f"""#!/bin/sh\necho '{{"status": {{"token": "'"{token}"'"}}}}'\n""")
    script.chmod(0o755)
    plugin = {"command": script.name, "args": ["a"], "env": [{"name": "STAGE", "value": "prod"}]}
    environment = {"PATH": str(tmp_path), "AWS_ACCESS_KEY_ID": "THEIRS", "STAGE": "test"}
    cluster = cluster_from_text(json.dumps(site.kubeconfig({"exec": plugin})), "acme", environment)
    assert cluster.get(POD, "p")["identity"] == "Bearer THEIRS,none,prod,a"


def recording(file: Path, **options: object) -> Document:
    script = f"""printf %s "$KUBERNETES_EXEC_INFO" > {file}; echo '{{"status":{{"token":"t"}}}}'"""
    return command(script, **options)


@pytest.mark.parametrize("provide", [True, False])
def test_a_plugin_learns_about_the_cluster_if_it_asks(
    site: Site, tmp_path: Path, provide: bool
) -> None:
    user = recording(tmp_path / "info", provideClusterInfo=provide, interactiveMode="Never")
    extension = {"name": "client.authentication.k8s.io/exec", "extension": {"audience": "a"}}
    open_http(site.kubeconfig(user, extensions=[extension]), os.environ).get("/")
    cluster = {
        "server": site.url,
        "certificate-authority-data": encoded((site.folder / "ca.crt").read_bytes()),
        "config": {"audience": "a"},
    }
    assert json.loads((tmp_path / "info").read_text()) == {
        "apiVersion": EXEC,
        "kind": "ExecCredential",
        "spec": {"interactive": False} | ({"cluster": cluster} if provide else {}),
    }


ASKING = """
import json, os, sys
from clickhouse_byoc.common.kubeconfig import open_http
print(open_http(json.loads(sys.argv[1]), os.environ).get("/").json()["identity"])
"""


@pytest.mark.parametrize(("mode", "typed"), [("Always", "pin"), (None, "pin"), ("Never", "none")])
def test_a_plugin_can_use_the_terminal(site: Site, mode: str | None, typed: str) -> None:
    script = """echo 'Open the browser' >&2; read pin
    echo '{"status": {"token": "'${pin:-none}'"}}'"""
    document = json.dumps(site.kubeconfig(command(script, interactiveMode=mode)))
    keyboard, terminal = os.openpty()
    with open(keyboard, "r+b", buffering=0) as user, open(terminal) as device:  # noqa: PTH123
        user.write(b"pin\n")
        argv = [sys.executable, "-c", ASKING, document]
        output = subprocess.check_output(argv, stdin=device, stderr=device, text=True)
        assert output == f"Bearer {typed}\n"
        assert b"Open the browser" in user.read(1000)


def test_tokens_come_from_this_very_program() -> None:
    assert credentials.program("byoc") == str(Path(sys.executable).with_name("byoc"))
    assert credentials.program("aws") == "aws"


HALF_A_PAIR = """echo '{"status": {"token": "t", "clientKeyData": "s3cret"}}'"""
FAULTS = {
    "missing token": ({"tokenFile": "gone"}, "tokenFile /.*/gone: No such file"),
    "token of two lines": ({"token": "s3cret\nx"}, "has a line break"),
    "no key": ({"client-certificate": "ada.crt"}, "but no client-key"),
    "another key": (PAIR | {"client-key": "bob.key"}, "invalid certificate or key"),
    "missing command": (
        {"exec": {"command": "./gone", "installHint": "Run brew."}},
        r"gone did not start: No such file or directory\. Run brew\.",
    ),
    "no command": ({"exec": {"args": []}}, "has no command"),
    "exec as text": ({"exec": "login"}, "user is invalid"),
    "failing command": (command("echo expired >&2; exit 3"), "sh returned 3: expired"),
    "other output": (command("echo s3cret"), "sh printed neither a token nor"),
    "half a pair": (command(HALF_A_PAIR), "sh printed neither a token nor"),
    "no terminal": (command("true", interactiveMode="Always"), "not a terminal"),
    "expired id-token": (oidc(1)[0], "has expired. Run `kubectl version`"),
    "removed from kubectl": ({"auth-provider": {"name": "gcp"}}, "no longer has the auth-provider"),
    "groups without a user": ({"as-groups": ["a"]}, "need a user in `as`"),
}


@pytest.mark.parametrize(("user", "message"), FAULTS.values(), ids=FAULTS.keys())
def test_a_fault_is_an_error_that_quotes_no_secret(
    site: Site, user: Document, message: str
) -> None:
    with pytest.raises(OperationError, match=message) as raised:
        cluster_in(site.kubeconfig(user), site.folder / "config").get(POD, "p")
    assert "s3cret" not in "".join(traceback.format_exception(raised.value, limit=0))


def test_a_plugin_that_hangs_is_ended(site: Site, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(credentials, "UNATTENDED_PLUGIN_TIMEOUT", timedelta(seconds=0.1))
    with pytest.raises(KubeconfigError, match=r"did not end within 0\.1 s"):
        open_http(site.kubeconfig(command("exec sleep 60")), os.environ).get("/")


def test_the_kubeconfig_can_impersonate(site: Site) -> None:
    user = {"as": "ada", "as-uid": "7", "as-groups": ["a", "b"], "as-user-extra": {"x/y": ["1"]}}
    cluster = cluster_in(site.kubeconfig(user), None)
    expected = ["user=ada", "group=a", "group=b", "uid=7", "extra-x%2fy=1"]
    assert cluster.get(POD, "p")["as"] == expected
    assert cluster.acting_as("bob").get(POD, "p")["as"] == ["user=bob"]
    assert cluster.acting_as("bob").client.get(POD.resource(), "p")["as"] == ["user=bob"]


def test_impersonation_holds_for_every_client_of_that_cluster_only(site: Site) -> None:
    own = cluster_in(site.kubeconfig({"token": "t"}), None)
    other = own.acting_as("ada", ["one", "two"])
    typed = other.client.get(POD.resource(), "p")
    for received in (other.get(POD, "p"), other.http().get("/").json(), typed):
        assert received["identity"] == "Bearer t"
        assert received["as"] == ["user=ada", "group=one", "group=two"]
    assert other.acting_as("bob").get(POD, "p")["as"] == ["user=bob"]
    assert own.get(POD, "p")["as"] == []


def test_a_stacks_invalid_yaml_is_reported_without_its_content() -> None:
    with pytest.raises(OperationError, match="not a valid kubeconfig") as raised:
        cluster_from_text("token: [s3cret", "acme")
    assert "s3cret" not in "".join(traceback.format_exception(raised.value, limit=0))
