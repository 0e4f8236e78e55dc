#!/usr/bin/env python3
"""Writes the policies of the module tidemark-access into docs/reference/permissions.md.

    policies.py            updates the page
    policies.py --check    ends with 1 if the page is not current

Needs terraform, but no provider.
"""

from __future__ import annotations

import json
import re
import subprocess
import sys
import tempfile
from collections.abc import Mapping
from pathlib import Path
from typing import Any

ROOT = Path(__file__).resolve().parent.parent
PAGE = ROOT / "docs/reference/permissions.md"
API = "arn:aws:execute-api:eu-central-1:111122223333:abc123/$default"
EXAMPLES = {
    "write": ["orders"],
    "read": ["orders"],
    "work": {"jobs": ["packers"]},
    "erase": ["orders"],
    "load": ["orders"],
    "replay": {"orders": ["billing"]},
}


def policies(cluster_id: str, inputs: Mapping[str, Mapping[str, object]]) -> dict[str, Any]:
    """Applies the module once for each entry of inputs, and returns the policies under the same names."""
    common = {"source": str(ROOT / "infra/modules/tidemark-access"), "api_execution_arn": API, "cluster_id": cluster_id}
    project = {
        "module": {name: {**common, **given} for name, given in inputs.items()},
        "output": {name: {"value": f"${{module.{name}.policy_json}}"} for name in inputs},
    }
    with tempfile.TemporaryDirectory() as folder:
        Path(folder, "main.tf.json").write_text(json.dumps(project), encoding="utf-8")
        terraform(folder, "get")
        terraform(folder, "apply", "-auto-approve", "-input=false")
        outputs = json.loads(terraform(folder, "output", "-json"))
    return {name: json.loads(output["value"]) for name, output in outputs.items()}


def terraform(folder: str, *arguments: str) -> str:
    ended = subprocess.run(["terraform", *arguments, "-no-color"], cwd=folder, capture_output=True, text=True, check=False)
    if ended.returncode != 0:
        sys.exit(f"terraform {arguments[0]} has failed:\n{ended.stderr}")
    return ended.stdout


def printed(policy: Any) -> str:
    """Returns the JSON with its fields in the usual order. Terraform sorts them by name."""
    statements = [{key: each[key] for key in ("Sid", "Effect", "Action", "Resource")} for each in policy["Statement"]]
    return json.dumps({"Version": policy["Version"], "Statement": statements}, indent=2)


def main(arguments: list[str]) -> None:
    if arguments not in ([], ["--check"]):
        sys.exit(__doc__)
    before = current = PAGE.read_text(encoding="utf-8")
    for job, policy in policies("tidemark", {job: {job: names} for job, names in EXAMPLES.items()}).items():
        marker = f"<!-- infra/policies.py writes the policy {job}. -->\n```json\n"
        block = re.search(rf"{re.escape(marker)}([^`]*)```", current)
        if not block:
            sys.exit(f"{PAGE} lacks a block that begins with:\n{marker}")
        current = f"{current[: block.start(1)]}{printed(policy)}\n{current[block.end(1) :]}"
    if arguments:
        sys.exit(0 if before == current else f"{PAGE} is not current: run infra/policies.py")
    PAGE.write_text(current, encoding="utf-8")


if __name__ == "__main__":
    main(sys.argv[1:])
