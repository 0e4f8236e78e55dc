/** Estimates how much a search has not read yet. */

import { size } from './format.js';

/** The estimate costs one request. */
export class Remainder {
  #searched = 0;
  #total = 0;
  #isAsked = false;

  /** @param changed called when the estimate has arrived */
  constructor(changed) {
    this.changed = changed;
  }

  /** Is 0 if the size is not known, and at the end. */
  get bytes() {
    return Math.max(0, this.#total - this.#searched);
  }

  /** The part that is read, from 0 to 1. It is known while `bytes` is not 0. */
  get share() {
    return this.#searched / this.#total;
  }

  /** Notes a page, or a step of a count. Only an answer that goes on says what it has read. */
  passed({ read_bytes: bytes }) {
    this.#searched += bytes ?? Infinity;
  }

  /**
   * Asks once for a plan of what the answer has left. The search does not wait for it, and goes on if it fails.
   *
   * @param send sends the next request of the search, with these further parameters
   */
  estimate(answer, send) {
    if (answer.max_parallel && !this.#isAsked) {
      this.#isAsked = true;
      const searched = this.#searched;
      send({ page_token: answer.next_page_token, split_bytes: 1, limit: 1 }).then(({ splits }) => {
        this.#total = splits.reduce((sum, split) => sum + split.bytes, searched);
        this.changed();
      }, () => (this.#isAsked = false));
    }
  }
}

export const leftTo = (verb, bytes) => (bytes ? `About ${size(bytes)} left to ${verb}.` : '');
