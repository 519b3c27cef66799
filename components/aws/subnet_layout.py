"""Calculates the address ranges of subnets.

The network is divided into eight blocks. The first six are private subnets for up to six zones,
with nodes and pods. The seventh is divided into eight again, for public subnets with NAT
gateways and load balancers. The eighth starts with a /28 per zone for a transit gateway
attachment; the rest is reserved. Blocks depend on the position of a zone in the list, so adding
a zone at the end changes no existing subnet.
"""

from dataclasses import dataclass
from ipaddress import IPv4Network

BLOCK_BITS = 3
MAX_ZONES = 6
PUBLIC_BLOCK, LAST_BLOCK = 6, 7
MAX_PREFIX_LENGTH = 28
"""The smallest subnet that AWS allows."""


@dataclass(frozen=True, kw_only=True)
class ZoneSubnets:
    zone: str
    private: IPv4Network
    public: IPv4Network
    attachment: IPv4Network


@dataclass(frozen=True, kw_only=True)
class SubnetLayout:
    zones: tuple[ZoneSubnets, ...]
    spare: tuple[IPv4Network, ...]
    """Ranges without a subnet. Together with the subnets, they cover the network exactly once."""


def lay_out(network: IPv4Network, zones: tuple[str, ...]) -> SubnetLayout:
    if len(zones) > MAX_ZONES:
        raise ValueError(f"{len(zones)} zones, but at most {MAX_ZONES} are supported")
    if network.prefixlen + 2 * BLOCK_BITS > MAX_PREFIX_LENGTH:
        raise ValueError(f"{network} is too small for subnets of /{MAX_PREFIX_LENGTH}")
    blocks = list(network.subnets(prefixlen_diff=BLOCK_BITS))
    public = list(blocks[PUBLIC_BLOCK].subnets(prefixlen_diff=BLOCK_BITS))
    kept = next(blocks[LAST_BLOCK].subnets(new_prefix=MAX_PREFIX_LENGTH - BLOCK_BITS))
    attachments = list(kept.subnets(new_prefix=MAX_PREFIX_LENGTH))
    return SubnetLayout(
        zones=tuple(
            ZoneSubnets(
                zone=zone,
                private=blocks[index],
                public=public[index],
                attachment=attachments[index],
            )
            for index, zone in enumerate(zones)
        ),
        spare=(
            *blocks[len(zones) : PUBLIC_BLOCK],
            *public[len(zones) :],
            *attachments[len(zones) :],
            *blocks[LAST_BLOCK].address_exclude(kept),
        ),
    )
