import { h } from './dom.js';
import { count, day, fromInput, isDay, moment, nextDay, span, toInput, ZONE } from './format.js';
import { counts, edges, extent, maxBars } from './times.js';

const MIN_SPAN_MS = 20;

/** Bar chart of the number of records over time. The user selects a span of time with pointer or keyboard. */
export class Timeline {
  /** @param select called with the selected span of time; with undefined if nothing is selected */
  constructor(topic, partitions, select) {
    this.topic = topic;
    this.partitions = partitions;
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
    this.caption = h('p', { class: 'caption', role: 'status' });
    this.day = h('input', { type: 'date', change: () => this.#typedDay() });
    this.from = h('input', { type: 'datetime-local', step: 1, 'aria-label': 'From', change: () => this.#typed() });
    this.to = h('input', { type: 'datetime-local', step: 1, 'aria-label': 'To', change: () => this.#typed() });
    const button = (label, title, action) => h('button', { type: 'button', class: 'quiet-button', title, click: action }, label);
    this.zoomInButton = button('Zoom in', 'Show only the selected time', () => this.zoomIn());
    this.zoomOutButton = button('Zoom out', 'Show more time', () => this.zoomOut());
    this.clearButton = button('All times', 'Select no time', () => this.choose(undefined));
    this.element = h('section', { class: 'timeline card', 'aria-label': 'Time line' },
      this.caption, this.bars, this.axis,
      h('div', { class: 'toolbar' },
        h('label', {}, 'Day ', this.day),
        h('span', { class: 'range' }, this.from, h('span', { 'aria-hidden': 'true' }, '–'), this.to),
        this.zoomInButton, this.zoomOutButton, this.clearButton,
        h('small', { class: 'quiet zone' }, ZONE)));
  }

  /** Loads the whole time line. */
  async load(selection) {
    this.whole = await extent(this.topic, this.partitions);
    if (!this.whole) {
      this.element.hidden = true;
      return;
    }
    this.selection = selection;
    await this.#show(this.whole.from, this.whole.to);
  }

  async #show(from, to) {
    const shown = { from, to: Math.max(to, from + MIN_SPAN_MS) };
    this.shown = shown;
    const times = edges(shown.from, shown.to, maxBars(this.partitions.length, this.element.clientWidth || 900));
    const found = await counts(this.topic, this.partitions, times);
    if (this.shown !== shown) {
      return; // the user has already zoomed again, so this result is outdated
    }
    this.times = times;
    this.counts = found;
    this.#draw();
  }

  #draw() {
    const highest = Math.max(1, ...this.counts);
    this.focused = Math.min(this.focused, this.counts.length - 1);
    this.bars.replaceChildren(...this.counts.map((records, i) => {
      const label = `${span(this.times[i], this.times[i + 1])}: ${count(records, 'record')}`;
      const bar = h('button', {
        type: 'button', title: label, 'aria-label': label, tabindex: i === this.focused ? 0 : -1,
        click: (event) => event.detail === 0 && this.#chooseBars(i, i),
      }, h('i'));
      bar.firstChild.style.height = records ? `max(3px, ${(records / highest) * 100}%)` : '0';
      return bar;
    }));
    this.#drawAxis();
    this.#mark();
  }

  #drawAxis() {
    const isByDay = this.times.at(-1) - this.times[0] > 1.5 * 86_400_000;
    const places = this.element.clientWidth < 560 ? 3 : 5;
    const labels = Array.from({ length: places }, (_, i) => {
      const time = this.times[Math.round((i * (this.times.length - 1)) / (places - 1))];
      return isByDay ? day(time) : moment(time).replace(/^.*, /, '');
    });
    this.axis.replaceChildren(...labels.map((label, i) => h('span', {}, label === labels[i - 1] ? '' : label)));
  }

  /** Shows which time is selected. */
  #mark() {
    const { selection } = this;
    let selected = 0;
    [...this.bars.children].forEach((bar, i) => {
      const isSelected = Boolean(selection) && this.times[i] < selection.to && this.times[i + 1] > selection.from;
      bar.setAttribute('aria-pressed', isSelected);
      selected += isSelected ? this.counts[i] : 0;
    });
    this.bars.classList.toggle('has-selection', Boolean(selection));
    const all = this.counts.reduce((sum, records) => sum + records, 0);
    this.caption.textContent = selection
      ? `${span(selection.from, selection.to)}`
      : `${count(all, 'record')}, ${this.#shownSpan()}. Select a time to see its records.`;
    this.day.value = isDay(selection) ? toInput(selection.from).slice(0, 10) : '';
    this.from.value = toInput(selection?.from ?? this.times[0]);
    this.to.value = toInput(selection?.to ?? this.times.at(-1));
    this.zoomInButton.disabled = !selection || selection.to - selection.from <= MIN_SPAN_MS;
    this.zoomOutButton.disabled = this.shown.from <= this.whole.from && this.shown.to >= this.whole.to;
    this.clearButton.disabled = !selection;
  }

  /** Returns the time from the first to the last bar, without parts that lie outside all records. */
  #shownSpan() {
    return span(Math.max(this.times[0], this.whole.from), Math.min(this.times.at(-1), this.whole.to));
  }

  choose(selection) {
    this.selection = selection;
    this.#mark();
    this.select(selection);
  }

  #chooseBars(first, last) {
    const [from, to] = [Math.min(first, last), Math.max(first, last)];
    this.choose({ from: this.times[from], to: this.times[to + 1] });
  }

  #typed() {
    const from = fromInput(this.from.value);
    const to = fromInput(this.to.value);
    if (from === undefined || to === undefined) {
      return; // the user has not typed the whole time yet
    }
    this.to.setCustomValidity(from < to ? '' : 'The end must be after the begin. For a whole day, use the field Day.');
    if (this.to.reportValidity()) {
      this.choose({ from, to });
    }
  }

  #typedDay() {
    const from = fromInput(`${this.day.value}T00:00`);
    this.choose(from ? { from, to: nextDay(from) } : undefined);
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
    await this.#show(Math.max(this.whole.from, from - more), Math.min(this.whole.to, to + more));
  }

  #barAt(x) {
    const box = this.bars.getBoundingClientRect();
    const place = Math.floor(((x - box.left) / box.width) * this.counts.length);
    return Math.max(0, Math.min(this.counts.length - 1, place));
  }

  #beginDrag(event) {
    if (event.button !== 0 || !this.counts) {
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
      return step < 0 ? 0 : this.counts.length - 1;
    }
    let place = this.focused + step;
    while (this.counts[place] === 0) {
      place += step;
    }
    return place in this.counts ? place : this.focused;
  }

  #focus(place) {
    this.bars.children[this.focused].tabIndex = -1;
    this.focused = place;
    this.bars.children[place].tabIndex = 0;
    this.bars.children[place].focus();
  }
}
