"""The address of every page of the console, with the names of `BusyOrganization.ids`."""

from typing import get_args

from clickhouse_byoc.server.console.pages import ROUTERS
from clickhouse_byoc.server.console.pages.infrastructure_wizard import DraftStep
from clickhouse_byoc.server.console.pipe_form import SOURCES

HOME = "/organizations/{organization_id}"
SERVICE = HOME + "/services/{service_id}"
ROUTES = sorted({r.path for each in ROUTERS for r in each.routes if "GET" in r.methods})
WIZARD = HOME + "/infrastructure/new"
VARIANTS = {
    "/join": ["/join?token={token}"],
    HOME + "/api/{operation_id}": [HOME + "/api/{operation}"],
    HOME + "/services": [HOME + "/services?notice=saved", HOME + "/services?search=nothing"],
    SERVICE: [SERVICE, HOME + "/services/{resizing_id}"],
    SERVICE + "/pipes/new": [f"{SERVICE}/pipes/new?source={each}" for each in SOURCES],
    SERVICE + "/queries/runs": [SERVICE + "/queries/runs?shape=1"],
    SERVICE + "/queries/run": [SERVICE + "/queries/run?query_id=1"],
    SERVICE + "/users/{user_id}/password": [SERVICE + "/users/{service_id}/password"],
    SERVICE + "/users/{user_id}/drop": [SERVICE + "/users/{service_id}/drop"],
    SERVICE + "/settings/upgrade": [SERVICE + "/settings/upgrade?version=26.9"],
    WIZARD + "/{draft_id}/{step}": [
        f"{WIZARD}/{{draft_id}}/{each}" for each in get_args(DraftStep)
    ],
    WIZARD + "/{infrastructure_id}/build": [WIZARD + "/{building_id}/build"],
}
"""In place of routes that need more than ids, or that show several pages."""
ADDRESSES = [address for route in ROUTES for address in VARIANTS.get(route, [route])]
