"""A proxy on loopback between a client and the API. A test chooses the fate of each request."""

import http.client
import http.server
import json
import os
import random
import selectors
import socket
import ssl
import threading
from urllib.parse import urlsplit

PASS, LOSE_REPLY, CUT_REPLY, GATEWAY_TIMEOUT, HANG = "pass", "lose", "cut", "timeout", "hang"
THROTTLE = (429, {"message": "Too Many Requests"}, {})


class Request:
    def __init__(self, method, path, headers, body, port):
        self.method, self.path, self.headers, self.body, self.port = method, path, headers, body, port


def unreliable(seed):
    """Of each ten requests, loses one reply in one of three ways, and throttles one."""
    choices = random.Random(seed)
    fates = []

    def fate(_):
        if not fates:
            fates.extend([choices.choice([LOSE_REPLY, CUT_REPLY, GATEWAY_TIMEOUT]), THROTTLE] + [PASS] * 8)
            choices.shuffle(fates)
        return fates.pop()

    return fate


class Proxy(http.server.ThreadingHTTPServer):
    """`fate` may change the request. It returns one of the constants, or status, JSON and headers of its own answer."""

    request_queue_size = 64

    def __init__(self, target):
        super().__init__(("127.0.0.1", 0), Handler)
        self.target = urlsplit(target)
        self.url = f"http://127.0.0.1:{self.server_port}{self.target.path}"
        self.fate = lambda _: PASS
        self.change_answer = lambda body: body
        self.requests = []
        self.lock = threading.Lock()
        self.tls = ssl.create_default_context(cafile=os.environ["TIDEMARK_CA"]) if "https:" in target else None
        threading.Thread(target=self.serve_forever, args=(0.02,), daemon=True).start()

    def stop(self):
        self.shutdown()
        self.server_close()

    def handle_error(self, *_):
        """Tests kill clients, which breaks their connections."""


class Handler(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True

    def forward(self):
        proxy = self.server
        headers = {name.lower(): value for name, value in self.headers.items()}
        body = self.rfile.read(int(headers.pop("content-length", 0)))
        request = Request(self.command, self.path, headers, body, self.client_address[1])
        with proxy.lock:
            proxy.requests.append(request)
            fate = proxy.fate(request)
        if isinstance(fate, tuple):
            return self.answer(fate[0], json.dumps(fate[1]).encode(), fate[2])
        if fate == HANG:
            return self.rfile.read()
        if proxy.tls:
            upstream = http.client.HTTPSConnection(proxy.target.netloc, context=proxy.tls)
        else:
            upstream = http.client.HTTPConnection(proxy.target.netloc)
        upstream.request(request.method, request.path, request.body or None, request.headers)
        response = upstream.getresponse()
        body = proxy.change_answer(response.read())
        upstream.close()
        if fate == GATEWAY_TIMEOUT:
            return self.answer(504, b'{"message":"Endpoint request timed out"}', {})
        if fate != LOSE_REPLY:
            retry = {name: value for name, value in response.getheaders() if name.lower() == "retry-after"}
            self.answer(response.status, body, retry, len(body) // 2 if fate == CUT_REPLY else None)
        self.close_connection = fate != PASS

    do_GET = do_POST = do_PUT = do_PATCH = do_DELETE = forward

    def answer(self, status, body, headers, cut=None):
        self.send_response_only(status)
        for name, value in {"Content-Type": "application/json", "Content-Length": len(body), **headers}.items():
            self.send_header(name, str(value))
        self.end_headers()
        self.wfile.write(body[:cut])

    def log_message(self, *_):
        pass


class Tunnel(http.server.ThreadingHTTPServer):
    """The proxy of a company, with a login. It leads each CONNECT to the one server of the test."""

    def __init__(self, target, login):
        super().__init__(("127.0.0.1", 0), TunnelHandler)
        self.target, self.login, self.targets = urlsplit(target), login, []
        threading.Thread(target=self.serve_forever, args=(0.02,), daemon=True).start()

    def server_close(self):
        self.shutdown()
        super().server_close()


class TunnelHandler(Handler):
    def do_CONNECT(self):
        if self.headers["Proxy-Authorization"] != f"Basic {self.server.login}":
            return self.answer(407, b"", {"Proxy-Authenticate": 'Basic realm="proxy"'})
        self.server.targets.append(self.path)
        self.close_connection = True
        with socket.create_connection((self.server.target.hostname, self.server.target.port)) as upstream:
            self.send_response(200)
            self.end_headers()
            peers = {self.connection: upstream, upstream: self.connection}
            # select() fails in a process with more than 1,024 open files.
            with selectors.DefaultSelector() as readable:
                for peer in peers:
                    readable.register(peer, selectors.EVENT_READ)
                while data := (source := readable.select()[0][0].fileobj).recv(1 << 16):
                    peers[source].sendall(data)
        return None
