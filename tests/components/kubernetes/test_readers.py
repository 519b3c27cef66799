"""Those who only read see every kind of the stack but secrets, and change nothing."""

import httpx2
import pytest

from clickhouse_byoc.components.kubernetes.logs.args import LogsArgs
from clickhouse_byoc.components.kubernetes.logs.layer import Logs
from clickhouse_byoc.components.kubernetes.names import PERMANENT, Namespace
from clickhouse_byoc.components.kubernetes.platform.readers import JUDGED_BY, READER_RIGHTS
from clickhouse_byoc.contract.declared.keys import KEYS
from tests.components.kubernetes.baseline import DEPLOYMENT, everything, objects
from tests.components.kubernetes.cluster import Cluster, collection
from tests.engine import run

GROUP = "byoc:readers"
UNSEEN = {"secrets"}


def test_every_kind_of_the_stack_but_secrets_has_its_row() -> None:
    made = set()
    for document in objects(everything()):
        group = document["apiVersion"].rpartition("/")[0]
        made.add((group, collection(document).rpartition("/")[2]))
    ours = {(right.group, right.resource) for right in READER_RIGHTS}
    ours -= set(JUDGED_BY)
    assert made - ours == {("", resource) for resource in UNSEEN}
    # of warehouses, whose objects are made beside the layers
    assert ours - made == {("byoc.clickhouse.dev", f"{kind.lower()}s") for kind in KEYS}


def test_a_row_is_for_looking_at_one_object() -> None:
    for right in READER_RIGHTS:
        judging = (right.group, right.resource) in JUDGED_BY
        assert set(right.reasons) == ({"list"} if judging else {"get"})
        assert right.resource not in UNSEEN
        assert right.namespaces in ((), PERMANENT)


@pytest.mark.parametrize(
    ("readers", "kind"),
    [
        (GROUP, "Group"),
        ("acme-read@acme.iam.gserviceaccount.com", "User"),
        ("55555555-5555-4555-8555-555555555555", "User"),
    ],
)
def test_a_single_account_is_bound_as_a_user(readers: str, kind: str) -> None:
    seen = run(lambda: Logs("logs", LogsArgs(deployment=DEPLOYMENT, readers=readers)))
    subjects = [each for document in objects(seen) for each in document.get("subjects", ())]
    assert {each["kind"] for each in subjects if each["name"] == readers} == {kind}


def allowed(cluster: Cluster, verb: str, group: str, resource: str, namespace: str) -> bool:
    asked = {"verb": verb, "group": group, "resource": resource, "namespace": namespace}
    answer: httpx2.Response = cluster.http.post(
        "/apis/authorization.k8s.io/v1/subjectaccessreviews",
        json={
            "apiVersion": "authorization.k8s.io/v1",
            "kind": "SubjectAccessReview",
            "spec": {"user": "a-pipeline", "groups": [GROUP], "resourceAttributes": asked},
        },
    )
    assert answer.is_success, answer.text
    return bool(answer.json()["status"]["allowed"])


@pytest.mark.cluster
@pytest.mark.parametrize("right", READER_RIGHTS, ids=lambda r: f"{r.group}/{r.resource}")
def test_a_genuine_api_server_lets_them_look_and_nothing_more(right, cluster):
    for namespace in right.namespaces or ("",):
        for verb in ("get", "list", "create", "update", "patch", "delete"):
            may = allowed(cluster, verb, right.group, right.resource, namespace)
            assert may == (verb in right.reasons), verb
    if right.namespaces:
        (verb,) = right.reasons
        assert not allowed(cluster, verb, right.group, right.resource, "kube-system")


@pytest.mark.cluster
@pytest.mark.parametrize("namespace", [*Namespace, "kube-system"])
def test_no_secret_is_shown_to_them(namespace, cluster):
    for resource in ("secrets", "pods/exec", "pods/log", "serviceaccounts/token"):
        for verb in ("get", "list", "create"):
            assert not allowed(cluster, verb, "", resource, namespace)
