/** Views for the Iceberg tables of topics. */

import { get, getAtRoot, getIfKnown, list, post, remove, topicPath, user } from './api.js';
import { alterConfigs } from './consent.js';
import { ask, requireSame } from './dialog.js';
import { button, checkbox, copyButton, field, h, redraw, title } from './dom.js';
import { form } from './form.js';
import { count, number } from './format.js';
import { lacking, topicRights } from './rights.js';

const STATES = {
  ACTIVE: 'Active',
  PAUSED: 'Paused',
  BLOCKED: 'Blocked',
  TOPIC_DELETED: 'Topic deleted',
  DROPPING: 'Dropped; the next run deletes it',
};
const REFUSALS = { TIME: 'type time', RESERVED_NAME: 'reserved name' };
const FIXED_COLUMNS = 'kafka_partition, kafka_offset, kafka_timestamp, kafka_key, kafka_value, kafka_value_bytes, kafka_headers and kafka_error';
const FROM_SCHEMA = 'tidemark.table.schema';
const tablePath = (topic) => `${topicPath(topic)}/table`;
const lag = (table) => (table.lag === null ? '–' : count(table.lag, 'record'));
const heading = (names) => h('thead', {}, h('tr', {}, names.map((name) => h('th', { scope: 'col' }, name))));

/** Shows all tables, also those whose topic is deleted. */
export async function showTables(main, isCurrent) {
  const tables = await list('/tables');
  if (!isCurrent()) {
    return;
  }
  redraw(main, title('Tables'), tables.length
    ? h('table', { class: 'card tables' }, heading(['Topic', 'State', 'Lag', 'Rows with errors', 'Last error']),
      h('tbody', {}, tables.map((table) => h('tr', {},
        h('th', { scope: 'row' }, h('a', { href: `#/tables/${encodeURIComponent(table.topic_name)}` }, table.topic_name)),
        h('td', {}, STATES[table.state]),
        h('td', {}, lag(table)),
        h('td', { class: table.rows_with_error > 0 && 'problem' }, number(table.rows_with_error)),
        h('td', {}, table.last_error || '–')))))
    : h('p', { class: 'card quiet' }, `There are no tables${user ? ' that you have permission to see' : ''}. To query a topic in SQL, open it and choose Table.`));
}

/** Shows one table on a page of its own. */
export async function showTable(main, isCurrent, topic) {
  const panel = h('section', { class: 'card' });
  await fillTablePanel(panel, topic);
  if (isCurrent()) {
    redraw(main, title(topic, { up: ['tables', 'Tables'] }), panel);
  }
}

/** Returns what differs for another table of this name. Each run writes a new file of metadata into the same folder. */
const identityOf = async (table) =>
  [(await getIfKnown(topicPath(table.topic_name)))?.topic_id, table.state, table.columns, table.metadata_location?.replace(/[^/]*$/, '')];

/** Shows the table of a topic in `panel`, or the form that creates it. */
export async function fillTablePanel(panel, topic) {
  const refresh = () => fillTablePanel(panel, topic);
  const [table, allowed, subjects] = await Promise.all([getIfKnown(tablePath(topic)), topicRights(topic), getAtRoot('/subjects')]);
  const identity = table && allowed.includes('DELETE') && await identityOf(table);
  const hasSchema = subjects.includes(`${topic}-value`);
  const mayAddSchema = hasSchema && table?.state === 'ACTIVE' && allowed.includes('ALTER_CONFIGS')
    && !/true/i.test((await get(`${topicPath(topic)}/configs/${FROM_SCHEMA}`)).value);
  const offer = () => (allowed.includes('ALTER_CONFIGS')
    ? creation(topic, hasSchema, refresh)
    : lacking('ALTER_CONFIGS', 'topic', 'This topic has no table. Creating one'));
  redraw(panel, h('div', { class: 'iceberg' }, table ? details({ ...table, identity }, allowed, mayAddSchema, refresh) : offer()));
}

function configure(topic, configs) {
  return alterConfigs(topic, Object.entries(configs).map(([name, value]) => ({ name, value })));
}

function creation(topic, hasSchema, refresh) {
  const fromSchema = checkbox('A column for each field of values with a schema', { checked: hasSchema });
  const columns = h('input', { autocomplete: 'off', spellcheck: 'false', placeholder: 'id long, city string /to/city' });
  return form({
    content: [
      h('p', {}, 'This topic has no table. An Iceberg table has a row for each committed record, so you can query the topic with SQL.'),
      fromSchema,
      field('Typed columns', columns, 'optional; string, long, double, decimal(P,S), boolean or timestamp')],
    buttons: h('button', {}, 'Create table'),
    change: async () => {
      if (await getIfKnown(tablePath(topic))) {
        throw new Error('This table has been created in the meantime. Reload the page to see it.');
      }
      await configure(topic, { 'tidemark.table.enable': 'true', 'tidemark.table.columns': columns.value, [FROM_SCHEMA]: String(fromSchema.control.checked) });
    },
    after: refresh,
  });
}

