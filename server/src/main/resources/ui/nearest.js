/** Finds the name that a user has probably meant, as NearestName.java does. */

/** A shorter text is a part of too many names. */
const MIN_PART = 3;

/** Returns the name with the fewest slips of typing, or else one that has the text in it, or with which it begins. */
export function nearestName(typed, names) {
  const word = typed.toLowerCase();
  const allowed = Math.min(3, Math.floor((typed.length + 1) / 3));
  const extra = (name) => Math.abs(name.length - word.length);
  const best = (rank) => names.toSorted().map((name) => [rank(name.toLowerCase()), name])
    .reduce((first, next) => (next[0] < first[0] ? next : first), [Infinity])[1];
  const bySlips = (name) => (extra(name) <= allowed && slips(word, name) <= allowed ? slips(word, name) : Infinity);
  const hasPart = (name) => Math.min(word.length, name.length) >= MIN_PART && (name.includes(word) || word.startsWith(name));
  return best(bySlips) ?? best((name) => (hasPart(name) ? extra(name) + (name.startsWith(word) ? 0 : 1e6) : Infinity));
}

/** Counts the letters that are missing, added, wrong, or swapped with their neighbour. */
function slips(typed, name) {
  const rows = Array.from({ length: typed.length + 1 }, (_, i) => Array.from({ length: name.length + 1 }, (__, j) => i + j));
  for (let i = 1; i <= typed.length; i++) {
    for (let j = 1; j <= name.length; j++) {
      const isSwap = i > 1 && j > 1 && typed[i - 1] === name[j - 2] && typed[i - 2] === name[j - 1];
      rows[i][j] = Math.min(rows[i - 1][j - 1] + Number(typed[i - 1] !== name[j - 1]), rows[i - 1][j] + 1, rows[i][j - 1] + 1,
        isSwap ? rows[i - 2][j - 2] + 1 : Infinity);
    }
  }
  return rows[typed.length][name.length];
}
