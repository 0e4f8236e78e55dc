"""Fails if the plan of an upgrade destroys a resource.

usage: upgrade.py RELEASE EVENTS

EVENTS is the output of terraform test -json -verbose, with one plan.
"""

import json
import sys
from pathlib import Path


def main(release: str, events_file: str) -> None:
    events = map(json.loads, Path(events_file).read_text(encoding="utf-8").splitlines())
    (plan,) = (event["test_plan"] for event in events if event["type"] == "test_plan")
    actions = {change["address"]: change["change"]["actions"] for change in plan["resource_changes"]}
    if "create" in actions["aws_dynamodb_table.log"]:
        sys.exit(f"infra: the plan does not start from the state of {release}")
    # The changelog announces this one. It exists only in the state, so nothing is lost with it.
    destroyed = [name for name, does in actions.items() if does == ["delete"] and name != "terraform_data.same_code"]
    if destroyed:
        sys.exit(f"infra: the upgrade from {release} destroys {', '.join(destroyed)}. Add moved blocks to the module.")
    print(f"infra: the upgrade from {release} keeps its resources")


if __name__ == "__main__":
    main(*sys.argv[1:])
