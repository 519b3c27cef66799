"""The sections of a Pipe's spec as they are stored, for the API, which returns them whole."""

from dataclasses import dataclass

from clickhouse_byoc.contract.documents import Document, ReadOnlyDocument


@dataclass(frozen=True, kw_only=True)
class PipeSections:
    source: Document
    destination: Document
    field_mappings: list[Document]
    settings: Document
    sent_source: Document
    """The source as an API client has sent it, without credentials; empty for other pipes."""
    scaling: Document


def sections_of(document: ReadOnlyDocument) -> PipeSections:
    spec = document["spec"]
    of_api = spec.get("apiFields", {})
    return PipeSections(
        source=spec["source"],
        destination=spec["destination"],
        field_mappings=spec.get("fieldMappings", []),
        settings=spec.get("settings", {}),
        sent_source=of_api.get("source", {}),
        scaling=of_api.get("scaling", {}),
    )
