"""The reference of commands, from what --help prints."""
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from command_help import Entries, Help, printed_help

from reference.markdown import code, origin, prose, table


def page(programs: Path) -> list[str]:
    control = str(programs / "keelsonctl")
    client = Help(control, [])
    with ThreadPoolExecutor() as pool:
        commands = descendants(control, client, pool)
    options = next(command for command in commands if command.name == "keelsonctl options")

    blocks = [
        "# Commands",
        "`keelsonctl` has the commands on this page. `kubectl keelson` has those of `keelsonctl kube`, and\n"
        "[finds its server as kubectl does](connections.md). The server's own settings are in [Server flags](flags.md).\n"
        + origin("the output of `--help`"),
        *subcommands(client),
        "## Flags of all commands",
        flags("flag", options.sections["GLOBAL OPTIONS"]),
    ]
    for command in commands:
        blocks += section(command)
    for mode in ("open", "mirror"):
        blocks += [f"## keelson {mode}", code("text", printed_help(str(programs / "keelson"), mode, "--help"))]
    return blocks


def descendants(program: str, parent: Help, pool: ThreadPoolExecutor) -> list[Help]:
    words = parent.name.split()[1:]
    children = pool.map(lambda name: Help(program, [*words, name]), parent.commands())
    return [command for child in children for command in (child, *descendants(program, child, pool))]


def section(command: Help) -> list[str]:
    level = "##" if len(command.name.split()) == 2 else "###"
    blocks = [f"{level} {command.name}", prose(command.summary) + ".", code("text", command.usage)]
    blocks += [prose(" ".join(lines)) for lines in command.paragraphs]
    if command.example:
        blocks += ["Example:", code("text", "\n".join(command.example))]

    blocks += [flags("argument" if title == "ARGUMENTS" else "flag", entries) for title, entries in command.own_sections()]
    return blocks + subcommands(command)


def flags(title: str, entries: Entries) -> str:
    return table([title, "description"], ([f"`{term}`", prose(description)] for term, description in entries))


def subcommands(command: Help) -> list[str]:
    anchor = command.name.replace(" ", "-")
    rows = [
        [f"[`{name}`](#{anchor}-{name})", prose(summary)]
        for title, entries in command.sections.items() if "SUBCOMMANDS" in title for name, summary in entries]
    return [table(["command", "what it does"], rows)] if rows else []
