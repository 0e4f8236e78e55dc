/** The form that moves a consumer group, a subscription or a queue. It shows the effect before the user confirms. */

import { get, offsets, post, topicPath } from './api.js';
import { ask } from './dialog.js';
import { field, h, options, redraw } from './dom.js';
import { count, number, offsetsBetween, sum, toInput, ZONE } from './format.js';
import { TIME_EXAMPLES, typedTime } from './timeinput.js';
import { readAddress } from './view.js';

const TARGETS = { earliest: 'Earliest', latest: 'Latest', time: 'Timestamp', offset: 'Offset' };

/**
 * @typedef {object} Consumer
 * @property {string} name
 * @property {string} topic
 * @property {'read_committed' | 'read_uncommitted'} isolation
 * @property {string} [caveat] what the counted effect leaves out
 * @property {() => Promise<Array<{partition: number, next: number, lag: number}>>} positions fails if it cannot move now
 * @property {(targets: Array<{partition_id: number, offset: number, forward_only?: boolean}>) => Promise} move
 */

/**
 * Opens the form. It commits the offsets that it has shown, so records that arrive meanwhile are not skipped. A running
 * consumer can pass them meanwhile. Latest then leaves it where it is.
 *
 * @param {Consumer} consumer
 * @param {number} [selectedTime] the time that the form begins with
 */
export function askForReset(consumer, after, selectedTime) {
  const target = h('select', {}, options(TARGETS));
  const partition = h('select', {}, h('option', { value: '' }, 'All'));
  const time = h('input', { autocomplete: 'off', value: toInput(selectedTime ?? Math.floor(Date.now() / 1_000) * 1_000) });
  const offset = h('input', { inputmode: 'numeric', autocomplete: 'off' });
  const [timeField, offsetField] = [field('Time', time, ZONE), field('Offset', offset)];
  const effect = h('div', { class: 'effect', role: 'status' });
  target.value = selectedTime === undefined ? 'earliest' : 'time';
  let moves;
  let previews = 0;
  const confirm = ask({
    title: `Reset ${consumer.name} in ${consumer.topic}`,
    content: h('div', { input: preview },
      h('div', { class: 'pair' }, field('Move to', target), field('Partition', partition)), timeField, offsetField, effect),
    verb: 'Reset',
    change,
    after,
  });

  async function change() {
    const isLatest = target.value === 'latest';
    const shown = moves;
    const now = effectsOf(await stateOf(consumer), shown.map((move) => move.target));
    if (now.some((move, i) => move.skipped && move.next < shown[i].next)) {
      await preview();
      throw new Error(`${consumer.name} has been moved back in the meantime. Review the preview, and then confirm again.`);
    }
    const due = now.filter((move) => !(isLatest && move.repeated && !move.isBeyondEnd));
    // A position beyond the end is left from before a restore, and must go back.
    await (due.length && consumer.move(due.map((move) => ({ ...move.target, forward_only: isLatest && !move.isBeyondEnd }))));
    const reached = isLatest ? effectsOf(await stateOf(consumer), due.map((move) => move.target)) : [];
    // The workers of a queue can have passed the end while an earlier record is unfinished.
    const moved = due.filter((_, i) => !reached[i]?.skipped);
    const passed = now.length - moved.length;
    return [moved.length > 0 && `Moved ${consumer.name}. ${sentence(moved)}`,
      passed > 0 && `In ${count(passed, 'partition')}, ${consumer.name} had already passed that offset, and was not moved.`].filter(Boolean).join(' ');
  }

  async function preview() {
    const current = ++previews;
    const choice = { target: target.value, time: typedTime(time.value), offset: offset.value.trim() };
    timeField.hidden = choice.target !== 'time';
    offsetField.hidden = choice.target !== 'offset';
    confirm.disabled = true;
    redraw(effect, h('span', { class: 'quiet' }, 'Counting…'));
    try {
      const state = await stateOf(consumer);
      const isFirstAnswer = partition.length === 1;
      partition.append(...state.slice(partition.length - 1).map((each) => h('option', {}, each.partition)));
      if (isFirstAnswer) {
        partition.value = state[readAddress().view.partition]?.partition ?? '';
      }
      const ranges = state.filter((each) => !partition.value || String(each.partition) === partition.value);
      const targets = await targetOffsets(consumer, ranges, choice);
      const planned = effectsOf(state, ranges.map((each, i) => ({ partition_id: each.partition, offset: targets[i] })));
      if (current === previews) {
        moves = planned;
        redraw(effect, h('strong', {}, sentence(moves.filter((move) => choice.target !== 'latest' || !move.repeated))), h('small', { class: 'quiet' }, caveats(moves), consumer.caveat && ` ${consumer.caveat}`));
        confirm.classList.toggle('danger', moves.some((move) => move.skipped));
        confirm.disabled = false;
      }
    } catch (error) {
      if (current === previews) {
        redraw(effect, error.message);
      }
    }
  }

  return preview();
}

