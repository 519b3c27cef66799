"""A pod that is deleted while its program starts must not use up its grace period."""

import os
import signal
import subprocess
import sys

import pytest

from tests.programs import program

SIGTERM_DURING_IMPORTS = """
import os, signal, sys

def interrupt(event, arguments):
    if event == "import" and arguments[0] == "structlog":
        os.kill(os.getpid(), signal.SIGTERM)

sys.addaudithook(interrupt)
"""


@pytest.mark.parametrize("module", ["controller", "controller.activator", "ingress"])
def test_process_one_ends_on_sigterm_during_its_imports(module, tmp_path):
    (tmp_path / "sitecustomize.py").write_text(SIGTERM_DURING_IMPORTS)
    as_process_one = ["--unshare-user", "--unshare-pid", "--as-pid-1", "--dev-bind", "/", "/"]
    done = subprocess.run(
        [program("bwrap"), *as_process_one, sys.executable, "-m", f"control.{module}", "--help"],
        env=os.environ | {"PYTHONPATH": str(tmp_path)},
        capture_output=True,
        text=True,
        check=False,
    )
    assert (done.returncode, done.stderr) == (128 + signal.SIGTERM, "")
