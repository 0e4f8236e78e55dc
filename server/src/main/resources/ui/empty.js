/** Says why a search has found nothing, from a look at the newest records. The commands do the same, in EmptyAnswer.java. */

import { field, isOrdering, nameOf, operand, textOf } from './conditions.js';
import { iso } from './format.js';
import { nearestName } from './nearest.js';
import { isObject, newest, sample } from './sample.js';
import { bytesOf } from './text.js';

const MAX_SHOWN = 40;

/**
 * Returns a sentence, or undefined if the records show no reason.
 *
 * @param range the parameters `from`, `to` and `partition`
 * @param conditions as `readSearch` returns them
 */
export async function whyEmpty(topic, range, conditions, signal) {
  const inRange = await sample(topic, range, signal);
  const sampled = inRange.isEmpty ? { partition: range.partition } : range;
  const { records, fields } = inRange.isEmpty ? await sample(topic, sampled, signal) : inRange;

  /** Asks the API about the times of the sample. It knows what a schema leaves out of the JSON, or shows as a text. */
  async function finds(path, allowed) {
    const from = iso(Math.min(...records.map((record) => record.timestamp))) || sampled.from;
    const page = await newest(topic, { ...sampled, from, filters: `[{${field(path, allowed)}}]` }, 1, signal);
    return page.data.length > 0;
  }

  for (const reason of records.length ? [missingField, textField, numberKey] : []) {
    for (const condition of conditions) {
      const sentence = await reason(condition, { records, fields, finds });
      if (sentence) {
        return sentence;
      }
    }
  }
  return inRange.isEmpty ? 'The range has no records.' : undefined;
}

async function missingField({ path }, { fields, finds }) {
  if (fields.has(path) || await finds(path, '[{"exists":true}]')) {
    return undefined;
  }
  const missing = `No recent record has the field ${nameOf(path)}.`;
  if (path.startsWith('value.') && !fields.get('value')?.some(isObject)) {
    return `${missing} Their values are not JSON objects. Choose "Search for this as text".`;
  }
  const nearest = nearestName(nameOf(path), [...fields.keys()].map(nameOf));
  return nearest ? `${missing} Did you mean ${nearest}?` : missing;
}

async function textField({ path, operator, value }, { fields, finds }) {
  const values = fields.get(path)?.filter((each) => each !== null) ?? [];
  if (!isOrdering(operator) || !values.length || values.some((each) => typeof each !== 'string')
    || await finds(path, `[{"compare":["<",${operand(value)}]},{"compare":[">=",${operand(value)}]}]`)) {
    return undefined;
  }
  const example = values[0].replace(new RegExp(`^(.{${MAX_SHOWN}}).+`, 'su'), '$1…');
  return `The field ${nameOf(path)} is a text, such as "${example}". The search cannot compare that with ${textOf(value)}.`;
}

/** Java's serializers write a long, an int or a short as its bytes, the highest first. */
function numberKey({ path, operator, value }, { records }) {
  const typed = textOf(value);
  if (path !== 'key' || operator !== '=' || !/^-?\d{1,19}$/.test(typed)) {
    return undefined;
  }
  const number = BigInt(typed);
  const size = records.filter(({ key, decoded_key: decoded }) => !decoded && (key.type === 'BINARY' || /\p{Cc}/u.test(key.data)))
    .map(({ key }) => (key.type === 'BINARY' ? atob(key.data ?? '') : bytesOf(key.data)).length)
    .find((length) => [8, 4, 2].includes(length) && BigInt.asIntN(8 * length, number) === number);
  const bytes = Array.from({ length: size }, (_, i) => Number(BigInt.asUintN(8, number >> BigInt(8 * (size - 1 - i)))));
  return size && `Recent keys are no texts, but have ${size} bytes. For the number ${typed}, use key=base64:${btoa(String.fromCharCode(...bytes))}`;
}
