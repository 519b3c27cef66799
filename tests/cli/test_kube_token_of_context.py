"""A stack in an existing cluster signs in with the kubeconfig of whoever uses it."""

import base64
import json

import pytest

from clickhouse_byoc.cli.kube_token import main
from clickhouse_byoc.infra.kubernetes.connection import connection_for

SERVER = "https://cluster.example.com:6443"
CERTIFICATE = "-----BEGIN CERTIFICATE-----\nabc\n-----END CERTIFICATE-----"
KEY = "-----BEGIN EC PRIVATE KEY-----\nhush\n-----END EC PRIVATE KEY-----"
PAIR = {
    "client-certificate-data": base64.b64encode(CERTIFICATE.encode()).decode(),
    "client-key-data": base64.b64encode(KEY.encode()).decode(),
}


@pytest.fixture
def use(tmp_path, monkeypatch):
    def write(user, server=SERVER):
        document = {
            "clusters": [{"name": "c", "cluster": {"server": server}}],
            "users": [{"name": "u", "user": user}],
            "contexts": [{"name": "prod", "context": {"cluster": "c", "user": "u"}}],
        }
        (tmp_path / "config").write_text(json.dumps(document))
        monkeypatch.setenv("KUBECONFIG", str(tmp_path / "config"))
        return connection_for("prod", {"KUBECONFIG": str(tmp_path / "config")})

    return write


def recorded_user(connection):
    return json.loads(connection.kubeconfig)["users"][0]["user"]


@pytest.mark.parametrize(
    ("user", "status"),
    [
        ({"token": "hush", "as": "deployer"}, {"token": "hush"}),
        (PAIR, {"clientCertificateData": CERTIFICATE, "clientKeyData": KEY}),
    ],
)
def test_the_recorded_kubeconfig_gets_the_callers_credential(use, capsys, user, status):
    recorded = recorded_user(use(user))
    assert recorded.keys() == {"exec", *user.keys() & {"as"}}
    assert main(recorded["exec"]["args"][1:]) == 0
    printed = json.loads(capsys.readouterr().out)["status"]
    assert printed.pop("expirationTimestamp")
    assert {name: text.strip() for name, text in printed.items()} == status


def test_a_context_of_the_same_name_gives_nothing_to_another_server(use, capsys):
    arguments = recorded_user(use({"token": "hush"}))["exec"]["args"][1:]
    use({"token": "hush"}, "https://other.example.com")
    assert main(arguments) != 0
    said = capsys.readouterr()
    assert (said.out, "hush" in said.err, "other.example.com" in said.err) == ("", False, True)


def test_the_recorded_kubeconfig_does_not_call_itself(use, capsys):
    recorded = recorded_user(use({"token": "hush"}))
    use(recorded)
    assert main(recorded["exec"]["args"][1:]) != 0
    assert "has no credentials" in capsys.readouterr().err


def test_a_password_makes_the_kubeconfig_a_secret(use):
    assert use({"username": "ada", "password": "hush"}).has_password
    assert not use({"token": "hush"}).has_password
