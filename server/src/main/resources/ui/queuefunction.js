/** The function of a queue: its state, its pause, and the dialogs that set it, remove it and redrive its dead letters. */

import { get, post, put, remove } from './api.js';
import { ask, reportDone, requireSame } from './dialog.js';
import { button, card, checkbox, facts, field, h, textInput } from './dom.js';
import { age, count, moment } from './format.js';
import { mayOnCluster } from './rights.js';

const STATES = { IDLE: 'idle', RUNNING: 'running', WAITING: 'waiting, because its last invocation was refused or got no response', PAUSED: 'paused' };

/** Returns the state of a queue's function with its last error, for a list. */
export const functionState = ({ function: current }) => current && [
  h('span', { class: current.state === 'WAITING' && 'problem' }, { PAUSED: 'paused', WAITING: 'failing' }[current.state] ?? 'active'),
  current.last_error && h('span', { class: 'problem error' }, `Last error ${age(Date.parse(current.last_error_time))}: ${current.last_error}`)];

/** Returns the card of a queue's function; false if there is none, and the user may not set one. */
export function functionCard(queue, path, allowedOnTopic, after) {
  const current = queue.function;
  const maySet = mayOnCluster('ALTER');
  const mayControl = current && (maySet || allowedOnTopic.includes('ALTER'));
  const action = (label, route, report, key) => button(label, async () => {
    const answer = await post(`${path}:${route}`, {});
    reportDone(route === 'pause' && answer.function.is_calling ? `${report} Invocations that have already started are still running.` : report);
    await after();
  }, { 'data-key': key });
  return Boolean(current || maySet) && card(
    current ? facts([
      ['Function', current.function],
      ['State', `${STATES[current.state]}${current.state === 'PAUSED' && current.is_calling ? ', but an invocation may still be running' : ''}`],
      ['Concurrency', `up to ${count(current.concurrency, 'invocation')}, each with up to ${count(current.batch_size, 'record')}`],
      current.redrive_lag > 0 && ['Redrive', `${count(current.redrive_lag, 'dead letter')} left to check`],
      current.last_error && ['Last error',
        [`${moment(Date.parse(current.last_error_time))}: `, h('span', { class: 'problem error' }, current.last_error)]],
    ]) : h('p', {}, 'This queue has no function, so workers must poll for its records.'),
    (maySet || mayControl) && h('div', { class: 'toolbar' },
      maySet && button(current ? 'Change function…' : 'Set function…', () => askToSet(queue, path, after)),
      mayControl && current.state === 'WAITING' && action('Retry', 'resume', `${queue.group_id} is retrying now.`),
      mayControl && (current.state === 'PAUSED'
        ? action('Resume', 'resume', `Resumed the function of ${queue.group_id}.`, 'pause')
        : action('Pause', 'pause', `Paused the function of ${queue.group_id}.`, 'pause')),
      mayControl && queue.dead_letter_topic && button('Redrive…', () => askToRedrive(queue, path, after)),
      maySet && current && button('Remove function…', () => askToRemove(queue, path, after), { class: 'quiet-button problem' })));
}

function askToSet(queue, path, after) {
  const current = queue.function ?? { function: '', concurrency: 10, batch_size: 10, decode: false };
  const target = textInput({ required: true, value: current.function });
  const [concurrency, batchSize] = [[current.concurrency, 100], [current.batch_size, 500]]
    .map(([value, max]) => h('input', { type: 'number', required: true, min: 1, max, value }));
  const decode = checkbox('Send JSON for records with a schema', { checked: current.decode });
  ask({
    title: `The function of ${queue.group_id}`,
    content: [field('Function', target, 'a Lambda ARN, or a URL on a local server'),
      field('Concurrency', concurrency), field('Batch size', batchSize), decode],
    verb: 'Save',
    change: () => put(`${path}/function`, {
      function: target.value.trim(), concurrency: Number(concurrency.value), batch_size: Number(batchSize.value), decode: decode.control.checked,
    }).then(() => (current.state === 'PAUSED' ? 'Saved. The function stays paused.' : `The queue ${queue.group_id} now invokes the function.`)),
    after,
  });
}

function askToRedrive(queue, path, after) {
  const started = `The redrive has started. It sends only new dead letters from ${queue.topic_name}, if there are any.`;
  const stayOpen = `A redrive does not acknowledge the dead letters. Workers of the queue ${queue.group_id} on ${queue.dead_letter_topic} would still receive them.`;
  ask({
    title: `Redrive the dead letters of ${queue.group_id}?`,
    content: [h('p', {}, 'The function receives each dead letter of this queue that no earlier redrive has sent. A record that fails again becomes a new dead letter.'),
      h('p', {}, stayOpen)],
    verb: 'Redrive',
    change: () => post(`${path}:redrive`, {}).then(({ warning }) => `${warning ?? started} ${stayOpen}`),
    after,
  });
}

function askToRemove(queue, path, after) {
  ask({
    title: `Remove the function of ${queue.group_id}?`,
    content: h('p', {}, 'The function is no longer invoked, and a running redrive ends. The queue keeps its records.'),
    verb: 'Remove',
    isDangerous: true,
    change: async () => {
      await requireSame('function', queue.function.function, (await get(path)).function?.function, after);
      await remove(`${path}/function`);
      return `Removed the function of ${queue.group_id}.`;
    },
    after,
  });
}
