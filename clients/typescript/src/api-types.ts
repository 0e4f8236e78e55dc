// Generated from the schemas in docs/openapi.yaml, which also describes the fields. See CONTRIBUTING.md.

export type Acknowledgement = {
  lock: string;
  type: "ACCEPT" | "RELEASE" | "REJECT" | "RENEW";
  offsets?: number[] | null;
  reason?: string | null;
};

export type AcknowledgementBatch = {
  acknowledgements: Acknowledgement[] | null;
  lock_ms?: number | null;
};

export type AcknowledgementResult = "APPLIED" | "FINISHED" | "LOCK_LOST";

export type AcknowledgementResults = {
  kind: "KafkaAcknowledgementResults";
  results: AcknowledgementResult[];
};

export type AclBatch = {
  data: AclRule[];
};

export type AclList = {
  kind: "KafkaAclList";
  metadata: ListMetadata;
  data: AclRule[];
};

export type AclRule = {
  principal: string;
  permission: "ALLOW" | "DENY";
  operation: string;
  resource_type: string;
  resource_name: string;
  pattern_type: "LITERAL" | "PREFIXED";
  host?: string;
};

export type BackupErasure = {
  backups: true;
};

export type BucketWidth = "minute" | "hour" | "day" | "week" | "month" | "year" | string;

export type Cluster = {
  kind: "KafkaCluster";
  metadata: Metadata;
  cluster_id: string;
  topics: Related;
  consumer_groups: Related;
  acls: Related;
  brokers: Related;
  broker_configs: Related;
  partition_reassignments: Related;
};

export type ClusterList = {
  kind: "KafkaClusterList";
  metadata: ListMetadata;
  data: Cluster[];
};

export type Compatibility = {
  warning?: string;
  is_compatible: boolean;
  messages?: string[];
};

export type CompatibilityLevel = "NONE" | "BACKWARD" | "BACKWARD_TRANSITIVE" | "FORWARD" | "FORWARD_TRANSITIVE" | "FULL" | "FULL_TRANSITIVE";

export type CompatibilityPolicy = "STRICT" | "LENIENT";

export type ConfigChange = {
  name: string;
  operation?: "SET" | "DELETE" | null;
  value?: string | null;
};

export type ConfigChanges = {
  data: ConfigChange[];
  validate_only?: boolean | null;
  allow?: Consent[] | null;
};

export type ConfigSource = "DEFAULT_CONFIG" | "DYNAMIC_TOPIC_CONFIG";

export type ConfigValue = {
  value: string;
};

export type Consent = "lower_retention" | "other_cleanup_policy" | "more_partitions" | "skip_records";

export type Consumer = {
  kind: "KafkaConsumer";
  metadata: Metadata;
  cluster_id: string;
  consumer_group_id: string;
  consumer_id: string | null;
  instance_id: string | null;
  client_id: string | null;
  host: string;
  assignments: Array<{
    topic_name: string;
    partition_id: PartitionId;
  }>;
};

export type ConsumerBacklog = {
  kind: "KafkaConsumerBacklog";
  metadata: ListMetadata;
  data: Array<{
    kind?: "KafkaConsumerLag";
    metadata?: Metadata;
    cluster_id: string;
    consumer_group_id: string;
    topic_name: string;
    partition_id: PartitionId;
    current_offset: number | null;
    log_end_offset: Offset;
    lag: number;
    consumer_id: string | null;
    instance_id: string | null;
    client_id: string | null;
  }>;
};

export type ConsumerGroup = {
  kind: "KafkaConsumerGroup";
  metadata: Metadata;
  cluster_id: string;
  consumer_group_id: string;
  is_simple: boolean;
  partition_assignor: string;
  state: string;
  consumer_count: number;
  authorized_operations: string[];
  consumers: Related;
  lags: Related;
  lag_summary: Related;
  coordinator: Related;
  lag?: number;
};

