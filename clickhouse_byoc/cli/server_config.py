"""`byoc warehouse config` and `byoc service config`: your own server configuration."""

from collections.abc import Callable, Sequence
from datetime import timedelta
from pathlib import Path
from typing import TYPE_CHECKING, Annotated, Any

import typer

from clickhouse_byoc.cli.errors import UsageError
from clickhouse_byoc.cli.options import CopyTimeoutOption, JsonOption, NamespaceOption, WaitOption
from clickhouse_byoc.cli.output import column, print_json, print_table, say
from clickhouse_byoc.cli.stack import StackOption
from clickhouse_byoc.contract.names import NAMESPACE
from clickhouse_byoc.contract.server_config import FILES_FOLDER, MAX_FILES_BYTES, Group

if TYPE_CHECKING:
    from clickhouse_byoc.operations.server_config import ConfigView, ServerConfigs

Several = list[str] | None
OPTIONS = {
    Group.SETTINGS: "--set",
    Group.SECRET_SETTINGS: "--set-secret",
    Group.MERGE_TREE: "--merge-tree",
    Group.MACROS: "--macro",
}


def repeatable(flag: str, metavar: str, text: str) -> Any:
    return typer.Option(flag, metavar=metavar, help=f"{text}; repeatable.", show_default=False)


def config_command(noun: str) -> Callable[..., None]:
    """`noun` is warehouse or service."""

    def config(
        name: Annotated[str, typer.Argument(metavar=noun.upper(), help=f"Name of the {noun}.")],
        setting: Annotated[
            Several, repeatable("--set", "PATH=VALUE", "Server setting, such as kafka.debug=all")
        ] = None,
        secret_setting: Annotated[
            Several,
            repeatable("--set-secret", "PATH=FILE", "Server setting whose value is in that file"),
        ] = None,
        merge_tree: Annotated[
            Several, repeatable("--merge-tree", "NAME=VALUE", "Default for MergeTree tables")
        ] = None,
        macro: Annotated[Several, repeatable("--macro", "NAME=VALUE", "Macro")] = None,
        file: Annotated[
            Several, repeatable("--file", "[FILE=]SOURCE", f"Local file to put in {FILES_FOLDER}")
        ] = None,
        files_secret: Annotated[
            str | None,
            typer.Option(
                metavar="NAME", help="Take the files from this Secret.", show_default=False
            ),
        ] = None,
        unset: Annotated[
            Several, repeatable("--unset", "NAME", "Setting, macro or file to remove")
        ] = None,
        clear: Annotated[bool, typer.Option("--clear", help="First remove everything.")] = False,
        stack: StackOption = None,
        namespace: NamespaceOption = NAMESPACE,
        wait: WaitOption = True,
        timeout: CopyTimeoutOption = None,
        as_json: JsonOption = False,
    ) -> None:
        """Show or change server settings, macros and files, without downtime."""
        from clickhouse_byoc.cli.connection import connect
        from clickhouse_byoc.operations.cluster import SERVICE, WAREHOUSE
        from clickhouse_byoc.operations.server_config import ConfigChange, ServerConfigs

        given = zip(Group, (setting, secret_setting, merge_tree, macro), strict=True)
        change = ConfigChange(
            values={group: pairs(OPTIONS[group], words) for group, words in given if words},
            files=dict(map(read_file, file or ())),
            files_secret=files_secret,
            unset=tuple(unset or ()),
            clear=clear,
        )
        kind = SERVICE if noun == "service" else WAREHOUSE
        configs = ServerConfigs(cluster=connect(stack), kind=kind, namespace=namespace)
        if change != ConfigChange():
            configs.change(name, change)
            if wait:
                follow(configs, name, timedelta(minutes=timeout) if timeout else None)
            else:
                say("The change continues in the cluster. Check it with `byoc service list`.")
        if as_json:
            print_json(configs.get(name))
        else:
            print_config(configs.get(name), f"{noun.capitalize()} {name}")

    return config


def pairs(option: str, words: Sequence[str]) -> dict[str, str]:
    parts = [word.partition("=") for word in words]
    if not all(name and equals for name, equals, _ in parts):
        raise UsageError(f"{option} needs a name and a value.", f"Write {option} NAME=VALUE.")
    return {name: value for name, _, value in parts}


def read_file(word: str) -> tuple[str, bytes]:
    name, _, source = word.partition("=") if "=" in word else (Path(word).name, "", word)
    try:
        with Path(source).expanduser().open("rb") as file:
            content = file.read(MAX_FILES_BYTES + 1)
    except OSError as error:
        raise UsageError(f"--file: cannot read {source}: {error.strerror}.") from error
    if len(content) > MAX_FILES_BYTES:
        limit = f"All files together can have {MAX_FILES_BYTES // 1024} KiB."
        raise UsageError(f"--file: {source} is too large.", limit)
    return name, content


def follow(configs: ServerConfigs, name: str, timeout: timedelta | None) -> None:
    from clickhouse_byoc.cli.waiting import progress_lines

    for service in configs.services(name):
        say(f"Service {service.name}:")
        with progress_lines() as progress:
            view = configs.wait(service.name, timeout, progress)
        if view.phase != "Running":
            say("It will start with its old configuration, and then get new replicas.")


def print_config(view: ConfigView, owner: str) -> None:
    secret = f"Secret {view.files_secret}"
    rows = [
        *(("setting", name, value) for name, value in view.settings.items()),
        *(("setting", name, f"(in file {key})") for name, key in view.secret_settings.items()),
        *(("MergeTree", name, value) for name, value in view.merge_tree.items()),
        *(("macro", name, value) for name, value in view.macros.items()),
        *(
            ("file", f"{FILES_FOLDER}/{name}", f"({size} bytes in {secret})")
            for name, size in (view.files or {}).items()
        ),
    ]
    if rows:
        print_table([column("Kind"), column("Name"), column("Value")], rows)
    if view.files is None:
        say(f"The {secret} does not exist, or you cannot read it.")
    elif not rows:
        say(f"{owner} has no configuration of its own.")
