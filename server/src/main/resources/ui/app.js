import { showAccess } from './access.js';
import { connect, user } from './api.js';
import { reportProblem } from './dialog.js';
import { extrasButton, h, redraw, title } from './dom.js';
import { keepFocus } from './focus.js';
import { ignoreRepeats } from './form.js';
import { hasGroups, showGroup, showGroups } from './groups.js';
import { showOverview } from './overview.js';
import { showQueue, showQueues } from './queues.js';
import { hasServer, loadRights, mayOnCluster } from './rights.js';
import { showSubject, showSubjects } from './schemas.js';
import { showSubscription, showSubscriptions } from './subscriptions.js';
import { showTable, showTables } from './tables.js';
import { showTopic } from './topic.js';
import { showTopics } from './topics.js';

const main = document.getElementById('main');
const nav = document.querySelector('nav');
const menu = extrasButton('Menu');
let visit = 0;

/** The shown view, if it takes new parameters of its address without being built again. */
let staying;

/** Shows the view for the current URL. */
async function show() {
  const [path, query = ''] = location.hash.slice(1).split('?');
  document.querySelectorAll('dialog').forEach((dialog) => dialog.close());
  reportProblem(''); // it was about the address before
  if (staying?.path === path) {
    await staying.update();
    return;
  }
  const current = ++visit;
  const isCurrent = () => current === visit;
  const leave = () => {
    staying?.close();
    staying = undefined;
  };
  leave();
  try {
    const [view, ...names] = path.split('/').slice(1).map(decodeURIComponent);
    document.title = names.at(-1) ? `${names.at(-1)} – Tidemark` : 'Tidemark';
    await connect();
    await loadRights();
    if (!isCurrent()) {
      return;
    }
    updateNavigation(view);
    scrollTo(0, 0);
    await showView(isCurrent, view, names, new URLSearchParams(query), (handlers) => (staying = { path, ...handlers }));
  } catch (error) {
    if (isCurrent()) {
      leave();
      redraw(main, title('This view could not be loaded'), h('p', { class: 'card problem', role: 'alert' }, error.message),
        h('p', {}, h('button', { type: 'button', click: show }, 'Try again')));
    }
  }
}

function showView(isCurrent, view, [name, child], query, stays) {
  switch (view) {
    case 'groups':
      return name ? showGroup(main, isCurrent, name) : showGroups(main, isCurrent);
    case 'subscriptions':
      return child ? showSubscription(main, isCurrent, name, child) : showSubscriptions(main, isCurrent);
    case 'queues':
      return child ? showQueue(main, isCurrent, name, child) : showQueues(main, isCurrent);
    case 'schemas':
      return name ? showSubject(main, isCurrent, name, query) : showSubjects(main, isCurrent);
    case 'tables':
      return name ? showTable(main, isCurrent, name) : showTables(main, isCurrent);
    case 'access':
      return showAccess(main, isCurrent);
    case 'overview':
      return showOverview(main, isCurrent);
    default:
      return view === 'topics' && name ? showTopic(main, isCurrent, name, stays) : showTopics(main, isCurrent);
  }
}

function updateNavigation(view) {
  const links = [...nav.children];
  const current = links.find((link) => link.hash === `#/${view}`) ?? links[0];
  document.getElementById('user').textContent = user && `Logged in as ${user}`;
  links.forEach((link) => (link.ariaCurrent = link === current ? 'page' : null));
  document.getElementById('overview-link').hidden = !hasServer() || !mayOnCluster('DESCRIBE');
  document.getElementById('access-link').hidden = !user || !mayOnCluster('DESCRIBE');
}

keepFocus();
ignoreRepeats();
nav.before(menu);
nav.addEventListener('click', () => {
  menu.ariaExpanded = 'false';
  main.focus({ preventScroll: true });
});
// The part of the address after # names the view, so this link must not change it.
document.querySelector('.skip').addEventListener('click', (event) => {
  event.preventDefault();
  main.focus();
});
// Shows an error on the page if an action has failed, for example because the server has stopped.
addEventListener('unhandledrejection', (event) => reportProblem(event.reason?.message ?? String(event.reason)));
addEventListener('hashchange', show);
addEventListener('keydown', (event) => {
  const isTyping = event.target.matches('input, textarea, select');
  if (event.key === '/' && !isTyping) {
    event.preventDefault();
    [...main.querySelectorAll('input[type=search]')].find((input) => input.offsetParent)?.focus();
  }
});

// Without a connection, the view tries again, and shows the error.
await connect().catch(() => {});
await Promise.all([show(), hasGroups().then((known) => (document.getElementById('groups-link').hidden = !known))]);
document.body.dataset.ready = 'true';
