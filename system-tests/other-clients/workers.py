"""Runs both workers of docs/reference/delivery.md on one queue, behind a gateway that fails two of three requests.

usage: workers.py URL DIRECTORY     the directory has aws4fetch in its node_modules
"""

import collections
import http.server
import json
import shutil
import subprocess
import sys
import threading
import time
from urllib import request

server, directory = sys.argv[1:]
TOPIC = "/v3/clusters/local/topics/workers"
QUEUE = TOPIC + "/queues/workers"
ITEMS = [f"tea-{number}" for number in range(60)]
requests = collections.Counter()
both_have_failed = threading.Event()


def call(method, path, body=None):
    headers = {"content-type": "application/json"}
    with request.urlopen(request.Request(server + path, body and body.encode(), headers, method=method)) as answer:
        return answer.read()


class Gateway(http.server.BaseHTTPRequestHandler):
    """Of each worker's requests, it refuses the first, hangs up on the second, and forwards the third."""

    def do_POST(self):
        body = self.rfile.read(int(self.headers["content-length"])).decode()
        worker = self.headers["user-agent"]
        requests[worker] += 1
        if requests[worker] % 3 == 1:
            self.send_error(503)
        elif requests[worker] % 3 == 0:
            # Otherwise the worker that starts first could take all records.
            if len(requests) == 2 and min(requests.values()) >= 3:
                both_have_failed.set()
            both_have_failed.wait()
            answer = call("POST", self.path, body)
            self.send_response(200)
            self.send_header("content-length", str(len(answer)))
            self.end_headers()
            self.wfile.write(answer)

    def log_message(self, *arguments):
        pass


call("POST", "/v3/clusters/local/topics", '{"topic_name":"workers","partitions_count":2}')
call("PUT", QUEUE, '{"retry_backoff_ms":0}')
orders = [{"item": item} for item in ITEMS] + [{}]
call("POST", TOPIC + "/records", "".join(json.dumps({"value": {"type": "JSON", "data": order}}) for order in orders))

gateway = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Gateway)
threading.Thread(target=gateway.serve_forever, daemon=True).start()
url = f"http://127.0.0.1:{gateway.server_port}{QUEUE}"
shutil.copy("docs/examples/worker.mts", directory)
workers = [
    subprocess.Popen([sys.executable, "-B", "docs/examples/worker.py", url], stdout=subprocess.PIPE),
    subprocess.Popen(["node", "worker.mts", url], stdout=subprocess.PIPE, cwd=directory),
]
try:
    while (status := json.loads(call("GET", QUEUE)))["lag"]:
        assert all(worker.poll() is None for worker in workers), "a worker has stopped"
        time.sleep(0.2)
finally:
    for worker in workers:
        worker.terminate()
printed = [worker.communicate()[0].decode().splitlines() for worker in workers]

assert all(printed), f"a worker has got no record: {printed}"
assert set(printed[0] + printed[1]) == {f"one {item}" for item in ITEMS}, printed
assert status["dead_letters"] == 1, status
print("workers: the workers for Python and TypeScript share a queue")
