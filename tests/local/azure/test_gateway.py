"""The gateway refuses what Azure Storage refuses, and Azurite does the rest."""

import base64
import hashlib
import hmac
import re
import uuid
from datetime import UTC, datetime, timedelta
from email.utils import parsedate_to_datetime

import pytest

from tests.local.azure.storage import KEY, VERSION, storage

BLOCK = {"x-ms-blob-type": "BlockBlob"}
LIST = {"restype": "container", "comp": "list"}


@pytest.fixture(scope="module")
def there(tmp_path_factory):
    with storage(tmp_path_factory.mktemp("storage")) as running:
        yield running


@pytest.fixture
def account(there):
    name = f"a{uuid.uuid4().hex[:12]}"
    there.gate.create(f"{name}.data")
    for blob in ("kept/a", "replicas/a b"):
        there.http().put(f"/{name}/data/{blob}", content=b"rows", headers=BLOCK).raise_for_status()
    return name


def names(there, account):
    return re.findall("<Name>(.*?)</Name>", there.http().get(f"/{account}/data", params=LIST).text)


def outcome(answer):
    return answer.status_code, answer.headers.get("x-ms-error-code")


def test_a_role_on_a_container_opens_that_container_only(there, account):
    there.gate.create(f"{account}.other")
    there.gate.grant("server", f"{account}.data")
    server = there.http("server")
    assert server.get(f"/{account}/data/kept/a", headers={"x-ms-range": "bytes=1-2"}).text == "ow"
    assert server.head(f"/{account}/data/kept/a").headers["Content-Length"] == "4"
    assert outcome(server.get(f"/{account}/data/none")) == (404, "BlobNotFound")
    assert outcome(server.get(f"/{account}/other/a")) == (403, "AuthorizationPermissionMismatch")
    assert outcome(there.http().get(f"/{account}/none/a")) == (404, "ContainerNotFound")


@pytest.mark.parametrize(
    ("headers", "refusal"),
    [
        ({}, (401, "NoAuthenticationInformation")),
        ({"x-gateway-allows": "true"}, (401, "NoAuthenticationInformation")),
        ({"Authorization": "Bearer forged"}, (401, "InvalidAuthenticationInfo")),
        ({"Authorization": "SharedKey a:b"}, (403, "KeyBasedAuthenticationNotPermitted")),
        (
            {"Authorization": "Bearer of-owner", "x-ms-version": "2016-05-31"},
            (403, "AuthenticationFailed"),
        ),
    ],
)
def test_wrong_credentials_are_refused(there, account, headers, refusal):
    assert outcome(there.http(None).get(f"/{account}/data/kept/a", headers=headers)) == refusal


def test_the_account_may_be_in_the_host_name(there, account):
    host = {"Host": f"{account}.blob.core.windows.net"}
    assert there.http().get("/data/kept/a", headers=host).text == "rows"


def test_azurite_checks_the_signature_of_a_shared_key(there, account):
    there.gate.with_keys.add(account)
    text = "GET" + "\n" * 12 + f"x-ms-version:{VERSION}\n/{account}/{account}/data/kept/a"
    right = hmac.digest(base64.b64decode(KEY), text.encode(), hashlib.sha256)
    for signature, status in ((right, 200), (right[::-1], 403)):
        header = f"SharedKey {account}:{base64.b64encode(signature).decode()}"
        answer = there.http(None).get(f"/{account}/data/kept/a", headers={"Authorization": header})
        assert answer.status_code == status


def test_each_request_of_a_batch_is_checked(there, account):
    there.gate.grant(
        "collector", f"{account}.data", lambda need: "kept/a" not in need.attributes.values()
    )
    parts = (
        f"--b\r\nContent-Type: application/http\r\nContent-Transfer-Encoding: binary\r\n"
        f"Content-ID: {number}\r\n\r\nDELETE /{account}/data/{name} HTTP/1.1\r\n"
        "Authorization: Bearer of-collector\r\nContent-Length: 0\r\n\r\n"
        for number, name in enumerate(("kept/a", "replicas/a%20b"))
    )
    answer = there.http("collector").post(
        f"/{account}/data",
        params={"restype": "container", "comp": "batch"},
        headers={"Content-Type": "multipart/mixed; boundary=b"},
        content="".join(parts) + "--b--\r\n",
    )
    assert re.findall(r"HTTP/1.1 (\d+)", answer.text) == ["403", "202"]
    assert names(there, account) == ["kept/a"]


def test_a_token_copies_within_one_account_only(there, account):
    there.gate.create(f"{account}b.data")
    source = {"x-ms-copy-source": f"{there.url}/{account}/data/kept/a"}
    assert there.http().put(f"/{account}/data/copy", headers=source).status_code == 202
    elsewhere = there.http().put(f"/{account}b/data/copy", headers=source)
    assert outcome(elsewhere) == (401, "CannotVerifyCopySource")


def test_a_container_that_is_created_again_is_empty(there, account):
    there.gate.create(f"{account}.data")
    assert names(there, account) == []


def test_objects_can_be_made_older(there, account):
    asked = {"bucket": f"{account}.data", "keys": ["replicas/a b", "none"], "seconds": 86400}
    there.http(None).put("/local/object-age", json=asked).raise_for_status()
    listed = there.http().get(f"/{account}/data", params=LIST).text
    times = map(parsedate_to_datetime, re.findall("<Last-Modified>(.*?)<", listed))
    assert [datetime.now(UTC) - each >= timedelta(days=1) for each in times] == [False, True]


def test_a_sender_adds_messages_and_cannot_read_them(there, account):
    there.gate.create_queue(f"{account}.state")
    there.gate.grant("sender", f"{account}.state", lambda need: need.action.endswith("add/action"))
    path, sender = f"/{account}-queue/state/messages", there.http("sender")
    message = "<QueueMessage><MessageText>up</MessageText></QueueMessage>"
    assert sender.post(path, content=message).status_code == 201
    assert sender.get(path).status_code == 403
    assert "<MessageText>up<" in there.http().get(path).text
