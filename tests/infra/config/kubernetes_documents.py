"""Stack files for a cluster that exists already."""

from tests.infra.config.documents import Document

MINIMAL: Document = {
    "cloud": "kubernetes",
    "name": "acme",
    "cluster": {"context": "prod", "storageClass": "fast"},
    "storage": {"dataBucket": "data", "backupBucket": "backups", "keysSecret": "default/keys"},
}
MAIN = {"name": "main", "services": [{"name": "primary", "role": "primary"}]}
COMPLETE: Document = MINIMAL | {
    "cluster": MINIMAL["cluster"]
    | {
        "systemNodes": {"selector": {"pool": "tools"}, "tolerations": [{"key": "tools"}]},
        "workloadNodes": {"selector": {"pool": "data"}},
        "imagePullSecrets": ["default/registry"],
        "verifyKubelets": False,
    },
    "storage": MINIMAL["storage"]
    | {"endpoint": "https://store.example.com:9000", "caFile": "ca.crt", "monitoringBucket": "mon"},
    "endpoints": {"domain": "db.example.com", "clusterIssuer": "ours", "mysql": True},
    "monitoring": {"longTerm": True, "logs": {"enabled": True, "events": True}},
    "tailscale": {"enabled": True, "existingSecret": "key", "routes": ["10.96.0.0/16"]},
    "warehouses": [MAIN],
}
