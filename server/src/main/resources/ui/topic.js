import { get, topicPath } from './api.js';
import { consumersPanel } from './consumers.js';
import { reportProblem } from './dialog.js';
import { h, redraw, title } from './dom.js';
import { Export } from './export.js';
import { offsetsIn, ZONE } from './format.js';
import { partitionsPanel } from './partitions.js';
import { RecordTable } from './records.js';
import { lacking } from './rights.js';
import { readScene } from './scene.js';
import { SearchBox } from './search.js';
import { loadConfigs, retention, settingsPanel } from './settings.js';
import { StatsPanel } from './stats.js';
import { fillTablePanel } from './tables.js';
import { Timeline } from './timeline.js';
import { headline } from './topics.js';
import { addressOf, changeAddress, differOnlyInLook, readAddress } from './view.js';
import { writeForm } from './write.js';

/**
 * Shows one topic: its time line, and below it records, a form to write, partitions, consumers, settings, and its table.
 * It asks for nothing that the user may not see, because the server logs each denied request.
 *
 * Data goes one way. A control calls `go`, which changes the address. Then each part gets the view of that address, and
 * a moment later its scene. view.js and scene.js define these.
 *
 * @param stays takes `update`, for a new address of this topic, and `close`
 */
export async function showTopic(main, isCurrent, topic, stays) {
  const { authorized_operations: allowed } = await get(`${topicPath(topic)}?include_authorized_operations=true`);
  const mayRead = allowed.includes('READ');
  const open = new AbortController();
  const readConfigs = async () => (allowed.includes('DESCRIBE_CONFIGS') ? loadConfigs(topic) : undefined);
  let [scene, configs] = await Promise.all([readScene(topic, readAddress().view, { partitions: [], signal: open.signal }), readConfigs()]);
  if (scene.error) {
    throw scene.error;
  }
  if (!isCurrent()) {
    return;
  }
  let { view } = scene;
  let nextScene = Promise.resolve(scene);

  const search = new SearchBox(go);
  const exports = new Export(topic, () => {
    go({});
    return nextScene;
  });
  const stats = new StatsPanel(topic, go);
  const table = new RecordTable(topic, go, search, exports, stats);
  const timeline = new Timeline(topic, go, search);
  // All above the tabs has its final height at once. Otherwise they would move under the pointer.
  timeline.element.hidden = scene.partitions.every((partition) => offsetsIn(partition) === 0);
  search.hint.before(timeline.legend);
  const subtitle = h('span', { class: 'late' });
  const partitions = partitionsPanel(topic, allowed.includes('ALTER'), go);
  const [settings, iceberg] = [h('div', { class: 'settings' }), h('div')];
  let shownSettings;
  let summarized;
  drawSettings();
  const tabs = tabsOf(go, [
    ['Records', mayRead ? table.element : lacking('READ')],
    allowed.includes('WRITE') ? ['Write', ...writeForm(topic, () => go({}))] : ['Write', lacking('WRITE')],
    ['Partitions', partitions.element],
    ['Consumers', ...consumersPanel(topic, allowed, () => view.from)],
    ['Settings', settings, reloadConfigs],
    configs ? ['Table', iceberg, () => fillTablePanel(iceberg, topic)] : ['Table', lacking('DESCRIBE_CONFIGS')],
  ]);
  const parts = [tabs, partitions, ...(mayRead ? [search, exports, stats, table, timeline] : [])];

  async function go(change, typedField) {
    if (isCurrent()) {
      changeAddress(topic, change, typedField);
      await update();
    }
  }

  function update() {
    const before = view;
    ({ view } = readAddress());
    if (!differOnlyInLook(before, view)) {
      nextScene = readScene(topic, view, { partitions: scene.partitions, signal: open.signal });
    }
    return draw();
  }

  async function draw() {
    const drawn = view;
    const { unread } = readAddress();
    if (unread.length) {
      reportProblem(`The URL has an invalid value for ${unread.join(' and ')}, which is ignored.`);
    }
    if (location.hash !== addressOf(topic, view)) {
      history.replaceState(history.state, '', addressOf(topic, view));
    }
    parts.forEach((part) => part.prepare(view));
    const read = await nextScene;
    if (drawn === view && isCurrent()) {
      scene = { ...read, view };
      await Promise.all([...parts.map((part) => part.load(scene)), summarize()]);
    }
  }

  async function reloadConfigs() {
    configs = await readConfigs();
    drawSettings();
    await summarize();
  }

  /** A new panel would lose the focus. */
  function drawSettings() {
    const wanted = JSON.stringify([configs, scene.partitions.map((partition) => partition.key_index)]);
    if (wanted !== shownSettings) {
      shownSettings = wanted;
      redraw(settings, settingsPanel(topic, scene.partitions, allowed, configs, () => go({}).then(reloadConfigs), settings.querySelector('details')?.open));
    }
  }

  async function summarize() {
    const kept = configs && retention(configs);
    const wanted = scene.stamp + kept;
    if (wanted !== summarized && !scene.error) {
      summarized = wanted;
      const line = await headline(topic, scene.partitions, mayRead);
      if (wanted === summarized) {
        subtitle.textContent = [line, kept].filter(Boolean).join(' · ');
      }
    }
  }

  stays({
    update,
    close: () => {
      open.abort();
      parts.forEach((part) => part.close?.());
    },
  });
  const zone = h('small', { class: 'quiet zone' }, `Time zone: ${ZONE}`);
  redraw(main, title(topic, { up: ['', 'Topics'], subtitle, tools: zone }), mayRead && timeline.element, tabs.element);
  await draw();
}

/** Returns the tabs as a part. The arrow keys select another one. A panel's third entry gets the scene when the panel opens. */
function tabsOf(go, panels) {
  const names = panels.map(([name]) => name.toLowerCase());
  let loaded;
  function choose(i) {
    loaded = undefined;
    buttons[i].focus();
    go({ tab: names[i] });
  }
  const buttons = panels.map(([name], i) => h('button', {
    type: 'button', role: 'tab', id: `tab-${i}`, 'aria-controls': `panel-${i}`,
    click: () => choose(i),
    keydown: (event) => {
      const step = { ArrowRight: 1, ArrowLeft: -1 }[event.key];
      if (step && !event.altKey) {
        choose((i + step + panels.length) % panels.length);
      }
    },
  }, name));
  const bodies = panels.map(([, element], i) => h('div', { role: 'tabpanel', id: `panel-${i}`, 'aria-labelledby': `tab-${i}` }, element));
  const placeOf = (view) => names.indexOf(view.tab ?? names[0]);
  return {
    element: h('section', { class: 'card tabs' }, h('div', { role: 'tablist', 'aria-label': 'Topic' }, buttons), bodies),
    prepare: (view) => buttons.forEach((button, i) => {
      button.setAttribute('aria-selected', i === placeOf(view));
      button.tabIndex = i === placeOf(view) ? 0 : -1;
      bodies[i].hidden = i !== placeOf(view);
    }),
    async load(scene) {
      if (placeOf(scene.view) !== loaded) {
        loaded = placeOf(scene.view);
        await panels[loaded][2]?.(scene);
      }
    },
  };
}
