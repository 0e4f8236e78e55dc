/** The view of users and ACLs. */

import { aclListing } from './acls.js';
import { get, user } from './api.js';
import { card, h, redraw, title } from './dom.js';
import { lacking, loadRights, mayOnCluster } from './rights.js';
import { userListing } from './users.js';

const TITLE = 'Users and ACLs';

export async function showAccess(main, isCurrent) {
  if (!user || !mayOnCluster('DESCRIBE')) {
    redraw(main, title(TITLE), card(user ? lacking('DESCRIBE', 'cluster') : 'Authentication is off on this server. To turn it on, start the server with --tls-cert.'));
    return;
  }
  const [{ data: users }, { data: acls }] = await Promise.all([get('/users'), get('/acls')]);
  if (!isCurrent()) {
    return;
  }
  const names = users.map((each) => each.user_name);
  const listings = [userListing(acls, refresh), aclListing(names, refresh)];
  [names, acls].forEach((entries, i) => listings[i].show(entries));
  redraw(main, title(TITLE), !mayOnCluster('ALTER') && lacking('ALTER', 'cluster', 'A change'),
    h('section', { class: 'card users' }, h('h2', {}, 'Users'), listings[0].element),
    h('section', { class: 'card acls' }, h('h2', {}, 'ACLs'), listings[1].element,
      h('p', { class: 'caption' }, 'An operation is denied unless an ACL allows it, and DENY takes precedence over ALLOW. READ, WRITE, DELETE and ALTER imply DESCRIBE.')));

  /** A change can take rights from the user who has made it. */
  async function refresh() {
    await loadRights();
    if (isCurrent()) {
      await showAccess(main, isCurrent);
    }
  }
}
