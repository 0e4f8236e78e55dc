#!/usr/bin/env python3
"""Writes the pages commands.md and metrics.md in docs/reference, each below its marker.

    generate.py            updates the pages
    generate.py --check    ends with 1 if a page is not current

The commands come from the --help of ./tidemark. The metrics come from their definitions in the sources, because a
server shows a metric with labels only when it has a value.
"""

import re
import subprocess
import sys
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

ROOT = Path(__file__).resolve().parents[1]
MARKER = "<!-- docs/generate.py writes everything below this line. -->\n"

# "  local, server  serve the web page"
COMMAND = re.compile(r"^  (?!tidemark\b)([a-z][\w-]*)(?:, [\w-]+)*  +\S", re.MULTILINE)
# An option with the further lines of its description.
OPTION = re.compile(r"^(?:  -\w, | {6})(--[\w-]+).*\n(?: {8,}(?!--[\w-]+(?:=\S+)?(?:  |$))\S.*\n)*", re.MULTILINE)
# An option that has the same words in so many commands is printed only once.
COMMON = 10
# If a command has so many options of an earlier one, it only names them.
REPEATED = 3
BARE_ARGUMENT = re.compile(r"^ {6}\[?[A-Z]+]? *\n", re.MULTILINE)

STRING = r'"(?:[^"\\]|\\.)*"'
SERVER_METRIC = re.compile(rf'(\.name\()?"(tidemark_\w+)"(?:\)\s*\.help\(|,)\s*({STRING}(?:\s*\+\s*{STRING})*)')
LABELS = r"\.labelNames\(([^)]*)\)"


def helps(words: tuple[str, ...] = (), parent: str = "") -> dict[str, str]:
    """Returns the help of a command and of all commands below it, by their names."""
    text = subprocess.run([ROOT / "tidemark", *words, "--help"], check=True, stdout=subprocess.PIPE, text=True).stdout
    # A line of a table can look like a command. Its help is then that of its parent.
    if text == parent:
        return {}
    found = {" ".join(words): text}
    with ThreadPoolExecutor(2) as pool:
        for below in pool.map(lambda name: helps((*words, name), text), COMMAND.findall(text)):
            found |= below
    return found


def words_of(option: re.Match[str]) -> str:
    """Returns an option without the line ends, which differ from command to command."""
    return "".join(option[0].split())


def commands() -> Iterator[str]:
    texts = helps()
    options = [option for text in texts.values() for option in OPTION.finditer(text)]
    spellings = [words_of(option) for option in options]
    common = {words_of(option): option for option in options if spellings.count(words_of(option)) >= COMMON}

    yield f"\n```text\n{texts.pop('')}```\n"
    yield "\n## Common options\n\n```text\n" + "".join(option[0] for option in common.values()) + "```\n"
    yield "\nA subcommand also has the common options of its command.\n"
    printed: dict[str, set[str]] = {}
    for name, text in texts.items():
        own = {words_of(option): option[1] for option in OPTION.finditer(text)}
        inherited = {words_of(option) for option in OPTION.finditer(texts.get(name.rpartition(" ")[0], ""))}
        elsewhere = {"[Common options](#common-options)": own.keys() & common.keys() - inherited}
        earlier = max(printed, key=lambda other: len(printed[other] & own.keys()), default="")
        repeated = printed.get(earlier, set()) & own.keys()
        if len(repeated) >= REPEATED:
            elsewhere[f"As in [{earlier}](#{earlier.replace(' ', '-')})"] = repeated
        printed[name] = own.keys() - set(common).union(*elsewhere.values())

        yield f"\n{'###' if ' ' in name else '##'} {name}\n\n```text\n{with_only(printed[name], text)}\n```\n"
        for place, there in elsewhere.items():
            if names := [f"`{option}`" for words, option in own.items() if words in there and option != "--help"]:
                yield f"\n{place}: {', '.join(names)}.\n"


def with_only(options: set[str], text: str) -> str:
    """Returns a help without its other options, and without the arguments that have no description."""
    text = OPTION.sub(lambda option: option[0] if words_of(option) in options else "", text)
    return re.sub(r"\n{3,}", "\n\n", BARE_ARGUMENT.sub("", text)).rstrip()


def function_metrics() -> Iterator[tuple[str, str, str]]:
    """Yields the name, the unit and the comment of each value. A value that is only logged has no unit."""
    source = next(ROOT.glob("api/src/main/**/InvocationMetric.java")).read_text(encoding="utf-8")
    values = source[source.index("public enum InvocationMetric") : source.index("public enum Unit")]
    for comment, name, unit in re.findall(r'(?:/\*\*((?:[^*]|\*(?!/))*)\*/\s*)?\w+\("(\w+)"(?:, Unit\.(\w+))?\)', values):
        if not comment:
            sys.exit(f"InvocationMetric needs a comment for {name}")
        yield name, unit.lower(), re.sub(r"\{@code (.*?)}", r"`\1`", " ".join(comment.replace("*", " ").split()))


def server_metrics(file: Path) -> Iterator[tuple[str, str]]:
    """Yields the name with the labels, and the help line, of each metric that a file defines."""
    source = file.read_text(encoding="utf-8")
    found = list(SERVER_METRIC.finditer(source))
    if len(found) != source.count('"tidemark_'):
        sys.exit(f"{file}: write the whole name of each metric, and its help line right after it")
    for metric in found:
        labels = re.search(LABELS, source[metric.end() : source.index(";", metric.end())])
        if not labels and not metric[1]:
            # A method of this file builds the metric.
            labels = re.search(rf"\.name\(\w+\)[^;]*?{LABELS}", source)
        names = "{" + ",".join(re.findall(r"\w+", labels[1])) + "}" if labels else ""
        yield metric[2] + names, "".join(part[1:-1] for part in re.findall(STRING, metric[3]))


def metrics() -> Iterator[str]:
    values = list(function_metrics())
    yield "\n## Metrics of the functions\n\n| metric | unit | meaning |\n|---|---|---|\n"
    yield from (f"| `{name}` | {unit} | {meaning} |\n" for name, unit, meaning in values if unit)
    yield "\n## Values that the functions only log\n\n| field | meaning |\n|---|---|\n"
    yield from (f"| `{name}` | {meaning} |\n" for name, unit, meaning in values if not unit)
    yield "\n## Metrics of a server\n\n| metric | meaning |\n|---|---|\n"
    of_server = (metric for file in ROOT.glob("server/src/main/**/*.java") for metric in server_metrics(file))
    yield from (f"| `{name}` | {meaning}. |\n" for name, meaning in sorted(of_server))


def update(name: str, generate: Callable[[], Iterator[str]], check: bool) -> bool:
    """Returns whether the page is current afterwards."""
    page = ROOT / "docs/reference" / name
    before = page.read_text(encoding="utf-8")
    current = before.split(MARKER)[0] + MARKER + "".join(generate())
    if not check:
        page.write_text(current, encoding="utf-8")
    elif before != current:
        print(f"docs/reference/{name} is not current: run docs/generate.py", file=sys.stderr)
    return not check or before == current


if __name__ == "__main__":
    if sys.argv[1:] not in ([], ["--check"]):
        sys.exit(__doc__)
    results = [update(name, page, bool(sys.argv[1:])) for name, page in (("commands.md", commands), ("metrics.md", metrics))]
    sys.exit(0 if all(results) else 1)
