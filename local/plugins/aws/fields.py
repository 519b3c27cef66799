"""Policies that a program writes as objects."""

from __future__ import annotations

import json

from clickhouse_byoc.local.plugins.provider import UNKNOWN, Props, Schema, as_json, contains_unknown


def as_text_documents(schema: Schema, inputs: Props) -> Props:
    """Policies may be written as objects: AWS wants their text."""
    documents = {
        name: UNKNOWN if contains_unknown(value) else json.dumps(value)
        for name, value in inputs.items()
        if isinstance(value, dict) and name in schema and schema[name].same is as_json
    }
    return inputs | documents
