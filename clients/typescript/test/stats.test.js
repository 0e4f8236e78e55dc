// Runs the cases that all merges of stats share, also with the merge of the web UI, which has no test runner of its own.
import assert from "node:assert/strict";
import { test } from "node:test";
import { percentileOf, RowMerge } from "../../../server/src/main/resources/ui/totals.js";
import shared from "../../tests/stats-cases.json" with { type: "json" };
import { page, start } from "./api.js";

function ask(api, { query: { group_by: groupBy, max_groups: maxGroups, ...others } }, pages) {
  api.answers.splice(
    0,
    Infinity,
    ...pages.map((rows, n) => page([], n + 1 < pages.length ? "t" : undefined, { rows })),
  );
  return api.topic.stats({ groupBy, maxGroups, ...others });
}

function groupOfClient({ percentiles = {} }, group) {
  return [
    group.time && group.time.getTime(),
    ...Object.values(group.names),
    group.count,
    ...Object.values(group.numbers).map((each) => each && [each.count, ...Object.values(each.exact)]),
    ...Object.values(group.last),
    ...Object.entries(group.exactPercentiles).map(([field, at]) => at && percentiles[field].map((each) => at[each])),
    ...Object.values(group.distinct),
  ];
}

function groupOfWebUi({ numbers = [], last = [], percentiles = {}, distinct = [] }, { time, names, count, fields }) {
  return [
    time ?? null,
    ...names,
    count,
    ...numbers
      .map((field) => fields.get(field))
      .map((each) => (each.numbers ? [each.numbers, each.sum, each.min, each.max] : null)),
    ...last.map((field) => JSON.parse(fields.get(field).last[3])),
    ...Object.entries(percentiles).map(([field, percents]) => {
      const { tally } = fields.get(field);
      return tally.size ? percents.map((percent) => percentileOf(tally, percent.toFixed(8))) : null;
    }),
    ...distinct.map((field) => fields.get(field).distinct.size),
  ];
}

for (const each of shared.cases) {
  const orders = [each.pages, each.pages.toReversed()];

  test(`client: ${each.name}`, async (t) => {
    const api = await start(t);
    for (const pages of orders) {
      if (each.error) {
        await assert.rejects(ask(api, each, pages), new RegExp(each.error));
        continue;
      }
      const stats = await ask(api, each, pages);

      assert.deepEqual(
        stats.map((group) => groupOfClient(each.query, group)),
        each.groups,
      );
      assert.equal(stats.digits, each.query.digits ?? null);
    }
    assert.deepEqual(api.requests[0].documents[0].stats.results, each.results);
  });

  test(`web UI: ${each.name}`, () => {
    for (const pages of orders) {
      const merge = new RowMerge({ group_by: [], ...each.query, results: each.results });
      pages.forEach((rows) => merge.add(rows));

      assert.equal(merge.entries, each.entries ?? 0);
      if (each.error) {
        assert.ok(merge.groups.size > each.query.max_groups || merge.entries > 10 * each.query.max_groups);
        continue;
      }
      // The panel sorts the groups itself, and shows none without records.
      const found = [...merge.groups.values()].map((group) => JSON.stringify(groupOfWebUi(each.query, group)));
      const expected = pages.flat().length ? each.groups.map((group) => JSON.stringify(group)) : [];
      assert.deepEqual(found.sort(), expected.sort());
    }
  });
}

test("a percentile is also a number", async (t) => {
  const api = await start(t, page([], undefined, { rows: [[2, ["0.5", 1, "7", 1]]] }));

  const [group] = await api.topic.stats({ percentiles: { ms: 99.9 } });

  assert.deepEqual(group.percentiles, { ms: { 99.9: 7 } });
});

test("wrong percentiles are refused before a request", async (t) => {
  const api = await start(t);

  for (const percentiles of ["ms", [99], { ms: [] }, { ms: 101 }, { ms: ["99"] }, { ms: NaN }]) {
    await assert.rejects(api.topic.stats({ percentiles }), /numbers from 0 to 100/);
  }
  assert.deepEqual(api.requests, []);
});
