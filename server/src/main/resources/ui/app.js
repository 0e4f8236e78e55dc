import { connect, user } from './api.js';
import { hasGroups, showGroup, showGroups } from './consumers.js';
import { h } from './dom.js';
import { showSubject, showSubjects } from './schemas.js';
import { showTable, showTables } from './tables.js';
import { showTopic } from './topic.js';
import { showTopics } from './topics.js';

const main = document.getElementById('main');
let visit = 0;
let leave = () => {};

/** Shows the view for the current URL. */
async function show() {
  const current = ++visit;
  const isCurrent = () => current === visit;
  leave();
  leave = () => {};
  const [path, query = ''] = location.hash.slice(1).split('?');
  const [view, name] = path.split('/').slice(1).map(decodeURIComponent);
  document.title = name ? `${name} – Tidemark` : 'Tidemark';
  try {
    if (view === 'topics' && name) {
      const close = await showTopic(main, isCurrent, name, new URLSearchParams(query));
      if (isCurrent()) {
        leave = close ?? leave;
      } else {
        close?.();
      }
    } else if (view === 'groups') {
      await (name ? showGroup(main, isCurrent, name) : showGroups(main, isCurrent));
    } else if (view === 'tables') {
      await (name ? showTable(main, isCurrent, name) : showTables(main, isCurrent));
    } else if (view === 'schemas') {
      await (name ? showSubject(main, isCurrent, name, new URLSearchParams(query)) : showSubjects(main, isCurrent));
    } else {
      await showTopics(main, isCurrent);
    }
  } catch (error) {
    if (isCurrent()) {
      main.replaceChildren(h('h1', {}, 'This did not work'), h('p', { class: 'card problem', role: 'alert' }, error.message),
        h('p', {}, h('button', { type: 'button', click: show }, 'Try again')));
    }
  }
}

/** Shows an error on the page if an action has failed, for example because the server has stopped. */
addEventListener('unhandledrejection', (event) => {
  const notice = document.getElementById('notice');
  notice.textContent = event.reason?.message ?? String(event.reason);
  notice.hidden = false;
  setTimeout(() => (notice.hidden = true), 8000);
});
addEventListener('hashchange', show);
addEventListener('keydown', (event) => {
  const isTyping = event.target.matches('input, textarea, select');
  if (event.key === '/' && !isTyping) {
    event.preventDefault();
    main.querySelector('input[type=search]')?.focus();
  }
});

await connect();
document.getElementById('user').textContent = user && `Logged in as ${user}`;
await Promise.all([show(), hasGroups().then((known) => (document.getElementById('groups-link').hidden = !known))]);
document.body.dataset.ready = 'true';
