"""Key rings and keys, which Google keeps for ever: what is deleted are the versions of a key."""

from __future__ import annotations

from datetime import UTC, datetime, timedelta

from clickhouse_byoc.local.plugins.gcp.api import Gcp
from clickhouse_byoc.local.plugins.gcp.links import relative
from clickhouse_byoc.local.plugins.gcp.mapping import Document, Names
from clickhouse_byoc.local.plugins.gcp.resource import NAME, GcpResource, MaskedResource
from clickhouse_byoc.local.plugins.gcp.schemas import Rules
from clickhouse_byoc.local.plugins.provider import Props


class KeyRing(GcpResource):
    type_name = "gcp:kms/keyRing:KeyRing"
    service = "cloudkms"
    path = "projects/{project}/locations/{location}/keyRings/{name}"
    own = ("location",)
    short = ("name",)
    rules = Rules(replaces=("location", "name", "project"), auto_name=NAME)

    def make(self, gcp: Gcp, props: Props, document: Document) -> Document:
        parent, _, name = self.address(props).rpartition("/")
        return gcp.send("POST", parent, {}, keyRingId=name)

    def remove(self, gcp: Gcp, id_: str, known: Props) -> None:
        gcp.call.warn(f"{id_} stays: Google does not delete key rings")


class CryptoKey(MaskedResource):
    type_name = "gcp:kms/cryptoKey:CryptoKey"
    service = "cloudkms"
    path = "{keyRing}/cryptoKeys/{name}"
    names = Names(renamed={"primaries": "primary"})
    labels = "labels"
    own = ("keyRing", "skipInitialVersionCreation")
    short = ("name",)
    rules = Rules(
        replaces=(
            *("cryptoKeyBackend", "destroyScheduledDuration", "importOnly", "keyRing", "name"),
            *("purpose", "skipInitialVersionCreation", "versionTemplate.protectionLevel"),
        ),
        defaults={"purpose": "ENCRYPT_DECRYPT"},
        auto_name=NAME,
    )

    def document(self, props: Props) -> Document:
        """The first rotation is one period from now."""
        document = super().document(props)
        if "rotationPeriod" in document:
            period = document["rotationPeriod"]
            document["nextRotationTime"] = next_rotation(period) if period else None
        return document

    def make(self, gcp: Gcp, props: Props, document: Document) -> Document:
        parent, _, name = self.address(props).rpartition("/")
        skipped = "true" if props.get("skipInitialVersionCreation") else None
        return gcp.send(
            "POST", parent, document, cryptoKeyId=name, skipInitialVersionCreation=skipped
        )

    def from_id(self, id_: str) -> Props:
        return {"keyRing": relative(id_).rpartition("/cryptoKeys/")[0]}

    def remove(self, gcp: Gcp, id_: str, known: Props) -> None:
        versions = gcp.get(f"{id_}/cryptoKeyVersions").get("cryptoKeyVersions", ())
        for version in versions:
            if not version["state"].startswith("DESTROY"):
                gcp.send("POST", f"{version['name']}:destroy", {})
        if known.get("rotationPeriod"):
            stopped = {"rotationPeriod": None, "nextRotationTime": None}
            gcp.send("PATCH", id_, stopped, updateMask=",".join(stopped))


def next_rotation(period: str) -> str:
    time = datetime.now(UTC) + timedelta(seconds=float(period.removesuffix("s")))
    return time.isoformat(timespec="seconds")
