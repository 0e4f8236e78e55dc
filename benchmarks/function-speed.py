"""A proxy on 127.0.0.1 that lets each read take as long as one function would. It prints its port.

usage: function-speed.py SERVER_PORT MILLISECONDS_FOR_A_MEGABYTE
"""

import http.client
import json
import sys
import time
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from urllib.parse import parse_qsl, urlsplit

REQUEST_SECONDS = 0.06
PLAN_SECONDS = 0.12

# The last page of a split does not say what it has read. So the proxy notes what each token has left.
bytes_left: dict[str, int] = {}


def seconds_for(token: str, answer: bytes) -> float:
    page = json.loads(answer)
    if "splits" in page:
        bytes_left.update({split["page_token"]: split["bytes"] for split in page["splits"] if "page_token" in split})
        return PLAN_SECONDS
    left = bytes_left.get(token, 0)
    read = int(page.get("read_bytes", left))
    bytes_left[page.get("next_page_token", "end")] = max(0, left - read)
    return REQUEST_SECONDS + read / 1e6 * float(sys.argv[2]) / 1e3


class Proxy(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True

    def forward(self) -> None:
        began = time.monotonic()
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        server = http.client.HTTPConnection("127.0.0.1", int(sys.argv[1]))
        server.request(self.command, self.path, body, {name: value for name, value in self.headers.items() if name != "Host"})
        response = server.getresponse()
        answer = response.read()
        server.close()
        if response.status == 200 and ("records:read" in self.path or "/histogram" in self.path):
            query = json.loads(body) if body else dict(parse_qsl(urlsplit(self.path).query))
            time.sleep(max(0, began + seconds_for(query.get("page_token", ""), answer) - time.monotonic()))
        self.send_response(response.status)
        self.send_header("Content-Length", str(len(answer)))
        self.end_headers()
        self.wfile.write(answer)

    do_GET = do_POST = forward

    def log_message(self, format: str, *args: object) -> None:
        pass


ThreadingHTTPServer.request_queue_size = 128
with ThreadingHTTPServer(("127.0.0.1", 0), Proxy) as proxy:
    print(proxy.server_address[1], flush=True)
    proxy.serve_forever()
