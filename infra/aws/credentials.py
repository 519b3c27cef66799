"""The credentials that AWS SDKs find in an environment.

An SDK reads more than variables: files in the home directory, other programs, login caches and the
metadata service. So a subprocess looks them up in the given environment, unaffected by this
process's settings.
"""

from __future__ import annotations

import json
import shlex
import subprocess
import sys
from collections.abc import Mapping
from functools import partial
from typing import Any

FORM = 1
"""Version of the credential_process format."""
OF_THE_MACHINE = ("container-role", "iam-role")
PROFILES = ("AWS_PROFILE", "AWS_DEFAULT_PROFILE")


def credentials_in(environment: Mapping[str, str]) -> Any:
    """A credential resolver of botocore. The process starts only if there is no access key."""
    from botocore.credentials import CredentialResolver, EnvProvider, ProcessProvider

    command = shlex.join([sys.executable, "-P", "-m", __name__])
    search = ProcessProvider(
        profile_name="default",
        load_config=lambda: {"profiles": {"default": {"credential_process": command}}},
        popen=partial(subprocess.Popen, env=dict(environment), stdin=subprocess.DEVNULL),
    )
    return CredentialResolver([EnvProvider(environ=environment), search])


def main(environment: Mapping[str, str]) -> int:
    """Prints the credentials of this process's environment for `credentials_in`."""
    import botocore.session
    from botocore.exceptions import BotoCoreError

    session = botocore.session.Session()
    try:
        if any(environment.get(name) for name in PROFILES):
            resolver = session.get_component("credential_provider")
            for method in OF_THE_MACHINE:  # a profile without credentials is a mistake
                resolver.remove(method)
        found = session.get_credentials()
        keys = found and found.get_frozen_credentials()
    except BotoCoreError as error:
        sys.stderr.write(" ".join(str(error).split()))
        return 1
    if not keys:
        sys.stderr.write("there are none")
        return 1
    document = {
        "Version": FORM,
        "AccessKeyId": keys.access_key,
        "SecretAccessKey": keys.secret_key,
        "SessionToken": keys.token,
    }
    sys.stdout.write(json.dumps(document))
    return 0


if __name__ == "__main__":
    import os

    raise SystemExit(main(os.environ))
