"""Fails if this clone breaks a program that works with a release in .ci/releases.txt. See CONTRIBUTING.md.

usage: check.py [--full]

Each release has passed this check, so it offers all that the earlier ones did. Only --full compares with those too.
"""

from __future__ import annotations

import subprocess
import sys
import zipfile
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from functools import cache
from pathlib import Path

import client_api
import client_names
import flags
import http_api
import java_api
import terraform
from contract import Contract

HERE = Path(__file__).resolve().parent
ROOT = HERE.parent.parent
JAR = "server/target/local/server.jar"


def main(full: bool) -> int:
    releases = releases_to_compare((ROOT / ".ci/releases.txt").read_text(encoding="utf-8"), full)
    current = contract_of(ROOT)
    unlisted = java_api.differences_from_list(ROOT / JAR, java_api.LIST.read_text(encoding="utf-8"))
    report(java_api.LIST.name, unlisted)
    names = client_names.in_contract(current) | client_names.in_jar(ROOT / JAR)
    undocumented = client_names.missing(names, (ROOT / client_names.PAGE).read_text(encoding="utf-8"))
    report(client_names.PAGE, [f"add this name to the page, as code: {name}" for name in undocumented])
    is_broken = False
    for release in releases:
        tree = build(release)
        breaks = contract_of(tree).broken_by(current) + java_api.breaks(tree / JAR, ROOT / JAR)
        report(release, breaks)
        is_broken |= bool(breaks)
    if is_broken:
        print('compatibility: keep the old form beside the new one; see "Two promises to users" in CONTRIBUTING.md')
    return 1 if is_broken or unlisted or undocumented else 0


def releases_to_compare(listing: str, full: bool) -> list[str]:
    lines = [line.split() for line in listing.splitlines() if line.strip() and not line.startswith("#")]
    for release, *rest in lines:
        if not rest or rest[1:] not in ([], ["upgrade-only"]):
            sys.exit(f'compatibility: in .ci/releases.txt, {release} needs its commit, and then at most "upgrade-only"')
    releases = [release for release, _, *marks in lines if not marks]
    if not releases:
        sys.exit("compatibility: .ci/releases.txt has no release to compare with")
    return releases if full else releases[-1:]


def report(source: str, problems: list[str]) -> None:
    print(f"compatibility: {source}: {'BROKEN' if problems else 'kept'}")
    for problem in problems:
        print(f"  {problem}")


def contract_of(tree: Path) -> Contract:
    """Reads routes, flags, the Terraform modules and the clients, and builds the jar."""
    with command_line(tree) as run:
        commands = flags.read(lambda words: run(*words, "--help"))
    parts = [
        http_api.read((tree / "docs/openapi.yaml").read_text(encoding="utf-8")),
        commands,
        terraform.read(module(tree, "tidemark")),
    ]
    if (tree / "infra/modules/tidemark-access").exists():
        parts.append(terraform.read(module(tree, "tidemark-access")).within("tidemark-access"))
    if (tree / "clients").exists():
        parts += [
            client_api.read_python(sources(tree, "python/src/tidemark")),
            client_api.read_typescript(sources(tree, "typescript/src")),
        ]
    if (tree / "clients/python/src/tidemark/aio").exists():
        parts.append(client_api.read_python(sources(tree, "python/src/tidemark/aio"), "asyncio"))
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

    def run_script(*arguments: str) -> str:
        return subprocess.run([tree / "tidemark", *arguments], stdout=subprocess.PIPE, text=True, check=True).stdout

    run_script("local", "--help")  # builds the jar
    with zipfile.ZipFile(tree / JAR) as jar:
        has_main = "io/tidemark/cli/Main.class" in jar.namelist()
    if not has_main:
        # In release 0.2.0, the script chooses the class of a command.
        yield cache(run_script)
        return
    java = [java_api.tool("java"), "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC"]
    command = [*java, "-cp", java_api.class_path(tree / JAR), str(HERE / "PrintHelp.java")]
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


def build(release: str) -> Path:
    """Returns a folder with the files and the jar of a release."""
    built = subprocess.run([ROOT / ".ci/build-release", release], stdout=subprocess.PIPE, text=True, check=False)
    if built.returncode != 0:
        sys.exit(f"compatibility: cannot build the release {release}")
    return Path(built.stdout.strip())


if __name__ == "__main__":
    sys.exit(main(full=sys.argv[1:] == ["--full"]))
