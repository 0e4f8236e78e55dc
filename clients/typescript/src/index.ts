/** A client for Tidemark, the log and queue that needs no servers. Begin with `Tidemark`. */

export { Tidemark, Topic } from "./client.js";
export type {
  CreateOptions,
  FollowOptions,
  ReadOptions,
  SplitOptions,
  StatsOptions,
  TopicOptions,
  WriteOptions,
} from "./client.js";
export { Conflict } from "./conditional-write.js";
export { RecordsLost, Reject, TidemarkError } from "./errors.js";
export { onRecords } from "./events.js";
export type { ConnectOptions } from "./login.js";
export { Producer } from "./producer.js";
export { Queue } from "./queue.js";
export type { Records } from "./read.js";
export { TopicRecord } from "./records.js";
export type { Form, NewRecord, Position, RecordOptions } from "./records.js";
export type { Splits } from "./splits.js";
export type { Group, Numbers, Stats } from "./stats.js";
export type { Time } from "./times.js";
export type { WorkOptions } from "./worker.js";
export { IdempotencyKeyReused, WriteError } from "./write.js";
