#!/usr/bin/env python3
"""Runs a command behind a proxy that refuses each request. Only this machine can be reached without the proxy.

usage: loopback-only.py COMMAND...

Prints each refused host, and then fails even if the command has succeeded. The proxy opens no connection itself.
It guards programs that follow HTTP_PROXY and HTTPS_PROXY, such as Terraform, its providers, the AWS CLI and curl.
"""

import os
import socketserver
import subprocess
import sys
import threading
from urllib.parse import urlsplit

refused: set[str] = set()


class Refusal(socketserver.StreamRequestHandler):
    def handle(self) -> None:
        words = self.rfile.readline(8192).decode("latin-1").split()
        if len(words) < 2:
            return
        # For HTTPS, the request is "CONNECT host:port". For HTTP, it has the whole URL.
        host = words[1] if words[0] == "CONNECT" else urlsplit(words[1]).netloc
        if host not in refused:
            refused.add(host)
            print(f"loopback-only: refused a request to {host}", file=sys.stderr, flush=True)
        while self.rfile.readline(8192).strip():
            pass
        self.wfile.write(b"HTTP/1.1 403 Forbidden\r\nContent-Length: 0\r\nConnection: close\r\n\r\n")


def main(command: list[str]) -> None:
    if not command:
        sys.exit(__doc__)
    proxy = socketserver.ThreadingTCPServer(("127.0.0.1", 0), Refusal)
    proxy.daemon_threads = True
    threading.Thread(target=proxy.serve_forever, daemon=True).start()
    url = f"http://127.0.0.1:{proxy.server_address[1]}"
    settings = {"http_proxy": url, "https_proxy": url, "no_proxy": "127.0.0.1,localhost"}
    settings |= {name.upper(): value for name, value in settings.items()}
    status = subprocess.call(command, env=os.environ | settings | {"AWS_EC2_METADATA_DISABLED": "true"})
    if refused:
        sys.exit(f"loopback-only: {' '.join(command)} has tried to reach {', '.join(sorted(refused))}")
    sys.exit(status)


if __name__ == "__main__":
    main(sys.argv[1:])
