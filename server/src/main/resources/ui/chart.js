// @ts-check

/** Draws the results of an aggregation over time, with uPlot. */

import { h, redraw } from "./dom.js";
import { timeLabels, valueLabels } from "./ticks.js";
import uPlot from "./uplot.js";

/**
 * @import {Buckets} from "./buckets.js"
 * @import {Span} from "./view.js"
 *
 * @typedef {object} Line
 * @property {string} name
 * @property {string} color
 * @property {number[]} dash
 * @property {Array<string | undefined>} values an exact decimal for each time. The line is broken where one is missing.
 *
 * @typedef {object} ChartContent
 * @property {string} title
 * @property {Buckets} buckets
 * @property {number[]} times the starts of the buckets
 * @property {Line[]} lines
 * @property {boolean} isCount
 */

const HEIGHT = 200;
const FONT = "12px system-ui, sans-serif";
const PIXELS_PER_DIGIT = 7.5;
const MIN_DRAG_PIXELS = 6;
const WHOLE_STEPS = Array.from({ length: 15 }, (_, power) => [1, 2, 5].map((step) => step * 10 ** power)).flat();

/** A canvas knows no CSS variables. uPlot calls the returned function each time that it draws. */
const themeColor = (/** @type {string} */ name) => () => getComputedStyle(document.body).getPropertyValue(name);

export class Chart {
  #content;
  #plot;
  #closed = new AbortController();
  #tooltip = h("div", { class: "tooltip", hidden: true });

