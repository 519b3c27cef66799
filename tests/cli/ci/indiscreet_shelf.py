"""A provider that quotes its inputs in a warning at each call, and in the error of one stage."""

import os

from clickhouse_byoc.local.plugins.provider import PluginError, run_provider
from tests.local.plugins import shelf


def quote(call, stage, inputs):
    call.warn(f"indiscreet warning about {inputs}")
    if os.environ.get("FAILING_STAGE") == stage:
        raise PluginError(f"indiscreet AccessDenied for {inputs}")


class Book(shelf.Book):
    def check(self, call, inputs, old):
        quote(call, "check", inputs)
        return super().check(call, inputs, old)

    def create(self, call, inputs):
        quote(call, "create", inputs)
        return super().create(call, inputs)

    def read(self, call, id_, before):
        quote(call, "read", before.inputs)
        return super().read(call, id_, before)


if __name__ == "__main__":
    shelf.Book = Book
    run_provider(shelf.ShelfProvider())
