/** Turns typed times and sizes, such as 30d or 2GiB, into the numbers that the API takes. The spellings are those of the commands. */

const DAY = 86_400_000n;
const TIME_UNITS = [
  [/^(y|years?)$/, 365n * DAY, 'year'],
  [/^(w|weeks?)$/, 7n * DAY],
  [/^(d|days?)$/, DAY, 'day'],
  [/^(h|hrs?|hours?)$/, 3_600_000n, 'hour'],
  [/^(m|mins?|minutes?)$/, 60_000n, 'minute'],
  [/^(s|secs?|seconds?)$/, 1000n, 'second'],
  [/^(ms|milliseconds?)$/, 1n, 'millisecond'],
];

/** Some tools mean months by a capital M. Only after hours, as in 1H30M, it is clearly minutes. */
const MONTHS_OR_MINUTES = /(?:^|[^\d hH]) *\d+ *M(?![a-zA-Z])/;

/** In these configs, -1 means no limit. */
const canBeUnlimited = (name) => /retention\.(ms|bytes)$/.test(name);

/**
 * Returns the value of a config without its unit. Throws if a time or a size is unclear. Any other text stays as it is, so the
 * API says what is wrong with it.
 */
export function configValue(name, text) {
  if (canBeUnlimited(name) && ['forever', 'unlimited'].includes(text.toLowerCase())) {
    return '-1';
  }
  if (name.endsWith('.bytes') && !/^[-+]?\d+$/.test(text)) {
    const value = bytes(text);
    if (value === undefined) {
      throw new Error(`${name} must be a size, such as 500MB or 2GiB${canBeUnlimited(name) ? ', or unlimited' : ''}.`);
    }
    return String(value);
  }
  if (!name.endsWith('.ms')) {
    return text;
  }
  if (MONTHS_OR_MINUTES.test(text)) {
    throw new Error(`${text} can mean months or minutes. Write min for minutes, or days, such as 30d.`);
  }
  // Zero is the same in each unit, and a negative number is no time.
  const value = /^(0|-\d+)$/.test(text) ? text : milliseconds(text.toLowerCase());
  if (value === undefined) {
    throw new Error(`${name} must be a whole number with a unit: ms, s, min, h, d, w or y. For example, write 30d${canBeUnlimited(name) ? ', or forever' : ''}.`);
  }
  return String(value);
}

/** Returns the value of a config as `configValue` reads it, such as "7 days". */
export function configText(name, value) {
  if (canBeUnlimited(name) && value === '-1') {
    return name.endsWith('.ms') ? 'forever' : 'unlimited';
  }
  if (!name.endsWith('.ms') || !/^[1-9]\d*$/.test(value)) {
    return value;
  }
  const [, length, unit] = TIME_UNITS.find(([, each, noun]) => noun && BigInt(value) % each === 0n);
  return `${BigInt(value) / length} ${unit}${BigInt(value) === length ? '' : 's'}`;
}

/** Returns the length of a duration such as 1h30m; undefined for another string. */
export function milliseconds(text) {
  if (!/^(\d{1,19} *[a-z]+ *)+$/.test(text)) {
    return undefined;
  }
  const amounts = [...text.matchAll(/(\d+) *([a-z]+)/g)]
    .map(([, amount, unit]) => [BigInt(amount), TIME_UNITS.find(([names]) => names.test(unit))?.[1]]);
  return amounts.every(([, unit]) => unit) ? amounts.reduce((total, [amount, unit]) => total + amount * unit, 0n) : undefined;
}

function bytes(text) {
  const [matched, whole, fraction = '', prefix, isBinary] = text.toLowerCase().match(/^(\d{1,19})(?:\.(\d{1,9}))? *(?:([kmgt])(i)?)?b$/) ?? [];
  const unit = (isBinary ? 1024n : 1000n) ** BigInt('kmgt'.indexOf(prefix) + 1);
  return matched && (BigInt(whole + fraction) * unit) / 10n ** BigInt(fraction.length);
}
