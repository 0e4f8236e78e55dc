/** Views for subscriptions. */

import { get, getIfKnown, list, post, put, remove, segment, topicId, topicPath, user, withQuery } from './api.js';
import { ask, requireSame, reportDone } from './dialog.js';
import { button, card, checkbox, facts, field, h, link, numeric, options, PARTITION, redraw, table, textInput, title } from './dom.js';
import { AGE_NOTE, count, fromInput, moment, number, roughDuration, sum, TIME_EXAMPLES, toInput, words, ZONE } from './format.js';
import { Listing } from './listing.js';
import { askForReset, seekEach } from './reset.js';
import { hasServer, lacking, mayOnCluster, topicRights } from './rights.js';
import { MARKS, notCompared } from './search.js';
import { consumerFields } from './topics.js';

const MAX_REPLAYED_NAME = 57;
const pathOf = (subscription) => `${topicPath(subscription.topic_name)}/subscriptions/${segment(subscription.subscription_name)}`;
const mayControl = (allowedOnTopic) => allowedOnTopic.includes('ALTER') || mayOnCluster('ALTER');
const errorText = (error) => (error ? h('span', { class: 'problem error' }, error) : undefined);

/** A redrive is itself a subscription, on the topic of the dead letters. What fails again goes back into that topic. */
const isRedrive = ({ topic_name: topic, subscription_name: name }) => name === 'redrive' && topic.endsWith('.dead');

export const subscriptionLink = (subscription) => link('subscriptions', subscription.topic_name, subscription.subscription_name);
export const lastError = ({ reason, partitions }) => errorText(reason ?? partitions.map((partition) => partition.last_error).find(Boolean));

export function lagText({ partitions }) {
  const seconds = Math.max(0, ...partitions.map((partition) => partition.lag_seconds));
  return `${count(sum(partitions, 'lag'), 'record')}${seconds ? `, ${roughDuration(seconds * 1000)}` : ''}`;
}

/** Shows the subscriptions of all topics. */
export async function showSubscriptions(main, isCurrent) {
  const names = hasServer() ? (await get('/subscriptions')).data : await ofEachTopic();
  if (!isCurrent()) {
    return;
  }
  const listing = new Listing({
    noun: 'subscription',
    columns: ['Subscription', 'Topic', 'State', numeric('Lag'), numeric('Dead letters'), 'Last error'],
    text: (each) => `${each.subscription_name} ${each.topic_name}`,
    cells: (each) => [subscriptionLink(each), link('topics', each.topic_name)],
    moreCells: async (each) => {
      const found = await get(pathOf(each));
      return [words(found.state), lagText(found), number(sum(found.partitions, 'dead_letters')), lastError(found)];
    },
    empty: `There are no subscriptions${user ? ' that you may see' : ''}. A subscription sends the records of a topic to your function; see "tidemark subscriptions --help".`,
  });
  redraw(main, title('Subscriptions', { tools: mayOnCluster('ALTER') && button('New subscription…', askToCreate) }), card(listing.element));
  await listing.show(names);
}

/** Only a server lists all subscriptions at once. A new account runs ten functions, so this asks for few topics at a time. */
async function ofEachTopic() {
  const topics = await list('/topics');
  const found = [];
  while (topics.length) {
    const lists = topics.splice(0, 4).map((topic) => list(`${topicPath(topic.topic_name)}/subscriptions`));
    found.push(...(await Promise.all(lists)).flat());
  }
  return found;
}

