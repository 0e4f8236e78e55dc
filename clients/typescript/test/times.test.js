import assert from "node:assert/strict";
import { test } from "node:test";
import { configValue } from "../../../server/src/main/resources/ui/units.js";
import cases from "../../tests/time-cases.json" with { type: "json" };
import { localText, retentionMs, timeMs } from "../src/times.ts";

test("each time has its shared meaning", (t) => {
  t.mock.method(Date, "now", () => Date.parse(cases.now));

  for (const [text, instant] of Object.entries(cases.times)) {
    assert.equal(new Date(timeMs(text)).toISOString(), instant, text);
  }
});

test("an unclear time is refused", () => {
  for (const text of [...cases.refused_times, ...Object.keys(cases.times_of_the_cli)]) {
    assert.throws(() => timeMs(text), /not an unambiguous time/, text);
  }
});

test("a time without a time zone is left to that of stats", () => {
  for (const [text, local] of Object.entries(cases.local_times)) {
    assert.equal(localText(text) ?? null, local, text);
  }
});

test("Temporal's types are times if they name an instant", () => {
  const time = Temporal.ZonedDateTime.from("2026-05-20T16:00:00.0019[Europe/Berlin]");

  assert.equal(timeMs(time), Date.parse("2026-05-20T14:00:00.001Z"));
  assert.equal(timeMs(time.toInstant()), timeMs(time));
  assert.equal(timeMs(Temporal.Instant.fromEpochMilliseconds(5)), 5);
  assert.throws(() => timeMs(time.toPlainDateTime()), /not an unambiguous time/);
});

test("each duration has its shared meaning, in the client and in the web UI", () => {
  for (const [text, ms] of Object.entries(cases.durations)) {
    assert.equal(retentionMs(text), ms, text);
    assert.equal(configValue("retention.ms", text), String(ms), text);
  }
});

test("an unclear duration is refused, in the client and in the web UI", () => {
  for (const text of cases.refused_durations) {
    assert.equal(retentionMs(text), NaN, text);
    assert.throws(() => configValue("retention.ms", text), /unit|months or minutes/, text);
  }
});
