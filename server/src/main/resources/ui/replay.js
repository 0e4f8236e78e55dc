// @ts-check

/** Describes a replay, and has the form that starts one. The form counts the records before the user confirms. */

import { getIfKnown, post } from "./api.js";
import { ask, reportDone } from "./dialog.js";
import { button, checkbox, field, h, options, redraw, textInput } from "./dom.js";
import { count, iso, moment, sum, toInput, words, ZONE } from "./format.js";
import { readScene } from "./scene.js";
import { MARKS, notCompared } from "./search.js";
import { TIME_EXAMPLES, typedTime } from "./timeinput.js";
import { Count, withinApi } from "./times.js";
import { changed, readAddress } from "./view.js";

/** @import {Subscription, Uncompared} from './api-types.ts' */

/**
 * @import {Query} from './scene.js'
 * @import {View} from './view.js'
 *
 * @typedef {NonNullable<Subscription["replay"]>} Progress
 * @typedef {Pick<Progress, "from" | "to" | "conditions">} Range
 * @typedef {Subscription & {replay: Progress}} Replay
 * @typedef {Pick<Subscription, "topic_name" | "subscription_name" | "filters">} Owner
 * @typedef {{from: number, to?: number, filter: Query, records: number, uncompared?: Uncompared, isHeldBack: boolean}} Plan
 */

const TYPING_PAUSE_MS = 400;
const HOUR_MS = 3_600_000;

/** @type {(replay: Replay) => string[]} */
function lossesOf({ partitions, replay }) {
  const [letters, deleted] = [sum(partitions, "dead_letters"), sum(partitions, "skipped")];
  return [
    letters > 0 ? count(letters, "dead letter") : "",
    deleted > 0 ? `${count(deleted, "offset")} deleted before delivery` : "",
    replay.uncompared > 0 ? `${count(replay.uncompared, "record")} could not be compared` : "",
  ].filter(Boolean);
}

/**
 * Returns a state such as "done, 362 records handled". A replay that has left records out is never "done".
 *
 * @param {Replay} replay
 */
export function replayText(replay) {
  const { handled, held_back: heldBack } = replay.replay;
  const losses = lossesOf(replay);
  const left = sum(replay.partitions, "lag");
  return [
    replay.state === "DONE" && losses.length > 0 ? "ended incomplete" : words(replay.state),
    `${count(handled, "record")} handled`,
    left > 0 && `${count(left, "offset")} left`,
    heldBack > 0 && `${count(heldBack, "offset")} held back by an open transaction`,
    ...losses,
  ]
    .filter(Boolean)
    .join(", ");
}

/** @type {(range: Range) => string} */
export function rangeText({ from, to, conditions }) {
  const times = `from ${from === 0 ? "the first record" : moment(from)}${to === null ? "" : ` to ${moment(to)}`}`;
  return conditions ? `${times} with ${conditionsText(conditions)}` : times;
}

/** @param {string} conditions JSON, or a fixed text after the replay has dropped them */
function conditionsText(conditions) {
  const fields = conditions.startsWith("{") ? JSON.parse(conditions) : undefined;
  // The CLI sends patterns, for which the search box has no syntax.
  if (!fields || fields.filters) {
    return conditions;
  }
  const { key, where, search, regex, exclude } = fields;
  return (
    [
      typeof key === "string" && `key=${key}`,
      where,
      search && `the text ${JSON.stringify(search)}`,
      regex && `the regular expression ${regex}`,
      exclude && `the exclusion of ${Array.isArray(exclude) ? JSON.stringify(exclude) : exclude}`,
    ]
      .filter(Boolean)
      .join(", and ") || "no conditions"
  );
}

/**
 * Returns the fields that select records, with the values of a topic's view, and the function that reads them.
 *
 * @param {View} view
 */
