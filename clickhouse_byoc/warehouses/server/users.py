"""users.xml of one replica: two users, and the default settings.

The passwords are in a separate file, which follows a Secret.
"""

from collections.abc import Mapping

from clickhouse_byoc.contract.credentials import DEFAULT_USER, OPERATOR_USER
from clickhouse_byoc.contract.image_names import image_of, release_of
from clickhouse_byoc.contract.model import Service
from clickhouse_byoc.contract.mysql import MYSQL_PROFILE
from clickhouse_byoc.contract.query_settings import own_defaults
from clickhouse_byoc.contract.service_spec import Size
from clickhouse_byoc.sql.refusals import DISTRIBUTED_PROFILE
from clickhouse_byoc.warehouses.server.query_limits import query_limits, user_query_limit
from clickhouse_byoc.warehouses.server.shared_database import (
    BUFFER_PROFILE,
    DATABASE_SETTINGS,
    EARLIER_DEFAULTS,
    MYSQL_SETTINGS,
    PINNED_SETTINGS,
    QUERY_SETTINGS,
    RELOADED_FOR_CONTROLLER,
    RELOADED_KEEP_REPEATS,
    RELOADED_PINS,
    RELOADED_SKIP_REPEATS,
    supported_settings,
)
from clickhouse_byoc.warehouses.server.storage_profiles import PROFILES
from clickhouse_byoc.warehouses.server.xml_document import Node, xml_document
from clickhouse_byoc.warehouses.server.zone_safety import (
    AWAITS_NEW_TABLES,
    quorum_settings,
    required_quorum,
)

ANY_ENGINE = {"database_replicated_allow_only_replicated_engine": False}
PIPE_PROFILE = "internal_with_quorum"
"""The controller's user is the definer of the views of pipes."""
QUERY_LIMIT = "max_concurrent_queries_for_all_users"
PRIVATE_NETWORKS = (
    "127.0.0.0/8",
    "10.0.0.0/8",
    "100.64.0.0/10",
    "172.16.0.0/12",
    "192.168.0.0/16",
    "::1/128",
    "fc00::/7",
)


def users_config(
    profile: str,
    service: Service,
    image: str,
    *,
    reloaded: bool = True,
    compatibility: str = "",
    pipe_quorum: int = 0,
) -> str:
    """`reloaded` includes the settings that are no reason to replace a replica."""
    own = profiles(profile, service, image, reloaded=reloaded, compatibility=compatibility)
    own |= buffer_profile(image) if reloaded else {}
    if pipe_quorum:
        own[PIPE_PROFILE] = {"profile": "internal", **required_quorum(pipe_quorum)}
    return xml_document(
        "clickhouse",
        {
            "profiles": own | distributed_profile(image) | mysql_profile(service, image),
            "quotas": {"default": {}},
            "users": {
                DEFAULT_USER: administrator("default"),
                # It restores users, and can only grant what it holds itself.
                OPERATOR_USER: user(PIPE_PROFILE if pipe_quorum else "internal")
                | {"networks": {"ip": list(PRIVATE_NETWORKS)}, "named_collection_control": True},
            },
        },
    )


def administrator(profile: str) -> dict[str, Node]:
    return user(profile) | {"networks": {"ip": "::/0"}, "named_collection_control": True}


def user(profile: str) -> dict[str, Node]:
    return {
        "profile": profile,
        "quota": "default",
        "access_management": True,
    }


def profiles(
    profile: str, service: Service, image: str, *, reloaded: bool, compatibility: str
) -> dict[str, Node]:
    """Read-only access applies to users, not to replication, so DDL from other services still
    arrives.

    The server applies `default` below every other profile, so `internal` has to lift its
    restrictions, and the settings of the service.
    """
    pinned = supported_settings(image, PINNED_SETTINGS | (RELOADED_PINS if reloaded else {}))
    settings = {**query_settings(profile, service.size), **pinned}
    if compatibility:
        settings["compatibility"] = compatibility
    if reloaded and release_of(known := image_of(image, compatibility)):
        settings |= supported_settings(known, EARLIER_DEFAULTS)
    chosen = dict(service.settings)
    fixed: dict[str, Node] = {name: {"const": ""} for name in pinned}
    people: dict[str, Node] = {**settings, **supported_settings(image, QUERY_SETTINGS), **chosen}
    quorum = quorum_settings(service, reloaded=reloaded)
    people |= quorum
    people[QUERY_LIMIT] = user_query_limit(service)
    controller: dict[str, Node] = {**own_defaults(list(chosen)), **settings}
    # A new replica creates all tables with this profile, also those of engine Distributed.
    controller |= ANY_ENGINE
    controller |= {QUERY_LIMIT: 0, "async_insert": False}
    if reloaded:
        controller |= RELOADED_FOR_CONTROLLER | supported_settings(image, RELOADED_SKIP_REPEATS)
    # A service's `disable` gets our default, with which a token still works.
    if reloaded and chosen.get("deduplicate_insert") != "enable":
        people |= supported_settings(image, RELOADED_KEEP_REPEATS)
    elif reloaded and quorum:  # see DEDUPLICATING
        people["async_insert"] = chosen.get("async_insert", False)
    # A refreshable view fills a new table at once, which no other replica has started yet.
    controller |= {name: 0 for name in ("insert_quorum", AWAITS_NEW_TABLES) if name in quorum}
    # Replicated DDL arrives with its sender's settings, and so with the limit of another service.
    unlimited: dict[str, Node] = {QUERY_LIMIT: {"max": 0}}
    fixed[QUERY_LIMIT] = {"min": 0}  # sessions would inherit that constraint
    if not service.read_only:
        return {
            "default": people | {"constraints": fixed},
            "internal": controller | {"constraints": unlimited},
        }
    forbidden = fixed | {"allow_ddl": {"const": ""}}
    allowed = unlimited | {"allow_ddl": {"min": 0, "max": 1}}
    return {
        "default": people | {"allow_ddl": False, "constraints": forbidden},
        "internal": controller | {"allow_ddl": True, "constraints": allowed},
    }


def distributed_profile(image: str) -> dict[str, Node]:
    """The server counts Distributed among the unreplicated engines. Users may create such tables
    where it writes their rows once."""
    return {DISTRIBUTED_PROFILE: ANY_ENGINE} if supported_settings(image, DATABASE_SETTINGS) else {}


def buffer_profile(image: str) -> dict[str, Node]:
    settings = supported_settings(image, RELOADED_KEEP_REPEATS)
    return {BUFFER_PROFILE: {"profile": "internal", **settings}}


def mysql_profile(service: Service, image: str) -> dict[str, Node]:
    """The file with the passwords has its users, and the profile without settings: either file may
    change first."""
    return {MYSQL_PROFILE: supported_settings(image, MYSQL_SETTINGS)} if service.mysql else {}


def query_settings(profile: str, size: Size) -> Mapping[str, Node]:
    return {
        **query_limits(size),
        "default_table_engine": PROFILES[profile].table_engine,
        "database_replicated_allow_only_replicated_engine": True,
        "distributed_ddl_output_mode": "none_only_active",
        "wait_for_async_insert": True,
        # Without it, `cache_on_write_operations` of the disk has no effect.
        "enable_filesystem_cache_on_write_operations": True,
        "log_queries": True,
        "log_query_settings": True,
    }
