// A script in place of the API. The cases in clients/tests meet a real server.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { createServer } from "node:http";
import { buffer, text } from "node:stream/consumers";
import { Tidemark } from "../src/index.ts";

Object.keys(process.env)
  .filter((name) => name.startsWith("TIDEMARK_"))
  .forEach((name) => delete process.env[name]);

export const fields = (offset, data = "v", others = {}) => ({
  partition_id: 0,
  offset,
  timestamp: 1e12,
  key: { type: "STRING", data: null },
  value: { type: "STRING", data },
  headers: [],
  ...others,
});
export const page = (data, token, others) => ({ kind: "KafkaRecordPage", data, next_page_token: token, ...others });
export const deliveries = (...data) => ({ results: [], data: data.map((each) => ({ ...each, lock: "l" })) });
export const refusal = (status, content) => ({ status, content });

/** Returns the records of a binary body as they would be in JSON. */
function recordsIn(body) {
  let at = 0;
  const take = (length) => body.subarray(at, (at += length));
  const int = () => take(4).readInt32BE();
  const bytes = (encoding, length = int()) => (length < 0 ? null : take(length).toString(encoding));
  const part = (data) => (data === null ? null : { type: "BINARY", data });
  return Array.from({ length: int() }, () => {
    const [partition_id, timestamp] = [int(), Number(take(8).readBigInt64BE())];
    const [key, value] = [part(bytes("base64")), part(bytes("base64"))];
    const headers = Array.from({ length: int() }, () => ({ name: bytes("utf8"), value: bytes("base64") }));
    return {
      value,
      ...(key && { key }),
      ...(headers.length && { headers }),
      ...(timestamp >= 0 && { timestamp }),
      ...(partition_id >= 0 && { partition_id }),
    };
  });
}

/** Gives the `answers` in turn. After them, each write succeeds, and all else hangs. Collects warnings too. */
export async function start(t, ...answers) {
  const requests = [];
  const server = createServer(async (request, response) => {
    const body = await buffer(request);
    const isBinary = request.headers["content-type"] === "application/octet-stream";
    const documents = isBinary ? recordsIn(body) : JSON.parse(`[${`${body}`.replaceAll('}{"value"', '},{"value"')}]`);
    requests.push({ path: request.url, headers: request.headers, documents, port: request.socket.remotePort });
    const stored = isBinary
      ? { error_code: 200, runs: [{ partition_id: 0, offset: 0, record_count: documents.length }] }
      : documents.map((_, offset) => ({ error_code: 200, partition_id: 0, offset }));
    const usual = { records: stored, "deliveries:acknowledge": deliveries() }[request.url.split("/").at(-1)];
    const answer = answers.shift() ?? usual;
    if (!answer) {
      return server.emit("hanging", once(response, "close"));
    }
    response.statusCode = answer.status ?? 200;
    response.end([answer.content ?? answer].flat().reduce((body, line) => `${body}${JSON.stringify(line)}\n`, ""));
  });
  // Like API Gateway, it does not say how long it keeps a connection.
  server.keepAliveTimeout = 0;
  await once(server.listen(0, "127.0.0.1"), "listening");
  t.after(() => server.close().closeAllConnections());
  const url = `http://127.0.0.1:${server.address().port}/v3/clusters/c`;
  const written = () => requests.filter(({ path }) => path.endsWith("/records")).flatMap((each) => each.documents);
  return {
    url,
    answers,
    requests,
    written,
    /** Gives a promise of the end of the first request that hangs. */
    hanging: once(server, "hanging"),
    topic: new Tidemark(url).topic("t"),
    warnings: t.mock.method(console, "warn", () => {}).mock,
    values: () => written().map(({ value }) => value && atob(value.data)),
    keys: () => requests.map(({ headers }) => headers["idempotency-key"]),
    /** Starts a module in a process of its own. */
    program(code) {
      const options = {
        cwd: new URL("..", import.meta.url),
        env: { ...process.env, TIDEMARK_URL: url },
        stdio: ["ignore", "pipe", "inherit"],
      };
      const child = spawn(process.execPath, ["--input-type=module", "-e", code], options);
      t.after(() => child.kill("SIGKILL"));
      return { child, ended: Promise.all([text(child.stdout), once(child, "exit")]).then((both) => both.flat()) };
    },
  };
}
