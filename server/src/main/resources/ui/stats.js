// @ts-check

/** The panel that adds up the records of the present search. It reads one chain of pages, and claims no total before the last. */

import { nameOf, namesIn, pathOf, quoted } from './conditions.js';
import { csvCell, localTime } from './csv.js';
import { button, h, numeric, options, redraw, table, textInput } from './dom.js';
import { save } from './export.js';
import { count, day, moment, month, number, offsetNearChange, year, ZONE } from './format.js';
import { didYouMean } from './hints.js';
import { chartOf } from './lines.js';
import { rangePages } from './reader.js';
import { sample } from './sample.js';
import { addUncompared, MARKS } from './search.js';
import { resultOf, resultsFor, RowMerge } from './totals.js';

/**
 * @import {Part, Scene} from './scene.js'
 * @import {Group} from './totals.js'
 * @import {Go, View} from './view.js'
 */

const MAX_GROUPS = 100_000;
const MAX_ENTRIES = 10 * MAX_GROUPS;
const ROWS = 20;
const LINES = 6;

/** After this many requests, the user decides whether the question goes on. */
const MAX_REQUESTS = 5;

/** @type {Record<string, string>} */
const RESULTS = {
  count: 'Count', sum: 'Sum of', avg: 'Average of', min: 'Minimum of', max: 'Maximum of', last: 'Last value of',
  p50: 'Median of', p90: 'p90 of', p95: 'p95 of', p99: 'p99 of', distinct: 'Distinct values of',
};

/** @type {(time: number) => string} */
const clock = (time) => moment(time) + offsetNearChange(time);

/** @type {Record<string, {unitMs: number, label: (time: number) => string}>} */
const UNITS = {
  '10s': { unitMs: 1e4, label: clock },
  minute: { unitMs: 6e4, label: clock },
  '5m': { unitMs: 3e5, label: clock },
  '15m': { unitMs: 9e5, label: clock },
  hour: { unitMs: 36e5, label: clock },
  day: { unitMs: 864e5, label: day },
  week: { unitMs: 7 * 864e5, label: day },
  month: { unitMs: 31 * 864e5, label: month },
  year: { unitMs: 366 * 864e5, label: year },
};

/** @type {(view: View) => string} */
const titleOf = ({ stats = 'count', of }) => (stats === 'count' ? 'Records' : `${RESULTS[stats]} ${of}`);

/** @type {(view: View) => string[]} */
const groupFields = (view) => namesIn(view.group_by ?? '');

/** @type {(name: string | null) => Node | string} */
const shownName = (name) => (name ? (name === name.trim() ? name : `"${name}"`) : h('span', { class: 'quiet' }, name === null ? '(missing)' : '(empty)'));

