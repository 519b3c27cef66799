"""How servers use Cloud Storage: with the tokens of their pod's service account."""

import os

from clickhouse_byoc.contract.server_cloud import DiskSetting, FromEnv, ObjectStorage, ServerCloud

HOST = "storage.googleapis.com"
EMULATOR = "STORAGE_EMULATOR_HOST"
"""Google's own variable for the address of an emulator."""


def gcs_servers() -> ServerCloud:
    emulator = os.environ.get(EMULATOR)
    identity: tuple[tuple[str, DiskSetting], ...] = (("http_client", "gcp_oauth"),)
    return ServerCloud(
        storage=ObjectStorage(
            endpoint=f"{'http' if emulator else 'https'}://{HOST}",
            identity=(*identity, *(emulator_settings(emulator) if emulator else ())),
        ),
        opener_options=("--cloud=gcp",),
        identity_check=("python", "-m", "control.clouds.gcp.identity_check"),
    )


def emulator_settings(emulator: str) -> tuple[tuple[str, DiskSetting], ...]:
    """Servers use Google's protocol only with Google's host name, so the emulator is their proxy.
    Its pods have the address of their metadata server in a variable, as Google's libraries do."""
    return (("proxy", {"uri": emulator}), ("metadata_service", FromEnv("GCE_METADATA_HOST")))
