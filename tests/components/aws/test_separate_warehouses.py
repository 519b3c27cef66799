"""Warehouses with a role of their own. The emulator's IAM decides on the deployed documents."""

import itertools
import json
from dataclasses import replace

import pytest

from clickhouse_byoc.contract.names import IDENTITIES_FACT
from clickhouse_byoc.contract.separation import is_from_pool, pool_accounts
from clickhouse_byoc.contract.stored_spec import drill_warehouse_spec, restored_warehouse_spec
from clickhouse_byoc.infra.aws.scope import scope
from clickhouse_byoc.infra.config import ConfigError, parse
from clickhouse_byoc.infra.config.aws.storage import MAX_SEPARATE_WITH_TDE
from clickhouse_byoc.infra.fixed.guard import refused_changes
from clickhouse_byoc.local.aws.iam.evaluation import Ask, Policies, Principal, decide
from clickhouse_byoc.permissions.aws.boundary import boundary_document
from clickhouse_byoc.permissions.aws.deployment.storage import POD_ACCOUNT
from clickhouse_byoc.permissions.aws.documents import size
from clickhouse_byoc.permissions.aws.operator.access_roles import phase_role
from clickhouse_byoc.permissions.aws.rows import Feature
from clickhouse_byoc.permissions.aws.trust import chained_trust
from clickhouse_byoc.permissions.names import BucketPurpose
from clickhouse_byoc.permissions.phases import Phase
from tests.access_proof import proving
from tests.components.aws.separate_warehouses import DOCUMENT, LISTED, NAMES, deployment
from tests.infra.config.documents import changed
from tests.warehouses.samples import LAKE

SCOPE = scope(parse(DOCUMENT))
DATA, BACKUP = map(SCOPE.bucket_arn, (BucketPurpose.DATA, BucketPurpose.BACKUP))
ASSOCIATION = "aws:eks/podIdentityAssociation:PodIdentityAssociation"


POOL = {"first": "byoc-servers-1", "tenth": "byoc-servers-10"}
"""Warehouses to which the controller has given an identity. `main` is from before the pool."""
ALL = [*NAMES, *POOL]
FACTS = {IDENTITIES_FACT: "[]"}


def spec_of(warehouse):
    if warehouse in POOL:
        return {"serviceAccount": POOL[warehouse]}
    return deployment().named(f"warehouse-{warehouse}").inputs["spec"]


def folder_of(name, spec):
    return replace(LAKE, name=name, service_account=spec.get("serviceAccount", "")).prefix


def association_of(warehouse):
    account = spec_of(warehouse).get("serviceAccount", "clickhouse-server")
    (found,) = (a for a in deployment().all(ASSOCIATION) if a.inputs["serviceAccount"] == account)
    return found


def role_of(warehouse):
    name = association_of(warehouse).inputs["roleArn"].rpartition("/")[2]
    return name.removeprefix(SCOPE.role_name(""))


def may(user, action, resource, prefix=None):
    """`user` is a warehouse, or the suffix of another role."""
    role = role_of(user) if user in ALL else user
    policy = deployment().one("aws:iam/rolePolicy:RolePolicy", f"access-role-{role}")
    rights = {"rights": json.loads(policy.inputs["policy"])}
    context = {} if prefix is None else {"s3:prefix": prefix}
    if user in ALL:
        context[POD_ACCOUNT] = association_of(user).inputs["serviceAccount"]
    return decide(
        Ask(action=action, resource=resource, context=context),
        Policies(identity=rights, boundary=boundary_document(SCOPE)),
        Principal(kind="AWS", names=frozenset({SCOPE.role_arn(role)}), account=SCOPE.account),
    ).allowed


def verdicts(role, folder):
    actions = itertools.product(("Get", "Put", "Delete"), (DATA, BACKUP))
    objects = {may(role, f"s3:{verb}Object", f"{bucket}/{folder}/a") for verb, bucket in actions}
    return objects | {may(role, "s3:ListBucket", bucket, f"{folder}/") for bucket in (DATA, BACKUP)}


@pytest.mark.parametrize(("user", "owner"), list(itertools.product(ALL, ALL)))
def test_servers_reach_only_their_warehouse_and_its_drills(user, owner):
    spec = spec_of(owner)
    assert "serviceAccount" not in restored_warehouse_spec(spec, FACTS)
    for name, each in {owner: spec, "drill": drill_warehouse_spec(spec, FACTS)}.items():
        assert verdicts(user, folder_of(name, each)) == {user == owner}


