/** Guards the forms and buttons that change something: one intent of the user makes one change. */

import { h } from './dom.js';

/**
 * Returns a form that is not sent again before its answer. If the change fails, the form says why.
 *
 * @param {object} parts
 * @param {() => Promise} parts.change makes the change
 * @param {() => unknown} parts.after shows the new state. Its error is not the form's, so that nobody repeats the change
 * @param {(error: Error) => void} [parts.failed]
 */
export function form({ content, buttons, change, after, failed, className }) {
  const problem = h('p', { class: 'problem', role: 'alert' });
  const element = h('form', { class: className, submit, input: () => (problem.textContent = '') },
    content, problem, h('div', { class: 'toolbar' }, buttons));

  async function submit(event) {
    event.preventDefault();
    if (element.ariaBusy) {
      return;
    }
    element.ariaBusy = 'true';
    problem.textContent = '';
    await change().then(after, (error) => {
      problem.textContent = error.message;
      failed?.(error);
    }).finally(() => (element.ariaBusy = null));
  }

  return element;
}

/**
 * Drops the second click of a double click, and the repeats of a held Enter. The first can be done by then, and another
 * button can be in its place. The time line changes nothing, so quick clicks there count.
 */
export function ignoreRepeats() {
  const drop = (event) => {
    event.preventDefault();
    event.stopPropagation();
  };
  addEventListener('click', (event) => event.detail > 1 && event.target.closest('button:not(.timeline *)') && drop(event), true);
  addEventListener('keydown', (event) => event.repeat && event.key === 'Enter' && !event.target.matches('textarea') && drop(event), true);
}
