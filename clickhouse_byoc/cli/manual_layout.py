"""Lays out a page of the manual for a terminal."""

from typing import ClassVar

from rich.console import Console, ConsoleOptions, RenderResult
from rich.markdown import Markdown, MarkdownElement, TableElement
from rich.padding import Padding
from rich.text import Text

COLUMN_MARGIN = 4


class UncutTable(TableElement):
    """Prints each row as a block if a column might cut off a word, such as a key or a link."""

    def __rich_console__(self, console: Console, options: ConsoleOptions) -> RenderResult:
        if not (self.header and self.header.row and self.body):
            return
        titles = [cell.content for cell in self.header.row.cells]
        rows = [[cell.content for cell in row.cells] for row in self.body.rows]
        words = (word for row in (titles, *rows) for cell in row for word in cell.plain.split())
        if max(map(len, words)) <= options.max_width // len(titles) - COLUMN_MARGIN:
            yield from super().__rich_console__(console, options)
            return
        for row in rows:
            yield Text()
            for index, (title, cell) in enumerate(zip(titles, row, strict=True)):
                if cell:
                    label = f"{title}: " if title else ""
                    yield Padding.indent(Text.assemble((label, "dim"), cell), 2 if index else 0)


class ManualPage(Markdown):
    elements: ClassVar[dict[str, type[MarkdownElement]]] = {
        **Markdown.elements,
        "table_open": UncutTable,
    }
