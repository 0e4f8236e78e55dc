// @ts-check

/** Keeps lags and states current while somebody looks at them. On AWS, each request costs money. */

import { h, redraw } from "./dom.js";
import { hasServer } from "./rights.js";

const SERVER_INTERVAL_MS = 10_000;
const LAMBDA_INTERVAL_MS = 30_000;
const IDLE_MINUTES = 10;
const CHECK_MS = 500;
const CLOCK = new Intl.DateTimeFormat(undefined, { timeStyle: "medium", hourCycle: "h23" });

let lastActivity = Date.now();
for (const type of ["pointermove", "pointerdown", "keydown", "wheel", "visibilitychange", "hashchange"]) {
  addEventListener(type, () => (lastActivity = Date.now()), { capture: true, passive: true });
}

/** @type {(ms: number) => Promise<void>} */
const sleep = (ms) => new Promise((resume) => setTimeout(resume, ms));

/** Waits until no button or link is held down. The browser drops a click if its target is replaced before the release. */
export async function pointerReleased() {
  while (document.querySelector("main :is(a, button):active")) {
    await sleep(50);
  }
}

/**
 * Reloads a part of the page at an interval, for as long as its `element` is on the page. The element shows how old the
 * data is.
 */
export class AutoRefresh {
  /** @type {HTMLElement} */
  element = h("span", { class: "quiet freshness" });
  #reload;
  #updatedAt = Date.now();
  #triedAt = Date.now();
  #failure = "";

  /** @param {() => Promise<unknown>} reload */
  constructor(reload) {
    this.#reload = reload;
    this.updated();
    this.#run();
  }

  /** Call this after a reload that the user has caused. */
  updated() {
    this.#updatedAt = this.#triedAt = Date.now();
    this.#failure = "";
    this.#show("");
  }

  async #run() {
    await sleep(CHECK_MS);
    while (this.element.isConnected) {
      await this.#reloadIfDue();
      await sleep(CHECK_MS);
    }
  }

  async #reloadIfDue() {
    const isDue = Date.now() - this.#triedAt >= (hasServer() ? SERVER_INTERVAL_MS : LAMBDA_INTERVAL_MS);
    if (!isDue || document.hidden || !this.element.checkVisibility() || document.querySelector("dialog[open]")) {
      return;
    }
    if (Date.now() - lastActivity >= IDLE_MINUTES * 60_000) {
      this.#show(`Updates stopped after ${IDLE_MINUTES} idle minutes. Move the pointer or press a key to continue.`);
      return;
    }
    if (getSelection()?.isCollapsed === false) {
      this.#show("Updates are paused while text is selected.");
      return;
    }
    try {
      await this.#reload();
      this.updated();
    } catch (error) {
      this.#triedAt = Date.now();
      this.#failure = `The last update failed. ${/** @type {Error} */ (error).message}`;
      this.#show("");
    }
  }

  /** @param {string} pause why there are no updates; empty if there are */
  #show(pause) {
    const problem = pause || this.#failure;
    const text = `Updated ${CLOCK.format(this.#updatedAt)}${problem && `. ${problem}`}`;
    if (text !== this.element.textContent) {
      this.element.textContent = text;
      this.element.classList.toggle("problem", Boolean(problem));
    }
  }
}

/**
 * Shows a view that is drawn again at each refresh.
 *
 * @param {HTMLElement} main
 * @param {() => boolean} isCurrent
 * @param {(refresh: () => Promise<void>) => Promise<[HTMLElement, ...unknown[]]>} render returns the title and the rest
 */
export async function showRefreshing(main, isCurrent, render) {
  let latest = 0;
  /** @type {AutoRefresh | undefined} */
  let auto;

  async function refresh() {
    const turn = ++latest;
    const [top, ...rest] = await render(refresh);
    await pointerReleased();
    // A slow response from before a change must not replace the state after it.
    if (turn === latest && isCurrent()) {
      auto ??= new AutoRefresh(refresh);
      auto.updated();
      redraw(main, top, auto.element, rest);
    }
  }

  await refresh();
}
