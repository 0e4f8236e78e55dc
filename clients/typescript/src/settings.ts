/** Compares the settings that `create` was given with those of the topic that exists. */

import type * as Api from "./api-types.ts";
import { TidemarkError, warn } from "./errors.ts";
import { type Http, isDenied, segment } from "./http.ts";

type Config = Pick<Api.TopicConfig, "name" | "value">;
type Values = Map<string, string>;

const POLICY = "cleanup.policy";
const TIME = "retention.ms";

const valuesOf = (configs: Config[]): Values => new Map(configs.map(({ name, value }) => [name, value]));

/**
 * Throws if the topic keeps less than is asked for, and warns of other differences.
 *
 * @param partitions -1 leaves the number open, as in the API
 */
export async function compareSettings(http: Http, topic: string, partitions: number, configs: Config[]): Promise<void> {
  const path = `/topics/${segment(topic)}`;
  const differences: string[] = [];
  let found: Values = new Map();
  try {
    const count = partitions === -1 ? -1 : (await http.json<Api.Topic>("GET", path)).partitions_count;
    if (count !== partitions) {
      differences.push(`partitions is ${count}, not ${partitions}`);
    }
    found = valuesOf(configs.length ? (await http.json<Api.TopicConfigList>("GET", `${path}/configs`)).data : []);
    for (const { name, value } of configs) {
      const actual = found.get(name) ?? "unset";
      if (meaning(actual) !== meaning(value)) {
        differences.push(`${name} is ${actual}, not ${value}`);
      }
    }
  } catch (error) {
    if (!isDenied(error)) {
      throw error;
    }
    differences.push(`its settings cannot be compared (${error.message})`);
  }
  const less = keepingLess(found, valuesOf(configs)).map((name) => `${name} is ${found.get(name)}`);
  if (less.length) {
    throw new TidemarkError(
      `The topic ${topic} exists, and retains less data than create requests: ${less.join("; ")}.` +
        ' Change that with "tidemark topics configure", or pass the current settings of the topic.',
    );
  }
  if (differences.length) {
    warn(`The topic ${topic} exists, and create does not change it: ${differences.join("; ")}.`);
  }
}

/** Returns the configs that remove records which the caller wants to keep. Whoever names a time wants no other limit. */
function keepingLess(found: Values, asked: Values): string[] {
  const [policy, wanted] = [found.get(POLICY) ?? "", asked.get(POLICY) ?? "delete"];
  const limits = wanted.includes("delete") ? asked : new Map([[TIME, "-1"]]);
  const lower = [TIME, "retention.bytes"]
    .filter((name) => policy.includes("delete") && (limits.has(TIME) || limits.has(name)))
    .filter((name) => limit(found.get(name)) < limit(limits.get(name)));
  const compacts = policy.includes("compact") && !wanted.includes("compact") && (asked.has(TIME) || asked.has(POLICY));
  return compacts ? [...lower, POLICY] : lower;
}

const limit = (value: string | undefined): number => (Number(value) >= 0 ? Number(value) : Infinity);

/** The server gives numbers, flags and lists in its own spelling. */
function meaning(value: string): string | number {
  const text = value.trim().replace(/\s*,\s*/g, ",");
  if (/^(true|false|)$/i.test(text)) {
    return text.toLowerCase();
  }
  return Number.isNaN(Number(text)) ? text : Number(text);
}
