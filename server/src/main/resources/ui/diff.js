/** Compares two texts line by line. */

/** Above this number of pairs of lines, the changed middle is shown as removed and added as a whole. */
const MAX_PAIRS = 4_000_000;

/** Returns the lines of both texts in order, each with the kind 'same', 'removed' or 'added'. */
export function diff(before, after) {
  const [old, now] = [before.split('\n'), after.split('\n')];
  // A line of JSON gets a comma when another one follows it. That is no change.
  const [a, b] = [old, now].map((lines) => lines.map((line) => line.replace(/,$/, '')));
  let [start, end] = [0, 0];
  while (start < Math.min(a.length, b.length) && a[start] === b[start]) {
    start++;
  }
  while (start + end < Math.min(a.length, b.length) && a.at(-1 - end) === b.at(-1 - end)) {
    end++;
  }
  const kinds = [
    ...Array(start).fill('same'),
    ...steps(a.slice(start, a.length - end), b.slice(start, b.length - end)),
    ...Array(end).fill('same'),
  ];
  let [i, j] = [0, 0];
  return kinds.map((kind) => {
    const text = kind === 'removed' ? old[i] : now[j];
    i += kind === 'added' ? 0 : 1;
    j += kind === 'removed' ? 0 : 1;
    return { kind, text };
  });
}

/** Returns the fewest removals and additions that turn a into b. */
function steps(a, b) {
  const kinds = [];
  let [i, j] = [0, 0];
  if (a.length * b.length <= MAX_PAIRS) {
    const common = commonLengths(a, b);
    while (i < a.length && j < b.length) {
      if (a[i] === b[j]) {
        kinds.push('same');
        i++;
        j++;
      } else if (common[i + 1][j] >= common[i][j + 1]) {
        kinds.push('removed');
        i++;
      } else {
        kinds.push('added');
        j++;
      }
    }
  }
  return kinds.concat(Array(a.length - i).fill('removed'), Array(b.length - j).fill('added'));
}

/** Returns for each pair of positions how many lines the rests have in common. */
function commonLengths(a, b) {
  const common = Array.from({ length: a.length + 1 }, () => new Uint16Array(b.length + 1));
  for (let i = a.length - 1; i >= 0; i--) {
    for (let j = b.length - 1; j >= 0; j--) {
      common[i][j] = a[i] === b[j] ? common[i + 1][j + 1] + 1 : Math.max(common[i + 1][j], common[i][j + 1]);
    }
  }
  return common;
}
