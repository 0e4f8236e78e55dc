/** Reads answers with decoded records or filters. Their numbers can have more digits than a number of JavaScript. */

const texts = new WeakMap();

/** Works like JSON.parse. In an answer with decoded records or filters, a number that would change keeps its text. */
export function parseAnswer(text) {
  const hasUserNumbers = ['"decoded_value":', '"decoded_key":', '"filters":[{'].some((field) => text.includes(field));
  const answer = JSON.parse(text, hasUserNumbers && JSON.rawJSON ? keepDigits : undefined);
  if (hasUserNumbers) {
    keepTexts(answer.data ?? [answer], text);
  }
  return answer;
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
