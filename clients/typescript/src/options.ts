/** Checks the options of a call. In JavaScript, no compiler has done that. */

import { kindOf } from "./encoding.ts";

/** Returns the options that are not null. Refuses an unknown one, because to ignore it could give other records. */
export function checkedOptions<T extends object>(
  call: string,
  given: T | null | undefined,
  names: readonly (keyof T & string)[],
): Partial<T> {
  if (given === null || given === undefined) {
    return {};
  }
  if (kindOf(given) !== "Object") {
    throw new TypeError(`The options of ${call} are an object, with any of ${names.join(", ")}.`);
  }
  const unknown = Object.keys(given).find((name) => !(names as readonly string[]).includes(name));
  if (unknown !== undefined) {
    const meant = nearestName(unknown, names);
    throw new TypeError(
      `${call} has no option ${unknown}. ${meant ? `Write ${meant}` : `It has ${names.join(", ")}`}.`,
    );
  }
  return Object.fromEntries(
    names.flatMap((name) => (given[name] === null || given[name] === undefined ? [] : [[name, given[name]]])),
  ) as Partial<T>;
}

/** Returns the known name that a refused one probably means. It can also be a longer or shorter form, as timestamp is of time. */
export function nearestName(name: string, names: readonly string[]): string | undefined {
  const overlaps = (a: string, b: string): boolean => b.length > 2 && (a.startsWith(b) || a.endsWith(b));
  return (
    names.find((known) => isMisspelling(name, known)) ??
    names.find((known) => plain(name).endsWith(plain(known))) ??
    names.find((known) => overlaps(plain(name), plain(known)) || overlaps(plain(known), plain(name)))
  );
}

const plain = (text: string): string => text.toLowerCase().replace(/[-_ ]|ms$/g, "");

/** Case, separators and the unit do not count. Beside them, one letter may be wrong, missing, added or swapped. */
function isMisspelling(name: string, known: string): boolean {
  const [a, b] = [plain(name), plain(known)];
  let same = 0;
  while (same < a.length && a[same] === b[same]) {
    same++;
  }
  const agreeAfter = (inA: number, inB: number): boolean => a.slice(same + inA) === b.slice(same + inB);
  const isSwap = a[same] === b[same + 1] && a[same + 1] === b[same] && agreeAfter(2, 2);
  return a === b || (b.length > 2 && (agreeAfter(1, 1) || agreeAfter(0, 1) || agreeAfter(1, 0) || isSwap));
}
