/** A call has failed. The message says why, and what to do. */
export class TidemarkError extends Error {
  override name = "TidemarkError";
  /** The HTTP status; undefined if there was no response. */
  readonly status: number | undefined;
  /** Kafka's name for the error, such as UNKNOWN_TOPIC_OR_PARTITION. */
  readonly kafkaError: string | undefined;
  /** @internal */
  mayHaveApplied = false;
  /** @internal */
  isTemporary = false;
  /** @internal */
  fields: Record<string, unknown> = {};

  constructor(message: string, status?: number, kafkaError?: string) {
    super(message);
    this.status = status;
    this.kafkaError = kafkaError;
  }
}

/** A read cannot return the offsets of one partition from `fromOffset` up to but not including `toOffset`. */
export class RecordsLost extends TidemarkError {
  override name = "RecordsLost";
  readonly partition: number;
  readonly fromOffset: number;
  readonly toOffset: number;

  /** @internal */
  constructor(topic: string, partition: number, fromOffset: number, toOffset: number, reason: string) {
    super(
      `The offsets ${fromOffset} to ${toOffset - 1} of partition ${partition} of ${topic} ${reason}.` +
        " To continue without them, pass onLost.",
    );
    this.partition = partition;
    this.fromOffset = fromOffset;
    this.toOffset = toOffset;
  }
}

/** Throw it in a handler to make the record a dead letter at once. */
export class Reject extends Error {
  override name = "Reject";
}

export function messageOf(failure: unknown): string {
  try {
    // In Jest, the errors of Node.js are no instances of the test's Error.
    const { message, name } = Object(failure) as Partial<Error>;
    return String(message || (failure instanceof Error ? name : failure));
  } catch {
    return "An object without a string representation was thrown.";
  }
}

export const warn = (message: string, ...details: unknown[]): void => console.warn("tidemark: %s", message, ...details);

const MAX_REMEMBERED = 1000;
const warned = new Set<string>();

/** Writes each message once in a process. */
export function warnOnce(message: string, detail = ""): void {
  if (!warned.has(message) && warned.size < MAX_REMEMBERED) {
    warned.add(message);
    warn(message + detail);
  }
}
