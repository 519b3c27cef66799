"""The Pulumi program. A stack is either a deployment or the onboarding of its operator."""

from contextlib import suppress

import pulumi

from clickhouse_byoc.common.garbage_collection import collect_rarely
from clickhouse_byoc.infra.operation import is_destroy, is_removal
from clickhouse_byoc.infra.preview_speed import pause_garbage_collection, registrations


async def main() -> None:
    collect_rarely()
    with pause_garbage_collection():
        answered = registrations()
        await create()
        await answered()


async def create() -> None:
    """Reports invalid configuration and components' errors as messages without a traceback."""
    from clickhouse_byoc.components.errors import ComponentError
    from clickhouse_byoc.infra.clouds import support_of
    from clickhouse_byoc.infra.config import ConfigError, load
    from clickhouse_byoc.infra.deploying import deploy
    from clickhouse_byoc.infra.failed_updates import failed_update_guard
    from clickhouse_byoc.infra.fixed.guard import refused_changes
    from clickhouse_byoc.infra.fixed.own_state import find_own_state
    from clickhouse_byoc.infra.images.outdated import require_current_image
    from clickhouse_byoc.infra.open_internet import refuse_open_database

    try:
        config = load()
        support = support_of(config.cloud)
        if not is_destroy() and (refused := refused_changes(await find_own_state(), config)):
            raise ConfigError(f"stack {pulumi.get_stack()}", refused)
        pulumi.runtime.register_stack_transformation(failed_update_guard())
        if config.is_onboarding:
            support.onboard(config)
        elif is_destroy():
            treat_missing_outputs_as_unknown()
            await deploy(support.config_for_removal(config))
        else:
            if not is_removal():  # a deployment that is deleted needs no new image, and may be open
                refuse_open_database(config)
                require_current_image(config)
            await deploy(config)
    except (ConfigError, ComponentError) as error:
        raise pulumi.RunError(str(error)) from None


def treat_missing_outputs_as_unknown() -> None:
    """A destroy skips resources that were never created. Only in a preview does the SDK make their
    outputs unknown; otherwise it calls every `apply` with None. The engine still deletes."""
    with suppress(AttributeError):  # the SDK has no function that changes this one setting
        pulumi.runtime.settings.SETTINGS.dry_run = True
    if not pulumi.runtime.is_dry_run():
        pulumi.log.warn(
            "With this version of the package pulumi, a destroy can fail if the first update did"
            " not finish. If it does, install an earlier version."
        )


pulumi.run(main)
