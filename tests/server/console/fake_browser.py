"""Opens pages of the console and sends their forms as a browser without JavaScript does."""

from __future__ import annotations

from dataclasses import dataclass, field
from html.parser import HTMLParser

from httpx2 import Response
from starlette.testclient import TestClient

from tests.server.conftest import PASSWORD, Api

Attributes = dict[str, str]


@dataclass
class Button:
    attributes: Attributes
    text: str = ""


@dataclass
class HtmlForm:
    attributes: Attributes
    values: dict[str, list[str]] = field(default_factory=dict)
    """What is sent if nothing is typed or clicked."""
    inputs: list[Attributes] = field(default_factory=list)
    buttons: list[Button] = field(default_factory=list)
    """Those that send the form."""


class Document(HTMLParser):
    def __init__(self, html: str) -> None:
        super().__init__()
        self.forms: list[HtmlForm] = []
        self.links: list[str] = []
        self._texts: list[str] = []
        self._form: HtmlForm | None = None
        self._inside = ""
        self._name = ""
        self.feed(html)

    @property
    def text(self) -> str:
        return " ".join(" ".join(self._texts).split())

    def form_with(self, button: str) -> tuple[HtmlForm, Button]:
        """The first form with a button of this text."""
        found = [(form, b) for form in self.forms for b in form.buttons if b.text == button]
        assert found, f"There is no button {button!r}: {self.text}"
        return found[0]

    def handle_starttag(self, tag: str, attrs: list[tuple[str, str | None]]) -> None:
        given = {name: value or "" for name, value in attrs}
        if tag == "a":
            self.links.append(given["href"])
        if tag == "form":
            self._form = HtmlForm(given)
            self.forms.append(self._form)
        if self._form is not None:
            self._add_control(self._form, tag, given)

    def _add_control(self, form: HtmlForm, tag: str, given: Attributes) -> None:
        if tag == "input":
            form.inputs.append(given)
            if given.get("type") not in ("checkbox", "radio") or "checked" in given:
                form.values.setdefault(given["name"], []).append(given.get("value", ""))
        elif tag == "textarea":
            self._inside, self._name = tag, given["name"]
            form.values[self._name] = [""]
        elif tag == "select":
            self._name = given["name"]
        elif tag == "option" and ("selected" in given or self._name not in form.values):
            form.values[self._name] = [given["value"]]
        elif tag == "button" and given.get("type") != "button":
            self._inside = tag
            form.buttons.append(Button(given))

    def handle_endtag(self, tag: str) -> None:
        if tag == self._inside:  # not the icon in a button
            self._inside = ""
        if tag == "form":
            self._form = None

    def handle_data(self, data: str) -> None:
        self._texts.append(data)
        if self._form and self._inside == "textarea":
            self._form.values[self._name] = [data.replace("\n", "\r\n")]
        if self._form and self._inside == "button":
            self._form.buttons[-1].text += data.strip()


class FakeBrowser:
    """`response` and `page` are those of the last request, after redirects."""

    response: Response
    page: Document

    def __init__(self, api: Api) -> None:
        self.api = api
        self.home = f"/organizations/{api.founded.organization_id}"
        self.client = TestClient(api.client.app, raise_server_exceptions=False)
        self._sent: dict[str, list[str]] | None = None

    def sign_in(self, password: str = PASSWORD, email: str = "ada@acme.example") -> Document:
        self._show(self.client.get("/sign-in"))
        return self.press("Sign in", email=email, password=password)

    def open(self, path: str) -> Document:
        """`path` may leave out that of the organization."""
        self._sent = None
        return self._show(self.client.get(self.home + path.removeprefix(self.home)))

    def press(self, button: str, /, **typed: str | list[str]) -> Document:
        return self.submit(*self.page.form_with(button), **typed)

    def submit(self, form: HtmlForm, button: Button, /, **typed: str | list[str]) -> Document:
        known = {*form.values, *(each["name"] for each in form.inputs)}
        assert known >= set(typed), f"The form has only the fields {known}."
        self._sent = form.values | {
            name: [value] if isinstance(value, str) else value for name, value in typed.items()
        }
        if name := button.attributes.get("name"):
            self._sent[name] = [button.attributes["value"]]
        action = button.attributes.get("formaction") or form.attributes["action"]
        return self._show(self.client.post(action, data=self._sent))

    def reload(self) -> Document:
        """Sends the form again if the page is its answer."""
        last = self.response.request
        data = self._sent if last.method == "POST" else None
        return self._show(self.client.request(last.method, str(last.url), data=data))

    def _show(self, response: Response) -> Document:
        self.response, self.page = response, Document(response.text)
        return self.page
