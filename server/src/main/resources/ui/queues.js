/** Views for queues. */

import { get, getIfKnown, list, post, put, remove, segment, topicId, topicPath, user } from './api.js';
import { ask, requireSame } from './dialog.js';
import { button, card, checkbox, facts, field, h, link, numeric, PARTITION, redraw, table, title } from './dom.js';
import { AGE_NOTE, count, duration, number, roughDuration, sum } from './format.js';
import { Listing } from './listing.js';
import { functionCard, functionState } from './queuefunction.js';
import { showRefreshing } from './refresh.js';
import { askForReset, seekEach } from './reset.js';
import { groupRights, lacking, mayCreateQueues, topicRights } from './rights.js';
import { consumerFields } from './topics.js';

const pathOf = (queue) => `${topicPath(queue.topic_name)}/queues/${segment(queue.group_id)}`;
const age = ({ lag_seconds: seconds }) => (seconds ? roughDuration(seconds * 1000) : '');

/** Shows the queues of all topics. */
export async function showQueues(main, isCurrent) {
  const reload = () => list('/queues');
  const names = await reload();
  if (!isCurrent()) {
    return;
  }
  const listing = new Listing({
    noun: 'queue',
    reload,
    columns: ['Queue', 'Topic', ...['Lag', 'In flight', 'Dead letters', 'In backoff'].map(numeric), 'Function'],
    text: (each) => `${each.group_id} ${each.topic_name}`,
    cells: (each) => [link('queues', each.topic_name, each.group_id), link('topics', each.topic_name)],
    moreCells: async (each) => {
      const found = await get(pathOf(each));
      return [...[found.lag, found.held, found.dead_letters, found.waiting].map((value) => (value === null ? undefined : number(value))), functionState(found)];
    },
    empty: `There are no queues${user ? ' that you have permission to see' : ''}. In a queue, workers share the records of a topic; see "tidemark queues --help".`,
  });
  redraw(main, title('Queues', { tools: mayCreateQueues() && button('New queue…', askToCreate) }), card(listing.element));
  await listing.show(names);
}

/** Shows how far a queue has come in each partition. */
export const showQueue = (main, isCurrent, topic, group) => showRefreshing(main, isCurrent, (refresh) => queueView(topic, group, refresh));

async function queueView(topic, group, refresh) {
  const [queue, onTopic, onGroup, idOfTopic] = await Promise.all([
    get(pathOf({ topic_name: topic, group_id: group })), topicRights(topic), groupRights(group), topicId(topic)]);
  const may = (operation) => onGroup.includes(operation) && onTopic.includes('READ');
  const skipped = sum(queue.partitions, 'skipped');
  const dead = sum(queue.partitions, 'dead');
  return [
    title(group, {
      up: ['queues', 'Queues'],
      subtitle: `${count(queue.lag, 'record')} behind${queue.lag_seconds ? `, and the next batch is ${age(queue)} old` : ''}`,
      tools: [
        button('Refresh', refresh),
        onGroup.includes('ALTER_CONFIGS') && button('Change retry backoff…', () => askForWait(queue, refresh)),
        may('READ') && button('Reset…', () => askForReset(asConsumer(queue), refresh)),
        may('DELETE') && button('Delete…', () => askToDelete(queue, idOfTopic, refresh), { class: 'quiet-button problem' })],
    }),
    card(facts([
      ['Topic', link('topics', topic)],
      ['In flight', count(queue.held, 'record')],
      ['In backoff', count(queue.waiting, 'record')],
      ['Retry backoff', queue.retry_backoff_ms ? `${duration(queue.retry_backoff_ms)}, doubled after each failure` : 'none, so a short outage can use up all delivery attempts'],
      ['Dead letters', deadLetters(queue)],
      dead > 0 && ['Dead letters not yet written', `${count(dead, 'record')}. If this persists, the dead-letter topic is rejecting them, and Tidemark logs the reason.`],
      skipped > 0 && ['Missed', `${count(skipped, 'offset')}, deleted before they were acknowledged`],
    ]), !may('READ') && lacking('READ', 'group and the topic', 'A reset')),
    functionCard(queue, pathOf(queue), onTopic, refresh),
    card(table([PARTITION, ...['Start offset', 'Lag', 'In flight', 'In backoff', 'Age'].map(numeric)],
      queue.partitions.map((each) => [each.partition_id, ...[each.start_offset, each.lag, each.held, each.waiting].map(number), age(each)])),
      queue.lag > 0 && h('p', { class: 'caption' }, AGE_NOTE))];
}

/** Returns the state, the lag and the button of a queue, for the list of a topic's consumers. `selectedTime` is a function. */
export async function queueCells(name, allowedOnTopic, after, selectedTime) {
  const [queue, onGroup] = await Promise.all([get(pathOf(name)), groupRights(name.group_id)]);
  return [[`${number(queue.held)} in flight`, queue.function && [', function ', functionState(queue)]], count(queue.lag, 'record'), onGroup.includes('READ') && allowedOnTopic.includes('READ')
    && button('Reset…', () => askForReset(asConsumer(queue), after, selectedTime()), { 'aria-label': `Reset ${queue.group_id}, the queue` })];
}

/** The topic may not exist before its first dead letter. The count is null if the user may not see it. */
function deadLetters({ dead_letter_topic: topic, dead_letters: letters }) {
  if (!topic) {
    return 'off, so a record that is rejected or reaches the delivery limit is skipped';
  }
  return letters ? [`${number(letters)} in `, link('topics', topic)] : `${letters === 0 ? 'none ' : ''}in ${topic}`;
}

