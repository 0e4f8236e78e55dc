/** Views for the schema registry: its subjects, their versions, and what changed between two. */

import { getAtRoot, postAtRoot, segment, user } from './api.js';
import { ask } from './dialog.js';
import { diff } from './diff.js';
import { button, copyButton, facts, field, h, link, numeric, options, redraw, textInput, title } from './dom.js';
import { count } from './format.js';
import { Listing } from './listing.js';
import { mayRegisterSchemas, topicRights } from './rights.js';

const TYPES = { AVRO: 'Avro', PROTOBUF: 'Protobuf', JSON: 'JSON Schema' };
/** JSON that fits into a line of this length stays in one. */
const LINE_LENGTH = 100;
/** So many unchanged lines are shown around a change. */
const CONTEXT = 4;

const subjectPath = (subject) => `/subjects/${encodeURIComponent(subject)}`;
const getVersion = (subject, version) => getAtRoot(`${subjectPath(subject)}/versions/${version}?deleted=${version !== 'latest'}`);

/** Returns the address of the view of a subject. */
export const subjectLink = (subject, parameters) =>
  `#/schemas/${encodeURIComponent(subject)}${parameters ? `?${new URLSearchParams(parameters)}` : ''}`;

/** Shows all subjects with their latest versions. */
export async function showSubjects(main, isCurrent) {
  const subjects = await getAtRoot('/subjects');
  if (!isCurrent()) {
    return;
  }
  const listing = new Listing({
    noun: 'subject',
    columns: ['Subject', 'Type', numeric('Version'), numeric('ID')],
    text: (subject) => subject,
    cells: (subject) => [link('schemas', subject)],
    moreCells: (subject) => getVersion(subject, 'latest').then((latest) => [TYPES[latest.schemaType], latest.version, latest.id]),
    empty: `There are no schemas${user ? ' that you have permission to see' : ''}. Register one with "tidemark schemas register", or use ${location.origin} as the schema registry URL of a Kafka client.`,
  });
  redraw(main, title('Schemas', { tools: mayRegisterSchemas() && button('Register schema…', () => askToRegister()) }), h('section', { class: 'card subjects' }, listing.element));
  await listing.show(subjects);
}

/** Shows the version in the query, or the latest. With `since`, it shows what has changed since that version. */
export async function showSubject(main, isCurrent, subject, query) {
  const [live, config, mayWrite] = await Promise.all([
    getAtRoot(`${subjectPath(subject)}/versions`),
    getAtRoot(`/config/${encodeURIComponent(subject)}?defaultToGlobal=true`),
    mayRegister(subject),
  ]);
  const [number, since] = [Number(query.get('version')) || live.at(-1), Number(query.get('since'))];
  const [shown, earlier] = await Promise.all([getVersion(subject, number), since && getVersion(subject, since)]);
  if (!isCurrent()) {
    return;
  }
  const go = (version, other) => (location.hash = subjectLink(subject, other ? { version, since: other } : { version }));
  const others = live.filter((version) => version !== number);
  const previous = others.findLast((version) => version < number);
  redraw(main,
    title(subject, {
      up: ['schemas', 'Schemas'],
      subtitle: `${TYPES[shown.schemaType]} · ${count(live.length, 'version')} · compatibility ${config.compatibilityLevel}`,
      tools: mayWrite && button('New version…', () => askToRegister(shown, () => showSubject(main, isCurrent, subject, query))),
    }),
    h('section', { class: 'card schema' },
      h('div', { class: 'toolbar' },
        choice('Version', [...others, number], number, (version) => go(version, version !== since && since)),
        others.length > 0 && choice('Compare with', [0, ...others], since, (version) => go(number, version)),
        previous && !since && h('button', { type: 'button', class: 'quiet-button', click: () => go(number, previous) }, 'Show changes'),
        copyButton('Copy schema', () => readable(shown))),
      versionFacts(shown),
      earlier ? changes(earlier, shown) : h('pre', {}, readable(shown))));
}

/** The subjects of a topic have its ACLs. Other subjects need WRITE on any topic. */
async function mayRegister(subject) {
  const [, topic] = subject.match(/^([\w.-]{1,249})-(?:key|value)$/) ?? [];
  return topic ? (await topicRights(topic)).includes('WRITE') : mayRegisterSchemas();
}

