/** Makes the text or the bytes of a record readable, and marks what a search has found in them. */

import { h } from './dom.js';

/** Characters that a browser draws as a box, or not at all. */
const UNREADABLE = /(?![\t\n\r])[\p{Cc}\p{Co}\p{Cn}]/gu;

/** Each mark is an element, and a large record can have a million matches. */
const MAX_MARKS = 1000;

/** The beginning of a text decides whether it is binary. */
const SAMPLE = 400;

const hex = (character) => character.codePointAt(0).toString(16).padStart(2, '0');
const escape = (character) => (character < '\x80' ? `\\x${hex(character)}` : `\\u{${hex(character)}}`);

/** Returns the UTF-8 of a text, with one character for each byte, as `atob` does. */
export const bytesOf = (text) => Array.from(new TextEncoder().encode(text), (byte) => String.fromCharCode(byte)).join('');

/** A binary number is often valid UTF-8. A log line with a few color codes is still text. */
export function looksBinary(text) {
  const sample = text.slice(0, SAMPLE);
  return sample.match(UNREADABLE)?.length >= sample.length / 4;
}

/** Returns the letter that stands for all its cases, as on the server. Its length stays, so that places do not move. */
function foldLetter(letter) {
  const upper = letter.toUpperCase();
  return (upper.length === letter.length ? upper : letter).toLowerCase().slice(0, letter.length);
}

/**
 * One of the two forms in which data is shown. `encode` turns a search text into the characters of the data, and `spell`
 * turns those into what the user sees. Data with more than `long` characters is shown in part until the user opens it.
 */
export const TEXT = {
  class: 'text',
  long: 140,
  encode: (text) => text,
  fold: (text) => text.replace(/[A-Z\P{ASCII}]/gu, foldLetter),
  spell: (text) => text.replace(UNREADABLE, escape),
};

export const BYTES = {
  class: 'binary',
  long: 32,
  encode: bytesOf,
  fold: (bytes) => bytes.replace(/[A-Z]/g, foldLetter),
  spell: (bytes) => bytes.replace(/./gs, (byte) => `${hex(byte)} `),
};

/** Returns the places of the search text in the data, each as start and end. */
export function matches(data, form, { search, ignore_case: ignoresCase } = {}) {
  if (!search) {
    return [];
  }
  const fold = ignoresCase ? form.fold : (text) => text;
  const [all, wanted] = [fold(data), fold(form.encode(search))];
  const places = [];
  for (let at = all.indexOf(wanted); at >= 0 && places.length < MAX_MARKS; at = all.indexOf(wanted, at + wanted.length)) {
    places.push([at, at + wanted.length]);
  }
  return places;
}

/** Returns the data between two places as the children of an element, with a mark around each match. */
export function marked(data, form, places, from = 0, to = data.length) {
  // A cut can leave one half of an emoji.
  const part = (start, end) => form.spell(data.slice(start, Math.min(end, to)).replace(/\p{Cs}/gu, ''));
  const inside = places.filter(([start]) => start >= from && start < to);
  return [
    ...inside.flatMap(([start, end], i) => [part(inside[i - 1]?.[1] ?? from, start), h('mark', {}, part(start, end))]),
    part(inside.at(-1)?.[1] ?? from, to),
  ];
}
