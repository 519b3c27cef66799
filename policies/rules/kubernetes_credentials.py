"""Rules for tokens and secrets in pods."""

import re
from collections.abc import Iterator

from clickhouse_byoc.policies.cel import Cel, Each, field, quoted, quoted_list
from clickhouse_byoc.policies.frameworks import CREDENTIALS, LEAST_PRIVILEGE, SECRETS
from clickhouse_byoc.policies.pods import WORKLOADS, containers, pod_spec
from clickhouse_byoc.policies.rule import Parameters, Props, Rule, Severity
from clickhouse_byoc.policies.secrets import looks_secret, named_like_secret
from clickhouse_byoc.policies.shapes import as_list, at, none_of, require_off

NO_LASTING_TOKENS = Rule(
    name="kubernetes-no-lasting-tokens",
    severity=Severity.HIGH,
    summary="No Secret contains a service account token that never expires.",
    remedy=(
        "Remove the Secret; pods get tokens that expire, and `kubectl create token` creates others."
    ),
    resource_types=("kubernetes:core/v1:Secret",),
    frameworks=CREDENTIALS,
    check=none_of(
        "type",
        ("kubernetes.io/service-account-token",),
        "The service account token in the Secret never expires.",
        default="Opaque",
    ),
)


def check_no_secret_in_config_map(props: Props) -> Iterator[str]:
    for key, value in (at(props, "data") or {}).items():
        if named_like_secret(key) and value:
            yield f"The name of the key {key} suggests a secret."
        if looks_secret(value):
            yield f"The key {key} contains a private key or an access key."


NO_SECRET_IN_CONFIG_MAP = Rule(
    name="kubernetes-no-secret-in-config-map",
    severity=Severity.CRITICAL,
    summary="No ConfigMap contains a secret.",
    remedy="Move the value to a Secret, and refer to it in the pod.",
    resource_types=("kubernetes:core/v1:ConfigMap",),
    frameworks=SECRETS,
    check=check_no_secret_in_config_map,
)


WORDS = re.compile(r"(PASSWORD|PASSWD|SECRET|TOKEN|API_?KEY|ACCESS_KEY|AUTHKEY|PRIVATE_KEY)$")


def check_no_secret_in_environment(props: Props, parameters: Parameters) -> Iterator[str]:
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


NO_SECRET_IN_ENVIRONMENT = Rule(
    name="kubernetes-no-secret-in-environment",
    severity=Severity.CRITICAL,
    summary="Pod environment variables do not contain secrets in plain text.",
    remedy="Set the variable with valueFrom.secretKeyRef, or mount the Secret.",
    resource_types=WORKLOADS,
    frameworks=SECRETS,
    parameters={"names": ["TS_KUBE_SECRET"]},
    check=check_no_secret_in_environment,
    cel=Cel(each=Each.CONTAINER, holds=no_plain_secret),
)


def check_own_service_account(props: Props) -> Iterator[str]:
    if (pod_spec(props).get("serviceAccountName") or "default") == "default":
        yield "The pod uses the default service account, which other pods share."


OWN_SERVICE_ACCOUNT = Rule(
    name="kubernetes-own-service-account",
    severity=Severity.MEDIUM,
    summary="Pods have their own service account.",
    remedy="Set serviceAccountName to an account that only this workload uses.",
    resource_types=WORKLOADS,
    frameworks=(
        *LEAST_PRIVILEGE,
        "CIS EKS 1.5.0 4.1.5",
    ),
    check=check_own_service_account,
    cel=Cel(
        holds="!(" + field("variables.pod", "serviceAccountName", "''") + " in ['', 'default'])"
    ),
)


SERVICE_ACCOUNT_TOKEN = Rule(
    name="kubernetes-service-account-token",
    severity=Severity.MEDIUM,
    summary="Service accounts do not mount tokens by default.",
    remedy=(
        "Set automountServiceAccountToken to false; pods that call the Kubernetes API set"
        " it to true."
    ),
    resource_types=("kubernetes:core/v1:ServiceAccount",),
    frameworks=(
        *LEAST_PRIVILEGE,
        "CIS EKS 1.5.0 4.1.6",
    ),
    check=require_off(
        "automountServiceAccountToken",
        "Every pod that uses the service account gets a token.",
        default=True,
    ),
)


def check_token_on_purpose(props: Props) -> Iterator[str]:
    """By default, Kubernetes mounts a token."""
    if pod_spec(props).get("automountServiceAccountToken") is None:
        yield "The pod gets a Kubernetes API token even if it does not call the API."


TOKEN_ON_PURPOSE = Rule(
    name="kubernetes-token-on-purpose",
    severity=Severity.MEDIUM,
    summary="Pods specify whether they need a Kubernetes API token.",
    remedy=(
        "Set automountServiceAccountToken to false, or to true if the pod calls the Kubernetes API."
    ),
    resource_types=WORKLOADS,
    frameworks=(
        *LEAST_PRIVILEGE,
        "CIS EKS 1.5.0 4.1.6",
    ),
    check=check_token_on_purpose,
    cel=Cel(holds="has(variables.pod.automountServiceAccountToken)"),
)
