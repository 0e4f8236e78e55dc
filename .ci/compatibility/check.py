"""Fails if this clone breaks a program that works with a release in releases.txt. See CONTRIBUTING.md."""

from __future__ import annotations

import subprocess
import sys
from functools import cache
from pathlib import Path

import flags
import http_api
import java_api
import terraform
from contract import Contract

HERE = Path(__file__).resolve().parent
ROOT = HERE.parent.parent
JAR = "server/target/local/server.jar"


def main() -> int:
    current = contract_of(ROOT)
    breaks = {"brought-back.txt": Contract(set(lines_of("brought-back.txt"))).broken_by(current)}
    for release in lines_of("releases.txt"):
        tree = unpack(release)
        breaks[release] = contract_of(tree).broken_by(current) + java_api.breaks(tree / JAR, ROOT / JAR)
    for source, lines in breaks.items():
        print(f"compatibility: {source}: {'BROKEN' if lines else 'kept'}")
        for line in lines:
            print(f"  {line}")
    if any(breaks.values()):
        print('compatibility: keep the old form beside the new one; see "Two promises to users" in CONTRIBUTING.md')
        return 1
    return 0


def contract_of(tree: Path) -> Contract:
    """Reads routes, flags and the Terraform module. The start script also builds the jar."""

    @cache
    def run(*arguments: str) -> str:
        return subprocess.run([tree / "tidemark", *arguments], stdout=subprocess.PIPE, text=True, check=True).stdout

    module = sorted(tree.glob("infra/modules/tidemark/*.tf"))
    parts = [
        http_api.read((tree / "docs/openapi.yaml").read_text(encoding="utf-8")),
        flags.read(lambda words: run(*words, "--help")),
        terraform.read("\n".join(file.read_text(encoding="utf-8") for file in module)),
    ]
    whole = Contract()
    for part in parts:
        if len(part.offers) < 2:
            sys.exit(f"compatibility: cannot read the routes, the flags or the Terraform module of {tree}")
        whole.offers |= part.offers
        whole.demands |= part.demands
    return whole


def unpack(release: str) -> Path:
    """Returns a folder with the files of a release. It is kept, so that a release is built once."""
    resolve = ["git", "rev-parse", "--quiet", "--verify", release + "^{commit}"]
    commit = subprocess.run(resolve, cwd=ROOT, stdout=subprocess.PIPE, text=True, check=False).stdout.strip()
    if not commit:
        sys.exit(f"compatibility: this clone lacks the release {release}: run git fetch --unshallow --tags")
    tree = ROOT / "target/compatibility" / commit
    if not (tree / "unpacked").exists():
        tree.mkdir(parents=True, exist_ok=True)
        archive = subprocess.run(["git", "archive", commit], cwd=ROOT, stdout=subprocess.PIPE, check=True).stdout
        subprocess.run(["tar", "-xmf", "-"], cwd=tree, input=archive, check=True)
        (tree / "unpacked").touch()
    return tree


def lines_of(name: str) -> list[str]:
    lines = (HERE / name).read_text(encoding="utf-8").splitlines()
    return [line.strip() for line in lines if line.strip() and not line.startswith("#")]


if __name__ == "__main__":
    sys.exit(main())
