/** The configs of a topic, and the button that deletes it. */

import { get, topicPath } from './api.js';
import { alterConfigs } from './consent.js';
import { askToDelete } from './deletion.js';
import { ask } from './dialog.js';
import { ACTIONS, button, checkbox, field, h, redraw, table, textInput } from './dom.js';
import { number, size } from './format.js';
import { lacking, mayOnCluster } from './rights.js';
import { configText, configValue } from './units.js';

const RETENTION = ['retention.ms', 'retention.bytes', 'cleanup.policy'];

const KEY_INDEX = 'tidemark.key.index';

const PROTECTION = 'tidemark.delete.protection';

/** The API lists Tidemark's own configs only if they are set. Those of a table have their own tab. */
const OWN = ['tidemark.commit.immediate', 'tidemark.schema.validate', 'tidemark.segment.compression', KEY_INDEX, PROTECTION];

export async function loadConfigs(topic) {
  const path = `${topicPath(topic)}/configs`;
  const [{ data: listed }, ...own] = await Promise.all([get(path), ...OWN.map((name) => get(`${path}/${name}`))]);
  return [...listed.filter((config) => !OWN.includes(config.name)), ...own];
}

const isOn = (configs, flag) => configs?.some(({ name, value }) => name === flag && /true/i.test(value));

function limits(configs) {
  const [ms, bytes, policy] = RETENTION.map((name) => configs.find((config) => config.name === name).value);
  const limit = (value) => (policy.includes('delete') && value >= 0 ? Number(value) : Infinity);
  return { ms: limit(ms), bytes: limit(bytes), isCompacted: policy.includes('compact') };
}

/** Returns how long a topic keeps its records, such as "records kept for 7 days". */
export function retention(configs) {
  const { ms, bytes, isCompacted } = limits(configs);
  const parts = [ms < Infinity && `for ${configText('retention.ms', String(ms))}`, bytes < Infinity && `up to ${size(bytes)} per partition`].filter(Boolean);
  return `${isCompacted ? 'newest record of each key' : 'records'} kept ${parts.join(' and ') || 'forever'}`;
}

/** Says how much is indexed, in the words of `topics describe`. */
function keyIndex(partitions) {
  if (!partitions.some((partition) => partition.key_index)) {
    return 'off, so a search for a key scans the topic.';
  }
  const sum = (name) => partitions.reduce((total, partition) => total + (partition.key_index?.[name] ?? 0), 0);
  const counts = ['indexed', 'missing', 'recent'].filter(sum).map((name) => `${number(sum(name))} ${name}`).join(', ');
  return [sum('missing') ? 'not complete yet.' : 'up to date.', counts && `Offsets: ${counts}.`,
    sum('recent') && 'Maintenance indexes recent records when it merges them into segments.'].filter(Boolean).join(' ');
}

/**
 * Returns the content of the tab Settings.
 *
 * @param allowed the operations that the user may do with the topic
 * @param configs undefined if the user may not see them
 * @param after runs after a config has changed
 */
export function settingsPanel(topic, partitions, allowed, configs, after, showsDefaults = false) {
  const deletion = (allowed.includes('DELETE') || mayOnCluster('DELETE'))
    && h('div', { class: 'deletion' }, isOn(configs, PROTECTION) ? `This topic cannot be deleted while ${PROTECTION} is true.`
      : button('Delete topic…', () => askToDelete(topic, allowed), { class: 'quiet-button problem' }));
  if (!configs) {
    return [lacking('DESCRIBE_CONFIGS'), deletion];
  }
  const mayEdit = allowed.includes('ALTER_CONFIGS');
  const configTable = (shown) => table(['Config', 'Value', { name: 'Note', class: 'quiet' }, ACTIONS], shown.map((config) => [
    config.name,
    configText(config.name, config.value),
    [config.is_default ? 'default' : 'set', !config.has_effect && ', no effect'],
    mayEdit && button('Edit…', () => askToEdit(topic, config, configs, after), { 'aria-label': `Edit ${config.name}` }),
  ]), 'stack configs');
  const isProminent = (config) => [...RETENTION, KEY_INDEX].includes(config.name) || !config.is_default;
  const others = configs.filter((config) => !isProminent(config));
  return [
    h('p', {}, `Retention: ${retention(configs)}.`, ' ',
      h('span', { class: 'quiet' }, 'The age of a record is based on its timestamp.')),
    h('p', {}, `Key index: ${keyIndex(partitions)}`),
    configTable(configs.filter(isProminent)),
    h('details', { open: showsDefaults }, h('summary', {}, `${others.length} more with default values`), configTable(others)),
    !mayEdit && lacking('ALTER_CONFIGS', 'topic', 'A change'),
    deletion,
  ];
}

function askToEdit(topic, { name, value, is_default: isDefault, synonyms }, configs, after) {
  const defaultValue = synonyms.find((each) => each.source === 'DEFAULT_CONFIG')?.value ?? '';
  const input = textInput({ value: configText(name, value) });
  const typed = () => configValue(name, input.value.trim());
  const useDefault = checkbox(`Use the default: ${configText(name, defaultValue) || 'empty'}`);
  const effect = h('div', { class: 'effect', role: 'status' });
  ask({
    title: `Edit a config of ${topic}`,
    content: h('div', { input: preview }, field(name, input, hintFor(name)), !isDefault && useDefault, effect),
    verb: 'Save',
    change: async () => {
      await alterConfigs(topic, [useDefault.control.checked ? { name, operation: 'DELETE' } : { name, value: typed() }]);
      return `Saved ${name}.`;
    },
    after,
  });

  function preview() {
    input.disabled = useDefault.control.checked;
    let next;
    try {
      next = useDefault.control.checked ? defaultValue : typed();
    } catch (error) {
      redraw(effect, error.message);
      return;
    }
    const changed = configs.map((config) => (config.name === name ? { name, value: next } : config));
    const isRetention = RETENTION.includes(name) && (name === 'cleanup.policy' ? /^(delete|compact|[, ])*$/ : /^[-+]?\d+$/).test(next);
    const startsCompaction = isRetention && limits(changed).isCompacted && !limits(configs).isCompacted;
    redraw(effect, isRetention ? `Retention: ${retention(changed)}.` : withUnit(name, next),
      startsCompaction && ' Compaction deletes all records without a key.');
  }

  preview();
  input.select();
}

function hintFor(name) {
  const hint = { ms: 'such as 90s, 30d or 1y', bytes: 'such as 500MB or 2GiB', index: 'true or false', compression: 'zstd or none' }[name.split('.').at(-1)];
  return { 'retention.ms': `${hint}, or forever`, 'retention.bytes': `${hint}, or unlimited` }[name] ?? hint;
}

/** Returns a number of milliseconds or bytes in a larger unit; undefined for other values. */
function withUnit(name, value) {
  const format = { ms: (ms) => configText(name, String(ms)), bytes: size }[name.split('.').at(-1)];
  return /^\d{1,15}$/.test(value) ? format?.(Number(value)) : undefined;
}
