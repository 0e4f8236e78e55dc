"""Reads the contract of the command line from its help. The type of a flag is the name of its value, such as PORT."""

from __future__ import annotations

import re
from collections.abc import Callable

from contract import Contract

# "  local, server  serve the web page"
COMMAND = re.compile(r"^  ([a-z][\w-]*(?:, [a-z][\w-]*)*)  +\S", re.MULTILINE)
# "      --port=PORT  port for", "  --port PORT  port for" or "  -h, --help  print"
FLAG = re.compile(r"^ {2,6}(?:(-\w), )?(--[\w-]+)(?:[ =]([A-Z][A-Z:_]*|<\w+>)(?![\w]))?", re.MULTILINE)


def read(help_of: Callable[[list[str]], str], words: list[str] | None = None) -> Contract:
    """Reads a command and those below it. "help_of" returns the output of "tidemark WORDS --help"."""
    words = words or []
    command, text = " ".join(["tidemark", *words]), help_of(words)
    contract = Contract({command})
    for short, name, value in FLAG.findall(text):
        contract.offers |= {f"{command} {flag} {value}".rstrip() for flag in (short, name) if flag}
    for names in COMMAND.findall(text):
        for name in names.split(", "):
            # An example in the help can look like a command. Its help is then the same as this one.
            if help_of([*words, name]) != text:
                contract.offers |= read(help_of, [*words, name]).offers
    return contract
