// @ts-check

/** The panel that aggregates the records of the present search. It claims no total before the last page. */

import { Aggregation, groupFields, obstacleIn, resultsOf } from "./aggregation.js";
import { pathOf } from "./conditions.js";
import { button, h, redraw } from "./dom.js";
import { didYouMean } from "./hints.js";
import { leftTo } from "./remainder.js";
import { sample } from "./sample.js";
import { StatsForm } from "./statsform.js";
import { StatsResult } from "./statsresult.js";
import { resultOf } from "./totals.js";
import { aggregationKey } from "./view.js";

/**
 * @import {Scene} from "./scene.js"
 * @import {Go, View} from "./view.js"
 */

/** Sorting many groups takes long, so an unfinished result is not drawn after each page. */
const REDRAW_MS = 1000;

const CLOSED = { stats: undefined, of: undefined, group_by: undefined, by: undefined, digits: undefined };

export class StatsPanel {
  #topic;
  #form;
  #result;
  #status = h("p", { class: "caption", "aria-live": "polite" });
  /** @type {HTMLProgressElement} */
  #bar = h("progress", { "aria-label": "Progress of the aggregation" });
  #left = h("span", { class: "quiet" });
  #stop = button("Stop", () => this.#pause("Stopped."), { "aria-label": "Stop the aggregation" });
  #progress = h("div", { class: "progress", hidden: true }, this.#bar, this.#left, this.#stop);
  #continue = button("Continue", () => void this.#run(), { hidden: true });

  #reading = new AbortController();
  /** @type {Aggregation | undefined} */
  #aggregation;

  /** What the user has chosen, what was read for that choice, and for which formats the fields were sampled. */
  #chosen = "";
  #loaded = "";
  #sampled = "";

  /**
   * @param {string} topic
   * @param {Go} go
   */
  constructor(topic, go) {
    this.#topic = topic;
    this.#form = new StatsForm(go);
    this.#result = new StatsResult(go);
    /** @type {HTMLElement} */
    this.element = h(
      "section",
      { class: "stats", "aria-label": "Aggregation" },
      this.#form.element,
      h("div", { class: "state" }, this.#status, this.#progress, this.#continue),
      this.#result.element,
    );
    /** @type {HTMLElement} */
    this.button = button("Aggregate", () => void go(this.element.hidden ? { stats: "count" } : CLOSED));
  }

  /** @param {View} view */
  prepare(view) {
    this.element.hidden = !view.stats;
    this.button.ariaPressed = String(Boolean(view.stats));
    if (aggregationKey(view) !== this.#chosen) {
      this.#chosen = aggregationKey(view);
      this.#form.show(view);
      this.#begin();
    }
  }

  /** @param {Scene} scene */
  load(scene) {
    if (scene.stamp === this.#loaded) {
      return;
    }
    this.#begin();
    this.#loaded = scene.stamp;
    const obstacle = obstacleIn(scene);
    if (scene.view.stats) {
      this.#suggestFields(scene);
    }
    if (!scene.view.stats || obstacle) {
      this.#result.clear();
      this.#say([], obstacle);
      return;
    }
    this.#aggregation = new Aggregation(this.#topic, scene, () => this.#showRemainder());
    this.#run();
  }

  close() {
    this.#reading.abort();
    this.#result.clear();
  }

  /** Ends the old aggregation. Its result no longer belongs to the view. */
  #begin() {
    this.#reading.abort();
    this.#aggregation = undefined;
    this.#loaded = "";
    this.#result.markStale();
    this.#progress.hidden = true;
    this.#continue.hidden = true;
    this.#say([], "Aggregating…");
  }

