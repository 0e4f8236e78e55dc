"""Finds the names that a client exports, and that the reference of the clients lacks."""

from __future__ import annotations

import re
from pathlib import Path

import java_api
from contract import Contract

PAGE = "docs/reference/clients.md"

# "python Topic.read(limit) = None", "python NewRecord field 0 value" or "typescript ReadOptions.limit: number;"
OFFER = re.compile(r"(python|asyncio|typescript) ([\w.]+(?:\(\w+\)| field \d+ \w+)?)")
JAVA_MEMBER = re.compile(r"^  public .*?([\w.$]+)(?:\(.*|;)$", re.MULTILINE)
# The languages give these names their meaning.
BUILT_IN = re.compile(r"self|__\w+__|constructor|equals|hashCode|toString|values|valueOf")


def in_contract(contract: Contract) -> set[str]:
    """Returns the types, members and parameters of the clients for Python and TypeScript."""
    return {f"{found[1]} {found[2]}" for line in contract.offers if (found := OFFER.match(line))}


def in_build(build: Path) -> set[str]:
    """Returns the promised types of the client for Java, and their members."""
    listed = re.findall(r"^io\.tidemark\.client\.\S+", java_api.LIST.read_text(encoding="utf-8"), re.MULTILINE)
    types = java_api.public_types(java_api.javap(build, "-public", set(listed)))
    members = {f"{name}.{member}" for name, text in types.items() for member in JAVA_MEMBER.findall(text)}
    return {f"java {name}" for name in (*types, *members)}


def missing(names: set[str], page: str) -> list[str]:
    """Returns each name whose last part is no word of the page's inline code."""
    prose = re.sub(r"^```.*?^```", "", page, flags=re.MULTILINE | re.DOTALL)
    words = set(re.findall(r"\w+", " ".join(re.findall(r"`([^`\n]+)`", prose))))
    last_parts = {name: re.findall(r"\w+", name)[-1] for name in names}
    return sorted(name for name, part in last_parts.items() if part not in words and not BUILT_IN.fullmatch(part))
