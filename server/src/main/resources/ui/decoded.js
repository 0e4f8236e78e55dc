/** Reads answers with decoded records or filters. Their numbers can have more digits than a number of JavaScript. */

/** Works like JSON.parse. In an answer with decoded records or filters, a number that would change keeps its text. */
export function parseAnswer(text) {
  const hasUserNumbers = ['"decoded_value":', '"decoded_key":', '"filters":[{'].some((field) => text.includes(field));
  return JSON.parse(text, hasUserNumbers && JSON.rawJSON ? keepDigits : undefined);
}

/** The page computes with the offset and the timestamp of a record, so those stay numbers. */
function keepDigits(key, value, { source }) {
  const changes = typeof value === 'number' && String(value) !== source;
  return changes && !('timestamp_type' in this) ? JSON.rawJSON(source) : value;
}

/** Returns the JSON of `decoded_key` or `decoded_value`; undefined if there is none. */
export const decodedText = (decoded) => JSON.stringify(decoded?.data);
