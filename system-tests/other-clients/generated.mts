// Uses the HTTP API through the types that openapi-typescript makes from docs/openapi.yaml. It has no casts.
import createClient from 'openapi-fetch';
import type { components, paths } from './api.js';

declare const process: { argv: string[] };

const baseUrl = process.argv[2];
const api = createClient<paths>({ baseUrl });
const topic = { cluster_id: 'local', topic_name: 'typescript' };

/** Returns the data of an answer, and throws for an error. */
async function ok<T>(call: Promise<{ data?: T; error?: unknown }>): Promise<T> {
  const { data, error } = await call;
  if (data === undefined) {
    throw new Error(JSON.stringify(error));
  }
  return data;
}

function expect(actual: unknown, expected: unknown): void {
  if (JSON.stringify(actual) !== JSON.stringify(expected)) {
    throw new Error(`expected ${JSON.stringify(expected)}, but got ${JSON.stringify(actual)}`);
  }
}

await ok(api.POST('/v3/clusters/{cluster_id}/topics', { params: { path: topic }, body: { topic_name: topic.topic_name } }));

const write = () => ok(api.POST('/v3/clusters/{cluster_id}/topics/{topic_name}/records:batch', {
  params: { path: topic, header: { 'Idempotency-Key': 'first' } },
  body: { entries: ['tea', 'milk'].map((item) => ({ id: item, value: { type: 'JSON' as const, data: { item } } })) },
}));
expect((await write()).successes.map((stored) => stored.offset), [0, 1]);
expect((await write()).successes.map((stored) => stored.repeated), [true, true]);

const page = await ok(api.GET('/v3/clusters/{cluster_id}/topics/{topic_name}/records', { params: { path: topic, query: { search: 'milk' } } }));
expect(typeof page === 'string' ? page : page.data.map((record) => record.offset), [1]);

// No record is written from here on, so nothing calls the function.
const subscribe = (body: components['schemas']['SubscriptionSettings']) =>
  ok(api.PUT('/v3/clusters/{cluster_id}/topics/{topic_name}/subscriptions/{subscription_name}', {
    params: { path: { ...topic, subscription_name: 'billing' } },
    body,
  }));
const filters = [{ value: { item: ['tea', { prefix: 'mi' }] } }];
expect((await subscribe({ function: `${baseUrl}/unused` })).batch_size, 100);
expect((await subscribe({ function: `${baseUrl}/unused`, filters })).filters, filters);

// @ts-expect-error The types must still refuse a wrong value.
const wrong: components['schemas']['SubscriptionSettings'] = { function: '', tries: 'five' };

console.log('generated TypeScript client: records were written and read, and a subscription has filters');
