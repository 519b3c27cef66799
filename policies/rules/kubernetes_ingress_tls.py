"""Ingresses use TLS for every host."""

from collections.abc import Iterator

from clickhouse_byoc.policies.frameworks import IN_TRANSIT
from clickhouse_byoc.policies.rule import Props, Rule, Severity
from clickhouse_byoc.policies.shapes import as_list, at


def check(props: Props) -> Iterator[str]:
    covered = {
        host for entry in as_list(at(props, "spec.tls")) for host in as_list(entry.get("hosts"))
    }
    for rule in as_list(at(props, "spec.rules")):
        host = rule.get("host") or "every host"
        if host not in covered:
            yield f"The ingress serves {host} over unencrypted HTTP."


RULE = Rule(
    name="kubernetes-ingress-tls",
    severity=Severity.HIGH,
    summary="Ingresses use TLS for every host.",
    remedy="Add the host and a Secret with its certificate to spec.tls.",
    resource_types=("kubernetes:networking.k8s.io/v1:Ingress",),
    frameworks=(*IN_TRANSIT,),
    check=check,
)
