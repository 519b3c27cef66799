import base64

import pytest
import yaml

from clickhouse_byoc.errors import OperationError
from clickhouse_byoc.operations.kubeconfig import cluster_from_text

DAMAGED = "-----BEGIN CERTIFICATE-----\nbm90IG9uZQ==\n-----END CERTIFICATE-----\n"


def test_a_damaged_certificate_is_an_error_of_the_operation() -> None:
    authority = base64.b64encode(DAMAGED.encode()).decode()
    cluster = {"server": "https://127.0.0.1:1", "certificate-authority-data": authority}
    document = {
        "clusters": [{"name": "acme", "cluster": cluster}],
        "contexts": [{"name": "acme", "context": {"cluster": "acme", "user": "acme"}}],
        "users": [{"name": "acme", "user": {"token": "none"}}],
        "current-context": "acme",
    }
    with pytest.raises(OperationError, match="invalid certificate"):
        cluster_from_text(yaml.safe_dump(document), "acme")
