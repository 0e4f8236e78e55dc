"""Compares the settings that `create` was given with those of the topic that exists."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping

from ._errors import TidemarkError
from ._http import Http, segment
from ._log import warn

_POLICY = "cleanup.policy"
_TIME = "retention.ms"


def compare_settings(http: Http, topic: str, partitions: int, configs: Mapping[str, object]) -> None:
    """Raises an error if the topic keeps less than is asked for, and warns of other differences.

    -1 partitions leave the number open, as in the API.
    """
    path = "/topics/" + segment(topic)
    asked = {name: str(given) for name, given in configs.items()}
    found: dict[str, str] = {}
    differences = []
    try:
        if partitions != -1 and (count := http.json("GET", path)["partitions_count"]) != partitions:
            differences.append(f"partitions is {count}, not {partitions}")
        entries = http.json("GET", path + "/configs")["data"] if asked else []
        found = {each["name"]: each["value"] for each in entries if each["value"] is not None}
        for name, given in asked.items():
            if _meaning(actual := found.get(name, "unset")) != _meaning(given):
                differences.append(f"{name} is {actual}, not {given}")
    except TidemarkError as error:
        if error.status != 403:
            raise
        differences.append(f"its settings cannot be compared ({error})")
    if less := "; ".join(f"{name} is {found[name]}" for name in _keeping_less(found, asked)):
        raise TidemarkError(
            f"The topic {topic} exists, and retains less data than create requests: {less}."
            ' Change that with "tidemark topics configure", or pass the current settings of the topic.'
        )
    if differences:
        warn(f"The topic {topic} exists, and create does not change it: {'; '.join(differences)}.")


def _keeping_less(found: dict[str, str], asked: dict[str, str]) -> Iterator[str]:
    """Yields the configs that remove records which the caller wants to keep. Whoever names a time wants no other limit."""
    policy, wanted = found.get(_POLICY, ""), asked.get(_POLICY, "delete")
    limits = asked if "delete" in wanted else {_TIME: "-1"}
    for name in _TIME, "retention.bytes":
        if "delete" in policy and limits.keys() & {_TIME, name} and _limit(found.get(name)) < _limit(limits.get(name)):
            yield name
    if "compact" in policy and "compact" not in wanted and asked.keys() & {_TIME, _POLICY}:
        yield _POLICY


def _limit(value: str | None) -> float:
    number = _meaning(value or "")
    return number if isinstance(number, float) and number >= 0 else float("inf")


def _meaning(value: str) -> str | float:
    """The server gives numbers, flags and lists in its own spelling."""
    text = re.sub(r"\s*,\s*", ",", value.strip())
    try:
        return text.lower() if text.lower() in ("true", "false") else float(text)
    except ValueError:
        return text
