/** The form that writes one record. */

import { curlPost, getAtRoot, post, topicPath } from './api.js';
import { checkbox, copyButton, field, h, redraw, textInput } from './dom.js';
import { form } from './form.js';
import { addressOfRecord } from './view.js';

/** Returns the form, and the function that offers the partitions of a scene and the subjects of the registry in it. */
export function writeForm(topic, written) {
  const key = textInput();
  const value = h('textarea', { rows: 5, spellcheck: 'false' });
  const subjects = { value: h('select'), key: h('select') };
  const subjectFields = h('div', { class: 'pair', hidden: true },
    Object.entries(subjects).map(([part, choice]) => field(`Subject for the ${part}`, choice)));
  const tombstone = checkbox('Tombstone: a key without a value', {
    change: ({ target }) => (key.required = value.disabled = subjects.value.disabled = target.checked),
  });
  const headers = h('textarea', { rows: 2, spellcheck: 'false', placeholder: 'source: web' });
  const partition = h('select', {}, h('option', { value: '' }, 'automatic'));
  const partitionField = field('Partition', partition);
  partitionField.hidden = true;
  const result = h('p', { class: 'caption', role: 'status' });
  const path = `${topicPath(topic)}/records`;

  /** Returns the request as text, because JSON.parse would round the user's numbers. */
  const body = () => `{${[
    !tombstone.control.checked && payload('value', value.value, subjects.value.value),
    key.value && payload('key', key.value, subjects.key.value),
    partition.value && `"partition_id":${partition.value}`,
    headers.value.trim() && `"headers":${JSON.stringify(parseHeaders(headers.value))}`,
  ].filter(Boolean).join(',')}}`;

  /** The idempotency key of each request that has not succeeded yet. Its answer may be lost, so a new try has the same key. */
  const keys = new Map();

  async function change() {
    result.textContent = '';
    const request = body();
    keys.set(request, keys.get(request) ?? crypto.getRandomValues(new Uint32Array(4)).join('-'));
    const answer = await post(path, request, undefined, { 'Idempotency-Key': keys.get(request) }).catch((cause) => {
      throw cause.isTemporary ? new Error(`${cause.message.replace(/[^.?]$/, '$&.')} You can try again: the record is stored only once.`, { cause }) : cause;
    });
    if (answer.error_code !== 200) {
      throw new Error(answer.message);
    }
    keys.delete(request);
    redraw(result, `Stored in partition ${answer.partition_id} at offset ${answer.offset}${answer.repeated ? ', by the earlier attempt' : ''}. ${answer.warning ?? ''} `,
      h('a', { href: addressOfRecord(topic, answer, {}) }, 'Show it'));
  }

  /** Keeps what the user has chosen. At first, that is the subject which Kafka's clients would take. */
  async function offerChoices({ partitions }) {
    partition.append(...partitions.slice(partition.length - 1).map(({ partition_id: id }) => h('option', { value: id }, id)));
    partitionField.hidden = partitions.length === 1;
    const names = await getAtRoot('/subjects');
    for (const [part, choice] of Object.entries(subjects)) {
      const chosen = subjectFields.hidden ? `${topic}-${part}` : choice.value;
      choice.replaceChildren(h('option', { value: '' }, 'none: store as a string'),
        ...names.map((name) => h('option', { value: name, selected: name === chosen }, name)));
    }
    subjectFields.hidden = !names.length;
  }

  const element = form({
    className: 'write',
    content: [field('Value', value, 'text or JSON'), field('Key', key, 'optional'), tombstone, subjectFields,
      field('Headers', headers, 'optional, one per line'), partitionField],
    buttons: [h('button', {}, 'Write record'), copyButton('Copy as curl', () => curlPost(path, body()))],
    change,
    after: () => written().then(() => result.scrollIntoView({ block: 'nearest' })),
  });
  element.append(result);
  return [element, offerChoices];
}

/** Returns the key or the value as a field of the request. */
function payload(part, text, subject) {
  if (!subject) {
    return `"${part}":${JSON.stringify({ type: 'STRING', data: text })}`;
  }
  try {
    JSON.parse(text);
  } catch (cause) {
    throw new Error(`The ${part} is not valid JSON, which the subject ${subject} requires. Put a string in double quotes. ${cause.message}`, { cause });
  }
  return `"${part}":{"subject":${JSON.stringify(subject)},"data":${text}}`;
}

/** The first colon or equals sign of a line ends the name. */
function parseHeaders(lines) {
  return lines.split('\n').flatMap((line, i) => {
    const [, name, text] = line.trim().match(/^([^:=]+)[:=](.*)/s) ?? [];
    if (line.trim() && !name) {
      throw new Error(`Line ${i + 1} of the headers needs a name and a value, as in "source: web" or "source=web".`);
    }
    return name ? [{ name: name.trim(), text: text.trim() }] : [];
  });
}
