"""The second day on Google Cloud."""

from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from clickhouse_byoc.local.gcp.call import Answer, Request
from clickhouse_byoc.local.gcp.container.clusters import POOLS
from clickhouse_byoc.local.gcp.container.groups import COLLECTION as GROUPS
from tests.genuine_tools.gcp_deployment import gcp_deployment
from tests.permissions.gcp_proof import WHOLE
from tests.second_day.site import PROGRAM, REFUSAL, Refusals, Site

POOL_LIST = [
    {"name": "system", "purpose": "system", "machineType": "n4-standard-4"},
    {"name": "workload", "purpose": "workload", "machineType": "n4-standard-8"},
]
FIRST = {key: value for key, value in WHOLE.items() if key != "access"}
ADDITIONS = {
    "cluster.nodePools": [*POOL_LIST, POOL_LIST[1] | {"name": "more"}],
    "storage.spareIdentities": 4,
}
CHANGES = {
    "labels.team": "platform",
    "encryption.rotationDays": 90,
    # Not connectionLimit: this provider, which is older than the product's, ignores its changes.
    "endpoints.privateServiceConnect.acceptedProjects": ["acme-other"],
    "network.flowLogs": "all",
    "network.natAddresses": 2,
    "storage.softDeleteDays": 30,
}


@contextmanager
def site(folder: Path, cli: Path) -> Iterator[Site]:
    with gcp_deployment(FIRST | {"cluster": {"nodePools": POOL_LIST}}, folder, cli) as deployment:
        refusals, proxy, store = Refusals(), deployment.proxy, deployment.proxy.cloud.store
        deployment.project.write(PROGRAM.format(module="tests.infra.gcp.layers_program"))
        answer = proxy.answer

        def refuse_once(request: Request) -> Answer:
            is_write = request.http != "GET" and not request.path.endswith(":getIamPolicy")
            if is_write and refusals.refuses(request.http, request.path):
                return Answer(status=400, body={"error": {"code": 400, "message": REFUSAL}})
            return answer(request)

        proxy.answer = refuse_once

        def documents(collection: str) -> list[dict]:
            return [each.document for each in store.entries_of(collection, "")]

        def grow() -> None:
            for group in documents(GROUPS):
                group["targetSize"] = 2

        def pools() -> dict[str, tuple[int, int, int]]:
            sizes = {group["name"]: group["targetSize"] for group in documents(GROUPS)}
            return {
                pool["name"]: (
                    pool["autoscaling"]["totalMinNodeCount"],
                    sum(sizes[url.rpartition("/")[2]] for url in pool["instanceGroupUrls"]),
                    pool["autoscaling"]["totalMaxNodeCount"],
                )
                for pool in documents(POOLS)
            }

        def check_values() -> None:
            assert {p["config"]["resourceLabels"]["team"] for p in documents(POOLS)} == {"platform"}
            [data] = [each for each in documents("storage.buckets") if "-data" in each["name"]][:1]
            assert int(data["softDeletePolicy"]["retentionDurationSeconds"]) == 30 * 86400

        yield Site(
            project=deployment.project,
            document=deployment.document,
            refusals=refusals,
            changes=CHANGES,
            additions=ADDITIONS,
            grow=grow,
            pools=pools,
            check_values=check_values,
        )
