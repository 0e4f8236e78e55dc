"""Stands for API Gateway: a proxy that passes a request only if a policy allows its method and its path."""

from __future__ import annotations

import re
from typing import Any
from urllib.parse import unquote

from policies import API
from proxy import PASS, Proxy

CLUSTER = "/v3/clusters/local"
FORBIDDEN: tuple[int, object, object] = (403, {"message": "Forbidden"}, {})


def allows(resource: str, method: str, path: str) -> bool:
    """As in IAM, a star matches any text, and a question mark any character."""
    pattern = re.escape(resource).replace(r"\*", ".*").replace(r"\?", ".")
    return re.fullmatch(pattern, f"{API}/{method}{path}", re.DOTALL) is not None


class Gateway:
    def __init__(self, server: str, policy: Any) -> None:
        assert {(each["Effect"], each["Action"]) for each in policy["Statement"]} == {("Allow", "execute-api:Invoke")}
        self.resources = [resource for statement in policy["Statement"] for resource in statement["Resource"]]
        self.used: set[str] = set()
        self.refused: set[str] = set()
        self.has_tiny_pages = False
        self.plans = 0
        self.proxy = Proxy(server + CLUSTER)
        self.proxy.fate = self._decide
        self.url: str = self.proxy.url

    def _decide(self, request: Any) -> object:
        path = unquote(request.path.partition("?")[0])
        matching = [resource for resource in self.resources if allows(resource, request.method, path)]
        if not matching:
            self.refused.add(f"{request.method} {path.removeprefix(CLUSTER)}")
            return FORBIDDEN
        self.used.update(matching)
        if self.has_tiny_pages and path.endswith("/records:read"):
            self.plans += b'"split_bytes"' in request.body
            body = re.sub(rb'"limit": ?\d{2,}', b'"limit":3', request.body)
            body = body if b'"limit"' in body else b'{"limit":3,' + body[1:]
            request.body = re.sub(rb'"split_bytes": ?\d+', b'"split_bytes":1', body)
        return PASS