/** Shows the settings of a subscription, and its progress and error in each partition. */
export async function showSubscription(main, isCurrent, topic, name) {
  const names = { topic_name: topic, subscription_name: name };
  const subscription = await get(pathOf(names));
  const letters = isRedrive(names) ? topic : `${topic}.${subscription.replay?.subscription_name ?? name}.dead`;
  const mayHaveReplay = !isRedrive(names) && !subscription.replay && name.length <= MAX_REPLAYED_NAME;
  const [allowed, allowedOnLetters, idOfTopic, replay] = await Promise.all([topicRights(topic), topicRights(letters), topicId(topic),
    mayHaveReplay && getIfKnown(`${pathOf(names)}-replay`)]);
  const redriveName = { topic_name: letters, subscription_name: 'redrive' };
  const mayHaveRedrive = subscription.dead_letters && !isRedrive(names) && !subscription.replay;
  const redrive = mayHaveRedrive && allowedOnLetters.includes('READ') && await getIfKnown(pathOf(redriveName));
  if (!isCurrent()) {
    return;
  }
  const redriveError = redrive && lastError(redrive);
  const refresh = () => showSubscription(main, isCurrent, topic, name);
  const { partitions, dead_letters: keepsLetters } = subscription;
  const skipped = sum(partitions, 'skipped');
  const retries = partitions.filter((each) => each.retry_at).map((each) => Date.parse(each.retry_at));
  redraw(main,
    title(name, {
      up: ['subscriptions', 'Subscriptions'],
      subtitle: `${words(subscription.state)}${subscription.is_calling ? ', but a call still runs' : ''} · ${lagText(subscription)} behind${redriveError ? ' · its redrive is stuck' : ''}`,
      tools: [
        button('Refresh', refresh),
        subscriptionButtons({ ...subscription, reason: subscription.reason ?? redrive?.reason }, allowed, refresh),
        mayControl(allowed) && mayHaveReplay && button('Replay…', () => askToReplay(subscription, refresh)),
        mayControl(allowed) && mayHaveRedrive && button('Redrive…', () => askToRedrive(subscription, refresh)),
        mayOnCluster('ALTER') && button('Delete…', () => askToDelete(subscription, idOfTopic, refresh), { class: 'quiet-button problem' })],
    }),
    card(facts([
      subscription.reason && ['Why it waits', h('span', { class: 'problem' }, subscription.reason)],
      retries.length > 0 && ['Next try', `not before ${moment(Math.min(...retries))}`],
      ['Topic', link('topics', topic)],
      subscription.replay && ['Replay of', [subscriptionLink({ ...names, ...subscription.replay }), `, ${rangeText(subscription.replay)}`]],
      ['Function', subscription.function],
      ['Batch size', number(subscription.batch_size)],
      ['Batch window', subscription.batch_window_ms ? `${number(subscription.batch_window_ms)} ms` : 'none'],
      ['Filters', subscription.filters.length
        ? subscription.filters.map((pattern) => h('div', {}, h('code', {}, JSON.stringify(pattern))))
        : `none${subscription.replay ? '' : ', so the function gets every record'}`],
      ['Tries', number(subscription.tries)],
      ['Dead letters', keepsLetters
        ? [`${number(sum(partitions, 'dead_letters'))} so far, each with its error in `, allowedOnLetters.includes('READ') ? link('topics', letters) : letters]
        : 'off, so a record that fails blocks its partition'],
      replay?.replay && ['Replay', [h('a', { href: subscriptionLink(replay).hash }, replayText(replay)), `, ${rangeText(replay.replay)}`, replay.state !== 'DONE' && lastError(replay)]],
      redrive && ['Redrive', [h('a', { href: subscriptionLink(redrive).hash }, redriveText(redrive)), redriveError]],
      mayHaveRedrive && !allowedOnLetters.includes('READ') && ['Redrive', `Its progress and errors need the permission READ on ${letters}.`],
      skipped > 0 && ['Missed', `${count(skipped, 'offset')}, deleted before their delivery`],
    ]), !mayControl(allowed) && lacking('ALTER', 'topic', 'A pause, reset, replay or redrive')),
    card(table([PARTITION, 'State', ...['Position', 'Lag', 'Failed tries', 'Dead letters'].map(numeric), 'Last error'],
      partitions.map((each) => [each.partition_id, words(each.state),
        ...[each.next_offset, each.lag, each.tries, each.dead_letters].map(number), errorText(each.last_error) ?? '–'])),
      sum(partitions, 'lag') > 0 && h('p', { class: 'caption' }, AGE_NOTE)));
}

function redriveText({ state, partitions }) {
  const left = sum(partitions, 'lag');
  const failed = sum(partitions, 'dead_letters');
  return `${left ? `${words(state)}, ${count(left, 'dead letter')} left` : 'finished'}${failed ? `. In all redrives, ${count(failed, 'letter')} failed again` : ''}`;
}

function replayText({ state, partitions }) {
  const losses = [[sum(partitions, 'dead_letters'), 'dead letter'], [sum(partitions, 'skipped'), 'deleted offset']].filter(([many]) => many);
  return [words(state), state !== 'DONE' && `${count(sum(partitions, 'lag'), 'offset')} left`, ...losses.map(([many, noun]) => count(many, noun))].filter(Boolean).join(', ');
}

const rangeText = ({ from, to, conditions }) => `from ${moment(from)}${to === null ? '' : ` to ${moment(to)}`}${conditions && ` with ${conditions}`}`;

/** Returns the buttons that pause, resume and reset a subscription; false if the user may not do that. */
export function subscriptionButtons(subscription, allowedOnTopic, after, selectedTime) {
  const { subscription_name: name, state } = subscription;
  const action = (label, route, report, key) => button(label, async () => {
    const answer = await post(`${pathOf(subscription)}:${route}`, {});
    reportDone(answer.is_calling ? `${name} starts no more calls, but one still runs.` : report);
    await after();
  }, { 'aria-label': `${label} ${name}`, 'data-key': key });
  return mayControl(allowedOnTopic) && state !== 'DONE' && [
    state !== 'PAUSED' && lastError(subscription) && action('Retry', 'resume', `${name} tries again now.`),
    state === 'PAUSED' ? action('Resume', 'resume', `Resumed ${name}.`, name) : action('Pause', 'pause', `Paused ${name}.`, name),
    !subscription.replay && button('Reset…', () => askForReset(asConsumer(subscription), after, selectedTime?.()), { 'aria-label': `Reset ${name}` }),
  ];
}

