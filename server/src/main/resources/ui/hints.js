// @ts-check

/**
 * Says which conditions probably do not mean what the user thinks, and why a result is empty. The CLI does the same, in
 * SearchHints.java.
 */

import {
  equalsText,
  field,
  isKey,
  isNumber,
  isOrdering,
  isTime,
  nameOf,
  namesBeforeOperators,
  needsCase,
  operand,
  pathOf,
  quoted,
  textOf,
  written,
} from "./conditions.js";
import { iso } from "./format.js";
import { nearestName } from "./nearest.js";
import { isObject, newest, sample } from "./sample.js";
import { conditionHint, textHint } from "./syntaxhints.js";
import { bytesOf } from "./text.js";

/**
 * @import {RangeRecord, RecordPage} from './api-types.ts'
 * @import {Query, Reading} from './scene.js'
 * @import {Condition} from './syntaxhints.js'
 * @import {View} from './view.js'
 *
 * @typedef {Map<string, unknown[]>} Fields the values of the sampled records, by path
 *
 * @typedef {object} Evidence What a rule knows about the search and the topic.
 * @property {RangeRecord[]} records the sample, newest first
 * @property {Fields} fields
 * @property {Condition[]} conditions all conditions of the search
 * @property {(path: string, allowed: string) => Promise<RecordPage> | undefined} findInSample
 * @property {(path: string, allowed: string, otherwise: boolean) => Promise<boolean>} finds
 * @property {Query} range
 * @property {boolean} [ignoresCase]
 *
 * @typedef {string | false | undefined} Hint
 * @typedef {(condition: Condition, evidence: Evidence) => Hint} Rule
 * @typedef {(condition: Condition, evidence: Evidence) => Promise<Hint>} AsyncRule
 */

const MAX_SHOWN = 40;

/**
 * Returns at most one hint for each condition, based on the newest records. If the search has found records, checks
 * that would need a second scan are skipped.
 *
 * @param {string} topic
 * @param {Query} range the parameters `from`, `to`, `partition`, `decimal_mark` and `parse`
 * @param {Reading} reading as `readSearch` returns it
 * @param {boolean | undefined} hasRecords whether the result has any; undefined for the live view
 * @param {AbortSignal} signal
 * @param {View} view
 */
export async function hintsFor(topic, range, { conditions, search }, hasRecords, signal, view) {
  const { ignore_case: ignoresCase, search: typed = "" } = view;
  if (hasRecords === false && !view.regex && /\||\.\*/.test(search ?? "")) {
    return [
      `The search finds the exact text ${search}. For a regular expression, choose "Regular expression" under "More".`,
    ];
  }
  const mayHideName = search !== undefined && !view.only_text && !view.regex && /[=<>]/.test(typed);
  const areMet = hasRecords && !conditions.some((condition) => condition.beginsAlternative);
  const doubtful = conditions.filter(
    (condition) =>
      !areMet || condition.operator !== "=" || (!ignoresCase && hasCase(condition)) || isBareWord(condition),
  );
  if (hasRecords !== false && !doubtful.length && !mayHideName) {
    return [];
  }
  const inRange = await sample(topic, range, signal);
  const sampled = inRange.isEmpty ? { ...range, from: undefined, to: undefined } : range;
  /** @type {Pick<Evidence, "records" | "fields">} */
  const { records, fields } = inRange.isEmpty ? await sample(topic, sampled, signal) : inRange;

  // A probe must not fail for a decimal mark that the search itself did not need.
  /** @type {(path: string, allowed: string, span: Query) => Promise<RecordPage>} */
  const probe = (path, allowed, span) =>
    newest(
      topic,
      { ...sampled, ...span, decimal_mark: range.decimal_mark ?? "point", filters: `[{${field(path, allowed)}}]` },
      1,
      signal,
    );

  const times = records.map((record) => record.timestamp);
  const lastTime = times[times.length - 1];
  const isSorted = times[0] > lastTime && lastTime >= 0 && times.every((time, i) => i === 0 || time <= times[i - 1]);
  const span = () => (Math.min(...times) < 0 ? {} : { from: iso(Math.min(...times)), to: iso(Math.max(...times) + 1) });

  /**
   * Asks the API about the times of the sample. Unless it is sorted by time, most other records may have them too.
   *
   * @type {Evidence["findInSample"]}
   */
  const findInSample = (path, allowed) =>
    hasRecords && !inRange.isWhole && !isSorted ? undefined : probe(path, allowed, span());

  /**
   * Only the API knows what a schema leaves out of the JSON, or shows as a text.
   *
   * @type {Evidence["finds"]}
   */
  const finds = async (path, allowed, otherwise) => {
    const page = await findInSample(path, allowed);
    return page ? page.data.length > 0 : otherwise;
  };

  const rules = areMet
    ? [hiddenField, otherField, keptUnread, thousands, statusClass]
    : [
        hiddenField,
        missingField,
        otherCase,
        otherField,
        keptUnread,
        thousands,
        statusClass,
        numberField,
        textField,
        numberKey,
      ];
  if (hasRecords === false) {
    rules.push(conditionHint);
  }
  const hints = new Set(mayHideName ? fieldsAsText(typed, conditions, fields) : []);
  for (const condition of records.length ? doubtful : []) {
    for (const rule of areMet && condition.operator === "=" ? [otherCase, otherField] : rules) {
      const hint = await rule(condition, { records, fields, conditions, finds, findInSample, range, ignoresCase });
      if (hint) {
        hints.add(hint);
        break;
      }
    }
  }
  if (hints.size || hasRecords !== false) {
    return [...hints];
  }
  if (inRange.isEmpty) {
    return ["The range has no records."];
  }
  // Quotes and the options say that the user means the exact text.
  const isBareText = search !== undefined && search === typed && !view.only_text && !view.regex;
  return [isBareText && textHint(search, fields)].filter(Boolean);
}

