// @ts-check

/** Gives each group of a chart a color that stays when the field, the search or the time changes. */

const COLORS = {
  teal: "#1a9aa3",
  orange: "#d9822b",
  violet: "#8f6bd6",
  pink: "#d966b0",
  green: "#6f9f2f",
  blue: "#4a8fe0",
  red: "#e0483e",
  yellow: "#c2a500",
  brown: "#a0714f",
  gray: "#85929b",
};
const PALETTE = Object.values(COLORS);

/** Readers expect these colors for log levels. The empty name is that of a single line. */
const EXPECTED = new Map([
  ["", COLORS.teal],
  ["error", COLORS.red],
  ["warn", COLORS.yellow],
  ["warning", COLORS.yellow],
  ["info", COLORS.green],
  ["debug", COLORS.blue],
]);

const MAX_REMEMBERED = 1000;

export class Colors {
  /** @type {Map<string, string>} */
  #remembered = new Map();

  /**
   * Returns a different color for each of up to ten names.
   *
   * @param {string[]} names
   */
  assign(names) {
    if (this.#remembered.size > MAX_REMEMBERED) {
      this.#remembered.clear();
    }
    const free = new Set(PALETTE);
    /** @type {Map<string, string>} */
    const assigned = new Map();
    /** @type {Array<(name: string) => string | undefined>} */
    const preferences = [
      (name) => this.#remembered.get(name),
      (name) => EXPECTED.get(name.toLowerCase()),
      () => free.values().next().value,
    ];
    for (const preferred of preferences) {
      for (const name of names.filter((each) => !assigned.has(each))) {
        const color = preferred(name);
        if (color && free.has(color)) {
          free.delete(color);
          assigned.set(name, color);
          this.#remembered.set(name, color);
        }
      }
    }
    return assigned;
  }
}