  /**
   * @param {ChartContent} content
   * @param {(span: Span) => void} select called with the buckets over which the user has dragged
   */
  constructor(content, select) {
    this.#content = content;
    const { title, times, lines } = content;
    const canvas = h("div", { class: "plot", role: "img", "aria-label": title });
    const names = lines.map((line) => line.name && h("span", {}, swatch(line), line.name));
    /** @type {HTMLElement} */
    this.element = h("div", { class: "lines" }, canvas, h("div", { class: "names" }, names));

    const values = lines.map((line) => line.values.map((value) => (value === undefined ? null : Number(value))));
    this.#plot = new uPlot(this.#options(), [times, ...values], canvas);
    this.#plot.over.append(this.#tooltip);
    this.#plot.over.addEventListener("pointerdown", (event) => this.#beginDrag(event, select));

    const { signal } = this.#closed;
    const resizes = new ResizeObserver(() => {
      if (canvas.clientWidth) {
        this.#plot.setSize({ width: canvas.clientWidth, height: HEIGHT });
      }
    });
    resizes.observe(canvas);
    signal.addEventListener("abort", () => resizes.disconnect());
    matchMedia("(prefers-color-scheme: dark)").addEventListener("change", () => this.#plot.redraw(), { signal });
  }

  close() {
    this.#closed.abort();
    this.#plot.destroy();
  }

  /** @returns {uPlot.Options} */
  #options() {
    const { buckets, times, lines, isCount } = this.#content;
    const margin = times.length > 1 ? 0 : buckets.ms;
    const axis = {
      font: FONT,
      stroke: themeColor("--soft-ink"),
      grid: { stroke: themeColor("--line"), width: 1 },
      ticks: { show: false },
    };
    return {
      width: 300,
      height: HEIGHT,
      ms: 1,
      padding: [8, 28, 0, 0],
      legend: { show: false },
      cursor: { y: false, drag: { x: false, y: false }, bind: { mousedown: () => null, dblclick: () => null } },
      scales: {
        x: { range: [times[0] - margin, times[times.length - 1] + margin] },
        y: isCount ? { range: (_, __, most) => [0, Math.max(1, most * 1.05)] } : {},
      },
      axes: [
        {
          ...axis,
          size: 40,
          // Ticks that are closer than the buckets would suggest values between them.
          space: (_, __, first, last, width) =>
            Math.max(70, Math.min(width / 3, (width * buckets.ms) / (last - first)) - 1),
          values: (_, ticks, __, ___, step) => timeLabels(ticks, step),
        },
        {
          ...axis,
          space: 24,
          ...(isCount && { incrs: WHOLE_STEPS }),
          size: (_, labels) => 12 + PIXELS_PER_DIGIT * Math.max(2, ...(labels ?? []).map((label) => label.length)),
          values: (_, ticks, __, ___, step) => valueLabels(ticks, step),
        },
      ],
      series: [{}, ...lines.map(seriesOf)],
      hooks: { setCursor: [() => this.#showTooltip()] },
    };
  }

  #showTooltip() {
    const { buckets, times, lines } = this.#content;
    const { idx: index, left = 0 } = this.#plot.cursor;
    this.#tooltip.hidden = typeof index !== "number";
    if (typeof index !== "number") {
      return;
    }
    const rows = lines
      .filter((line) => line.values[index] !== undefined)
      .sort((one, other) => Number(other.values[index]) - Number(one.values[index]))
      .map((line) => h("div", {}, swatch(line), h("span", {}, line.name), h("b", {}, line.values[index])));
    redraw(this.#tooltip, h("div", { class: "quiet" }, buckets.label(times[index])), rows.length ? rows : "No value");
    const room = this.#plot.over.clientWidth - this.#tooltip.offsetWidth;
    const beside = left + 12 <= room ? left + 12 : left - 12 - this.#tooltip.offsetWidth;
    this.#tooltip.style.left = `${Math.max(Math.min(0, room), beside)}px`;
  }

  /**
   * uPlot's own selection takes only a mouse. Pointer events also come from a finger.
   *
   * @type {(event: PointerEvent, select: (span: Span) => void) => void}
   */
  #beginDrag(event, select) {
    if (event.button !== 0) {
      return;
    }
    const box = this.#plot.over.getBoundingClientRect();
    /** @type {(now: PointerEvent) => number[]} */
    const ends = (now) =>
      [event, now].map(({ clientX }) => Math.max(0, Math.min(box.width, clientX - box.left))).sort((a, b) => a - b);
    /** @type {(ends: number[]) => void} */
    const mark = ([left, right]) =>
      this.#plot.setSelect({ left, width: right - left, top: 0, height: box.height }, false);
    // A finger cannot hover, so a tap shows the values.
    this.#plot.setCursor({ left: event.clientX - box.left, top: event.clientY - box.top });
    const drag = new AbortController();
    const signal = AbortSignal.any([drag.signal, this.#closed.signal]);
    const finish = () => {
      drag.abort();
      mark([0, 0]);
    };
    addEventListener("pointermove", (now) => mark(ends(now)), { signal });
    addEventListener("pointercancel", finish, { signal });
    addEventListener(
      "pointerup",
      (now) => {
        finish();
        const [left, right] = ends(now);
        if (right - left >= MIN_DRAG_PIXELS) {
          select({ from: this.#bucketAt(left), to: this.#content.buckets.shift(this.#bucketAt(right), 1) });
        }
      },
      { signal },
    );
  }

  /**
   * Returns the start of the bucket that is nearest to a position, also if that bucket is empty.
   *
   * @param {number} left
   */
  #bucketAt(left) {
    const { buckets, times } = this.#content;
    const nearest = times[this.#plot.posToIdx(left)];
    return buckets.shift(nearest, Math.round((this.#plot.posToVal(left, "x") - nearest) / buckets.ms));
  }
}

/** @type {(line: Line) => uPlot.Series} */
function seriesOf({ color, dash, values }) {
  // A value without a neighbor has no line, so it needs a dot.
  const isolated = [...values.keys()].filter(
    (i) => values[i] !== undefined && values[i - 1] === undefined && values[i + 1] === undefined,
  );
  return { stroke: color, dash, width: 1.75, points: { show: false, size: 5, fill: color, filter: () => isolated } };
}

/** @type {(line: Line) => HTMLElement} */
function swatch({ color, dash }) {
  const element = h("i");
  element.style.color = color;
  if (dash.length) {
    element.style.borderTopStyle = dash[0] > 3 ? "dashed" : "dotted";
  }
  return element;
}
