// @ts-check

import { addPartitions } from "./consent.js";
import { ask } from "./dialog.js";
import { button, field, h, redraw } from "./dom.js";
import { count, number, offsetsIn, size } from "./format.js";

/**
 * @import {Partition} from './api-types.ts'
 * @import {Part} from './scene.js'
 * @import {Go} from './view.js'
 */

const COLUMNS = [
  "Partition",
  "Log start offset",
  "Last stable offset",
  "High watermark",
  "Offsets",
  "Size",
  "Stored size",
];

/** @type {(topic: string, mayAdd: boolean, go: Go) => Part & {element: HTMLElement}} */
export function partitionsPanel(topic, mayAdd, go) {
  const content = h("div");
  let total = 0;
  return {
    element: h(
      "div",
      {},
      content,
      mayAdd &&
        h(
          "p",
          {},
          button("Add partitions…", () => askForMore(topic, total, () => go({}))),
        ),
    ),
    prepare() {},
    load({ partitions, error }) {
      total = partitions.length;
      redraw(content, error ? h("p", { class: "problem" }, error.message) : tableOf(partitions));
    },
  };
}

/** @param {Partition[]} partitions */
function tableOf(partitions) {
  return h(
    "table",
    { class: "partitions" },
    h(
      "thead",
      {},
      h(
        "tr",
        {},
        COLUMNS.map((name) => h("th", { scope: "col", class: "number" }, name)),
      ),
    ),
    h(
      "tbody",
      {},
      partitions.map((partition) =>
        h(
          "tr",
          {},
          [
            partition.partition_id,
            partition.log_start_offset,
            partition.last_stable_offset,
            partition.high_watermark,
            offsetsIn(partition),
          ].map((value) => h("td", { class: "number" }, number(value))),
          [partition.size_bytes, partition.stored_bytes].map((bytes) => h("td", { class: "number" }, size(bytes))),
        ),
      ),
    ),
  );
}

/** @type {(topic: string, now: number, after: () => unknown) => void} */
function askForMore(topic, now, after) {
  const total = h("input", { type: "number", min: now + 1, value: now + 1, required: true });
  ask({
    title: `Add partitions to ${topic}`,
    content: field("Total partitions", total, `currently ${number(now)}`),
    verb: "Add",
    change: () =>
      addPartitions(topic, total.valueAsNumber).then(() => `${topic} has ${count(total.valueAsNumber, "partition")}.`),
    after,
  });
}
