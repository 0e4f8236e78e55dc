// @ts-check

/** Views for subscriptions. */

import { get, getIfKnown, list, post, put, remove, segment, topicId, topicPath, user } from "./api.js";
import { askToRedrive, deadLetterFacts, deadLetterTopic, linkToPending, ownerOf } from "./deadletters.js";
import { ask, requireSame, reportDone } from "./dialog.js";
import {
  button,
  card,
  checkbox,
  facts,
  field,
  h,
  link,
  numeric,
  PARTITION,
  redraw,
  table,
  textInput,
  title,
} from "./dom.js";
import { AGE_NOTE, count, moment, number, roughDuration, sum, words } from "./format.js";
import { Listing } from "./listing.js";
import { showRefreshing } from "./refresh.js";
import { askToReplay, rangeText, replayText } from "./replay.js";
import { askForReset, seekEach } from "./reset.js";
import { hasServer, lacking, mayOnCluster, topicRights } from "./rights.js";
import { consumerFields } from "./topics.js";

/**
 * @import {Subscription} from './api-types.ts'
 * @import {Names} from './deadletters.js'
 * @import {Consumer} from './reset.js'
 */

const MAX_REPLAYED_NAME = 57;
const FUNCTION_HINT = "a Lambda ARN, or a URL on a local server";

/** @type {(subscription: Names) => string} */
const pathOf = (subscription) =>
  `${topicPath(subscription.topic_name)}/subscriptions/${segment(subscription.subscription_name)}`;

/** @type {(allowedOnTopic: string[]) => boolean} */
const mayControl = (allowedOnTopic) => allowedOnTopic.includes("ALTER") || mayOnCluster("ALTER");

/** @type {(error: string | undefined) => HTMLElement | undefined} */
const errorText = (error) => (error ? h("span", { class: "problem error" }, error) : undefined);

/** @type {(subscription: Subscription) => boolean} */
const mayHaveReplay = (subscription) =>
  !subscription.replay && subscription.subscription_name.length <= MAX_REPLAYED_NAME;

/** @type {(subscription: Names) => HTMLAnchorElement} */
export const subscriptionLink = (subscription) =>
  link("subscriptions", subscription.topic_name, subscription.subscription_name);

/** @type {(subscription: Subscription) => string} */
export function stateText(subscription) {
  const { replay, state } = subscription;
  return replay ? replayText({ ...subscription, replay }) : words(state);
}

/** @type {(subscription: Subscription) => HTMLElement | undefined} */
export const lastError = ({ reason, partitions, redrive }) =>
  errorText(
    reason ??
      partitions.map((partition) => partition.last_error).find(Boolean) ??
      (redrive?.last_error && `Redrive: ${redrive.last_error}`),
  );

/**
 * The lag of a replay includes the records that it will skip.
 *
 * @type {(subscription: Subscription) => string}
 */
export function lagText({ partitions, replay }) {
  const seconds = Math.max(0, ...partitions.map((partition) => partition.lag_seconds));
  return `${count(sum(partitions, "lag"), replay ? "offset" : "record")}${seconds ? `, ${roughDuration(seconds * 1000)}` : ""}`;
}

/**
 * Shows the subscriptions of all topics.
 *
 * @type {(main: HTMLElement, isCurrent: () => boolean) => Promise<void>}
 */
export async function showSubscriptions(main, isCurrent) {
  const reload = async () => (hasServer() ? (await get("/subscriptions")).data : ofEachTopic());
  const names = await reload();
  if (!isCurrent()) {
    return;
  }
  const listing = new Listing({
    noun: "subscription",
    reload,
    columns: ["Subscription", "Topic", "State", numeric("Lag"), numeric("Dead letters"), "Last error"],
    text: (each) => `${each.subscription_name} ${each.topic_name}`,
    cells: (each) => [subscriptionLink(each), link("topics", each.topic_name)],
    moreCells: async (each) => {
      // Without a server, the list has the progress too.
      const found = each.partitions ? each : await get(pathOf(each));
      const { pending_dead_letters: pending } = found;
      return [stateText(found), lagText(found), pending === undefined ? undefined : number(pending), lastError(found)];
    },
    empty: `There are no subscriptions${user ? " that you have permission to see" : ""}. A subscription sends the records of a topic to your function; see "tidemark subscriptions --help".`,
  });
  redraw(
    main,
    title("Subscriptions", { tools: mayOnCluster("ALTER") && button("New subscription…", askToCreate) }),
    card(listing.element),
  );
  await listing.show(names);
}

