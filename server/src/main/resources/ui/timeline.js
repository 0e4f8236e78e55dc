import { patiently } from './api.js';
import { extrasButton, h, redraw } from './dom.js';
import { count, counted, day, dayAndMinute, moment, month, number, offsetNearChange, span, startOf, toInput, year } from './format.js';
import { leftTo } from './remainder.js';
import { isSearch, notCompared } from './search.js';
import { TimeFields } from './timefields.js';
import { Count, divide, extent, maxBars } from './times.js';
import { barsKey, hasTime, selectionKey } from './view.js';

const MIN_SPAN_MS = 20;
const RECENT_MS = 15 * 60_000;
const PIXELS_PER_LETTER = 7.5;

/** After this many requests for the matches of a search, the user decides whether the count goes on. */
const MAX_STEPS = 20;

/** Bar chart of the number of records over time, or of the matches of a search. The user selects a span of time with pointer or keyboard. */
export class Timeline {
  /** End the requests for the times of all records, those for the bars, and those for the selection. */
  #loading = new AbortController();
  #counting = new AbortController();
  #countingSelection = new AbortController();

  /** What each of these three was asked for. */
  #asked = {};

  /** @param search shows a value that the count could not compare, and asks for the decimal mark */
  constructor(topic, go, search) {
    this.search = search;
    this.topic = topic;
    this.go = go;
    this.view = {};
    this.focused = 0;
    this.anchor = undefined;
    this.bars = h('div', {
      class: 'bars',
      role: 'group',
      'aria-label': 'Records over time. Use the arrow keys to move, and Enter to select.',
      pointerdown: (event) => this.#beginDrag(event),
      keydown: (event) => this.#key(event),
      dblclick: () => this.zoomIn(),
    });
    this.axis = h('div', { class: 'axis', 'aria-hidden': 'true' });
    this.scale = h('div', { class: 'scale', 'aria-hidden': 'true' });
    this.legendText = h('span');
    this.left = h('span');
    this.further = h('button', { type: 'button', class: 'quiet-button', click: () => (this.counted ? this.#countOn(MAX_STEPS) : go({})) }, 'Continue counting');
    // The legend comes and goes, so its place is below the tabs.
    this.legend = h('p', { class: 'caption legend', hidden: true }, this.legendText, ' ', this.left, this.further);
    this.caption = h('p', { class: 'caption', role: 'status' });
    this.fields = new TimeFields(go, (problem) => redraw(this.caption, h('span', { class: 'problem' }, problem)));
    const button = (label, title, action, symbol) =>
      h('button', { type: 'button', class: 'quiet-button', title, 'data-symbol': symbol, click: action }, label);
    this.zoomInButton = button('Zoom in', 'Zoom in: show only the selected time range', () => this.zoomIn(), '+');
    this.zoomOutButton = button('Zoom out', 'Zoom out: show a longer time range', () => this.zoomOut(), '−');
    this.clearButton = button('All times', 'Clear the time range and the zoom', () => go({ from: undefined, to: undefined, zoom: undefined }));
    this.chart = h('div', { class: 'chart' }, this.scale, this.bars, this.axis);
    this.element = h('section', { class: 'timeline card', 'aria-label': 'Timeline' },
      h('div', { class: 'heading' }, this.caption, extrasButton('Times'),
        h('div', { class: 'toolbar extra' }, this.fields.elements, this.zoomInButton, this.zoomOutButton,
          button('Last 15 minutes', 'Select the last 15 minutes', () => this.#showRecent()), this.clearButton)),
      this.chart);
    new ResizeObserver(() => this.buckets && this.#drawAxis()).observe(this.bars);
  }

  prepare(view) {
    this.#loading.abort();
    if (barsKey(view) !== barsKey(this.view)) {
      this.#forgetBars();
    }
    if (selectionKey(view) !== selectionKey(this.view)) {
      this.#forgetSelection();
    }
    this.view = view;
    this.fields.show(view);
    this.#mark();
  }

  async load({ view, filter, stamp, ends, reading }) {
    const { signal } = this.#loading = new AbortController();
    if (reading.refusal) {
      this.#withoutBars('The query is invalid, so nothing is counted.');
      return;
    }
    try {
      // The bars of a large search take many requests. They stay while the caption has its own count.
      if (stamp !== this.#asked.stampOfBars && !(this.counted?.steps > 1 && hasTime(view))) {
        this.#forgetBars();
        this.#asked.stampOfBars = stamp;
      }
      if (stamp !== this.#asked.stamp) {
        this.#forgetSelection();
        const whole = await patiently(() => extent(this.topic, signal), signal, (text) => this.#interrupted(text));
        signal.throwIfAborted();
        this.whole = whole;
        this.#asked.stamp = stamp;
      }
    } catch (error) {
      if (!signal.aborted) {
        this.#withoutBars('');
        this.#failed(error);
      }
      return;
    }
    if (!this.whole) {
      this.#withoutBars('No records.');
      return;
    }
    this.element.hidden = false;
    await Promise.all([this.#countBars(filter, ends.committed), this.#countSelection(view, filter, ends.committed)]);
  }

  close() {
    [this.#loading, this.#counting, this.#countingSelection].forEach((requests) => requests.abort());
  }

  /** The old bars stay until the new ones are ready, but the caption does not use them. */
  #forgetBars() {
    this.#counting.abort();
    this.#asked.bars = undefined;
    this.counted = undefined;
    this.isCounted = false;
    this.#mark();
  }

  #forgetSelection() {
    this.#countingSelection.abort();
    this.#asked.selection = undefined;
    this.selected = undefined;
    this.#mark();
  }

  #withoutBars(caption) {
    this.#forgetBars();
    this.#forgetSelection();
    this.#eraseBars();
    this.legend.hidden = true;
    this.caption.textContent = caption;
  }

  #eraseBars() {
    this.buckets = undefined;
    [this.bars, this.scale, this.axis, this.caption].forEach((part) => part.replaceChildren());
  }

  #interrupted(text) {
    this.legend.hidden = false;
    this.legendText.textContent = `Counting was interrupted. ${text}`;
  }

  #failed(error) {
    this.search.failed(error, 'timeline');
    this.legend.hidden = false;
    this.legendText.textContent = `Counting failed. ${error.message}`;
    this.further.hidden = error.status === 400;
  }

  #showRecent() {
    const to = Math.ceil(Date.now() / 1_000) * 1_000;
    return this.go({ from: to - RECENT_MS, to, zoom: { from: to - RECENT_MS, to } });
  }

  /** Returns the time that the bars cover. As in a selection, `to` is left out. */
  #covered() {
    return this.view.zoom ?? { from: this.whole.from, to: this.whole.to + 1 };
  }

  async #countBars(filter, ends) {
    const wanted = JSON.stringify(filter);
    if (wanted === this.#asked.bars) {
      return;
    }
    this.#forgetBars();
    this.#asked.bars = wanted;
    if (!this.buckets) {
      this.caption.textContent &&= 'Counting…';
    }
    this.#counting = new AbortController();
    const { from, to } = this.#covered();
    this.counted = new Count(this.topic, divide(from, Math.max(to - 1, from + MIN_SPAN_MS), maxBars(this.element.clientWidth || 900)), { ...filter, end_offsets: ends }, {
      waiting: (text) => this.#interrupted(text),
      estimated: () => this.#showRemainder(),
    });
    this.#showRemainder();
    await this.#countOn(isSearch(filter) ? MAX_STEPS : 1);
  }

  #showRemainder() {
    this.left.textContent = leftTo('count', this.counted?.bytesLeft);
  }

  /** Draws the bars after each step of their count. Returns after the first, so that nothing waits for the others. */
  async #countOn(steps) {
    const { counted: bars } = this;
    const { signal } = this.#counting;
    this.further.hidden = true;
    try {
      await bars.step(signal);
      signal.throwIfAborted();
    } catch (error) {
      if (!signal.aborted) {
        this.#failed(error);
        this.#asked.bars = undefined;
        if (!this.isCounted) {
          this.#eraseBars(); // they are those of the count before
        }
      }
      return;
    }
    const goesOn = !bars.isComplete && steps > 1;
    this.isCounted = true;
    this.times = bars.times;
    this.unit = bars.unit;
    this.uncompared = bars.uncompared;
    this.buckets = bars.buckets;
    this.showsMatches = isSearch(bars.query);
    this.isExact = this.buckets.every((bucket) => bucket.at_least === bucket.at_most);
    this.legend.hidden = this.isExact;
    this.legendText.textContent = `Hatched bars: records that may ${this.showsMatches ? 'match' : 'be in them'}. `
      + (goesOn ? 'Counting…' : 'The server has not read all of them.');
    this.further.hidden = goesOn || bars.isComplete;
    this.#showRemainder();
    this.#draw();
    if (goesOn) {
      this.#countOn(steps - 1);
    }
  }

