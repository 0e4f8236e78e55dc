/** Asks before a change, and reports its result. */

import { button, h } from './dom.js';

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
 * Opens a form above the page, and returns the button that confirms it. If the change fails, the form stays open and
 * shows why.
 *
 * @param {object} question
 * @param {string} question.verb the label of the button that confirms
 * @param {() => Promise<string>} question.change makes the change, and returns a sentence that reports it
 * @param {() => unknown} question.after shows the new state
 */
export function ask({ title, content, verb, isDangerous = false, change, after }) {
  const confirm = h('button', { class: isDangerous && 'danger' }, verb);
  const problem = h('p', { class: 'problem', role: 'alert' });
  const form = h('form', { submit, input: () => (problem.textContent = '') },
    h('h2', { id: 'question' }, title), content, problem,
    // Cancel comes first. So it has the focus in a form without fields, and a second Enter changes nothing.
    h('div', { class: 'toolbar' }, button('Cancel', () => dialog.close()), confirm));
  const dialog = h('dialog', { class: 'card', 'aria-labelledby': 'question', close: () => dialog.remove() }, form);

  async function submit(event) {
    event.preventDefault();
    if (form.ariaBusy) {
      return;
    }
    const view = location.hash;
    form.ariaBusy = 'true';
    try {
      reportDone(await change());
    } catch (error) {
      problem.textContent = error.message;
      if (!dialog.open) {
        reportProblem(error.message);
      }
      return;
    } finally {
      form.ariaBusy = null;
    }
    dialog.close();
    if (location.hash === view) {
      await after();
    }
  }

  document.body.append(dialog);
  dialog.showModal();
  return confirm;
}