function asConsumer(queue) {
  const path = pathOf(queue);
  return {
    name: queue.group_id,
    topic: queue.topic_name,
    // Right for each isolation level: a queue that is moved to the last stable offset skips no committed record.
    isolation: 'read_committed',
    caveat: 'All locks are released. Acknowledged records after the first unacknowledged one can be redelivered, and are not counted.',
    positions: async () => (await get(path)).partitions.map((each) => ({ partition: each.partition_id, next: each.start_offset, lag: each.lag })),
    move: (targets) => seekEach(path, targets),
  };
}

function askForWait(queue, after) {
  const seconds = h('input', { type: 'number', min: 0, max: 900, step: 0.001, required: true, value: queue.retry_backoff_ms / 1000 });
  ask({
    title: `Change the retry backoff of ${queue.group_id}`,
    content: [
      h('p', {}, 'A released record waits before its next delivery. The backoff doubles each time, up to 15 minutes. It applies to all queues of the group.'),
      field('Initial backoff', seconds, 'in seconds')],
    verb: 'Change',
    change: () => post(`/groups/${segment(queue.group_id)}/configs:alter`,
      { data: [{ name: 'tidemark.retry.backoff.ms', value: String(Math.round(seconds.value * 1000)) }] })
      .then(() => `Changed the retry backoff of ${queue.group_id}.`),
    after,
  });
}

async function askToCreate() {
  const { topic, name, start, fields } = await consumerFields('READ');
  const letters = checkbox('Send failed records to a dead-letter topic', { checked: true });
  const waits = checkbox('Back off before redelivering a failed record', { checked: true });
  const kept = h('div', { class: 'effect', role: 'status' });
  let shown = {};

  /** The group's own settings replace the boxes, because a new queue does not change them. Returns whether they are new. */
  async function showGroup() {
    const group = name.value.trim();
    const found = await settingsOf(group);
    const isNew = found.letters !== shown.letters || found.wait !== shown.wait;
    if (group === name.value.trim()) {
      shown = found;
      letters.parentElement.hidden = found.letters !== undefined;
      waits.parentElement.hidden = found.wait !== undefined;
      const own = [found.letters !== undefined && lettersText(found.letters), found.wait !== undefined && waitText(Number(found.wait))].filter(Boolean);
      redraw(kept, own.length > 0 && `The group ${group} has these settings for all its queues, and keeps them: ${own.join(', and ')}.`,
        found.letters && ' If it has a queue on another topic, this one gets its own dead-letter topic with that prefix.',
        found.isUnknown && 'You do not have permission to see the configs of this group. If it already has these settings, it keeps them.');
    }
    return isNew;
  }

  name.addEventListener('input', () => showGroup().catch(() => {})); // Create reads them again, and shows the error
  ask({
    title: 'New queue',
    content: [fields, h('div', {}, letters), h('div', {}, waits), kept],
    verb: 'Create',
    change: async () => {
      const group = name.value.trim();
      const path = pathOf({ topic_name: topic.value, group_id: group });
      if (!(await Promise.all([topicRights(topic.value), groupRights(group)])).every((allowed) => allowed.includes('READ'))) {
        throw new Error('This requires the READ permission on the topic, and on the group that has the name of the queue.');
      }
      if (await getIfKnown(path)) {
        throw new Error('This topic already has a queue with this name.');
      }
      if (await showGroup()) {
        throw new Error('The settings of the group differ from those that the form showed. Review them, and then confirm again.');
      }
      const queue = await put(path, { start: start.value, dead_letters: letters.control.checked, retry_backoff_ms: waits.control.checked ? 10_000 : 0 });
      return `Created the queue ${group}, with ${lettersText(queue.dead_letter_topic)}, and ${waitText(queue.retry_backoff_ms)}.`;
    },
    after: () => (location.hash = link('queues', topic.value, name.value.trim()).hash),
  });
}

const lettersText = (topic) => (topic ? `dead letters in ${topic}` : 'no dead letters');
const waitText = (ms) => (ms ? `a retry backoff of ${duration(ms)}` : 'no retry backoff');

/** Returns the dead-letter topic and the wait of a group, if it has set them. */
async function settingsOf(group) {
  const allowed = group ? await groupRights(group) : [];
  if (!allowed.includes('DESCRIBE_CONFIGS')) {
    return { isUnknown: allowed.includes('READ') };
  }
  const { data: configs } = await get(`/groups/${segment(group)}/configs`);
  const own = (name) => configs.find((config) => config.name === name && !config.is_default)?.value;
  return { letters: own('errors.deadletterqueue.topic.name'), wait: own('tidemark.retry.backoff.ms') };
}

function askToDelete(queue, idOfTopic, refresh) {
  const identity = (id, each) => [id, each.function?.function, each.dead_letter_topic];
  ask({
    title: `Delete the queue ${queue.group_id}?`,
    content: h('p', {}, 'Its workers receive no more records, and its position is lost. The records and the dead letters are kept.'),
    verb: 'Delete',
    isDangerous: true,
    change: async () => {
      const now = await Promise.all([topicId(queue.topic_name), get(pathOf(queue))]);
      await requireSame('queue', identity(idOfTopic, queue), identity(...now), refresh);
      await remove(pathOf(queue));
      return `Deleted the queue ${queue.group_id}.`;
    },
    after: () => (location.hash = '/queues'),
  });
}
