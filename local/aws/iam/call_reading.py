"""Parses a request into its service, operation and parameters, using the SDKs' service models."""

from __future__ import annotations

import functools
import io
from collections.abc import Mapping
from dataclasses import dataclass, field
from typing import Any

from botocore.exceptions import UnknownServiceError
from botocore.model import ServiceModel
from moto.core.parse import PROTOCOL_PARSERS
from moto.core.request import Request, determine_request_protocol
from moto.core.routing import get_service_router
from moto.core.utils import get_service_model
from werkzeug.exceptions import NotFound

Params = Mapping[str, Any]

MODELS = {"elasticloadbalancing": "elbv2", "servicequotas": "service-quotas"}
"""Services whose signing name differs from the name of their model."""
S3_CONTROL = "/v20180820/"
"""Paths of S3 Control, which signs as S3 and shares its actions."""


@dataclass(frozen=True, kw_only=True)
class Call:
    service: str
    """The service prefix, as in action names."""
    operation: str
    account: str
    """The caller's account, which is also the target account unless an ARN names another."""
    region: str
    params: Params = field(default_factory=dict)
    source_ip: str = "127.0.0.1"
    transitive_tags: Mapping[str, str] = field(default_factory=dict)
    """The tags of the caller's session, which pass to every role that it assumes."""


class UnreadableCallError(Exception):
    """A request that the service's model does not describe."""


@functools.cache
def model(service: str) -> ServiceModel:
    return get_service_model(MODELS.get(service, service))


def read_call(
    environ: Mapping[str, Any], body: bytes, service: str, region: str, account: str
) -> Call:
    """Reads the body from `body`, and leaves the stream in `environ` for the call's handler."""
    request = Request({**environ, "wsgi.input": io.BytesIO(body)})
    of_control = service == "s3" and request.path.startswith(S3_CONTROL)
    name = "s3control" if of_control else MODELS.get(service, service)
    try:
        service_model = model(name)
        operation, labels = get_service_router(name).match(request)
    except (UnknownServiceError, NotFound, NotImplementedError) as error:
        raise UnreadableCallError(f"{request.method} {request.path} of {service}") from error
    protocol = determine_request_protocol(service_model, request)
    parser = PROTOCOL_PARSERS[protocol](operation)
    params = parser.parse(
        {
            "method": request.method,
            "values": request.values,
            "headers": request.headers,
            "body": b"" if streams(operation) else body,
            "url_path": request.path,
            "url_params": labels,
        }
    )
    return Call(
        service=service,
        operation=operation.name,
        account=account,
        region=region,
        params=params or {},
        source_ip=str(environ.get("REMOTE_ADDR") or "127.0.0.1"),
    )


def streams(operation: Any) -> bool:
    """Whether the body is an object's content, which no permission depends on."""
    return bool(operation.has_streaming_input)
