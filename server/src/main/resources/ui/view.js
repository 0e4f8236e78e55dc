// @ts-check

/**
 * The view of a topic: all that the user has chosen, as one value. Only the address holds it. A control asks for a change,
 * and is drawn from the next view like each other part. So a reload, Back and a shared link give the same view.
 */

import { topicPath } from "./api.js";
import { iso } from "./format.js";
import { withinApi } from "./times.js";

/**
 * @typedef {{from: number, to: number}} Span
 *
 * @typedef {object} View Its fields are the parameters of the address. A missing one has its default.
 * @property {string} [tab] its name in lower case
 * @property {number} [from]
 * @property {number} [to] the first time that is left out
 * @property {Span} [zoom] the time that the bars cover
 * @property {string} [search] as the user has typed it
 * @property {boolean} [ignore_case]
 * @property {boolean} [only_text]
 * @property {boolean} [regex] whether the whole search is a regular expression
 * @property {string} [exclude] one or several strings, as `textsIn` reads them
 * @property {string} [parse] one or several formats of log lines, in the same form
 * @property {string} [decimal_mark]
 * @property {number} [partition]
 * @property {number} [offset] where the table begins
 * @property {boolean} [live]
 * @property {string} [order]
 * @property {string} [fields] the columns, as `read --fields` takes them
 * @property {string} [stats] the result of the aggregation, or several percentiles. Without it, the panel is closed.
 * @property {string} [of] the field of that result
 * @property {string} [group_by]
 * @property {string} [by] the bucket width, as the user has typed it
 * @property {number} [digits] the significant digits of percentiles
 * @property {string[]} [open] the opened records, each as `recordId` returns it
 *
 * @typedef {(change: View, typedField?: 'search' | 'day') => Promise<void>} Go
 *   goes to the next view. Without a change, it draws the same view from the records that exist now.
 */

/**
 * @template T
 * @typedef {{read: (text: string) => T | undefined, write: (value: T) => string}} Parameter
 */

const MAX_OPEN = 20;
const MAX_PERCENTILES = 5;

/** Keystrokes within this interval form one entry in the browser's history. */
const TYPING_MS = 2000;

/** @type {(...choices: string[]) => Parameter<string>} */
const oneOf = (...choices) => ({ read: (text) => choices.find((choice) => choice === text), write: String });
/** @type {Parameter<string>} */
const TEXT = { read: String, write: String };
/** @type {Parameter<boolean>} */
const FLAG = { read: (text) => (/^(true|false)$/.test(text) ? text === "true" : undefined), write: String };
/** @type {Parameter<number>} */
const NUMBER = { read: (text) => (/^\d{1,15}$/.test(text) ? Number(text) : undefined), write: String };
/** @type {Parameter<number>} */
const TIME = { read: readTime, write: iso };

/** @type {(text: string) => number | undefined} */
function readTime(text) {
  // In a typed link, the "+" before a UTC offset has become a space.
  const time = Date.parse(text.replace(/(?<=:[\d.]+) (?=\d\d:?\d\d$)/, "+"));
  return /^\d{4}\b/.test(text) && !Number.isNaN(time) ? withinApi(time) : undefined;
}

/**
 * Returns whether a string is a value of `stats`, such as `avg` or `p50,p99.9`.
 *
 * @type {(text: string) => boolean}
 */
export function isResult(text) {
  const parts = text.split(",");
  const arePercentiles =
    parts.length <= MAX_PERCENTILES && parts.every((part) => /^p(100|\d\d?(\.\d{1,9})?)$/.test(part));
  return arePercentiles || ["count", "sum", "avg", "min", "max", "last", "distinct"].includes(text);
}

/** @type {{[Name in keyof Required<View>]: Parameter<Required<View>[Name]>}} */
const PARAMETERS = {
  tab: oneOf("records", "write", "partitions", "consumers", "settings", "table"),
  from: TIME,
  to: TIME,
  zoom: {
    read: (text) => {
      const [from, to] = text.split("/").map(readTime);
      return from !== undefined && to !== undefined && from < to ? { from, to } : undefined;
    },
    write: ({ from, to }) => `${iso(from)}/${iso(to)}`,
  },
  search: TEXT,
  ignore_case: FLAG,
  only_text: FLAG,
  regex: FLAG,
  exclude: TEXT,
  parse: TEXT,
  decimal_mark: oneOf("point", "comma"),
  partition: NUMBER,
  offset: NUMBER,
  live: FLAG,
  order: oneOf("newest", "time"),
  fields: TEXT,
  stats: { read: (text) => (isResult(text) ? text : undefined), write: String },
  of: TEXT,
  group_by: TEXT,
  by: TEXT,
  digits: { read: (text) => (/^([1-9]|1[0-7])$/.test(text) ? Number(text) : undefined), write: String },
  open: {
    read: (text) => (/^\d{1,9}:\d{1,15}(,\d{1,9}:\d{1,15})*$/.test(text) ? text.split(",") : undefined),
    write: String,
  },
};

/** @type {Array<keyof View>} */
const FILTER = ["search", "ignore_case", "only_text", "regex", "exclude", "parse", "decimal_mark", "partition"];
/** @type {Array<keyof View>} */
const SELECTION = [...FILTER, "from", "to", "offset", "live"];
/** @type {Array<keyof View>} */
const AGGREGATION = [...SELECTION, "stats", "of", "group_by", "by", "digits"];
/** @type {Array<keyof View>} */
const LOOK = ["fields", "open"];