export type ConsumerGroupLagSummary = {
  kind: "KafkaConsumerGroupLagSummary";
  metadata: Metadata;
  cluster_id: string;
  consumer_group_id: string;
  max_lag_topic_name: string | null;
  max_lag_partition_id: number | null;
  max_lag: number;
  total_lag: number;
  max_lag_consumer: Related | null;
  max_lag_partition: Related | null;
  max_lag_consumer_id: string | null;
  max_lag_instance_id: string | null;
  max_lag_client_id: string | null;
};

export type ConsumerGroupList = {
  kind: "KafkaConsumerGroupList";
  metadata: ListMetadata;
  data: ConsumerGroup[];
};

export type ConsumerGroupOffsetList = {
  kind: "KafkaConsumerGroupOffsetList";
  metadata: ListMetadata;
  data: Move[];
};

export type ConsumerLag = {
  kind: "KafkaConsumerLag";
  metadata: Metadata;
  cluster_id: string;
  consumer_group_id: string;
  topic_name: string;
  partition_id: PartitionId;
  current_offset: Offset;
  log_end_offset: Offset;
  lag: number;
  consumer_id: string | null;
  instance_id: string | null;
  client_id: string | null;
};

export type ConsumerLagList = {
  kind: "KafkaConsumerLagList";
  metadata: ListMetadata;
  data: ConsumerLag[];
};

export type ConsumerList = {
  kind: "KafkaConsumerList";
  metadata: ListMetadata;
  data: Consumer[];
};

export type ContentDiffers = boolean;

export type ContextAndId = {
  context: string;
  id: number;
};

export type Copies = {
  topics_with_table: string[];
  dead_letter_topics: string[];
  hidden_dead_letter_topics: number;
};

export type Cost = {
  kind: "Cost";
  metadata: Metadata;
  is_billed: boolean;
  dollars_per_month: number;
  recent_dollars_per_month: number;
  causes: Array<{
    cause: string;
    description: string;
    dollars_per_month: number;
    recent_dollars_per_month: number;
  }>;
  servers: Array<{
    address: string;
    seconds: number;
    dollars_per_month: number;
    recent_dollars_per_month: number;
    peak_write_units?: number;
    peak_read_units?: number;
  }>;
  missing_servers: string[];
  capacity: {
    peak_write_units: number;
    peak_read_units: number;
    write_units: number;
    read_units: number;
    on_demand_dollars_per_month: number;
    fixed_dollars_per_month: number;
    saved_dollars_per_month: number;
  } | null;
  ceiling: {
    saved_dollars_per_month: number;
  };
  clients: Array<{
    client_id: string;
    address: string;
    cause: string;
    slowed_by_ceiling: string;
    requests: number;
    last_request: string;
  }>;
};

export type Decoded = {
  type: EncodedType;
  schema_id: number;
  data?: unknown;
  error?: string;
};

export type Deletion = {
  partitions: Array<{
    partition_id: PartitionId;
    before_offset: number;
  }>;
};

export type DeletionAnswers = {
  data: Array<{
    partition_id: PartitionId;
    low_watermark: number;
    kafka_error: KafkaError;
    kafka_error_code: number;
    message?: string;
  }>;
};

export type Delivery = {
  partition_id: PartitionId;
  offset: Offset;
  timestamp: number;
  timestamp_type: "CreateTime" | "LogAppendTime";
  headers: Header[];
  key: Payload;
  value: Payload;
  decoded_key?: Decoded;
  decoded_value?: Decoded;
  too_large?: boolean;
  delivery_count: number;
  lock: string;
};

export type DeliveryList = {
  kind: "KafkaDeliveryList";
  results: AcknowledgementResult[];
  retry_after_ms: number;
  full?: boolean;
  retry_backoff_unset?: boolean;
  data: Delivery[];
};

