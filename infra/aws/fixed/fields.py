"""Changes to settings that cannot change after creation, found in the recorded state before
anything is planned."""

from collections.abc import Iterator

from components.aws.eks_releases import ADDON_VERSIONS, minor
from infra.aws.fixed.recorded import Recorded
from infra.config.problem import Problem
from infra.config.stack import StackConfig

ANEW = "create a new stack and restore the data from a backup with `byoc backup restore`"


def changed(was: Recorded, wanted: StackConfig) -> Iterator[Problem]:
    yield from identity(was, wanted)
    if wanted.is_onboarding:
        return
    yield from vpc(was, wanted)
    yield from zones(was, wanted)
    yield from cluster(was, wanted)
    yield from tde_key(was, wanted)
    yield from private_link_regions(was, wanted)


def problem(field: str, held: object, wrong: str, right: str) -> Problem:
    return Problem(field=f"byoc:{field}", held=str(held), wrong=wrong, right=right)


def identity(was: Recorded, wanted: StackConfig) -> Iterator[Problem]:
    """Names of roles, buckets and the cluster contain these values."""
    for field, held, now in (
        ("name", was.name, wanted.name),
        ("region", was.region, wanted.region),
        ("account", was.account, wanted.account),
    ):
        if held is not None and held != now:
            yield problem(
                field,
                now,
                f"does not match the {field} of the existing deployment, {held}",
                f"Use {held}, or {ANEW}",
            )


def vpc(was: Recorded, wanted: StackConfig) -> Iterator[Problem]:
    own = wanted.network.vpc
    if was.made_cidr is not None and own is not None:
        yield problem(
            "network.vpc",
            own.id,
            "would replace the existing VPC and everything in it",
            f"Remove network.vpc and create a peering to {own.id}, or {ANEW}",
        )
        return
    if was.own_vpc is not None and (own is None or own.id != was.own_vpc):
        yield problem(
            "network.vpc",
            own.id if own else "no VPC",
            f"is not the VPC of the existing cluster, {was.own_vpc}",
            f"Use {was.own_vpc}, or {ANEW}",
        )
        return
    if was.made_cidr is not None and was.made_cidr != str(wanted.network.cidr):
        yield problem(
            "network.cidr",
            wanted.network.cidr,
            f"does not match the existing network, {was.made_cidr}",
            f"Use {was.made_cidr}, or {ANEW}",
        )


def zones(was: Recorded, wanted: StackConfig) -> Iterator[Problem]:
    """A subnet's address depends on the position of its zone, so zones can only be added at the
    end."""
    now = wanted.network.zones
    if wanted.network.vpc is not None or now[: len(was.zones)] == was.zones:
        return
    listed = ", ".join(was.zones)
    removed = [zone for zone in was.zones if zone not in now]
    if removed:
        wrong = f"no longer includes {', '.join(removed)}, which has subnets, nodes and volumes"
        right = f"Use {listed}. To stop using a zone, remove it from cluster.nodePools[].zones"
    else:
        wrong = "changes the order of the zones, and so the addresses of their subnets"
        right = f"Use {listed}, followed by new zones"
    yield problem("network.zones", ", ".join(now), wrong, right)


def cluster(was: Recorded, wanted: StackConfig) -> Iterator[Problem]:
    config = wanted.cluster
    if was.service_cidr is not None and was.service_cidr != str(config.service_cidr):
        yield problem(
            "cluster.serviceCidr",
            config.service_cidr,
            f"does not match the existing range of Services, {was.service_cidr}",
            f"Use {was.service_cidr}, or {ANEW}",
        )
    if was.kubernetes is not None and config.names_version:
        yield from version(was.kubernetes, config.version.value)
    yield from secrets_key(was, wanted)


def version(running: str, wanted: str) -> Iterator[Problem]:
    """AWS upgrades a control plane automatically when support for its version ends. The version in
    the stack file is then outdated."""
    if minor(wanted) >= minor(running):
        yield from skipping(running, wanted)
        return
    stays = (
        "Remove cluster.version: the cluster keeps its version until a release of"
        " this program supports it"
    )
    yield problem(
        "cluster.version",
        wanted,
        f"is older than the control plane, {running}, which cannot be downgraded."
        " AWS upgrades it automatically when support for a version ends",
        f'Use "{running}": nodes and add-ons follow' if running in ADDON_VERSIONS else stays,
    )


def skipping(running: str, wanted: str) -> Iterator[Problem]:
    from infra.aws.upgrade.plan import skipped

    if first := skipped(running, wanted):
        yield problem(
            "cluster.version",
            wanted,
            f"skips a minor version: the control plane runs {running}, and EKS upgrades"
            " one minor version at a time",
            f"Upgrade to {first} first; `byoc upgrade-plan` shows every step",
        )


def secrets_key(was: Recorded, wanted: StackConfig) -> Iterator[Problem]:
    """EKS cannot change the key that encrypts Secrets."""
    own = wanted.encryption.secrets_key_arn
    kept = own == was.secrets_key or (own is None and was.secrets_key_made)
    if was.secrets_key is None or kept:
        return
    held = "the key created by the deployment" if was.secrets_key_made else was.secrets_key
    yield problem(
        "encryption.secretsKeyArn",
        own or "no key",
        f"is not the key that encrypts the cluster's Secrets, {held}",
        f"{'Remove it' if was.secrets_key_made else f'Use {was.secrets_key}'}, or {ANEW}",
    )


def tde_key(was: Recorded, wanted: StackConfig) -> Iterator[Problem]:
    """Data encrypted with a key can only be read with that key, and a removed key is disabled
    immediately."""
    encryption = wanted.encryption
    if not was.tde_key_made or (encryption.tde and encryption.tde_key_arn is None):
        return
    wrong = "would delete the KMS key that protects the data keys of warehouses"
    if not encryption.tde:
        yield problem("encryption.tde", "false", wrong, f"Set it to true, or {ANEW}")
    else:
        yield problem(
            "encryption.tdeKeyArn", encryption.tde_key_arn, wrong, f"Remove it, or {ANEW}"
        )


def private_link_regions(was: Recorded, wanted: StackConfig) -> Iterator[Problem]:
    """The provider keeps the present regions if the program names none."""
    link = wanted.endpoints.private_link
    others = sorted(set(was.private_link_regions) - {wanted.region})
    if link is not None and others and not link.supported_regions:
        yield problem(
            "endpoints.privateLink.supportedRegions",
            "no region",
            f"would leave the service open to consumers in {', '.join(others)}",
            f"Use [{wanted.region}] to close it to other regions",
        )
