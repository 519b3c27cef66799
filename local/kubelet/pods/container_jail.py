"""What a container sees: its command, environment, files and mounts, put together for its start."""

from __future__ import annotations

import os
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass, field, replace
from pathlib import Path

from clickhouse_byoc.local.kubelet.errors import ConfigurationError
from clickhouse_byoc.local.kubelet.model.container import Container
from clickhouse_byoc.local.kubelet.model.pod import Pod
from clickhouse_byoc.local.kubelet.pods.cloud_identity import PodCloud
from clickhouse_byoc.local.kubelet.pods.configs import Configs
from clickhouse_byoc.local.kubelet.pods.env import render, service_variables
from clickhouse_byoc.local.kubelet.pods.fields import PodFacts
from clickhouse_byoc.local.kubelet.pods.shared import WorkerContext
from clickhouse_byoc.local.kubelet.pods.slot import Slot
from clickhouse_byoc.local.kubelet.runtime.images import Image
from clickhouse_byoc.local.kubelet.runtime.jail import DEFAULT_PATH, Bind, Isolation, Jail
from clickhouse_byoc.local.kubelet.volumes.mounter import Volume
from clickhouse_byoc.local.kubelet.volumes.placement import binds_of

SERVICE_ACCOUNT_FOLDER = "/var/run/secrets/kubernetes.io/"
NAMES_FOLDER = "/etc/.kubelet"
NOBODY = 65534


@dataclass(frozen=True, kw_only=True)
class PodSandbox:
    """What all containers of a pod start from."""

    facts: PodFacts
    configs: Configs = field(repr=False)
    volumes: Mapping[str, Volume]
    hosts_file: Path
    cloud: PodCloud = field(repr=False)
    cloud_token: Bind | None


def jail_of(slot: Slot, ready: PodSandbox, image: Image, shared: WorkerContext) -> Jail:
    pod, container = ready.facts.pod, slot.container
    if container.name in ready.cloud.skipped:
        ready = replace(ready, cloud=ready.cloud.skipped[container.name], cloud_token=None)
    if image.without_root and not shared.isolation.places_mounts:
        image = image.without_root
    names = shared.names
    services = service_variables(
        names.services_in(pod.namespace), pod.service_links, names.api_variables
    )
    rendered = render(container, ready.facts, ready.configs, services)
    binds = [
        *program_binds(image),
        *(folder_binds(image) if shared.isolation.places_mounts else ()),
        *binds_of(container, ready.volumes, rendered.env),
    ]
    if not shared.isolation.places_mounts:
        refuse_what_cannot_be_placed(binds)
    return Jail(
        folder=slot.attempt_folder,
        argv=image.argv(rendered.command, rendered.args),
        env={**base_env(pod, container), **image.env, **ready.cloud.env, **rendered.env},
        binds=(*binds, *own_binds(ready)),
        links={"/etc/hosts": f"{NAMES_FOLDER}/{ready.hosts_file.name}"},
        files=own_files(pod, container, names.resolv_conf(pod)),
        hostname=pod.hostname,
        working_dir=container.working_dir or image.working_dir,
        user=container.user,
        group=container.group,
        read_only_root=container.read_only_root,
        root=Path(image.root or "/"),
    )


def with_attempt_files(jail: Jail, slot: Slot, isolation: Isolation) -> Jail:
    """Creates the folder and the termination message file of the attempt that has begun."""
    folder = slot.attempt_folder
    folder.mkdir(parents=True, exist_ok=True)
    message = folder / "message"
    message.touch()
    message.chmod(0o666)
    if not isolation.places_mounts:
        return replace(jail, folder=folder)
    own = Bind(source=message, target=slot.container.message_path, read_only=False)
    return replace(jail, folder=folder, binds=(*jail.binds, own))


def base_env(pod: Pod, container: Container) -> dict[str, str]:
    home = "/" if container.user else "/root"
    return {"PATH": DEFAULT_PATH, "HOSTNAME": pod.hostname, "HOME": home}


def program_binds(image: Image) -> Iterator[Bind]:
    for path in image.read_only:
        if Path(path).exists():
            yield Bind(source=Path(path), target=os.path.normpath(path), read_only=True)
    for path in image.writable:
        Path(path).mkdir(parents=True, exist_ok=True)
        yield Bind(source=Path(path), target=os.path.normpath(path), read_only=False)


def folder_binds(image: Image) -> Iterator[Bind]:
    for place, folder in image.folders.items():
        yield Bind(source=Path(folder), target=place, read_only=True)


def own_binds(ready: PodSandbox) -> Iterator[Bind]:
    yield Bind(source=ready.hosts_file.parent, target=NAMES_FOLDER, read_only=True)
    if ready.cloud_token:
        yield ready.cloud_token
    for file in ready.cloud.files:
        yield Bind(source=file, target=str(file), read_only=True)


def refuse_what_cannot_be_placed(binds: Iterable[Bind]) -> None:
    """Without namespaces, a volume can be mounted only if its source is its target path.

    The service account volume, which every pod gets by default, is exempt.
    """
    for bind in binds:
        if str(bind.source) == bind.target or bind.target.startswith(SERVICE_ACCOUNT_FOLDER):
            continue
        raise ConfigurationError(
            f"a volume cannot be shown at {bind.target}, because bubblewrap is missing or may not "
            f"make namespaces here: install Debian's package bubblewrap and restart the kubelet"
        )


def own_files(pod: Pod, container: Container, resolv_conf: str) -> Mapping[str, str]:
    """The small files of /etc that every container runtime makes."""
    user, group = container.user or 0, container.group or 0
    people = "root:x:0:0:root:/root:/bin/sh\n"
    groups = "root:x:0:\n"
    if user:
        people += f"user:x:{user}:{group}:user:/:/bin/sh\n"
    if group:
        groups += f"group:x:{group}:\n"
    return {
        "/etc/passwd": f"{people}nobody:x:{NOBODY}:{NOBODY}:nobody:/:/bin/false\n",
        "/etc/group": f"{groups}nogroup:x:{NOBODY}:\n",
        "/etc/hostname": f"{pod.hostname}\n",
        "/etc/host.conf": "multi on\n",
        "/etc/nsswitch.conf": "passwd: files\ngroup: files\nhosts: files dns\n",
        "/etc/resolv.conf": resolv_conf,
    }
