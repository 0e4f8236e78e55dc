/** What the user may do. The page offers and requests nothing else, because the server logs each denied request. */

import { get, getIfKnown, withQuery } from './api.js';
import { h } from './dom.js';

/** Functions know no ACLs. Their gateway decides each request, so the page offers everything. */
const ALL = ['READ', 'WRITE', 'CREATE', 'DELETE', 'ALTER', 'DESCRIBE', 'DESCRIBE_CONFIGS', 'ALTER_CONFIGS'];
const ON_FUNCTIONS = {
  cluster_operations: ALL, topic_operations: ALL, group_operations: ALL, may_create_topics: true, may_create_queues: true, may_register_schemas: true,
};

let rights;

export async function loadRights() {
  if (hasServer()) {
    rights = (await getIfKnown('/rights')) ?? ON_FUNCTIONS;
  }
}

/** Returns false once the API has shown that it has only functions. */
export const hasServer = () => rights !== ON_FUNCTIONS;
const rightsFor = (name) => (hasServer() ? get(withQuery('/rights', name)) : rights);

export const mayOnCluster = (operation) => rights.cluster_operations.includes(operation);
export const mayCreateTopics = () => rights.may_create_topics;
export const mayCreateQueues = () => rights.may_create_queues;
export const mayRegisterSchemas = () => rights.may_register_schemas;

/** Returns the operations that the user may do with a topic. The topic need not exist. */
export const topicRights = async (topic) => (await rightsFor({ topic_name: topic })).topic_operations;
export const groupRights = async (group) => (await rightsFor({ group_id: group })).group_operations;

/** Returns the note that stands in place of something that the user may not see or do. */
export const lacking = (operation, resource = 'topic', what = 'This') =>
  h('p', { class: 'caption lacking' }, `${what} requires the ${operation} permission on the ${resource}. An admin can grant it.`);