/**
 * An offset and the live view each select records in their own way, so they do not go with these fields.
 *
 * @type {Array<[keyof View, Array<keyof View>]>}
 */
const EXCLUSIONS = [
  ["offset", ["from", "to", "search", "exclude", "order", "live"]],
  ["live", ["from", "to", "offset"]],
];

const NAMES = /** @type {Array<keyof View>} */ (Object.keys(PARAMETERS));

/** @type {(names: Array<keyof View>) => (view: View) => string} */
const keyOf = (names) => (view) => JSON.stringify(names.map((name) => view[name]));

/** Returns a string that is equal for views with the same bars. */
export const barsKey = keyOf([...FILTER, "zoom"]);
/** Returns a string that is equal for views of the same records. */
export const selectionKey = keyOf(SELECTION);
/** Returns a string that is equal for views with the same aggregation. */
export const aggregationKey = keyOf(AGGREGATION);

/** @type {(one: View, other: View) => boolean} */
export function differOnlyInLook(one, other) {
  const differing = NAMES.filter((name) => keyOf([name])(one) !== keyOf([name])(other));
  return differing.length > 0 && differing.every((name) => LOOK.includes(name));
}

/** @type {(view: View) => boolean} */
export const hasTime = ({ from, to }) => from !== undefined || to !== undefined;

/** @type {(record: {partition_id: number, offset: number}) => string} */
export const recordId = (record) => `${record.partition_id}:${record.offset}`;

/**
 * Returns the view after a change. Of two fields that exclude each other, the one in the change stays.
 *
 * @type {(view: View, change: View) => View}
 */
export function changed(view, change) {
  const next = { ...view, ...change };
  NAMES.filter((name) => next[name] === false).forEach((name) => delete next[name]);
  next.search ||= undefined;
  next.exclude ||= undefined;
  next.parse ||= undefined;
  /** @type {(name: keyof View) => boolean} */
  const isSet = (name) => name in change && next[name] !== undefined;
  for (const [name, others] of EXCLUSIONS) {
    if (isSet(name)) {
      others.forEach((other) => delete next[other]);
    } else if (others.some(isSet)) {
      delete next[name];
    }
  }
  if (isSet("offset")) {
    next.partition ??= 0;
  } else if (next.partition === undefined) {
    delete next.offset;
  } else if (view.offset !== undefined && next.offset === undefined && !("offset" in change || "partition" in change)) {
    // The partition came with the offset, as from the link to a record. It must not narrow the search that replaces it.
    delete next.partition;
  }
  const keepsOpen = "open" in change || selectionKey(next) === selectionKey(view);
  return {
    ...next,
    tab: next.tab === "records" ? undefined : next.tab,
    open: keepsOpen && next.open?.length ? next.open.slice(-MAX_OPEN) : undefined,
  };
}

/**
 * Returns the view that the browser's address has now.
 *
 * @returns {{view: View, unread: string[]}} `unread` has the parameters whose values mean nothing
 */
export function readAddress() {
  const query = new URLSearchParams(location.hash.replace(/^[^?]*/, ""));
  const entries = NAMES.filter((name) => query.has(name)).map((name) => [
    name,
    PARAMETERS[name].read(query.get(name) ?? ""),
  ]);
  return {
    view: changed({}, Object.fromEntries(entries)),
    unread: entries.filter(([, value]) => value === undefined).map(([name]) => String(name)),
  };
}

/** @type {(topic: string, view: View) => string} */
export function addressOf(topic, view) {
  const query = new URLSearchParams(
    NAMES.filter((name) => view[name] !== undefined).map((name) => [
      name,
      /** @type {Parameter<any>} */ (PARAMETERS[name]).write(view[name]),
    ]),
  );
  return `#${topicPath(topic)}${query.size ? "?" : ""}${String(query).replace(/%(3A|2C|2F)/g, decodeURIComponent)}`;
}

/**
 * Returns the address that shows a record opened, in the table of its partition.
 *
 * @param {string} topic
 * @param {{partition_id: number, offset: number}} record
 * @param {View} view its formats and columns stay
 * @param {number} offset where the table begins
 */
export function addressOfRecord(topic, record, { parse, fields }, offset = record.offset) {
  return addressOf(topic, { partition: record.partition_id, offset, open: [recordId(record)], parse, fields });
}

/**
 * Makes a change in the address, as a step of the browser's history.
 *
 * @type {(topic: string, change: View, typedField?: string) => void}
 */
export function changeAddress(topic, change, typedField) {
  const { view } = readAddress();
  const next = changed(view, change);
  const address = addressOf(topic, next);
  const [before, after] = [view.search ?? "", next.search ?? ""];
  const goesOnTyping =
    typedField &&
    history.state?.typedField === typedField &&
    Date.now() - history.state.at < TYPING_MS &&
    (after.startsWith(before) || before.startsWith(after));
  if (address !== addressOf(topic, view)) {
    history[goesOnTyping ? "replaceState" : "pushState"]({ typedField, at: Date.now() }, "", address);
  }
}