export type DeliveryQuery = {
  acknowledgements?: Acknowledgement[] | null;
  lock_ms?: number | null;
  limit?: number | null;
  max_wait_ms?: number | null;
  key_format?: Format;
  value_format?: Format;
};

export type EncodedType = "AVRO" | "JSONSCHEMA" | "PROTOBUF";

export type EndOffset = {
  partition_id: PartitionId;
  offset: Offset;
};

export type EndedTransaction = {
  state: TransactionState;
  producer_id: number;
  producer_epoch: number;
};

export type EntryReports = {
  successes: Array<StoredRecord & {
    id: string;
  }>;
  failures: Array<{
    id: string;
    error_code: number;
    message: string;
    kafka_error: KafkaError;
    kafka_error_code: number;
    error_name?: ErrorName;
    record_errors?: unknown[];
    warning?: Warning;
    content_differs?: ContentDiffers;
    repeated?: Repeated;
    cluster_id?: string;
    topic_name?: string;
    partition_id?: PartitionId;
    offset?: Offset;
    timestamp?: number;
    key?: PayloadReport;
    value?: PayloadReport;
  }>;
};

export type Erasure = {
  partition_id?: PartitionId;
  table?: boolean;
  backups?: boolean;
  origins?: string[];
  key: Payload;
};

export type ErasureAnswer = PartitionErasure | TableErasure | BackupErasure;

export type ErrorName = string;

export type FetchedRecord = {
  partition_id: PartitionId;
  offset: Offset;
  timestamp: number;
  timestamp_type: "CreateTime" | "LogAppendTime";
  headers: Header[];
  key: Payload;
  value: Payload;
  decoded_key?: Decoded;
  fields?: SelectedFields;
  decoded_value?: Decoded;
};

export type Format = "auto" | "binary" | "string" | "json";

export type GroupConfigChanges = {
  data: ConfigChange[];
  validate_only?: boolean | null;
};

export type GroupConfigList = {
  kind: "KafkaGroupConfigList";
  metadata: ListMetadata;
  data: Array<{
    name: string;
    value: string;
    is_default: boolean;
  }>;
};

export type GroupMember = Consumer & {
  kind?: string;
};

export type Header = {
  name: string;
  value?: string | null;
  text?: string | null;
};

export type HeldBackOffsets = {
  partition_id: PartitionId;
  offsets: number;
  may_be_in_range: boolean;
};

export type Histogram = {
  kind: "KafkaRecordHistogram";
  exact: boolean;
  next_page_token?: string;
  max_parallel?: number;
  read_bytes?: number;
  uncompared?: Uncompared;
  held_back?: HeldBackOffsets[];
  data: HistogramBucket[];
  max_parallel_setting?: string;
  splits?: Split[];
};

export type HistogramBucket = {
  from: number;
  to: number;
  at_least: number;
  at_most: number;
};

export type IsolationLevel = "read_uncommitted" | "read_committed";

export type KafkaError = string;

export type ListMetadata = {
  self: string;
  next: string | null;
};

export type LostOffsets = {
  partition_id: PartitionId;
  from_offset: Offset;
  to_offset: Offset;
};

export type Metadata = {
  self: string;
  resource_name: string;
};

export type Move = {
  topic_name: string;
  partition_id: PartitionId;
  offset: Offset;
  previous_offset: number | null;
  skipped: number;
  read_again: number;
};

export type NewPassword = {
  password: string;
  must_exist?: boolean | null;
};

export type NewProducer = {
  transactional_id?: string | null;
  transaction_timeout_ms?: number | null;
  producer_id?: number | null;
  producer_epoch?: number | null;
};

export type NewQueue = {
  start?: string | null;
  dead_letters?: boolean | null;
  retry_backoff_ms?: number | null;
};

export type NewQueueFunction = {
  function: string;
  concurrency?: NewQueueFunctionConcurrency;
  batch_size?: NewQueueFunctionBatchSize;
  decode?: NewQueueFunctionDecode;
  start_paused?: boolean | null;
};

