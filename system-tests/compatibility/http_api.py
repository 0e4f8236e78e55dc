"""Reads the contract of the HTTP API from openapi.yaml. Names of schemas are no part of it."""

from __future__ import annotations

import json
from collections.abc import Iterator
from typing import Any

import yaml
from contract import Contract

Node = dict[str, Any]
METHODS = ("get", "put", "post", "delete", "patch", "head", "options")


def read(text: str) -> Contract:
    return Reader(yaml.safe_load(text)).contract


class Reader:
    def __init__(self, document: Node) -> None:
        self.document = document
        self.contract = Contract()
        for path, item in document["paths"].items():
            for method in METHODS:
                if method in item:
                    self.operation(f"{method.upper()} {path}", item[method], item.get("parameters", []))

    def operation(self, route: str, operation: Node, shared_parameters: list[Node]) -> None:
        # Generated clients name their methods after the id.
        self.contract.offers |= {route, f"{route} has the id {operation.get('operationId')}"}
        for parameter in map(self.resolve, shared_parameters + operation.get("parameters", [])):
            where = f"{route} {parameter['in']} {parameter['name']}"
            self.value(where, [parameter.get("schema", {})], is_request=True)
            if parameter.get("required"):
                self.contract.demands[where] = route
        body = self.resolve(operation.get("requestBody", {}))
        if body.get("required"):
            self.contract.demands[f"{route} request"] = route
        self.content(f"{route} request", body, is_request=True)
        for status, reference in operation["responses"].items():
            where, response = f"{route} answer {status}", self.resolve(reference)
            self.contract.offers.add(where)
            self.content(where, response, is_request=False)
            for name, header in response.get("headers", {}).items():
                self.value(f"{where} header {name}", [self.resolve(header).get("schema", {})], is_request=False)

    def content(self, where: str, message: Node, *, is_request: bool) -> None:
        for media_type, content in message.get("content", {}).items():
            self.value(f"{where} {media_type} $", [content.get("schema", {})], is_request=is_request)

    def value(self, where: str, schemas: list[Node], *, is_request: bool, outer: tuple[int, ...] = ()) -> None:
        """Adds a value that these schemas describe. "outer" has the schemas around it, to end a recursion."""
        parts = [part for schema in schemas for part in self.parts(schema) if id(part[0]) not in outer]
        outer += tuple(id(part) for part, _ in parts)
        offers = self.contract.offers
        offers.add(where)

        types = {name for part, _ in parts for name in type_names(part)}
        if is_request:
            offers |= {f"{where} accepts the type {name}" for name in types}
        elif types:
            # An answer with one more type, such as null, breaks a program too.
            offers.add(f"{where} has the type {' or '.join(sorted(types))}")

        children: dict[str, list[Node]] = {}
        for part, always_applies in parts:
            constants = [part["const"]] if "const" in part else part.get("enum", [])
            offers |= {f"{where} can be {json.dumps(constant)}" for constant in constants}
            if "default" in part:
                offers.add(f"{where} has the default {json.dumps(part['default'])}")
            for name in part.get("required", []):
                if not is_request:
                    offers.add(f"{where}.{name} is always there")
                elif always_applies:
                    self.contract.demands[f"{where}.{name}"] = where
            for name, schema in part.get("properties", {}).items():
                children.setdefault(f"{where}.{name}", []).append(schema)
            for keyword, step in (("items", "[]"), ("additionalProperties", ".*")):
                if isinstance(part.get(keyword), dict):
                    children.setdefault(where + step, []).append(part[keyword])
        for child, child_schemas in children.items():
            self.value(child, child_schemas, is_request=is_request, outer=outer)

    def parts(self, schema: Node | bool, always_applies: bool = True) -> Iterator[tuple[Node, bool]]:
        """Returns a schema and those that it is made of. One of several alternatives does not always apply."""
        if isinstance(schema, bool):
            return
        yield schema, always_applies
        if "$ref" in schema:
            yield from self.parts(self.target(schema["$ref"]), always_applies)
        for part in schema.get("allOf", []):
            yield from self.parts(part, always_applies)
        alternatives = schema.get("anyOf", []) + schema.get("oneOf", [])
        has_choice = sum(part != {"type": "null"} for part in alternatives) > 1
        for part in alternatives:
            yield from self.parts(part, always_applies and not has_choice)

    def resolve(self, node: Node) -> Node:
        return self.resolve(self.target(node["$ref"])) if "$ref" in node else node

    def target(self, reference: str) -> Node:
        node = self.document
        for key in reference.split("/")[1:]:
            node = node[key]
        return node


def type_names(schema: Node) -> list[str]:
    declared = schema.get("type", [])
    names = [declared] if isinstance(declared, str) else declared
    return [f"{name} ({schema['format']})" if "format" in schema and name != "null" else name for name in names]