/** @param base the version that the new one begins with, and whose references it keeps; undefined for a new subject */
function askToRegister(base, refresh) {
  const subject = textInput({ required: true, value: base?.subject, readonly: Boolean(base) });
  const type = h('select', {}, options(TYPES));
  const schema = h('textarea', { rows: 12, required: true, spellcheck: 'false' }, base && readable(base));
  type.value = base?.schemaType ?? 'AVRO';
  const name = () => base?.subject ?? subject.value.trim();
  ask({
    title: base ? 'New version' : 'Register a schema',
    content: [field('Subject', subject, 'such as orders-value, for the values of the topic orders'), field('Type', type), field('Schema', schema)],
    verb: 'Register',
    change: async () => {
      if (!(await mayRegister(name()))) {
        throw new Error('This requires the WRITE permission on the topic of the subject.');
      }
      const { id } = await postAtRoot(`/subjects/${segment(name())}/versions`,
        { schemaType: type.value, schema: schema.value, references: base?.references });
      return `The subject ${name()} has this schema, with the ID ${id}.`;
    },
    after: () => (location.hash === subjectLink(name()) ? refresh() : (location.hash = subjectLink(name()))),
  });
}

/** Returns a list of versions to choose from, newest first. The version 0 stands for none. */
function choice(label, versions, chosen, choose) {
  const options = versions.toSorted((a, b) => (b || Infinity) - (a || Infinity))
    .map((version) => h('option', { value: version, selected: version === chosen }, version || 'none'));
  return h('label', {}, `${label} `, h('select', { 'data-key': label, change: (event) => choose(Number(event.target.value)) }, options));
}

function versionFacts(version) {
  const references = (version.references ?? []).map((reference) => h('div', {}, `${reference.name}: `,
    h('a', { href: subjectLink(reference.subject, { version: reference.version }) }, `${reference.subject}, version ${reference.version}`)));
  return facts([
    ['ID', version.id],
    ['GUID', version.guid],
    version.deleted && ['State', 'Soft-deleted'],
    references.length > 0 && ['References', references],
    version.metadata && ['Metadata', JSON.stringify(version.metadata)],
  ]);
}

/** Returns the lines that differ, with some around them. References and metadata can change while the text stays. */
function changes(earlier, later) {
  const whole = (version) => [
    readable(version),
    ...(version.references ?? []).map((reference) => `// ${reference.name}: ${reference.subject}, version ${reference.version}`),
    ...(version.metadata ? [`// metadata: ${JSON.stringify(version.metadata)}`] : []),
  ].join('\n');
  const lines = diff(whole(earlier), whole(later));
  const isShown = lines.map((_, i) => lines.slice(Math.max(0, i - CONTEXT), i + CONTEXT + 1).some((line) => line.kind !== 'same'));
  const total = (kind) => count(lines.filter((line) => line.kind === kind).length, 'line');
  const listing = h('pre', { class: 'changes' });
  lines.forEach(({ kind, text }, i) => {
    if (isShown[i]) {
      listing.append(h({ added: 'ins', removed: 'del', same: 'span' }[kind], {}, text));
    } else if (i === 0 || isShown[i - 1]) {
      listing.append(h('span', { class: 'quiet' }, '⋯'));
    }
  });
  return [
    h('p', { class: 'caption', role: 'status' }, `From version ${earlier.version} to ${later.version}: ${total('added')} added, ${total('removed')} removed`),
    listing,
  ];
}

function readable(version) {
  return version.schemaType === 'PROTOBUF' ? version.schema.replaceAll('\r\n', '\n').trimEnd() : indented(version.schema);
}

/** Spreads JSON over lines. It works on the text, because JSON.parse would round large numbers. */
function indented(json) {
  const tokens = json.match(/"(?:[^"\\]|\\.)*"|[{}[\],:]|[^\s"{}[\],:]+/g);
  let next = 0;
  const value = (indent) => {
    const first = tokens[next++];
    if (first !== '{' && first !== '[') {
      return first;
    }
    const entries = [];
    while (tokens[next] !== '}' && tokens[next] !== ']') {
      const key = first === '{' ? `${tokens[(next += 2) - 2]}: ` : '';
      entries.push(key + value(`${indent}  `));
      next += tokens[next] === ',' ? 1 : 0;
    }
    const last = tokens[next++];
    const line = entries.join(', ');
    // Each field and each property gets a line of its own, so that a change marks only that one.
    const holdsObjects = entries.some((entry) => (first === '[' ? entry.startsWith('{') : /^"(properties|fields)": /.test(entry)));
    const isList = first === '{' && entries.length > 0 && entries.every((entry) => entry.endsWith('}'));
    return holdsObjects || isList || line.includes('\n') || indent.length + line.length > LINE_LENGTH
      ? `${first}\n${entries.map((entry) => `${indent}  ${entry}`).join(',\n')}\n${indent}${last}`
      : first + line + last;
  };
  return value('');
}