  #draw() {
    // Records that are not searched yet are usually far more than the matches, which they would make too small to see.
    const top = roundTop(Math.max(...this.buckets.map((bucket) => (this.showsMatches ? bucket.at_least : bucket.at_most))));
    this.scale.replaceChildren(...[top, top / 2, 0].map((value) => h('span', {}, number(value))));
    this.focused = Math.min(this.focused, this.buckets.length - 1);
    const part = (kind, records) => {
      const element = h('i', { class: kind });
      element.style.height = `max(2px, ${(records / top) * 100}%)`;
      return records > 0 && element;
    };
    const hadFocus = this.bars.contains(document.activeElement);
    this.bars.replaceChildren(...this.buckets.map((bucket, i) => {
      const label = `${span(bucket.from, bucket.to)}: ${counted(bucket, this.#noun())}`;
      return h('button', {
        type: 'button', title: label, 'aria-label': label, tabindex: i === this.focused ? 0 : -1, 'data-from': bucket.from,
        click: (event) => event.detail === 0 && this.go(this.#spanOf(i)),
      }, part('possible', Math.min(bucket.at_most, top) - bucket.at_least), part('certain', bucket.at_least));
    }));
    if (hadFocus) {
      this.#focus(this.focused);
    }
    this.#drawAxis();
    this.#mark();
  }

