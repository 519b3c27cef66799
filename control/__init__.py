"""The name under which pods start the control image's programs: `python -m control.controller`.
Manifests keep it, so that they work with the image of any release. It is also the earlier name of
the package's modules.

Process 1 of a container ignores signals that have no handler, and the programs install theirs only
after seconds of imports. Until then, SIGTERM ends them at once.
"""

import os
import signal
import sys

from clickhouse_byoc.earlier_names import add_alias

SIGNALLED = 128

if os.getpid() == 1 and sys.argv[:1] == ["-m"]:  # `python -m` is still looking for the program
    signal.signal(signal.SIGTERM, lambda number, _: os._exit(SIGNALLED + number))
add_alias(__name__)
