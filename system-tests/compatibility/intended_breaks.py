"""Compares the breaks that the check has found with those that are intended, and looks for their steps in the changelog."""

from __future__ import annotations

import re
from pathlib import Path

LIST = Path(__file__).resolve().parent / "intended-breaks.txt"
HEADING = "Breaks, and what to do"


def problems(found: list[str], listing: str, changelog: str, version: str) -> list[str]:
    """Returns each break that is not listed, each listed line that is no break, and each step that the changelog lacks."""
    steps = read(listing)
    listed = {line for lines in steps.values() for line in lines}
    breaks = {on_one_line(line) for line in found}
    told = breaks_in_changelog(changelog, version)
    return [
        *sorted(breaks - listed),
        *(f"remove this line from {LIST.name}, because it is no break: {line}" for line in sorted(listed - breaks)),
        *(f'CHANGELOG.md lacks this step under {version}, "{HEADING}": {step}' for step in steps if step not in told),
    ]


def read(listing: str) -> dict[str, list[str]]:
    """Returns the breaks of each upgrade step."""
    steps: dict[str, list[str]] = {}
    step = ""
    for line in listing.splitlines():
        if not line.strip() or line.startswith("#"):
            continue
        if not line[0].isspace():
            step = on_one_line(line)
            steps.setdefault(step, [])
        elif step:
            steps[step].append(on_one_line(line))
        else:
            raise SystemExit(f"compatibility: in {LIST.name}, this break has no upgrade step above it: {line.strip()}")
    return steps


def breaks_in_changelog(changelog: str, version: str) -> str:
    return on_one_line(section(section(changelog, "##", version), "###", HEADING))


def section(page: str, level: str, title: str) -> str:
    """Returns the text below the heading that begins with the title, or nothing."""
    found = re.search(rf"^{level} {re.escape(title)}(?!\S)(.*?)(?=^{level} |\Z)", page, re.MULTILINE | re.DOTALL)
    return found[1] if found else ""


def on_one_line(text: str) -> str:
    return " ".join(text.split())
