// @ts-check

/**
 * Asks before a topic is deleted, and lists what is deleted with it and what stays. The list is checked again on
 * confirmation.
 */

import { get, getAtRoot, getIfKnown, list, remove, segment, topicId, topicPath, user, withQuery } from "./api.js";
import { deadLetterTopic, ownerOf } from "./deadletters.js";
import { ask } from "./dialog.js";
import { field, h, redraw, textInput } from "./dom.js";
import { count, number, offsetsIn } from "./format.js";
import { backlog } from "./groups.js";
import { topicRights } from "./rights.js";

/** @import {ConsumerGroup, Partition} from './api-types.ts' */

/**
 * @typedef {{id: string, records: number, goes: string[], writers: string[], stays: string[]}} Effects
 */

/** A new AWS account runs only ten functions at once. */
const PARALLEL = 4;

/**
 * @param {string} topic
 * @param {string[]} allowed the operations that the user may do with the topic
 */
export async function askToDelete(topic, allowed) {
  let shown = await effectsOf(topic, allowed);
  const lists = h("div", { class: "effects" });
  const name = textInput({ input: () => (confirm.disabled = name.value !== topic) });
  /** @type {(lines: any[]) => HTMLElement} */
  const bullets = (lines) =>
    h(
      "ul",
      {},
      lines.map((line) => h("li", {}, line)),
    );
  const draw = () =>
    redraw(
      lists,
      h("p", {}, "This permanently deletes:"),
      bullets([`all records, currently about ${number(shown.records)}`, ...shown.goes]),
      shown.writers.length > 0 && [
        h("p", {}, "This is the dead-letter topic of:"),
        bullets(shown.writers),
        h(
          "p",
          {},
          "Deleted dead letters cannot be redriven. Delivery continues, and the next dead letter creates this topic again.",
        ),
      ],
      shown.stays.length > 0 && [h("p", {}, "These are kept:"), bullets(shown.stays)],
      Boolean(user) &&
        h(
          "p",
          { class: "quiet" },
          "The ACLs are kept. This list has only the consumers that you have permission to see.",
        ),
    );
  draw();
  const confirm = ask({
    title: `Delete the topic ${topic}?`,
    content: [lists, field("Type its name to confirm", name)],
    verb: "Delete",
    isDangerous: true,
    change: async () => {
      const before = shown;
      shown = await effectsOf(topic, allowed);
      const news = newsBetween(before, shown);
      if (news) {
        draw();
        throw new Error(`${news} Review the list, and then confirm again.`);
      }
      await remove(withQuery(topicPath(topic), { topic_id: shown.id }));
      return `Deleted the topic ${topic}.`;
    },
    after: () => (location.hash = "/"),
  });
  confirm.disabled = true;
}

/** @type {(before: Effects, now: Effects) => string | false} */
function newsBetween(before, now) {
  if (now.id !== before.id) {
    return "This topic has been deleted and created again.";
  }
  // A busy topic always has a few more records than were shown, and must still be deletable.
  if (now.records > 2 * before.records) {
    return "The topic now has many more records than the list showed.";
  }
  const known = [...before.goes, ...before.writers];
  return (
    [...now.goes, ...now.writers].some((line) => !known.includes(line)) && "The consumers of this topic have changed."
  );
}

