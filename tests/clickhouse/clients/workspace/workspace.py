"""What a person does on the SQL page."""

from dataclasses import dataclass, field

from playwright.sync_api import Download, Locator, Page


@dataclass(kw_only=True)
class Workspace:
    page: Page
    status: dict[str, str] = field(default_factory=dict)
    """Of the service."""
    connections: list[str] = field(default_factory=list)
    """The role of each request that reached the service."""

    @property
    def editor(self) -> Locator:
        return self.page.get_by_role("textbox", name="SQL")

    @property
    def message(self) -> str:
        return self.page.locator("#messages").inner_text()

    def button(self, name: str) -> Locator:
        return self.page.get_by_role("button", name=name, exact=True)

    def type(self, sql: str) -> None:
        self.editor.press("Control+a")
        self.page.keyboard.insert_text(sql)

    def start(self, sql: str, *, writes: bool = False) -> None:
        self.type(sql)
        self.page.get_by_label("Allow changes").set_checked(writes)
        self.page.locator("#run").click()

    def wait(self) -> str:
        self.page.locator("#run:enabled").wait_for()
        return self.message

    def run(self, sql: str, *, writes: bool = False) -> str:
        self.start(sql, writes=writes)
        return self.wait()

    def rows(self) -> list[list[str]]:
        """Those in view, without their numbers."""
        self.page.locator(".cells th").first.wait_for()
        script = (
            "rows => rows.map((row) => [...row.cells].slice(1).map((cell) => cell.textContent))"
        )
        return self.page.locator(".cells tbody tr").evaluate_all(script)

    def download(self, kind: str) -> Download:
        with self.page.expect_download() as started:
            self.button(kind).click()
        return started.value

    def choose(self, content: bytes, name: str = "data.csv") -> None:
        file = {"name": name, "mimeType": "application/octet-stream", "buffer": content}
        self.page.locator("#import-file").set_input_files(file)
        self.wait_for_file()

    def wait_for_file(self) -> None:
        self.page.locator("#import-load:enabled, #import .message.bad").first.wait_for()

    def select(self, label: str, choice: str) -> None:
        self.page.locator("#import").get_by_label(label, exact=True).select_option(label=choice)
        self.wait_for_file()

    def refresh_tables(self, expected: str) -> None:
        self.button("Refresh the tables").click()
        self.page.locator("#tables").get_by_text(expected, exact=True).wait_for()

    def load(self) -> str:
        self.page.locator("#import-load").click()
        self.page.locator("#import-fields:not([disabled])").wait_for(state="attached")
        return self.file_message

    @property
    def file_message(self) -> str:
        return self.page.locator("#import-messages").inner_text()
