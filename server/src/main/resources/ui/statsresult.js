// @ts-check

/** Shows the groups of an aggregation as a table, and with time buckets also as a chart. */

import { groupFields, resultsOf } from "./aggregation.js";
import { bucketsOf, withGaps } from "./buckets.js";
import { Colors } from "./colors.js";
import { csvCell, localTime } from "./csv.js";
import { button, h, numeric, redraw, table } from "./dom.js";
import { save } from "./export.js";
import { count, number } from "./format.js";
import { withinApi } from "./times.js";
import { resultOf } from "./totals.js";

/**
 * @import {Buckets} from "./buckets.js"
 * @import {Chart, ChartContent} from "./chart.js"
 * @import {Group} from "./totals.js"
 * @import {Go, Span, View} from "./view.js"
 *
 * @typedef {Group & {results: Array<string | undefined>, rank: number}} Row
 */

const FIRST_ROWS = 100;
const MAX_CHART_GROUPS = 8;

/** In a chart with groups, the dashes tell the percentiles of one group apart. The last percentile has a solid line. */
const DASHES = [[], [7, 4], [2, 3], [12, 4], [2, 7]];

/** @type {Record<string, string>} */
const TITLES = {
  sum: "Sum",
  avg: "Average",
  min: "Minimum",
  max: "Maximum",
  last: "Last value",
  distinct: "Distinct count",
};

const COLLATOR = new Intl.Collator(undefined, { numeric: true });

export class StatsResult {
  /** @type {HTMLElement} */
  element = h("div", { class: "result" });
  #go;
  #colors = new Colors();
  /** @type {Chart | undefined} */
  #chart;

  /** @param {Go} go */
  constructor(go) {
    this.#go = go;
  }

  /** @type {(groups: Group[], view: View, fileName: string, signal: AbortSignal) => Promise<void>} */
  async show(groups, view, fileName, signal) {
    const rows = sortedRows(groups, view);
    const buckets = bucketsOf(view.by ?? "");
    const byRecords = view.stats === "count";
    const series = seriesIn(rows, byRecords);
    const content = buckets && this.#chartContent(series.slice(0, MAX_CHART_GROUPS), view, buckets);
    // Most visits show no chart, so the browser loads uPlot only here.
    const charts = content && (await import("./chart.js"));
    signal.throwIfAborted();
    this.clear();
    if (content && charts) {
      this.#chart = new charts.Chart(content, (span) => this.#select(span, view));
    }
    if (series.length > MAX_CHART_GROUPS) {
      const note = `The chart shows the ${MAX_CHART_GROUPS} of ${number(series.length)} values of ${view.group_by} that have the ${byRecords ? "most records" : "highest peaks"}.`;
      this.#chart?.element.append(h("p", { class: "caption" }, note));
    }
    redraw(this.element, this.#chart?.element, rows.length > 0 && tableOf(rows, view, buckets, fileName));
  }

  /** Keeps the old result in its place until the new one arrives, so that the page does not jump. */
  markStale() {
    this.element.classList.add("stale");
    this.element.inert = true;
  }

  clear() {
    this.#chart?.close();
    this.#chart = undefined;
    this.element.classList.remove("stale");
    this.element.inert = false;
    redraw(this.element);
  }

  /**
   * The first and the last bucket can reach beyond the selected time, whose records the chart does not show.
   *
   * @type {(span: Span, view: View) => void}
   */
  #select(span, view) {
    const from = withinApi(Math.max(span.from, view.from ?? -Infinity));
    const to = withinApi(Math.min(span.to, view.to ?? Infinity));
    if (from < to) {
      this.#go({ from, to });
    }
  }

  /**
   * Returns undefined if there is no number to draw.
   *
   * @type {(series: Row[][], view: View, buckets: Buckets) => ChartContent | undefined}
   */
  #chartContent(series, view, buckets) {
    const results = resultsOf(view);
    const isCount = ["count", "distinct"].includes(results[0]);
    const starts = new Set(series.flat().map((row) => Number(row.time)));
    const times = withGaps(
      [...starts].sort((a, b) => a - b),
      buckets,
    );
    const named = series
      .map((rows) => ({
        group: rows[0].names.map(nameText).join(", "),
        rows: new Map(rows.map((row) => [row.time, row])),
      }))
      .sort((one, other) => COLLATOR.compare(one.group, other.group));
    const lines = named.flatMap(({ group, rows }) =>
      results.map((result, i) => {
        const resultName = results.length > 1 ? result : "";
        return {
          name: `${group} ${resultName}`.trim(),
          colorKey: group || resultName,
          dash: group ? DASHES[results.length - 1 - i] : [],
          values: times.map((time) => onlyNumber(rows.get(time)?.results[i]) ?? (isCount ? "0" : undefined)),
        };
      }),
    );
    if (!lines.some((line) => line.values.some(Boolean))) {
      return undefined;
    }
    const colors = this.#colors.assign([...new Set(lines.map((line) => line.colorKey))]);
    return {
      title: `${titlesOf(view).join(", ")} by ${view.by}`,
      buckets,
      times,
      isCount,
      lines: lines.map((line) => ({ ...line, color: String(colors.get(line.colorKey)) })),
    };
  }
}

