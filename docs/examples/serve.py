"""Serves a Lambda function on this machine: python3 serve.py FILE PORT calls the function "handler" of FILE."""

import json
import runpy
import sys
import traceback
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

handler = runpy.run_path(sys.argv[1])["handler"]


class Invocation(BaseHTTPRequestHandler):
    def do_POST(self):
        event = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        try:
            status, answer = 200, json.dumps(handler(event, None)).encode()
        except Exception as error:  # noqa: BLE001
            # Without an answer, Tidemark could not tell whether the function still runs.
            traceback.print_exc()
            status, answer = 500, json.dumps({"errorMessage": repr(error)}).encode()
        self.send_response(status)
        self.send_header("Content-Length", str(len(answer)))
        self.end_headers()
        self.wfile.write(answer)


ThreadingHTTPServer(("127.0.0.1", int(sys.argv[2])), Invocation).serve_forever()
