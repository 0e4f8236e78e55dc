"""What each case has: a topic of its own, a proxy, and a driver for the client of one language."""

import json
import os
import shlex
import subprocess
import tempfile
import time
import unittest
import uuid
from base64 import b64encode
from pathlib import Path

from proxy import Proxy

URL = os.environ["TIDEMARK_URL"]
HOST = os.environ["CASES_HOST"]
LANGUAGES = os.environ["CASES_LANGUAGES"].split()
# "old_python" is the client of the last release. Users upgrade the API first, so it meets the new one.
COMMANDS = {
    age + each: shlex.split(os.environ[f"CASES_{age}{each}".upper()]) for each in LANGUAGES for age in ("", "old_")
}
PATIENCE_S = 300


def text(data):
    return {"text": data}


def binary(data):
    return {"bytes": base64(data)}


def as_json(data):
    return {"json": json.dumps(data)}


def base64(data):
    return b64encode(data.encode() if isinstance(data, str) else data).decode()


def plain(tagged):
    """Makes values comparable whose JSON differs only in its spaces."""
    return {"json": json.loads(tagged["json"])} if tagged and "json" in tagged else tagged


def only_on(*hosts):
    return unittest.skipUnless(HOST in hosts, f"this case is for the hosts {hosts}")


def wait_until(condition, what):
    deadline = time.monotonic() + PATIENCE_S
    while not condition():
        assert time.monotonic() < deadline, f"waited in vain until {what}"
        time.sleep(0.05)


class Driver:
    def __init__(self, language, variables=None):
        self.log = tempfile.TemporaryFile()  # noqa: SIM115
        self.process = subprocess.Popen(
            COMMANDS[language],
            cwd=os.environ["CASES_PROJECT"],
            env={**{k: v for k, v in os.environ.items() if not k.lower().endswith("_proxy")}, **(variables or {})},
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            stderr=self.log,
            encoding="utf-8",
        )

    def begin(self, job):
        job = {**job, "connect": {**({"sign": True} if HOST == "functions" else {}), **job.get("connect", {})}}
        print(json.dumps(job), file=self.process.stdin, flush=True)

    def answer(self):
        line = self.process.stdout.readline()
        assert line, f"the driver has ended: {self.logged()}"
        return json.loads(line)

    def logged(self):
        self.log.seek(0)
        return self.log.read().decode()

    def kill(self):
        self.process.kill()
        self.process.communicate()
        self.log.close()


DRIVERS = {}


def tearDownModule():
    for driver in DRIVERS.values():
        driver.kill()


class Case(unittest.TestCase):
    language = os.environ["CASES_LANGUAGE"]

    def setUp(self):
        self.topic = f"t-{uuid.uuid4().hex[:8]}"
        self.proxy = Proxy(URL)
        self.addCleanup(self.proxy.stop)
        self.calls = Path(tempfile.mkstemp()[1])
        self.addCleanup(self.calls.unlink)

    def attempt(self, do, language=None, **job):
        """Does a job through the proxy, and returns the driver's answer."""
        language = language or self.language
        if language not in DRIVERS or DRIVERS[language].process.poll() is not None:
            DRIVERS[language] = Driver(language)
        DRIVERS[language].begin({"do": do, "topic": self.topic, "url": self.proxy.url, **job})
        return DRIVERS[language].answer()

    def do(self, do, **job):
        answer = self.attempt(do, **job)
        self.assertNotIn("error", answer)
        return answer["result"]

    def fails(self, message, do, **job):
        answer = self.attempt(do, **job)
        self.assertRegex(answer.get("error", f"no error, but {answer}"[:300]), message)
        return answer

    def warnings(self, do, **job):
        """Does a job, and returns what the client has logged meanwhile. The driver must have done one before."""
        before = DRIVERS[self.language].logged()
        self.do(do, **job)
        return DRIVERS[self.language].logged().removeprefix(before)

    def directly(self, method, path, body=None, **job):
        """Calls the API without the proxy."""
        return self.do("request", url=URL, method=method, path=path, body=body, **job)

    def assert_each_once_and_in_order(self, rows, count):
        numbers = [int(value.rstrip("x")) for _, _, value in rows]
        self.assertEqual(len(numbers), count)
        for key in range(50):
            own = [number for number, row in zip(numbers, rows) if row[1] == f"k{key}"]
            self.assertEqual(own, list(range(key, count, 50)))

    def create(self, partitions=1, **configs):
        configs = [{"name": name.replace("_", "."), "value": str(value)} for name, value in configs.items()]
        configs.append({"name": "retention.ms", "value": "-1"})
        self.directly("POST", "/topics", {"topic_name": self.topic, "partitions_count": partitions, "configs": configs})

    def configure(self, name, value):
        self.directly("PUT", f"/topics/{self.topic}/configs/{name}", {"value": str(value)})

    def write(self, *values):
        self.do("write_all", url=URL, records=[{"value": text(value)} for value in values])

    def texts(self, do="read", **job):
        return [row[2] for row in self.do(do, brief=True, **{"url": URL, **job})]

    def start_worker(self, **job):
        worker = Driver(self.language)
        self.addCleanup(lambda: worker.log.closed or worker.kill())
        worker.begin(
            {
                "do": "work",
                "topic": self.topic,
                "group": self.topic,
                "url": self.proxy.url,
                "log": str(self.calls),
                **job,
            }
        )
        return worker

    def work(self, **job):
        self.do("work", group=self.topic, log=str(self.calls), **job)

    def handled(self, event="end"):
        return [line.split()[1] for line in self.calls.read_text().splitlines() if line.startswith(event)]

    def queue(self):
        return self.directly("GET", f"/topics/{self.topic}/queues/{self.topic}")
