"""Shows the rules what the code declares for an object: see decision 0191."""

from pulumi_policy.proxy import UnknownValueError

from clickhouse_byoc.contract.declared.keys import KEYS
from clickhouse_byoc.contract.declared.record import recorded_values
from clickhouse_byoc.contract.declared.specs import SCHEMAS, new_spec
from clickhouse_byoc.contract.names import API_VERSION
from clickhouse_byoc.contract.schemas.defaults import with_defaults
from clickhouse_byoc.policies.rule import Props

TYPES = {f"kubernetes:{API_VERSION}:{kind}" for kind in KEYS}


def as_declared(type_: str, props: Props) -> Props:
    """The engine passes the spec with which the object was created, because it ignores changes."""
    try:
        declared = recorded_values(props) if type_ in TYPES else None
    except UnknownValueError:  # a pipe has an Output; the update checks it again with its value
        return props
    if declared is None:
        return props
    kind = type_.rpartition(":")[2]
    with_keys, spec = {key.path[0] for key in KEYS[kind]}, props["spec"]
    others = {name: spec[name] for name in spec if name not in with_keys}
    wanted = others | with_defaults(SCHEMAS[kind], new_spec(kind, declared))
    return {"kind": kind, "metadata": props["metadata"], "spec": wanted}