function selectionFields(view) {
  // The last hour is only a proposal for a user who has selected nothing. It must not narrow a search.
  const hasSelection = [view.from, view.to, view.search, view.exclude].some((part) => part !== undefined);
  const first = hasSelection ? view.from : Math.floor(Date.now() / 60_000) * 60_000 - HOUR_MS;
  const from = textInput({ value: first === undefined ? "" : toInput(first), placeholder: "The first record" });
  const to = textInput({ value: view.to === undefined ? "" : toInput(view.to), placeholder: "No end" });
  const search = textInput({ value: view.search, placeholder: "Text, or conditions: city=Oslo or age>=18" });
  const ignoreCase = checkbox("Ignore case", { checked: view.ignore_case });
  const onlyText = checkbox("Search for this as text", { checked: view.only_text });
  const regex = checkbox("Regular expression", { checked: view.regex });
  const exclude = textInput({ value: view.exclude });
  const parse = textInput({ value: view.parse, placeholder: "<_> took <ms> ms" });
  const mark = h("select", {}, options(MARKS));
  mark.value = view.decimal_mark ?? "";
  const hasOptions = [view.ignore_case, view.only_text, view.regex, view.exclude, view.parse, view.decimal_mark].some(
    Boolean,
  );
  const more = h(
    "details",
    { open: hasOptions },
    h("summary", {}, "More search options"),
    h("div", { class: "field" }, ignoreCase, onlyText, regex),
    field("Exclude", exclude, "text to exclude"),
    h("div", { class: "pair" }, field("Parse pattern", parse), field("Decimal separator", mark)),
  );
  return {
    content: [
      h("div", { class: "pair" }, field("From", from, ZONE), field("To", to, "optional")),
      field("Search", search, "optional"),
      more,
    ],
    showOptions: () => (more.open = true),
    read: () =>
      changed(
        {},
        {
          from: timeIn(from),
          to: timeIn(to, timeIn(from)),
          search: search.value,
          ignore_case: ignoreCase.control.checked,
          only_text: onlyText.control.checked,
          regex: regex.control.checked,
          exclude: exclude.value,
          parse: parse.value,
          decimal_mark: mark.value || undefined,
        },
      ),
  };
}

/** @type {(input: HTMLInputElement, rangeStart?: number) => number | undefined} */
function timeIn(input, rangeStart) {
  if (!input.value.trim()) {
    return undefined;
  }
  const time = typedTime(input.value, rangeStart);
  if (time === undefined) {
    throw new Error(TIME_EXAMPLES);
  }
  return withinApi(time);
}

/**
 * Counts what a view selects, by the rules of the search box.
 *
 * @type {(topic: string, view: View, signal: AbortSignal) => Promise<Plan>}
 */
async function planOf(topic, view, signal) {
  const { from = 0, to } = view;
  if (to !== undefined && to <= from) {
    throw new Error("To is exclusive, so it must be after From.");
  }
  const { reading, filter } = await readScene(topic, view, { partitions: [], signal });
  if (reading.refusal) {
    throw new Error(reading.refusal);
  }
  const counter = new Count(topic, { times: [from, to], unit: undefined, by: undefined }, filter);
  while (!counter.isComplete) {
    await counter.step(signal);
  }
  const records = counter.buckets[0]?.at_most ?? 0;
  return { from, to, filter, records, uncompared: counter.uncompared, isHeldBack: Boolean(counter.isHeldBack) };
}

/** @type {(plan: Plan, owner: Owner) => unknown[]} */
function effectOf({ records, uncompared, isHeldBack, to }, { filters }) {
  const notes = [
    filters.length > 0 && "This count ignores the subscription's filters, which also apply to the replay.",
    isHeldBack && "An open transaction holds back further records, which are not counted. The replay waits for them.",
    to !== undefined && to > Date.now() && "Records that arrive after the start are not replayed.",
  ];
  const amount = `${filters.length > 0 ? "at most " : ""}${count(records, "record")}`;
  return [
    h("strong", {}, `This selects ${records ? amount : "no record"}${notCompared(uncompared)}.`),
    notes.filter(Boolean).map((note) => h("small", {}, note)),
  ];
}

/** @type {(plan: Plan, range: Range) => boolean} */
function selectsSame({ from, to = null, filter }, range) {
  const stored = range.conditions.startsWith("{") ? JSON.parse(range.conditions) : {};
  const hasSameSearch = [...Object.keys(filter), "filters"].every((name) => filter[name] === stored[name]);
  return from === range.from && to === range.to && hasSameSearch;
}

