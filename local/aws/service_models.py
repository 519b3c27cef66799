"""moto's service models, made safe for S3's threads: while one thread looks an operation up for
the first time, another can get a half-made one from the cache."""

from __future__ import annotations

import threading
from typing import Any

from moto.core.model import ServiceModel


def install() -> None:
    look_up, turn = ServiceModel.operation_model, threading.Lock()

    def operation_model(model: ServiceModel, operation_name: str) -> Any:
        with turn:
            return look_up(model, operation_name)

    ServiceModel.operation_model = operation_model  # type: ignore[method-assign]
