/** Reads answers with decoded records or filters. Their numbers can have more digits than a number of JavaScript. */

const texts = new WeakMap();

/** For the `fields` of a record, the position of each name in the response. */
const fieldPositions = new WeakMap();

const STRING = /"[^"\\]*(?:\\.[^"\\]*)*"/.source;
const FIELD = new RegExp(`(${STRING}):${STRING},?`, 'g');
const FIELDS = new RegExp(`"fields":\\{((?:${FIELD.source})*)\\}`, 'g');

/** Works like JSON.parse. In an answer with decoded records or filters, a number that would change keeps its text. */
export function parseAnswer(text) {
  const hasUserNumbers = ['"decoded_value":', '"decoded_key":', '"filters":[{'].some((field) => text.includes(field));
  const answer = JSON.parse(text, hasUserNumbers && JSON.rawJSON ? keepDigits : undefined);
  if (hasUserNumbers) {
    keepTexts(answer.data ?? [answer], text);
  }
  if (/"\d+":"/.test(text) && Array.isArray(answer.data)) {
    keepFieldOrder(answer.data.map((record) => record?.fields).filter(Boolean), text);
  }
  return answer;
}

/** An object lists names such as "2020" before all others, so their order must come from the text. */
function keepFieldOrder(fieldsOfRecords, text) {
  const names = text.matchAll(FIELDS).flatMap(([, fields]) => fields.matchAll(FIELD)).map(([, name]) => JSON.parse(name));
  const positions = new Map([...new Set(names)].map((name, i) => [name, i]));
  fieldsOfRecords.forEach((fields) => fieldPositions.set(fields, positions));
}

/** Returns the entries of a record's `fields` in the order of the response. */
export function fieldEntries(fields) {
  const positions = fieldPositions.get(fields);
  const entries = Object.entries(fields);
  return positions ? entries.sort(([one], [other]) => positions.get(one) - positions.get(other)) : entries;
}

/** Notes the decoded JSON of each record as the server wrote it. JSON.stringify would change escapes, and sort fields such as "20". */
function keepTexts(records, text) {
  const start = /"decoded_(?:key|value)":\{"type":"\w+","schema_id":\d+,"data":/g;
  const token = /"[^"\\]*(?:\\.[^"\\]*)*"|[{}]/g;
  for (const decoded of records.flatMap((record) => [record.decoded_key, record.decoded_value])) {
    if (decoded?.data !== undefined && start.test(text)) {
      token.lastIndex = start.lastIndex;
      for (let depth = 1; depth > 0;) {
        const [found] = token.exec(text);
        depth += Number(found === '{') - Number(found === '}');
      }
      texts.set(decoded, text.slice(start.lastIndex, token.lastIndex - 1));
      start.lastIndex = token.lastIndex;
    }
  }
}

/** The page computes with the offset and the timestamp of a record, so those stay numbers. */
function keepDigits(key, value, { source }) {
  const changes = typeof value === 'number' && String(value) !== source;
  return changes && !('timestamp_type' in this) ? JSON.rawJSON(source) : value;
}

/** Returns the JSON of `decoded_key` or `decoded_value`; undefined if there is none. */
export const decodedText = (decoded) => texts.get(decoded);
