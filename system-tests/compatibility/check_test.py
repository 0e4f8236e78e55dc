"""Tests that each check of compatibility fails for a break, and accepts an addition."""

from __future__ import annotations

import subprocess
import tempfile
import unittest
from collections.abc import Callable
from pathlib import Path

import check
import client_api
import client_names
import flags
import http_api
import intended_breaks
import java_api
import terraform
from contract import Contract

INTENDED = """
# a comment
Use `--new` in its place.
    gone: --old
"""

CHANGELOG = """
## 2.0.0 - today

### Breaks, and what to do

- The flag `--old` is gone. Use `--new`
  in its place.

## 1.0.0
"""

OPENAPI = """
paths:
  /topics:
    post:
      operationId: createTopic
      parameters:
        - {name: limit, in: query, schema: {type: integer, format: int64, default: 10}}
      requestBody:
        content:
          application/json:
            schema:
              required: [name]
              properties: {name: {type: string}, policy: {enum: [delete, compact]}}
      responses:
        "201":
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Topic"}
components:
  schemas:
    Topic:
      required: [size]
      properties:
        size: {type: number}
        copies: {type: array, items: {$ref: "#/components/schemas/Topic"}}
"""

MODULE = """
variable "runtime" {
  type    = string
  default = "java21"

  validation {
    condition = contains(["java17", "java21"], var.runtime)
  }
}

variable "memory" {
  type = object({
    # in MB, for each function
    fetch = optional(number, 1024)

    admin = optional(list(string))
  })
  default = {}
}

output "url" {
  value = aws_api.this.url
}

resource "aws_api" "this" {
}
"""

HELP = """
  local, server  serve the web page
  audit          check the data
---
  -h, --help        print this and exit
      --port=PORT   port for the web page
      --in-memory   keep the data in memory
"""

JAVA = {
    "Tidemark": """public class Tidemark {
        public Result fetch(Request request, Store store) { return null; }
        public java.util.List<String> names() { return null; }
        public void restored() {}
    }""",
    "Request": "public record Request(long offset) {}",
    "Result": "public sealed interface Result permits Batches {}",
    "Batches": "public record Batches() implements Result { public int size() { return 0; } }",
    "Store": "public interface Store { void put(); }",
    "Internal": "public class Internal { public void run() {} }",
}

JAVA_TYPES = """# a comment
io.tidemark.client.Batches
io.tidemark.client.Request
io.tidemark.client.Result
io.tidemark.client.Store
io.tidemark.client.Tidemark
"""


def changed(text: str, old: str, new: str) -> str:
    assert old in text, old
    return text.replace(old, new)


def read_flags(text: str) -> Contract:
    commands, options = text.split("---\n")
    return flags.read(lambda words: options if words else commands)


