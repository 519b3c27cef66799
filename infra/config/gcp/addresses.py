"""How many nodes the address ranges of a network have room for."""

from ipaddress import IPv4Network

RESERVED_ADDRESSES = 4
"""The first two and the last two addresses of each subnetwork are reserved."""
NOT_FOR_NODES = 4
"""The control plane, the private load balancer, and room for one more of each."""


def addresses_per_node(most_pods: int) -> int:
    """GKE gives each node a range with at least twice as many addresses as pods."""
    return 1 << (2 * most_pods - 1).bit_length()


def nodes_for_pods(pods: IPv4Network, most_pods: int) -> int:
    return pods.num_addresses // addresses_per_node(most_pods)


def nodes_for_machines(nodes: IPv4Network) -> int:
    return max(0, nodes.num_addresses - RESERVED_ADDRESSES - NOT_FOR_NODES)


def prefix_for(nodes: int, most_pods: int) -> int:
    """The smallest range of pod addresses for this number of nodes."""
    return 32 - (nodes * addresses_per_node(most_pods) - 1).bit_length()
