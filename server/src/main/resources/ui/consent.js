// @ts-check

/** Makes the changes of a topic that can delete data or move keys. The API judges each one when it arrives, and the page only asks. */

import { patch, post, topicPath } from './api.js';
import { ask } from './dialog.js';
import { h } from './dom.js';
import { configText } from './units.js';

/** @typedef {{config: string, before: string, after: string, deletes: string}} ConfigChange */
/** @typedef {{allow: string, reason: string, change?: ConfigChange}} Need */

/** @type {(topic: string, data: Array<{name: string, value?: string, operation?: string}>) => Promise<unknown>} */
export const alterConfigs = (topic, data) => withConsent(
  (allow) => post(`${topicPath(topic)}/configs:alter`, { data, allow }, undefined, undefined));

/** @type {(topic: string, total: number) => Promise<unknown>} */
export const addPartitions = (topic, total) => withConsent(
  (allow) => patch(topicPath(topic), { partitions_count: total, allow }, undefined, undefined));

/** @type {(send: (allow: string[]) => Promise<unknown>, allow?: string[]) => Promise<unknown>} */
function withConsent(send, allow = []) {
  return send(allow).catch(async (error) => {
    if (error.errorName !== 'CONSENT_NEEDED') {
      throw error;
    }
    /** @type {Need[]} */
    const needs = error.needs;
    if (!(await agrees(needs))) {
      throw new Error('Nothing was changed.');
    }
    return withConsent(send, [...new Set([...allow, ...needs.map((need) => need.allow)])]);
  });
}

/** @type {(need: Need) => string} */
function inWords({ reason, change }) {
  if (!change) {
    return reason;
  }
  const [before, after] = [change.before, change.after].map((value) => configText(change.config, value) || 'empty');
  return `Changing ${change.config} from ${before} to ${after} can delete ${change.deletes}.`;
}

/** @type {(needs: Need[]) => Promise<boolean>} */
const agrees = (needs) => new Promise((answer) => {
  const confirm = ask({
    title: 'This cannot be undone. Go on?',
    content: needs.map((need) => h('p', {}, inWords(need))),
    verb: 'Go on',
    isDangerous: true,
    change: async () => {
      answer(true);
      return '';
    },
    after: () => {},
  });
  confirm.closest('dialog').addEventListener('close', () => answer(false));
});
