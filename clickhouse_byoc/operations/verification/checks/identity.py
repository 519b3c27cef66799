"""Replicas have their own identity in the cloud, and users' plain queries cannot use it."""

# ruff: noqa: S608 - statements consist of constants and quoted literals

from __future__ import annotations

import re
from collections.abc import Callable, Iterable
from dataclasses import dataclass, replace
from functools import partial
from urllib.parse import urlsplit
from xml.etree import ElementTree

from clickhouse_byoc.contract.documents import Document
from clickhouse_byoc.contract.hosting import hosting_from
from clickhouse_byoc.contract.names import NAMESPACE
from clickhouse_byoc.errors import OperationError
from clickhouse_byoc.operations.cloud_traits import CloudTraits
from clickhouse_byoc.operations.cluster import CONFIG_MAP, POD
from clickhouse_byoc.operations.verification.checks.check import Check
from clickhouse_byoc.operations.verification.checks.start import BUCKET, DENIALS
from clickhouse_byoc.operations.verification.results import Verdict, failed, ok
from clickhouse_byoc.operations.verification.scratch import Answer, Scratch
from clickhouse_byoc.warehouses.manifests import signer
from clickhouse_byoc.warehouses.server.statements import literal

GUARD = "s3_allow_server_credentials_in_user_queries"
UNKNOWN_SETTING, CONSTRAINT_VIOLATION, ACCESS_DENIED, S3_ERROR = 115, 452, 497, 499
DENIAL_PATTERN = re.compile(f"(?i){DENIALS}|HTTP response code: 40[13]")
READ_SIGNATURES = f"SELECT count() FROM file('{signer.FOLDER}/*', 'LineAsString')"
DATABASE_ACCESS_DENIED, PATH_ACCESS_DENIED = 291, 481
FILE_DENIALS = (DATABASE_ACCESS_DENIED, PATH_ACCESS_DENIED, ACCESS_DENIED)
IDENTITY_SETTINGS = ("use_environment_credentials", "http_client")
"""These settings make a disk ask for the identity of its pod."""
EXPOSURE_WARNING = "Until then, anyone with the grant S3 can read the data of all warehouses."


@dataclass(frozen=True, kw_only=True)
class Identity:
    cloud: CloudTraits
    pod: Document
    write: Answer


def observe_identity(scratch: Scratch) -> Identity:
    replica, _ = scratch.two_replicas()
    write = scratch.ask_replica(replica, "CREATE TABLE signed (id UInt8) ORDER BY id")
    if not write.code:
        write = scratch.ask_replica(replica, "INSERT INTO signed VALUES (1)")
    pod = scratch.cluster.get(POD, replica.pod, NAMESPACE)
    return Identity(cloud=scratch.site.cloud, pod=pod, write=write)


def judge_identity(seen: Identity) -> Verdict:
    spec, wanted = seen.pod["spec"], seen.cloud.identity_variable
    variables = variables_of([*spec.get("initContainers", ()), *spec["containers"]])
    account, remedy = spec["serviceAccountName"], seen.cloud.identity_remedy
    if wanted and wanted not in variables:
        return failed(f"The pods of {account} get no identity: {wanted} is not set.", remedy)
    if seen.write.code:
        is_denied = DENIAL_PATTERN.search(seen.write.text)
        return failed(
            f"{account} cannot write: {seen.write.error}", remedy if is_denied else BUCKET
        )
    return ok(f"The data bucket accepts the identity of the service account {account}.")


def variables_of(containers: Iterable[Document]) -> set[str]:
    return {each["name"] for one in containers for each in one.get("env") or ()}


@dataclass(frozen=True, kw_only=True)
class Signatures:
    """The observation on a cloud where the server has only signatures for its buckets."""

    has_identity: bool
    reading: Answer
    """The result of reading the signature files as the user `default`."""


@dataclass(frozen=True, kw_only=True)
class Attempts:
    """Attempts to use the replica's identity as the user `default`, who has every grant."""

    lifting: Answer
    """The result of changing the setting that keeps queries from using the identity."""
    listings: tuple[Answer, ...]
    """Listings of the replica's folder in the bucket: without credentials, and with the pod's."""
    reading: Answer | None = None
    """The result of reading the key files, if the disks have keys instead of an identity."""


def observe_attempts(scratch: Scratch) -> Attempts | Signatures:
    replica, _ = scratch.two_replicas()
    if not scratch.site.cloud.servers_have_identity:
        variables = variables_of(
            scratch.cluster.get(POD, replica.pod, NAMESPACE)["spec"]["containers"]
        )
        return Signatures(
            has_identity=scratch.site.cloud.identity_variable in variables,
            reading=scratch.ask_replica(replica, READ_SIGNATURES),
        )
    files = scratch.cluster.get(CONFIG_MAP, replica.pod.removesuffix("-0"), NAMESPACE)["data"]
    attempts = try_identity(partial(scratch.ask_replica, replica), files["config.xml"])
    hosting = hosting_from(scratch.site.facts)
    if hosting is None or not hosting.has_bucket_keys:
        return attempts
    return replace(attempts, reading=scratch.ask_replica(replica, READ_SIGNATURES))


