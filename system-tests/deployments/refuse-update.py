#!/usr/bin/env python3
"""Runs a command with a proxy of the emulator in TF_VAR_endpoint. The proxy refuses new code for one function.

usage: refuse-update.py FUNCTION COMMAND...
"""

import os
import subprocess
import sys
from http.client import HTTPConnection
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from threading import Thread
from urllib.parse import urlsplit

EMULATOR = urlsplit(os.environ["TIDEMARK_TEST_ENDPOINT"]).netloc


class Proxy(BaseHTTPRequestHandler):
    def forward(self) -> None:
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        if self.path.endswith(f"/{sys.argv[1]}/code"):
            self.send_error(403)
            return
        emulator = HTTPConnection(EMULATOR)
        emulator.request(self.command, self.path, body, dict(self.headers))
        answer = emulator.getresponse()
        self.send_response_only(answer.status)
        for name, value in answer.getheaders():
            self.send_header(name, value)
        self.end_headers()
        self.wfile.write(answer.read())

    do_GET = do_HEAD = do_PUT = do_POST = do_DELETE = forward


with ThreadingHTTPServer(("127.0.0.1", 0), Proxy) as proxy:
    Thread(target=proxy.serve_forever, daemon=True).start()
    variables = {**os.environ, "TF_VAR_endpoint": f"http://127.0.0.1:{proxy.server_port}"}
    sys.exit(subprocess.call(sys.argv[2:], env=variables))
