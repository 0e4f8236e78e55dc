// @ts-check

/** Merges the groups that the pages of `stats` have. Sums stay exact, because they are added as whole numbers. */

/**
 * @typedef {{count: number, sum: string, min: string, max: string}} Numbers with the count 0, it has nothing else
 * @typedef {{timestamp: number, partition_id: number, offset: number, values: string[]}} Last
 * @typedef {{time?: number, group: Array<string | null>, count: number, numbers: Numbers[], last?: Last}} Group
 */

/** @type {(text: string) => number} */
const scaleOf = (text) => text.split('.')[1]?.length ?? 0;

/** @type {(text: string, scale: number) => bigint} */
const scaled = (text, scale) => BigInt(text.replace('.', '') + '0'.repeat(scale - scaleOf(text)));

/** @type {(one: string, other: string) => string} */
function add(one, other) {
  const scale = Math.max(scaleOf(one), scaleOf(other));
  const sum = scaled(one, scale) + scaled(other, scale);
  const digits = String(sum < 0n ? -sum : sum).padStart(scale + 1, '0');
  const point = digits.length - scale;
  return `${sum < 0n ? '-' : ''}${digits.slice(0, point)}.${digits.slice(point)}`.replace(/\.?0*$/, '');
}

/** @type {(one: string, other: string) => boolean} */
function isLess(one, other) {
  const scale = Math.max(scaleOf(one), scaleOf(other));
  return scaled(one, scale) < scaled(other, scale);
}

/** @type {(old: Group | undefined, part: Group) => Group} */
export function merged(old, part) {
  if (!old) {
    return part;
  }
  const [a, b] = [old.last, part.last];
  const isOldLater = a && b && (a.timestamp - b.timestamp || a.partition_id - b.partition_id || a.offset - b.offset) > 0;
  const numbers = part.numbers.map((more, i) => {
    const before = old.numbers[i];
    return !before.count || !more.count ? (before.count ? before : more) : {
      count: before.count + more.count,
      sum: add(before.sum, more.sum),
      min: isLess(before.min, more.min) ? before.min : more.min,
      max: isLess(before.max, more.max) ? more.max : before.max,
    };
  });
  return { ...part, count: old.count + part.count, numbers, last: isOldLater ? a : b };
}

/**
 * Returns a result as a text, or undefined if the group has none. An average keeps six digits, and all before the point.
 *
 * @type {(group: Group, result: string) => string | undefined}
 */
export function resultOf({ count, numbers: [numbers], last }, result) {
  if (result === 'count') {
    return String(count);
  }
  if (result === 'last') {
    const json = last?.values[0] ?? 'null';
    return json === 'null' ? undefined : json.startsWith('"') ? JSON.parse(json) : json;
  }
  if (result === 'avg' && numbers.count) {
    const average = Number(numbers.sum) / numbers.count;
    return String(Number(Math.abs(average) < 1e4 ? average.toPrecision(6) : average.toFixed(2)));
  }
  return numbers[/** @type {'sum' | 'min' | 'max'} */ (result)];
}
