/** The view of the servers, their certificate and their bill. */

import { get } from './api.js';
import { costCards } from './cost.js';
import { button, card, h, numeric, redraw, table, title } from './dom.js';
import { age, count, moment } from './format.js';
import { lacking, mayOnCluster } from './rights.js';

/** The server's log warns from the same day on. */
const WARNING_MS = 30 * 86_400_000;

export async function showOverview(main, isCurrent) {
  if (!mayOnCluster('DESCRIBE')) {
    redraw(main, title('Overview'), card(lacking('DESCRIBE', 'cluster')));
    return;
  }
  // The bill needs the table. If that fails, the servers and the certificate are still shown.
  const [servers, cost] = await Promise.all([get('/servers'),
    get('/cost').then(costCards, (error) => card(h('h2', {}, 'Cost'), h('p', { class: 'problem' }, error.message)))]);
  if (isCurrent()) {
    redraw(main, title('Overview', { subtitle: `This server runs Tidemark ${servers.version}`,
      tools: button('Refresh', () => showOverview(main, isCurrent)) }),
      h('div', { class: 'columns' }, serversCard(servers.data), certificateCard(servers.certificate_expiry)), cost);
  }
}

function serversCard(servers) {
  return card(h('h2', {}, count(servers.length, 'server')), table(['Address for Kafka clients', numeric('Id'), 'Zone'],
    servers.map((server) => [
      [server.address, server.is_self && h('small', { class: 'quiet' }, ' this server')], server.broker_id, server.rack ?? '–']), 'figures'));
}

function certificateCard(expiry) {
  const heading = h('h2', {}, 'Certificate of this server');
  if (!expiry) {
    return card(heading, h('p', { class: 'quiet' }, 'There is none, so the server has neither TLS nor logins. The option is --tls-cert.'));
  }
  const end = Date.parse(expiry);
  const isUrgent = end - Date.now() < WARNING_MS;
  return card(heading,
    h('p', { class: isUrgent ? 'certificate problem' : 'certificate' },
      h('strong', {}, `${end < Date.now() ? 'Ended' : 'Ends'} ${age(end)}`), `, on ${moment(end)}.`),
    isUrgent && h('p', {}, 'Renew it now. Clients refuse a certificate that has ended.'));
}