/** @type {(view: View) => string[]} */
function titlesOf(view) {
  return resultsOf(view).map((result) => {
    if (result === "count") {
      return "Records";
    }
    const isRounded = result.startsWith("p") && view.digits;
    return `${TITLES[result] ?? result} of ${view.of}${isRounded ? ` (${count(view.digits, "digit")})` : ""}`;
  });
}

/**
 * A last value can be any string.
 *
 * @type {(text: string | undefined) => string | undefined}
 */
const onlyNumber = (text = "") =>
  /^-?\d+(\.\d+)?(e[-+]?\d+)?$/i.test(text) && isFinite(Number(text)) ? text : undefined;

/**
 * Sorts by time, and then from the largest result down.
 *
 * @type {(groups: Group[], view: View) => Row[]}
 */
function sortedRows(groups, view) {
  return groups
    .map((group) => {
      const results = resultsOf(view).map((result) => resultOf(group, result, view.of ?? ""));
      return { ...group, results, rank: Number(onlyNumber(results.at(-1)) ?? -Infinity) };
    })
    .sort(
      (a, b) =>
        (a.time ?? -1) - (b.time ?? -1) || b.rank - a.rank || COLLATOR.compare(String(a.names), String(b.names)),
    );
}

/**
 * Returns the rows with a time, grouped by their names. The names with the most records or with the highest result come
 * first, because a rare group can be the slowest one.
 *
 * @type {(rows: Row[], byRecords: boolean) => Row[][]}
 */
function seriesIn(rows, byRecords) {
  const timed = rows.filter((row) => row.time !== undefined);
  /** @type {(series: Row[]) => number} */
  const weightOf = (series) =>
    byRecords
      ? series.reduce((sum, row) => sum + row.count, 0)
      : series.reduce((peak, row) => Math.max(peak, row.rank), -Infinity);
  return [...Map.groupBy(timed, (row) => JSON.stringify(row.names)).values()]
    .map((series) => ({ series, weight: weightOf(series) }))
    .sort((a, b) => b.weight - a.weight || COLLATOR.compare(String(a.series[0].names), String(b.series[0].names)))
    .map(({ series }) => series);
}

/** @type {(name: string | null) => string} */
function nameText(name) {
  if (!name) {
    return name === null ? "(missing)" : "(empty)";
  }
  return name === name.trim() ? name : `"${name}"`;
}

/** @type {(name: string | null) => Node | string} */
const nameCell = (name) => (name ? nameText(name) : h("span", { class: "quiet" }, nameText(name)));

/** @type {(rows: Row[], view: View, buckets: Buckets | undefined, fileName: string) => HTMLElement} */
function tableOf(rows, view, buckets, fileName) {
  /** @type {Array<{head: any, cell: (row: Row) => unknown, text: (row: Row) => unknown}>} */
  const columns = [];
  if (buckets) {
    columns.push({
      head: { name: "Time", class: "time" },
      cell: ({ time }) => (time === undefined ? nameCell(null) : buckets.label(time)),
      text: ({ time }) => localTime(time ?? -1),
    });
  }
  groupFields(view).forEach((name, i) => {
    columns.push({ head: { name }, cell: (row) => nameCell(row.names[i]), text: (row) => row.names[i] });
  });
  if (view.stats !== "count") {
    titlesOf(view).forEach((title, i) => {
      columns.push({ head: numeric(title), cell: (row) => row.results[i], text: (row) => row.results[i] });
    });
  }
  columns.push({ head: numeric("Records"), cell: (row) => number(row.count), text: (row) => row.count });

  function exportRows() {
    const lines = [columns.map(({ head }) => head.name), ...rows.map((row) => columns.map(({ text }) => text(row)))];
    const csv = lines.map((cells) => `${cells.map((cell) => csvCell(cell?.toString())).join(",")}\n`);
    save(new File(csv, fileName, { type: "text/csv" }));
  }

  const scroller = h("div", { class: "scroller" });
  const more = h("span");
  /** @param {number} shown */
  function showRows(shown) {
    const cells = rows.slice(0, shown).map((row) => columns.map(({ cell }) => cell(row)));
    redraw(
      scroller,
      table(
        columns.map(({ head }) => head),
        cells,
        "figures",
      ),
    );
    const hidden = rows.length - shown;
    redraw(more, hidden > 0 && button(`More rows (${number(hidden)})`, () => showRows(5 * shown)));
  }
  showRows(FIRST_ROWS);
  return h("div", { class: "rows" }, scroller, h("p", {}, more, " ", button("Export these rows as CSV", exportRows)));
}
