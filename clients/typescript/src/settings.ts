/** Compares the settings that `create` was given with those of the topic that exists. */

import { messageOf, warn } from "./errors.js";
import { type Http, segment } from "./http.js";

interface Config {
  name: string;
  value: string;
}

/** @param partitions -1 leaves the number open, as in the API */
export async function warnOfDifferences(
  http: Http,
  topic: string,
  partitions: number,
  configs: Config[],
): Promise<void> {
  const path = `/topics/${segment(topic)}`;
  const differences: string[] = [];
  try {
    const count =
      partitions === -1 ? -1 : (await http.json<{ partitions_count: number }>("GET", path)).partitions_count;
    if (count !== partitions) {
      differences.push(`partitions is ${count}, not ${partitions}`);
    }
    const found = configs.length ? (await http.json<{ data: Config[] }>("GET", `${path}/configs`)).data : [];
    for (const { name, value } of configs) {
      const actual = found.find((each) => each.name === name)?.value ?? "unset";
      if (meaning(actual) !== meaning(value)) {
        differences.push(`${name} is ${actual}, not ${value}`);
      }
    }
  } catch (error) {
    differences.push(`its settings cannot be compared (${messageOf(error)})`);
  }
  if (differences.length) {
    warn(`The topic ${topic} exists, and create does not change it: ${differences.join("; ")}.`);
  }
}

/** The server gives numbers, flags and lists in its own spelling. */
function meaning(value: string): string | number {
  const text = value.trim().replace(/\s*,\s*/g, ",");
  if (/^(true|false|)$/i.test(text)) {
    return text.toLowerCase();
  }
  return Number.isNaN(Number(text)) ? text : Number(text);
}
