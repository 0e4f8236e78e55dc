// @ts-check

/** Rewords the API's errors for the UI, because they name parameters that the user has never seen. */

/** @import {Problem as ApiProblem} from './api-types.ts' */

/** @typedef {Partial<ApiProblem>} Problem */

/** The subject of the sentence for each field. The error's `reason` completes that sentence. */
const SUBJECTS = new Map([
  ["search", "The search text"],
  ["where", "The condition"],
  ["filters", "The list of filters"],
  ["function", "The function"],
  ["regex", "The regular expression"],
  ["exclude", "The excluded text"],
  ["parse", "The parse pattern"],
  ["stats", "The aggregation"],
  ["partition", "The partition"],
  ["offset", "The offset"],
  ["from", "From"],
  ["to", "To"],
  ["key", "Key:"],
  ["value", "Value:"],
]);

/** @type {(message: string, problem: Problem) => string} */
export function errorText(message, { error_name: name, field = "", reason, value }) {
  if (name === "DECIMAL_MARK_NEEDED") {
    return `The meaning of ${JSON.stringify(value)} in ${field} depends on the decimal separator. Choose one.`;
  }
  if (field === "topic_id" && reason) {
    return "This topic has been deleted and created again.";
  }
  if (reason && SUBJECTS.has(field)) {
    return `${SUBJECTS.get(field)} ${reason}${reason.endsWith(".") ? "" : "."}`;
  }
  return message;
}