/**
 * Only a server lists all subscriptions at once. A new account runs ten functions, so this asks for few topics at a time.
 *
 * @returns {Promise<Subscription[]>}
 */
async function ofEachTopic() {
  const topics = await list("/topics");
  const found = [];
  while (topics.length) {
    const lists = topics.splice(0, 4).map((topic) => list(`${topicPath(topic.topic_name)}/subscriptions`));
    found.push(...(await Promise.all(lists)).flat());
  }
  return found;
}

/**
 * Shows the settings of a subscription, and its progress and error in each partition.
 *
 * @type {(main: HTMLElement, isCurrent: () => boolean, topic: string, name: string) => Promise<void>}
 */
export async function showSubscription(main, isCurrent, topic, name) {
  // The API keeps a redrive as a subscription of the dead-letter topic, but its owner shows it.
  const owner = ownerOf(topic);
  if (name === "redrive" && owner) {
    location.replace(subscriptionLink(owner).hash);
    return;
  }
  await showRefreshing(main, isCurrent, (refresh) =>
    subscriptionView({ topic_name: topic, subscription_name: name }, refresh),
  );
}

/** @type {(names: Names, refresh: () => Promise<void>) => Promise<[HTMLElement, ...unknown[]]>} */
async function subscriptionView(names, refresh) {
  const { topic_name: topic, subscription_name: name } = names;
  /** @type {Subscription} */
  const subscription = await get(pathOf(names));
  const owner = { ...names, subscription_name: subscription.replay?.subscription_name ?? name };
  const deadLetters = deadLetterTopic(owner);
  const [allowed, allowedOnDeadLetters, idOfTopic, replay] = await Promise.all([
    topicRights(topic),
    topicRights(deadLetters),
    topicId(topic),
    mayHaveReplay(subscription) && getIfKnown(`${pathOf(names)}-replay`),
  ]);
  const mayReadDeadLetters = allowedOnDeadLetters.includes("READ");
  const pendingLink = mayReadDeadLetters && (await linkToPending(subscription));
  const { partitions } = subscription;
  const skipped = sum(partitions, "skipped");
  const retries = partitions.flatMap((each) => (each.retry_at ? [Date.parse(each.retry_at)] : []));
  return [
    title(name, {
      up: ["subscriptions", "Subscriptions"],
      subtitle: [
        stateText(subscription),
        subscription.is_calling && ", but an invocation is still running",
        !subscription.replay && ` · ${lagText(subscription)} behind`,
        Boolean(subscription.redrive?.last_error) && " · its redrive is stuck",
      ],
      tools: [
        button("Refresh", refresh),
        subscriptionButtons(subscription, allowed, refresh),
        replayButton(subscription, allowed, refresh),
        mayControl(allowed) &&
          Boolean(subscription.pending_dead_letters) &&
          button("Redrive…", () => askToRedrive(subscription, pathOf(names), refresh)),
        mayOnCluster("ALTER") &&
          !subscription.replay &&
          button("Change function…", () => askForFunction(subscription, refresh)),
        mayOnCluster("ALTER") &&
          button("Delete…", () => askToDelete(subscription, idOfTopic, refresh), { class: "quiet-button problem" }),
      ],
    }),
    card(
      facts([
        subscription.reason && ["Reason for waiting", h("span", { class: "problem" }, subscription.reason)],
        retries.length > 0 && ["Next attempt", `not before ${moment(Math.min(...retries))}`],
        ["Topic", link("topics", topic)],
        subscription.replay && ["Replay of", [subscriptionLink(owner), `, ${rangeText(subscription.replay)}`]],
        ["Function", subscription.function],
        ["Batch size", number(subscription.batch_size)],
        ["Batch window", subscription.batch_window_ms ? `${number(subscription.batch_window_ms)} ms` : "none"],
        [
          "Filters",
          subscription.filters.length
            ? subscription.filters.map((pattern) => h("div", {}, h("code", {}, JSON.stringify(pattern))))
            : `none${subscription.replay ? "" : ", so the function receives every record"}`,
        ],
        ["Maximum attempts", number(subscription.tries)],
        ...(subscription.replay && subscription.dead_letters
          ? [
              [
                "Dead letters",
                [
                  `${number(sum(partitions, "dead_letters"))} from this replay, in `,
                  mayReadDeadLetters ? link("topics", deadLetters) : deadLetters,
                ],
              ],
            ]
          : deadLetterFacts(subscription, mayReadDeadLetters, pendingLink)),
        replay?.replay && [
          "Replay",
          [
            h("a", { href: subscriptionLink(replay).hash }, replayText(replay)),
            `; ${rangeText(replay.replay)}`,
            replay.state !== "DONE" && lastError(replay),
          ],
        ],
        skipped > 0 && ["Missed", `${count(skipped, "offset")}, deleted before they were delivered`],
      ]),
      !mayControl(allowed) && lacking("ALTER", "topic", "A pause, reset, replay or redrive"),
    ),
    card(
      table(
        [PARTITION, "State", ...["Next offset", "Lag", "Failed attempts"].map(numeric), "Last error"],
        partitions.map((each) => [
          each.partition_id,
          each.state === "DONE" ? "ended" : words(each.state),
          ...[each.next_offset, each.lag, each.tries].map(number),
          errorText(each.last_error) ?? "–",
        ]),
      ),
      sum(partitions, "lag") > 0 && h("p", { class: "caption" }, AGE_NOTE),
    ),
  ];
}

