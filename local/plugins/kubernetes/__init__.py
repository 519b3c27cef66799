"""Stands in for `pulumi-resource-kubernetes`: every kind of the cluster, by server-side apply.

As the official plugin: names, ids, what counts as a change, what replaces, the recorded state (so
that either can go on with a stack of the other), refusal of objects that exist, field managers and
conflicts (`enablePatchForce`), annotations under `pulumi.com/`, waiting for rollouts. Unlike it:

- Unknown fields are errors, not warnings.
- Of Services only load balancers are waited for, of Ingresses nothing: what they point at is waited
  for by itself. `pulumi.com/waitFor` takes `condition=<type>[=<status>]` only.
- Only kinds that own others, and custom resources, are deleted in the foreground.
- `kubeClientSettings` and the switches that suppress Helm's warnings have no effect.
- A Helm release can only install cert-manager.
- No Patch resources, YAML or Kustomize components, no client-side apply, no rendering.
"""
