import { get, list, offsets, post, topicPath, user } from './api.js';
import { ask } from './dialog.js';
import { button, card, checkbox, field, h, link, numeric, options, parameter, redraw, setParameter, textInput, title } from './dom.js';
import { age, count, moment, number, offsetsIn, size } from './format.js';
import { Listing } from './listing.js';
import { mayCreateTopics } from './rights.js';
import { countBetween } from './times.js';
import { configValue } from './units.js';

const MINUTE = 60_000;
const RATE_MINUTES = 5;

/** Kafka's own topics begin with an underscore. So do those of its tools, such as _schemas. The command load keeps its notes in a topic. */
const isInternal = (topic) => topic.topic_name.startsWith('_') || topic.topic_name === 'tidemark-loads';

/** Shows all topics with their size, rate and newest record. */
export async function showTopics(main, isCurrent) {
  const topics = await list('/topics?include_authorized_operations=true');
  if (!isCurrent()) {
    return;
  }
  const ordinary = topics.filter((topic) => !isInternal(topic));
  const listing = new Listing({
    noun: 'topic',
    columns: ['Topic', ...['Records', 'Size', 'Write rate', 'Newest record'].map(numeric)],
    text: (topic) => topic.topic_name,
    cells: (topic) => [link('topics', topic.topic_name)],
    moreCells: measuredCells,
    empty: user ? 'There are no topics that you have permission to see.' : 'There are no topics yet. Create the first one here, or write with any Kafka client.',
    tools: ordinary.length < topics.length && checkbox(`Show ${count(topics.length - ordinary.length, 'internal topic')}`,
      {
        checked: Boolean(parameter('internal')),
        change: ({ target }) => {
          setParameter('internal', target.checked && 'true');
          showChosen();
        },
      }),
  });
  const showChosen = () => listing.show(parameter('internal') ? topics : ordinary);
  redraw(main, title('Topics', { tools: mayCreateTopics() && button('New topic…', askToCreate) }), card(listing.element));
  await showChosen();
}

async function measuredCells({ topic_name: topic, authorized_operations: allowed }) {
  const partitions = (await get(`${topicPath(topic)}/partitions`)).data;
  const measured = await measures(topic, partitions, allowed.includes('READ'));
  return [
    h('span', { title: 'Based on offsets, so it includes transaction markers and records that compaction has removed' }, number(measured.records)),
    size(measured.size),
    rate(measured),
    measured.newest ? h('span', { title: moment(measured.newest) }, age(measured.newest)) : undefined,
  ];
}

const rate = ({ perMinute }) => {
  if (perMinute === undefined) {
    return undefined;
  }
  if (!perMinute) {
    return 'idle';
  }
  return perMinute >= 60 ? `${number(Math.round(perMinute / 60))} per second` : `${number(Math.ceil(perMinute))} per minute`;
};

/**
 * The rate comes from a histogram, so it needs the permission to read. A damaged batch can fail the rate or the newest
 * time. They are left out then, so that the sound records are still shown.
 */
async function measures(topic, partitions, mayRead) {
  const now = Date.now();
  const [found, recent] = await Promise.all([
    offsets(partitions.map(({ partition_id: partition }) => ({ topic, partition, timestamp: -3 }))).catch(() => []),
    mayRead ? countBetween(topic, now - RATE_MINUTES * MINUTE, now + MINUTE).catch(() => undefined) : undefined,
  ]);
  const sum = (value) => partitions.reduce((total, partition) => total + value(partition), 0);
  return {
    records: sum(offsetsIn),
    size: sum((partition) => partition.size_bytes),
    stored: sum((partition) => partition.stored_bytes),
    newest: Math.max(0, ...found.map((answer) => answer.timestamp)),
    perMinute: recent && recent.at_least / RATE_MINUTES,
  };
}

/** Returns a line such as "230 KB · 1 partition · newest 3 days ago". */
export async function headline(topic, partitions, mayRead) {
  const measured = await measures(topic, partitions, mayRead);
  return [
    measured.stored < measured.size ? `${size(measured.size)}, stored as ${size(measured.stored)}` : size(measured.size),
    count(partitions.length, 'partition'),
    rate(measured),
    measured.newest ? `newest ${age(measured.newest)}` : null,
  ].filter(Boolean).join(' · ');
}

function askToCreate() {
  const name = textInput({ required: true });
  const partitions = h('input', { type: 'number', min: 1, max: 1000, value: 1, required: true });
  const retention = textInput();
  ask({
    title: 'New topic',
    content: [field('Name', name, 'letters, digits, . _ -'), field('Partitions', partitions),
      field('Retention', retention, 'such as 30d, 1y or forever; empty for the default')],
    verb: 'Create',
    change: async () => {
      const value = retention.value.trim() && configValue('retention.ms', retention.value.trim());
      const created = await post('/topics', {
        topic_name: name.value.trim(), partitions_count: Number(partitions.value), configs: value ? [{ name: 'retention.ms', value }] : [],
      });
      return `Created the topic ${created.topic_name}.`;
    },
    after: () => (location.hash = topicPath(name.value.trim())),
  });
}

/** Returns the inputs that each new queue or subscription needs, and their fields. It offers the topics that allow `operation`. */
export async function consumerFields(operation) {
  const names = (await list('/topics?include_authorized_operations=true'))
    .filter((topic) => !isInternal(topic) && (!operation || topic.authorized_operations.includes(operation))).map((topic) => topic.topic_name);
  const topic = h('select', { required: true }, h('option', { value: '' }, names.length ? 'Choose…' : 'There are no topics'),
    names.map((value) => h('option', { value }, value)));
  const name = textInput({ required: true });
  const start = h('select', {}, options({ latest: 'Latest: only new records', earliest: 'Earliest: the oldest record' }));
  return { topic, name, start, fields: [field('Topic', topic), field('Name', name), field('Start from', start)] };
}
