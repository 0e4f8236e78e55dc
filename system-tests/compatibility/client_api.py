"""Reads the public names of the clients for Python and TypeScript from their sources. japicmp covers the one for Java."""

from __future__ import annotations

import ast
import re

from contract import Contract

Function = ast.FunctionDef | ast.AsyncFunctionDef

# The format of prettier puts the members of a type two spaces in.
TYPE = re.compile(r"^(?:export )?(?:class|interface) (\w+)[^\n]*\{\n(.*?)^\}", re.MULTILINE | re.DOTALL)
MEMBER = re.compile(
    r"^(  /\*\* @internal \*/\n)?  (?:(?:declare|readonly|override|static|async|get) )*(\w+)([?:(<][^\n]*)", re.MULTILINE
)


def read_python(source: str, label: str = "python") -> Contract:
    """Offers each name of __all__, its members, and their parameters with place and default."""
    nodes = ast.parse(source).body
    exported = next(
        ast.literal_eval(node.value)
        for node in nodes
        if isinstance(node, ast.Assign) and ast.unparse(node.targets[0]) == "__all__"
    )
    contract = Contract()
    for node in nodes:
        if isinstance(node, ast.FunctionDef) and node.name in exported:
            add_function(contract, f"{label} {node.name}", node)
        elif isinstance(node, ast.ClassDef) and node.name in exported:
            add_class(contract, f"{label} {node.name}", node)
    return contract


def add_class(contract: Contract, name: str, node: ast.ClassDef) -> None:
    contract.offers.add(name)
    for place, member in enumerate(each for each in node.body if isinstance(each, ast.AnnAssign)):
        contract.offers.add(f"{name} field {place} {ast.unparse(member.target)}")
    for part in ast.walk(node):
        # A name such as self._bell.is_stopped belongs to a private object.
        if isinstance(part, ast.Attribute) and isinstance(part.ctx, ast.Store) and "._" not in ast.unparse(part):
            contract.offers.add(f"{name}.{part.attr}")
    for method in node.body:
        # Programs construct only the entry point. They get the other objects from it.
        is_entry = isinstance(method, ast.FunctionDef) and (node.name, method.name) == ("Tidemark", "__init__")
        if isinstance(method, Function) and (is_entry or not re.match(r"_(?!_e)", method.name)):
            add_function(contract, f"{name}.{method.name}", method)


def add_function(contract: Contract, name: str, node: Function) -> None:
    contract.offers.add(name)
    given = node.args
    defaults = [None] * (len(given.args) - len(given.defaults)) + list(given.defaults) + given.kw_defaults
    for place, (parameter, default) in enumerate(zip(given.args + given.kwonlyargs, defaults, strict=True)):
        line = f"{name}({parameter.arg})"
        contract.offers.add(line)
        if place < len(given.args):
            contract.offers.add(f"{line} at place {place}")
        if default is None:
            contract.demands[line] = name
        else:
            contract.offers.add(f"{line} = {ast.unparse(default)}")


def read_typescript(source: str) -> Contract:
    """Offers each name that index.ts exports, the members of those types, and each option with its type."""
    exported = set(
        re.findall(r"\w+", " ".join(re.findall(r"^export (?:type )?\{([^}]*)\} from", source, re.MULTILINE)))
    )
    contract = Contract({f"typescript {name}" for name in exported})
    for name, body in TYPE.findall(source):
        if name in exported or name.endswith("Options"):
            for is_internal, member, rest in MEMBER.findall(body):
                if not is_internal:
                    line = f"typescript {name}.{member}"
                    # An option may take further types.
                    is_input = rest[0] == "?" and name.endswith("Options") and not re.search(r"[<(\[{]", rest)
                    if is_input:
                        contract.offers |= {f"{line}: {each};" for each in rest.strip("?:; ").split(" | ")}
                    else:
                        contract.offers.add(line + rest.removeprefix("?") if rest[0] in "?:" else line)
                    if rest[0] == "?":
                        contract.offers.add(f"{line} is optional")
                    elif rest[0] == ":" and (name == "NewRecord" or name.endswith("Options")):
                        contract.demands[line] = f"typescript {name}"
    return contract
