"""The cluster as its users see it: through kubectl and byoc."""

from __future__ import annotations

import contextlib
import json
import re
import subprocess
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from lightkube import Client
from lightkube.resources.core_v1 import Pod

from clickhouse_byoc.components.kubernetes.images import IMAGES
from clickhouse_byoc.components.kubernetes.names import ImageName
from tests.stack.checkout import Answer
from tests.waiting import wait_for

Document = dict[str, Any]
CLICKHOUSE = "clickhouse"
FIRST = {"Namespace", "CustomResourceDefinition", "PriorityClass"}
PYTHON_IMAGE = IMAGES[ImageName.CONTROL].reference
"""Any image with a Python would do."""


@dataclass(frozen=True, kw_only=True)
class Cluster:
    """`env` is that of an engineer with a kubeconfig."""

    folder: Path
    env: dict[str, str]
    kube: Client

    def run(self, *argv: str) -> Answer:
        done = subprocess.run(
            argv, env=self.env, capture_output=True, text=True, timeout=300, check=False
        )
        return Answer(argv=argv, code=done.returncode, out=done.stdout, err=done.stderr)

    def kubectl(self, *words: str) -> Answer:
        return self.run("kubectl", *words)

    def apply(self, *documents: Document) -> None:
        """Kinds first: the API server needs a moment to serve a new one."""
        parts = {True: "kinds", False: "objects"}
        for first, name in parts.items():
            chosen = [one for one in documents if (one["kind"] in FIRST) is first]
            file = self.folder / f"{name}.json"
            file.write_text(json.dumps({"apiVersion": "v1", "kind": "List", "items": chosen}))
            if chosen:
                self.kubectl("apply", "--server-side", "--force-conflicts", "-f", str(file)).ok()

    def get(self, kind: str, name: str, *, namespace: str = CLICKHOUSE) -> Document:
        answer = self.kubectl("get", kind, name, "-n", namespace, "-o", "json")
        found: Document = json.loads(answer.ok().out)
        return found

    def pods(self, selector: str, namespace: str = CLICKHOUSE) -> list[Document]:
        """`*` means every namespace."""
        labels = dict(word.split("=") for word in selector.split(","))
        return [pod.to_dict() for pod in self.kube.list(Pod, namespace=namespace, labels=labels)]

    def ready_pods(self, selector: str, *, count: int, namespace: str = CLICKHOUSE) -> list[str]:
        def look() -> list[str] | None:
            names = [name_of(pod) for pod in self.pods(selector, namespace) if is_ready(pod)]
            return sorted(names) if len(names) == count else None

        try:
            return wait_for(look, within_s=60, what=f"{count} ready pods with {selector}")
        except AssertionError as error:
            wide = self.kubectl("get", "pods", "-n", namespace, "-o", "wide", "--show-labels")
            raise AssertionError(f"{error}\n{wide.out}") from error

    def run_in(self, pod: str, *argv: str, namespace: str = CLICKHOUSE) -> str:
        return self.kubectl("exec", "-n", namespace, pod, "--", *argv).ok().out

    @contextlib.contextmanager
    def forwarded(self, pod: str, port: int, namespace: str = CLICKHOUSE) -> Iterator[str]:
        """The address on this machine that leads to the pod's port."""
        argv = ["kubectl", "port-forward", "-n", namespace, f"pod/{pod}", f":{port}"]
        process = subprocess.Popen(argv, env=self.env, stdout=subprocess.PIPE, text=True)
        try:
            assert process.stdout is not None
            found = re.search(r"127\.0\.0\.1:\d+", process.stdout.readline())
            assert found, f"kubectl port-forward ended with {process.wait()}"
            yield found.group()
        finally:
            process.kill()
            process.wait()


def name_of(document: Document) -> str:
    return str(document["metadata"]["name"])


def is_ready(document: Document) -> bool:
    """A pod that is being deleted has no clients any more, whatever its probe says."""
    conditions = document.get("status", {}).get("conditions") or ()
    ready = any(one["type"] == "Ready" and one["status"] == "True" for one in conditions)
    return ready and not document["metadata"].get("deletionTimestamp")
