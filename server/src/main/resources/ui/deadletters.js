// @ts-check

/** The dead letters of a subscription: their topic, their count, and their redrive. */

import { getIfKnown, post, topicPath } from "./api.js";
import { ask } from "./dialog.js";
import { h, link } from "./dom.js";
import { count, number, words } from "./format.js";
import { addressOf } from "./view.js";

/** @import {Subscription} from './api-types.ts' */

/**
 * @typedef {Pick<Subscription, "topic_name" | "subscription_name">} Names
 * @typedef {NonNullable<Subscription["redrive"]>} Redrive
 */

/** @type {(subscription: Names) => string} */
export const deadLetterTopic = ({ topic_name: topic, subscription_name: name }) => `${topic}.${name}.dead`;

/**
 * Reverses `deadLetterTopic`. A topic name can contain dots, but a subscription name cannot.
 *
 * @type {(topic: string) => Names | undefined}
 */
export function ownerOf(topic) {
  const [, source, name] = /^(.+)\.([^.]+)\.dead$/.exec(topic) ?? [];
  return source ? { topic_name: source, subscription_name: name } : undefined;
}

/**
 * Returns the URL of the dead letters that no redrive has sent yet, or undefined if there are none.
 *
 * @type {(subscription: Subscription) => Promise<string | undefined>}
 */
export async function linkToPending(subscription) {
  if (!subscription.pending_dead_letters) {
    return undefined;
  }
  const topic = deadLetterTopic(subscription);
  const redrive = subscription.redrive && (await getIfKnown(`${topicPath(topic)}/subscriptions/redrive`));
  const offset = redrive?.partitions[0]?.next_offset;
  return addressOf(topic, offset ? { partition: 0, offset } : {});
}

/**
 * Returns the entries for the facts of a subscription.
 *
 * @param {Subscription} subscription
 * @param {boolean} mayRead whether the user may read the dead-letter topic
 * @param {string | false | undefined} pendingLink
 */
export function deadLetterFacts(subscription, mayRead, pendingLink) {
  const { dead_letters: keepsDeadLetters, pending_dead_letters: pending, redrive } = subscription;
  if (!keepsDeadLetters) {
    return [["Dead letters", "off, so a record that fails blocks its partition"]];
  }
  const topic = deadLetterTopic(subscription);
  const place = mayRead ? link("topics", topic) : topic;
  const toRedrive = h(pendingLink ? "a" : "span", { href: pendingLink }, `${number(pending)} to redrive`);
  const error = redrive?.last_error ? h("span", { class: "problem error" }, redrive.last_error) : undefined;
  return [
    ["Dead letters", [toRedrive, ". Dead letters are stored with their errors in ", place]],
    redrive && ["Redrive", [redriveText(redrive), error]],
  ];
}

/** @type {(redrive: Redrive) => string} */
function redriveText({ state, lag, failed_again: failed }) {
  const progress = lag ? `${words(state)}, ${count(lag, "dead letter")} left` : "finished";
  return failed ? `${progress}. In all redrives, ${count(failed, "dead letter")} failed again` : progress;
}

/** @type {(subscription: Subscription, path: string, after: () => unknown) => void} */
export function askToRedrive(subscription, path, after) {
  const pending = count(subscription.pending_dead_letters, "dead letter");
  ask({
    title: `Redrive the dead letters of ${subscription.subscription_name}?`,
    content: h(
      "p",
      {},
      `The function receives ${pending} that no earlier redrive has sent. `,
      "A record that fails again becomes a new dead letter.",
    ),
    verb: "Redrive",
    change: async () => (await post(`${path}:redrive`, {})).warning ?? "The redrive has started.",
    after,
  });
}