/**
 * Returns false if the subscription cannot have a replay, or the user may not start one.
 *
 * @type {(subscription: Subscription, allowedOnTopic: string[], after: () => unknown) => HTMLElement | false}
 */
export const replayButton = (subscription, allowedOnTopic, after) =>
  mayControl(allowedOnTopic) &&
  mayHaveReplay(subscription) &&
  button("Replay…", () => askToReplay(subscription, pathOf(subscription), after), {
    "aria-label": `Replay to ${subscription.subscription_name}`,
  });

/**
 * Returns the buttons that pause, resume and reset a subscription; false if the user may not do that.
 *
 * @param {Subscription} subscription
 * @param {string[]} allowedOnTopic
 * @param {() => unknown} after
 * @param {() => number | undefined} [selectedTime]
 */
export function subscriptionButtons(subscription, allowedOnTopic, after, selectedTime) {
  const { subscription_name: name, state, redrive } = subscription;
  /** @type {(label: string, route: string, report: string, key?: string) => HTMLElement} */
  const action = (label, route, report, key) =>
    button(
      label,
      async () => {
        const answer = await post(`${pathOf(subscription)}:${route}`, {});
        reportDone(answer.is_calling ? `Paused ${name}, but an invocation is still running.` : report);
        await after();
      },
      { "aria-label": `${label} ${name}`, "data-key": key },
    );
  return (
    mayControl(allowedOnTopic) &&
    state !== "DONE" && [
      state !== "PAUSED" && lastError(subscription) && action("Retry", "resume", `${name} is retrying now.`),
      state === "PAUSED"
        ? action("Resume", "resume", `Resumed ${name}.`, name)
        : action("Pause", "pause", `Paused ${name}.`, name),
      // A redrive that is started during a pause runs anyway. Another pause stops it.
      state === "PAUSED" &&
        (redrive?.state === "ACTIVE" || redrive?.state === "WAITING") &&
        action("Pause redrive", "pause", `Paused the redrive of ${name}.`),
      !subscription.replay &&
        button("Reset…", () => askForReset(asConsumer(subscription), after, selectedTime?.()), {
          "aria-label": `Reset ${name}`,
        }),
    ]
  );
}

