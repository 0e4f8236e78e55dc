#!/usr/bin/env python3
"""Writes the inputs and the outputs of each Terraform module into its README.md.

    readme.py            updates the files
    readme.py --check    ends with 1 if a file is not current

Reads files that terraform fmt has formatted. Needs Python 3.9 or later and nothing else.
"""

import re
import sys
from pathlib import Path

READMES = sorted(Path(__file__).parent.glob("modules/*/README.md"))
MARKER = "<!-- infra/readme.py writes everything below this line. -->\n"


def blocks(kind, file):
    """Returns name and text of each block of this kind."""
    return re.findall(rf'^{kind} "(\w+)" {{\n(.*?)^}}', file.read_text(encoding="utf-8"), re.M | re.S)


def argument(block, name):
    """Returns the value of an argument on one line, or an empty text."""
    found = re.search(rf"^  {name} += (.*?)\n(?=  \w|\n|\Z)", block, re.M | re.S)
    if not found:
        return ""
    lines = [re.sub(r" +", " ", line.strip()) for line in found[1].splitlines()]
    joined = ", ".join(lines).replace("({,", "({").replace(", })", " })")
    return joined.replace("|", "\\|")


def description(block):
    return argument(block, "description")[1:-1].replace('\\"', '"')


def generated(module):
    yield "## Inputs\n\n| name | description | type | default |\n|---|---|---|---|\n"
    for name, block in blocks("variable", module / "variables.tf"):
        default = argument(block, "default")
        shown = f"`{default}`" if default else "required"
        yield f"| `{name}` | {description(block)} | `{argument(block, 'type')}` | {shown} |\n"
    yield "\n## Outputs\n\n| name | description |\n|---|---|\n"
    for name, block in blocks("output", module / "outputs.tf"):
        yield f"| `{name}` | {description(block)} |\n"


def main(arguments):
    for readme in READMES:
        before = readme.read_text(encoding="utf-8")
        current = before.split(MARKER)[0] + MARKER + "\n" + "".join(generated(readme.parent))
        if arguments != ["--check"]:
            readme.write_text(current, encoding="utf-8")
        elif before != current:
            sys.exit(f"{readme} is not current: run infra/readme.py")


if __name__ == "__main__":
    main(sys.argv[1:])
