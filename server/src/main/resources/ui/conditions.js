/** Reads the conditions in the search box, such as `user.id=7`. `tidemark read --where` takes the same ones, in Condition.java. */

const NUMBER = String.raw`-?(?:0|[1-9]\d*)(?:\.\d+)?(?:[eE][-+]?\d+)?`;
const STRING = String.raw`"(?:[^"\\\p{Cc}]|\\["\\/bfnrt]|\\u[\da-fA-F]{4})*"`;
const CLOCK = String.raw`\d\d:\d\d(?::\d\d(?:\.\d{1,9})?)?`;
const TIME = String.raw`\d{4}-\d\d-\d\d(?:[T ]${CLOCK}(?: ?(?:Z|[-+]\d\d(?::?\d\d)?))?)?|${CLOCK}|-?\d+(?:\.\d+)?s`;
const BOUND = String.raw`${TIME}|\d{4}-\d\d`;
const PATH = String.raw`[\p{L}_@$][\p{L}\p{N}_@$.-]*`;
const MEDIA_PARAMETER = String.raw`; ?(?:charset|boundary|version|profile|codecs|encoding|q|v)=[^\s,;&|]+`;
const MEDIA_TYPE = String.raw`[\w*]+/[\w.+*-]+`;
const VALUE = String.raw`(?=\s*$|\s+and\s|(?:\s+or|(?<! =)\s+OR)\s+(?!and\s|or\s)[^=!<>]+[=!<>])| ?(${STRING}|${TIME}|${MEDIA_TYPE}(?:${MEDIA_PARAMETER})+|(?:[^\s"=]|=\w)\S*?)`;
const TEST = String.raw` ?(?:(==|!=|<>|=)(?:${VALUE})|(<=|>=|<|>) ?(${NUMBER}|-?\.\d+|${BOUND}|"(?:${BOUND})"))`;
const AND = String.raw`\s+(?:and|&&?)|\s*[,;]`;
const OR = String.raw`\s+(?:or|\|\|?)`;

