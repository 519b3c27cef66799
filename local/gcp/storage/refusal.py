"""What Cloud Storage refuses, in the form of its XML and of its JSON API."""

from __future__ import annotations

import json
from dataclasses import dataclass
from xml.etree import ElementTree

from werkzeug.wrappers import Response


@dataclass(frozen=True, kw_only=True)
class Kind:
    status: int
    code: str
    """The error code in the XML API."""
    reason: str
    """The error reason in the JSON API."""
    message: str


UNKNOWN_TOKEN = Kind(
    status=401,
    code="AuthenticationRequired",
    reason="authError",
    message="Invalid Credentials",
)
DENIED = Kind(status=403, code="AccessDenied", reason="forbidden", message="Access denied.")
RETAINED = Kind(
    status=403,
    code="RetentionPolicyNotMet",
    reason="retentionPolicyNotMet",
    message="The object is subject to the bucket's retention policy.",
)
NO_BUCKET = Kind(
    status=404,
    code="NoSuchBucket",
    reason="notFound",
    message="The specified bucket does not exist.",
)
NO_OBJECT = Kind(
    status=404, code="NoSuchKey", reason="notFound", message="The specified key does not exist."
)
NO_UPLOAD = Kind(
    status=404,
    code="NoSuchUpload",
    reason="notFound",
    message="The requested upload was not found.",
)
CONDITION_FAILED = Kind(
    status=412,
    code="PreconditionFailed",
    reason="conditionNotMet",
    message="At least one of the pre-conditions you specified did not hold.",
)
NO_SOFT_DELETE = Kind(
    status=400,
    code="SoftDeletePolicyRequired",
    reason="SoftDeletePolicyRequired",
    message="The bucket has no soft delete policy.",
)
NOT_EMPTY = Kind(
    status=409,
    code="BucketNotEmpty",
    reason="conflict",
    message="The bucket you tried to delete is not empty.",
)
INVALID = Kind(status=400, code="InvalidArgument", reason="invalid", message="Invalid argument.")
NOT_HERE = Kind(
    status=501,
    code="NotImplemented",
    reason="notImplemented",
    message="The local Cloud Storage does not implement this.",
)
KINDS = {kind.code: kind for kind in (NO_BUCKET, NO_OBJECT, NO_UPLOAD, CONDITION_FAILED, INVALID)}


class RefusedError(Exception):
    def __init__(self, kind: Kind, details: str = "") -> None:
        super().__init__(f"{kind.code}: {details or kind.message}")
        self.kind = kind
        self.details = details

    def as_xml(self) -> Response:
        error = ElementTree.Element("Error")
        ElementTree.SubElement(error, "Code").text = self.kind.code
        ElementTree.SubElement(error, "Message").text = self.kind.message
        if self.details:
            ElementTree.SubElement(error, "Details").text = self.details
        text = ElementTree.tostring(error, encoding="UTF-8", xml_declaration=True)
        return Response(text, self.kind.status, content_type="application/xml; charset=UTF-8")

    def as_json(self) -> Response:
        message = self.details or self.kind.message
        entry = {"message": message, "domain": "global", "reason": self.kind.reason}
        error = {"code": self.kind.status, "message": message, "errors": [entry]}
        text = json.dumps({"error": error})
        return Response(text, self.kind.status, content_type="application/json; charset=UTF-8")