/** @type {(topic: string, go: Go) => Part & {element: HTMLElement, button: HTMLElement}} */
export function statsPanel(topic, go) {
  /** @type {(name: keyof View, label: string) => object} */
  const sets = (name, label) => ({ 'aria-label': label, change: (/** @type {any} */ { target }) => go({ [name]: target.value.trim() || undefined }) });
  const units = Object.fromEntries(Object.keys(UNITS).map((unit) => [unit, `By ${unit}`]));
  const controls = {
    stats: h('select', sets('stats', 'Result'), options(RESULTS)),
    of: textInput({ ...sets('of', 'Field'), placeholder: 'Field', list: 'stats-fields' }),
    group_by: textInput({ ...sets('group_by', 'Group by'), placeholder: 'Fields, with commas', list: 'stats-fields' }),
    by: h('select', sets('by', 'Unit of time'), options({ '': 'Whole time', ...units })),
    decimal_mark: h('select', sets('decimal_mark', 'Decimal mark of the sums'), options(MARKS)),
  };
  const [fields, status, answer] = [h('datalist', { id: 'stats-fields' }), h('p', { class: 'caption', 'aria-live': 'polite' }), h('div')];
  const element = h('section', { class: 'stats', 'aria-label': 'Add up' },
    h('div', { class: 'toolbar' }, h('div', {}, controls.stats, controls.of), h('div', {}, 'for each', controls.group_by), controls.by, controls.decimal_mark, fields),
    status, answer);
  const toggle = button('Add up', () => go(element.hidden ? { stats: 'count' } : { stats: undefined, of: undefined, group_by: undefined, by: undefined }), undefined);
  let asking = new AbortController();
  /** @type {View} */
  let chosen = {};
  let loaded = '';

  /** @type {(problem: unknown, ...more: unknown[]) => void} */
  function say(problem, ...more) {
    status.classList.toggle('problem', Boolean(problem));
    redraw(status, problem, more);
  }

  /** @type {(scene: Scene, signal: AbortSignal) => Promise<void>} */
  async function ask({ view, range }, signal) {
    const { stats = 'count', of = '', by } = view;
    const query = { by, zone: by && ZONE, group_by: groupFields(view), results: resultsFor(stats, of) };
    const merge = new RowMerge(query);
    let [requests, missing, withoutNumber, isHeldBack] = [0, 0, 0, false];
    let uncompared;
    for await (const page of rangePages(topic, { ...range, isolation_level: 'read_committed', decimal_mark: view.decimal_mark, stats: query }, signal, undefined)) {
      signal.throwIfAborted();
      merge.add(page.rows);
      if (merge.entries > MAX_ENTRIES) {
        throw new Error(`There are more than ${number(MAX_ENTRIES)} different values. Choose fewer records, or round percentiles with tidemark stats --digits 3.`);
      }
      if (merge.groups.size > MAX_GROUPS) {
        throw new Error(`There are more than ${number(MAX_GROUPS)} groups. Choose a larger unit of time, another field or fewer records.`);
      }
      uncompared = addUncompared(uncompared, page.uncompared);
      missing += [...page.lost ?? [], ...page.too_large ?? []].reduce((sum, each) => sum + each.to_offset - each.from_offset, 0);
      isHeldBack ||= page.held_back?.some((/** @type {any} */ held) => held.may_be_in_range);
      const all = [...merge.groups.values()];
      const records = all.reduce((sum, group) => sum + group.count, 0);
      withoutNumber += Object.values(page.without_number)[0] ?? 0;
      const counted = `${count(records, 'committed record')} in ${count(all.length, 'group')}`;
      const problems = [
        page.next_page_token && `Incomplete: ${counted} so far. `,
        missing > 0 && `Incomplete: ${count(missing, 'offset')} left out, as deleted meanwhile, too large or not decodable. `,
        isHeldBack && 'An open transaction holds back later records. ',
        uncompared?.example.expected === 'fields'
          && `${count(uncompared.count, 'record')} with a text that could not be parsed, such as ${quoted(uncompared.example.value)}. Give its format under "More". `,
        uncompared && uncompared.example.expected !== 'fields' && `${count(uncompared.count, 'record')} with a value that could not be added or compared, such as ${quoted(uncompared.example.value)} in ${nameOf(uncompared.example.field)}. `
          + 'To see such values, group by that field, or choose its last value. ',
        withoutNumber > 0 && withoutNumber < records && `${number(withoutNumber)} of ${number(records)} records ${withoutNumber === 1 ? 'has' : 'have'} no number in ${of}. `,
      ].filter(Boolean).join('');
      const hints = page.next_page_token || !records ? '' : await emptyFields(all, view, () => sample(topic, { from: range.from, to: range.to, partition: range.partition, parse: view.parse }, signal));
      signal.throwIfAborted();
      say(problems + hints, !page.next_page_token && h('span', { class: 'quiet' }, `${counted}.`));
      const isWhole = !page.next_page_token && !missing && !isHeldBack;
      redraw(answer, all.length > 0 && answerOf(all, view, `${topic}-stats${isWhole ? '' : '-incomplete'}.csv`));
      if (page.next_page_token && ++requests % MAX_REQUESTS === 0) {
        await new Promise((resolve) => {
          status.append('The command tidemark stats is much faster. ', button('Add up further', resolve, undefined));
        });
        say(problems);
      }
    }
  }

  return {
    element,
    button: toggle,
    prepare(view) {
      element.hidden = !view.stats;
      toggle.ariaPressed = String(!element.hidden);
      for (const [name, control] of /** @type {Array<[keyof View, any]>} */ (Object.entries(controls))) {
        // The user may have typed more than the view has yet.
        control.value = view[name] === chosen[name] ? control.value : view[name] ?? '';
      }
      controls.of.hidden = view.stats === 'count';
      chosen = view;
    },
    async load(scene) {
      const { view, range, stamp, reading } = scene;
      const obstacle = reading.refusal ? 'Correct the search first.'
        : view.live || view.offset !== undefined ? 'To add up records, leave the live view or the offset.'
          : view.stats !== 'count' && !view.of && 'Choose a field.';
      const wanted = JSON.stringify([range, stamp, obstacle, Object.keys(controls).map((name) => view[/** @type {keyof View} */ (name)])]);
      if (wanted === loaded) {
        return;
      }
      loaded = wanted;
      asking.abort();
      const { signal } = (asking = new AbortController());
      controls.decimal_mark.hidden = !view.decimal_mark;
      redraw(answer);
      say(undefined, obstacle || 'Adding up…');
      if (view.stats && !fields.childElementCount) {
        sample(topic, { parse: view.parse }, signal).then((found) => redraw(fields, [...found.fields.keys()].map((path) => h('option', { value: nameOf(path) }))), () => {});
      }
      if (view.stats && !obstacle) {
        ask(scene, signal).catch((error) => {
          if (!signal.aborted) {
            loaded = '';
            controls.decimal_mark.hidden &&= error.errorName !== 'DECIMAL_MARK_NEEDED';
            redraw(answer);
            say(error.message);
          }
        });
      }
    },
    close: () => asking.abort(),
  };
}