/**
 * Opens the form. On the page of a topic, it begins with the selection of the timeline and the search box.
 *
 * @param {Owner} owner
 * @param {string} path that of the owner
 * @param {() => unknown} after
 */
export async function askToReplay(owner, path, after) {
  const { view } = readAddress();
  const fields = selectionFields(view);
  const effect = h("div", { class: "effect", role: "status" });
  const existing = h("div", { class: "effect existing" });
  let unfinished = await findUnfinished();
  let counting = new AbortController();
  /** @type {Plan | undefined} */
  let plan;
  const confirm = ask({
    title: `Replay records to ${owner.subscription_name}?`,
    content: [
      h(
        "p",
        {},
        "The function receives these records again, each with the header tidemark-replay. The subscription keeps its position.",
      ),
      view.partition !== undefined &&
        h("p", {}, `A replay covers all partitions, and not only partition ${view.partition}.`),
      h("div", { input: () => preview(TYPING_PAUSE_MS) }, fields.content),
      effect,
      existing,
    ],
    verb: "Replay",
    change: start,
    after,
  });
  const dialog = confirm.closest("dialog");
  dialog.addEventListener("close", () => counting.abort());
  await preview(0);

  /** @returns {Promise<Replay | undefined>} */
  async function findUnfinished() {
    const found = await getIfKnown(`${path}-replay`);
    return found?.replay && found.state !== "DONE" ? found : undefined;
  }

  /** @param {number} delayMs */
  async function preview(delayMs) {
    counting.abort();
    counting = new AbortController();
    const { signal } = counting;
    plan = undefined;
    redraw(effect, h("span", { class: "quiet" }, "Counting…"));
    drawChoices();
    await new Promise((resume) => setTimeout(resume, delayMs));
    try {
      signal.throwIfAborted();
      const counted = await planOf(owner.topic_name, fields.read(), signal);
      signal.throwIfAborted();
      plan = counted;
      redraw(effect, effectOf(plan, owner));
      drawChoices();
    } catch (/** @type {any} */ error) {
      if (!signal.aborted) {
        redraw(effect, h("span", { class: "problem" }, error.message));
        if (error.errorName === "DECIMAL_MARK_NEEDED") {
          fields.showOptions();
        }
      }
    }
  }

  function drawChoices() {
    confirm.disabled = !plan || (plan.records === 0 && !plan.isHeldBack);
    confirm.classList.toggle("danger", Boolean(unfinished));
    if (!unfinished) {
      confirm.textContent = "Replay";
      redraw(existing);
      return;
    }
    const isSame = plan !== undefined && selectsSame(plan, unfinished.replay);
    confirm.textContent = isSame ? "Restart" : "Replace";
    redraw(
      existing,
      h(
        "strong",
        {},
        isSame ? "This replay already exists." : `A replay ${rangeText(unfinished.replay)} has not finished.`,
      ),
      h("small", {}, `It is ${replayText(unfinished)}.`),
      h(
        "small",
        {},
        isSame ? "Restart sends all its records from the beginning." : "Replace cancels it, and starts the new one.",
      ),
      unfinished.state === "PAUSED" && button("Resume it", resume),
    );
  }

  async function resume() {
    await post(`${path}-replay:resume`, {});
    dialog.close();
    reportDone("Resumed the replay.");
    await after();
  }

  async function start() {
    const { from, to, filter, records, isHeldBack } = /** @type {Plan} */ (plan);
    const shown = unfinished;
    unfinished = await findUnfinished();
    if (unfinished && unfinished.replay.mark !== shown?.replay.mark) {
      drawChoices();
      throw new Error("Another replay has been started in the meantime. Review it above, and then confirm again.");
    }
    const body = {
      from: iso(from),
      to: to === undefined ? undefined : iso(to),
      ...filter,
      restart: Boolean(unfinished),
    };
    const { warning } = await post(`${path}:replay`, body);
    const more = isHeldBack ? ", and those that the open transaction holds back" : "";
    return (
      warning ?? `Started the replay of ${owner.filters.length ? "up to " : ""}${count(records, "record")}${more}.`
    );
  }
}