/** Moves the subscription or queue at this path, one partition after the other. */
export async function seekEach(path, targets) {
  for (const [moved, target] of targets.entries()) {
    await post(`${path}:seek`, target).catch((cause) => {
      throw new Error(`Moved ${moved} of ${count(targets.length, 'partition')}. ${cause.message}`, { cause });
    });
  }
}

/** Returns the start, the end and the consumer's position in each partition. The ends are read last, so that it has not passed them. */
async function stateOf(consumer) {
  const positions = await consumer.positions();
  const { data: partitions } = await get(`${topicPath(consumer.topic)}/partitions`);
  return partitions.map((each) => ({
    partition: each.partition_id,
    start: each.log_start_offset,
    end: consumer.isolation === 'read_committed' ? each.last_stable_offset : each.high_watermark,
    position: positions.find(({ partition }) => partition === each.partition_id),
    highWatermark: each.high_watermark,
    between: (from, to) => offsetsBetween(each, from, to),
  }));
}

/** Returns for each new offset how many records it skips or repeats. */
function effectsOf(state, targets) {
  return targets.map((target) => {
    const { start, highWatermark, position, between } = state[target.partition_id];
    const next = Math.min(highWatermark, Math.max(start, position?.next ?? start));
    return {
      target,
      next,
      skipped: Math.min(between(next, target.offset), position?.lag ?? Infinity),
      repeated: between(target.offset, next),
      isNew: !position,
      isBeyondEnd: position?.next > highWatermark,
    };
  });
}

async function targetOffsets({ topic, isolation }, ranges, { target, time, offset }) {
  if (target === 'offset') {
    return [checkedOffset(ranges, offset)];
  }
  if (target !== 'time') {
    return ranges.map(({ start, end }) => (target === 'earliest' ? start : end));
  }
  if (!Number.isFinite(time)) {
    throw new Error(TIME_EXAMPLES);
  }
  // A negative timestamp has a special meaning in a lookup.
  const found = await offsets(ranges.map(({ partition }) => ({ topic, partition, timestamp: Math.max(0, time) })), isolation);
  return found.map((answer, i) => (answer.offset < 0 ? ranges[i].end : answer.offset));
}

function checkedOffset(ranges, text) {
  if (ranges.length > 1) {
    throw new Error('Choose one partition, because each has its own offsets.');
  }
  const [{ start, end }] = ranges;
  // The page shows offsets with separators of thousands, so users copy them like that.
  const offset = Number(text.replace(/\D/g, ''));
  if (!(/^\d+$/.test(text) || text === number(offset)) || offset < start || offset > end) {
    throw new Error(`Enter an offset from ${number(start)} to ${number(end)}.`);
  }
  return offset;
}

function sentence(moves) {
  const [skipped, repeated] = ['skipped', 'repeated'].map((kind) => sum(moves, kind));
  const effects = [skipped && `skips ${count(skipped, 'record')}`, repeated && `reads ${count(repeated, 'record')} again`];
  return `It ${effects.filter(Boolean).join(' and ') || 'neither skips nor rereads any records'}.`;
}

function caveats(moves) {
  const withoutPosition = moves.filter((move) => move.isNew).length;
  return ['The counts are based on offsets, so they include transaction markers and records that compaction has removed.',
    withoutPosition > 0 && ` In ${count(withoutPosition, 'partition')} without a committed offset, the count starts at the first record.`];
}
