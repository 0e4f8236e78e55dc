/** What the user may do. The page offers and requests nothing else, because the server logs each denied request. */

import { get, withQuery } from './api.js';
import { h } from './dom.js';

let rights;

export async function loadRights() {
  rights = await get('/rights');
}

export const mayOnCluster = (operation) => rights.cluster_operations.includes(operation);
export const mayCreateTopics = () => rights.may_create_topics;

/** Returns the operations that the user may do with a topic. The topic need not exist. */
export const topicRights = async (topic) => (await get(withQuery('/rights', { topic_name: topic }))).topic_operations;
export const groupRights = async (group) => (await get(withQuery('/rights', { group_id: group }))).group_operations;

/** Returns the note that stands in place of something that the user may not see or do. */
export const lacking = (operation, resource = 'topic', what = 'This') =>
  h('p', { class: 'caption lacking' }, `${what} needs the permission ${operation} on the ${resource}. An admin can grant it.`);
