"""Speeds up previews, because the Pulumi SDK is slow with this many resources."""

import asyncio
import gc
from collections.abc import Awaitable, Callable, Iterator
from contextlib import contextmanager

import pulumi


def registrations() -> Callable[[], Awaitable[None]]:
    """Starts tracking resources; the result waits until the engine has answered for each of
    them.

    The SDK itself checks all open outputs whenever one is resolved, which is slow with thousands
    of them. Few are still open after this wait. The SDK reports failed registrations.
    """
    resources: list[pulumi.Resource] = []

    def note(args: pulumi.ResourceTransformationArgs) -> None:
        resources.append(args.resource)

    async def wait_for_urns() -> None:
        urns = [resource.urn.future() for resource in resources]
        await asyncio.gather(*urns, return_exceptions=True)

    pulumi.runtime.register_stack_transformation(note)
    return wait_for_urns


@contextmanager
def pause_garbage_collection() -> Iterator[None]:
    """Disables garbage collection, because the SDK creates very many objects that are never
    freed."""
    enabled = gc.isenabled()
    gc.disable()
    try:
        yield
    finally:
        if enabled:
            gc.freeze()  # excludes all current objects from later collections
            gc.enable()
