"""The Terraform form of an onboarding stack, applied by OpenTofu with the genuine provider."""

from __future__ import annotations

import json
import os
import subprocess
from collections.abc import Mapping
from dataclasses import dataclass
from pathlib import Path

from clickhouse_byoc.infra.aws.access.listing import onboarding_template
from clickhouse_byoc.infra.config import parse
from tests.genuine_tools.aws_proxy import AwsProxy
from tests.genuine_tools.packages import package, provider_binary
from tests.infra.config.documents import Document
from tests.local.aws.cloud import Key
from tests.local.plugins.project import WITHIN_S

CLI_SETTINGS = """provider_installation {
  dev_overrides { "hashicorp/aws" = "%s" }
}
"""
"""With these, OpenTofu needs no `init` and no registry."""
OVERRIDE_WARNING = "Provider development overrides are in effect"


@dataclass(frozen=True, kw_only=True)
class Template:
    folder: Path
    env: Mapping[str, str]

    def run(self, *command: str) -> list[str]:
        """Its errors and warnings; for a plan, also the changes."""
        done = subprocess.run(
            [package("opentofu") / "bin/tofu", *command, "-json", "-parallelism=64"],
            cwd=self.folder,
            env=self.env,
            capture_output=True,
            text=True,
            check=False,
            timeout=WITHIN_S,
        )
        kinds = ("diagnostic", "planned_change") if command[0] == "plan" else ("diagnostic",)
        events = [json.loads(line) for line in done.stdout.splitlines()]
        found = [
            f"{each['@message']} {each.get('diagnostic', {}).get('detail', '')}"
            for each in events
            if each["type"] in kinds and OVERRIDE_WARNING not in each["@message"]
        ]
        return [*found, f"exit code {done.returncode}: {done.stderr}"] if done.returncode else found


def rendered(onboarding: Document, folder: Path, proxy: AwsProxy, key: Key) -> Template:
    """As `byoc access render terraform` prints it."""
    folder.mkdir()
    config = parse(onboarding)
    (folder / "main.tf.json").write_text(json.dumps(onboarding_template(config, "terraform")))
    (folder / "tofurc").write_text(CLI_SETTINGS % provider_binary("aws").parent)
    env = {
        "PATH": os.environ["PATH"],
        "HOME": str(folder),
        "GOGC": "400",
        "TF_CLI_CONFIG_FILE": str(folder / "tofurc"),
        "AWS_REGION": config.region,
        "AWS_ACCESS_KEY_ID": key.id,
        "AWS_SECRET_ACCESS_KEY": key.secret,
    }
    return Template(folder=folder, env=env | proxy.env)
