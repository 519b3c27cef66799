"""Makes the users of an output depend on other resources."""

from collections.abc import Iterable
from typing import Any

import pulumi


def once(value: pulumi.Output[str], there: Iterable[pulumi.Output[Any]]) -> pulumi.Output[str]:
    """Returns `value` with the dependencies of every output in `there`.

    It stays known in a preview that creates one of those. An unknown input would make the plan
    replace resources that the update leaves alone.
    """
    together = pulumi.Output.all(value, *there)

    async def wait() -> Any:
        await together.is_known()
        return await value.future(with_unknowns=True)

    return pulumi.Output(together.resources(), wait(), value.is_known(), value.is_secret())
