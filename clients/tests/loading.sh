#!/usr/bin/env bash
# Loads the TypeScript client in each way that its README promises, and writes and reads a record. Run it in a project that has
# the client, Jest and esbuild, with TIDEMARK_URL.
set -euo pipefail
mkdir loading
cd loading
echo '{}' >package.json
# shellcheck disable=SC2016 # It is JavaScript.
work='async function work({ Tidemark }, url) {
  const topic = new Tidemark(url).topic("loading");
  await topic.create();
  await topic.write({ big: 2n ** 60n, text: "🍵" }, { key: Uint8Array.of(255) });
  for await (const { value, key } of topic.read({ newestFirst: true, limit: 1 })) return `${value.big} ${value.text} ${key[0]}`;
}'
expected='1152921504606846976 🍵 255'

echo "$work; work(require('tidemark')).then(console.log);" >required.js
[ "$(node required.js)" = "$expected" ]
echo 'import { Tidemark } from "tidemark"; export const name: string = new Tidemark().topic("t").name;' >typed.cts
npx tsc --strict --noEmit --module nodenext typed.cts

# Jest cannot require an ES module without an experimental option of Node.js. The CommonJS build exists for it.
cat >jest.test.js <<END
$work
const client = require("tidemark");
test("a record comes back", () => expect(work(client)).resolves.toBe("$expected"), 300000);
test("an error of Node.js is understood", () => expect(work(client, "http://127.0.0.1:1")).rejects.toThrow("No server responds"), 300000);
END
npx jest --silent --no-cache --rootDir .

echo "import * as client from 'tidemark'; $work; globalThis.result = work(client, url);" >page.mjs
npx esbuild page.mjs --bundle --platform=browser --log-level=warning --outfile=bundle.js
# Like a browser or an edge runtime, this has no process and no Buffer.
node -e '
const web = { url: process.env.TIDEMARK_URL, fetch, crypto, performance, URL, AbortController, TextEncoder, TextDecoder, setTimeout, clearTimeout };
vm.runInNewContext(fs.readFileSync("bundle.js", "utf8"), web);
web.result.then(console.log);' | grep -qxF "$expected"

# With two copies of the client, a record of one would be a plain object for the other.
echo 'module.exports = require("tidemark");' >helper.cjs
echo 'import { Reject } from "tidemark"; import helper from "./helper.cjs"; console.log(Reject === helper.Reject);' >mixed.mjs
npx esbuild mixed.mjs --bundle --platform=node --log-level=warning --outfile=mixed.cjs
[ "$(node mixed.mjs)" = true ]
[ "$(node mixed.cjs)" = true ]
echo "libraries: the TypeScript client loads with require, in Jest, and in a bundle"
