"""No ConfigMap contains a secret."""

from collections.abc import Iterator

from clickhouse_byoc.policies.frameworks import SECRETS
from clickhouse_byoc.policies.rule import Props, Rule, Severity
from clickhouse_byoc.policies.secrets import looks_secret, named_like_secret
from clickhouse_byoc.policies.shapes import at


def check(props: Props) -> Iterator[str]:
    for key, value in (at(props, "data") or {}).items():
        if named_like_secret(key) and value:
            yield f"The name of the key {key} suggests a secret."
        if looks_secret(value):
            yield f"The key {key} contains a private key or an access key."


RULE = Rule(
    name="kubernetes-no-secret-in-config-map",
    severity=Severity.CRITICAL,
    summary="No ConfigMap contains a secret.",
    remedy="Move the value to a Secret, and refer to it in the pod.",
    resource_types=("kubernetes:core/v1:ConfigMap",),
    frameworks=(*SECRETS,),
    check=check,
)
