// @ts-check

/** Makes the changes of a topic that can delete data or move keys. The API judges each one when it arrives, and the page only asks. */

import { patch, post, topicPath } from './api.js';
import { ask } from './dialog.js';
import { h } from './dom.js';
import { configText } from './units.js';

/** @typedef {{allow: string, reason: string}} Need */

/** @type {(topic: string, data: Array<{name: string, value?: string, operation?: string}>) => Promise<unknown>} */
export const alterConfigs = (topic, data) => withConsent(
  data.map(({ name, value }) => `${name} becomes ${value === undefined ? 'its default' : configText(name, value) || 'empty'}.`).join(' '),
  (allow) => post(`${topicPath(topic)}/configs:alter`, { data, allow }, undefined, undefined));

/** @type {(topic: string, total: number) => Promise<unknown>} */
export const addPartitions = (topic, total) => withConsent(`${topic} gets ${total} partitions.`,
  (allow) => patch(topicPath(topic), { partitions_count: total, allow }, undefined, undefined));

/** @type {(change: string, send: (allow: string[]) => Promise<unknown>, allow?: string[]) => Promise<unknown>} */
function withConsent(change, send, allow = []) {
  return send(allow).catch(async (error) => {
    if (error.errorName !== 'CONSENT_NEEDED') {
      throw error;
    }
    /** @type {Need[]} */
    const needs = error.needs;
    if (!(await agrees(change, needs))) {
      throw new Error('Nothing was changed.');
    }
    return withConsent(change, send, [...new Set([...allow, ...needs.map((need) => need.allow)])]);
  });
}

/** @type {(change: string, needs: Need[]) => Promise<boolean>} */
const agrees = (change, needs) => new Promise((answer) => {
  const confirm = ask({
    title: 'This cannot be undone. Go on?',
    content: [change, ...needs.map((need) => need.reason)].map((text) => h('p', {}, text)),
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
