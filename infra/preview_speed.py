"""Speeds up previews, because the Pulumi SDK is slow with this many resources."""

import asyncio
import gc
import inspect
import os
import traceback
from collections.abc import Awaitable, Callable, Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any

import pulumi
from pulumi.runtime import resource as sdk
from pulumi.runtime.proto import source_pb2

DEBUG = "BYOC_DEBUG"
"""Set it together with `pulumi preview --debug`, because the engine does not pass that option
on."""
SDK_CONSTRUCTORS = 3
"""This counts the constructors of Resource, of its subclass in the SDK, and of the resource's own
class."""


def drop_debug_lines() -> None:
    """The SDK sends each debug message in a blocking call, even if nobody requested them."""
    if not os.environ.get(DEBUG):
        pulumi.log.debug = ignore


def ignore(*_: object, **__: object) -> None:
    pass


def shorten_stack_traces() -> None:
    """The SDK sends a whole stack trace with each resource, and the state stores it. Its
    function for that is private, so a version in which it differs is left alone."""
    own = getattr(sdk, "_get_stack_trace", None)
    if own and not inspect.signature(own).parameters and not os.environ.get(DEBUG):
        sdk._get_stack_trace = creating_line


def creating_line() -> Any:
    """The first frame of the SDK's stack trace, which Pulumi shows as the source position."""
    constructors = 0
    for frame, line in traceback.walk_stack(inspect.currentframe()):
        if constructors == SDK_CONSTRUCTORS:
            file = Path(frame.f_code.co_filename).absolute()
            position = source_pb2.SourcePosition(uri=file.as_uri(), line=line)
            return source_pb2.StackTrace(frames=[source_pb2.StackFrame(pc=position)])
        constructors += frame.f_code.co_name == "__init__"
    return source_pb2.StackTrace()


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
