// @ts-check

/**
 * Sends the topic changes that can delete data or move keys. The API decides which need confirmation, and the UI only
 * asks.
 */

import { patch, post, topicPath } from "./api.js";
import { ask } from "./dialog.js";
import { h } from "./dom.js";

/** @import {ConfigChange, Problem} from './api-types.ts' */

/** @typedef {NonNullable<Problem["needs"]>[number]} Need */

/** @type {(topic: string, data: ConfigChange[]) => Promise<unknown>} */
export const alterConfigs = (topic, data) =>
  withConsent((allow) => post(`${topicPath(topic)}/configs:alter`, { data, allow }));

/** @type {(topic: string, total: number) => Promise<unknown>} */
export const addPartitions = (topic, total) =>
  withConsent((allow) => patch(topicPath(topic), { partitions_count: total, allow }));

/** @type {(send: (allow: string[]) => Promise<unknown>, allow?: string[]) => Promise<unknown>} */
function withConsent(send, allow = []) {
  return send(allow).catch(async (error) => {
    if (error.errorName !== "CONSENT_NEEDED") {
      throw error;
    }
    /** @type {Need[]} */
    const needs = error.needs;
    if (!(await agrees(needs))) {
      throw new Error("Nothing was changed.");
    }
    return withConsent(send, [...new Set([...allow, ...needs.map((need) => need.allow)])]);
  });
}

/** @type {(needs: Need[]) => Promise<boolean>} */
const agrees = (needs) =>
  new Promise((answer) => {
    const confirm = ask({
      title: "This cannot be undone. Continue?",
      content: needs.map((need) => h("p", {}, need.reason)),
      verb: "Continue",
      isDangerous: true,
      change: async () => {
        answer(true);
        return "";
      },
      after: () => {},
    });
    confirm.closest("dialog").addEventListener("close", () => answer(false));
  });
