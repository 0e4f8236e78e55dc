"""Replaces API Gateway in tests: checks the signature of each request with botocore, and forwards the request.

usage: signed-api.py URL

Listens on a free port and prints it. Accepts the credentials in AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY and
AWS_SESSION_TOKEN, and the access key AKIAUSER with the same secret and without a token. Answers 403 to all other requests.
"""

import hashlib
import http.server
import json
import os
import re
import sys
import urllib.error
import urllib.parse
import urllib.request
from datetime import datetime, timedelta, timezone

from botocore.auth import SigV4Auth
from botocore.awsrequest import AWSRequest
from botocore.credentials import Credentials

AUTHORIZATION = re.compile(
    r"AWS4-HMAC-SHA256 Credential=([^/]+)/\d{8}/([^/]+)/execute-api/aws4_request, ?"
    r"SignedHeaders=([^,]+), ?Signature=([0-9a-f]{64})"
)
SECRET = os.environ["AWS_SECRET_ACCESS_KEY"]
TOKENS = {os.environ["AWS_ACCESS_KEY_ID"]: os.environ["AWS_SESSION_TOKEN"], "AKIAUSER": None}


def problem(method, target, headers, body):
    """Returns why AWS would reject the request, or None."""
    found = AUTHORIZATION.fullmatch(headers.get("Authorization", ""))
    if not found:
        return "Missing Authentication Token"
    access_key, region, signed, signature = found.groups()
    if access_key not in TOKENS or headers.get("X-Amz-Security-Token") != TOKENS[access_key]:
        return "The security token included in the request is invalid."
    absent = [name for name in signed.split(";") if name not in headers]
    if absent:
        return f"These signed headers are not in the request: {', '.join(absent)}"
    time = headers.get("X-Amz-Date", "")
    age = datetime.now(timezone.utc) - datetime.strptime(time, "%Y%m%dT%H%M%S%z")
    if abs(age) > timedelta(minutes=5):
        return "Signature expired"
    # botocore signs this header in place of the body's hash, without checking it.
    body_hash = hashlib.sha256(body).hexdigest()
    if headers.get("X-Amz-Content-SHA256", body_hash) != body_hash:
        return "The signed hash does not match the body."

    path, _, query = target.partition("?")
    request = AWSRequest(
        method=method,
        url=f"http://{headers['Host']}{path}",
        params=dict(urllib.parse.parse_qsl(query, keep_blank_values=True)),
        data=body,
        headers={name: headers[name] for name in signed.split(";")},
    )
    request.context["timestamp"] = time
    signer = SigV4Auth(Credentials(access_key, SECRET), "execute-api", region)
    canonical = signer.canonical_request(request)
    if signature != signer.signature(signer.string_to_sign(request, canonical), request):
        print(f"expected this canonical request:\n{canonical}", file=sys.stderr, flush=True)
        return "The request signature we calculated does not match the signature you provided."
    return None


class Handler(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"

    def handle_request(self):
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        message = problem(self.command, self.path, self.headers, body)
        if message:
            self.answer(403, "application/json", json.dumps({"message": message}).encode())
            return
        names = ("Content-Type", "Content-Encoding", "Accept", "Idempotency-Key", "Tidemark-Transactional-Id")
        headers = {name: self.headers[name] for name in names if name in self.headers}
        request = urllib.request.Request(sys.argv[1] + self.path, body or None, headers, method=self.command)
        try:
            answer = urllib.request.urlopen(request, timeout=60)
        except urllib.error.HTTPError as error:
            answer = error
        with answer:
            self.answer(answer.status, answer.headers.get("Content-Type"), answer.read())

    do_GET = do_POST = do_PUT = do_PATCH = do_DELETE = handle_request

    def answer(self, status, content_type, body):
        self.send_response(status)
        if content_type:
            self.send_header("Content-Type", content_type)
        if status != 204:
            self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def log_message(self, *arguments):
        pass


if __name__ == "__main__":
    server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Handler)
    print(server.server_port, flush=True)
    server.serve_forever()
