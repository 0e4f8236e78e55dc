/** Reads the conditions in the search box, such as `user.id=7`. `tidemark read --where` takes the same ones, in Condition.java. */

const NUMBER = String.raw`-?(?:0|[1-9]\d*)(?:\.\d+)?(?:[eE][-+]?\d+)?`;
const STRING = String.raw`"(?:[^"\\\p{Cc}]|\\["\\/bfnrt]|\\u[\da-fA-F]{4})*"`;
const CLOCK = String.raw`\d\d:\d\d(?::\d\d(?:\.\d{1,9})?)?`;
const TIME = String.raw`\d{4}-\d\d-\d\d(?:[T ]${CLOCK}(?: ?(?:Z|[-+]\d\d(?::?\d\d)?))?)?|${CLOCK}|-?\d+(?:\.\d+)?s`;
const PATH = String.raw`[\p{L}_@$][\p{L}\p{N}_@$.-]*`;
const TEST = String.raw` ?(?:(==|!=|=) ?(${STRING}|${TIME}|[^\s"=]\S*)|(<=|>=|<|>) ?(${NUMBER}|${TIME}|"(?:${TIME})"))`;
const LITERALS = ['true', 'false', 'null'];

const isAll = (pattern, text) => new RegExp(`^(?:${pattern})$`, 'u').test(text);
const literally = (text) => text.replace(/[\\^$.*+?()[\]{}|]/g, '\\$&');

/**
 * Splits what the user has typed into its `conditions` and the rest, which is the text `search`. `hasOr` says that the
 * user wants one condition or another, which a search cannot give.
 *
 * @param fields the values of recent records by their paths. They decide whether a word beside a condition belongs to it.
 */
export function readSearch(typed, fields = new Map()) {
  const known = [...fields.keys()].flatMap((path) => [path, nameOf(path)]).filter((name) => name && typed.includes(name));
  // A phrase in quotes is matched too, so that nothing in it counts as a condition.
  const pattern = new RegExp(String.raw`(?<=^|\s)(?:(${[STRING, PATH, ...known.map(literally)].join('|')})${TEST}|${STRING})(?=\s|$)`, 'gu');
  const found = [...typed.matchAll(pattern)].filter(([, name]) => name);
  if (!found.length) {
    return { conditions: [], search: (isAll(STRING, typed.trim()) ? textOf(typed.trim()) : typed) || undefined };
  }
  const words = (from, to) => typed.slice(from, to).trim();
  const texts = [words(0, found[0].index).replace(/\sand$/i, '')];
  let hasOr = false;
  const conditions = found.map(({ 0: whole, 1: name, 2: equality, 3: word, 4: comparison, 5: bound, index }, i) => {
    const path = pathOf(textOf(name));
    const next = found[i + 1]?.index;
    let after = words(index + whole.length, next);
    hasOr ||= Boolean(next) && /(^|\s)or$/i.test(after);
    after = next ? after.replace(/(^|\s+)(and|or)$/i, '') : after;
    const more = word && !word.startsWith('"') ? restOfValue(word, after, fields.get(path) ?? []) : '';
    texts.push(after.slice(more.length).trim().replace(/^and\s+/i, ''));
    const withMore = (start) => (more ? `${start} ${more}` : start);
    return { text: withMore(whole), path, operator: equality?.replace('==', '=') ?? comparison, value: withMore(word ?? bound) };
  });
  const search = texts.filter(Boolean).join(' ');
  return { conditions, hasOr, search: textOf(search) || undefined };
}

/**
 * Returns those words behind `city=New` that belong to the value. A known value decides. For another one, all words
 * belong to it if the field has values with spaces.
 */
function restOfValue(first, after, values) {
  const beginnings = ['', ...[...after.matchAll(/\S+/g)].map((word) => after.slice(0, word.index + word[0].length))];
  const texts = values.map(String);
  const hasSpaces = values.some((value) => typeof value === 'string' && value.includes(' '));
  return beginnings.findLast((more) => texts.includes(`${first} ${more}`.trim())) ?? (hasSpaces && !after.startsWith('"') ? after : '');
}

