/** A client for Tidemark, a serverless event log and queue. Start with `Tidemark`. */

export { Tidemark, Topic } from "./client.ts";
export type {
  CreateOptions,
  FollowOptions,
  ReadOptions,
  SplitOptions,
  StatsOptions,
  TopicOptions,
  WriteOptions,
} from "./client.ts";
export { Conflict } from "./conditional-write.ts";
export { RecordsLost, Reject, TidemarkError } from "./errors.ts";
export { onRecords } from "./events.ts";
export type { ConnectOptions } from "./login.ts";
export { Producer } from "./producer.ts";
export { Queue } from "./queue.ts";
export type { Records } from "./read.ts";
export { TopicRecord } from "./records.ts";
export type { Form, NewRecord, Position, RecordOptions } from "./records.ts";
export type { Splits } from "./splits.ts";
export type { Group, Numbers, Stats } from "./stats.ts";
export type { Time } from "./times.ts";
export type { WorkOptions } from "./worker.ts";
export { IdempotencyKeyReused, WriteError } from "./write.ts";
