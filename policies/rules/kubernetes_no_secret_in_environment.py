"""Pod environment variables do not contain secrets in plain text."""

import re
from collections.abc import Iterator

from clickhouse_byoc.policies.cel import Cel, Each, quoted, quoted_list
from clickhouse_byoc.policies.frameworks import SECRETS
from clickhouse_byoc.policies.pods import WORKLOADS, containers
from clickhouse_byoc.policies.rule import Parameters, Props, Rule, Severity
from clickhouse_byoc.policies.shapes import as_list

WORDS = re.compile(r"(PASSWORD|PASSWD|SECRET|TOKEN|API_?KEY|ACCESS_KEY|AUTHKEY|PRIVATE_KEY)$")


def check(props: Props, parameters: Parameters) -> Iterator[str]:
    """Some variables contain the name of a Secret, not a secret."""
    for container in containers(props):
        for variable in as_list(container.get("env")):
            if variable["name"] in parameters["names"]:
                continue
            if WORDS.search(variable["name"]) and variable.get("value"):
                yield (f"Container {container['name']} sets {variable['name']} in plain text.")


def no_plain_secret(parameters: Parameters) -> str:
    excused = f"v.name in {quoted_list(parameters['names'])}"
    secret = f"v.name.matches({quoted(WORDS.pattern)})"
    return f"c.?env.orValue([]).all(v, {excused} || !{secret} || v.?value.orValue('') == '')"


RULE = Rule(
    name="kubernetes-no-secret-in-environment",
    severity=Severity.CRITICAL,
    summary="Pod environment variables do not contain secrets in plain text.",
    remedy="Set the variable with valueFrom.secretKeyRef, or mount the Secret.",
    resource_types=WORKLOADS,
    frameworks=(*SECRETS,),
    parameters={"names": ["TS_KUBE_SECRET"]},
    check=check,
    cel=Cel(each=Each.CONTAINER, holds=no_plain_secret),
)
