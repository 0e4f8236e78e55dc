/** Views for consumer groups. */

import { get, getIfKnown, post, remove, segment, user } from './api.js';
import { ask, requireSame } from './dialog.js';
import { button, card, h, link, numeric, PARTITION, redraw, table, title } from './dom.js';
import { count, number, sum, words } from './format.js';
import { Listing } from './listing.js';
import { showRefreshing } from './refresh.js';
import { askForReset } from './reset.js';
import { lacking, topicRights } from './rights.js';

const GROUPS = '/consumer-groups';
const HAS_MEMBERS = 'The group has active members. Stop them before you reset or delete it.';
const groupPath = (id) => `${GROUPS}/${segment(id)}`;
const may = (group, operation) => group.authorized_operations.includes(operation);
const hasCommit = (lag) => lag.current_offset !== null;

/** Returns the lag in each partition of the topics that a group reads, as `tidemark groups lag` shows it. */
export const backlog = async (id) => (await get(`${groupPath(id)}/backlog`)).data;

/** Returns false if the server runs without groups. Other errors are left to the view of the groups. */
export const hasGroups = () => getIfKnown(GROUPS).then(Boolean, () => true);

/** Shows all consumer groups with their state and lag. */
export async function showGroups(main, isCurrent) {
  const reload = async () => (await get(GROUPS)).data;
  const groups = await reload();
  if (!isCurrent()) {
    return;
  }
  const listing = new Listing({
    noun: 'group',
    reload,
    columns: ['Group', 'State', numeric('Members'), numeric('Lag'), 'Largest lag'],
    text: (group) => group.consumer_group_id,
    cells: (group) => [
      may(group, 'DESCRIBE') ? link('groups', group.consumer_group_id) : group.consumer_group_id,
      words(group.state), number(group.consumer_count)],
    moreCells: (group) => (may(group, 'DESCRIBE') ? lagCells(group.consumer_group_id) : []),
    empty: user ? 'There are no consumer groups that you have permission to see.' : 'There are no consumer groups. A Kafka consumer with a group ID creates one.',
  });
  redraw(main, title('Consumer groups'), card(listing.element));
  await listing.show(groups);
}

async function lagCells(id) {
  const lags = await backlog(id);
  const largest = lags.reduce((a, b) => (b.lag > a.lag ? b : a), { lag: 0 });
  return [count(sum(lags, 'lag'), 'record'), largest.lag ? [link('topics', largest.topic_name), ` ${number(largest.lag)}`] : '–'];
}

/** Shows the members of a group, and its position in each partition. */
export const showGroup = (main, isCurrent, id) => showRefreshing(main, isCurrent, (refresh) => groupView(id, refresh));

async function groupView(id, refresh) {
  const group = await get(groupPath(id));
  const [{ data: members }, lags] = await Promise.all([get(`${groupPath(id)}/consumers`), backlog(id)]);
  const topics = await Promise.all([...new Set(lags.map((lag) => lag.topic_name))]
    .map((topic) => topicCard(group, topic, lags.filter((lag) => lag.topic_name === topic), refresh)));
  const isBusy = group.consumer_count > 0;
  return [
    title(id, {
      up: ['groups', 'Consumer groups'],
      subtitle: [words(group.state), ` · ${count(members.length, 'member')}`, lags.length > 0 && ` · ${count(sum(lags, 'lag'), 'record')} behind`],
      tools: [button('Refresh', refresh),
        may(group, 'DELETE') && button('Delete group…', () => askToDelete(id, lags, refresh), { class: 'quiet-button problem', disabled: isBusy })],
    }),
    isBusy && (may(group, 'READ') || may(group, 'DELETE')) && h('p', { class: 'caption' }, HAS_MEMBERS),
    topics.length ? topics : h('p', { class: 'card quiet' }, `The group has no committed offsets${user ? ' in topics that you have permission to see' : ''}.`),
    members.length > 0 && card(h('h2', {}, 'Members'), table(['Client ID', 'Host', numeric('Partitions'), 'Member ID'],
      members.map((member) => [member.client_id, member.host.replace(/^\//, ''), number(member.assignments.length), member.consumer_id])))];
}

async function topicCard(group, topic, lags, refresh) {
  const reset = groupResetButton(group, topic, await topicRights(topic), refresh);
  return card(
    h('div', { class: 'toolbar' }, h('h2', {}, link('topics', topic)), reset),
    table([PARTITION, ...['Committed offset', 'Log end offset', 'Lag'].map(numeric), 'Member'],
      lags.map((lag) => [number(lag.partition_id), hasCommit(lag) ? number(lag.current_offset) : 'none',
        number(lag.log_end_offset), number(lag.lag), lag.client_id || '–'])),
    !lags.every(hasCommit) && h('p', { class: 'caption' }, 'In a partition without a committed offset, every record counts as lag.'),
    !reset && lacking('READ', 'group and the topic', 'A reset'));
}

/** Returns the button that resets a group in one topic; false if the user may not do that. `selectedTime` is a function. */
export function groupResetButton(group, topic, allowedOnTopic, after, selectedTime) {
  const name = group.consumer_group_id;
  const consumer = {
    name,
    topic,
    isolation: 'read_uncommitted',
    positions: () => positions(name, topic),
    // A group without members does not move by itself, so it needs no `forward_only`.
    move: (targets) => post(`${groupPath(name)}/offsets:reset`,
      { topic_name: topic, partitions: targets.map(({ partition_id: id, offset }) => ({ partition_id: id, offset })) }),
  };
  return may(group, 'READ') && allowedOnTopic.includes('READ')
    && button('Reset…', () => askForReset(consumer, after, selectedTime?.()), { 'aria-label': `Reset ${name} in ${topic}` });
}

async function positions(id, topic) {
  if ((await get(groupPath(id))).consumer_count > 0) {
    throw new Error(HAS_MEMBERS);
  }
  return (await backlog(id)).filter((lag) => lag.topic_name === topic && hasCommit(lag))
    .map((lag) => ({ partition: lag.partition_id, next: lag.current_offset, lag: lag.lag }));
}

function askToDelete(id, shown, refresh) {
  const offsetsIn = (lags) => lags.filter(hasCommit).map((lag) => [lag.topic_name, lag.partition_id, lag.current_offset]);
  ask({
    title: `Delete the group ${id}?`,
    content: h('p', {}, 'This deletes its committed offsets in all topics. A consumer that rejoins starts according to its auto.offset.reset. The configs and ACLs of the group are kept.'),
    verb: 'Delete',
    isDangerous: true,
    change: async () => {
      await requireSame('group', offsetsIn(shown), offsetsIn(await backlog(id)), refresh);
      await remove(groupPath(id));
      return `Deleted the group ${id}.`;
    },
    after: () => (location.hash = '/groups'),
  });
}
