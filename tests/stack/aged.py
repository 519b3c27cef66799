"""The aged database in a warehouse of a stack."""

from __future__ import annotations

import secrets
import ssl
from functools import partial

import httpx2

from clickhouse_byoc.contract.ports import HTTP_PORT, HTTPS_PORT
from tests.aged.check import Aged
from tests.aged.history import DATABASE, Ask
from tests.stack.checkout import Checkout
from tests.stack.clients import PATIENCE_S, resolved
from tests.stack.operating import BACKUPS, edit_service, rids, service, settle
from tests.stack.seeded import WITHIN_S
from tests.stack.sql import NAMESPACE, password, replica_addresses
from tests.waiting import wait_for

OBJECTS = """
SELECT DISTINCT remote_path, size FROM system.remote_data_paths
WHERE disk_name = 'objects' AND arraySlice(splitByChar('/', local_path), 3, 2) IN (
    SELECT arraySlice(splitByChar('/', path), -3, 2) FROM system.parts
    WHERE active AND database = '?')"""


def aged_in(stack: Checkout, primary: str, *readers: str, database: str = DATABASE) -> Aged:
    warehouse = service(stack, primary)["spec"]["warehouse"]
    login = ("default", password(stack, warehouse))

    def replicas(*names: str) -> list[Ask]:
        addresses = [each for name in names for each in replica_addresses(stack, name)]
        return [partial(post, f"http://{each}:{HTTP_PORT}", login) for each in addresses]

    def back_up() -> str:
        name = f"further-{secrets.token_hex(3)}"
        stack.byoc("backup", "create", warehouse, "--name", name).ok()
        return stack.kube().get(BACKUPS, name, namespace=NAMESPACE)["status"]["phase"]

    return Aged(
        ask=through_ingress(stack, primary, login),
        writers=partial(replicas, primary),
        readers=partial(replicas, *readers),
        back_up=back_up,
        database=database,
    )


def through_ingress(stack: Checkout, name: str, login: tuple[str, str]) -> Ask:
    endpoints = service(stack, name)["status"]["endpoints"]
    host = min(each["host"] for each in endpoints if each["name"] == "ingress-https")
    address = wait_for(
        lambda: resolved(host, stack.instance.kubelet_address), within_s=60, what=f"{host} resolves"
    )
    trusted = ssl.create_default_context(cafile=stack.state_dir / "pki" / "ca.crt")
    return partial(post, f"https://{address}:{HTTPS_PORT}", login, host=host, trusted=trusted)


def post(url: str, login: tuple[str, str], statement: str, host="", trusted=False) -> str:
    with httpx2.Client(verify=trusted, timeout=PATIENCE_S, trust_env=False) as client:
        extensions = {"sni_hostname": host} if host else None
        answer = client.post(url, content=statement, auth=login, extensions=extensions)
    assert answer.is_success, f"{statement}: {answer.text}"
    return answer.text.strip()


def resize(stack: Checkout, name: str, *, seeding: str) -> None:
    """Changes between 8 and 12 GiB. The service has the name of its warehouse."""
    stack.byoc("warehouse", "seeding", name, seeding).ok()
    old, gib = rids(stack, name), 20 - service(stack, name)["spec"]["memory"]["gib"]
    edit_service(stack, name, memory={"gib": gib, "minGib": gib, "maxGib": gib})
    wait_for(lambda: not rids(stack, name) & old, within_s=WITHIN_S, what="new replicas")
    settle(stack, name, within_s=WITHIN_S)


def objects_by_replica(aged: Aged) -> list[dict[str, int]]:
    """Returns the size of each object that the active parts refer to."""
    aged.settle()
    answers = (replica(aged.expand(OBJECTS)) for replica in aged.replicas())
    return [{key: int(size) for key, size in map(str.split, each.splitlines())} for each in answers]


def copies(held: list[dict[str, int]]) -> float:
    together = {key: size for each in held for key, size in each.items()}
    return sum(together.values()) / max(sum(each.values()) for each in held)