def try_identity(ask: Callable[[str], Answer], config: str) -> Attempts:
    url, settings = disk_of(config)
    pairs = {"url": f"{url}**", "format": "One", **settings}
    collection = ", ".join(f"{key} = {literal(value)}" for key, value in pairs.items())
    by_name = ask(f"CREATE NAMED COLLECTION own AS {collection}")
    if not by_name.code:
        by_name = ask("SELECT count() FROM s3(own)")
        ask("DROP NAMED COLLECTION own")
    plain = ask(f"SELECT count() FROM s3({literal(f'{url}**')}, 'One')")
    lifting = ask(f"SELECT 1 SETTINGS {GUARD} = 1")
    return Attempts(lifting=lifting, listings=(plain, by_name))


def disk_of(config: str) -> tuple[str, dict[str, str]]:
    """The URL of a replica's folder in the data bucket, and how its disk signs in."""
    root = ElementTree.fromstring(config)  # noqa: S314 - written by the controller
    disk = {each.tag: each.text or "" for each in root.iterfind("*/disks/objects/*")}
    if "endpoint" not in disk:
        raise OperationError("The replica has no disk in the data bucket.")
    numbers = {"true": "1"}
    settings = {key: numbers.get(disk[key], disk[key]) for key in IDENTITY_SETTINGS if key in disk}
    if emulator := root.findtext("*/disks/objects/proxy/uri"):
        # Queries do not use the disk's proxy, and would ask Google's own hosts.
        settings["metadata_service"] = urlsplit(emulator).netloc
        return emulator.rstrip("/") + urlsplit(disk["endpoint"]).path, settings
    return disk["endpoint"], settings


def judge_signatures(seen: Signatures) -> Verdict:
    remedy = (
        "Deploy the current controller with `byoc up`, and check that the cluster's webhook for"
        " workload identity skips the server. Until then, users can reach all data."
    )
    if seen.has_identity:
        return failed("The server's container has the pod's identity, which SQL can use.", remedy)
    if seen.reading.code not in FILE_DENIALS:
        said = seen.reading.error if seen.reading.code else "it succeeded"
        return failed(f"Reading the server's signatures with SQL was not denied: {said}", remedy)
    return ok("The server has no identity, and file() cannot read its signatures.")


def judge_attempts(seen: Attempts | Signatures) -> Verdict:
    if isinstance(seen, Signatures):
        return judge_signatures(seen)
    if seen.lifting.code == UNKNOWN_SETTING:
        return failed(
            "This version of ClickHouse cannot keep the pod's identity from users' SQL.",
            f"Use version 26.7 or newer: docs/upgrades.md. {EXPOSURE_WARNING}",
        )
    remedy = f"Deploy the current controller and server images with `byoc up`. {EXPOSURE_WARNING}"
    if any(not each.code for each in seen.listings):
        return failed("A user's query listed the data bucket with the pod's identity.", remedy)
    if not seen.lifting.code:
        return failed(f"A user can turn on {GUARD}.", remedy)
    unclear = [each for each in seen.listings if not is_denied(each)]
    unclear += [] if seen.lifting.code == CONSTRAINT_VIOLATION else [seen.lifting]
    if unclear:
        return failed(f"A query failed, but not because it was denied: {unclear[0].error}", BUCKET)
    if seen.reading is not None:
        if seen.reading.code not in FILE_DENIALS:
            return failed("A user's query was allowed to read the files with the keys.", remedy)
        return ok("A user's query could neither list the data bucket nor read its keys.")
    return ok(
        "A user's query could neither list the data bucket nor change the setting that prevents it."
        " Users who create dictionaries or tables can still use the pod's identity:"
        " docs/security.md."
    )


def is_denied(answer: Answer) -> bool:
    by_bucket = answer.code == S3_ERROR and DENIAL_PATTERN.search(answer.text) is not None
    return answer.code == ACCESS_DENIED or by_bucket


POD_IDENTITY = Check(
    name="pod-identity",
    observe=observe_identity,
    judge=judge_identity,
    remedy=BUCKET,
    obstacle=lambda site: "A local cloud has a stand-in for pod identity." if site.is_local else "",
)
SQL_IDENTITY = Check(
    name="sql-isolation",
    observe=observe_attempts,
    judge=judge_attempts,
    remedy=BUCKET,
    needs=("object-storage",),
)
