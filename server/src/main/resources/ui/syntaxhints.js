// @ts-check

/** Explains an empty result if the search uses the syntax of another tool, such as `level:error` or `-health`. */

import { isKey, pathOf, quoted, written } from "./conditions.js";

/** @typedef {{path: string, operator: string, value: string}} Condition */

const WITH_REGEX = 'choose "Regular expression" under "More", and enter';

/**
 * @param {string} text the search, which has no conditions
 * @param {Map<string, unknown>} fields the paths that recent records have
 * @returns {string | undefined}
 */
export function textHint(text, fields) {
  const advice = adviceFor(text.trim(), fields);
  return advice && `The search finds the exact text ${quoted(text)}. ${advice}`;
}

/** @type {(text: string, fields: Map<string, unknown>) => string | undefined} */
function adviceFor(text, fields) {
  const [, name, list] = /^([^\s:]+)(?:: ?| in (?=\())\(?([^()]+)\)?$/i.exec(text) ?? [];
  if (name && fields.has(pathOf(name))) {
    return `For the field ${name}, write ${anyOf(pathOf(name), list.split(/,| or /i))}`;
  }
  const [, unwanted] = /^(?:-|not )(\p{L}.*)$/iu.exec(text) ?? [];
  if (unwanted) {
    return `To omit records with ${quoted(unwanted)}, enter that text in "Exclude" under "More".`;
  }
  const alternatives = text.split(/\s+or\s+/i);
  if (alternatives.length > 1) {
    return `To find any of these texts, ${WITH_REGEX} ${alternatives.map(escaped).join("|")}`;
  }
  const words = text.split(/\s+(?:and\s+)?/i);
  if (words.length > 1) {
    return `To allow other text between the words, ${WITH_REGEX} ${words.map(escaped).join(".*")}`;
  }
  return undefined;
}

/** @type {(condition: Condition) => string | undefined} */
export function conditionHint(condition) {
  const { path, operator, value } = condition;
  if (operator !== "=" || isKey(condition) || !/^[\w./-]+([,|][\w./-]+)+$/.test(value)) {
    return undefined;
  }
  const exact = `${written(path, "=", value)} finds only the exact value ${value}.`;
  return `${exact} For several values, write ${anyOf(path, value.split(/[,|]/))}`;
}

/** @type {(path: string, values: string[]) => string} */
const anyOf = (path, values) => values.map((value) => written(path, "=", value.trim())).join(" or ");

/** @type {(text: string) => string} */
const escaped = (text) => text.replace(/[\\^$.*+?()[\]{}|]/g, "\\$&");
