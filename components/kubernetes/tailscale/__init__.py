from clickhouse_byoc.components.kubernetes.tailscale.args import SubnetRouterArgs
from clickhouse_byoc.components.kubernetes.tailscale.subnet_router import SubnetRouter

__all__ = ["SubnetRouter", "SubnetRouterArgs"]
