// @ts-check

/** A scene is a view together with what the API says about it now. All parts of a topic's page draw the same scene. */

import { get, topicPath } from "./api.js";
import { namesIn, needsCase, parameters, pathOf, readSearch } from "./conditions.js";
import { fieldsParameter } from "./fields.js";
import { iso } from "./format.js";

/** @import {Partition} from './api-types.ts' */

/**
 * @import {View} from './view.js'
 *
 * @typedef {{conditions: any[], search?: string, other?: string, refusal?: string | false}} Reading as `readSearch` returns it
 * @typedef {Record<string, string | number | boolean | undefined>} Query parameters of the API
 *
 * @typedef {object} Scene
 * @property {View} view
 * @property {Partition[]} partitions
 * @property {Error} [error] why the partitions are those of an earlier scene
 * @property {string} stamp changes when the topic's records do
 * @property {{committed?: string, written?: string}} ends the parameter `end_offsets` for the committed records, and
 *   for all records. With it, all parts count the same records while producers write.
 * @property {Reading} typed what the words in the search box mean without "Search for this as text"
 * @property {Reading} reading what is searched. With a `refusal`, no part may claim a result.
 * @property {Query} filter selects the records by partition and content
 * @property {Query} columns asks for the fields that the table can show
 * @property {Query} range the filter with the selected times. It does not know `view.offset` and `view.live`.
 *
 * @typedef {object} Part
 * @property {(view: View) => void} prepare shows the user's choices at once, and ends the requests for other ones
 * @property {(scene: Scene) => Promise<unknown> | void} load reads what it shows, unless it has that already
 * @property {() => void} [close] ends all requests
 */

const NEEDS_CASE = "Ignore case cannot be combined with != or key=. Turn it off, and list each spelling.";
const ONLY_POINT =
  "In a condition, a point is always the decimal separator. Write thousands as 1200, and a fraction as 1.2 or 1.2000.";
const OUT_OF_ORDER = 'The time range ends before it starts. Correct it, or choose "All times".';

/** The end offsets of more partitions would not fit into the URL of a histogram on AWS. */
const MAX_PARTITIONS_WITH_ENDS = 200;

let failures = 0;

/**
 * Never fails. If the API does not respond, each part of the page gets that error itself, and shows it.
 *
 * @param {string} topic
 * @param {View} view
 * @param {{partitions: Partition[], signal: AbortSignal}} context `partitions` are the last known ones
 * @returns {Promise<Scene>}
 */
export async function readScene(topic, view, { partitions, signal }) {
  const state = await get(`${topicPath(topic)}/partitions`, signal).then(
    ({ data }) => ({ partitions: data, stamp: stampOf(data), ends: endsOf(data) }),
    (error) => ({ partitions, error, stamp: `failure ${++failures}`, ends: {} }),
  );
  /** @type {Reading} */
  const typed = readSearch(view.search ?? "");
  typed.refusal ||= view.ignore_case && typed.conditions.some(needsCase) && NEEDS_CASE;
  typed.refusal ||=
    view.decimal_mark === "comma" &&
    typed.conditions.some(({ value }) => /^-?[1-9]\d{0,2}\.\d{3}$/.test(value)) &&
    ONLY_POINT;
  /** @type {Reading} */
  let reading = view.only_text || view.regex ? { conditions: [], search: view.search } : typed;
  if (view.to !== undefined && view.to < (view.from ?? 0)) {
    reading = { ...reading, refusal: OUT_OF_ORDER };
  }
  const { key, where } = parameters(reading.conditions);
  const [search, regex] = view.regex ? [undefined, reading.search] : [reading.search, undefined];
  const { exclude, parse } = view;
  const filter = {
    partition: view.partition,
    key,
    where,
    search,
    regex,
    exclude,
    parse,
    where_ignore_case: where && view.ignore_case,
    ignore_case: (reading.search ?? exclude) && view.ignore_case,
    decimal_mark: where && view.decimal_mark,
  };
  const [from, to] = [view.from, view.to].map((time) => (time === undefined ? undefined : iso(time)));
  const paths = [...reading.conditions.map(({ path }) => path), ...namesIn(view.fields ?? "").map(pathOf)];
  const columns = { fields: fieldsParameter(paths), parse };
  return { ...state, view, typed, reading, filter, columns, range: { from, to, ...filter } };
}

/** @type {(partitions: Partition[]) => string} */
const stampOf = (partitions) =>
  String(
    partitions.map((each) => [each.log_start_offset, each.last_stable_offset, each.high_watermark, each.size_bytes]),
  );

/** @type {(partitions: Partition[]) => Scene["ends"]} */
function endsOf(partitions) {
  if (partitions.length > MAX_PARTITIONS_WITH_ENDS) {
    return {};
  }
  return {
    committed: partitions.map((each) => `${each.partition_id}:${each.last_stable_offset}`).join(),
    written: partitions.map((each) => `${each.partition_id}:${each.high_watermark}`).join(),
  };
}
