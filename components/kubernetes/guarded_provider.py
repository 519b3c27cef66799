"""Lets an object that holds data ask its provider for protection from being replaced."""

import pulumi
import pulumi_kubernetes as k8s


class GuardedProvider(k8s.Provider):  # type: ignore[misc]  # mypy does not read this SDK
    guard: pulumi.ResourceOptions
    """The options with which the replacement of an object is refused."""
    cluster: pulumi.Output[str]
    """The kubeconfig, for hooks that read or change objects."""


def provider_of(opts: pulumi.ResourceOptions) -> GuardedProvider | None:
    """Returns None for a user's own provider."""
    provider = opts.provider or (opts.parent and opts.parent.get_provider("kubernetes:core/v1:Any"))
    return provider if isinstance(provider, GuardedProvider) else None


def forbid_replacement(opts: pulumi.ResourceOptions) -> pulumi.ResourceOptions:
    """Adds the guard of the object's provider. A user's own provider has none."""
    provider = provider_of(opts)
    return opts.merge(provider.guard) if provider else opts
