"""What servers may connect to."""

from tests.policies.case import Case

POLICY = {
    "metadata": {"namespace": "clickhouse", "name": "clickhouse-server"},
    "spec": {
        "egress": [
            {
                "to": [{"ipBlock": {"cidr": "52.16.0.0/16"}}],
                "ports": [{"port": 9092, "endPort": 10249}, {"port": 21}, {"port": 23}],
            },
            {
                "to": [
                    {"ipBlock": {"cidr": cidr}}
                    for cidr in ("0.0.0.0/0", "10.0.0.0/8", "100.64.0.0/10", "172.16.0.0/12")
                ],
                "ports": [{"port": 443}, {"port": "sql"}],
            },
            {
                "to": [{"ipBlock": {"cidr": "127.0.0.0/8"}}, {"podSelector": {}}],
                "ports": [{"port": 1024, "endPort": 65535}],
            },
        ]
    },
}
NETWORK, PORTS = "spec.egress.0.to.0.ipBlock.cidr", "spec.egress.0.ports"

CASES = {
    "byoc-destination-networks": Case(
        good=POLICY,
        bad=(
            {NETWORK: "52.16.0.0/15"},
            {NETWORK: "128.0.0.0/1"},
            {NETWORK: "10.0.0.0/7"},
            {"spec.egress.1.to.3.ipBlock.cidr": "172.0.0.1/8"},
        ),
        missing=("spec.egress", "passes"),
    ),
    "byoc-destination-ports": Case(
        good=POLICY,
        bad=(
            *({PORTS: [{"port": port}]} for port in (22, 2375, 2379, 3389, 10250)),
            {PORTS: [{"port": 9092, "endPort": 10250}]},
            {PORTS: [{"port": 1.0, "endPort": 1024.0}]},
        ),
        missing=("spec.egress", "passes"),
    ),
}