/**
 * The syntax can take the name of a field as a text, or a part of that name.
 *
 * @type {(typed: string, conditions: Condition[], fields: Fields) => string[]}
 */
function fieldsAsText(typed, conditions, fields) {
  const known = [...fields.keys()].flatMap((path) => [path, nameOf(path)]);
  /** @type {string[]} */
  const names = namesBeforeOperators(typed, known);
  return names
    .filter((name) => !conditions.some(({ path }) => path === pathOf(name)))
    .map((name) => {
      const advice = /^[\p{L}_@$][\p{L}\p{N}_@$.-]*$/u.test(name)
        ? `Write ${name}="" for the empty value, and compare only with a number or a time.`
        : `Put its name in double quotes: ${quoted(name)}`;
      return `The search has no condition for the field ${name}. ${advice}`;
    });
}

/** @type {Rule} */
const hiddenField = ({ path, operator, value }, { fields }) =>
  path === "key" &&
  fields.has("value.key") &&
  `${path} refers to the record's ${path}. For the field with that name, write value.${path}${operator}${value}`;

/** @type {(condition: Condition) => boolean} */
const isBareWord = ({ path, operator, value }) =>
  /^[\p{L}_@$]/u.test(value) && operand(value).startsWith('"') && !isKey({ path, operator, value });

/** @type {Rule} */
const otherField = (condition, { fields }) =>
  isBareWord(condition) &&
  fields.has(pathOf(condition.value)) &&
  `${written(condition.path, condition.operator, condition.value)} compares with the string ${quoted(condition.value)}, ` +
    `and not with the field ${condition.value}. A condition cannot compare two fields.`;

/** @type {(path: string, fields: Fields) => string[]} */
const textsAt = (path, fields) => fields.get(path)?.filter((each) => typeof each === "string") ?? [];

/** @type {(one: string, other: string) => boolean} */
const isSameText = (one, other) => one.toLowerCase() === other.toLowerCase();

/** @type {(condition: Condition) => boolean} */
const hasCase = (condition) =>
  equalsText(condition) &&
  !needsCase(condition) &&
  textOf(condition.value).toLowerCase() !== textOf(condition.value).toUpperCase();

/** @type {Rule} */
function otherCase(condition, { fields, conditions, ignoresCase }) {
  const { path, value } = condition;
  const other =
    !ignoresCase &&
    hasCase(condition) &&
    textsAt(path, fields).find(
      (text) =>
        isSameText(text, textOf(value)) &&
        !conditions.some((named) => named.path === path && textOf(named.value) === text),
    );
  return (
    other &&
    `${written(path, "=", value)} does not find ${quoted(other)}. ` +
      (conditions.some(needsCase) ? 'Name each spelling, with "or".' : '"Ignore case" finds it too.')
  );
}

/** @type {AsyncRule} */
async function keptUnread({ path, operator, value }, { fields, findInSample }) {
  if (operator !== "!=" || !(isNumber(value) || isTime(value)) || !textsAt(path, fields).length) {
    return undefined;
  }
  // No value is both, so the API goes through the whole sample. Without its answer, only a word is certain.
  const page = await findInSample(path, `[{"compare":["=",${operand(value)},"!=",${operand(value)}]}]`);
  // An example above the field is a record that cannot be decoded, which no condition finds.
  const example =
    page && !path.startsWith(`${page.uncompared?.example.field}.`)
      ? page.uncompared?.example.value
      : textsAt(path, fields).find((text) => /^(?!.*(nan|inf))\p{L}\D{0,59}$/iu.test(text));
  return (
    example &&
    `${written(path, operator, value)} also finds each value that it cannot compare, such as ${quoted(example)}.`
  );
}

/**
 * People write 5xx for the HTTP statuses from 500 to 599, and so do a few logs.
 *
 * @type {Rule}
 */
