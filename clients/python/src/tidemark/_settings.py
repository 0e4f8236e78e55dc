"""Compares the settings that `create` was given with those of the topic that exists."""

from __future__ import annotations

import re
from collections.abc import Mapping

from ._errors import TidemarkError
from ._http import Http, segment
from ._log import warn


def warn_of_differences(http: Http, topic: str, partitions: int, configs: Mapping[str, object]) -> None:
    """-1 partitions leave the number open, as in the API."""
    path = "/topics/" + segment(topic)
    differences = []
    try:
        if partitions != -1 and (count := http.json("GET", path)["partitions_count"]) != partitions:
            differences.append(f"partitions is {count}, not {partitions}")
        entries = http.json("GET", path + "/configs")["data"] if configs else []
        found = {each["name"]: each["value"] for each in entries if each["value"] is not None}
        for name, given in configs.items():
            if _meaning(actual := found.get(name, "unset")) != _meaning(str(given)):
                differences.append(f"{name} is {actual}, not {given}")
    except TidemarkError as error:
        differences.append(f"its settings cannot be compared ({error})")
    if differences:
        warn(f"The topic {topic} exists, and create does not change it: {'; '.join(differences)}.")


def _meaning(value: str) -> str | float:
    """The server gives numbers, flags and lists in its own spelling."""
    text = re.sub(r"\s*,\s*", ",", value.strip())
    try:
        return text.lower() if text.lower() in ("true", "false") else float(text)
    except ValueError:
        return text