/**
 * Names the fields that no group has.
 *
 * @type {(groups: Group[], view: View, look: () => ReturnType<typeof sample>) => Promise<string>}
 */
async function emptyFields(groups, view, look) {
  const { stats = 'count', of = '' } = view;
  const empty = [...groupFields(view).filter((_, i) => groups.every(({ names }) => names[i] === null)),
    ...groups.every((group) => resultOf(group, stats, of) === (stats === 'distinct' ? '0' : undefined)) ? [of] : []];
  // Without a sample, the answer is still right.
  const found = empty.length ? await look().catch(() => undefined) : undefined;
  return empty.map((name) => `No group has a value for the field ${name}.${found ? didYouMean(pathOf(name), found.fields) : ''} `).join('');
}

/**
 * Returns the lines and the table. The rows go by time, and then from the largest result down.
 *
 * @type {(groups: Group[], view: View, fileName: string) => unknown[]}
 */
function answerOf(groups, view, fileName) {
  const { stats = 'count', of = '', group_by: groupBy, by } = view;
  const unit = by ? UNITS[by] : undefined;
  const rows = groups.map((group) => {
    const text = resultOf(group, stats, of);
    return { ...group, text, value: /^-?\d+(\.\d+)?(e[-+]?\d+)?$/i.test(text ?? '') ? Number(text) : NaN };
  }).sort((a, b) => (a.time ?? -1) - (b.time ?? -1) || Number(isNaN(a.value)) - Number(isNaN(b.value)) || b.value - a.value
    || String(a.names).localeCompare(String(b.names)));

  /** @type {Map<string, {names: Group['names'], size: number, points: Array<[number, number]>}>} */
  const lines = new Map();
  for (const { time, names, count: size, value } of rows) {
    if (time !== undefined && Number.isFinite(value)) {
      const line = lines.get(JSON.stringify(names)) ?? { names, size: 0, points: [] };
      lines.set(JSON.stringify(names), line);
      line.size += size;
      line.points.push([time, value]);
    }
  }
  const largest = [...lines.values()].sort((a, b) => b.size - a.size).slice(0, LINES);

  const columns = [unit && 'Time', ...groupFields(view), stats !== 'count' && numeric(titleOf(view)), numeric('Records')];
  const csv = () => [['Time', ...groupFields(view), titleOf(view), 'Records'],
    ...rows.map((row) => [localTime(row.time ?? -1), ...row.names, row.text, row.count])]
    .map((cells) => `${cells.filter((_, i) => columns[i]).map((cell) => csvCell(String(cell ?? ''))).join(',')}\n`);
  const list = h('div');
  /** @type {(shown: number) => void} */
  const show = (shown) => redraw(list,
    h('div', { class: 'scroller' }, table(columns.filter(Boolean), rows.slice(0, shown).map((row) =>
      [row.time === undefined ? shownName(null) : unit?.label(row.time), ...row.names.map(shownName), row.text, number(row.count)].filter((_, i) => columns[i])), 'figures')),
    h('p', {}, rows.length > shown && button(`More rows (${number(rows.length - shown)})`, () => show(5 * shown), undefined), ' ',
      button('Export these rows as CSV', () => save(new File(csv(), fileName, { type: 'text/csv' })), undefined)));
  show(ROWS);
  return [
    unit && lines.size > 0 && chartOf(largest.map(({ names, points }) => ({ name: groupBy ? h('span', {}, names.map((name, i) => [i ? ', ' : '', shownName(name)])) : '', points })), { ...unit, title: `${titleOf(view)} by ${by}` }),
    lines.size > LINES && h('p', { class: 'caption' }, `The lines show the ${LINES} of ${number(lines.size)} values of ${groupBy} that have the most records.`),
    list,
  ];
}