function statusClass({ path, operator, value }, { fields }) {
  /** @type {(text: string) => boolean} */
  const isClass = (text) => /^\dxx$/i.test(text);
  const example =
    isClass(value) &&
    !textsAt(path, fields).some(isClass) &&
    fields.get(path)?.find((each) => !isObject(each) && /^\d{3}$/.test(String(each)));
  return (
    Boolean(example) &&
    `The field ${nameOf(path)} is a number in recent records, such as ${example}. Write ${written(path, operator, `${value[0]}*`)}`
  );
}

/** @type {Rule} */
function thousands({ path, value }, { fields, range }) {
  const withPoint = textsAt(path, fields).filter((text) => /^-?\d*\.\d+$/.test(text));
  return (
    !range.decimal_mark &&
    isNumber(value) &&
    withPoint.length > 0 &&
    withPoint.every((text) => /^-?[1-9]\d{0,2}\.\d{3}$/.test(text)) &&
    `In ${nameOf(path)}, the point of "${withPoint[0]}" counts as the decimal separator. If it separates thousands, choose the decimal separator "comma".`
  );
}

/**
 * The levels of pino and bunyan are numbers, so `level=error` finds nothing.
 *
 * @type {Rule}
 */
function numberField(condition, { fields }) {
  const values = fields.get(condition.path) ?? [];
  return (
    !isKey(condition) &&
    equalsText(condition) &&
    /^\p{L}+$/u.test(textOf(condition.value)) &&
    values.length > 0 &&
    values.every((each) => typeof each === "number") &&
    `The field ${nameOf(condition.path)} is a number in recent records, such as ${values[0]}.`
  );
}

/** @type {AsyncRule} */
async function missingField({ path }, { records, fields, finds }) {
  const isPlainJson =
    !records.some((record) => record.decoded_key || record.decoded_value) &&
    (fields.get("value") ?? []).every(isObject);
  if (fields.has(path) || (await finds(path, '[{"exists":true}]', !isPlainJson))) {
    return undefined;
  }
  const missing = `No recent record has the field ${nameOf(path)}.`;
  if (path.startsWith("value.") && !fields.get("value")?.some(isObject)) {
    return `${missing} Their values are neither JSON objects nor in a known format. Enter a parse pattern under "More", or choose "Search for this as text".`;
  }
  return missing + didYouMean(path, fields);
}

/**
 * Returns a question with a space before it, or an empty text.
 *
 * @type {(path: string, fields: Fields) => string}
 */
export function didYouMean(path, fields) {
  // The object that lacks the field is not what the user has meant.
  const others = [...fields.keys()].filter(
    (other) => !path.startsWith(`${other}.`) || !fields.get(other)?.some(isObject),
  );
  const nearest =
    [path, `lambda.${nameOf(path)}`]
      .filter((name) => fields.has(`value.${name}`))
      .map((name) => nameOf(`value.${name}`))[0] ??
    (!fields.has(path) && nearestName(nameOf(path), others.map(nameOf)));
  return nearest ? ` Did you mean ${nearest}?` : "";
}

/** @type {AsyncRule} */
async function textField({ path, operator, value }, { fields, finds }) {
  const values =
    ((path === "value" && fields.get("value.value")) || fields.get(path))?.filter(
      (each) => each !== null && each !== "",
    ) ?? [];
  if (
    !isOrdering(operator) ||
    !values.length ||
    values.some((each) => typeof each !== "string") ||
    (await finds(path, `[{"compare":["<",${operand(value)}]},{"compare":[">=",${operand(value)}]}]`, true))
  ) {
    return undefined;
  }
  const example = String(values[0]).replace(new RegExp(`^(.{${MAX_SHOWN}}).+`, "su"), "$1…");
  return `The field ${nameOf(path)} is a string, such as "${example}". The search cannot compare that with ${textOf(value)}.`;
}

/**
 * Java's serializers write a long, an int or a short as its bytes, the highest first.
 *
 * @type {Rule}
 */
function numberKey({ path, operator, value }, { records }) {
  const typed = textOf(value);
  if (path !== "key" || operator !== "=" || !/^-?\d{1,19}$/.test(typed)) {
    return undefined;
  }
  const number = BigInt(typed);
  const size = records
    .filter(({ key, decoded_key: decoded }) => !decoded && (key.type === "BINARY" || /\p{Cc}/u.test(String(key.data))))
    .map(({ key }) => (key.type === "BINARY" ? atob(String(key.data ?? "")) : bytesOf(key.data)).length)
    .find((length) => [8, 4, 2].includes(length) && BigInt.asIntN(8 * length, number) === number);
  if (!size) {
    return undefined;
  }
  const bytes = Array.from({ length: size }, (_, i) => Number(BigInt.asUintN(8, number >> BigInt(8 * (size - 1 - i)))));
  return `Recent keys are binary, and have ${size} bytes. For the number ${typed}, use key=base64:${btoa(String.fromCharCode(...bytes))}`;
}