export type NewQueueFunctionBatchSize = number | null;

export type NewQueueFunctionConcurrency = number | null;

export type NewQueueFunctionDecode = boolean | null;

export type NewSchema = {
  schema: string;
  schemaType?: SchemaType;
  references?: SchemaReference[];
  metadata?: Record<string, unknown>;
  id?: number;
  version?: number;
  guid?: string;
};

export type NewTopic = {
  topic_name: string;
  partitions_count?: number | null;
  replication_factor?: number | null;
  replicas_assignments?: Array<{
    partition_id: PartitionId;
    broker_ids: number[] | null;
  }> | null;
  configs?: Array<{
    name: string;
    value: string;
  }> | null;
  validate_only?: boolean | null;
};

export type Offset = number;

export type OffsetReset = {
  topic_name: string;
  partition_id?: PartitionId;
  timestamp?: TimestampText;
  offset?: Offset;
  partitions?: Array<{
    partition_id: PartitionId;
    offset: Offset;
  }> | null;
  validate_only?: boolean | null;
  allow?: Consent[] | null;
};

export type OffsetsAnswers = {
  data: Array<{
    topic_name: string;
    partition_id: PartitionId;
    offset: number;
    timestamp: number;
    leader_epoch: number;
    kafka_error: KafkaError;
    kafka_error_code: number;
    message?: string;
  }>;
};

export type OffsetsQuery = {
  isolation_level?: "read_uncommitted" | "read_committed" | null;
  include_timestamps?: boolean | null;
  partitions: Array<{
    topic_name?: string | null;
    partition_id: PartitionId;
    timestamp: number;
  }>;
};

export type OtlpResponse = {
  partialSuccess?: {
    rejectedLogRecords: string;
    errorMessage: string;
  };
};

export type OtlpStatus = {
  code: number;
  message: string;
};

export type OutOfRange = {
  error_code: 41600;
  message: string;
  kafka_error: "OFFSET_OUT_OF_RANGE";
  kafka_error_code: 1;
  log_start_offset: Offset;
  high_watermark: Offset;
};

export type Partition = {
  kind: "KafkaPartition";
  metadata: Metadata;
  cluster_id: string;
  topic_name: string;
  partition_id: PartitionId;
  log_start_offset: Offset;
  last_stable_offset: Offset;
  high_watermark: Offset;
  size_bytes: number;
  stored_bytes: number;
  dropped_offsets?: Array<{
    from_offset: Offset;
    to_offset: Offset;
  }>;
  key_index?: {
    indexed: number;
    missing: number;
    recent: number;
  };
  erasures?: {
    erasing: number;
    tombstones: number;
    failed: number;
    oldest_timestamp: number;
    offsets?: number[];
  };
  replicas: Related;
  reassignment: Related;
};

export type PartitionErasure = {
  partition_id: PartitionId;
  offset: Offset;
};

export type PartitionId = number;

export type PartitionList = {
  kind: "KafkaPartitionList";
  metadata: ListMetadata;
  data: Partition[];
};

export type PartitionOffset = {
  kind: "KafkaPartitionOffset";
  topic_name: string;
  partition_id: PartitionId;
  offset: number;
  timestamp: number;
  leader_epoch: number;
};

export type PartitionWithOffsets = {
  kind: "KafkaPartitionWithOffsets";
  metadata: Metadata;
  cluster_id: string;
  topic_name: string;
  partition_id: PartitionId;
  earliest_offset: Offset;
  latest_offset: Offset;
};

export type Payload = {
  type: PayloadType;
  data?: unknown;
  subject?: string | null;
  schema?: string | null;
  schema_id?: number | null;
  schema_version?: number | null;
};

export type PayloadReport = {
  type: PayloadType;
  schema_id?: number;
  subject?: string;
  schema_version?: number;
  size: number;
};

