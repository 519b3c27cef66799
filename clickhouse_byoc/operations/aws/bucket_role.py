"""The IAM role for a bucket of the customer, and the commands that create it."""

from __future__ import annotations

import json
import re
import shlex

from clickhouse_byoc.contract.documents import Document
from clickhouse_byoc.contract.model import Warehouse
from clickhouse_byoc.contract.separation import is_from_pool
from clickhouse_byoc.errors import InvalidRequestError
from clickhouse_byoc.operations.warehouses.role_request import BucketRole, Place, RoleRequest
from clickhouse_byoc.permissions.aws import own_buckets
from clickhouse_byoc.permissions.aws.names import MAX_IAM_NAME_LENGTH, Scope, partition_of
from clickhouse_byoc.permissions.aws.trust import combine_trust, guarded_chained_trust
from clickhouse_byoc.warehouses.server.statements import literal

MAX_NAME_LENGTH = MAX_IAM_NAME_LENGTH - len(own_buckets.ROLE_PREFIX)
KEY_ARN = r"arn:aws[a-z-]*:kms:[a-z0-9-]+:[0-9]{12}:key/[A-Za-z0-9-]+"


def server_role(place: Place) -> str:
    return scope_of(place).role_arn(own_buckets.SERVER_ROLE)


def bucket_role(place: Place, warehouse: Warehouse, request: RoleRequest) -> BucketRole:
    """The external ID is the warehouse's UID, which a later warehouse of the same name lacks."""
    check_request(request)
    scope = scope_of(place)
    # The warehouse comes first, so that a truncated name still differs from the others.
    ending = request.name or f"{warehouse.name}-{place.name}"[:MAX_NAME_LENGTH]
    name = f"{own_buckets.ROLE_PREFIX}{ending}"
    arn = f"arn:{scope.partition}:iam::{request.account or place.account}:role/{name}"
    account = warehouse.service_account if is_from_pool(warehouse.service_account) else ""
    trust = guarded_chained_trust(scope, own_buckets.SERVER_ROLE, warehouse.uid, account)
    folders = [(each.bucket, each.prefix) for each in request.folders]
    access = own_buckets.access_document(scope, folders, request.keys, write=request.write)
    files = literal("s3://{}/{}**".format(*folders[0]))
    credentials = f"role_arn = {literal(arn)}, external_id = {literal(warehouse.uid)}"
    return BucketRole(
        name=name,
        arn=arn,
        external_id=warehouse.uid,
        trusted_role=server_role(place),
        trust_policy=trust,
        access_policy=access,
        commands=(
            f"aws iam create-role --role-name {name} --assume-role-policy-document {quote(trust)}",
            f"aws iam put-role-policy --role-name {name} --policy-name buckets"
            f" --policy-document {quote(access)}",
        ),
        query=f"SELECT _path FROM s3({files}, 'One', extra_credentials({credentials})) LIMIT 10",  # noqa: S608 - literals
    )


def backup_role_trust(place: Place, external_id: str) -> Document:
    """Servers write and restore backups. The controller checks and deletes them."""
    scope, roles = scope_of(place), (own_buckets.SERVER_ROLE, "controller")
    return combine_trust(*(guarded_chained_trust(scope, role, external_id) for role in roles))


def check_request(request: RoleRequest) -> None:
    if not request.folders:
        raise InvalidRequestError("The role has no bucket.", "Name at least one.")
    checks = (
        ("an account ID", request.account, r"[0-9]{12}", "12 digits"),
        (
            "the end of a role's name",
            request.name,
            rf"[A-Za-z0-9+=,.@_-]{{1,{MAX_NAME_LENGTH}}}",
            f"1 to {MAX_NAME_LENGTH} letters, digits and +=,.@_-",
        ),
        *(
            (
                "the ARN of a KMS key",
                key,
                KEY_ARN,
                "arn:aws:kms:REGION:ACCOUNT:key/ID, not an alias",
            )
            for key in request.keys
        ),
    )
    for what, value, pattern, right in checks:
        if value is not None and not re.fullmatch(pattern, value):
            raise InvalidRequestError(f"{value!r} is not {what}.", f"Use {right}.")


def scope_of(place: Place) -> Scope:
    partition = partition_of(place.region)
    return Scope(name=place.name, region=place.region, account=place.account, partition=partition)


def quote(policy: Document) -> str:
    return shlex.quote(json.dumps(policy, indent=2))
