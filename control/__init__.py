"""Process 1 of a container ignores signals that have no handler, and the programs in this package
install theirs only after seconds of imports. Until then, SIGTERM ends them at once."""

import os
import signal
import sys

SIGNALLED = 128

if os.getpid() == 1 and sys.argv[:1] == ["-m"]:  # `python -m` is still looking for the program
    signal.signal(signal.SIGTERM, lambda number, _: os._exit(SIGNALLED + number))