export type PayloadType = "BINARY" | "STRING" | "JSON" | "AVRO" | "JSONSCHEMA" | "PROTOBUF";

export type Problem = {
  error_code: number;
  message: string;
  error_name?: ErrorName;
  field?: string;
  needs?: Array<{
    allow: Consent;
    reason: string;
  }>;
  reason?: string;
  value?: string;
  kafka_error?: KafkaError;
  kafka_error_code?: number;
  record_errors?: Array<{
    batch_index: number;
    message: string;
  }>;
  partition_id?: PartitionId;
  offset?: number;
  error?: {
    message: string;
    type: string;
    code: number;
  };
};

export type ProduceEntries = ProducerFields & {
  entries: Array<RecordFields & {
    id: string;
  }>;
  condition?: WriteCondition;
};

export type ProduceRecord = RecordFields & ProducerFields;

export type ProducedBatch = {
  warning?: Warning;
  partition_id: PartitionId;
  base_offset: Offset;
  last_offset: Offset;
  log_append_time: number;
  log_start_offset: Offset;
};

export type Producer = {
  producer_id: number;
  producer_epoch: number;
};

export type ProducerFields = {
  producer_id?: number | null;
  producer_epoch?: number | null;
  base_sequence?: number | null;
  transactional_id?: string | null;
};

export type Queue = {
  kind: "KafkaQueue";
  warning?: Warning;
  metadata: Metadata;
  cluster_id: string;
  topic_name: string;
  group_id: string;
  lag: number;
  held: number;
  dead_letter_topic: string | null;
  dead_letters: number | null;
  waiting: number;
  lag_seconds: number | null;
  retry_backoff_ms: number;
  partitions: QueuePartition[];
  function: QueueFunction | null;
  moves?: Move[];
};

export type QueueFunction = {
  function: string;
  concurrency: number;
  batch_size: number;
  decode: boolean;
  state: "IDLE" | "RUNNING" | "WAITING" | "PAUSED";
  is_calling: boolean;
  last_error: string | null;
  last_error_time: string | null;
  redrive_lag: number;
};

export type QueueList = {
  kind: "KafkaQueueList";
  metadata: ListMetadata;
  data: QueueName[];
  unlisted_queues: Record<string, number>;
};

export type QueueName = {
  kind: "KafkaQueueName";
  metadata: Metadata;
  cluster_id: string;
  topic_name: string;
  group_id: string;
};

export type QueuePartition = {
  partition_id: PartitionId;
  start_offset: number;
  lag: number;
  held: number;
  dead: number;
  skipped: number;
  waiting: number;
  lag_seconds: number | null;
};

export type Quota = {
  user_name: string | null;
  client_id: string | null;
  producer_byte_rate: number | null;
  consumer_byte_rate: number | null;
};

export type QuotaChange = {
  user_name?: string | null;
  client_id?: string | null;
  producer_byte_rate?: number | null;
  consumer_byte_rate?: number | null;
};

export type QuotaList = {
  kind: "QuotaList";
  metadata: ListMetadata;
  data: Quota[];
  throttled: Array<{
    user_name: string | null;
    client_id: string | null;
    quota: string;
    byte_rate: number;
    throttled_ms: number;
    throttled_until: string;
  }>;
};

export type RangeOrder = "time" | "partition" | "newest";

export type RangeQuery = {
  from?: RangeTime;
  to?: RangeTime;
  partition?: unknown;
  end_offsets?: string | null;
  isolation_level?: IsolationLevel;
  contains?: string | null;
  search?: string | null;
  regex?: string | null;
  fields?: string | string[] | null;
  exclude?: string | string[] | null;
  search_in?: SearchScope;
  ignore_case?: boolean | null;
  order?: RangeOrder;
  follow?: boolean | null;
  limit?: number | null;
  max_bytes?: number | null;
  split_bytes?: number | null;
  page_token?: string | null;
  key_format?: Format;
  value_format?: Format;
  key?: string | null;
  exact_key?: string | null;
  where?: string | string[] | null;
  where_ignore_case?: boolean | null;
  filters?: unknown;
  decimal_mark?: "point" | "comma" | null;
  parse?: string | string[] | null;
  max_wait_ms?: number | null;
  stats?: StatsQuery | string | null;
};

