"""The pages of the console, by subject."""

from clickhouse_byoc.server.console.pages import (
    access,
    activity,
    create_service,
    infrastructure,
    infrastructure_wizard,
    keys,
    logs,
    members,
    pipes,
    queries,
    scaling,
    service,
    services,
    sign_in,
    sql,
    usage,
)

ROUTERS = (
    sign_in.router,
    create_service.router,
    services.router,
    sql.router,
    logs.router,
    pipes.router,
    queries.router,
    scaling.router,
    service.router,
    infrastructure_wizard.router,
    infrastructure.router,
    access.router,
    usage.router,
    activity.router,
    keys.router,
    members.router,
)
"""More specific paths come first."""