function details(table, allowed, mayAddSchema, refresh) {
  const columns = [...table.columns, ...table.derived_columns];
  const refused = table.refused_columns.map((column) => `${column.name} (${REFUSALS[column.reason]})`);
  const mayRepair = refused.length > 0 && !table.repairing && table.state !== 'DROPPING' && allowed.includes('ALTER_CONFIGS');
  const facts = [
    ['Name', table.table_name],
    ['State', STATES[table.state]],
    ['Lag', lag(table)],
    table.missed_offsets > 0 && ['Missed', `${count(table.missed_offsets, 'offset')}, deleted before a run copied them`],
    ['Rows with errors', table.rows_with_error
      ? h('span', { class: 'problem' }, `${count(table.rows_with_error, 'row')} with a value that does not match its column type. The column kafka_error says why.`) : 'none'],
    ['Metadata', table.metadata_location ?? 'The next run creates the table.'],
    refused.length > 0 && ['Not readable by Spark', h('span', { class: 'problem' }, refused.join(', '))],
    table.repairing && ['Repair', 'The next runs replace the columns that Spark cannot read.'],
    ['Last error', table.last_error ? h('span', { class: 'problem' }, table.last_error) : 'none'],
  ].filter(Boolean);
  const action = (label, run) => allowed.includes('ALTER_CONFIGS') && button(label, () => run().then(refresh), { 'data-key': 'pause' });
  const enable = (value) => configure(table.topic_name, { 'tidemark.table.enable': value });
  return [
    h('dl', { class: 'facts' }, facts.map(([name, value]) => [h('dt', {}, name), h('dd', {}, value)])),
    table.duckdb_command && h('div', { class: 'command' },
      h('code', {}, table.duckdb_command), copyButton('Copy for DuckDB', () => table.duckdb_command)),
    columns.length > 0 && h('table', {}, heading(['Column', 'Type', 'Path in the value']),
      h('tbody', {}, columns.map((column) => h('tr', {},
        h('th', { scope: 'row' }, column.name), h('td', {}, column.type), h('td', {}, column.path ?? 'from the schema'))))),
    h('p', { class: 'quiet' }, `Every table has the columns ${FIXED_COLUMNS}.`),
    h('div', { class: 'toolbar' },
      h('button', { type: 'button', class: 'quiet-button', click: refresh }, 'Refresh'),
      table.state === 'ACTIVE' && action('Pause', () => enable('false')),
      table.state === 'PAUSED' && action('Resume', () => enable('true')),
      mayAddSchema && button('Add the columns of the schema…', () => askToAddSchema(table.topic_name, refresh)),
      mayRepair && button('Repair…', () => askToRepair(table.topic_name, refresh)),
      table.state !== 'DROPPING' && allowed.includes('DELETE') && button('Drop table…', () => askToDrop(table, refresh))),
  ];
}

function askToAddSchema(topic, after) {
  ask({
    title: `Add the columns of the schema to the table of ${topic}?`,
    content: h('p', {}, 'The next record with a schema adds a column for each field. Older rows have NULL there. To fill those too, drop the table and create it again.'),
    verb: 'Add',
    change: () => configure(topic, { [FROM_SCHEMA]: 'true' }).then(() => 'New rows get the columns of their schema.'),
    after,
  });
}

function askToRepair(topic, after) {
  ask({
    title: `Repair the table of ${topic}?`,
    content: h('p', {}, 'A column of type time becomes a string. A reserved name gets a trailing underscore, and also a number if that name is taken. All values are kept, but older snapshots expire. Queries that use these columns may need a change.'),
    verb: 'Repair',
    change: () => post(`${tablePath(topic)}:repair`, {}).then(() => `The next runs repair the table of ${topic}.`),
    after,
  });
}

function askToDrop(table, after) {
  const topic = table.topic_name;
  ask({
    title: `Drop the table of ${topic}?`,
    content: h('p', {}, 'All its rows are deleted. This cannot be undone. The topic and its configs are kept.'),
    verb: 'Drop',
    isDangerous: true,
    change: async () => {
      await requireSame('table', table.identity, await identityOf(await get(tablePath(topic))), after);
      await remove(tablePath(topic));
      return `Dropped the table of ${topic}.`;
    },
    after,
  });
}
