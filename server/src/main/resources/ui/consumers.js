/** The consumer groups, subscriptions and queues that read one topic. */

import { getIfKnown, list, topicPath, user } from './api.js';
import { ACTIONS, h, link, numeric } from './dom.js';
import { count, sum, words } from './format.js';
import { backlog, groupResetButton } from './groups.js';
import { Listing } from './listing.js';
import { queueCells } from './queues.js';
import { lagText, lastError, replayButton, stateText, subscriptionButtons, subscriptionLink } from './subscriptions.js';

/**
 * Returns the element of the panel, and the function that fills it.
 *
 * @param allowed the operations that the user may do with the topic
 * @param selectedTime returns the time that is selected on the time line, if any
 */
export function consumersPanel(topic, allowed, selectedTime) {
  const ofSubscription = (subscription) => ({
    name: subscription.subscription_name,
    cells: () => [[subscriptionLink(subscription), lastError(subscription)], subscription.replay ? 'replay' : 'subscription',
      stateText(subscription), lagText(subscription),
      [subscriptionButtons(subscription, allowed, load, selectedTime), replayButton(subscription, allowed, load)]],
  });
  const ofGroup = (group) => ({
    name: group.consumer_group_id,
    cells: () => [link('groups', group.consumer_group_id), 'consumer group', words(group.state)],
    moreCells: async () => [
      count(sum((await backlog(group.consumer_group_id)).filter((lag) => lag.topic_name === topic), 'lag'), 'record'),
      groupResetButton(group, topic, allowed, load, selectedTime)],
  });
  const ofQueue = (queue) => ({
    name: queue.group_id,
    cells: () => [link('queues', topic, queue.group_id), 'queue'],
    moreCells: () => queueCells(queue, allowed, load, selectedTime),
  });
  const listing = new Listing({
    noun: 'consumer',
    parameter: false,
    reload,
    columns: ['Name', 'Type', 'State', numeric('Lag'), ACTIONS],
    text: (consumer) => consumer.name,
    cells: (consumer) => consumer.cells(),
    moreCells: (consumer) => consumer.moreCells?.(),
    empty: user ? 'This topic has no consumers that you have permission to see.' : 'This topic has no consumer groups, subscriptions or queues.',
  });
  const hint = h('p', { class: 'caption', hidden: true }, 'Reset starts with the time and the partition that you have selected. Replay starts with the selected time range and the search.');

  async function reload() {
    const [subscriptions, groups, queues] = await Promise.all([
      allowed.includes('READ') ? list(`${topicPath(topic)}/subscriptions`) : [],
      getIfKnown(`${topicPath(topic)}/consumer-groups`),
      list('/queues')]);
    return [...subscriptions.map(ofSubscription), ...(groups?.data ?? []).map(ofGroup),
      ...queues.filter((queue) => queue.topic_name === topic).map(ofQueue)];
  }

  async function load() {
    await listing.refresh();
    hint.hidden = !listing.table.querySelector('button');
  }

  return [h('div', {}, listing.element, hint), load];
}