def test_the_pool_has_an_identity_for_the_unlisted_warehouse_and_ten_more():
    accounts = {each.inputs["serviceAccount"] for each in deployment().all(ASSOCIATION)}
    assert {each for each in accounts if is_from_pool(each)} == set(pool_accounts(11))


@pytest.mark.parametrize(("user", "owner"), list(itertools.permutations(ALL, 2)))
def test_no_shorter_prefix_lists_another_warehouse(user, owner):
    folder = folder_of(owner, spec_of(owner))
    for prefix in (None, *(folder[:length] for length in range(len(folder) + 1))):
        assert not may(user, "s3:ListBucket", BACKUP, prefix), prefix


def test_the_controller_and_the_collector_clean_up_separate_folders():
    folder = folder_of("sales", spec_of("sales"))
    assert verdicts("controller", folder) == {True}
    assert may("collector", "s3:DeleteObject", f"{DATA}/{folder}/replicas/a")
    assert may("collector", "s3:ListBucket", DATA, f"{folder}/replicas/")


def test_every_server_can_assume_the_role_for_data_keys():
    role = deployment().one("aws:iam/role:Role", "access-role-tde-delegate")
    (statement,) = json.loads(role.inputs["assumeRolePolicy"])["Statement"]
    trusted = statement["Condition"]["ArnEquals"]["aws:PrincipalArn"]
    assert set(trusted) == {SCOPE.role_arn(role_of(name)) for name in NAMES}
    assert may("sales", "sts:AssumeRole", SCOPE.role_arn("tde-delegate"))
    longest = ["x" * (64 - len(SCOPE.role_name("")))] * (MAX_SEPARATE_WITH_TDE + 1)
    assert size(chained_trust(replace(SCOPE, partition="aws-us-gov"), *longest)) <= 2048


def test_a_warehouse_waits_for_its_identity():
    account = deployment().named("servers-sales")
    assert account.inputs["metadata"]["name"] == spec_of("sales")["serviceAccount"]
    assert association_of("sales").urn in account.depends_on
    assert account.urn in deployment().named("warehouse-sales").depends_on


@pytest.mark.parametrize(
    ("phase", "needed"),
    [
        (Phase.PROVISION, {"iam:CreateRole", "iam:PutRolePolicy", "iam:PassRole"}),
        (Phase.DEPROVISION, {"iam:DeleteRole", "iam:DeleteRolePolicy", "s3:DeleteObjectVersion"}),
    ],
)
def test_the_operator_may_repeat_the_recorded_calls_for_a_separate_warehouse(phase, needed):
    calls = []
    for call in proving.recorded():
        resource = call.ask.resource.replace("CH-S3-Role", role_of("sales"))
        resource = resource.replace("ch-s3-", folder_of("sales", spec_of("sales")))
        if call.phase is phase and resource != call.ask.resource:
            calls.append(replace(call, ask=replace(call.ask, resource=resource)))
    assert needed <= {call.ask.action for call in calls}
    assert proving.refused(calls, phase_role(phase, proving.SCOPE).rows(frozenset(Feature))) == []


def listing(names):
    return changed("storage.warehouseBuckets", names, DOCUMENT)


def test_a_new_warehouse_can_join_the_list():
    assert refused_changes(deployment().state, parse(listing([*LISTED, "new"]))) == ()


@pytest.mark.parametrize(
    ("names", "wrong"), [(NAMES, "exists already"), (["sales"], "no longer includes sales-eu")]
)
def test_an_existing_warehouse_neither_joins_nor_leaves_the_list(names, wrong):
    (problem,) = refused_changes(deployment().state, parse(listing(names)))
    assert problem.field == "byoc:storage.warehouseBuckets"
    assert wrong in problem.wrong


INVALID = {
    "is listed twice": listing(["sales", "sales"]),
    "as the spare identities do": listing(["byoc-servers-1"]),
    "Use at most 18 characters": listing(["w" * 19]) | {"name": "d" * 24},
    "List at most 15": listing([f"w{number}" for number in range(16)]),
    "onboarding stack does not create": DOCUMENT | {"access": {"deploymentRoles": "onboarding"}},
}


@pytest.mark.parametrize("message", INVALID)
def test_a_list_that_cannot_work_is_refused(message):
    with pytest.raises(ConfigError, match=message):
        parse(INVALID[message])
