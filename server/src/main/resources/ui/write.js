import { curlPost, post, topicPath } from './api.js';
import { copyButton, field, h } from './dom.js';

/** Returns a form that writes one record. */
export function writeForm(topic, partitions, written) {
  const key = h('input', { autocomplete: 'off', spellcheck: 'false' });
  const value = h('textarea', { rows: 5, spellcheck: 'false' });
  const headers = h('textarea', { rows: 2, spellcheck: 'false', placeholder: 'source: web' });
  const partition = h('select', {}, h('option', { value: '' }, 'automatic'),
    partitions.map(({ partition_id: id }) => h('option', { value: id }, id)));
  const result = h('p', { class: 'caption', role: 'status' });
  const path = `${topicPath(topic)}/records`;

  const body = () => {
    const record = { value: { type: 'STRING', data: value.value } };
    if (key.value) {
      record.key = { type: 'STRING', data: key.value };
    }
    if (partition.value) {
      record.partition_id = Number(partition.value);
    }
    const lines = headers.value.split('\n').filter((line) => line.includes(':'));
    if (lines.length) {
      record.headers = lines.map((line) => {
        const colon = line.indexOf(':');
        return { name: line.slice(0, colon).trim(), text: line.slice(colon + 1).trim() };
      });
    }
    return record;
  };

  return h('form', {
    class: 'write',
    submit: async (event) => {
      event.preventDefault();
      result.classList.remove('problem');
      try {
        const answer = await post(path, body());
        if (answer.error_code !== 200) {
          throw new Error(answer.message);
        }
        result.textContent = `Stored in partition ${answer.partition_id} at offset ${answer.offset}. ${answer.warning ?? ''}`.trim();
        await written();
        result.scrollIntoView({ block: 'nearest' });
      } catch (error) {
        result.classList.add('problem');
        result.textContent = error.message;
      }
    },
  },
  field('Value', value, 'text or JSON'), field('Key', key, 'optional'),
  field('Headers', headers, 'optional, one a line'), partitions.length > 1 ? field('Partition', partition) : null,
  h('div', { class: 'toolbar' }, h('button', {}, 'Write record'), copyButton('Copy as curl', () => curlPost(path, body()))),
  result);
}
