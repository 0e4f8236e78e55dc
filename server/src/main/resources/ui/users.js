/** The list of users, and the forms that add, change and remove them. */

import { adminAcls, principal } from './acls.js';
import { get, post, put, remove, segment, user } from './api.js';
import { ask } from './dialog.js';
import { ACTIONS, button, checkbox, field, h, textInput } from './dom.js';
import { count } from './format.js';
import { Listing } from './listing.js';
import { mayOnCluster } from './rights.js';

const userPath = (name) => `/users/${segment(name)}`;
const aclsOf = (name, acls) => acls.filter((acl) => acl.principal === principal(name));
const ownLoginNote = (name) => name === user && h('p', { class: 'problem' }, 'You are logged in as this user. The browser will ask you to log in again.');

export function userListing(acls, after) {
  const mayChange = mayOnCluster('ALTER');
  return new Listing({
    noun: 'user',
    parameter: 'users',
    columns: ['User', 'Permissions', ACTIONS],
    text: (name) => name,
    cells: (name) => [name, rightsText(name, acls), mayChange && [
      button('Change password…', () => askForPassword(name, after), { 'aria-label': `Change password of ${name}` }),
      button('Remove…', () => askToRemove(name, acls, after), { 'aria-label': `Remove ${name}` })]],
    empty: 'There are no users with a password.',
    tools: mayChange && button('Add user…', () => askToAdd(after)),
  });
}

function rightsText(name, acls) {
  const own = aclsOf(name, acls);
  const has = (wanted) => own.some((acl) => Object.entries(wanted).every(([key, value]) => acl[key] === value));
  if (!adminAcls(name).every(has)) {
    return count(own.length, 'ACL');
  }
  const denials = [...own, ...aclsOf('*', acls)].filter((acl) => acl.permission === 'DENY').length;
  return denials ? `admin, limited by ${count(denials, 'DENY ACL')}` : 'admin';
}

/** Returns two fields for a new password, and the function that stores it for a user. */
function passwordForm() {
  const [first, second] = [0, 1].map(() => h('input', { type: 'password', required: true, autocomplete: 'new-password' }));
  return {
    fields: [field('Password', first), field('Confirm password', second)],
    async store(name, mustExist) {
      if (first.value !== second.value) {
        throw new Error('The passwords do not match.');
      }
      await put(userPath(name), { password: first.value, must_exist: mustExist });
    },
  };
}

function askToAdd(after) {
  const input = textInput({ required: true });
  const password = passwordForm();
  const admin = checkbox('Admin, with all permissions');
  let added;

  async function change() {
    const name = input.value.trim();
    // The route would replace the password of an existing user.
    if (name !== added && (await get('/users')).data.some((each) => each.user_name === name)) {
      throw new Error(`There is already a user ${name}.`);
    }
    // The user comes first, so that a refused name such as * gets no ACLs.
    await password.store(name);
    added = name;
    if (admin.control.checked) {
      await post('/acls:batch', { data: adminAcls(name) }).catch((cause) => {
        throw new Error(`The user was added, but is not an admin yet. ${cause.message}`, { cause });
      });
    }
    return `Added the user ${name}.`;
  }

  ask({ title: 'Add a user', content: [field('Name', input), password.fields, admin], verb: 'Add', change, after });
}

function askForPassword(name, after) {
  const password = passwordForm();
  ask({
    title: `Change the password of ${name}`,
    content: [h('p', {}, 'The servers close the connections of this user. Its clients fail until they have the new password.'),
      ownLoginNote(name), password.fields],
    verb: 'Change',
    change: () => password.store(name, true).then(() => `Changed the password of ${name}.`),
    after,
  });
}

function askToRemove(name, acls, after) {
  ask({
    title: `Remove the user ${name}?`,
    content: [h('p', {}, `This also removes ${count(aclsOf(name, acls).length, 'ACL')}, and closes the connections of this user. Subscriptions that the user has created are kept.`), ownLoginNote(name)],
    verb: 'Remove',
    isDangerous: true,
    change: () => remove(userPath(name)).then(() => `Removed the user ${name}.`),
    after,
  });
}