function asConsumer(subscription) {
  const path = pathOf(subscription);
  return {
    name: subscription.subscription_name,
    topic: subscription.topic_name,
    isolation: 'read_committed',
    positions: async () => (await get(path)).partitions.map((each) => ({ partition: each.partition_id, next: each.next_offset, lag: each.lag })),
    move: (targets) => seekEach(path, targets),
  };
}

async function askToCreate() {
  const { topic, name, start, fields } = await consumerFields();
  const target = textInput({ required: true });
  const filters = textInput({ placeholder: '[{"value":{"type":["paid"]}}]' });
  const decode = checkbox('Send JSON for keys and values with a schema');
  const names = () => ({ topic_name: topic.value, subscription_name: name.value.trim() });
  ask({
    title: 'New subscription',
    content: [fields, field('Function', target, 'its ARN; on a local server, a URL'), field('Filters', filters, 'optional'), decode],
    verb: 'Create',
    change: async () => {
      const settings = JSON.stringify({ function: target.value.trim(), start: start.value, decode: decode.control.checked });
      const body = `${settings.slice(0, -1)},"filters":${checkedList(filters.value.trim() || '[]')}}`;
      // A PUT would change it.
      if (await getIfKnown(pathOf(names()))) {
        throw new Error('This topic has a subscription with this name already.');
      }
      return `Created the subscription ${(await put(pathOf(names()), body)).subscription_name}.`;
    },
    after: () => (location.hash = subscriptionLink(names()).hash),
  });
}

/** Returns the text, and not its value, because JSON.parse rounds large numbers. */
function checkedList(text) {
  try {
    if (Array.isArray(JSON.parse(text))) {
      return text;
    }
  } catch {
    // The error below says more than that of the parser.
  }
  throw new Error('The filters must be a JSON list, such as [{"value":{"type":["paid"]}}].');
}

function askToReplay(subscription, after) {
  const from = textInput({ required: true, value: toInput(Math.floor(Date.now() / 60_000 - 60) * 60_000) });
  const to = textInput({});
  const where = textInput({ placeholder: 'city=Oslo' });
  const parse = textInput({ placeholder: '<_> took <ms> ms' });
  const mark = h('select', {}, options(MARKS));
  const timeOf = (input) => {
    const time = fromInput(input.value);
    if (!Number.isFinite(time)) {
      throw new Error(TIME_EXAMPLES);
    }
    return new Date(time).toISOString();
  };
  ask({
    title: `Replay records to ${subscription.subscription_name}?`,
    content: [h('p', {}, 'The function gets the records of this range again, each with the header tidemark-replay. The subscription itself does not move.'),
      h('div', { class: 'pair' }, field('From', from, ZONE), field('To', to, 'optional')), field('Where', where, 'optional'),
      h('div', { class: 'pair' }, field('Format of lines', parse, 'optional'), field('Decimal mark', mark))],
    verb: 'Replay',
    change: async () => {
      const body = {
        from: timeOf(from), to: to.value.trim() ? timeOf(to) : undefined, where: where.value.trim() || undefined, parse: parse.value || undefined, decimal_mark: mark.value || undefined,
      };
      const { records, uncompared } = await countSelected(subscription.topic_name, body);
      await post(`${pathOf(subscription)}:replay`, body);
      return `Replaying ${count(records, 'record')}${notCompared(uncompared)}${subscription.filters.length ? ', or those of them that pass the filters' : ''}.`;
    },
    after,
  });
}

/** Fails where a replay would send nothing, or would need a decimal mark. */
async function countSelected(topic, selection) {
  let page;
  do {
    page = await get(withQuery(`${topicPath(topic)}/histogram`, { ...selection, buckets: 1, ...(page && { page_token: page.next_page_token }) }));
  } while (page.next_page_token);
  if (!page.data[0]?.at_most) {
    throw new Error('This selects no record.');
  }
  return { records: page.data[0].at_most, uncompared: page.uncompared };
}

function askToRedrive(subscription, after) {
  ask({
    title: `Redrive the dead letters of ${subscription.subscription_name}?`,
    content: h('p', {}, 'The function gets each dead letter that no earlier redrive has sent. A record that fails again becomes a new dead letter.'),
    verb: 'Redrive',
    change: () => post(`${pathOf(subscription)}:redrive`, {}).then(({ warning }) => warning ?? 'The redrive has started.'),
    after,
  });
}

function askToDelete(subscription, idOfTopic, refresh) {
  const identity = (id, each) => [id, each.function, each.start, each.filters];
  const name = subscription.subscription_name;
  ask({
    title: `Delete the subscription ${name}?`,
    content: h('p', {}, subscription.replay
      ? 'The replay ends, and its subscription goes on.'
      : 'Its function gets no more records, not even from a redrive or a replay, and its position is lost. Its dead letters stay.'),
    verb: 'Delete',
    isDangerous: true,
    change: async () => {
      const now = await Promise.all([topicId(subscription.topic_name), get(pathOf(subscription))]);
      await requireSame('subscription', identity(idOfTopic, subscription), identity(...now), refresh);
      await remove(pathOf(subscription));
      return `Deleted the subscription ${name}.`;
    },
    after: () => (location.hash = '/subscriptions'),
  });
}
