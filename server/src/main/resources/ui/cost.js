/** Shows the answer of the route `cost`, with the advice of `tidemark cost`. */

import { card, h, numeric, table } from './dom.js';
import { age, number, roughDuration } from './format.js';

const dollars = new Intl.NumberFormat(undefined, { style: 'currency', currency: 'USD', currencyDisplay: 'narrowSymbol' }).format;
const DAY_SECONDS = 86_400;

/** A smaller saving in a month is not worth a table that throttles at the first larger load. */
const MIN_SAVED_DOLLARS = 5;

const EARLY_CAUSES = {
  prompt: 'waits for each response before it sends the next request',
  bulk: 'sends full batches; a larger batch.size helps',
  narrow: 'sends only one partition per request',
  probe: 'may be slowed down by the commit interval',
  immediate: 'writes to a topic with tidemark.commit.immediate',
};

const note = (text) => h('p', { class: 'caption' }, text);

export const costCards = (cost) => [
  ...(cost.is_billed ? [causes(cost), capacity(cost)] : [card(h('h2', {}, 'Cost'), note('This server stores its data locally, so you pay nothing for AWS requests.'))]),
  clients(cost.clients)];

function causes(cost) {
  const prices = (entry) => [entry.dollars_per_month, entry.recent_dollars_per_month];
  const paid = cost.causes.filter((cause) => prices(cause).some(Boolean));
  return card(h('h2', {}, 'Cost'),
    note("On-demand list prices of the servers' requests. Compute, storage, data transfer and the requests of the Lambda functions are not included."),
    table(['Cause', numeric('Per month'), numeric('At the latest rate')],
      [...paid, { ...cost, description: 'Total' }].map((entry) => [entry.description, ...prices(entry).map(dollars)]), 'figures bill'),
    cost.missing_servers.map((address) => note(`The estimate does not include ${address}, which has just started.`)));
}

function capacity({ servers, capacity: advised }) {
  const units = (peak) => (peak === undefined ? '–' : number(peak));
  return card(h('h2', {}, 'DynamoDB table capacity'),
    table(['Server', ...['Per month', 'Measured for', 'Peak write units', 'Peak read units'].map(numeric)], servers.map((server) => [
      server.address, dollars(server.dollars_per_month), roughDuration(server.seconds * 1000), units(server.peak_write_units), units(server.peak_read_units)])),
    advised ? advice(advised) : note('A recommendation for provisioned capacity needs at least one full minute of data from each server.'),
    advised && servers.some((server) => server.seconds < DAY_SECONDS) && note('A server has measured for less than a day, so it may have missed your peak.'));
}

function advice(advised) {
  const [saved, fixed, onDemand] = ['saved', 'fixed', 'on_demand'].map((kind) => dollars(advised[`${kind}_dollars_per_month`]));
  if (advised.saved_dollars_per_month < MIN_SAVED_DOLLARS) {
    return h('p', {}, `Keep on-demand mode: the table's requests cost ${onDemand} a month, and provisioned capacity for the peak would cost ${fixed}.`);
  }
  return [
    h('p', {}, `Provisioned capacity saves ${saved} a month: it costs ${fixed} instead of ${onDemand}. In the Terraform module:`),
    h('code', { class: 'setting' }, `table_capacity = { write_units = ${advised.write_units}, read_units = ${advised.read_units} }`),
    note('Add the capacity units of the Lambda functions if they serve HTTP requests or subscriptions.'),
  ];
}

function clients(early) {
  return card(h('h2', {}, 'Early flushes'),
    note(early.length ? 'These clients cause the most early flushes. Each early flush adds writes.' : 'No client has caused an early flush.'),
    early.length > 0 && table(['Client', 'Address', 'Cause', numeric('Requests'), numeric('Last request')], early.map((client) => [
      client.client_id, client.address, EARLY_CAUSES[client.cause] ?? client.cause, number(client.requests), age(Date.parse(client.last_request))])));
}
