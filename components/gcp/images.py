"""Images that differ on Google Cloud."""

from components.kubernetes.images import LOCAL_CONTROL, pinned
from components.kubernetes.names import ImageName
from components.kubernetes.release import CONTROL_GCP_IMAGE, VERSION

GCP_IMAGES = {ImageName.CONTROL: pinned(CONTROL_GCP_IMAGE or f"{LOCAL_CONTROL}-gcp:{VERSION}")}
"""The control image contains Google's client libraries."""