/** Returns whether the fields of the records can change how `readSearch` reads this. */
export const dependsOnFields = (typed) => /[=<>]/.test(typed) && readSearch(typed).search !== undefined;

/**
 * Returns the parameters `key` and `filters` of a range.
 *
 * @param compares false for the API of release 0.6.0, which has only the operators of Lambda
 */
export function parameters(conditions, compares) {
  const key = conditions.find(({ path, operator }) => path === 'key' && operator === '=');
  // The patterns are built as text, so that a number keeps its digits. Each has the one before it as its only alternative.
  const filters = conditions.filter((condition) => condition !== key)
    .flatMap((condition) => (compares ? [allowed(condition)] : allowedByLambda(condition))
      .map((list) => field(condition.path, `[${list.join(',')}]`)))
    .reduce((rest, next) => `[{${next}${rest ? `,"$or":${rest}` : ''}}]`, undefined);
  return { key: key && textOf(key.value), filters };
}

/** Returns what to type for the records of a key. */
export const keyCondition = (key) => `key=${/^[^\s"=\p{C}][^\s\p{C}]*$/u.test(key) ? key : quoted(key)}`;

const quoted = (text) => JSON.stringify(text).replace(/\p{Cc}/gu, (control) => `\\u00${control.charCodeAt(0).toString(16)}`);
export const textOf = (value) => (isAll(STRING, value) ? JSON.parse(value) : value);
export const isOrdering = (operator) => /^[<>]/.test(operator);

/** Returns the JSON of a typed value. */
export const operand = (value) => (LITERALS.includes(value) || isAll(NUMBER, value) ? value : JSON.stringify(textOf(value)));

/** Without quotes, `7` and `true` also stand for their text. */
const meanings = (value) => [...new Set([operand(value), JSON.stringify(textOf(value))])];

function allowed({ operator, value }) {
  const compare = (operands) => `{"compare":[${operands.map((json) => `"${operator}",${json}`).join(',')}]}`;
  if (operator !== '=') {
    return [compare(operator === '!=' ? meanings(value) : [operand(value)])];
  }
  const hasOneSpelling = value === 'null' || (operand(value).startsWith('"') && !isAll(TIME, textOf(value)));
  return hasOneSpelling ? meanings(value) : [compare([operand(value)]), JSON.stringify(textOf(value))];
}

/** Returns lists that must all be met. */
function allowedByLambda({ operator, value }) {
  if (operator === '=') {
    return [meanings(value)];
  }
  return operator === '!=' ? meanings(value).map(anythingBut) : [[numeric(operator, operand(value))]];
}

const numeric = (operator, bound) => `{"numeric":["${operator}",${bound}]}`;

/** The operator of the filters takes only a text or a number. For true, false and null, this lists all the rest. */
const anythingBut = (json) => (LITERALS.includes(json)
  ? [...LITERALS.filter((other) => other !== json), '{"prefix":""}', numeric('<', 0), numeric('>=', 0)]
  : [`{"anything-but":${json}}`]);

/** A name leads into the value, unless it begins with another part of the record. */
const pathOf = (name) => (/^(key|value)$|^(key|value|headers)\../s.test(name) ? name : `value.${name}`);

/** Returns the shortest name for a path. */
export const nameOf = (path) => (pathOf(path.replace(/^value\./, '')) === path ? path.replace(/^value\./, '') : path);

/** Returns the part of a pattern that allows these values at a path. */
export function field(path, list) {
  const [, part, name] = /^(\w+)(?:\.(.*))?$/s.exec(path);
  return name === undefined ? `"${part}":${list}` : `"${part}":{${JSON.stringify(name)}:${list}}`;
}