/** @type {(topic: string, allowed: string[]) => Promise<Effects>} */
async function effectsOf(topic, allowed) {
  const path = topicPath(topic);
  // The id is read first, so that it is never newer than the rest.
  const id = await topicId(topic);
  const [{ data: partitions }, subscriptions, queueNames, groups, table, subjects] = await Promise.all([
    get(`${path}/partitions`),
    allowed.includes("READ") ? list(`${path}/subscriptions`) : [],
    list("/queues"),
    groupsOf(topic),
    allowed.includes("DESCRIBE_CONFIGS") ? getIfKnown(`${path}/table`) : undefined,
    getAtRoot("/subjects"),
  ]);
  // Only a topic with this prefix can have the dead letters of queues, and those can be queues of any topic.
  const concerned = await inTurns(
    queueNames.filter((queue) => queue.topic_name === topic || topic.startsWith("dlq.")),
    (queue) => getIfKnown(`${topicPath(queue.topic_name)}/queues/${segment(queue.group_id)}`),
  );
  const queues = concerned.filter((queue) => queue?.topic_name === topic);
  const letterNames = [
    ...subscriptions.filter((each) => each.dead_letters && !each.replay).map(deadLetterTopic),
    ...queues.map((queue) => queue.dead_letter_topic),
  ];
  const letters = await existing([...new Set(letterNames)].filter((name) => name && name !== topic));
  return {
    id,
    records: /** @type {Partition[]} */ (partitions).reduce((total, each) => total + offsetsIn(each), 0),
    goes: [
      ...subscriptions.map((each) => `the subscription ${each.subscription_name}, which invokes ${each.function}`),
      ...queues.map(
        (queue) =>
          `the queue ${queue.group_id}, ${queue.function ? `which invokes ${queue.function.function}` : "whose workers receive no more records"}`,
      ),
      ...groups.map(
        ({ consumer_group_id: id, consumer_count: members }) =>
          `the committed offsets of the group ${id}${members ? `, which has ${count(members, "active member")}` : ""}`,
      ),
    ],
    writers: [
      ...(await writingSubscription(topic)),
      ...concerned
        .filter((queue) => queue?.dead_letter_topic === topic && queue.topic_name !== topic)
        .map((queue) => `the queue ${queue.group_id} of the topic ${queue.topic_name}`),
    ],
    stays: [
      ...(table ? [`the table ${table.table_name} with its rows`] : []),
      ...letters.map((name) => `the dead letters in ${name}`),
      ...[`${topic}-key`, `${topic}-value`]
        .filter((subject) => subjects.includes(subject))
        .map((subject) => `the schemas of ${subject}`),
    ],
  };
}

/**
 * Leaves out the topics that are known not to exist. A dead-letter topic can be missing until its first dead letter.
 *
 * @type {(topics: string[]) => Promise<string[]>}
 */
async function existing(topics) {
  const mayExist = await inTurns(
    topics,
    async (topic) => !(await topicRights(topic)).includes("DESCRIBE") || Boolean(await getIfKnown(topicPath(topic))),
  );
  return topics.filter((_, i) => mayExist[i]);
}

/**
 * Returns a line for the subscription whose dead letters this topic has, if there is one.
 *
 * @type {(topic: string) => Promise<string[]>}
 */
async function writingSubscription(topic) {
  const owner = ownerOf(topic);
  if (!owner) {
    return [];
  }
  const line = `the subscription ${owner.subscription_name} of the topic ${owner.topic_name}`;
  if (!(await topicRights(owner.topic_name)).includes("READ")) {
    return [`${line}, if it exists`];
  }
  // Any topic can have such a name, so its middle need not be a valid name for a subscription.
  const found = (await getIfKnown(topicPath(owner.topic_name)))
    ? await list(`${topicPath(owner.topic_name)}/subscriptions`)
    : [];
  return found.some((each) => each.subscription_name === owner.subscription_name && each.dead_letters) ? [line] : [];
}

/**
 * Returns the groups that have offsets in a topic, and those whose members read it without any.
 *
 * @type {(topic: string) => Promise<ConsumerGroup[]>}
 */
async function groupsOf(topic) {
  /** @type {ConsumerGroup[][]} */
  const [committed, all] = await Promise.all(
    [`${topicPath(topic)}/consumer-groups`, "/consumer-groups"].map(
      async (path) => (await getIfKnown(path))?.data ?? [],
    ),
  );
  const running = all.filter(
    (group) =>
      group.consumer_count > 0 &&
      group.authorized_operations.includes("DESCRIBE") &&
      !committed.some((each) => each.consumer_group_id === group.consumer_group_id),
  );
  /** @type {Array<Array<{topic_name: string}>>} */
  const lags = await inTurns(running, (group) => backlog(group.consumer_group_id));
  return [...committed, ...running.filter((_, i) => lags[i].some((lag) => lag.topic_name === topic))];
}

/** @type {<T, R>(entries: T[], read: (entry: T) => Promise<R>) => Promise<R[]>} */
async function inTurns(entries, read) {
  const results = [];
  for (let i = 0; i < entries.length; i += PARALLEL) {
    results.push(...(await Promise.all(entries.slice(i, i + PARALLEL).map(read))));
  }
  return results;
}
