// @ts-check

import { button, h, redraw } from "./dom.js";
import { moment } from "./format.js";
import { recordAt } from "./reader.js";
import { wholeRecord } from "./row.js";
import { recordId } from "./view.js";

/** @import {RangeRecord} from './api-types.ts' */

/**
 * @import {Scene} from './scene.js'
 * @import {Go} from './view.js'
 * @typedef {Pick<RangeRecord, "partition_id" | "offset">} ShownRecord
 */

/** Shows each opened record below its row. A record that has no row, as after a reload, stands above the table. */
export class OpenedRecords {
  /** @type {string[]} */
  #ids = [];
  #toggled = "";
  /** @type {Map<string, HTMLElement>} */
  #above = new Map();

  /**
   * @param {string} topic
   * @param {Go} go
   * @param {HTMLElement} body the body of the table
   */
  constructor(topic, go, body) {
    this.body = body;
    this.topic = topic;
    this.go = go;
    /** @type {HTMLElement} */
    this.element = h("div", { class: "records-above" });
  }

  /**
   * @param {string[]} ids the field `open` of the view
   * @param {Map<HTMLTableRowElement, ShownRecord>} rows
   * @param {Scene} scene
   * @param {boolean} hasAnswer false while the table has not got its first rows
   */
  show(ids, rows, scene, hasAnswer) {
    this.#ids = ids;
    const withoutRow = new Set(hasAnswer ? ids : []);
    rows.forEach((record, row) => {
      const isOpen = ids.includes(recordId(record));
      withoutRow.delete(recordId(record));
      row.querySelector(".opener")?.setAttribute("aria-expanded", String(isOpen));
      if (!isOpen) {
        this.rowBelow(row)?.remove();
      } else if (!this.rowBelow(row)) {
        row.after(
          h("tr", { class: "opened" }, h("td", { colspan: row.cells.length }, wholeRecord(this.topic, record, scene))),
        );
      }
    });
    if (String([...withoutRow]) !== String([...this.#above.keys()])) {
      this.#above = new Map([...withoutRow].map((id) => [id, this.#above.get(id) ?? this.#alone(id, scene)]));
      redraw(this.element, [...this.#above.values()]);
    }
  }

  /** @param {ShownRecord} record */
  toggle(record) {
    const id = recordId(record);
    this.#toggled = id;
    return this.go({ open: this.#ids.includes(id) ? this.#ids.filter((each) => each !== id) : [...this.#ids, id] });
  }

  /**
   * Returns whether a link has opened one of these records, and not a click on its row.
   *
   * @param {string[]} ids the field `open` of the next view
   */
  isOpenedByLink(ids) {
    return ids.some((id) => !this.#ids.includes(id) && id !== this.#toggled);
  }

  /** Scrolls the first opened record into view. Its row goes to the middle, so the records before it show too. */
  reveal() {
    const target = this.element.firstElementChild ?? this.body.querySelector(".opened")?.previousElementSibling;
    target?.scrollIntoView({ block: "center" });
  }

  /** @param {Element} row */
  rowBelow(row) {
    return row.nextElementSibling?.matches(".opened") ? row.nextElementSibling : undefined;
  }

  /** @type {(id: string, scene: Scene) => HTMLElement} */
  #alone(id, scene) {
    const [partition, offset] = id.split(":").map(Number);
    const name = h("span", {}, `Partition ${partition}, offset ${offset}`);
    const content = h("div", {}, "Loading…");
    recordAt(this.topic, partition, offset, undefined)
      .then((record) => {
        name.append(record ? `, ${moment(record.timestamp)}${record.aborted ? ", aborted" : ""}` : "");
        redraw(content, record ? wholeRecord(this.topic, record, scene) : "There is no record at this offset.");
      })
      .catch((error) => redraw(content, `This record cannot be read. ${error.message}`));
    return h(
      "div",
      { class: "records" },
      h(
        "div",
        { class: "toolbar" },
        name,
        button("Close", () => this.toggle({ partition_id: partition, offset })),
      ),
      content,
    );
  }
}
