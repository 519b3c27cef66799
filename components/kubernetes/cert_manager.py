"""cert-manager, for clouds that have no add-on for it."""

from collections.abc import Mapping
from functools import partial

import pulumi
from pulumi.runtime import rpc
from pulumi_kubernetes.helm.v3 import Release

NAMESPACE = "cert-manager"
VERSION = "v1.21.3"
REPOSITORY = "https://charts.jetstack.io"
REWRITTEN = ("compat", "repository_opts")


def install_cert_manager(
    name: str,
    parent: pulumi.Resource,
    annotations: Mapping[str, pulumi.Input[str]],
    pod_labels: Mapping[str, str] | None = None,
) -> None:
    """The published Helm chart, with its custom resource definitions. The annotations of its
    account and the labels of its pod give it an identity in the cloud."""
    Release(
        name,
        name=NAMESPACE,
        chart="cert-manager",
        version=VERSION,
        repository_opts={"repo": REPOSITORY},
        namespace=NAMESPACE,
        create_namespace=True,
        values={
            "crds": {"enabled": True},
            "serviceAccount": {"name": "cert-manager", "annotations": dict(annotations)},
            **({"podLabels": dict(pod_labels)} if pod_labels else {}),
        },
        opts=pulumi.ResourceOptions(parent=parent, transformations=[leave_defaults_open]),
    )


def leave_defaults_open(
    args: pulumi.ResourceTransformationArgs,
) -> pulumi.ResourceTransformationResult | None:
    """The provider fills in every argument of a release, but not in the plan that creates the
    provider. There these arguments are made unknown, so that the update agrees with the plan."""
    provider = args.opts.parent and args.opts.parent.get_provider(args.type_)
    if not isinstance(provider, pulumi.ProviderResource):
        return None
    arguments = dict(args.props)
    for key, value in arguments.items():
        if value is None or key in REWRITTEN:
            arguments[key] = provider.id.apply(partial(once_created, value))
    return pulumi.ResourceTransformationResult(arguments, args.opts)


def once_created(value: object, provider_id: str) -> object:
    """A planned provider has the engine's placeholder as its ID, which the SDK treats as known."""
    return pulumi.UNKNOWN if provider_id == rpc.UNKNOWN else value
