"""Entra ID: access tokens for client secrets and for federated credentials."""

from __future__ import annotations

import base64
import hmac
import json
import secrets
import time
from collections.abc import Collection, Mapping

from cryptography.exceptions import InvalidSignature
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import padding, rsa

from clickhouse_byoc.local.azure.documents import AzureError, Document, require, same
from clickhouse_byoc.local.azure.environment import CLIENT_SECRET
from clickhouse_byoc.local.azure.store import Store

IDENTITIES = "Microsoft.ManagedIdentity/userAssignedIdentities"
CREDENTIALS = f"{IDENTITIES}/federatedIdentityCredentials"
MANAGEMENT = ("https://management.azure.com", "https://management.core.windows.net")
STORAGE = "https://storage.azure.com"
VAULT = "https://vault.azure.net"
GRAPH = "https://graph.microsoft.com"
KUBERNETES = "6dae42f8-4368-4678-94ff-3960e28e3630"
EXCHANGE = "api://AzureADTokenExchange"
JWT_BEARER = "urn:ietf:params:oauth:client-assertion-type:jwt-bearer"
LIFETIME_S = 3600


class Entra:
    def __init__(self, store: Store) -> None:
        self.store, self.settings = store, store.settings
        self.token_key, self.outside_key = secrets.token_bytes(32), secrets.token_bytes(32)

    def grant(self, tenant: str, form: Mapping[str, str]) -> Document:
        """The answer of the token endpoint."""
        require(
            same(tenant, self.settings.tenant),
            "invalid_request",
            f"AADSTS90002: Tenant '{tenant}' not found.",
        )
        require(
            form.get("grant_type") == "client_credentials",
            "unsupported_grant_type",
            "AADSTS70003: The app requested an unsupported grant type.",
        )
        scopes = set(form.get("scope", "").split()) - {"openid", "offline_access", "profile"}
        scope = scopes.pop() if len(scopes) == 1 else ""
        require(
            scope.endswith("/.default"),
            "invalid_scope",
            "AADSTS1002012: Client credential flows need one scope that ends with /.default.",
        )
        audience = scope.removesuffix("/.default").rstrip("/")
        require(
            audience in (*MANAGEMENT, self.settings.url, STORAGE, VAULT, GRAPH, KUBERNETES),
            "invalid_resource",
            f"AADSTS500011: The resource principal named {audience} was not found in the tenant.",
        )
        token = self.issue(audience, self.authenticate(form.get("client_id", "").lower(), form))
        lifetimes = {"expires_in": LIFETIME_S, "ext_expires_in": LIFETIME_S}
        return {"token_type": "Bearer", "access_token": token, **lifetimes}

    def issue(self, audience: str, claims: Document) -> str:
        tenant = self.settings.tenant
        issuer = f"https://sts.windows.net/{tenant}/"
        return sign(self.token_key, {"aud": audience, "iss": issuer, "tid": tenant, **claims})

    def authenticate(self, client: str, form: Mapping[str, str]) -> Document:
        """Returns the claims that name the client."""
        identities = self.store.of_type(IDENTITIES)
        identity = next((i for i in identities if i.properties["clientId"] == client), None)
        application = self.settings.applications.get(client)
        require(
            identity or application,
            "unauthorized_client",
            f"AADSTS700016: Application with identifier '{client}' was not found in the directory.",
        )
        if "client_assertion" not in form:
            is_valid = application and form.get("client_secret") == CLIENT_SECRET
            refuse_unless(is_valid, "AADSTS7000215: Invalid client secret provided.")
            return {"appid": client, "oid": application}
        refuse_unless(
            form.get("client_assertion_type") == JWT_BEARER,
            "AADSTS900144: The request body must contain the parameter 'client_assertion_type'.",
        )
        refuse_unless(identity, f"AADSTS70025: {client} has no federated identity credentials.")
        assert identity is not None
        issuer = self.check_assertion(identity.id, form["client_assertion"])
        is_pod = issuer == self.settings.aks_issuer
        return {"appid": client, "oid": identity.properties["principalId"], "is_pod": is_pod}

    def check_assertion(self, identity: str, assertion: str) -> str:
        """Returns its issuer."""
        claims = claims_of(assertion)
        refuse_unless(claims, "AADSTS50027: JWT token is invalid or malformed.")
        issuer, subject, audience = (claims.get(name, "") for name in ("iss", "sub", "aud"))
        audiences = audience if isinstance(audience, list) else [audience]
        found = [each.properties for each in self.store.of_type(CREDENTIALS, identity)]
        unmatched = "No matching federated identity record found for presented assertion"
        found = [each for each in found if each["issuer"] == issuer]
        refuse_unless(found, f"AADSTS700211: {unmatched} issuer '{issuer}'.")
        found = [each for each in found if each["subject"] == subject]
        refuse_unless(found, f"AADSTS700213: {unmatched} subject '{subject}'.")
        found = [each for each in found if each["audiences"][0] in audiences]
        refuse_unless(found, f"AADSTS700212: {unmatched} audience '{audience}'.")
        refuse_unless(
            is_signed(self.outside_key, assertion) or self.is_from_cluster(assertion),
            "AADSTS700027: Client assertion failed signature validation.",
        )
        refuse_unless(
            claims.get("exp", 0) > time.time(),
            "AADSTS700024: Client assertion is not within its valid time range.",
        )
        return str(issuer)

    def is_from_cluster(self, assertion: str) -> bool:
        file = self.settings.aks_public_key_file
        if not file or not file.exists() or claims_of(assertion)["iss"] != self.settings.aks_issuer:
            return False
        key = serialization.load_pem_public_key(file.read_bytes())
        assert isinstance(key, rsa.RSAPublicKey)
        signed, _, signature = assertion.rpartition(".")
        try:
            key.verify(decode(signature), signed.encode(), padding.PKCS1v15(), hashes.SHA256())
        except InvalidSignature, ValueError:
            return False
        return True

    def fake_assertion(self, claims: Document) -> str:
        """A token as an OIDC issuer outside would sign it."""
        return sign(self.outside_key, {"aud": EXCHANGE, **claims})

    def verify(self, token: str, audiences: Collection[str]) -> Document:
        """Returns the claims of an access token."""
        is_ours = is_signed(self.token_key, token)
        require(is_ours, "InvalidAuthenticationToken", "The access token is invalid.", 401)
        claims = claims_of(token)
        is_fresh = claims["exp"] > time.time()
        require(is_fresh, "ExpiredAuthenticationToken", "The access token has expired.", 401)
        require(
            claims["aud"] in audiences,
            "InvalidAuthenticationTokenAudience",
            f"The access token has been obtained for wrong audience or resource '{claims['aud']}'.",
            401,
        )
        return claims


def refuse_unless(holds: object, message: str) -> None:
    if not holds:
        raise AzureError(401, "invalid_client", message)


def sign(key: bytes, claims: Document) -> str:
    now = int(time.time())
    parts = ({"typ": "JWT", "alg": "HS256"}, {"iat": now, "exp": now + LIFETIME_S, **claims})
    signed = ".".join(encode(json.dumps(part).encode()) for part in parts)
    return f"{signed}.{encode(hmac.digest(key, signed.encode(), 'sha256'))}"


def is_signed(key: bytes, token: str) -> bool:
    signed, _, signature = token.rpartition(".")
    return signature == encode(hmac.digest(key, signed.encode(), "sha256"))


def claims_of(token: str) -> Document:
    """Returns the claims without verifying them, or none if the token is not a JWT."""
    try:
        return dict(json.loads(decode(token.split(".")[1])))
    except IndexError, TypeError, ValueError:
        return {}


def encode(data: bytes) -> str:
    return base64.urlsafe_b64encode(data).decode().rstrip("=")


def decode(text: str) -> bytes:
    return base64.urlsafe_b64decode(text + "==")
