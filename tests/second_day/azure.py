"""The second day on Azure."""

from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from unittest.mock import patch

from clickhouse_byoc.local.azure import application, manager
from clickhouse_byoc.local.azure.documents import require
from clickhouse_byoc.local.azure.kinds.clusters import POOLS
from tests.azure_provider.deployment import azure_stack
from tests.infra.azure.fake_arm import STACK
from tests.local.azure.server import started_local_azure
from tests.second_day.site import PROGRAM, REFUSAL, Refusals, Site

POOL_LIST = [
    {"name": "system", "purpose": "system", "vmSize": "Standard_D4s_v5"},
    {"name": "workload", "purpose": "workload", "vmSize": "Standard_D8s_v5"},
]
FIRST = STACK | {"cluster": STACK["cluster"] | {"version": "1.35", "nodePools": POOL_LIST}}
ADDITIONS = {
    "cluster.nodePools": [*POOL_LIST, POOL_LIST[1] | {"name": "more"}],
    "storage.spareIdentities": 4,
}
CHANGES = {
    "tags": {"team": "platform"},
    "cluster.version": "1.36",
    "encryption.rotationDays": 90,
    "retention.backupDays": 120,
    "storage.softDeleteDays": 30,
}


@contextmanager
def site(folder: Path, cli: Path) -> Iterator[Site]:
    refusals, answer, answer_for_vault = Refusals(), manager.answer, application.answer_for_vault

    def refuse_once(method: str, path: str) -> None:
        is_write = method in ("PUT", "PATCH")
        require(not (is_write and refusals.refuses(path.lower())), "Refused", REFUSAL)

    def manage(store, request):
        refuse_once(request.method, request.path.text)
        return answer(store, request)

    def use_vault(store, claims, name, call, body):
        refuse_once(*call.split(" ", 1))
        return answer_for_vault(store, claims, name, call, body)

    with (
        patch.object(manager, "answer", manage),
        patch.object(application, "answer_for_vault", use_vault),
        started_local_azure(folder) as azure,
    ):
        program = PROGRAM.format(module="tests.azure_provider.layers_program")
        stack = azure_stack(azure, folder / "stack", FIRST, program)

        def of_type(type_: str) -> list[dict]:
            return [each for each in azure.resources().values() if each["type"].endswith(type_)]

        def grow() -> None:
            for pool in of_type(POOLS):
                count = 6 if pool["name"] == "system" else 2  # the others have one zone each
                azure.seed(pool["id"], {"properties": {"count": count}})

        def pools() -> dict[str, tuple[int, ...]]:
            def total(pool: str, size: str) -> int:
                return sum(p["properties"][size] for p in of_type(POOLS) if pool in p["name"])

            sizes = ("minCount", "count", "maxCount")
            return {p: tuple(total(p, size) for size in sizes) for p in ("system", "workload")}

        def check_values() -> None:
            assert {p["properties"]["orchestratorVersion"] for p in of_type(POOLS)} == {"1.36"}
            policies = [each["properties"] for each in of_type("/blobServices")]
            assert 30 in [each["deleteRetentionPolicy"].get("days") for each in policies]

        yield Site(
            project=stack.project,
            document=FIRST,
            refusals=refusals,
            changes=CHANGES,
            additions=ADDITIONS,
            grow=grow,
            pools=pools,
            check_values=check_values,
        )
