"""A script in place of the API. The cases in clients/tests meet a real server."""

import http.server
import io
import json
import os
import subprocess
import sys
import threading
from base64 import b64decode, b64encode
from pathlib import Path
from typing import NamedTuple

import pytest

from tidemark import Tidemark

PATIENCE_S = 120
HANG = object()


class Request(NamedTuple):
    path: str
    headers: dict
    documents: list
    port: int


class Api(http.server.ThreadingHTTPServer):
    """Gives the `answers` in turn: JSON, a status and JSON, or a function that returns these.

    After them, each write succeeds, and all else hangs.
    """

    request_queue_size = 128

    def __init__(self):
        super().__init__(("127.0.0.1", 0), Handler)
        self.url = f"http://127.0.0.1:{self.server_port}/v3/clusters/c"
        self.answers = []
        self.requests = []
        self.hanging = threading.Event()

    def written(self):
        return [document for request in self.requests if request.path.endswith("/records") for document in request[2]]

    def values(self):
        return [record["value"] and b64decode(record["value"]["data"]) for record in self.written()]

    def acknowledged(self):
        sent = [each for request in self.requests for each in request.documents[0].get("acknowledgements", ())]
        return [(each["type"], *each.get("offsets", ())) for each in sent]

    def keys(self):
        return [request.headers.get("Idempotency-Key") for request in self.requests]

    def handle_error(self, *_):
        """Clients end requests that hang."""


class Handler(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True

    def do_POST(self):
        sent = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        is_binary = self.headers.get("Content-Type") == "application/octet-stream"
        documents = records_in(io.BytesIO(sent)) if is_binary else documents_in(sent.decode())
        self.server.requests.append(Request(self.path, dict(self.headers), documents, self.client_address[1]))
        stored = [{"error_code": 200, "partition_id": 0, "offset": n} for n in range(len(documents))]
        if is_binary:
            stored = [{"error_code": 200, "runs": [{"partition_id": 0, "offset": 0, "record_count": len(documents)}]}]
        usual = {"records": stored, "deliveries:acknowledge": deliveries()}.get(self.path.rpartition("/")[2], HANG)
        answer = self.server.answers.pop(0) if self.server.answers else usual
        if callable(answer):
            answer = answer()
        if answer is HANG:
            self.server.hanging.set()
            self.rfile.read()
            return
        status, content = answer if isinstance(answer, tuple) else (200, answer)
        lines = content if isinstance(content, list) else [content]
        body = "".join(json.dumps(line, separators=(",", ":")) + "\n" for line in lines).encode()
        self.send_response(status)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    do_GET = do_POST

    def log_message(self, *_):
        pass


def documents_in(text: str) -> list[dict]:
    documents = []
    while text:
        document, end = json.JSONDecoder().raw_decode(text)
        documents.append(document)
        text = text[end:]
    return documents


def records_in(body: io.BytesIO) -> list[dict]:
    """Returns the records of a binary body as they would be in JSON."""

    def number(size: int = 4) -> int:
        return int.from_bytes(body.read(size), "big", signed=True)

    def base64() -> str | None:
        return None if (length := number()) < 0 else b64encode(body.read(length)).decode()

    def part() -> dict | None:
        return None if (data := base64()) is None else {"type": "BINARY", "data": data}

    def record() -> dict:
        partition, timestamp, key, value = number(), number(8), part(), part()
        headers = [{"name": body.read(number()).decode(), "value": base64()} for _ in range(number())]
        others = {"key": key, "headers": headers or None, "timestamp": timestamp, "partition_id": partition}
        return {"value": value} | {name: field for name, field in others.items() if field not in (None, -1)}

    return [record() for _ in range(number())]


def fields(offset, value="v", **others):
    key = {"type": "STRING", "data": None}
    payload = {"type": "STRING", "data": value}
    return {
        "partition_id": 0,
        "offset": offset,
        "timestamp": 10**12,
        "key": key,
        "value": payload,
        "headers": [],
    } | others


def page(*records, token=None, **others):
    return {"kind": "KafkaRecordPage", "data": records, **({"next_page_token": token} if token else {}), **others}


def deliveries(*records):
    return {
        "results": [],
        "data": [{**record, "lock": "l", "delivery_count": 1} for record in records],
        "retry_after_ms": 0,
    }


@pytest.fixture
def api(monkeypatch):
    for name in [name for name in os.environ if name.startswith("TIDEMARK_")]:
        monkeypatch.delenv(name)
    with Api() as server:
        threading.Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
        yield server
        server.shutdown()


@pytest.fixture
def topic(api):
    return Tidemark(api.url).topic("t")


@pytest.fixture
def program(api):
    """Starts Python code in a process of its own."""
    started = []

    def start(code):
        variables = {**os.environ, "TIDEMARK_URL": api.url, "PYTHONPATH": str(Path(__file__).parent.parent / "src")}
        started.append(
            subprocess.Popen([sys.executable, "-uc", code], env=variables, stdout=subprocess.PIPE, text=True)
        )
        return started[-1]

    yield start
    for process in started:
        process.kill()
        process.communicate()
