"""AWS clients with the credentials, endpoints and other settings of an environment.

botocore itself reads these from the environment of the process, which may serve many deployments.
"""

from __future__ import annotations

import os
from collections.abc import Callable, Mapping
from contextlib import suppress
from functools import cache
from threading import Lock
from typing import Any
from urllib.parse import urlsplit

from clickhouse_byoc.common.this_machine import expand_home, is_on_this_machine
from clickhouse_byoc.infra.aws.credentials import credentials_in
from clickhouse_byoc.infra.environment import Environment

ClientOf = Callable[[str], Any]
"""Returns the client of a service in the deployment's region. Add a region to use another one:
kms@eu-west-1."""

THREADS = 16
CONNECT_S, READ_S, ATTEMPTS = 3, 10, 3
FILES = {
    "config_file": ("AWS_CONFIG_FILE", "~/.aws/config"),
    "credentials_file": ("AWS_SHARED_CREDENTIALS_FILE", "~/.aws/credentials"),
}
SCHEMES = ("http", "https")
SESSION_NAME = "clickhouse-byoc"
MIN_SESSION_S = 900


def clients(
    region: str | None,
    environment: Environment,
    key: Mapping[str, str] | None = None,
    *,
    retries: Mapping[str, Any] | None = None,
) -> ClientOf:
    """Cached clients, with the environment's credentials or temporary ones of a role."""
    session = session_in(environment)
    given = key or {}
    keys = {
        "aws_access_key_id": given.get("AccessKeyId"),
        "aws_secret_access_key": given.get("SecretAccessKey"),
        "aws_session_token": given.get("SessionToken"),
    }
    settings = {
        "connect_timeout": CONNECT_S,
        "read_timeout": READ_S,
        "retries": retries or {"mode": "standard", "max_attempts": ATTEMPTS},
        "max_pool_connections": THREADS,
    }
    lock = Lock()

    @cache
    def client_for(service: str) -> Any:
        name, _, elsewhere = service.partition("@")
        return create_client(session, environment, name, elsewhere or region, settings, keys)

    def client(service: str) -> Any:
        with lock:  # clients are thread-safe, sessions are not
            return client_for(service)

    return client


def session_in(environment: Environment) -> Any:
    """A session of botocore that reads no variable of this process, unless both are the same."""
    from botocore import configprovider
    from botocore.session import Session

    session = Session()
    for name, (variable, default) in FILES.items():
        file = environment.get(variable) or default
        session.set_config_variable(name, str(expand_home(file, environment)))
    chains = configprovider.ConfigChainFactory(session, environ=environment)

    def providers(variables: Mapping[str, Any]) -> dict[str, Any]:
        return {
            name: chains.create_config_chain(
                instance_name=name,
                env_var_names=names,
                config_property_names=key,
                default=default,
                conversion_func=convert,
            )
            for name, (key, names, default, convert) in variables.items()
        }

    store = session.get_component("config_store")
    for name, provider in providers(configprovider.BOTOCORE_DEFAUT_SESSION_VARIABLES).items():
        store.set_config_provider(name, provider)
    s3 = providers(configprovider.DEFAULT_S3_CONFIG_VARS)
    store.set_config_provider("s3", configprovider.SectionConfigProvider("s3", session, s3))
    session.set_config_variable("defaults_mode", "legacy")  # `auto` asks the machine for its region
    if dict(environment) != dict(os.environ):
        session.register_component("credential_provider", credentials_in(environment))
    return session


def create_client(
    session: Any,
    environment: Environment,
    service: str,
    region: str | None,
    settings: Mapping[str, Any],
    keys: Mapping[str, str | None],
) -> Any:
    from botocore.config import Config

    verify = session.get_config_variable("ca_bundle")
    if verify is None:
        verify = environment.get("REQUESTS_CA_BUNDLE", True)

    def client(proxies: Mapping[str, str]) -> Any:
        return session.create_client(
            service,
            region_name=region,
            endpoint_url=endpoint(session, environment, service),
            verify=verify,
            config=Config(
                proxies=proxies,
                ignore_configured_endpoint_urls=True,  # botocore reads them from this process
                **settings,
            ),
            **keys,
        )

    direct = client({})
    proxies = proxies_for(direct.meta.endpoint_url, environment)
    return client(proxies) if proxies else direct


def endpoint(session: Any, environment: Environment, service: str) -> str | None:
    """The address of an emulator, a private endpoint or the like. None for the default AWS
    endpoint."""
    from botocore.configprovider import ConfiguredEndpointProvider

    if session.get_config_variable("ignore_configured_endpoint_urls"):
        return None
    configured = ConfiguredEndpointProvider(
        full_config=session.full_config,
        scoped_config=session.get_scoped_config(),
        client_name=service,
        environ=environment,
    )
    found: str | None = configured.provide()
    return found


def proxies_for(url: str, environment: Environment) -> dict[str, str]:
    """Returns the proxies by URL scheme, or none if the host is excluded."""
    from urllib.request import proxy_bypass_environment  # type: ignore[attr-defined]

    def value(name: str) -> str:
        return environment.get(name) or environment.get(name.upper()) or ""

    if proxy_bypass_environment(urlsplit(url).netloc, {"no": value("no_proxy")}):
        return {}
    return {scheme: proxy for scheme in SCHEMES if (proxy := value(f"{scheme}_proxy"))}


def assume_role(own: ClientOf, role_arn: str, external_id: str | None) -> Mapping[str, str]:
    """Temporary credentials of the role, as returned by STS."""
    given = {"ExternalId": external_id} if external_id else {}
    answer = own("sts").assume_role(
        RoleArn=role_arn,
        RoleSessionName=SESSION_NAME,
        DurationSeconds=MIN_SESSION_S,
        **given,
    )
    key: Mapping[str, str] = answer["Credentials"]
    return key


def is_emulated(service: str, environment: Environment) -> bool:
    """Whether AWS is emulated on this machine, as by the local cloud. Variables or the profile
    name the endpoint."""
    from botocore.exceptions import BotoCoreError

    url = environment.get(f"AWS_ENDPOINT_URL_{service}") or environment.get("AWS_ENDPOINT_URL")
    if not url and environment.get("AWS_PROFILE"):
        with suppress(BotoCoreError):  # the first call reports a broken profile
            url = endpoint(session_in(environment), environment, service.lower())
    return is_on_this_machine(url or "")
