"""Finds the Java types that the promise covers. Compares them with their list, and with a release by japicmp."""

from __future__ import annotations

import os
import re
import subprocess
import zipfile
from functools import cache
from pathlib import Path

HERE = Path(__file__).resolve().parent
ROOT = HERE.parent.parent
LIST = HERE / "java-types.txt"

CLIENT = "io.tidemark.client.Tidemark"
ENTRANCES = {
    "io.tidemark.testing.TidemarkServer",
    CLIENT,
    # No signature has these.
    "io.tidemark.client.ConflictException",
    "io.tidemark.client.IdempotencyKeyReusedException",
    "io.tidemark.client.RejectException",
    "io.tidemark.client.WriteException",
}


def breaks(old: Path, new: Path) -> list[str]:
    """Returns what a program cannot do with the new build. A build is a folder with jars, also in its folder "lib"."""
    command = [
        *(tool("java"), "-XX:TieredStopAtLevel=1", "-cp", f"{japicmp()}/*", "japicmp.JApiCmp"),
        *("--old", ";".join(own_jars(old)), "--old-classpath", class_path(old)),
        *("--new", ";".join(own_jars(new)), "--new-classpath", class_path(new)),
        *("--include", ";".join(sorted(promised_types(old)))),
        *("--only-modified", "--no-annotations"),
        *("--error-on-binary-incompatibility", "--error-on-source-incompatibility"),
    ]
    result = subprocess.run(command, capture_output=True, text=True, check=False)
    if result.returncode == 0:
        return []
    _, found, reasons = result.stderr.partition("There is at least one incompatibility: ")
    if not found:
        raise SystemExit(f"compatibility: japicmp failed\n{result.stderr}")
    return sorted(set(re.split(r"(?<=[A-Z_]{5}),", reasons.splitlines()[0])))


def differences_from_list(build: Path, listing: str) -> list[str]:
    """Returns what to do about each type that is only among the promised types of the build, or only in the list."""
    listed = {line.strip() for line in listing.splitlines() if line.strip() and not line.startswith("#")}
    promised = promised_types(build)
    path = LIST.relative_to(ROOT)
    return [
        f"{name} can now be reached from a promised type. If users need it in every later release, add it to {path}."
        " If only a server or a function needs it, keep it out of the public signatures of promised types."
        for name in sorted(promised - listed)
    ] + [
        f"{name} can no longer be reached. Bring it back, or remove it from {path}."
        for name in sorted(listed - promised)
    ]


def promised_types(build: Path) -> set[str]:
    """Returns the entrances, and each public type that a program can reach from them."""
    known: set[str] = set()
    for jar in own_jars(build):
        with zipfile.ZipFile(jar) as archive:
            known |= {name[: -len(".class")].replace("/", ".") for name in archive.namelist() if name.endswith(".class")}
    declarations = public_types(javap(build, "-protected", known))
    if CLIENT not in declarations:
        raise SystemExit(f"compatibility: {build} has no public class {CLIENT}")
    abstract = {name for name, text in declarations.items() if re.match(r"public (interface|abstract) ", text)}
    subclasses = permitted_subclasses(javap(build, "-verbose", abstract))
    promised: set[str] = set()
    waiting = ENTRANCES & declarations.keys()
    while waiting:
        name = waiting.pop()
        promised.add(name)
        reached = types_to_follow(name, declarations[name]) | subclasses.get(name, set())
        waiting |= (reached & declarations.keys()) - promised
    return promised


def types_to_follow(name: str, declaration: str) -> set[str]:
    """Returns the types in the signatures of a type, without those that only Tidemark itself needs."""
    lines = declaration.splitlines()
    if name not in ENTRANCES and "extends java.lang.Record" not in lines[0]:
        # A program gets a service such as Topic from the client, and never sees the parts in its constructor.
        lines = [line for line in lines if f" {name}(" not in line]
    return set(re.findall(r"io\.tidemark[\w.$]*\w", "\n".join(lines)))


def javap(build: Path, option: str, names: set[str]) -> str:
    command = [tool("javap"), "-J-XX:TieredStopAtLevel=1", option, "-cp", class_path(build), *sorted(names)]
    return subprocess.run(command, stdout=subprocess.PIPE, text=True, errors="replace", check=True).stdout


def public_types(listing: str) -> dict[str, str]:
    declarations = re.finditer(r"^public [a-z ]*(?:class|interface) ([\w.$]+).*?^}", listing, re.MULTILINE | re.DOTALL)
    return {declaration[1]: declaration[0] for declaration in declarations}


def permitted_subclasses(listing: str) -> dict[str, set[str]]:
    subclasses = {}
    for text in listing.replace("/", ".").split("\nClassfile "):
        name = re.search(r"this_class: .* (\S+)", text)
        permitted = re.search(r"^PermittedSubclasses:\n((?:  .*\n?)+)", text, re.MULTILINE)
        if name and permitted:
            subclasses[name[1]] = set(permitted[1].split())
    return subclasses


@cache
def japicmp() -> Path:
    """Downloads japicmp, and returns the folder with its jars."""
    folder = ROOT / "target/compatibility/japicmp"
    copied = folder / "copied"
    if not copied.exists() or copied.stat().st_mtime < (HERE / "pom.xml").stat().st_mtime:
        for old in folder.glob("*.jar"):
            old.unlink()
        goal = "org.apache.maven.plugins:maven-dependency-plugin:3.11.0:copy-dependencies"
        maven = ["./mvnw", "-B", "-q", "-f", str(HERE / "pom.xml"), goal, f"-DoutputDirectory={folder}"]
        subprocess.run(maven, cwd=ROOT, check=True)
        copied.touch()
    return folder


def own_jars(build: Path) -> list[str]:
    """Returns the jars with Tidemark's classes."""
    return sorted(map(str, build.glob("lib/tidemark-*.jar")))


def class_path(build: Path) -> str:
    return os.pathsep.join(dict.fromkeys([*own_jars(build), *map(str, sorted(build.glob("lib/*.jar")))]))


def tool(name: str) -> str:
    home = os.environ.get("JAVA_HOME")
    return f"{home}/bin/{name}" if home else name
