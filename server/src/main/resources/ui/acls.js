/** The list of ACLs, and the forms that add and remove them. */

import { post } from './api.js';
import { ask } from './dialog.js';
import { ACTIONS, button, checkbox, field, h, options, redraw, textInput } from './dom.js';
import { count, words } from './format.js';
import { Listing } from './listing.js';
import { mayOnCluster } from './rights.js';

const CLUSTER_NAME = 'kafka-cluster';
const OPERATIONS = {
  TOPIC: ['READ', 'WRITE', 'DESCRIBE', 'CREATE', 'DELETE', 'ALTER', 'DESCRIBE_CONFIGS', 'ALTER_CONFIGS'],
  GROUP: ['READ', 'DESCRIBE', 'DELETE', 'DESCRIBE_CONFIGS', 'ALTER_CONFIGS'],
  TRANSACTIONAL_ID: ['WRITE', 'DESCRIBE'],
  CLUSTER: ['DESCRIBE', 'ALTER', 'CREATE', 'DESCRIBE_CONFIGS', 'ALTER_CONFIGS', 'IDEMPOTENT_WRITE', 'CLUSTER_ACTION'],
};

export const principal = (name) => `User:${name}`;

/** Returns the ACLs that allow a user everything, as `tidemark users add --admin` adds them. */
export const adminAcls = (name) => Object.keys(OPERATIONS)
  .map((type) => ({ principal: principal(name), permission: 'ALLOW', operation: 'ALL', host: '*', ...pattern(type, '*') }));

/** Reads a resource as the command line does: a name with * at its end is a prefix. */
function pattern(type, text) {
  const typed = type === 'CLUSTER' ? CLUSTER_NAME : text;
  const isPrefix = typed.length > 1 && typed.endsWith('*');
  if (type === 'TOPIC' && !/^([\w.-]+\*?|\*)$/.test(typed)) {
    throw new Error(`No topic can match ${typed}. Enter one name, or a prefix followed by *.`);
  }
  return { resource_type: type, resource_name: isPrefix ? typed.slice(0, -1) : typed, pattern_type: isPrefix ? 'PREFIXED' : 'LITERAL' };
}

const who = (acl) => (acl.principal === principal('*') ? 'every user' : acl.principal.replace(/^User:/, ''));
const from = (acl) => (acl.host === '*' ? 'anywhere' : acl.host);
const sentence = (acl) => `${acl.permission} ${acl.operation} on ${resource(acl)} for ${who(acl)} from ${from(acl)}`;

function resource({ resource_type: type, resource_name: name, pattern_type: patternType }) {
  if (type === 'CLUSTER') {
    return 'the cluster';
  }
  if (patternType === 'PREFIXED') {
    return `${words(type)}s that begin with ${name}`;
  }
  return name === '*' ? `all ${words(type)}s` : `${words(type)} ${name}`;
}

export function aclListing(users, after) {
  const mayChange = mayOnCluster('ALTER');
  return new Listing({
    noun: 'ACL',
    parameter: 'acls',
    columns: ['User', 'Permission', 'Resource', 'Host', ACTIONS],
    text: sentence,
    cells: (acl) => [
      who(acl), h('span', { class: acl.permission === 'DENY' && 'problem' }, `${acl.permission} ${acl.operation}`), resource(acl), from(acl),
      mayChange && button('Remove…', () => askToRemove(acl, after), { 'aria-label': `Remove ${sentence(acl)}` })],
    empty: 'There are no ACLs.',
    tools: mayChange && button('Add ACLs…', () => askToAdd(users, after)),
  });
}

function askToAdd(users, after) {
  const name = textInput({ required: true, list: 'user-names', input: () => (warning.textContent = doubt()) });
  const typedName = () => name.value.trim().replace(/^User:/, '');
  const warning = h('p', { class: 'problem', role: 'status' });
  const permission = h('select', {}, options({ ALLOW: 'allow', DENY: 'deny' }));
  const type = h('select', { input: showType }, Object.keys(OPERATIONS).map((value) => h('option', { value }, words(value))));
  const resourceName = textInput({ required: true });
  const resourceField = field('Name', resourceName, 'a name, a prefix such as shop-*, or * for all');
  const operations = h('fieldset');
  const host = textInput({ placeholder: 'anywhere' });

  /** An ACL may come before its user. The user of a token is in no list. */
  function doubt() {
    const typed = typedName();
    return ['', '*', ...users].includes(typed) || typed.startsWith('jwt:') ? '' : `There is no user ${typed} yet.`;
  }

  function showType() {
    resourceField.hidden = resourceName.disabled = type.value === 'CLUSTER';
    redraw(operations, h('legend', {}, 'Operations'), [...OPERATIONS[type.value], 'ALL'].map((value) => checkbox(value, { value })));
  }

  async function change() {
    const data = [...operations.querySelectorAll(':checked')].map((box) => ({
      principal: principal(typedName()),
      permission: permission.value,
      operation: box.value,
      host: host.value.trim() || '*',
      ...pattern(type.value, resourceName.value.trim()),
    }));
    if (!data.length) {
      throw new Error('Choose at least one operation.');
    }
    await post('/acls:batch', { data });
    return `Added ${count(data.length, 'ACL')} for ${who(data[0])}. ${doubt()}`.trim();
  }

  showType();
  ask({
    title: 'Add ACLs',
    content: [
      field('User', name, 'or * for every user'), h('datalist', { id: 'user-names' }, users.map((value) => h('option', { value }))),
      h('div', { class: 'pair' }, field('Permission', permission), field('Resource', type)),
      resourceField, operations, field('Host', host, 'optional, one IP address'), warning],
    verb: 'Add',
    change,
    after,
  });
}

function askToRemove(acl, after) {
  ask({
    title: 'Remove this ACL?',
    content: h('p', {}, sentence(acl)),
    verb: 'Remove',
    isDangerous: true,
    change: () => post('/acls:delete', { data: [acl] }).then(() => 'Removed the ACL.'),
    after,
  });
}
