// @ts-check

/** Draws numbers over time as lines. */

import { h } from './dom.js';

/** @typedef {{name: Node | string, points: Array<[time: number, value: number]>}} Line its points are sorted by time */

const SHORT = new Intl.NumberFormat(undefined, { notation: 'compact', maximumSignificantDigits: 4 });

/** @type {(tag: string, attributes: Record<string, string>, ...children: Element[]) => Element} */
function svg(tag, attributes, ...children) {
  const element = document.createElementNS('http://www.w3.org/2000/svg', tag);
  Object.entries(attributes).forEach(([name, value]) => element.setAttribute(name, value));
  element.append(...children);
  return element;
}

/**
 * A line is broken where a unit has no number, so that it claims nothing about that time.
 *
 * @param {Line[]} lines
 * @param {{unitMs: number, label: (time: number) => string, title: string}} axes
 */
export function chartOf(lines, { unitMs, label, title }) {
  const all = lines.flatMap(({ points }) => points);
  const [[first, last], [least, most]] = [0, 1].map((i) => [Math.min, Math.max].map((pick) =>
    all.reduce((best, point) => pick(best, point[i]), all[0][i])));
  /** @type {(value: number, from: number, to: number) => number} */
  const percent = (value, from, to) => (to > from ? 100 * (value - from) / (to - from) : 50);
  const shapes = lines.map(({ points }, i) => {
    const places = points.map(([time, value]) => `${percent(time, first, last).toFixed(2)} ${(100 - percent(value, least, most)).toFixed(2)}`);
    const isJoined = points.map(([time], n) => n > 0 && time - points[n - 1][0] < 1.5 * unitMs);
    return svg('g', { class: `line-${i}` },
      svg('path', { d: places.map((place, n) => (isJoined[n] ? 'L' : 'M') + place).join('') }),
      svg('path', { class: 'dots', d: places.filter((_, n) => !isJoined[n] && !isJoined[n + 1]).map((place) => `M${place}h0`).join('') }));
  });
  return h('div', { class: 'chart lines' },
    h('div', { class: 'scale' }, [most, (most + least) / 2, least].map((value, i) => h('span', {}, (most > least || i === 1) && SHORT.format(value)))),
    svg('svg', { viewBox: '0 0 100 100', preserveAspectRatio: 'none', role: 'img', 'aria-label': title }, ...shapes),
    h('div', { class: 'ends' }, [...new Set([first, last])].map((time) => h('span', {}, label(time)))),
    h('div', { class: 'names' }, lines.map(({ name }, i) => name && h('span', {}, h('i', { class: `line-${i}` }), name))));
}