  /** Reads pages until the last one, an error or the Stop button. */
  async #run() {
    const aggregation = /** @type {Aggregation} */ (this.#aggregation);
    this.#reading = new AbortController();
    const { signal } = this.#reading;
    this.#continue.hidden = true;
    this.#progress.hidden = false;
    this.#showRemainder();
    this.#say([], "Aggregating…");
    try {
      let drawnAt = -Infinity;
      while (!aggregation.isComplete) {
        await aggregation.readPage(signal, (text) => this.#say([text]));
        if (!aggregation.isComplete) {
          this.#say(aggregation.warnings(), `Aggregating: ${aggregation.summary()} so far…`);
          this.#showRemainder();
          if (performance.now() - drawnAt >= REDRAW_MS) {
            await this.#draw(aggregation, signal);
            drawnAt = performance.now();
          }
        }
      }
      await this.#finish(aggregation, signal);
    } catch (error) {
      if (!signal.aborted) {
        await this.#fail(error);
      }
    }
  }

  /** @type {(aggregation: Aggregation, signal: AbortSignal) => Promise<void>} */
  async #finish(aggregation, signal) {
    this.#progress.hidden = true;
    const hints = await this.#emptyFields(aggregation, signal);
    await this.#draw(aggregation, signal);
    this.#say([...aggregation.warnings(), ...hints], `${aggregation.summary()}.`);
  }

  /** @param {any} error */
  async #fail(error) {
    if (error.isTemporary) {
      await this.#pause(error.message);
      return;
    }
    this.#loaded = "";
    this.#progress.hidden = true;
    this.#result.clear();
    this.#say([error.message]);
    if (error.errorName === "DECIMAL_MARK_NEEDED") {
      this.#form.askForDecimalMark();
    }
  }

  /** @param {string} reason */
  async #pause(reason) {
    const aggregation = /** @type {Aggregation} */ (this.#aggregation);
    this.#reading.abort();
    this.#reading = new AbortController();
    const { signal } = this.#reading;
    this.#progress.hidden = true;
    this.#continue.hidden = false;
    this.#say([reason, `Incomplete: ${aggregation.summary()} so far.`, ...aggregation.warnings()]);
    try {
      await this.#draw(aggregation, signal);
    } catch (error) {
      if (!signal.aborted) {
        throw error;
      }
    }
  }

  /** @type {(aggregation: Aggregation, signal: AbortSignal) => Promise<void>} */
  #draw({ groups, scene, isComplete, missing, isHeldBack }, signal) {
    const isWhole = isComplete && !missing && !isHeldBack;
    this.#result.element.classList.toggle("partial", !isComplete);
    return this.#result.show(groups, scene.view, `${this.#topic}-stats${isWhole ? "" : "-incomplete"}.csv`, signal);
  }

  /** @type {(problems: unknown[], text?: string) => void} */
  #say(problems, text) {
    redraw(
      this.#status,
      text,
      problems.length > 0 && [text && " ", h("span", { class: "problem" }, problems.join(" "))],
    );
  }

  #showRemainder() {
    const remainder = this.#aggregation?.remainder;
    this.#left.textContent = leftTo("read", remainder?.bytes);
    if (remainder?.bytes) {
      this.#bar.value = remainder.share;
    } else {
      this.#bar.removeAttribute("value");
    }
  }

  /** @param {Scene} scene */
  async #suggestFields({ filter: { parse } }) {
    if (String(parse) === this.#sampled) {
      return;
    }
    this.#sampled = String(parse);
    try {
      const { fields } = await sample(this.#topic, { parse }, undefined);
      if (String(parse) === this.#sampled) {
        this.#form.suggestFields([...fields.keys()]);
      }
    } catch {
      // The aggregation meets the same error, and reports it.
      this.#sampled = "";
    }
  }

  /**
   * Returns a sentence for each field that no group has.
   *
   * @type {(aggregation: Aggregation, signal: AbortSignal) => Promise<string[]>}
   */
  async #emptyFields({ groups, scene: { view, range } }, signal) {
    const [result] = resultsOf(view);
    const empty = groupFields(view).filter((_, i) => groups.every(({ names }) => names[i] === null));
    if (groups.every((group) => resultOf(group, result, view.of ?? "") === (result === "distinct" ? "0" : undefined))) {
      empty.push(view.of ?? "");
    }
    if (!groups.length || !empty.length) {
      return [];
    }
    const { from, to, partition, parse } = range;
    // Without a sample, the result is still right.
    const found = await sample(this.#topic, { from, to, partition, parse }, signal).catch(() => undefined);
    return empty.map(
      (name) => `No group has a value for the field ${name}.${found ? didYouMean(pathOf(name), found.fields) : ""}`,
    );
  }
}