class CompatibilityTest(unittest.TestCase):
    def check(self, read: Callable[[str], Contract], text: str, cases: list[tuple[str, str, str | None]]) -> None:
        """Each case has an old text, the new text, and a part of the expected message or None."""
        for old, new, message in cases:
            with self.subTest(old=old, new=new):
                breaks = read(text).broken_by(read(changed(text, old, new)))
                if message is None:
                    self.assertEqual(breaks, [])
                else:
                    self.assertIn(message, "\n".join(breaks))

    def test_python_client(self) -> None:
        self.check(
            client_api.read_python,
            check.sources(check.ROOT, "python/src/tidemark"),
            [
                ("def offsets_at(self,", "def offsets(self,", "python Topic.offsets_at"),
                ("linger_ms: int = 20", "linger_ms: int = 5", "producer(linger_ms) = 20"),
                ("def queue(self, group: str)", "def queue(self, name: str)", "Topic.queue(group)"),
                ("def queue(self, group: str)", "def queue(self, group: str, size: int)", "newly required"),
                ("self.refused = refused", "self.denied = refused", "WriteError.refused"),
                ('    "Reject",\n', "", "python Reject"),
                ("def queue(self, group: str)", "def queue(self, group: str, size: int = 1)", None),
                ("def _is_visible(", "def _exists(", None),
            ],
        )

    def test_name_that_the_reference_lacks_is_found_in_each_client(self) -> None:
        python = client_api.read_python(check.sources(check.ROOT, "python/src/tidemark"))
        typescript = client_api.read_typescript(check.sources(check.ROOT, "typescript/src"))
        names = client_names.in_contract(python) | client_names.in_contract(typescript)
        with check.command_line(check.ROOT):  # builds the jar
            names |= client_names.in_build(check.ROOT / check.BUILD)
        page = (check.ROOT / client_names.PAGE).read_text(encoding="utf-8")

        for word, lacking in [
            ("linger_ms", "python Topic.producer(linger_ms)"),
            ("from_offset", "python RecordsLost.from_offset"),
            ("lockMs", "typescript WorkOptions.lockMs"),
            ("WorkOptions", "typescript WorkOptions"),
            ("lockTime", "java io.tidemark.client.Queue.lockTime"),
            ("BYTES", "java io.tidemark.client.Form.BYTES"),
            ("Builder", "java io.tidemark.client.Tidemark$Builder"),
        ]:
            with self.subTest(word):
                # The word stays on the page, but not as code.
                self.assertEqual(client_names.missing(names, f"{page.replace(word, 'x')}\n{word}"), [lacking])

    def test_typescript_client(self) -> None:
        self.check(
            client_api.read_typescript,
            check.sources(check.ROOT, "typescript/src"),
            [
                ("async offsetsAt(", "async offsets(", "typescript Topic.offsetsAt"),
                ("newestFirst?: boolean", "newestFirst?: string", "ReadOptions.newestFirst: boolean"),
                ("newestFirst?: boolean", "newestFirst: boolean", "newestFirst is optional"),
                ("  newestFirst?", "  order: string;\n  newestFirst?", "newly required"),
                ("export { onRecords }", "export { onEvent }", "typescript onRecords"),
                ("  newestFirst?", "  order?: string;\n  newestFirst?", None),
                ("newestFirst?: boolean", "newestFirst?: boolean | null", None),
                ("get place()", "get where()", None),
            ],
        )

    def test_http_api(self) -> None:
        self.check(
            http_api.read,
            OPENAPI,
            [
                ("/topics:", "/logs:", "gone or changed: POST /topics\n"),
                ("createTopic", "addTopic", "has the id createTopic"),
                ("name: limit", "name: max", "query limit"),
                ("int64", "int32", "limit accepts the type integer (int64)"),
                ("default: 10", "default: 20", "has the default 10"),
                ("in: query,", "in: query, required: true,", "newly required: POST /topics query limit"),
                ("[name]", "[name, policy]", "newly required: POST /topics request application/json $.policy"),
                ("[delete, compact]", "[delete]", 'can be "compact"'),
                ('"201"', '"200"', "answer 201"),
                ("size: {", "bytes: {", "$.size"),
                ("type: number", "type: string", "$.size has the type number"),
                ("type: number", 'type: [number, "null"]', "$.size has the type number"),
                ("[size]", "[]", "$.size is always there"),
                ("[name]", "[]", None),
                ("type: string", "type: [string, integer]", None),
                ("policy: {", "owner: {required: [id]}, policy: {", None),
                ('Topic"', 'Topic", description: a topic', None),
            ],
        )

    def test_flags(self) -> None:
        self.check(
            read_flags,
            HELP,
            [
                ("--port=", "--http-port=", "tidemark local --port PORT"),
                ("=PORT", "=URL", "tidemark local --port PORT"),
                ("--in-memory ", "--in-memory=SIZE ", "tidemark local --in-memory"),
                ("-h, ", "    ", "tidemark local -h"),
                ("local, server", "server", "tidemark local\n"),
                ("  audit ", "  check ", "tidemark audit\n"),
                ("=PORT", " PORT", None),
                ("in memory\n", "in memory\n      --new=N   another flag\n", None),
            ],
        )

    def test_terraform(self) -> None:
        moved = '"api" {\n}\n\nmoved {\n  from = aws_api.this\n  to   = aws_api.api'
        self.check(
            terraform.read,
            MODULE,
            [
                ('"memory"', '"memory_mb"', "input memory\n"),
                ("= string", "= number", "input runtime has the type string"),
                ('= "java21"', '= "java25"', 'input runtime has the default "java21"'),
                ('"java17", ', "", 'input runtime can be "java17"'),
                ("  default = {}\n", "", "newly required: input memory"),
                ("admin =", "other =", "input memory.admin\n"),
                ("list(string)", "list(number)", "input memory.admin[] has the type string"),
                ("1024", "512", "input memory.fetch has the default 1024"),
                ("    admin", "    wake = number\n    admin", "newly required: input memory.wake"),
                ('output "url"', 'output "address"', "output url"),
                ("aws_api.this.url", "[aws_api.this.url]", "output url has the type of"),
                ('"this" {', '"api" {', "resource aws_api.this"),
                ('"this" {', moved, None),
                ("    admin", "    wake = optional(number)\n    admin", None),
                ("value = aws_api.this.url", "# same type as: aws_api.this.url\n  value = local.url", None),
            ],
        )

    def test_module_for_policies(self) -> None:
        self.check(
            lambda text: terraform.read(text).within("tidemark-access"),
            check.module(check.ROOT, "tidemark-access"),
            [
                ('variable "cluster_id"', 'variable "cluster"', "tidemark-access: input cluster_id\n"),
                ("map(list(string))", "map(string)", "tidemark-access: input work[] has the type list"),
                ("  default     = {}\n", "", "newly required: tidemark-access: input work"),
                ('output "policy_json"', 'output "json"', "tidemark-access: output policy_json"),
            ],
        )

    def test_java_breaks_are_found(self) -> None:
        breaks = self.java_breaks(
            ("Tidemark", "public void restored() {}", ""),
            ("Tidemark", "List<String>", "List<Long>"),
            ("Request", "long offset", "long offset, int limit"),
            ("Batches", "int size", "long size"),
            ("Store", "void put();", "void put(); void scan();"),
        )
        for expected in ("Tidemark.restored()", "Tidemark.names()", "Request(long)", "Batches.size()", "Store.scan()"):
            self.assertIn(expected, "\n".join(breaks))

    def test_java_additions_and_internal_changes_are_accepted(self) -> None:
        breaks = self.java_breaks(
            ("Tidemark", "public void restored", "public void added() {} public void restored"),
            ("Request", "offset) {}", "offset, int limit) { public Request(long offset) { this(offset, 1); } }"),
            ("Store", "void put();", "void put(); default void scan() {}"),
            ("Internal", "run", "start"),
        )
        self.assertEqual(breaks, [])

    def test_java_type_that_becomes_reachable_fails_until_it_is_listed(self) -> None:
        sources = java_with(("Batches", "public int size", "public Internal more() { return null; } public int size"))
        with tempfile.TemporaryDirectory() as folder:
            built = build(Path(folder, "new"), sources)
            (message,) = java_api.differences_from_list(built, JAVA_TYPES)
            self.assertRegex(message, r"^io\.tidemark\.client\.Internal .* add it to system-tests/compatibility/java-types\.txt")
            self.assertEqual(java_api.differences_from_list(built, JAVA_TYPES + "io.tidemark.client.Internal\n"), [])

    def test_listed_java_type_that_cannot_be_reached_fails(self) -> None:
        with tempfile.TemporaryDirectory() as folder:
            built = build(Path(folder, "new"), java_with(("Tidemark", ", Store store", "")))
            (message,) = java_api.differences_from_list(built, JAVA_TYPES)
            self.assertIn("io.tidemark.client.Store can no longer be reached", message)

    def test_listed_break_with_its_step_in_the_changelog_passes(self) -> None:
        self.assertEqual(intended_breaks.problems(["gone: --old"], INTENDED, CHANGELOG, "2.0.0"), [])

    def test_break_that_is_not_listed_fails(self) -> None:
        found = ["gone: --old", "gone: --older"]
        self.assertEqual(intended_breaks.problems(found, INTENDED, CHANGELOG, "2.0.0"), ["gone: --older"])

    def test_listed_line_that_is_no_break_fails(self) -> None:
        (problem,) = intended_breaks.problems([], INTENDED, CHANGELOG, "2.0.0")
        self.assertRegex(problem, "^remove this line .*: gone: --old$")

    def test_listed_break_fails_unless_its_step_is_among_the_breaks_of_this_version(self) -> None:
        for old, new in (
            ("Use `--new`", "Use another flag"),
            ("### Breaks, and what to do\n", "### Breaks, and what to do\n\n### Changed\n"),
            ("## 2.0.0 - today\n", "## 2.0.0\n\n## 1.1.0\n"),
            ("## 2.0.0", "## 2.0.01"),
        ):
            with self.subTest(new=new):
                (problem,) = intended_breaks.problems(["gone: --old"], INTENDED, changed(CHANGELOG, old, new), "2.0.0")
                self.assertRegex(problem, "^CHANGELOG.md lacks this step .*: Use `--new` in its place.$")

    def test_listed_break_without_a_step_is_refused(self) -> None:
        with self.assertRaisesRegex(SystemExit, "no upgrade step"):
            intended_breaks.problems(["gone: --old"], "    gone: --old\n", CHANGELOG, "2.0.0")

    def java_breaks(self, *changes: tuple[str, str, str]) -> list[str]:
        with tempfile.TemporaryDirectory() as folder:
            return java_api.breaks(build(Path(folder, "old"), JAVA), build(Path(folder, "new"), java_with(*changes)))


def java_with(*changes: tuple[str, str, str]) -> dict[str, str]:
    """Returns the Java sources with changes. Each has the name of a type, an old text and the new text."""
    sources = dict(JAVA)
    for name, old, new in changes:
        sources[name] = changed(sources[name], old, new)
    return sources


def build(folder: Path, sources: dict[str, str]) -> Path:
    (folder / "lib").mkdir(parents=True)
    for name, source in sources.items():
        (folder / f"{name}.java").write_text(f"package io.tidemark.client; {source}", encoding="utf-8")
    javac = [java_api.tool("javac"), "-J-XX:TieredStopAtLevel=1", "-d", ".", *(f"{name}.java" for name in sources)]
    subprocess.run(javac, cwd=folder, check=True)
    subprocess.run([java_api.tool("jar"), "-cf", "lib/tidemark-all.jar", "io"], cwd=folder, check=True)
    return folder


if __name__ == "__main__":
    unittest.main()
