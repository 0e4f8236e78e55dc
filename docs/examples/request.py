#!/usr/bin/env python3
"""Sends a signed request to the API, and prints the answer.

usage: request.py METHOD URL [BODY]

Takes the credentials and the region from AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY, AWS_SESSION_TOKEN and AWS_REGION.
Exits with status 1 if the request or one of its records is refused.
Needs Python 3.9 or later and nothing else.
"""

import hashlib
import hmac
import json
import os
import sys
import time
from urllib import error, parse, request


def signed(method: str, url: str, body: bytes) -> dict[str, str]:
    """Returns the headers of a request with a signature of version 4."""
    target = parse.urlsplit(url)
    now = time.strftime("%Y%m%dT%H%M%SZ", time.gmtime())
    headers = {"host": target.netloc, "x-amz-date": now}
    if os.environ.get("AWS_SESSION_TOKEN"):
        headers["x-amz-security-token"] = os.environ["AWS_SESSION_TOKEN"]
    names = ";".join(headers)
    query = parse.urlencode(sorted(parse.parse_qsl(target.query, True)), quote_via=parse.quote, safe="~")
    lines = [f"{name}:{value}" for name, value in headers.items()]
    digest = hashlib.sha256(body).hexdigest()
    canonical = "\n".join([method, parse.quote(target.path, safe="/~"), query, *lines, "", names, digest])

    scope = [now[:8], os.environ["AWS_REGION"], "execute-api", "aws4_request"]
    text = "\n".join(["AWS4-HMAC-SHA256", now, "/".join(scope), hashlib.sha256(canonical.encode()).hexdigest()])
    key = b"AWS4" + os.environ["AWS_SECRET_ACCESS_KEY"].encode()
    for part in [*scope, text]:
        key = hmac.new(key, part.encode(), hashlib.sha256).digest()
    credential = "/".join([os.environ["AWS_ACCESS_KEY_ID"], *scope])
    headers["authorization"] = (
        f"AWS4-HMAC-SHA256 Credential={credential}, SignedHeaders={names}, Signature={key.hex()}"
    )
    return headers


def main(arguments: list[str]) -> None:
    if len(arguments) not in (2, 3):
        sys.exit(__doc__)
    method, url, body = arguments[0], arguments[1], "".join(arguments[2:]).encode()
    headers = {**signed(method, url, body), "content-type": "application/json"}
    try:
        with request.urlopen(request.Request(url, body or None, headers, method=method)) as answer:
            text = answer.read().decode().rstrip()
    except error.HTTPError as refusal:
        sys.exit(f"status {refusal.code}: {refusal.read().decode()}")
    print(text)
    if answer.status == 207 and json.loads(text).get("failures"):
        sys.exit("a record was refused")


if __name__ == "__main__":
    main(sys.argv[1:])
