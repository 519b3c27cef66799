"""Started by `control_plane`: the control plane with 1,000 services, or an endpoint that only
returns the bytes of a file."""

from __future__ import annotations

import json
import sys
from pathlib import Path

import uvicorn

from benchmarks.services_api import bare, control_plane
from clickhouse_byoc.common.logs import configure_logs


def main(port: str, place: str) -> None:
    configure_logs()
    if Path(place).is_file():
        app = bare(Path(place).read_bytes())
    else:
        app, services, key, service_id = control_plane(Path(place))
        request = {"services": services, "key": key, "service": str(service_id)}
        Path(place, "request.json").write_text(json.dumps(request))
    uvicorn.run(app, port=int(port), log_config=None, access_log=False)


if __name__ == "__main__":
    main(*sys.argv[1:])
