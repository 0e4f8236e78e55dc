/** Asks before a change, and reports its result. */

import { button, h } from './dom.js';
import { form } from './form.js';

const NOTICE_MS = 8000;
const timers = new Map();

/** Shows a message for some seconds, in the element with this id. */
function flash(id, text) {
  const element = document.getElementById(id);
  element.textContent = text;
  clearTimeout(timers.get(id));
  timers.set(id, setTimeout(() => (element.textContent = ''), NOTICE_MS));
}

export const reportDone = (text) => flash('done', text);
export const reportProblem = (text) => flash('notice', text);

/**
 * Fails if a thing is no longer what its view has shown, as when another one has got its name. The view is then drawn anew.
 *
 * @param shown and `now` say what the thing is. They leave out what changes while it runs.
 */
export async function requireSame(noun, shown, now, refresh) {
  if (JSON.stringify(shown) !== JSON.stringify(now)) {
    await refresh();
    throw new Error(`The ${noun} has changed since it was displayed, so it was not deleted. Cancel, and review it again.`);
  }
}

/**
 * Opens a form above the page, and returns the button that confirms it. If the change fails, the form stays open and
 * shows why.
 *
 * @param {object} question
 * @param {string} question.title
 * @param {unknown} question.content
 * @param {boolean} [question.isDangerous]
 * @param {string} question.verb the label of the button that confirms
 * @param {() => Promise<string>} question.change makes the change, and returns a sentence that reports it
 * @param {() => unknown} question.after shows the new state
 */
export function ask({ title, content, verb, isDangerous = false, change, after }) {
  const confirm = h('button', { class: isDangerous && 'danger' }, verb);
  const view = location.hash;
  const dialog = h('dialog', { class: 'card', 'aria-label': title, close: () => dialog.remove() }, form({
    content: [h('h2', {}, title), content],
    // Cancel comes first. So it has the focus in a form without fields, and a second Enter changes nothing.
    buttons: [button('Cancel', () => dialog.close()), confirm],
    change: async () => reportDone(await change()),
    failed: (error) => dialog.open || reportProblem(error.message),
    after: () => {
      dialog.close();
      return location.hash === view && after();
    },
  }));
  document.body.prepend(dialog);
  dialog.showModal();
  return confirm;
}
