import { extrasButton, h, redraw, textInput } from './dom.js';
import {
  count, counted, day, dayAndMinute, fromInput, isDay, month, number, offsetNearChange, span, startOf, TIME_EXAMPLES, toInput, year, ZONE,
} from './format.js';
import { leftTo } from './remainder.js';
import { isSearch, notCompared } from './search.js';
import { Count, divide, extent, maxBars, withinApi } from './times.js';

const MIN_SPAN_MS = 20;
const RECENT_MS = 15 * 60_000;
const PIXELS_PER_LETTER = 7.5;

/** After this many requests for the matches of a search, the user decides whether the count goes on. */
const MAX_STEPS = 20;

/** Bar chart of the number of records over time, or of the matches of a search. The user selects a span of time with pointer or keyboard. */
export class Timeline {
  /** End the requests for the bars, and those for the selection. */
  #counting = new AbortController();
  #countingSelection = new AbortController();

  /**
   * @param query the parameters of a range that select the counted records, without the times
   * @param select called with the selected span of time; with undefined if nothing is selected
   * @param showExample called with a value that the count could not compare, or with undefined
   */
  constructor(topic, query, select, showExample) {
    this.showExample = showExample;
    this.topic = topic;
    this.query = query;
    this.select = select;
    this.selection = undefined;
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
    this.further = h('button', { type: 'button', class: 'quiet-button', click: () => this.#countOn(MAX_STEPS) }, 'Count further');
    // The legend comes and goes, so its place is below the tabs.
    this.legend = h('p', { class: 'caption legend', hidden: true }, this.legendText, ' ', this.left, this.further);
    this.caption = h('p', { class: 'caption', role: 'status' });
    this.day = h('input', { type: 'date', change: () => this.#typedDay() });
    this.from = textInput({ title: TIME_EXAMPLES, 'aria-label': 'From', change: () => this.#typed() });
    this.to = textInput({ title: TIME_EXAMPLES, 'aria-label': 'To', change: () => this.#typed() });
    const button = (label, title, action) => h('button', { type: 'button', class: 'quiet-button', title, click: action }, label);
    this.zoomInButton = button('Zoom in', 'Show only the selected time', () => this.zoomIn());
    this.zoomOutButton = button('Zoom out', 'Show more time', () => this.zoomOut());
    this.clearButton = button('All times', 'Select no time, and show all', () => this.#showAll());
    this.element = h('section', { class: 'timeline card', 'aria-label': 'Time line' },
      h('div', { class: 'heading' }, this.caption, extrasButton('Times'),
        h('div', { class: 'extra' }, button('Last 15 minutes', 'Select the last 15 minutes', () => this.#showRecent()), this.clearButton)),
      h('div', { class: 'chart' }, this.scale, this.bars, this.axis),
      h('div', { class: 'toolbar extra' },
        h('label', {}, 'Day ', this.day),
        h('span', { class: 'range' }, this.from, h('span', { 'aria-hidden': 'true' }, '–'), this.to),
        this.zoomInButton, this.zoomOutButton,
        h('small', { class: 'quiet zone' }, ZONE)));
    new ResizeObserver(() => this.buckets && this.#drawAxis()).observe(this.bars);
  }

  /** Loads the whole time line. */
  async load(selection) {
    this.whole = await extent(this.topic);
    this.element.inert = !this.whole;
    if (!this.whole) {
      this.caption.textContent = 'No records.';
      return;
    }
    this.element.hidden = false;
    this.selection = selection;
    await Promise.all([this.#show(this.whole.from, this.whole.to), this.#countSelection()]);
  }

  /** Counts other records, in the same time. */
  async count(query) {
    if (JSON.stringify(query) !== JSON.stringify(this.query)) {
      this.query = query;
      this.caption.textContent = 'Counting…';
      this.showExample(undefined);
      await (this.shown && Promise.all([this.#show(this.shown.from, this.shown.to), this.#countSelection()]));
    }
  }

  /** Ends all requests. */
  close() {
    this.#counting.abort();
    this.#countingSelection.abort();
  }

  async #showAll() {
    this.choose(undefined);
    await this.load(undefined);
  }

  async #showRecent() {
    const to = Math.ceil(Date.now() / 1_000) * 1_000;
    this.choose({ from: to - RECENT_MS, to });
    await this.zoomIn();
  }

  async #show(from, to) {
    this.shown = { from, to: Math.max(to, from + MIN_SPAN_MS) };
    this.#counting.abort();
    this.#counting = new AbortController();
    this.counted = new Count(this.topic, divide(from, this.shown.to, maxBars(this.element.clientWidth || 900)), this.query, {
      waiting: (text) => {
        this.legend.hidden = false;
        this.legendText.textContent = `The count is interrupted. ${text}`;
      },
      estimated: () => this.#showRemainder(),
    });
    this.#showRemainder();
    await this.#countOn(isSearch(this.query) ? MAX_STEPS : 1);
  }

  #showRemainder() {
    this.left.textContent = leftTo('count', this.counted.bytesLeft);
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
        this.legend.hidden = false;
        this.legendText.textContent = `The count has failed. ${error.message}`;
        this.further.hidden = error.status === 400;
        if (this.times !== bars.times) {
          // These are the bars of the count before.
          this.buckets = undefined;
          [this.bars, this.scale, this.caption].forEach((part) => part.replaceChildren());
        }
      }
      return;
    }
    const goesOn = !bars.isComplete && steps > 1;
    this.times = bars.times;
    this.unit = bars.unit;
    this.uncompared = bars.uncompared;
    this.buckets = bars.buckets;
    this.showsMatches = isSearch(bars.query);
    this.isExact = this.buckets.every((bucket) => bucket.at_least === bucket.at_most);
    this.legend.hidden = this.isExact;
    this.legendText.textContent = `Hatched bars: records that may ${this.showsMatches ? 'match' : 'be in them'}. `
      + (goesOn ? 'Counting…' : 'The server did not read them all.');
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
        type: 'button', title: label, 'aria-label': label, tabindex: i === this.focused ? 0 : -1,
        click: (event) => event.detail === 0 && this.#chooseBars(i, i),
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

  /** Shows which time is selected. */
  #mark() {
    const { selection } = this;
    if (!this.buckets) {
      return;
    }
    [...this.bars.children].forEach((bar, i) => {
      const isSelected = Boolean(selection) && this.times[i] < selection.to && this.times[i + 1] > selection.from;
      bar.setAttribute('aria-pressed', isSelected);
    });
    this.bars.classList.toggle('has-selection', Boolean(selection));
    const certain = this.buckets.reduce((sum, bucket) => sum + bucket.at_least, 0);
    // A record that may be in several bars is in the upper bound of each. So those bounds have no useful sum.
    const all = `${this.isExact ? '' : 'At least '}${count(certain, this.#noun())}`;
    const selected = this.selected?.selection === selection ? this.selected : undefined;
    const uncompared = selection ? selected?.uncompared : this.uncompared;
    const leftOut = h('span', { class: 'problem' }, notCompared(uncompared));
    redraw(this.caption, selection
      ? [span(selection.from, selection.to), selected && `: ${counted(selected.bucket, this.#noun())}`, leftOut]
      : [all, leftOut, `, ${this.#shownSpan()}.`, !uncompared && ' Select a time to see its records.']);
    this.showExample(uncompared?.example);
    this.day.value = isDay(selection) ? toInput(selection.from).slice(0, 10) : '';
    for (const [input, time] of [[this.from, selection?.from ?? this.times[0]], [this.to, selection?.to ?? this.times.at(-1)]]) {
      // A count can arrive while the user types.
      if (!input.parentElement.contains(document.activeElement) || input.defaultValue !== toInput(time)) {
        input.defaultValue = input.value = toInput(time);
        input.setCustomValidity('');
      }
    }
    this.zoomInButton.disabled = !selection || selection.to - selection.from <= MIN_SPAN_MS;
    this.zoomOutButton.disabled = this.shown.from <= this.whole.from && this.shown.to >= this.whole.to;
    this.clearButton.disabled = !selection && this.zoomOutButton.disabled;
  }

  /** Returns the time from the first to the last bar, without parts that lie outside all records. */
  #shownSpan() {
    const [from, to] = [Math.max(this.times[0], this.whole.from), Math.min(this.times.at(-1), this.whole.to + 1)];
    // If the first and the last record are from midnight, the records probably have only dates.
    const hasDates = [from, to - 1].every((time) => startOf('day', time) === time);
    return from < to ? span(from, hasDates ? startOf('day', to, 1) : to) : span(this.times[0], this.times.at(-1));
  }

  async choose(selection) {
    this.selection = selection && { from: withinApi(selection.from), to: withinApi(selection.to) };
    this.#mark();
    await Promise.all([this.select(this.selection), this.#countSelection()]);
  }

  /** A selection need not begin and end where bars do, so it has its own count. */
  async #countSelection() {
    const { selection } = this;
    this.#countingSelection.abort();
    this.#countingSelection = new AbortController();
    this.selected = undefined;
    if (!selection) {
      return;
    }
    const { signal } = this.#countingSelection;
    const between = new Count(this.topic, { times: [selection.from, selection.to] }, this.query, { waiting: () => {} });
    const countOn = (steps) => between.step(signal).then(() => {
      if (!signal.aborted) {
        this.selected = { selection, bucket: between.buckets[0], uncompared: between.uncompared };
        this.#mark();
        if (steps > 1 && !between.isComplete) {
          countOn(steps - 1);
        }
      }
    }, () => {}); // without its count, the caption shows only the times
    await countOn(isSearch(this.query) ? MAX_STEPS : 1);
  }

  #chooseBars(first, last) {
    const [from, to] = [Math.min(first, last), Math.max(first, last)];
    this.choose({ from: this.times[from], to: this.times[to + 1] });
  }

  /** An empty field stands for that end of the records. */
  #typed() {
    const [from, to] = [[this.from, this.whole.from], [this.to, this.whole.to + 1]].map(([input, end]) => {
      const time = input.value.trim() ? fromInput(input.value) : end;
      input.setCustomValidity(time === undefined ? TIME_EXAMPLES : '');
      return time;
    });
    if (withinApi(from) >= withinApi(to)) {
      this.to.setCustomValidity('The end is the first time that is left out, so it must be after the begin, and after 1970.');
    }
    if (this.from.reportValidity() && this.to.reportValidity()) {
      this.choose({ from, to });
    }
  }

  #typedDay() {
    const from = fromInput(`${this.day.value}T00:00`);
    this.choose(from ? { from, to: startOf('day', from, 1) } : undefined);
  }

  async zoomIn() {
    if (this.selection && !this.zoomInButton.disabled) {
      // Subtracts a millisecond, so that the last bar does not begin at the end of the selection.
      await this.#show(this.selection.from, this.selection.to - 1);
    }
  }

  async zoomOut() {
    const { from, to } = this.shown;
    const more = to - from;
    await this.#show(Math.min(from, Math.max(this.whole.from, from - more)), Math.max(to, Math.min(this.whole.to, to + more)));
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
    const first = this.#barAt(event.clientX);
    let last = first;
    const preview = () => {
      this.selection = { from: this.times[Math.min(first, last)], to: this.times[Math.max(first, last) + 1] };
      this.#mark();
    };
    const move = (moved) => {
      last = this.#barAt(moved.clientX);
      preview();
    };
    const end = (type) => {
      window.removeEventListener('pointermove', move);
      window.removeEventListener('pointerup', up);
      window.removeEventListener('pointercancel', cancel);
      if (type === 'up') {
        this.#chooseBars(first, last);
      }
    };
    const up = () => end('up');
    const cancel = () => end('cancel');
    window.addEventListener('pointermove', move);
    window.addEventListener('pointerup', up);
    window.addEventListener('pointercancel', cancel);
    preview();
  }

  #key(event) {
    const steps = { ArrowLeft: -1, ArrowRight: 1, Home: -Infinity, End: Infinity };
    if (event.key in steps) {
      event.preventDefault();
      const before = this.focused;
      this.#focus(this.#nextBar(steps[event.key]));
      if (event.shiftKey) {
        this.anchor ??= before;
        this.#chooseBars(this.anchor, this.focused);
      } else {
        this.anchor = undefined;
      }
    } else if (event.key === '+') {
      this.zoomIn();
    } else if (event.key === '-') {
      this.zoomOut();
    } else if (event.key === 'Escape') {
      this.choose(undefined);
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

/** Returns the top of the y axis: a round, even number that is not below the highest bar. */
function roundTop(highest) {
  const unit = 10 ** Math.floor(Math.log10(Math.max(1, highest)));
  return [10, 12, 16, 20, 30, 40, 60, 80, 100].map((tenths) => (tenths * unit) / 10).find((top) => top >= highest && top % 2 === 0);
}
