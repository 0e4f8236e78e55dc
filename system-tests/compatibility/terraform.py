"""Reads the contract of the Terraform module from files that "terraform fmt" has formatted."""

from __future__ import annotations

import re

from contract import Contract

MODULE = "module"


def read(text: str) -> Contract:
    contract = Contract({MODULE})
    for name, body in blocks("variable", text):
        where = f"input {name}"
        add_type(contract, where, argument(body, "type") or "any")
        default = argument(body, "default")
        if default:
            contract.offers.add(f"{where} has the default {default}")
        else:
            contract.demands[where] = MODULE
        for choices in re.findall(rf"contains\(\[([^]]*)], var\.{name}\)", body):
            contract.offers |= {f"{where} can be {choice}" for choice in split(choices)}
    for name, body in blocks("output", text):
        # An output declares no type, so its expression stands for it. A comment can name an equivalent one.
        for value in [argument(body, "value"), *re.findall(r"# same type as: (.*)", body)]:
            contract.offers.add(f"output {name} has the type of {value}")
        if argument(body, "sensitive") != "true":
            contract.offers.add(f"output {name} is not sensitive")
    for kind, name in re.findall(r'^resource "(\w+)" "([\w-]+)"', text, re.MULTILINE):
        contract.offers.add(f"resource {kind}.{name}")
    for address in re.findall(r"^moved {\n(?:.+\n)*?  from += (\S+)", text, re.MULTILINE):
        contract.offers.add(f"resource {address}")
    return contract


def add_type(contract: Contract, where: str, expression: str) -> None:
    kind, _, rest = expression.partition("(")
    inner = rest[:-1].strip()
    contract.offers |= {where, f"{where} has the type {kind}"}
    if kind != "object":
        if inner:
            add_type(contract, f"{where}[]", inner)
        return
    for attribute in split(inner[1:-1]):
        name, declared = attribute.split(" = ", 1)
        if declared.startswith("optional("):
            declared, *default = split(declared[len("optional(") : -1])
            contract.offers |= {f"{where}.{name} has the default {value}" for value in default}
        else:
            contract.demands[f"{where}.{name}"] = where
        add_type(contract, f"{where}.{name}", declared)


def blocks(kind: str, text: str) -> list[tuple[str, str]]:
    return re.findall(rf'^{kind} "([\w-]+)" {{\n(.*?)^}}', text, re.MULTILINE | re.DOTALL)


def argument(body: str, name: str) -> str:
    """Returns the value of an argument in one line, without comments; an empty text if there is none."""
    found = re.search(rf"^  {name} += (.*?)\n(?=  [\w#]|\Z|\n  [\w#])", body, re.MULTILINE | re.DOTALL)
    lines = [re.sub(r'(^|\s)#[^"]*$|^\s*#.*', "", line) for line in found[1].splitlines()] if found else []
    joined = ", ".join(" ".join(line.split()).rstrip(",") for line in lines if line.strip())
    return re.sub(r"(?<=[(\[{]), |, (?=[)\]}])", "", joined)


def split(text: str) -> list[str]:
    """Splits at the commas that are not inside brackets or strings."""
    items, depth = [""], 0
    for token in re.findall(r'"(?:\\.|[^"])*"|.', text, re.DOTALL):
        depth += (token in "([{") - (token in ")]}")
        if token == "," and depth == 0:
            items.append("")
        else:
            items[-1] += token
    return [item.strip() for item in items if item.strip()]
