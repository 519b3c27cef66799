"""What a deployment holds that an upgrade must not lose, and by what it is known again."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

import httpx2
from clickhouse_connect.driver.client import Client
from lightkube.resources.apiextensions_v1 import CustomResourceDefinition
from lightkube.resources.apps_v1 import StatefulSet
from lightkube.resources.core_v1 import Namespace, PersistentVolumeClaim, Pod, Secret
from lightkube.resources.storage_v1 import StorageClass

from clickhouse_byoc.common.clouds import Cloud
from clickhouse_byoc.contract.names import SERVICE_LABEL
from clickhouse_byoc.local.control_plane import EMAIL
from tests.stack.api_client import api_client, wait_for_service
from tests.stack.checkout import Checkout
from tests.stack.operating import BACKUPS, SERVICES, WAREHOUSES, edit_service, settle
from tests.stack.seeded import require_seeded
from tests.stack.sql import cell, connect, service_address
from tests.waiting import wait_for

KEPT_KINDS = (
    Namespace,
    PersistentVolumeClaim,
    Secret,
    StatefulSet,
    StorageClass,
    WAREHOUSES,
    SERVICES,
    BACKUPS,
    CustomResourceDefinition,
)

CREATED = (
    "CREATE DATABASE notes ON CLUSTER 'all_groups.default'"
    " ENGINE = Replicated('/clickhouse/databases/notes', '{shard}', '{replica}')",
    "CREATE TABLE notes.pages (n UInt64) ORDER BY n",
    "INSERT INTO notes.pages SELECT number FROM numbers(10)",
    "CREATE TABLE orders (n UInt64, day Date) ORDER BY n",
    "CREATE VIEW recent AS SELECT n FROM orders WHERE n >= 900",
    "CREATE TABLE daily (day Date, orders UInt64) ORDER BY day",
    "CREATE MATERIALIZED VIEW counting TO daily"
    " AS SELECT day, count() AS orders FROM orders GROUP BY day",
    "CREATE FUNCTION plus_seven AS n -> n + 7",
    "CREATE ROLE reading",
    "GRANT SELECT ON default.* TO reading",
    "CREATE USER anna IDENTIFIED BY 'only-for-this-test' DEFAULT ROLE reading",
    "GRANT reading TO anna",
    "CREATE ROW POLICY few ON orders FOR SELECT USING n < 1000 TO ALL",
    "CREATE QUOTA plenty FOR INTERVAL 1 hour MAX queries = 100000 TO anna",
    "CREATE SETTINGS PROFILE patient SETTINGS max_execution_time = 600 TO anna",
    "INSERT INTO orders SELECT number, '2026-12-01' FROM numbers(1000)",
)
ANSWERS: Mapping[str, Any] = {
    "SELECT count() FROM notes.pages": 10,
    "SELECT (count(), sum(n)) FROM orders": (1000, 499500),
    "SELECT count() FROM recent": 100,
    "SELECT sum(orders) FROM daily": 1000,
    "SELECT plus_seven(1)": 8,
    "SELECT count() FROM system.row_policies WHERE short_name = 'few'": 1,
    "SELECT count() FROM system.quotas WHERE name = 'plenty'": 1,
    "SELECT count() FROM system.settings_profiles WHERE name = 'patient'": 1,
}
"""For each object a question that only it can answer."""
SAVED_QUERY = {"name": "Orders of a day", "sql": "SELECT count()\nFROM orders -- größer als 0"}


def create(client: Client) -> None:
    for statement in CREATED:
        client.command(statement)


def answers(client: Client) -> dict[str, Any]:
    return {query: client.query(query).result_rows[0][0] for query in ANSWERS}


def start_pipe(stack: Checkout) -> None:
    env = stack.stack_env()
    stack.aws("s3").create_bucket(Bucket="landing")
    add_file(stack, 1)
    stack.run(
        *("byoc", "pipe", "create", "bucket", "visits", "--service", "primary", "--continuous"),
        *("--table", "visits", "--order-by", "n", "--format", "CSVWithNames"),
        *("--url", f"{env['AWS_ENDPOINT_URL']}/landing/*.csv"),
        *("--access-key-id", env["AWS_ACCESS_KEY_ID"]),
        env=env | {"BYOC_PIPE_SECRET_ACCESS_KEY": env["AWS_SECRET_ACCESS_KEY"]},
    ).ok()
    await_files(stack, [1])


def add_file(stack: Checkout, number: int) -> None:
    stack.aws("s3").put_object(Bucket="landing", Key=f"{number}.csv", Body=f"n\n{number}\n")


def await_files(stack: Checkout, numbers: list[int]) -> None:
    client = connect(stack, service_address(stack, "primary"))
    query = "SELECT arraySort(groupArray(n)) FROM visits"
    wait_for(lambda: cell(client, query) == numbers, within_s=180, what="each file once")


def add_seeded_replica(stack: Checkout) -> None:
    edit_service(stack, "reports", replicas=2)
    settle(stack, "reports", within_s=300)
    require_seeded(stack, "reports")


def sign_in(stack: Checkout, service: str) -> tuple[httpx2.Client, str]:
    """A client of the administrator, and the path of the saved queries. An API key has none."""
    api = api_client(stack.instance, timeout_s=60)
    path, _ = wait_for_service(api, service)
    person = httpx2.Client(base_url=api.base_url, timeout=60)
    login = {"email": EMAIL, "password": stack.instance.administrator_password_file.read_text()}
    session = person.post(api.base_url.join("/auth/sign-in"), json=login).raise_for_status()
    person.headers["X-Form-Token"] = session.json()["result"]["formToken"]
    return person, f"{path}/savedQueries"


def save_query(stack: Checkout) -> None:
    person, path = sign_in(stack, "primary")
    person.post(path, json=SAVED_QUERY).raise_for_status()


def saved_queries(stack: Checkout, service: str) -> list[dict[str, str]]:
    person, path = sign_in(stack, service)
    found = person.get(path).raise_for_status().json()["result"]
    return [{key: each[key] for key in SAVED_QUERY} for each in found]


def part_storage(client: Client) -> set[str]:
    query = "SELECT groupUniqArray(part_storage_type) FROM system.parts WHERE table = 'orders'"
    return set(cell(client, query))


def has_rows(client: Client, table: str) -> bool:
    return bool(
        client.command(f"EXISTS {table}") and client.command(f"SELECT count() FROM {table}")
    )


def objects(stack: Checkout) -> dict[str, str]:
    """Names of objects that hold something, with the uid that a replaced one would lose.

    Replicas of services are not among them: an upgrade makes new ones beside the old.
    """
    kube = stack.kube()
    found = {}
    for kind in KEPT_KINDS:
        everywhere = kind in (CustomResourceDefinition, Namespace, StorageClass)
        for each in kube.list(kind) if everywhere else kube.list(kind, namespace="*"):
            metadata = each.metadata
            assert metadata and metadata.uid
            if SERVICE_LABEL in (metadata.labels or {}):
                continue
            name = f"{kind.__name__} {metadata.namespace or ''}/{metadata.name}"
            found[name] = metadata.uid
    return found


def clickhouse_images(stack: Checkout) -> set[str]:
    """Of the pods of all servers and Keepers."""
    pods = stack.kube().list(Pod, namespace="clickhouse")
    images = {str(each.image) for pod in pods if pod.spec for each in pod.spec.containers}
    return {image for image in images if image.startswith("clickhouse/")}


def prometheus_image(stack: Checkout) -> str:
    found = stack.kube().get(StatefulSet, "prometheus", namespace="byoc-monitoring")
    assert found.spec
    assert found.spec.template.spec
    return str(found.spec.template.spec.containers[0].image)


def cloud(stack: Checkout) -> dict[str, Any]:
    """The same of the account."""
    if stack.cloud is Cloud.KUBERNETES:
        return {}
    ec2, s3, kms, eks = (stack.aws(name) for name in ("ec2", "s3", "kms", "eks"))
    names = eks.list_clusters()["clusters"]
    clusters = [eks.describe_cluster(name=name)["cluster"] for name in names]
    return {
        "buckets": {b["Name"]: b["CreationDate"] for b in s3.list_buckets()["Buckets"]},
        "keys": {key["KeyId"] for key in kms.list_keys()["Keys"]},
        "clusters": {each["arn"]: (each["createdAt"], each["version"]) for each in clusters},
        "networks": {vpc["VpcId"] for vpc in ec2.describe_vpcs()["Vpcs"]},
    }
