"""`python -m clickhouse_byoc.local.aws.server`: the local AWS as a process."""

from __future__ import annotations

import argparse
import logging
import os
import signal
import sys
import threading
from dataclasses import replace
from pathlib import Path

from clickhouse_byoc.common.garbage_collection import collect_rarely

MOTO_ENVIRONMENT = {
    "MOTO_IAM_LOAD_MANAGED_POLICIES": "true",
    "MOTO_ACM_VALIDATION_WAIT": "0",
    "AWS_EC2_METADATA_DISABLED": "true",
}
ACCEPT_QUEUE = 128


def main() -> None:
    args = arguments().parse_args()
    logging.basicConfig(level=logging.WARNING, stream=sys.stderr, format="%(asctime)s %(message)s")
    os.environ.update(MOTO_ENVIRONMENT)
    os.environ.pop("MOTO_ACCOUNT_ID", None)
    serve(args)


def arguments() -> argparse.ArgumentParser:
    parser = argparse.ArgumentParser(
        prog="python -m clickhouse_byoc.local.aws.server", description=__doc__
    )
    parser.add_argument("--address", default="127.0.0.1", help="address to listen on")
    parser.add_argument("--port", type=int, default=5000)
    parser.add_argument("--eks-endpoint", default="https://127.0.0.1:6443", metavar="URL")
    parser.add_argument("--eks-ca-file", type=Path, metavar="PEM")
    parser.add_argument(
        "--eks-issuer", default="https://kubernetes.default.svc", help="of service account tokens"
    )
    parser.add_argument("--eks-kubeconfig", type=Path, help="to run the pods of add-ons")
    parser.add_argument("--internet-address", default="127.0.0.1", help="of the ACME server")
    return parser


def serve(args: argparse.Namespace) -> None:
    """Serve until SIGTERM or SIGINT; requests that run then are finished."""
    # moto reads its environment when it is imported
    from werkzeug.serving import make_server

    from clickhouse_byoc.local.aws.application import make_application
    from clickhouse_byoc.local.aws.object_requests import ObjectRequestHandler
    from clickhouse_byoc.local.aws.settings import eks_settings

    logging.getLogger("werkzeug").setLevel(logging.ERROR)
    eks = eks_settings(args.eks_endpoint, args.eks_ca_file, args.eks_issuer)
    if args.eks_kubeconfig:
        from clickhouse_byoc.local.aws.eks.addon_pods import AddonPods

        pods = AddonPods(kubeconfig=args.eks_kubeconfig, internet_address=args.internet_address)
        eks = replace(eks, addon_pods=pods)
    server = make_server(
        args.address,
        args.port,
        make_application(eks),
        threaded=True,
        request_handler=ObjectRequestHandler,
    )
    server.socket.listen(ACCEPT_QUEUE)

    def stop(*_: object) -> None:
        threading.Thread(target=server.shutdown, daemon=True).start()

    signal.signal(signal.SIGTERM, stop)
    signal.signal(signal.SIGINT, stop)
    server.serve_forever(poll_interval=0.1)
    server.server_close()


if __name__ == "__main__":
    collect_rarely()
    main()
