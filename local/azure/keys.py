"""The data plane of Key Vault, for RSA keys."""

from __future__ import annotations

import asyncio
import inspect
import re
import time
import uuid
from dataclasses import dataclass

from cryptography.hazmat.primitives import hashes
from cryptography.hazmat.primitives.asymmetric import padding, rsa

from clickhouse_byoc.local.azure.documents import AzureError, Document, at, require, same
from clickhouse_byoc.local.azure.entra import decode, encode
from clickhouse_byoc.local.azure.kinds.vaults import VAULTS, is_open
from clickhouse_byoc.local.azure.rights import Right, authorize
from clickhouse_byoc.local.azure.store import Entry, Store

OPERATIONS = {
    "encrypt": ("encrypt", "encrypt/action"),
    "decrypt": ("decrypt", "decrypt/action"),
    "wrapkey": ("wrapKey", "wrap/action"),
    "unwrapkey": ("unwrapKey", "unwrap/action"),
}
"""The name in `key_ops` and the right, by the last part of the path."""
MAX_TAGS = 15
DIGESTS = {"RSA-OAEP": hashes.SHA1, "RSA-OAEP-256": hashes.SHA256}
ROUTES = {
    "POST keys/{}/create": ("keys/create/action", "create"),
    "POST keys/{}/rotate": ("keys/rotate/action", "rotate"),
    "GET keys/{}/rotationpolicy": ("keyrotationpolicies/read", "policy"),
    "PUT keys/{}/rotationpolicy": ("keyrotationpolicies/write", "policy"),
    r"GET keys/{}(?:/(\w+))?": ("keys/read", "bundle"),
    r"PATCH keys/{}(?:/(\w+))?": ("keys/update/action", "update"),
    "DELETE keys/{}": ("keys/delete", "delete"),
    "GET deletedkeys/{}": ("keys/read", "deleted"),
    "POST deletedkeys/{}/recover": ("keys/recover/action", "recover"),
    "DELETE deletedkeys/{}": ("keys/purge/action", "purge"),
    **{
        rf"POST keys/{{}}/(?:(\w+)/)?{name}": (f"keys/{right}", name)
        for name, (_, right) in OPERATIONS.items()
    },
}
"""The right below the vault, and the method of KeyCall."""


async def answer_for_vault(
    store: Store, claims: Document, name: str, request: str, body: Document
) -> Document | None:
    """`request` is the method and the path, such as `GET keys/data`."""
    vault = store.named(VAULTS, name)
    require(vault, "VaultNotFound", f"There is no vault '{name}'.", 404)
    assert vault is not None
    check_network(vault, claims)
    require(request != "GET certificates/contacts", "ContactsNotFound", "No contacts.", 404)
    for pattern, (verb, method) in ROUTES.items():
        if found := re.fullmatch(pattern.format("([a-z0-9-]{1,127})"), request, re.IGNORECASE):
            key, version = (*found.groups(), None)[:2]
            has_roles = vault.properties.get("enableRbacAuthorization")
            require(has_roles, "Forbidden", "Access policies are not emulated.", 403)
            scope = f"{vault.id}/keys/{key}"
            right = Right(action=f"{VAULTS}/{verb}", scope=scope, is_data_action=True)
            authorize(store, claims["oid"], right, "Forbidden")
            has_room = len(body.get("tags") or ()) <= MAX_TAGS
            require(has_room, "BadParameter", f"A key can have at most {MAX_TAGS} tags.")
            call = KeyCall(store=store, vault=vault, name=str(key), version=version, body=body)
            answer = call.operate(method) if method in OPERATIONS else getattr(call, method)()
            return await answer if inspect.isawaitable(answer) else answer
    raise AzureError(400, "BadParameter", f"{request} is not emulated.")


def check_network(vault: Entry, claims: Document) -> None:
    """Every caller is on this machine, so a pod passes any subnet's rule and others any range's."""
    rules = "virtualNetworkRules" if claims.get("is_pod") else "ipRules"
    is_public = not same(vault.properties.get("publicNetworkAccess"), "Disabled")
    is_admitted = is_open(vault) or (is_public and at(vault.properties, f"networkAcls.{rules}"))
    require(is_admitted, "Forbidden", "ForbiddenByFirewall: the address is not authorized.", 403)


async def generate_key(bits: int) -> rsa.RSAPrivateKey:
    """The search for primes can take many seconds, so it must not block other requests."""
    return await asyncio.to_thread(rsa.generate_private_key, 65537, bits)


