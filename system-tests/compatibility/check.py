"""Fails if this clone breaks a program that works with the last release, unless that is intended. See CONTRIBUTING.md."""

from __future__ import annotations

import re
import subprocess
import sys
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from functools import cache
from pathlib import Path

import client_api
import client_names
import flags
import http_api
import intended_breaks
import java_api
import terraform
from contract import Contract

HERE = Path(__file__).resolve().parent
ROOT = HERE.parent.parent
BUILD = "server/target/local"


def main() -> int:
    current = contract_of(ROOT)
    unlisted = java_api.differences_from_list(ROOT / BUILD, java_api.LIST.read_text(encoding="utf-8"))
    report(java_api.LIST.name, unlisted)
    names = client_names.in_contract(current) | client_names.in_build(ROOT / BUILD)
    undocumented = client_names.missing(names, (ROOT / client_names.PAGE).read_text(encoding="utf-8"))
    report(client_names.PAGE, [f"add this name to the page, as code: {name}" for name in undocumented])
    release = build_last_release()
    problems = intended_breaks.problems(
        contract_of(release).broken_by(current) + java_api.breaks(release / BUILD, ROOT / BUILD),
        intended_breaks.LIST.read_text(encoding="utf-8"),
        (ROOT / "CHANGELOG.md").read_text(encoding="utf-8"),
        version(),
    )
    report("the last release", problems)
    if problems:
        print(
            f"compatibility: undo each break, or add it to {intended_breaks.LIST.relative_to(ROOT)}."
            ' See "Two promises to users" in CONTRIBUTING.md.'
        )
    return 1 if problems or unlisted or undocumented else 0


def version() -> str:
    revision: str = re.findall(r"<revision>(.+)</revision>", (ROOT / "pom.xml").read_text(encoding="utf-8"))[0]
    return revision


def report(source: str, problems: list[str]) -> None:
    print(f"compatibility: {source}: {'BROKEN' if problems else 'kept'}")
    for problem in problems:
        print(f"  {problem}")


def contract_of(tree: Path) -> Contract:
    """Reads routes, flags, the Terraform modules and the clients, and builds the jars."""
    with command_line(tree) as run:
        commands = flags.read(lambda words: run(*words, "--help"))
    parts = [
        http_api.read((tree / "docs/openapi.yaml").read_text(encoding="utf-8")),
        commands,
        terraform.read(module(tree, "tidemark")),
        terraform.read(module(tree, "tidemark-access")).within("tidemark-access"),
        client_api.read_python(sources(tree, "python/src/tidemark")),
        client_api.read_python(sources(tree, "python/src/tidemark/aio"), "asyncio"),
        client_api.read_typescript(sources(tree, "typescript/src")),
    ]
    whole = Contract()
    for part in parts:
        if len(part.offers) < 2:
            sys.exit(f"compatibility: cannot read the routes, the flags, the Terraform module or a client of {tree}")
        whole.offers |= part.offers
        whole.demands |= part.demands
    return whole


def module(tree: Path, name: str) -> str:
    return "\n".join(file.read_text(encoding="utf-8") for file in sorted(tree.glob(f"infra/modules/{name}/*.tf")))


def sources(tree: Path, folder: str) -> str:
    files = sorted((tree / "clients" / folder).glob("*.[pt][ys]"))
    return "\n".join(file.read_text(encoding="utf-8") for file in files)


@contextmanager
def command_line(tree: Path) -> Iterator[Callable[..., str]]:
    """Gives a function that returns the output of a command. One JVM runs all commands, because there are dozens."""
    subprocess.run([tree / "tidemark", "--version"], stdout=subprocess.DEVNULL, check=True)  # builds the jars
    java = [java_api.tool("java"), "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC"]
    command = [*java, "-cp", java_api.class_path(tree / BUILD), str(HERE / "PrintHelp.java")]
    with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as process:

        def run_in_jvm(*arguments: str) -> str:
            assert process.stdin and process.stdout
            print(*arguments, file=process.stdin, flush=True)
            output = ""
            for line in process.stdout:
                if line == "\0\n":
                    return output
                output += line
            sys.exit(f"compatibility: tidemark {' '.join(arguments)} has failed in {tree}")

        yield cache(run_in_jvm)


def build_last_release() -> Path:
    """Returns a folder with the files and the jars of the last release."""
    built = subprocess.run([ROOT / ".ci/build-release", "last"], stdout=subprocess.PIPE, text=True, check=False)
    if built.returncode != 0:
        sys.exit("compatibility: cannot build the last release")
    return Path(built.stdout.strip())


if __name__ == "__main__":
    sys.exit(main())
