/** The view of the servers, their certificate and their bill. */

import { get } from './api.js';
import { costCards } from './cost.js';
import { button, card, h, numeric, redraw, table, title } from './dom.js';
import { age, count, moment, roughDuration, size } from './format.js';
import { lacking, mayOnCluster } from './rights.js';

/** The server's log warns from the same day on. */
const WARNING_MS = 30 * 86_400_000;
const THROTTLED = 'Throttled on this server';

const problemCard = (name) => (error) => card(h('h2', {}, name), h('p', { class: 'problem' }, error.message));

export async function showOverview(main, isCurrent) {
  if (!mayOnCluster('DESCRIBE')) {
    redraw(main, title('Overview'), card(lacking('DESCRIBE', 'cluster')));
    return;
  }
  // The bill needs the table. If that fails, the servers and the certificate are still shown.
  const [servers, cost, quotas] = await Promise.all([get('/servers'), get('/cost').then(costCards, problemCard('Cost')),
    mayOnCluster('DESCRIBE_CONFIGS') ? get('/quotas').then(throttledCard, problemCard(THROTTLED))
      : card(h('h2', {}, THROTTLED), lacking('DESCRIBE_CONFIGS', 'cluster'))]);
  if (isCurrent()) {
    redraw(main, title('Overview', { subtitle: `This server runs Tidemark ${servers.version}`,
      tools: button('Refresh', () => showOverview(main, isCurrent)) }),
      h('div', { class: 'columns' }, serversCard(servers.data), certificateCard(servers.certificate_expiry)), quotas, cost);
  }
}

function serversCard(servers) {
  return card(h('h2', {}, count(servers.length, 'server')), table(['Address for Kafka clients', numeric('Broker ID'), 'Availability zone'],
    servers.map((server) => [
      [server.address, server.is_self && h('small', { class: 'quiet' }, ' this server')], server.broker_id, server.rack ?? '–']), 'figures'));
}

function throttledCard({ data, throttled }) {
  const heading = h('h2', {}, THROTTLED);
  if (throttled.length === 0) {
    return card(heading, h('p', { class: 'quiet' },
      data.length === 0 ? 'No client is throttled, because there are no quotas. You can set them with "tidemark quotas".' : 'No client was throttled in the last hour.'));
  }
  const all = () => h('span', { class: 'quiet' }, 'all');
  return card(heading, table(['User', 'Client ID', 'Quota', 'Last throttled', 'Total throttle time'], throttled.map((each) => {
    const end = Date.parse(each.throttled_until);
    return [each.user_name ?? all(), each.client_id ?? all(),
      `${each.quota === 'producer_byte_rate' ? 'writes' : 'reads'} ${size(each.byte_rate)}/s`,
      end > Date.now() ? 'now' : age(end), roughDuration(each.throttled_ms)];
  })));
}

function certificateCard(expiry) {
  const heading = h('h2', {}, 'TLS certificate of this server');
  if (!expiry) {
    return card(heading, h('p', { class: 'quiet' }, 'There is none, so TLS and authentication are off. To turn them on, start the server with --tls-cert.'));
  }
  const end = Date.parse(expiry);
  const isUrgent = end - Date.now() < WARNING_MS;
  return card(heading,
    h('p', { class: isUrgent ? 'certificate problem' : 'certificate' },
      h('strong', {}, `${end < Date.now() ? 'Expired' : 'Expires'} ${age(end)}`), `, on ${moment(end)}.`),
    isUrgent && h('p', {}, 'Renew it now. Clients reject an expired certificate.'));
}
