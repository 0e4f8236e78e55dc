import { get, topicPath } from './api.js';
import { consumersPanel } from './consumers.js';
import { h, redraw, title } from './dom.js';
import { iso, number, size } from './format.js';
import { RecordTable } from './records.js';
import { lacking } from './rights.js';
import { hasKeyIndex, loadConfigs, retention, settingsPanel } from './settings.js';
import { fillTablePanel } from './tables.js';
import { Timeline } from './timeline.js';
import { withinApi } from './times.js';
import { headline } from './topics.js';
import { writeForm } from './write.js';

/**
 * Shows one topic: its time line, and below it records, a form to write, partitions, consumers, settings, and its table.
 * It asks for nothing that the user may not see, because the server logs each denied request.
 */
export async function showTopic(main, isCurrent, topic, query) {
  const [{ data: partitions }, { authorized_operations: allowed }] = await Promise.all(
    [get(`${topicPath(topic)}/partitions`), get(`${topicPath(topic)}?include_authorized_operations=true`)]);
  const mayRead = allowed.includes('READ');
  const readConfigs = async () => (allowed.includes('DESCRIBE_CONFIGS') ? loadConfigs(topic) : undefined);
  let configs = await readConfigs();
  if (!isCurrent()) {
    return undefined;
  }
  const selected = selection(query);
  const subtitle = h('span', { class: 'late' });
  const table = new RecordTable(topic, partitions, query, () => {
    remember(topic, timeline.selection, table);
    timeline.count(table.filter());
  });
  if (mayRead) {
    await table.search.learnFields();
    if (!isCurrent()) {
      return undefined;
    }
  }
  const timeline = new Timeline(topic, table.filter(), async (chosen) => {
    remember(topic, chosen, table);
    await table.show(chosen);
  }, (example) => table.search.showExample('timeline', example));
  // All above the tabs has its final height at once. Otherwise they would move under the pointer.
  timeline.element.hidden = partitions.every((partition) => partition.high_watermark === partition.log_start_offset);
  table.search.hint.before(timeline.legend);
  const settings = h('div', { class: 'settings' }, settingsPanel(topic, partitions, allowed, configs, reloadConfigs));
  const settingsState = () => JSON.stringify([configs, partitions.map((partition) => partition.key_index)]);
  let shownSettings = settingsState();
  const write = writeForm(topic, partitions, () => reload());
  const iceberg = h('div', {});
  const views = tabs([
    ['Records', mayRead ? table.element : lacking('READ')],
    allowed.includes('WRITE') ? ['Write', ...write] : ['Write', lacking('WRITE')],
    ['Partitions', partitionTable(partitions)],
    ['Consumers', ...consumersPanel(topic, allowed, () => timeline.selection?.from)],
    ['Settings', settings, reloadConfigs],
    configs ? ['Table', iceberg, () => fillTablePanel(iceberg, topic)] : ['Table', lacking('DESCRIBE_CONFIGS')],
  ]);
  redraw(main, title(topic, { up: ['', 'Topics'], subtitle }), mayRead && timeline.element, views);

  async function reloadConfigs() {
    configs = await readConfigs();
    if (hasKeyIndex(configs) || partitions[0].key_index) {
      await reloadPartitions();
    }
    if (configs && settingsState() !== shownSettings) {
      shownSettings = settingsState();
      redraw(settings, settingsPanel(topic, partitions, allowed, configs, reloadConfigs, settings.querySelector('details').open));
      await summarize();
    }
  }

  async function reloadPartitions() {
    const fresh = (await get(`${topicPath(topic)}/partitions`)).data;
    partitions.splice(0, partitions.length, ...fresh);
  }

  /** Reads the ends of the partitions again, so that a new record appears. */
  async function reload() {
    await reloadPartitions();
    await Promise.all([showRecords(undefined), summarize()]);
  }

  async function showRecords(chosen) {
    if (mayRead) {
      await Promise.all([timeline.load(chosen), table.show(chosen)]);
    }
  }

  async function summarize() {
    subtitle.textContent = [await headline(topic, partitions, mayRead), configs && retention(configs)].filter(Boolean).join(' · ');
  }

  await Promise.all([showRecords(selected), summarize()]);
  return () => [table, timeline].forEach((part) => part.close());
}

function selection(query) {
  const from = withinApi(Date.parse(query.get('from')));
  const to = withinApi(Date.parse(query.get('to')));
  return from < to ? { from, to } : undefined;
}

/** Stores the selected time, the search and its order in the URL, so that the user can share it. */
function remember(topic, chosen, table) {
  const state = { from: chosen && iso(chosen.from), to: chosen && iso(chosen.to), ...table.state() };
  const text = new URLSearchParams(Object.entries(state).filter(([, value]) => value !== undefined)).toString();
  history.replaceState(null, '', `#${topicPath(topic)}${text ? `?${text}` : ''}`);
}

function partitionTable(partitions) {
  const names = ['Partition', 'Log start', 'Last stable offset', 'End', 'Offsets', 'Size'];
  return h('table', { class: 'partitions' },
    h('thead', {}, h('tr', {}, names.map((name) => h('th', { scope: 'col', class: 'number' }, name)))),
    h('tbody', {}, partitions.map((partition) => h('tr', {}, [
      partition.partition_id,
      partition.log_start_offset,
      partition.last_stable_offset,
      partition.high_watermark,
      partition.high_watermark - partition.log_start_offset,
    ].map((value) => h('td', { class: 'number' }, number(value))), h('td', { class: 'number' }, size(partition.size_bytes))))));
}

/** Returns tabs: one panel is visible, and the arrow keys select another one. A panel's third part runs when it opens. */
function tabs(panels) {
  const buttons = panels.map(([name], i) => h('button', {
    type: 'button', role: 'tab', id: `tab-${i}`, 'aria-controls': `panel-${i}`,
    click: () => open(i),
    keydown: (event) => {
      const step = { ArrowRight: 1, ArrowLeft: -1 }[event.key];
      if (step) {
        open((i + step + panels.length) % panels.length).focus();
      }
    },
  }, name));
  const bodies = panels.map(([, element], i) => h('div', { role: 'tabpanel', id: `panel-${i}`, 'aria-labelledby': `tab-${i}` }, element));
  function open(chosen) {
    buttons.forEach((button, i) => {
      button.setAttribute('aria-selected', i === chosen);
      button.tabIndex = i === chosen ? 0 : -1;
      bodies[i].hidden = i !== chosen;
    });
    panels[chosen][2]?.();
    return buttons[chosen];
  }
  open(0);
  return h('section', { class: 'card' }, h('div', { role: 'tablist', 'aria-label': 'Topic' }, buttons), bodies);
}