export type RangeRecord = {
  partition_id: PartitionId;
  offset: Offset;
  timestamp: number;
  timestamp_type: "CreateTime" | "LogAppendTime";
  headers: Header[];
  key: Payload;
  value: Payload;
  decoded_key?: Decoded;
  fields?: SelectedFields;
  decoded_value?: Decoded;
  aborted?: boolean;
  too_large?: boolean;
};

export type RangeTime = number | TimestampText | string | null;

export type RecordFields = {
  partition_id?: number | null;
  headers?: Header[] | null;
  key?: Payload | null;
  value?: Payload | null;
  timestamp?: number | TimestampText | null;
};

export type RecordList = {
  kind: "KafkaRecordList";
  high_watermark: Offset;
  last_stable_offset: Offset;
  log_start_offset: Offset;
  next_offset: Offset;
  data: FetchedRecord[];
};

export type RecordPage = {
  kind: "KafkaRecordPage";
  next_page_token?: string;
  caught_up?: boolean;
  retry_after_ms?: number;
  uncompared?: Uncompared;
  lost?: LostOffsets[];
  topic_id?: string;
  compacted?: true;
  end_offsets?: EndOffset[];
  held_back?: HeldBackOffsets[];
  page_token?: string;
  max_parallel?: number;
  read_bytes?: number;
  too_large?: LostOffsets[];
  digits?: number;
  without_number?: Record<string, number>;
  rows?: StatsRow[];
  data: RangeRecord[];
  max_parallel_setting?: string;
  splits?: Split[];
};

export type RecordReport = {
  warning?: Warning;
  error_code: number;
  cluster_id?: string;
  topic_name?: string;
  partition_id?: PartitionId;
  offset?: Offset;
  timestamp?: number;
  key?: PayloadReport;
  value?: PayloadReport;
  message?: string;
  kafka_error?: KafkaError;
  kafka_error_code?: number;
  error_name?: ErrorName;
  repeated?: Repeated;
  content_differs?: ContentDiffers;
  record_count?: number;
  last_offset?: number;
  runs?: StoredRun[];
  partition_ids?: PartitionId[];
};

export type RegisteredSchema = {
  id: number;
  guid: string;
  schemaType: SchemaType;
  references?: SchemaReference[];
  metadata?: Record<string, unknown>;
  schema: string;
};

export type Registration = {
  warning?: string;
  id: number;
  guid: string;
  subject: string;
  version: number;
};

export type RegistryConfig = {
  compatibilityLevel: CompatibilityLevel;
  compatibilityPolicy?: CompatibilityPolicy;
};

export type RegistryConfigChange = {
  compatibility?: CompatibilityLevel;
  compatibilityPolicy?: CompatibilityPolicy;
  warning?: string;
};

export type RegistryId = {
  id: string;
  scope: {
    path: string[];
    clusters: Record<string, string>;
  };
};

export type RegistryMode = {
  mode: "READWRITE" | "READONLY" | "READONLY_OVERRIDE" | "IMPORT";
};

export type Related = {
  related: string;
};

export type Repeated = boolean;

export type Rights = {
  kind: "Rights";
  metadata: Metadata;
  may_create_topics: boolean;
  may_create_queues: boolean;
  may_register_schemas: boolean;
  cluster_operations: string[];
  topic_operations?: string[];
  group_operations?: string[];
};

export type SchemaReference = {
  name: string;
  subject: string;
  version: number;
};

export type SchemaType = "AVRO" | "JSON" | "PROTOBUF";

export type SearchScope = "all" | "auto" | "stored";

