/** The consumer groups and subscriptions that read one topic. */

import { getIfKnown, list, topicPath, user } from './api.js';
import { ACTIONS, h, link, numeric } from './dom.js';
import { count, words } from './format.js';
import { groupResetButton } from './groups.js';
import { Listing } from './listing.js';
import { lagText, lastError, subscriptionButtons, subscriptionLink } from './subscriptions.js';

/**
 * Returns the element of the panel, and the function that fills it.
 *
 * @param allowed the operations that the user may do with the topic
 * @param selectedTime returns the time that is selected on the time line, if any
 */
export function consumersPanel(topic, allowed, selectedTime) {
  const groupCells = (group) => [
    link('groups', group.consumer_group_id), 'consumer group', words(group.state), count(group.lag, 'record'),
    groupResetButton(group, topic, allowed, load, selectedTime)];
  const subscriptionCells = (subscription) => [
    [subscriptionLink(subscription), lastError(subscription)], 'subscription', words(subscription.state), lagText(subscription),
    subscriptionButtons(subscription, allowed, load, selectedTime)];
  const listing = new Listing({
    noun: 'consumer',
    columns: ['Name', 'Kind', 'State', numeric('Lag'), ACTIONS],
    text: (consumer) => consumer.subscription_name ?? consumer.consumer_group_id,
    cells: (consumer) => (consumer.subscription_name ? subscriptionCells(consumer) : groupCells(consumer)),
    empty: user ? 'This topic has no consumers that you may see.' : 'Nobody reads this topic with a stored position.',
  });
  const hint = h('p', { class: 'caption', hidden: true }, 'If you select a time on the time line, a reset proposes it.');

  async function load() {
    const [subscriptions, groups] = await Promise.all([
      allowed.includes('READ') ? list(`${topicPath(topic)}/subscriptions`) : [],
      getIfKnown(`${topicPath(topic)}/consumer-groups`)]);
    await listing.show([...subscriptions, ...(groups?.data ?? [])]);
    hint.hidden = !listing.table.querySelector('button');
  }

  return [h('div', {}, listing.element, hint), load];
}
