"""Objects as the API server stores them for code that declares some keys."""

from clickhouse_byoc.contract.declared.record import DECLARED, record_text
from clickhouse_byoc.contract.declared.specs import SCHEMAS, new_spec
from clickhouse_byoc.contract.schemas.defaults import with_defaults
from clickhouse_byoc.operations.services.changes import apply_patch

PRIMARY = {"warehouse": "main", "role": "primary"}


def created(kind, declared, name="one", **patch):
    spec = apply_patch(with_defaults(SCHEMAS[kind], new_spec(kind, declared)), patch)
    metadata = {"name": name, "annotations": {DECLARED: record_text(declared)}}
    return {"kind": kind, "metadata": metadata, "spec": spec}