export type SelectedFields = Record<string, string> | null;

export type ServerList = {
  kind: "ServerList";
  metadata: ListMetadata;
  data: Array<{
    broker_id: number;
    address: string;
    rack: string | null;
    is_self: boolean;
  }>;
  version: string;
  certificate_expiry?: string;
};

export type Split = {
  partition_id: PartitionId;
  from_offset: Offset;
  to_offset: Offset;
  bytes: number;
  time: number;
  page_token?: string;
};

export type StatsField = string;

export type StatsQuery = {
  by?: BucketWidth | null;
  zone?: string | null;
  group_by?: StatsField[] | null;
  results: StatsResult[];
  digits?: number | null;
};

export type StatsResult = {
  numbers?: StatsField;
  sum?: StatsField;
  min?: StatsField;
  max?: StatsField;
  last?: StatsField;
  tally?: StatsField;
  distinct?: StatsField;
};

export type StatsRow = Array<number | string | Array<number | string> | null>;

export type StoredRecord = {
  warning?: Warning;
  cluster_id: string;
  topic_name: string;
  partition_id: PartitionId;
  offset: Offset;
  timestamp: number;
  key?: PayloadReport;
  value?: PayloadReport;
  repeated?: Repeated;
};

export type StoredRun = {
  warning?: Warning;
  partition_id: PartitionId;
  offset: Offset;
  record_count: number;
  repeated?: boolean;
};

export type SubjectVersion = {
  warning?: string;
  subject: string;
  version: number;
  id: number;
  guid: string;
  schemaType: SchemaType;
  references?: SchemaReference[];
  metadata?: Record<string, unknown>;
  schema: string;
  deleted?: boolean;
};

export type Subscription = {
  kind: "KafkaSubscription";
  warning?: Warning;
  metadata: Metadata;
  cluster_id: string;
  topic_name: string;
  subscription_name: string;
  function: string;
  start: string;
  batch_size: number;
  tries: number;
  dead_letters: boolean;
  decode: boolean;
  batch_window_ms: number;
  filters: Array<Record<string, unknown>>;
  replay?: {
    subscription_name: string;
    mark: number;
    handled: number;
    uncompared: number;
    held_back: number;
    from: number;
    to: number | null;
    conditions: string;
  };
  state: SubscriptionState;
  reason?: string;
  pending_dead_letters?: number;
  redrive?: {
    state: SubscriptionState;
    lag: number;
    failed_again: number;
    last_error: string;
  };
  partitions: SubscriptionProgress[];
  is_calling?: boolean;
  moves?: Move[];
};

export type SubscriptionList = {
  kind: "KafkaSubscriptionList";
  metadata: ListMetadata;
  data: Subscription[];
};

export type SubscriptionNameList = {
  kind: "SubscriptionNameList";
  metadata: ListMetadata;
  data: Array<{
    topic_name: string;
    subscription_name: string;
  }>;
};

export type SubscriptionProgress = {
  partition_id: PartitionId;
  state: SubscriptionState;
  next_offset: number;
  lag: number;
  lag_seconds: number;
  tries: number;
  dead_letters: number;
  skipped: number;
  last_error: string;
  error_name?: ErrorName;
  retry_at?: string;
};

export type SubscriptionSeek = {
  timestamp?: string | null;
  partition_id?: number | null;
  offset?: number | null;
  forward_only?: boolean | null;
  validate_only?: boolean | null;
  allow?: Consent[] | null;
};

export type SubscriptionSettings = {
  function: string;
  start?: string | null;
  batch_size?: SubscriptionSettingsBatchSize;
  tries?: SubscriptionSettingsTries;
  dead_letters?: SubscriptionSettingsDeadLetters;
  decode?: SubscriptionSettingsDecode;
  filters?: Array<Record<string, unknown>> | null;
  batch_window_ms?: SubscriptionSettingsBatchWindowMs;
  start_paused?: boolean | null;
};