/** @type {(subscription: Subscription) => Consumer} */
function asConsumer(subscription) {
  const path = pathOf(subscription);
  return {
    name: subscription.subscription_name,
    topic: subscription.topic_name,
    isolation: "read_committed",
    positions: async () => {
      /** @type {Subscription} */
      const { partitions } = await get(path);
      return partitions.map((each) => ({ partition: each.partition_id, next: each.next_offset, lag: each.lag }));
    },
    move: (targets) => seekEach(path, targets),
  };
}

async function askToCreate() {
  const { topic, name, start, fields } = await consumerFields();
  const target = textInput({ required: true });
  const filters = textInput({ placeholder: '[{"value":{"type":["paid"]}}]' });
  const decode = checkbox("Send JSON for keys and values with a schema");
  const names = () => ({ topic_name: topic.value, subscription_name: name.value.trim() });
  ask({
    title: "New subscription",
    content: [fields, field("Function", target, FUNCTION_HINT), field("Filters", filters, "optional"), decode],
    verb: "Create",
    change: async () => {
      const settings = JSON.stringify({
        function: target.value.trim(),
        start: start.value,
        decode: decode.control.checked,
      });
      const body = `${settings.slice(0, -1)},"filters":${checkedList(filters.value.trim() || "[]")}}`;
      // A PUT would change it.
      if (await getIfKnown(pathOf(names()))) {
        throw new Error("This topic already has a subscription with this name.");
      }
      return `Created the subscription ${(await put(pathOf(names()), body)).subscription_name}.`;
    },
    after: () => (location.hash = subscriptionLink(names()).hash),
  });
}

/**
 * Returns the text, and not its value, because JSON.parse rounds large numbers.
 *
 * @type {(text: string) => string}
 */
function checkedList(text) {
  try {
    if (Array.isArray(JSON.parse(text))) {
      return text;
    }
  } catch {
    // The error below says more than that of the parser.
  }
  throw new Error('The filters must be a JSON array, such as [{"value":{"type":["paid"]}}].');
}

/** @type {(subscription: Subscription, after: () => unknown) => void} */
function askForFunction(subscription, after) {
  const name = subscription.subscription_name;
  const target = textInput({ required: true, value: subscription.function });
  ask({
    title: `Change the function of ${name}`,
    content: [
      h(
        "p",
        {},
        "The subscription keeps its position and its other settings. Its replay and its redrive also invoke the new function.",
      ),
      field("Function", target, FUNCTION_HINT),
    ],
    verb: "Save",
    change: async () => {
      // A PUT resets each setting that it leaves out, and somebody may have changed one meanwhile.
      const now = await get(pathOf(subscription));
      const kept = ["batch_size", "tries", "dead_letters", "decode", "filters", "batch_window_ms"].map((setting) => [
        setting,
        now[setting],
      ]);
      await put(pathOf(subscription), { ...Object.fromEntries(kept), function: target.value.trim() });
      return `Changed the function of ${name}.${now.state === "PAUSED" ? " It stays paused." : ""}`;
    },
    after,
  });
  target.select();
}

/** @type {(subscription: Subscription, idOfTopic: string, refresh: () => Promise<void>) => void} */
function askToDelete(subscription, idOfTopic, refresh) {
  /** @type {(id: string, each: Subscription) => unknown[]} */
  const identity = (id, each) => [id, each.function, each.start, each.filters];
  const name = subscription.subscription_name;
  ask({
    title: `Delete the subscription ${name}?`,
    content: h(
      "p",
      {},
      subscription.replay
        ? "The replay ends, and its subscription continues."
        : "Its function receives no more records, not even from a redrive or a replay, and its position is lost. Its dead letters are kept.",
      subscription.redrive &&
        " A new subscription with this name would redrive all of them, including those that were already redriven.",
    ),
    verb: "Delete",
    isDangerous: true,
    change: async () => {
      const now = await Promise.all([topicId(subscription.topic_name), get(pathOf(subscription))]);
      await requireSame("subscription", identity(idOfTopic, subscription), identity(...now), refresh);
      await remove(pathOf(subscription));
      return `Deleted the subscription ${name}.`;
    },
    after: () => (location.hash = "/subscriptions"),
  });
}
