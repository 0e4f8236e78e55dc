#!/usr/bin/env python3
"""Fails if one of the given files links to a file or a heading that does not exist.

In other files than Markdown, a link is the path of a page below docs/, as in a message, a --help or a comment.
.ci/lint gives this script every file of the repository, so each link that today's sources print is checked.
"""

import re
import sys
from collections.abc import Iterator
from pathlib import Path


def prose(page: Path) -> str:
    return re.sub(r"^ *```.*?^ *```", "", page.read_text(encoding="utf-8"), flags=re.DOTALL | re.MULTILINE)


def anchors(page: Path) -> set[str]:
    text = prose(page)
    headings = re.findall(r"^#+ (.*)", text, flags=re.MULTILINE)
    named = re.findall(r'<a id="([^"]*)"', text)
    return {re.sub(r"[^\w -]", "", heading.lower()).replace(" ", "-") for heading in headings} | set(named)


def links(file: Path) -> list[str]:
    if file.suffix == ".md":
        return re.findall(r"\]\(([^):\s]+)\)", re.sub(r"`[^`\n]*`", "", prose(file)))
    return re.findall(r"\bdocs/[\w/-]+\.md(?:#[\w-]+)?", file.read_text(encoding="utf-8", errors="replace"))


def dead_links(page: Path) -> Iterator[str]:
    base = page.parent if page.suffix == ".md" else Path(__file__).parents[1]
    for link in links(page):
        path, _, anchor = link.partition("#")
        target = base / path if path else page
        if not target.exists() or (anchor and anchor not in anchors(target)):
            yield f"{page}: dead link {link}"


if __name__ == "__main__":
    sys.exit("\n".join(dead for name in sys.argv[1:] for dead in dead_links(Path(name))) or None)