export type SubscriptionSettingsBatchSize = number | null;

export type SubscriptionSettingsBatchWindowMs = number | null;

export type SubscriptionSettingsDeadLetters = boolean | null;

export type SubscriptionSettingsDecode = boolean | null;

export type SubscriptionSettingsTries = number | null;

export type SubscriptionState = "ACTIVE" | "PAUSED" | "WAITING" | "DONE";

export type Table = {
  kind: "KafkaTable";
  metadata: Metadata;
  cluster_id: string;
  topic_name: string;
  table_name: string;
  state: "ACTIVE" | "PAUSED" | "BLOCKED" | "TOPIC_DELETED" | "DROPPING";
  metadata_location: string | null;
  lag: number | null;
  missed_offsets: number;
  rows_with_error: number;
  held_partitions: number;
  last_error: string;
  duckdb_command: string | null;
  columns: TableColumn[];
  derived_columns: Array<{
    name: string;
    type: string;
  }>;
  repairing: boolean;
  refused_columns: Array<{
    name: string;
    reason: "TIME" | "RESERVED_NAME";
  }>;
  next_offsets: number[];
  end_offsets: number[];
};

export type TableColumn = {
  name: string;
  type: string;
  path: string;
};

export type TableErasure = {
  has_table: boolean;
};

export type TableList = {
  kind: "KafkaTableList";
  metadata: ListMetadata;
  data: Table[];
};

export type TimestampText = string;

export type Topic = {
  kind: "KafkaTopic";
  metadata: Metadata;
  cluster_id: string;
  topic_name: string;
  topic_id: string;
  is_internal: boolean;
  replication_factor: number;
  partitions_count: number;
  partitions: Related;
  configs: Related;
  partition_reassignments: Related;
  authorized_operations?: string[];
};

export type TopicChange = {
  partitions_count: number;
  validate_only?: boolean | null;
  allow?: Consent[] | null;
};

export type TopicConfig = {
  kind: "KafkaTopicConfig";
  metadata: Metadata;
  cluster_id: string;
  topic_name: string;
  name: string;
  value: string;
  is_default: boolean;
  is_read_only: false;
  is_sensitive: false;
  source: ConfigSource;
  has_effect: boolean;
  synonyms: Array<{
    name: string;
    value: string;
    source: ConfigSource;
  }>;
};

export type TopicConfigList = {
  kind: "KafkaTopicConfigList";
  metadata: ListMetadata;
  data: TopicConfig[];
};

export type TopicList = {
  kind: "KafkaTopicList";
  metadata: ListMetadata;
  data: Topic[];
};

export type Transaction = {
  kind: "KafkaTransaction";
  metadata: Metadata;
  cluster_id: string;
  transactional_id: string;
  state: TransactionState;
  producer_id: number;
  producer_epoch: number;
  transaction_timeout_ms: number;
  start_timestamp: number | null;
  partitions: Array<{
    topic_name: string;
    partition_id: PartitionId;
  }>;
};

export type TransactionEnd = {
  producer_id: number;
  producer_epoch: number;
  committed: boolean;
};

export type TransactionList = {
  kind: "KafkaTransactionList";
  metadata: ListMetadata;
  data: Transaction[];
};

export type TransactionState = "Empty" | "Ongoing" | "PrepareCommit" | "PrepareAbort" | "CompleteCommit" | "CompleteAbort";

export type Uncompared = {
  count: number;
  example: {
    field: string;
    value: string;
    expected: "number" | "time" | "fields";
  };
};

export type UserList = {
  kind: "UserList";
  metadata: ListMetadata;
  data: Array<{
    user_name: string;
  }>;
};

export type VersionName = {
  subject: string;
  version: number;
};

export type Warning = string;

export type WriteCondition = {
  scope: "key" | "partition";
  end_offsets?: EndOffset[];
  end_offset?: number;
  topic_id?: string;
};