@dataclass(frozen=True, kw_only=True)
class KeyCall:
    store: Store
    vault: Entry
    name: str
    version: str | None
    body: Document

    @property
    def id(self) -> str:
        return f"{self.vault.id}/keys/{self.name}"

    @property
    def bin(self) -> dict[str, Entry]:
        """The vault's deleted keys."""
        found: dict[str, Entry] = self.vault.hidden.setdefault("deleted", {})
        return found

    def found(self, key: Entry | None) -> Entry:
        if key is None or self.version not in (None, *key.hidden["versions"]):
            raise AzureError(
                404, "KeyNotFound", f"The key {self.name} was not found in this vault."
            )
        return key

    @property
    def key(self) -> Entry:
        return self.found(self.store.find(self.id))

    async def create(self) -> Document:
        kind, size = self.body.get("kty"), self.body.get("key_size", 2048)
        is_premium = same(at(self.vault.properties, "sku.name"), "premium")
        is_known = kind == "RSA" or (kind == "RSA-HSM" and is_premium)
        require(is_known, "BadParameter", f"This vault has no keys of the type {kind}.")
        require(size in (2048, 3072, 4096), "BadParameter", f"Invalid RSA key size {size}.")
        private = await generate_key(size)
        message = f"Key {self.name} is currently in a deleted but recoverable state."
        require(self.name not in self.bin, "Conflict", message, 409)
        key = self.store.find(self.id) or self.store.seed(self.id, {})
        every = [name for name, _ in OPERATIONS.values()]
        key.properties.update(kty=kind, keySize=size, keyOps=every, attributes={"enabled": True})
        self.add_version(key, private)
        return self.update()

    async def rotate(self) -> Document:
        private = await generate_key(self.key.properties["keySize"])
        self.add_version(self.key, private)
        return self.bundle()

    def add_version(self, key: Entry, private: rsa.RSAPrivateKey) -> None:
        version, uri = uuid.uuid4().hex, f"{self.vault.properties['vaultUri']}keys/{self.name}"
        key.hidden.setdefault("versions", {})[version] = private
        key.properties.update(keyUri=uri, keyUriWithVersion=f"{uri}/{version}")
        key.properties["attributes"].update(created=int(time.time()), updated=int(time.time()))

    def update(self) -> Document:
        key = self.key
        key.properties["keyOps"] = self.body.get("key_ops") or key.properties["keyOps"]
        key.properties["attributes"] |= self.body.get("attributes") or {}
        key.body["tags"] = self.body.get("tags", key.body.get("tags"))
        return self.bundle()

    def material(self, key: Entry) -> tuple[str, rsa.RSAPrivateKey]:
        version = self.version or next(reversed(key.hidden["versions"]))
        return f"{key.properties['keyUri']}/{version}", key.hidden["versions"][version]

    def bundle(self, key: Entry | None = None) -> Document:
        key = key or self.key
        own, (kid, private) = key.properties, self.material(key)
        public = private.public_key().public_numbers()
        numbers = {"n": public.n.to_bytes(own["keySize"] // 8), "e": public.e.to_bytes(3)}
        web_key = {"kid": kid, "kty": own["kty"], "key_ops": own["keyOps"]}
        web_key |= {name: encode(value) for name, value in numbers.items()}
        return {"key": web_key, "attributes": own["attributes"], "tags": key.body.get("tags") or {}}

    def policy(self) -> Document:
        key = self.key
        if self.body:
            key.properties["rotationPolicy"] = self.body
        notice = {"trigger": {"timeBeforeExpiry": "P30D"}, "action": {"type": "Notify"}}
        return dict(key.properties.get("rotationPolicy", {"lifetimeActions": [notice]}))

    def operate(self, operation: str) -> Document:
        key, name = self.key, OPERATIONS[operation][0]
        is_permitted = name in key.properties["keyOps"] and key.properties["attributes"]["enabled"]
        require(is_permitted, "Forbidden", f"Operation {name} is not permitted on this key.", 403)
        algorithm = self.body.get("alg", "")
        require(algorithm in DIGESTS, "BadParameter", f"Invalid algorithm '{algorithm}'.")
        digest, (kid, private) = DIGESTS[algorithm](), self.material(key)
        scheme = padding.OAEP(padding.MGF1(digest), digest, None)
        apply = (
            private.decrypt if name in ("decrypt", "unwrapKey") else private.public_key().encrypt
        )
        try:
            return {"kid": kid, "value": encode(apply(decode(self.body["value"]), scheme))}
        except ValueError as error:
            raise AzureError(400, "BadParameter", "The parameter is incorrect.") from error

    def delete(self) -> Document:
        self.bin[self.name] = self.key
        self.store.remove(self.id)
        return self.deleted()

    def deleted(self) -> Document:
        recovery = f"{self.vault.properties['vaultUri']}deletedkeys/{self.name}"
        return self.bundle(self.found(self.bin.get(self.name))) | {"recoveryId": recovery}

    def recover(self) -> Document:
        return self.bundle(self.store.add(self.found(self.bin.pop(self.name, None))))

    def purge(self) -> None:
        is_allowed = not self.vault.properties.get("enablePurgeProtection")
        require(is_allowed, "Forbidden", "Purge protection is enabled for this vault.", 403)
        self.found(self.bin.pop(self.name, None))