/** A value in other quotes, with the rest of an operator, or with a second condition. Some values are like that. */
const LOOKS_LIKE_SYNTAX = /^['‘“`].*['’”`]$|^[=<>!~"]|&&|\|\||(?:[\s,;|]|^[^?&]*&).*[=<>]/s;
/** The query of a URL, whose "=" begins no second condition. */
const QUERY = /\?[^\s=?]+=(?:(?!&&|\|\|)\S)*/g;
const AND_OR = /(?<=\S)\s+(and|or)\s+/gi;
const LITERALS = ['true', 'false', 'null'];

const isAll = (pattern, text) => new RegExp(`^(?:${pattern})$`, 'u').test(text);
const literally = (text) => text.replace(/[\\^$.*+?()[\]{}|]/g, '\\$&');

/**
 * Splits what the user has typed into its `conditions` and the rest, which is the text `search`. Only the syntax decides,
 * so an address always means the same search. The words before the first name are a text. As in the commands, the words
 * behind a value belong to it, and those behind "and" or "or" to the next name. `other` is what to type if such words
 * are meant the other way. A condition with `beginsAlternative` follows an "or". `refusal` says why there can be no such search.
 */
export function readSearch(typed) {
  const [, ...laterParts] = typed.split(new RegExp(String.raw`(?:${AND}|${OR}(?!\s+(?:and|or)\s))(?<=[=<>].*)\s`, 'i'));
  const longNames = laterParts.map((part) => /^[^=!<>"]+\s[^\s=!<>"]+(?= ?[=!<>])/.exec(part.trim())?.[0]).filter(Boolean);
  const names = [STRING, PATH, ...longNames.map(literally)].join('|');
  // A phrase in quotes is matched too, so that nothing in it counts as a condition.
  const pattern = new RegExp(String.raw`(?<=^|\s)(?:(${names})${TEST}|${STRING})(?=[,;]?\s|$)`, 'gu');
  // Base64 also ends with "=", so the empty value needs quotes unless it stands beside another condition.
  const found = [...typed.matchAll(pattern)].filter(([, name]) => name)
    .filter(([, , , word, comparison], _, all) => word || comparison || all.length > 1);
  if (!found.length) {
    return { conditions: [], search: (isAll(STRING, typed.trim()) ? textOf(typed.trim()) : typed) || undefined, refusal: refusalOf(typed, [], [typed]) };
  }
  const joint = new RegExp(`(?:${AND}|(${OR}))$`, 'i');
  const texts = [typed.slice(0, found[0].index).trim().replace(new RegExp(`(?:${AND})$`, 'i'), '')];
  const joined = [];
  const shortest = [];
  let endsWithOr = false;
  const conditions = found.map(({ 0: whole, 1: name, 2: equality, 3: word, 4: comparison, 5: bound, index }, i) => {
    const next = found[i + 1]?.index;
    let after = typed.slice(index + whole.length, next).trimEnd();
    const beginsAlternative = endsWithOr;
    endsWithOr = Boolean(next && joint.exec(after)?.[1]);
    if (next) {
      after = after.replace(joint, '');
    }
    const text = after.replace(new RegExp(String.raw`^(?:${AND})\s`, 'i'), '').trim();
    const more = word && !word.startsWith('"') && !isAll(STRING, text) ? after : '';
    const before = longNames.includes(name) ? name.replace(/\S+$/, '') : '';
    texts.push(more ? '' : text);
    joined.push(before.trim(), more && text);
    shortest.push(whole.slice(before.length) + (endsWithOr ? ' or' : ''));
    const operator = equality?.replace('==', '=').replace('<>', '!=') ?? comparison;
    return { text: whole + more, path: pathOf(textOf(name)), operator, value: (word ?? bound ?? '') + more, beginsAlternative };
  });
  const textIn = (parts) => textOf(parts.filter(Boolean).join(' '));
  const [, longFirstName, rest] = /^\s*([^=!<>"]+?) ?([=!<>].*)$/s.exec(typed) ?? [];
  const isNegated = /^not$/i.test(texts[0]) && conditions.length === 1 && conditions[0].operator === '=';
  const other = [
    isNegated && written(conditions[0].path, '!=', conditions[0].value),
    !texts[0] && joined.some(Boolean) && `${shortest.join(' ')} ${quoted(textIn([...texts, ...joined]))}`,
    texts[0] && longFirstName && !/\s(and|or)\s/i.test(longFirstName) && quoted(longFirstName) + rest].find(Boolean);
  return { conditions, other, search: textIn(texts) || undefined, refusal: refusalOf(typed, conditions, texts) };
}

/** In double quotes, a star is only a star. */
const hasWildcard = (value) => value.includes('*') && !isAll(STRING, value);

export const isKey = ({ path, operator, value }) => path === 'key' && operator === '=' && !hasWildcard(value);

/** The filters have no operator for `!=` in any case, and a key is found by its bytes. */
export const needsCase = (condition) => isKey(condition) || condition.operator === '!=';

/** Returns whether a condition asks for a text that has only one spelling, unlike a number or a time. */
export const equalsText = ({ operator, value }) => operator === '=' && operand(value).startsWith('"') && !isAll(BOUND, textOf(value)) && !hasWildcard(value);

/** @param texts the typed words that belong to no condition */
function refusalOf(typed, conditions, texts) {
  const bare = typed.replace(new RegExp(STRING, 'gu'), '""').replace(/\([^()=<>]*\)/g, '');
  if (/^[^=<>]*[=<>].*\sor\s.*[=<>]/i.test(bare) && /(?:^|\s)\(+[^()=<>]*[=<>]/.test(bare)) {
    return 'Conditions do not support parentheses. "and" takes precedence over "or": write a=1 and c=3 or b=2 and c=3.';
  }
  if (conditions.some(isKey) && conditions.some((condition) => condition.beginsAlternative)) {
    return 'key= cannot be combined with "or". Search for each alternative separately.';
  }
  return [...texts.map((text) => !isAll(STRING, text.trim()) && unreadBound(text)),
    ...conditions.map((each) => unclear(each) && (unreadBound(each.value) ?? unclear(each)))].find(Boolean);
}

/** Returns a sentence if a text compares a name with digits that are neither a number nor a time. */
function unreadBound(text) {
  const [, name] = new RegExp(String.raw`(?:^|\s)(${STRING}|${PATH})(?<!-) ?[<>]=? ?[^\s\p{L}=<>]*\d`, 'u').exec(text) ?? [];
  return name && `The search cannot compare ${textOf(name)} with that value. Write a number as 1200.5, and a date as 2026-05-20.`;
}

/** Returns those of the names that stand before an operator in the typed words, outside of quotes. */
export function namesBeforeOperators(typed, names) {
  const present = names.filter((name) => name && typed.includes(name)).map(literally);
  return present.length ? typed.replace(new RegExp(STRING, 'gu'), '""').match(new RegExp(String.raw`(?<=^|\s)(?:${present.join('|')})(?= ?[=!<>])`, 'gu')) ?? [] : [];
}

/** Returns a sentence if the value of a condition has two readings. Double quotes say that the text is meant. */
function unclear(condition) {
  const { path, operator, value } = condition;
  if (isAll(STRING, value)) {
    return undefined;
  }
  const withoutQuery = value.replace(QUERY, '?');
  const isMediaType = new RegExp(`^${MEDIA_TYPE} ?[;,]`).test(value);
  if (LOOKS_LIKE_SYNTAX.test(isMediaType ? withoutQuery.replace(new RegExp(MEDIA_PARAMETER, 'gi'), '') : withoutQuery)) {
    return `In the condition for ${nameOf(path)}, the value is ${value}. Write "and" between conditions, one of = != < <= > >= in each, `
      + 'and only double quotes around a value. If you mean this value, put it in double quotes.';
  }
  // "Not Oslo or Bergen" means neither of them.
  const each = value.replace(AND_OR, (_, word) => ` ${operator === '!=' ? 'and' : word} ${written(path, operator, '')}`);
  const several = isKey(condition) ? 'search once for each key' : `write ${written(path, operator, each)}`;
  return each !== value
    && `${written(path, operator, value)} is ambiguous. For several values, ${several}. For one value, write ${written(path, operator, quoted(value))}`;
}

/** Returns what to type for a condition. */
export const written = (path, operator, value) => (/[\s=!<>]/.test(path) ? quoted(nameOf(path)) : nameOf(path)) + operator + value;

/** Returns the parameters `key` and `where` of a range. Quotes leave the API no other way to read a name or a text. */
export function parameters(conditions) {
  const key = conditions.find(isKey);
  const isPlain = (text) => /^(?!(and|or)$)[\w.:-]+$/i.test(text);
  const where = conditions.filter((each) => each !== key).map(({ path, operator, value, beginsAlternative }, i) => [
    i === 0 ? '' : beginsAlternative ? ' or ' : ' and ',
    isPlain(nameOf(path)) ? nameOf(path) : quoted(nameOf(path)),
    operator,
    isPlain(value) || hasWildcard(value) || !operand(value).startsWith('"') ? value : operand(value),
  ].join('')).join('');
  return { key: key && textOf(key.value), where: where || undefined };
}

/** Returns what to type for the records of a key. */
export const keyCondition = (key) => `key=${/^[^\s"=\p{C}][^\s\p{C}]*$/u.test(key) && !LOOKS_LIKE_SYNTAX.test(key) && !hasWildcard(key) ? key : quoted(key)}`;

export const quoted = (text) => JSON.stringify(text).replace(/\p{Cc}/gu, (control) => `\\u00${control.charCodeAt(0).toString(16)}`);
export const textOf = (value) => (isAll(STRING, value) ? JSON.parse(value) : value);
export const isNumber = (value) => isAll(NUMBER, operand(value));
export const isTime = (value) => isAll(TIME, textOf(value));
export const isOrdering = (operator) => /^[<>]/.test(operator);

/** Returns the JSON of a typed value. Beside JSON, this takes `True` and `.5`. */
export function operand(value) {
  const literal = /^(true|false)$/i.test(value) ? value.toLowerCase() : value.replace(/(?<=^-?)\./, '0.');
  return LITERALS.includes(literal) || isAll(NUMBER, literal) ? literal : JSON.stringify(textOf(value));
}

/** A name leads into the value, unless it begins with another part of the record. */
export const pathOf = (name) => (/^(key|value)$|^(key|value|headers)\../s.test(name) ? name : `value.${name}`);

/** Returns the names in a list with commas. A name in double quotes can have one. */
export const namesIn = (typed) => (typed.match(/"(?:[^"\\]|\\.)*"|[^,\s][^,]*/g) ?? []).map((name) => textOf(name.trim()));

/** Returns the shortest name for a path. */
export const nameOf = (path) => (pathOf(path.replace(/^value\./, '')) === path ? path.replace(/^value\./, '') : path);

/** Returns the part of a pattern that allows these values at a path. */
export function field(path, list) {
  const [, part, name] = /^(\w+)(?:\.(.*))?$/s.exec(path);
  return name === undefined ? `"${part}":${list}` : `"${part}":{${JSON.stringify(name)}:${list}}`;
}
