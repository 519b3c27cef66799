"""Images that differ on Google Cloud."""

from clickhouse_byoc.components.kubernetes.images import LOCAL_CONTROL, pinned
from clickhouse_byoc.components.kubernetes.names import ImageName
from clickhouse_byoc.components.kubernetes.release import CONTROL_GCP_IMAGE, VERSION

GCP_IMAGES = {ImageName.CONTROL: pinned(CONTROL_GCP_IMAGE or f"{LOCAL_CONTROL}-gcp:{VERSION}")}
"""The control image contains Google's client libraries."""
