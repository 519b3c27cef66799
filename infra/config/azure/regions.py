"""Public regions of Azure with availability zones and API Server VNet Integration."""

import difflib

ZONES = ("1", "2", "3")
"""Each subscription maps these numbers to the physical zones in its own way."""
REGIONS = (
    "australiaeast", "austriaeast", "belgiumcentral", "brazilsouth", "canadacentral",
    "centralindia", "centralus", "chilecentral", "denmarkeast", "eastasia", "eastus", "eastus2",
    "francecentral", "germanywestcentral", "indonesiacentral", "israelcentral", "italynorth",
    "japaneast", "japanwest", "koreacentral", "malaysiawest", "mexicocentral", "newzealandnorth",
    "northeurope", "norwayeast", "polandcentral", "southafricanorth",
    "southcentralus", "southeastasia", "spaincentral", "swedencentral", "switzerlandnorth",
    "uaenorth", "uksouth", "westeurope", "westus2", "westus3",
)  # fmt: skip
WITHOUT_NAT_V2 = ("chilecentral", "indonesiacentral", "malaysiawest")
"""Removing a region from this list would replace the gateways of existing deployments there."""
CLOSED_TO_NEW_TENANTS = ("westeurope",)
"""Microsoft lists them at https://aka.ms/locationineligible."""


def nearest_regions(name: str) -> str:
    near = difflib.get_close_matches(name, REGIONS, n=3, cutoff=0.7)
    return f"Use a region such as {', '.join(near or ['eastus2', 'swedencentral'])}"