  #noun() {
    return this.showsMatches ? 'matching record' : 'record';
  }

  /** Names each bar if there is room. Otherwise a label stands at the start of every few bars. */
  #drawAxis() {
    const clock = this.times.at(-1) - this.times[0] > 86_400_000 ? dayAndMinute : (time) => / ([\d:.]+)/.exec(toInput(time))[1];
    const { unit } = this;
    const name = { year, month, week: day, day }[unit] ?? ((time) => clock(time) + offsetNearChange(time));
    const labels = this.times.slice(0, -1).map((time) => name(time));
    const width = (Math.max(...labels.map((label) => label.length)) + 1) * PIXELS_PER_LETTER;
    const needed = Math.min(labels.length, Math.ceil((width * labels.length) / (this.bars.clientWidth || 900)));
    const every = (unit === 'year' ? [1, 2, 5, 10] : [1, 2, 3, 6, 12]).find((round) => round >= needed) ?? needed;
    this.axis.classList.toggle('each', Boolean(unit) && every === 1);
    this.axis.replaceChildren(...labels.filter((_, i) => i % every === 0).map((label, i) => {
      const bars = Math.min(every, labels.length - i * every);
      const element = h('span', {}, bars >= needed && label);
      element.style.flexGrow = bars;
      return element;
    }));
  }

  /** Shows which time is selected, or is being selected with the pointer. */
  #mark(selection = this.view) {
    const { from = -Infinity, to = Infinity } = selection;
    this.chart.classList.toggle('stale', !this.isCounted);
    this.zoomInButton.disabled = !this.buckets || !hasTime(selection) || to - from <= MIN_SPAN_MS;
    this.zoomOutButton.disabled = !this.view.zoom;
    this.clearButton.disabled = !hasTime(selection) && !this.view.zoom;
    if (!this.buckets) {
      return;
    }
    [...this.bars.children].forEach((bar, i) => bar.setAttribute('aria-pressed', hasTime(selection) && this.times[i] < to && this.times[i + 1] > from));
    this.bars.classList.toggle('has-selection', hasTime(selection));
    const [caption, uncompared] = selection === this.view ? this.#describe() : [span(from, to)];
    redraw(this.caption, caption);
    this.search.showExample('timeline', uncompared?.example);
  }

  /** Returns the caption, which describes the records of the table, and what their count could not compare. */
  #describe() {
    const { view, selected } = this;
    const leftOut = ({ uncompared, isHeldBack } = {}) =>
      h('span', { class: 'problem' }, notCompared(uncompared), Boolean(isHeldBack) && ' (excluding records that an open transaction holds back)');
    if (view.live) {
      return ['Showing records as they arrive. The bars count only earlier records.'];
    }
    if (view.offset !== undefined) {
      return [`Partition ${view.partition} from offset ${number(view.offset)} on. The bars count the whole partition.`];
    }
    const inPartition = view.partition !== undefined && ` in partition ${view.partition}`;
    if (hasOwnCount(view)) {
      return [[nameOf(view), selected && `: ${counted(selected.bucket, selected.noun)}`, inPartition, leftOut(selected)], selected?.uncompared];
    }
    if (!this.isCounted) {
      return ['Counting…'];
    }
    // A record that may be in several bars is in the upper bound of each. So those bounds have no useful sum.
    const certain = this.buckets.reduce((sum, bucket) => sum + bucket.at_least, 0);
    return [[this.isExact ? '' : 'At least ', count(certain, this.#noun()), inPartition, leftOut(this.counted), `, ${this.#shownSpan()}.`,
      !this.uncompared && ' Select a time range to see its records.'], this.uncompared];
  }

  /** Returns the time from the first to the last bar, without parts that lie outside all records. */
  #shownSpan() {
    const [from, to] = [Math.max(this.times[0], this.whole.from), Math.min(this.times.at(-1), this.whole.to + 1)];
    // If the first and the last record are from midnight, the records probably have only dates.
    const hasDates = [from, to - 1].every((time) => startOf('day', time) === time);
    return from < to ? span(from, hasDates ? startOf('day', to, 1) : to) : span(this.times[0], this.times.at(-1));
  }

  /** A selection need not begin and end where bars do, so it has its own count. */
  async #countSelection(view, filter, ends) {
    const wanted = JSON.stringify(filter);
    if (wanted === this.#asked.selection || !hasOwnCount(view)) {
      return;
    }
    this.#forgetSelection();
    this.#asked.selection = wanted;
    const { signal } = this.#countingSelection = new AbortController();
    const between = new Count(this.topic, { times: [view.from, view.to] }, { ...filter, end_offsets: ends }, { waiting: () => {} });
    const countOn = (steps) => between.step(signal).then(() => {
      if (!signal.aborted) {
        const bucket = between.buckets[0] ?? { at_least: 0, at_most: 0 };
        this.selected = { bucket, noun: isSearch(filter) ? 'matching record' : 'record', uncompared: between.uncompared, isHeldBack: between.isHeldBack };
        this.#mark();
        if (steps > 1 && !between.isComplete) {
          countOn(steps - 1);
        }
      }
    }, () => signal.aborted || (this.#asked.selection = undefined)); // without its count, the caption shows only the times
    await countOn(isSearch(filter) ? MAX_STEPS : 1);
  }

  /** Returns the time of a bar, together with that of another span. */
  #spanOf(bar, other = { from: Infinity, to: -Infinity }) {
    return { from: Math.min(this.times[bar], other.from), to: Math.max(this.times[bar + 1], other.to) };
  }

  async zoomIn() {
    if (!this.zoomInButton.disabled) {
      const { from = Math.min(this.whole.from, this.view.to - 1), to = Math.max(this.whole.to, from) + 1 } = this.view;
      await this.go({ zoom: { from, to } });
    }
  }

  async zoomOut() {
    const { from, to } = this.view.zoom ?? {};
    const whole = this.whole ?? { from, to };
    const wider = { from: Math.min(from, Math.max(whole.from, 2 * from - to)), to: Math.max(to, Math.min(whole.to + 1, 2 * to - from)) };
    await this.go({ zoom: wider.from > whole.from || wider.to <= whole.to ? wider : undefined });
  }

  #barAt(x) {
    const box = this.bars.getBoundingClientRect();
    const place = Math.floor(((x - box.left) / box.width) * this.buckets.length);
    return Math.max(0, Math.min(this.buckets.length - 1, place));
  }

  #beginDrag(event) {
    if (event.button !== 0 || !this.buckets) {
      return;
    }
    const first = this.#spanOf(this.#barAt(event.clientX));
    const dragged = ({ clientX }) => (this.buckets ? this.#spanOf(this.#barAt(clientX), first) : first);
    const drag = new AbortController();
    const end = (action) => (last) => {
      drag.abort();
      action(last);
    };
    addEventListener('pointermove', (moved) => this.#mark(dragged(moved)), { signal: drag.signal });
    addEventListener('pointerup', end((last) => this.go(dragged(last))), { signal: drag.signal });
    addEventListener('pointercancel', end(() => this.#mark()), { signal: drag.signal });
    this.#mark(first);
  }

  #key(event) {
    const steps = { ArrowLeft: -1, ArrowRight: 1, Home: -Infinity, End: Infinity };
    if (event.key in steps) {
      event.preventDefault();
      const before = this.focused;
      this.#focus(this.#nextBar(steps[event.key]));
      if (event.shiftKey) {
        this.anchor ??= this.#spanOf(before);
        this.go(this.#spanOf(this.focused, this.anchor));
      } else {
        this.anchor = undefined;
      }
    } else if (event.key === '+') {
      this.zoomIn();
    } else if (event.key === '-') {
      this.zoomOut();
    } else if (event.key === 'Escape') {
      this.go({ from: undefined, to: undefined });
    }
  }

  /** Returns the next bar in this direction that has records. Home and End go to the first and last bar. */
  #nextBar(step) {
    if (!Number.isFinite(step)) {
      return step < 0 ? 0 : this.buckets.length - 1;
    }
    let place = this.focused + step;
    while (this.buckets[place]?.at_most === 0) {
      place += step;
    }
    return place in this.buckets ? place : this.focused;
  }

  #focus(place) {
    this.bars.children[this.focused].tabIndex = -1;
    this.focused = place;
    this.bars.children[place].tabIndex = 0;
    this.bars.children[place].focus();
  }
}

/** Without a selected time and a zoom, the bars add up to the records of the table. */
const hasOwnCount = (view) => hasTime(view) || (view.zoom && !view.live && view.offset === undefined);

function nameOf({ from, to }) {
  if (from === undefined) {
    return to === undefined ? 'All times' : `Before ${moment(to)}${offsetNearChange(to)}`;
  }
  return to === undefined ? `From ${moment(from)}${offsetNearChange(from)} on` : span(from, to);
}

/** Returns the top of the y axis: a round, even number that is not below the highest bar. */
function roundTop(highest) {
  const unit = 10 ** Math.floor(Math.log10(Math.max(1, highest)));
  return [10, 12, 16, 20, 30, 40, 60, 80, 100].map((tenths) => (tenths * unit) / 10).find((top) => top >= highest && top % 2 === 0);
}
