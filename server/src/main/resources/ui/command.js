/** Writes the command that reads what the page cannot. */

import { quote, token, user } from './api.js';
import { textsIn } from './textlist.js';

/** Stands before the colon that introduces a command. */
export const WITH_LOGIN = token ? ', if you add the --url and the credentials of tidemark page' : '';

/**
 * @param query the parameters of a range, or `partition` and `offset`
 * @param names the fields that replace the value
 */
export function readCommand(topic, query, format, names = []) {
  const { from, to, partition, offset, key, where, decimal_mark: mark, search, regex, exclude, parse, order } = query;
  // The port of `tidemark page` serves no commands.
  const options = Object.entries({ url: token ? undefined : location.origin, user: user || undefined, from, to, partition, offset, key, where, 'decimal-mark': mark, grep: search, regex, exclude: textsIn(exclude), parse: textsIn(parse), format,
    fields: names.length ? ['key', ...names].join() : undefined })
    .filter(([, value]) => value !== undefined)
    .flatMap(([name, values]) => [values].flat().map((value) => `--${name}=${quote(String(value))}`));
  const flags = [query.ignore_case && '--ignore-case', query.where_ignore_case && '--where-ignore-case', order === 'newest' && '--newest'];
  return ['tidemark read', ...options, ...flags, '--', quote(topic)].filter(Boolean).join(' ');
}
