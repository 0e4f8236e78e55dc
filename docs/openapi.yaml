openapi: 3.1.0
info:
  title: Tidemark
  version: 0.13.0
  summary: A durable, ordered log with Apache Kafka's semantics, over HTTP.
  description: |
    The API follows the conventions of Confluent's REST Proxy v3. Resources have `kind` and `metadata`, lists are in
    `data`, and errors have `error_code` and `message`. The first three digits of an error code are the HTTP status.
    Some operations are not part of v3: lookup by time, fetch, DeleteRecords and transactions.

    **Differences from v3.** Links are paths without a host. This API has no brokers, replicas or reassignments, so the
    links that v3 requires for them, including a group's `coordinator`, return status 404. ACLs exist only on a server
    with authentication. The `timestamp` of a stored record is a number. A consumer's `assignments` is a list instead of
    a link. The fields that describe a consumer are null if no member is reading the partition. A key or value needs a
    `type` unless it specifies a subject or a schema, and it has no `subject_name_strategy`.

    **Numbers.** Offsets and timestamps are 64-bit integers, and timestamps are in epoch milliseconds. Use a JSON
    library that preserves their precision.

    **Size limits.** A request body can have at most 6,000,000 bytes of text, or 4,500,000 bytes of binary data. A
    larger body gets status 413. On AWS, each quote, backslash and line break in a text body counts as two bytes.
    Compress text that is close to the limit, because with `Content-Encoding: gzip` the limits apply to the text itself.
    Responses have the same limits. A fetch returns as many records or batches as fit, and `next_offset` is the offset
    for the next fetch.

    **Validation.** Unknown query parameters, unknown JSON fields and duplicate JSON fields are errors. An invalid
    request stores nothing. In query strings, `+` is a plus sign unless the parameter's description says otherwise. Enum
    values, such as `read_committed`, are case-insensitive. A JSON body may begin with a byte order mark, and may have
    the content type `application/x-ndjson`.

    **Errors.** For errors that also exist in Kafka, `kafka_error` and `kafka_error_code` contain Kafka's error name and
    code. Status 503 with `Retry-After` means that a retry may succeed. A 503 or 504 without an `error_code` comes from
    a gateway, and in that case the request may have taken effect.

    **Authentication.** A server started with `--tls-cert` requires a user's password or a token for every route except
    `/healthz`. Each operation requires the same ACLs as the equivalent operation in Kafka;
    `docs/reference/permissions.md` lists them. Lists omit the resources that the user is not allowed to see. The
    `Tidemark-User` response header contains the percent-encoded user name. API Gateway uses IAM or its own tokens
    instead. Status 429 means that the server did not check the password, for example after too many wrong ones, or,
    with `error_code` 42901, that the user has exceeded a quota. Retry the request after `Retry-After`.

    **CORS.** Web pages from other origins can call the server if it was started with `--allow-origin URL` for their
    origin. The server then responds to their `OPTIONS` preflight requests with status 204, and adds
    `Access-Control-Allow-Origin` to its responses. Those pages can read `Retry-After` and the `Tidemark-` headers of a
    fetch. By default, no origin is allowed.
servers:
  - url: http://127.0.0.1:8080
    description: the local server
security:
  - {}
  - password: []
  - token: []
tags:
  - name: produce
  - name: fetch
  - name: lookup
  - name: admin
  - name: transactions
  - name: schemas
    description: |
      The Confluent-compatible schema registry; see `docs/schemas.md`. These routes ignore unknown parameters, unknown
      fields and nulls. A request body may have any content type, such as `application/vnd.schemaregistry.v1+json`. A
      JSON response has that content type if the `Accept` header prefers it.
  - name: queues
    description: Operations for queue workers; see `docs/queues.md`.
  - name: server
    description: Available only on a server, such as `./tidemark local`, and not on AWS Lambda.
  - name: Iceberg catalog
    description: |
      The read-only part of the Iceberg REST catalog API, available only on a server; see `docs/tables.md`. A HEAD
      request checks whether a namespace or table exists.
  - name: consumer groups
    description: Available only on a server, and not on AWS Lambda.
  - name: users and ACLs
    description: Available only on a server started with `--tls-cert`.
paths:
  /healthz:
    get:
      operationId: getHealth
      security: []
      tags: [server]
      summary: Check whether the server is ready
      description: Returns status 503 if the server's TLS certificate has expired.
      responses:
        "200":
          description: The server is ready. It opens this port only after all routes and the Kafka API are available.
          content:
            application/json:
              schema:
                type: object
                required: [status]
                properties:
                  status: {const: ready}
                additionalProperties: false
  /metrics:
    get:
      operationId: getMetrics
      tags: [server]
      summary: Get the server's metrics in Prometheus format
      responses:
        "200":
          description: request metrics by operation and status, and the memory usage of the process
          content:
            text/plain:
              schema: {type: string}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
  /v3/clusters:
    get:
      operationId: listClusters
      tags: [admin]
      summary: List clusters
      responses:
        "200":
          description: a list that contains the single cluster
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/ClusterList"
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        default: {$ref: "#/components/responses/Error"}
  /v3/clusters/{cluster_id}:
    parameters:
      - $ref: "#/components/parameters/cluster_id"
    get:
      operationId: getCluster
      tags: [admin]
      summary: Describe the cluster
      responses:
        "200":
          description: the cluster
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Cluster"
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "404": {$ref: "#/components/responses/NotFound"}
        default: {$ref: "#/components/responses/Error"}
  /v3/clusters/{cluster_id}/topics:
    parameters:
      - $ref: "#/components/parameters/cluster_id"
    get:
      operationId: listTopics
      tags: [admin]
      summary: List topics
      description: |
        Topics are sorted approximately by name. If there are more results, `metadata.next` is the URL of the next page.
      parameters:
        - $ref: "#/components/parameters/include_authorized_operations"
        - name: page_token
          in: query
          description: the token for the next page, from `metadata.next`
          schema: {type: string}
      responses:
        "200":
          description: topics
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/TopicList"
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "404": {$ref: "#/components/responses/NotFound"}
        default: {$ref: "#/components/responses/Error"}
    post:
      operationId: createTopic
      tags: [admin]
      summary: Create a topic
      description: |
        If the request sets no `retention.ms`, the topic has unlimited retention, unless the server was started with
        `--default-retention`. With `validate_only`, the request is only validated, and the response has status 200.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/NewTopic"
      responses:
        "200":
          description: the request is valid; nothing was created
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Topic"
        "201":
          description: the topic was created
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Topic"
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "415": {$ref: "#/components/responses/UnsupportedMediaType"}
        default: {$ref: "#/components/responses/Error"}
  /v3/clusters/{cluster_id}/topics/{topic_name}:
    parameters:
      - $ref: "#/components/parameters/cluster_id"
      - $ref: "#/components/parameters/topic_name"
    get:
      operationId: getTopic
      tags: [admin]
      summary: Describe a topic
      parameters:
        - $ref: "#/components/parameters/include_authorized_operations"
      responses:
        "200":
          description: the topic
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Topic"
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        default: {$ref: "#/components/responses/Error"}
    patch:
      operationId: updateTopic
      tags: [admin]
      summary: Add partitions to a topic
      description: |
        The new partitions are empty. The partition for a key depends on the number of partitions, so a key's new
        records can go to a different partition than before. A subscription or a reader that lags behind can then
        receive a key's newer records before its older ones.

        A compacted topic that has records is refused with COMPACTED_TOPIC_HAS_RECORDS, because a key would keep an
        outdated value in its old partition.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/TopicChange"
      responses:
        "200":
          description: the topic with the new number of partitions
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Topic"
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "415": {$ref: "#/components/responses/UnsupportedMediaType"}
        default: {$ref: "#/components/responses/Error"}
    delete:
      operationId: deleteTopic
      tags: [admin]
      summary: Delete a topic with all its records
      description: |
        Once the response is sent, the topic can no longer be read or written, and its name can be reused. A topic with
        `tidemark.delete.protection=true` is not deleted, and the request gets status 400.
      parameters:
        - name: topic_id
          in: query
          description: The expected topic ID. The request is rejected if the topic has since been deleted and recreated.
          schema: {type: string, format: uuid}
      responses:
        "204":
          description: the topic was deleted
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        default: {$ref: "#/components/responses/Error"}
  /v3/clusters/{cluster_id}/topics/{topic_name}/configs:
    parameters:
      - $ref: "#/components/parameters/cluster_id"
      - $ref: "#/components/parameters/topic_name"
    get:
      operationId: listTopicConfigs
      tags: [admin]
      summary: List all configs of a topic
      responses:
        "200":
          description: the configs
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/TopicConfigList"
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        default: {$ref: "#/components/responses/Error"}
  /v3/clusters/{cluster_id}/topics/{topic_name}/configs:alter:
    parameters:
      - $ref: "#/components/parameters/cluster_id"
      - $ref: "#/components/parameters/topic_name"
    post:
      operationId: alterTopicConfigs
      tags: [admin]
      summary: Change several topic configs atomically
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/ConfigChanges"
      responses:
        "204":
          description: the configs were changed
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "415": {$ref: "#/components/responses/UnsupportedMediaType"}
        default: {$ref: "#/components/responses/Error"}
  /v3/clusters/{cluster_id}/topics/{topic_name}/configs/{name}:
    parameters:
      - $ref: "#/components/parameters/cluster_id"
      - $ref: "#/components/parameters/topic_name"
      - name: name
        in: path
        required: true
        description: the name of a config, such as `retention.ms`
        schema: {type: string}
    get:
      operationId: getTopicConfig
      tags: [admin]
      summary: Describe a config
      responses:
        "200":
          description: the config
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/TopicConfig"
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        default: {$ref: "#/components/responses/Error"}
    put:
      operationId: updateTopicConfig
      tags: [admin]
      summary: Set a config
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/ConfigValue"
      responses:
        "204":
          description: the config was changed
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "415": {$ref: "#/components/responses/UnsupportedMediaType"}
        default: {$ref: "#/components/responses/Error"}
    delete:
      operationId: resetTopicConfig
      tags: [admin]
      summary: Reset a config to its default
      responses:
        "204":
          description: the config has its default value
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        default: {$ref: "#/components/responses/Error"}
  /v3/clusters/{cluster_id}/groups/{group_id}/configs:
    parameters:
      - $ref: "#/components/parameters/cluster_id"
      - $ref: "#/components/parameters/group_id"
    get:
      operationId: listGroupConfigs
      tags: [admin]
      summary: List all configs of a group
      description: |
        Every group ID has configs, even before the group exists. See `docs/reference/configs.md#group-configs`.
      responses:
        "200":
          description: the configs
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/GroupConfigList"
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        default: {$ref: "#/components/responses/Error"}
  /v3/clusters/{cluster_id}/groups/{group_id}/configs:alter:
    parameters:
      - $ref: "#/components/parameters/cluster_id"
      - $ref: "#/components/parameters/group_id"
    post:
      operationId: alterGroupConfigs
      tags: [admin]
      summary: Change several group configs atomically
      description: Other processes see the change within 30 seconds.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/GroupConfigChanges"
      responses:
        "204":
          description: the configs were changed
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "415": {$ref: "#/components/responses/UnsupportedMediaType"}
        default: {$ref: "#/components/responses/Error"}
  /v3/clusters/{cluster_id}/topics/{topic_name}/partitions:
    parameters:
      - $ref: "#/components/parameters/cluster_id"
      - $ref: "#/components/parameters/topic_name"
    get:
      operationId: listPartitions
      tags: [admin]
      summary: List the partitions of a topic
      responses:
        "200":
          description: the partitions, starting with 0
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/PartitionList"
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        default: {$ref: "#/components/responses/Error"}
  /v3/clusters/{cluster_id}/topics/{topic_name}/partitions/{partition_id}:
    parameters:
      - $ref: "#/components/parameters/cluster_id"
      - $ref: "#/components/parameters/topic_name"
      - $ref: "#/components/parameters/partition_id"
    get:
      operationId: getPartition
      tags: [admin]
      summary: Describe a partition
      responses:
        "200":
          description: the partition
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Partition"
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        default: {$ref: "#/components/responses/Error"}
  /v3/clusters/{cluster_id}/topics/{topic_name}/records:
    parameters:
      - $ref: "#/components/parameters/cluster_id"
      - $ref: "#/components/parameters/topic_name"
    post:
      operationId: produceRecords
      tags: [produce]
      summary: Append records
      description: |
        **A program that sends several records should use `records:batch` instead.** This operation responds with JSON
        lines: one delivery report per record, in request order. The response is a single JSON document, which a
        generated client can parse, only if the request has a single record. With several records, such a client fails
        after the records have been stored.

        The body is one record, or up to 5,000 records as concatenated JSON objects or as an array. **Status 200 means
        that every record was stored.** This differs from Confluent's REST Proxy, which responds with 200 even if some
        records failed.

        If one record is invalid, the whole request is rejected with the status of that record's error. Nothing is
        stored, and the other records get OPERATION_NOT_ATTEMPTED. Fix or remove the record and retry; you can reuse the
        idempotency key. A record is invalid if the topic's validation rules reject it, if its partition does not exist,
        or if it exceeds the topic's `max.message.bytes` (1 MiB by default) or 4,400,000 bytes.

        The records for one partition are stored as one batch, in order. If their total size exceeds
        `max.message.bytes`, they are split into several batches. A request with an idempotency key or a producer ID is
        never split. Its records get MESSAGE_TOO_LARGE instead, and the error message says how many would fit.

        After a temporary failure, status 503 with `Retry-After` means that the request stored nothing, so you can retry
        it. Status 504 means that some records were or may have been stored, and the response contains the delivery
        reports. If the request has an idempotency key or a producer ID, retry it unchanged. Otherwise, resend only the
        records whose `error_code` is neither 200 (stored) nor 50400 (outcome unknown). After a batch fails, the later
        records for its partition get OPERATION_NOT_ATTEMPTED.

        If an idempotency key is reused with different content, the status is 422, and each record that differs gets
        42200. Each partition tracks idempotency keys separately, so such a request still stores its records for other
        partitions.

        The producer fields (`producer_id` and so on) go in the first object or in request headers.

        With `Content-Type: application/octet-stream`, the body has the same records in binary form, which is faster.
        It is limited to 4,500,000 bytes after decompression, and to 200,000 headers. All numbers are signed and
        big-endian, and `bytes` is an int32 length followed by that many bytes. The length -1 means null.

            body:    int32 record count (1 to 5,000), and that many records
            record:  int32 partition (-1: chosen as without `partition_id`)
                     int64 timestamp in epoch milliseconds (-1: the current time)
                     bytes key
                     bytes value
                     int32 header count (0 to 1,000), and that many headers
            header:  bytes name (UTF-8, not null)
                     bytes value

        A binary record is validated and stored exactly like a JSON record with the type `BINARY` and a numeric
        timestamp, and a retry with the same idempotency key can use either form. Records that the API must encode with
        a schema need JSON. The producer fields go in request headers. If all records are stored, the response is one
        report with `runs` instead of one report per record. Every other response is the same as for JSON. A malformed
        body gets status 400, and stores nothing.
      parameters:
        - $ref: "#/components/parameters/idempotency_key"
        - $ref: "#/components/parameters/producer_id"
        - $ref: "#/components/parameters/producer_epoch"
        - $ref: "#/components/parameters/base_sequence"
        - $ref: "#/components/parameters/transactional_id"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/ProduceRecord"
          application/octet-stream:
            schema: {type: string, format: binary}
      responses:
        "200":
          description: |
            For a JSON body, JSON lines with one delivery report per record. The schema describes a single line. For a
            binary body, one report with `runs`.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/RecordReport"
        "400": {$ref: "#/components/responses/RecordsRefused"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/RecordsRefused"}
        "404": {$ref: "#/components/responses/RecordsRefused"}
        "413": {$ref: "#/components/responses/RecordsRefused"}
        "415": {$ref: "#/components/responses/UnsupportedMediaType"}
        "422": {$ref: "#/components/responses/RecordsRefused"}
        default: {$ref: "#/components/responses/RecordsRefused"}
    get:
      operationId: listRecords
      tags: [fetch]
      summary: Read the records in a time range from all partitions
      description: |
        Returns each record with `from <= timestamp < to` exactly once, even if timestamps are out of order. Repeat the
        request with `page_token` until a response has no `next_page_token`. A page can be empty even though more pages
        follow. A parameter with an empty value is treated as absent, except for `key`. However, a request without a
        page token is rejected if `search`, `regex`, `exclude`, `contains`, `where` or `filters` is empty. With more
        than about 200 partitions, the page token is too long for a URL, so use `records:read` instead.

        With `Accept: text/event-stream`, a server (but not AWS Lambda) streams all pages in one response. Each record
        is an event without a type. Each page is followed by a `checkpoint` event, and the last page by an `end` event.
        The data of these events has the page's `next_page_token`, `caught_up`, `lost` and `uncompared` fields. A client
        that reconnects with `Last-Event-ID` resumes after its last checkpoint, so it can receive some records twice.
      parameters:
        - $ref: "#/components/parameters/range_from"
        - $ref: "#/components/parameters/range_to"
        - $ref: "#/components/parameters/range_partition"
        - $ref: "#/components/parameters/range_end_offsets"
        - $ref: "#/components/parameters/isolation_level"
        - $ref: "#/components/parameters/range_contains"
        - $ref: "#/components/parameters/range_ignore_case"
        - name: order
          in: query
          schema:
            $ref: "#/components/schemas/RangeOrder"
        - name: follow
          in: query
          description: |
            If `true`, the read continues with newly appended records, and every page has a token. The default is
            `false`, except for an event stream without `to`. It cannot be combined with `order=newest`.
          schema: {type: boolean}
        - name: limit
          in: query
          description: |
            The maximum number of records per page. By default, a page has as many records as fit into the response.
          schema: {type: integer, format: int32, minimum: 1}
        - name: max_bytes
          in: query
          description: |
            Ends the page once its records reach about this many bytes, but never before the first record. This limit
            never causes a record to be marked `too_large`.
          schema: {type: integer, format: int32, minimum: 1}
        - $ref: "#/components/parameters/split_bytes"
        - name: page_token
          in: query
          description: |
            The token from the previous page. Only `limit`, `max_bytes`, `split_bytes`, `max_wait_ms` and the formats
            may differ from the first request. A read with `follow` can start with the token `latest`, to get only the
            records that are appended from now on.
          schema: {type: string}
        - name: key_format
          in: query
          schema:
            $ref: "#/components/schemas/Format"
        - name: value_format
          in: query
          schema:
            $ref: "#/components/schemas/Format"
        - $ref: "#/components/parameters/fields"
        - $ref: "#/components/parameters/search"
        - $ref: "#/components/parameters/regex"
        - $ref: "#/components/parameters/exclude"
        - $ref: "#/components/parameters/search_in"
        - $ref: "#/components/parameters/range_key"
        - $ref: "#/components/parameters/range_exact_key"
        - $ref: "#/components/parameters/where"
        - $ref: "#/components/parameters/where_ignore_case"
        - $ref: "#/components/parameters/range_filters"
        - $ref: "#/components/parameters/decimal_mark"
        - $ref: "#/components/parameters/parse"
        - name: stats
          in: query
          description: A `StatsQuery` as JSON. The page then contains `rows` instead of records.
          schema: {type: string}
          example: '{"by":"hour","group_by":["device"],"results":[{"max":"temp"}]}'
        - name: max_wait_ms
          in: query
          description: |
            How long a read with `follow` waits for a matching record after it has caught up. AWS Lambda bills the
            waiting time, so on Lambda, sleep for `retry_after_ms` between requests instead.
          schema: {type: integer, format: int32, minimum: 0, maximum: 20000, default: 0}
      responses:
        "200":
          description: one page
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/RecordPage"
            text/event-stream:
              schema: {type: string}
        "204":
          description: "`Last-Event-ID` is the ID of the `end` event, so there is nothing left to read"
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        default: {$ref: "#/components/responses/Error"}
  /v3/clusters/{cluster_id}/topics/{topic_name}/records:read:
    parameters:
      - $ref: "#/components/parameters/cluster_id"
      - $ref: "#/components/parameters/topic_name"
    post:
      operationId: readRecords
      tags: [fetch]
      summary: Read the records in a time range, with the parameters in the body
      description: |
        Works like `GET …/records`, but supports any number of partitions. The operation is read-only.

        With `Accept: application/octet-stream`, keys and values are returned exactly as stored, which is faster. In
        this binary format, numbers are big-endian. A *field* is a 4-byte length, which is -1 for null, followed by that
        many bytes. The response begins with one field that contains the page as a JSON object, without `kind` and
        `data`. The records follow. Each has its partition (4 bytes), offset (8), timestamp (8), flags (1), key and
        value (one field each), number of headers (4), and two fields per header. The flags are 1 for LogAppendTime, 2
        for `aborted`, and 4 for `too_large`. If flag 8 is set, one more field follows, which contains `fields` as JSON.
        A text value above 4.3 MB can be too large for this format even though it fits in JSON. A page token works with
        both formats.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/RangeQuery"
      responses:
        "200":
          description: one page
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/RecordPage"
            application/octet-stream:
              schema: {type: string, format: binary}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "415": {$ref: "#/components/responses/UnsupportedMediaType"}
        default: {$ref: "#/components/responses/Error"}
  /v3/clusters/{cluster_id}/topics/{topic_name}/histogram:
    parameters:
      - $ref: "#/components/parameters/cluster_id"
      - $ref: "#/components/parameters/topic_name"
    get:
      operationId: getHistogram
      tags: [fetch]
      summary: Count the records in a time range, in time buckets
      description: |
        Without `from`, the buckets begin at the oldest record, and without `to`, they end after the newest record,
        whether or not those records match. If a response has a `next_page_token`, repeat the request with it. Each
        response replaces the previous one.
      parameters:
        - $ref: "#/components/parameters/range_from"
        - $ref: "#/components/parameters/range_to"
        - $ref: "#/components/parameters/range_partition"
        - $ref: "#/components/parameters/range_end_offsets"
        - $ref: "#/components/parameters/isolation_level"
        - name: buckets
          in: query
          schema: {type: integer, format: int32, minimum: 1, maximum: 1000, default: 40}
        - name: by
          in: query
          description: |
            An alternative to `buckets` that makes one bucket per given unit or duration, up to 1,000 buckets. Weeks
            begin on Monday. `from` and `to` can truncate the first and the last bucket.
          schema:
            $ref: "#/components/schemas/BucketWidth"
        - name: zone
          in: query
          description: |
            The time zone for `by`, and for a `from` or `to` without a UTC offset, such as `Europe/Berlin` or `-05:00`.
            The default is UTC.
          schema: {type: string}
        - $ref: "#/components/parameters/search"
        - $ref: "#/components/parameters/regex"
        - $ref: "#/components/parameters/exclude"
        - $ref: "#/components/parameters/search_in"
        - $ref: "#/components/parameters/range_ignore_case"
        - $ref: "#/components/parameters/range_contains"
        - $ref: "#/components/parameters/range_key"
        - $ref: "#/components/parameters/range_exact_key"
        - $ref: "#/components/parameters/where"
        - $ref: "#/components/parameters/where_ignore_case"
        - $ref: "#/components/parameters/range_filters"
        - $ref: "#/components/parameters/decimal_mark"
        - $ref: "#/components/parameters/parse"
        - name: page_token
          in: query
          description: |
            The token from the previous response. Only `split_bytes` and `limit` may differ from the first request.
          schema: {type: string}
        - $ref: "#/components/parameters/split_bytes"
        - name: limit
          in: query
          description: |
            The maximum number of splits in the plan, which never has more than 1,000. Requires `split_bytes`.
          schema: {type: integer, format: int32, minimum: 1}
      responses:
        "200":
          description: the buckets from oldest to newest, including empty ones
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Histogram"
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        default: {$ref: "#/components/responses/Error"}
  /v3/clusters/{cluster_id}/topics/{topic_name}/records:batch:
    parameters:
      - $ref: "#/components/parameters/cluster_id"
      - $ref: "#/components/parameters/topic_name"
    post:
      operationId: produceRecordsBatch
      tags: [produce]
      summary: Append a list of records with IDs
      description: |
        This is the recommended route for programs, because the request and the response are each one JSON document. A
        record was stored only if its ID is listed in `successes`. **Status 207 means that at least one record was
        stored,** as in Confluent's REST Proxy. An invalid record does not affect the others, unless the request has an
        idempotency key or a producer ID and the record's partition exists. If a temporary failure causes such a request
        to be stored only partially, it gets status 504, and you should retry it unchanged. In all other respects,
        batching and errors work as in `POST …/records`.

        With a `condition`, the entries form one batch for one partition, so either all are in `successes` or all are in
        `failures`. On a server, the caller also needs permission to read the topic. A record *conflicts* if it violates
        the condition. The following errors apply to the whole request. Only after 50303 may its records have been
        stored:

        | code | meaning | what to do |
        |---|---|---|
        | 41200 | The record at `offset` conflicts. | Read again, and decide again. |
        | 40901 | The check reached the read limit of one search page. No record below `offset` conflicts. | Send the same entries with that offset, which is always higher. |
        | 40902 | The topic has a different ID. | Read again. |
        | 41601 | The partition ends at `offset`, which is below the condition's offset, or a restore dropped records below the condition's offset. | Read again. |
        | 41602 | The partition begins at `offset`, which is above the condition's offset. | Read again, or use that offset if the deleted records do not matter. |
        | 50301 | The record at `offset` may conflict, but a transaction at or before it is still open. | Retry the request. |
        | 50302 | Concurrent writes came first 20 times, or the request ran out of time. | Retry the request. |
        | 50303 | The outcome is unknown, and `kafka_error` is REQUEST_TIMED_OUT. | Retry the request with the same idempotency key. |

        A retry of a stored request returns the original offsets, regardless of its condition. A rejected request does
        not consume its idempotency key.
      parameters:
        - $ref: "#/components/parameters/idempotency_key"
        - $ref: "#/components/parameters/producer_id"
        - $ref: "#/components/parameters/producer_epoch"
        - $ref: "#/components/parameters/base_sequence"
        - $ref: "#/components/parameters/transactional_id"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/ProduceEntries"
      responses:
        "207":
          description: the lists of stored records and failed records
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/EntryReports"
        "400": {$ref: "#/components/responses/EntriesRefused"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/EntriesRefused"}
        "404": {$ref: "#/components/responses/EntriesRefused"}
        "409": {$ref: "#/components/responses/EntriesRefused"}
        "412": {$ref: "#/components/responses/ConditionRefused"}
        "413": {$ref: "#/components/responses/EntriesRefused"}
        "415": {$ref: "#/components/responses/UnsupportedMediaType"}
        "416": {$ref: "#/components/responses/ConditionRefused"}
        "422": {$ref: "#/components/responses/EntriesRefused"}
        default: {$ref: "#/components/responses/EntriesRefused"}
  /v3/clusters/{cluster_id}/topics/{topic_name}/values:
    parameters:
      - $ref: "#/components/parameters/cluster_id"
      - $ref: "#/components/parameters/topic_name"
    post:
      operationId: produceValue
      tags: [produce]
      summary: Append the body as one record value, or as one record per JSON line
      description: |
        This route is for senders that have their own payload format and check only the status code; see
        `docs/sources.md`. **Status 200 means that the record was stored.** The body is stored byte for byte, after
        decompression if it has `Content-Encoding: gzip`. `Accept` is ignored. An empty body is stored as an empty
        value, not as a tombstone.

        With `Content-Type: application/x-ndjson`, each non-blank line becomes one record, without its line ending; see
        `docs/logs.md`, which also lists the other names of this type, such as `application/jsonl`. Any other content
        type is ignored, so a JSON array is stored as one value, with a `warning` if `time_field` is set.
        A request can have up to 100,000 lines, and up to 4,500,000 bytes after decompression. All lines go to one
        partition, in order. If one line is invalid, the whole request is rejected. If the total size of the lines
        exceeds `max.message.bytes`, they are split into several batches, except that a request with an idempotency key
        or a producer ID gets status 413 instead.

        Status 413 means that the record exceeds the topic's `max.message.bytes`, or 4,400,000 bytes. Status 422 means
        that the topic's validation rules reject it, or that its idempotency key was already used for a record with
        different content. After status 429 or 503, retry the request. Status 504 means that records were or may have
        been stored, so a retry without an idempotency key can store them twice.
      parameters:
        - name: key
          in: query
          description: |
            The key for each record, as a string. It determines the partition. An empty value means the empty key. An
            unencoded `+` is a space.
          schema: {type: string}
        - name: timestamp
          in: query
          description: epoch milliseconds, a date, or an RFC 3339 time; the default is now
          schema: {type: string}
        - name: time_field
          in: query
          description: |
            The field in each JSON value that contains the record's timestamp, such as `date` or `log.time`. The field
            can be an RFC 3339 time with a UTC offset, or epoch seconds, milliseconds, microseconds or nanoseconds,
            optionally with a fraction or as a string. If the time is missing, cannot be parsed, is more than a day in
            the future or is rejected by the topic, the record gets `timestamp` instead, and the response has a
            `warning`.
          schema: {type: string}
        - $ref: "#/components/parameters/idempotency_key"
        - $ref: "#/components/parameters/producer_id"
        - $ref: "#/components/parameters/producer_epoch"
        - $ref: "#/components/parameters/base_sequence"
        - $ref: "#/components/parameters/transactional_id"
      requestBody:
        content:
          "*/*":
            schema: {type: string, format: binary}
      responses:
        "200":
          description: the partition and the offset of the stored record, or of the first line
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/RecordReport"
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "409": {$ref: "#/components/responses/Conflict"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "415": {$ref: "#/components/responses/UnsupportedMediaType"}
        "422": {$ref: "#/components/responses/Unprocessable"}
        default: {$ref: "#/components/responses/Error"}
  /v3/clusters/{cluster_id}/topics/{topic_name}/otlp/v1/logs:
    parameters:
      - $ref: "#/components/parameters/cluster_id"
      - $ref: "#/components/parameters/topic_name"
    post:
      operationId: produceOtlpLogs
      tags: [produce]
      summary: Append the log records of an OpenTelemetry exporter
      description: |
        Accepts OTLP over HTTP, optionally with `Content-Encoding: gzip`. Each log record becomes one JSON record, whose
        fields are listed in `docs/logs.md`. All records of a request go to one partition, in order. The response has
        the same media type as the request.

        A log record is skipped, and counted in `partialSuccess`, if it is too large for the topic, has more than
        200,000 keys and values, or nests them more than 50 levels deep. A request gets status 413 if it has more than
        100,000 log records, more than 4,500,000 bytes of protobuf or 6,000,000 bytes of JSON after decompression, or if
        the resulting records exceed 64 MiB. With an idempotency key or a producer ID, the records must fit into one
        batch and into 4 MiB.

        After a temporary failure, status 503 means that nothing was stored. Status 504 means that some records were or
        may have been stored.
      parameters:
        - $ref: "#/components/parameters/idempotency_key"
        - $ref: "#/components/parameters/producer_id"
        - $ref: "#/components/parameters/producer_epoch"
        - $ref: "#/components/parameters/base_sequence"
        - $ref: "#/components/parameters/transactional_id"
      requestBody:
        description: OTLP's `ExportLogsServiceRequest`
        required: true
        content:
          application/x-protobuf:
            schema: {type: string, format: binary}
          application/json:
            schema: {type: object}
      responses:
        "200":
          description: OTLP's `ExportLogsServiceResponse`, which is empty if all log records are stored
          content:
            application/x-protobuf:
              schema: {type: string, format: binary}
            application/json:
              schema:
                $ref: "#/components/schemas/OtlpResponse"
        "400": {$ref: "#/components/responses/OtlpError"}
        "401": {$ref: "#/components/responses/OtlpError"}
        "403": {$ref: "#/components/responses/OtlpError"}
        "404": {$ref: "#/components/responses/OtlpError"}
        "413": {$ref: "#/components/responses/OtlpError"}
        "415": {$ref: "#/components/responses/OtlpError"}
        default: {$ref: "#/components/responses/OtlpError"}
  /v3/clusters/{cluster_id}/topics/{topic_name}/records:delete:
    parameters:
      - $ref: "#/components/parameters/cluster_id"
      - $ref: "#/components/parameters/topic_name"
    post:
      operationId: deleteRecords
      tags: [admin]
      summary: Delete records before an offset (Kafka's DeleteRecords)
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/Deletion"
      responses:
        "200":
          description: the result for each partition, in the order of the request
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/DeletionAnswers"
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "415": {$ref: "#/components/responses/UnsupportedMediaType"}
        default: {$ref: "#/components/responses/Error"}
  /v3/clusters/{cluster_id}/topics/{topic_name}/copies:
    parameters:
      - $ref: "#/components/parameters/cluster_id"
      - $ref: "#/components/parameters/topic_name"
    get:
      operationId: listCopies
      tags: [admin]
      summary: List the places where Tidemark may hold copies of a topic's records
      responses:
        "200":
          description: the places that may hold copies
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Copies"
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        default: {$ref: "#/components/responses/Error"}
  /v3/clusters/{cluster_id}/topics/{topic_name}/keys:erase:
    parameters:
      - $ref: "#/components/parameters/cluster_id"
      - $ref: "#/components/parameters/topic_name"
    post:
      operationId: eraseKey
      tags: [admin]
      summary: Erase the history of one key from one partition, from the Iceberg table, or from backups
      description: |
        Appends a tombstone and stores an erasure request for it. Maintenance then removes every earlier record in this
        partition that has exactly this key, and removes the tombstone `delete.retention.ms` later. All other records
        are kept. This cannot be undone. If the request fails, retry it. A partition can have up to 2,000 unfinished
        erasures.

        With `table`, the next runs that update the Iceberg table remove the key's rows up to the current end of each
        partition, so send that request last. If the table's last run failed, was made by an earlier release, or found
        something that prevents rows from being removed, the erasure request is stored but the response is
        POLICY_VIOLATION.

        With `backups`, nothing is removed now. For 35 days, a full restore then removes the key's earlier records from
        all partitions, with their dead letters and Iceberg rows. This includes records that the topic has already lost,
        for example to retention. Send that request first.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/Erasure"
      responses:
        "200":
          description: the erasure request was stored
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/ErasureAnswer"
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "415": {$ref: "#/components/responses/UnsupportedMediaType"}
        default: {$ref: "#/components/responses/Error"}
  /v3/clusters/{cluster_id}/topics/{topic_name}/partitions/{partition_id}/records:
    parameters:
      - $ref: "#/components/parameters/cluster_id"
      - $ref: "#/components/parameters/topic_name"
      - $ref: "#/components/parameters/partition_id"
    post:
      operationId: produceBatch
      tags: [produce]
      summary: Append one Kafka record batch
      description: |
        The body is one record batch (format version 2) as a Kafka producer creates it, with base offset 0 and any
        compression codec. The batch is stored unchanged. An idempotent batch contains its own producer ID, epoch and
        base sequence.
      parameters:
        - $ref: "#/components/parameters/transactional_id"
        - name: transactional_id
          in: query
          description: |
            An alternative to the header. Required for IDs with non-ASCII characters, which a header cannot contain.
          schema: {type: string, minLength: 1, maxLength: 512}
      requestBody:
        required: true
        content:
          application/octet-stream:
            schema: {type: string, format: binary}
      responses:
        "200":
          description: the offsets of the batch
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/ProducedBatch"
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "409": {$ref: "#/components/responses/Conflict"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "415": {$ref: "#/components/responses/UnsupportedMediaType"}
        "422": {$ref: "#/components/responses/Unprocessable"}
        default: {$ref: "#/components/responses/Error"}
    get:
      operationId: fetchRecords
      tags: [fetch]
      summary: Read records or batches, starting at an offset
      description: |
        At the end of the log, the response is empty and has status 200. `search` applies only to JSON responses. With
        `search`, a response can be empty before the end of the log, so continue at `next_offset`.

        JSON responses contain no transaction markers. With `read_committed`, they also omit the records of aborted
        transactions.

        Responses of type `application/octet-stream` contain whole batches with their actual base offsets. The first
        batch may start before the requested offset. `Tidemark-Aborted-Transactions` says which batches to ignore. A
        transaction's producer ID is a secret, so the batches and this header contain a stable alias instead.

        With `Accept: text/event-stream`, a server (but not AWS Lambda) sends each record as an event, and then waits
        for new records. An event's ID is the record's offset, and a client that reconnects with `Last-Event-ID` resumes
        from there. With `limit`, the stream ends after that many records. A server serves at most 64 such streams
        concurrently. For a record that is too large for JSON, it sends a `skipped` event with an error and the offset.

        A key or value is not treated as JSON if it is nested more than 96 levels deep, has a duplicate field, or
        contains a number with more than 1,000 digits or an exponent beyond 32 bits. This prevents one record from
        making the whole response unparsable.
      parameters:
        - name: offset
          in: query
          description: |
            An offset, `earliest` for the log start, or `latest` to wait for new records at the end of the log. Specify
            either `offset` or `from`.
          schema:
            type: string
            pattern: "^([0-9]{1,19}|earliest|latest)$"
        - name: from
          in: query
          description: |
            Start at the first record whose timestamp is at or after this time. If there is no such record, start at the
            end of the log.
          schema:
            $ref: "#/components/schemas/TimestampText"
        - name: limit
          in: query
          description: The maximum number of records. Applies only to JSON responses and event streams.
          schema: {type: integer, format: int32, minimum: 1}
        - name: max_bytes
          in: query
          description: |
            The maximum amount of data to read. The response contains whole batches up to this size, but always at least
            one batch. A response is limited to 4,500,000 bytes of batches, or 6,000,000 bytes of JSON.
          schema: {type: integer, format: int32, minimum: 0, default: 1048576}
        - $ref: "#/components/parameters/isolation_level"
        - name: max_wait_ms
          in: query
          description: |
            How long to wait for new records if there are none at the offset (long polling).

            On AWS, a waiting fetch keeps a Lambda function running. A reader that long-polls continuously costs about
            $60 per month for each partition, and also counts towards the account's concurrency quota. Readers that omit
            this parameter poll again after a pause instead.
          schema: {type: integer, minimum: 0, maximum: 20000, default: 0}
        - name: key_format
          in: query
          description: The format of keys in a JSON response. A key that is not in this format is returned as BINARY.
          schema:
            $ref: "#/components/schemas/Format"
        - name: value_format
          in: query
          description: |
            The format of values in a JSON response. A value that is not in this format is returned as BINARY.
          schema:
            $ref: "#/components/schemas/Format"
        - $ref: "#/components/parameters/search"
        - $ref: "#/components/parameters/regex"
        - $ref: "#/components/parameters/exclude"
        - $ref: "#/components/parameters/search_in"
        - $ref: "#/components/parameters/fields"
        - $ref: "#/components/parameters/parse"
        - name: ignore_case
          in: query
          description: If `true`, `search`, `regex` and `exclude` are case-insensitive.
          schema: {type: boolean, default: false}
      responses:
        "200":
          description: the records or batches
          headers:
            Tidemark-High-Watermark:
              description: only for batches; same as `high_watermark` in JSON
              schema: {type: integer, format: int64}
            Tidemark-Last-Stable-Offset:
              description: only for batches; same as `last_stable_offset` in JSON
              schema: {type: integer, format: int64}
            Tidemark-Log-Start-Offset:
              description: only for batches; same as `log_start_offset` in JSON
              schema: {type: integer, format: int64}
            Tidemark-Next-Offset:
              description: only for batches; same as `next_offset` in JSON
              schema: {type: integer, format: int64}
            Tidemark-Aborted-Transactions:
              description: |
                Sent only with batches and `read_committed`. It is a comma-separated list of `producer id:first offset`
                entries. For each entry, ignore the producer's transactional batches from the first offset up to its
                next abort marker.
              schema: {type: string, pattern: "^([0-9]+:[0-9]+(,[0-9]+:[0-9]+)*)?$"}
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/RecordList"
            application/octet-stream:
              schema: {type: string, format: binary}
            text/event-stream:
              schema:
                description: events whose data is a record, as in `data` of the JSON response
                type: string
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "416":
          description: the offset is out of range
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/OutOfRange"
        "422": {$ref: "#/components/responses/Unprocessable"}
        default: {$ref: "#/components/responses/Error"}
  /v3/clusters/{cluster_id}/topics/{topic_name}/partitions/{partition_id}/offset:
    parameters:
      - $ref: "#/components/parameters/cluster_id"
      - $ref: "#/components/parameters/topic_name"
      - $ref: "#/components/parameters/partition_id"
    get:
      operationId: getPartitionOffset
      tags: [lookup]
      summary: Look up an offset (Kafka's ListOffsets)
      parameters:
        - name: offset_type
          in: query
          required: true
          description: |
            * `earliest`: the log start offset.
            * `latest`: the next offset to be written; with `read_committed`, the last stable offset.
            * `earliest_and_latest`: both, without timestamps.
            * `timestamp`: the first record, in offset order, at or after the time in `timestamp`. As in Kafka, it can
              be a transaction marker.
            * `max_timestamp`: the first record with the largest timestamp.
            * `earliest_local`, `earliest_pending_upload`: the first offset that is not in a segment yet.
            * `latest_tiered`: the last offset in a segment.
          schema:
            enum:
              - earliest
              - latest
              - earliest_and_latest
              - timestamp
              - max_timestamp
              - earliest_local
              - latest_tiered
              - earliest_pending_upload
        - name: timestamp
          in: query
          description: epoch milliseconds or RFC 3339; only with `offset_type=timestamp`
          schema:
            $ref: "#/components/schemas/TimestampText"
        - $ref: "#/components/parameters/isolation_level"
        - name: include_timestamps
          in: query
          description: |
            Kafka returns `earliest` and `latest` without a timestamp. If this is `true`, the response includes the
            timestamp of the first record (for `earliest`), or of the last record before the offset (for `latest`). This
            costs one additional read. The timestamp is -1 if the isolation level hides that record, or if compaction
            has removed it.
          schema:
            enum: ["true", "false"]
      responses:
        "200":
          description: the offset; -1 if no record matches
          content:
            application/json:
              schema:
                anyOf:
                  - $ref: "#/components/schemas/PartitionOffset"
                  - $ref: "#/components/schemas/PartitionWithOffsets"
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        default: {$ref: "#/components/responses/Error"}
  /v3/clusters/{cluster_id}/topics/{topic_name}/subscriptions:
    parameters:
      - $ref: "#/components/parameters/cluster_id"
      - $ref: "#/components/parameters/topic_name"
    get:
      operationId: listSubscriptions
      tags: [admin]
      summary: List the subscriptions of a topic
      description: If there are more results, `metadata.next` is the URL of the next page.
      parameters:
        - name: page_token
          in: query
          description: the token for the next page, from `metadata.next`
          schema: {type: string}
      responses:
        "200":
          description: the subscriptions, sorted by name
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/SubscriptionList"
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        default: {$ref: "#/components/responses/Error"}
  /v3/clusters/{cluster_id}/topics/{topic_name}/subscriptions/{subscription_name}:
    parameters:
      - $ref: "#/components/parameters/cluster_id"
      - $ref: "#/components/parameters/topic_name"
      - $ref: "#/components/parameters/subscription_name"
    get:
      operationId: getSubscription
      tags: [admin]
      summary: Describe a subscription with its progress
      responses:
        "200":
          description: the subscription
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Subscription"
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        default: {$ref: "#/components/responses/Error"}
    put:
      operationId: putSubscription
      tags: [admin]
      summary: Create a subscription, or change its settings
      description: |
        The function receives the topic's records in the event format of Lambda's own Kafka trigger. The operation is
        idempotent. A setting that the request omits, such as `filters`, is reset to its default. `start` applies only
        to a new subscription; use `:seek` to move an existing one.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/SubscriptionSettings"
      responses:
        "200":
          description: the changed subscription
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Subscription"
        "201":
          description: the new subscription
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Subscription"
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "415": {$ref: "#/components/responses/UnsupportedMediaType"}
        default: {$ref: "#/components/responses/Error"}
    delete:
      operationId: deleteSubscription
      tags: [admin]
      summary: Delete a subscription
      description: A redrive cannot be deleted on its own, because it records which dead letters were sent again.
      responses:
        "204":
          description: the subscription, its redrive and its replay were deleted; its dead letters are kept
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        default: {$ref: "#/components/responses/Error"}
  /v3/clusters/{cluster_id}/topics/{topic_name}/subscriptions/{subscription_name}:seek:
    parameters:
      - $ref: "#/components/parameters/cluster_id"
      - $ref: "#/components/parameters/topic_name"
      - $ref: "#/components/parameters/subscription_name"
    post:
      operationId: seekSubscription
      tags: [admin]
      summary: Move a subscription to a time, or to an offset in one partition
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/SubscriptionSeek"
      responses:
        "200":
          description: the subscription
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Subscription"
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "415": {$ref: "#/components/responses/UnsupportedMediaType"}
        "416":
          description: the offset is out of range for the partition
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Problem"
        default: {$ref: "#/components/responses/Error"}
  /v3/clusters/{cluster_id}/topics/{topic_name}/subscriptions/{subscription_name}:pause:
    parameters:
      - $ref: "#/components/parameters/cluster_id"
      - $ref: "#/components/parameters/topic_name"
      - $ref: "#/components/parameters/subscription_name"
    post:
      operationId: pauseSubscription
      tags: [admin]
      summary: Pause delivery
      description: |
        An invocation that is already in progress is not interrupted, and `is_calling` reports it. A running redrive or
        replay is also paused until the next `:resume`. A redrive or replay that is started during the pause does run.
      responses:
        "200":
          description: the subscription
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Subscription"
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        default: {$ref: "#/components/responses/Error"}
  /v3/clusters/{cluster_id}/topics/{topic_name}/subscriptions/{subscription_name}:resume:
    parameters:
      - $ref: "#/components/parameters/cluster_id"
      - $ref: "#/components/parameters/topic_name"
      - $ref: "#/components/parameters/subscription_name"
    post:
      operationId: resumeSubscription
      tags: [admin]
      summary: Resume delivery after a pause, or immediately if it is backing off after failures
      responses:
        "200":
          description: the subscription
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Subscription"
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        default: {$ref: "#/components/responses/Error"}
  /v3/clusters/{cluster_id}/topics/{topic_name}/subscriptions/{subscription_name}:redrive:
    parameters:
      - $ref: "#/components/parameters/cluster_id"
      - $ref: "#/components/parameters/topic_name"
      - $ref: "#/components/parameters/subscription_name"
    post:
      operationId: redriveSubscription
      tags: [admin]
      summary: Resend the dead letters to the function
      description: |
        Sends the dead letters that currently exist and have not been resent yet. The subscription's `redrive` field
        shows the progress. If there are no new dead letters, the response has a `warning`.
      responses:
        "200":
          description: the subscription
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Subscription"
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        default: {$ref: "#/components/responses/Error"}
  /v3/clusters/{cluster_id}/topics/{topic_name}/subscriptions/{subscription_name}:replay:
    parameters:
      - $ref: "#/components/parameters/cluster_id"
      - $ref: "#/components/parameters/topic_name"
      - $ref: "#/components/parameters/subscription_name"
    post:
      operationId: replaySubscription
      tags: [admin]
      summary: Resend the records in a time range to the function
      description: |
        The fields select records in the same way as in a read. A subscription named `<name>-replay` sends the records,
        each with the `tidemark-replay` header. Until that subscription is DONE, repeating the request has no effect,
        and a different replay request is rejected, unless the request sets `restart`. The response has a `warning` if
        the range contains no records, or if the replay already exists and is paused. See
        `docs/reference/delivery.md#replays`.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [from]
              additionalProperties: false
              properties:
                from:
                  anyOf:
                    - {type: integer, format: int64, minimum: 0}
                    - $ref: "#/components/schemas/TimestampText"
                to:
                  description: the end of the time range (exclusive)
                  anyOf:
                    - {type: integer, format: int64, minimum: 0}
                    - $ref: "#/components/schemas/TimestampText"
                    - type: "null"
                key: {type: [string, "null"]}
                where: {type: [string, "null"]}
                where_ignore_case: {type: [boolean, "null"]}
                filters:
                  description: an array of up to 10 patterns, or that array as a JSON string
                decimal_mark: {type: [string, "null"], enum: [point, comma, null]}
                parse: {type: [string, array, "null"], items: {type: string}}
                search: {type: [string, "null"]}
                regex: {type: [string, "null"]}
                exclude: {type: [string, array, "null"], items: {type: string}}
                ignore_case: {type: [boolean, "null"]}
                restart:
                  description: replaces a replay that is not DONE, and begins at `from` with a new mark
                  type: [boolean, "null"]
              examples:
                - {from: "2026-12-21T09:00:00Z", to: "2026-12-21T10:00:00Z", where: city=Oslo}
      responses:
        "200":
          description: the replay
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Subscription"
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "415": {$ref: "#/components/responses/UnsupportedMediaType"}
        default: {$ref: "#/components/responses/Error"}
  /v3/clusters/{cluster_id}/queues:
    parameters:
      - $ref: "#/components/parameters/cluster_id"
    get:
      operationId: listQueues
      tags: [admin]
      summary: List the queues of all topics
      description: If there are more results, `metadata.next` is the URL of the next page.
      parameters:
        - name: page_token
          in: query
          description: the token for the next page, from `metadata.next`
          schema: {type: string}
      responses:
        "200":
          description: the queues, sorted by group and topic
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/QueueList"
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        default: {$ref: "#/components/responses/Error"}
  /v3/clusters/{cluster_id}/topics/{topic_name}/queues/{group_id}:
    parameters:
      - $ref: "#/components/parameters/cluster_id"
      - $ref: "#/components/parameters/topic_name"
      - $ref: "#/components/parameters/group_id"
    get:
      operationId: getQueue
      tags: [admin]
      summary: Describe a queue with its lag
      parameters:
        - name: metric
          in: query
          description: |
            If `true`, the lag is also sent to CloudWatch as the `QueueLag` metric. A server ignores this parameter.
          schema: {type: boolean, default: false}
        - name: seconds_metric
          in: query
          description: Works like `metric`, but sends `lag_seconds` as the `QueueLagSeconds` metric.
          schema: {type: boolean, default: false}
      responses:
        "200":
          description: the queue
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Queue"
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        default: {$ref: "#/components/responses/Error"}
    put:
      operationId: putQueue
      tags: [admin]
      summary: Create a queue
      description: |
        Also creates the queue's dead-letter topic if it does not exist. An existing queue is left unchanged, so every
        worker can safely send this request at startup.

        Creating a group's first queue sets `share.isolation.level=read_committed` and `tidemark.retry.backoff.ms=10000`
        on the group, unless those configs are already set. That queue uses the group's dead-letter topic. A queue on a
        further topic gets its own, such as `dlq.workers.refunds-1f0c9a3e`. On a server, the caller then needs the WRITE
        permission on that topic.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/NewQueue"
      responses:
        "200":
          description: the existing queue
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Queue"
        "201":
          description: the new queue
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Queue"
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "415": {$ref: "#/components/responses/UnsupportedMediaType"}
        default: {$ref: "#/components/responses/Error"}
    delete:
      operationId: deleteQueue
      tags: [admin]
      summary: Delete a queue
      responses:
        "204":
          description: the queue was deleted; the records, the dead letters and the group's configs are kept
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        default: {$ref: "#/components/responses/Error"}
  /v3/clusters/{cluster_id}/topics/{topic_name}/queues/{group_id}:seek:
    parameters:
      - $ref: "#/components/parameters/cluster_id"
      - $ref: "#/components/parameters/topic_name"
      - $ref: "#/components/parameters/group_id"
    post:
      operationId: seekQueue
      tags: [admin]
      summary: Move a queue to a time, or to an offset in one partition
      description: |
        Clears all locks in the partitions that it moves. Workers may keep running. If the request fails, retry it.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/SubscriptionSeek"
      responses:
        "200":
          description: the queue
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Queue"
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "415": {$ref: "#/components/responses/UnsupportedMediaType"}
        "416":
          description: the offset is out of range for the partition
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Problem"
        default: {$ref: "#/components/responses/Error"}
  /v3/clusters/{cluster_id}/topics/{topic_name}/queues/{group_id}:pause:
    parameters:
      - $ref: "#/components/parameters/cluster_id"
      - $ref: "#/components/parameters/topic_name"
      - $ref: "#/components/parameters/group_id"
    post:
      operationId: pauseQueue
      tags: [admin]
      summary: Pause the queue's function
      description: |
        Invocations that are in progress finish normally. A running redrive is also paused until the next `:resume` or
        `:redrive`. The queue's other workers continue.
      responses:
        "200":
          description: the queue
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Queue"
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        default: {$ref: "#/components/responses/Error"}
  /v3/clusters/{cluster_id}/topics/{topic_name}/queues/{group_id}:resume:
    parameters:
      - $ref: "#/components/parameters/cluster_id"
      - $ref: "#/components/parameters/topic_name"
      - $ref: "#/components/parameters/group_id"
    post:
      operationId: resumeQueue
      tags: [admin]
      summary: Resume the queue's function
      description: |
        Also ends the backoff after refused invocations, clears the last error, and stops counting invocations whose
        response was lost.
      responses:
        "200":
          description: the queue
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Queue"
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        default: {$ref: "#/components/responses/Error"}
  /v3/clusters/{cluster_id}/topics/{topic_name}/queues/{group_id}:redrive:
    parameters:
      - $ref: "#/components/parameters/cluster_id"
      - $ref: "#/components/parameters/topic_name"
      - $ref: "#/components/parameters/group_id"
    post:
      operationId: redriveQueue
      tags: [admin]
      summary: Resend the dead letters to the queue's function
      description: |
        Sends this queue's dead letters that currently exist and have not been resent yet. A dead letter that fails
        again produces a new dead letter. `function.redrive_lag` shows the progress. The redrive runs even if the
        function was already paused. If the dead-letter topic has no new dead letters, the response has a `warning`.
      responses:
        "200":
          description: the queue
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Queue"
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        default: {$ref: "#/components/responses/Error"}
  /v3/clusters/{cluster_id}/topics/{topic_name}/queues/{group_id}/function:
    parameters:
      - $ref: "#/components/parameters/cluster_id"
      - $ref: "#/components/parameters/topic_name"
      - $ref: "#/components/parameters/group_id"
    put:
      operationId: putQueueFunction
      tags: [admin]
      summary: Attach a function to a queue, or change the function's settings
      description: |
        Sets `share.isolation.level=read_committed` and `tidemark.retry.backoff.ms=10000` on the group, unless those
        configs are already set. Ends the backoff after refused invocations, but not a pause that `:pause` started.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/NewQueueFunction"
      responses:
        "200":
          description: the queue, with the changed function
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Queue"
        "201":
          description: the queue, with the new function
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Queue"
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "415": {$ref: "#/components/responses/UnsupportedMediaType"}
        default: {$ref: "#/components/responses/Error"}
    delete:
      operationId: deleteQueueFunction
      tags: [admin]
      summary: Detach the function from a queue
      responses:
        "204":
          description: the function is no longer invoked; invocations in progress finish normally, and the queue is kept
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        default: {$ref: "#/components/responses/Error"}
  /v3/clusters/{cluster_id}/topics/{topic_name}/queues/{group_id}/deliveries:receive:
    parameters:
      - $ref: "#/components/parameters/cluster_id"
      - $ref: "#/components/parameters/topic_name"
      - $ref: "#/components/parameters/group_id"
    post:
      operationId: receiveDeliveries
      tags: [queues]
      summary: Acknowledge records and receive the next ones
      description: |
        The acknowledgements are applied before the request waits for records. After a status of 500 or above, some of
        them may have been applied. It is safe to resend all of them.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/DeliveryQuery"
      responses:
        "200":
          description: records from one partition, which are now locked for this worker
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/DeliveryList"
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "415": {$ref: "#/components/responses/UnsupportedMediaType"}
        default: {$ref: "#/components/responses/Error"}
  /v3/clusters/{cluster_id}/topics/{topic_name}/queues/{group_id}/deliveries:acknowledge:
    parameters:
      - $ref: "#/components/parameters/cluster_id"
      - $ref: "#/components/parameters/topic_name"
      - $ref: "#/components/parameters/group_id"
    post:
      operationId: acknowledgeDeliveries
      tags: [queues]
      summary: Accept, release or reject records, or renew their lock
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/AcknowledgementBatch"
      responses:
        "200":
          description: the results
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/AcknowledgementResults"
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "415": {$ref: "#/components/responses/UnsupportedMediaType"}
        default: {$ref: "#/components/responses/Error"}
  /v3/clusters/{cluster_id}/tables:
    parameters:
      - $ref: "#/components/parameters/cluster_id"
    get:
      operationId: listTables
      tags: [admin]
      summary: List the Iceberg tables of all topics
      description: If there are more results, `metadata.next` is the URL of the next page.
      parameters:
        - name: page_token
          in: query
          description: the token for the next page, from `metadata.next`
          schema: {type: string}
      responses:
        "200":
          description: the tables, sorted by topic name, including those of deleted topics
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/TableList"
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "404": {$ref: "#/components/responses/NotFound"}
        default: {$ref: "#/components/responses/Error"}
  /v3/clusters/{cluster_id}/topics/{topic_name}/table:
    parameters:
      - $ref: "#/components/parameters/cluster_id"
      - $ref: "#/components/parameters/topic_name"
    get:
      operationId: getTable
      tags: [admin]
      summary: Describe the Iceberg table of a topic
      description: |
        The topic config `tidemark.table.enable` creates the table. The table remains after its topic is deleted.
      responses:
        "200":
          description: the table
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Table"
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        default: {$ref: "#/components/responses/Error"}
    delete:
      operationId: dropTable
      tags: [admin]
      summary: Drop the Iceberg table of a topic, with all its rows
      description: |
        Also resets `tidemark.table.enable`, unless the table belongs to an earlier topic with the same name. The topic
        keeps its records.
      responses:
        "204":
          description: the table is in the `DROPPING` state until the next run deletes it
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        default: {$ref: "#/components/responses/Error"}
  /v3/clusters/{cluster_id}/topics/{topic_name}/table:repair:
    parameters:
      - $ref: "#/components/parameters/cluster_id"
      - $ref: "#/components/parameters/topic_name"
    post:
      operationId: repairTable
      tags: [admin]
      summary: Replace the table columns that Spark rejects, and keep their values
      responses:
        "204":
          description: the table reports `repairing` until later runs have completed the repair or given up
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        default: {$ref: "#/components/responses/Error"}
  /v3/clusters/{cluster_id}/topics/{topic_name}/offsets:list:
    parameters:
      - $ref: "#/components/parameters/cluster_id"
      - $ref: "#/components/parameters/topic_name"
    post:
      operationId: listTopicOffsets
      tags: [lookup]
      summary: Look up offsets of many partitions of one topic
      description: Works like `listOffsets`, but an IAM policy can restrict it to one topic.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/OffsetsQuery"
      responses:
        "200":
          description: the result for each partition, in the order of the request
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/OffsetsAnswers"
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "415": {$ref: "#/components/responses/UnsupportedMediaType"}
        default: {$ref: "#/components/responses/Error"}
  /v3/clusters/{cluster_id}/offsets:list:
    parameters:
      - $ref: "#/components/parameters/cluster_id"
    post:
      operationId: listOffsets
      tags: [lookup]
      summary: Look up offsets of many partitions (Kafka's ListOffsets)
      description: A partition may appear more than once, for example to look up each timestamp of a chart.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/OffsetsQuery"
      responses:
        "200":
          description: the result for each partition, in the order of the request
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/OffsetsAnswers"
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "404": {$ref: "#/components/responses/NotFound"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "415": {$ref: "#/components/responses/UnsupportedMediaType"}
        default: {$ref: "#/components/responses/Error"}
  /v3/clusters/{cluster_id}/producers:
    parameters:
      - $ref: "#/components/parameters/cluster_id"
    post:
      operationId: initProducer
      tags: [transactions]
      summary: Initialize an idempotent or transactional producer (Kafka's InitProducerId)
      description: |
        Without a transactional ID, the response has a new producer ID. With a transactional ID, it has the next epoch
        for that ID, and producers with an earlier epoch are fenced. If a transaction is still open, it is aborted, and
        the response has status 503 with CONCURRENT_TRANSACTIONS. In that case, retry the request.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/NewProducer"
      responses:
        "200":
          description: the producer ID and epoch; sequences start at 0
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Producer"
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "409": {$ref: "#/components/responses/Conflict"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "415": {$ref: "#/components/responses/UnsupportedMediaType"}
        default: {$ref: "#/components/responses/Error"}
  /v3/clusters/{cluster_id}/transactions:
    parameters:
      - $ref: "#/components/parameters/cluster_id"
    get:
      operationId: listTransactions
      tags: [transactions]
      summary: List transactional IDs
      description: Results are sorted by ID. If there are more results, `metadata.next` is the URL of the next page.
      parameters:
        - name: page_token
          in: query
          description: the token for the next page, from `metadata.next`
          schema: {type: string}
      responses:
        "200":
          description: the transactional IDs with their transactions
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/TransactionList"
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "404": {$ref: "#/components/responses/NotFound"}
        default: {$ref: "#/components/responses/Error"}
  /v3/clusters/{cluster_id}/transactions/{transactional_id}:
    parameters:
      - $ref: "#/components/parameters/cluster_id"
      - $ref: "#/components/parameters/transaction"
      - $ref: "#/components/parameters/transaction_in_query"
    get:
      operationId: getTransaction
      tags: [transactions]
      summary: Describe a transactional ID
      responses:
        "200":
          description: the ID and its transaction
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Transaction"
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        default: {$ref: "#/components/responses/Error"}
  /v3/clusters/{cluster_id}/transactions/{transactional_id}:end:
    parameters:
      - $ref: "#/components/parameters/cluster_id"
      - $ref: "#/components/parameters/transaction"
      - $ref: "#/components/parameters/transaction_in_query"
    post:
      operationId: endTransaction
      tags: [transactions]
      summary: Commit or abort the open transaction (Kafka's EndTxn)
      description: |
        When the response arrives, the decision is durable and final. It is safe to retry the request. An abort after a
        commit returns INVALID_TXN_STATE. A commit after an abort returns PRODUCER_FENCED, including when the
        transaction was aborted because it timed out.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/TransactionEnd"
      responses:
        "200":
          description: |
            The transaction was committed or aborted. The response has the producer ID and epoch for the next
            transaction, whose sequence numbers start at 0.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/EndedTransaction"
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "409": {$ref: "#/components/responses/Conflict"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "415": {$ref: "#/components/responses/UnsupportedMediaType"}
        default: {$ref: "#/components/responses/Error"}
  /v3/clusters/{cluster_id}/consumer-groups:
    parameters:
      - $ref: "#/components/parameters/cluster_id"
    get:
      operationId: listConsumerGroups
      tags: [consumer groups]
      summary: List consumer groups
      responses:
        "200":
          description: the groups, sorted by name
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/ConsumerGroupList"
        "401": {$ref: "#/components/responses/Unauthorized"}
        "404": {$ref: "#/components/responses/NotFound"}
        default: {$ref: "#/components/responses/Error"}
  /v3/clusters/{cluster_id}/consumer-groups/{consumer_group_id}:
    parameters:
      - $ref: "#/components/parameters/cluster_id"
      - $ref: "#/components/parameters/consumer_group_id"
    get:
      operationId: getConsumerGroup
      tags: [consumer groups]
      summary: Describe a consumer group
      responses:
        "200":
          description: the group
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/ConsumerGroup"
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        default: {$ref: "#/components/responses/Error"}
    delete:
      operationId: deleteConsumerGroup
      tags: [consumer groups]
      summary: Delete a consumer group that has no members, and its offsets
      responses:
        "204":
          description: the group is deleted
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        default: {$ref: "#/components/responses/Error"}
  /v3/clusters/{cluster_id}/consumer-groups/{consumer_group_id}/consumers:
    parameters:
      - $ref: "#/components/parameters/cluster_id"
      - $ref: "#/components/parameters/consumer_group_id"
    get:
      operationId: listConsumers
      tags: [consumer groups]
      summary: List the members of a group with their partitions
      responses:
        "200":
          description: the members
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/ConsumerList"
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        default: {$ref: "#/components/responses/Error"}
  /v3/clusters/{cluster_id}/consumer-groups/{consumer_group_id}/consumers/{consumer_id}:
    parameters:
      - $ref: "#/components/parameters/cluster_id"
      - $ref: "#/components/parameters/consumer_group_id"
      - name: consumer_id
        in: path
        required: true
        schema: {type: string}
    get:
      operationId: getConsumer
      tags: [consumer groups]
      summary: Describe a member of a group
      responses:
        "200":
          description: the member
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/GroupMember"
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        default: {$ref: "#/components/responses/Error"}
  /v3/clusters/{cluster_id}/consumer-groups/{consumer_group_id}/lags:
    parameters:
      - $ref: "#/components/parameters/cluster_id"
      - $ref: "#/components/parameters/consumer_group_id"
    get:
      operationId: listConsumerLags
      tags: [consumer groups]
      summary: List a consumer group's lag in each partition
      responses:
        "200":
          description: the partitions with committed offsets
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/ConsumerLagList"
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        default: {$ref: "#/components/responses/Error"}
  /v3/clusters/{cluster_id}/consumer-groups/{consumer_group_id}/lags/{topic_name}/partitions/{partition_id}:
    parameters:
      - $ref: "#/components/parameters/cluster_id"
      - $ref: "#/components/parameters/consumer_group_id"
      - $ref: "#/components/parameters/topic_name"
      - $ref: "#/components/parameters/partition_id"
    get:
      operationId: getConsumerLag
      tags: [consumer groups]
      summary: Get a consumer group's lag in one partition
      responses:
        "200":
          description: the lag
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/ConsumerLag"
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        default: {$ref: "#/components/responses/Error"}
  /v3/clusters/{cluster_id}/consumer-groups/{consumer_group_id}/lag-summary:
    parameters:
      - $ref: "#/components/parameters/cluster_id"
      - $ref: "#/components/parameters/consumer_group_id"
    get:
      operationId: getConsumerGroupLagSummary
      tags: [consumer groups]
      summary: Get a summary of a consumer group's lag
      responses:
        "200":
          description: the maximum lag and the total lag
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/ConsumerGroupLagSummary"
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        default: {$ref: "#/components/responses/Error"}
  /v3/clusters/{cluster_id}/consumer-groups/{consumer_group_id}/backlog:
    parameters:
      - $ref: "#/components/parameters/cluster_id"
      - $ref: "#/components/parameters/consumer_group_id"
    get:
      operationId: getConsumerGroupBacklog
      tags: [consumer groups]
      summary: Get a consumer group's lag, including partitions without a committed offset
      responses:
        "200":
          description: all partitions of the topics in which the group has a committed offset or an assignment
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/ConsumerBacklog"
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        default: {$ref: "#/components/responses/Error"}
  /v3/clusters/{cluster_id}/consumer-groups/{consumer_group_id}/offsets:reset:
    parameters:
      - $ref: "#/components/parameters/cluster_id"
      - $ref: "#/components/parameters/consumer_group_id"
    post:
      operationId: resetConsumerGroupOffsets
      tags: [consumer groups]
      summary: Reset a consumer group's offsets to a time or an offset
      description: |
        With a timestamp, the group resumes at the first record at or after that time, either in all partitions of the
        topic or in one partition. With an offset, it resumes at that offset in one partition. With `partitions`, it
        resumes at the offset given in each entry. The group must have no members.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/OffsetReset"
      responses:
        "200":
          description: the new offsets
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/ConsumerGroupOffsetList"
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "409": {$ref: "#/components/responses/Conflict"}
        default: {$ref: "#/components/responses/Error"}
  /v3/clusters/{cluster_id}/topics/{topic_name}/consumer-groups:
    parameters:
      - $ref: "#/components/parameters/cluster_id"
      - $ref: "#/components/parameters/topic_name"
    get:
      operationId: listTopicConsumerGroups
      tags: [consumer groups]
      summary: List the groups that have committed an offset in a topic
      responses:
        "200":
          description: the groups with their `lag`, sorted by name
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/ConsumerGroupList"
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        default: {$ref: "#/components/responses/Error"}
  /v3/clusters/{cluster_id}/rights:
    parameters:
      - $ref: "#/components/parameters/cluster_id"
    get:
      operationId: getRights
      tags: [server]
      summary: Get the caller's permissions
      parameters:
        - name: topic_name
          in: query
          description: also list the permissions for this topic, which does not have to exist
          schema: {type: string}
        - name: group_id
          in: query
          description: also list the permissions for this group, which does not have to exist
          schema: {type: string}
      responses:
        "200":
          description: the caller's permissions; on a server without authentication, the caller has all of them
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Rights"
        "401": {$ref: "#/components/responses/Unauthorized"}
        "404": {$ref: "#/components/responses/NotFound"}
        default: {$ref: "#/components/responses/Error"}
  /v3/clusters/{cluster_id}/servers:
    parameters:
      - $ref: "#/components/parameters/cluster_id"
    get:
      operationId: listServers
      tags: [server]
      summary: List the live servers
      responses:
        "200":
          description: the servers, sorted by ID
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/ServerList"
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        default: {$ref: "#/components/responses/Error"}
  /v3/clusters/{cluster_id}/subscriptions:
    parameters:
      - $ref: "#/components/parameters/cluster_id"
    get:
      operationId: listSubscriptionNames
      tags: [server]
      summary: List the subscriptions of all topics
      responses:
        "200":
          description: their names, sorted by topic
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/SubscriptionNameList"
        "401": {$ref: "#/components/responses/Unauthorized"}
        "404": {$ref: "#/components/responses/NotFound"}
        default: {$ref: "#/components/responses/Error"}
  /v3/clusters/{cluster_id}/cost:
    parameters:
      - $ref: "#/components/parameters/cluster_id"
    get:
      operationId: getCost
      tags: [server]
      summary: Get the cost of all servers, the recommended capacity, and the clients that cause early flushes
      description: |
        Calculates the cost of the servers' DynamoDB and S3 requests at AWS's on-demand list prices, in US dollars. The
        requests of Lambda functions are not included. The figures from other servers can be up to three minutes old.
      responses:
        "200":
          description: the bill
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Cost"
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        default: {$ref: "#/components/responses/Error"}
  /v3/clusters/{cluster_id}/users:
    parameters:
      - $ref: "#/components/parameters/cluster_id"
    get:
      operationId: listUsers
      tags: [users and ACLs]
      summary: List the users
      responses:
        "200":
          description: the users, sorted by name
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/UserList"
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        default: {$ref: "#/components/responses/Error"}
  /v3/clusters/{cluster_id}/users/{user_name}:
    parameters:
      - $ref: "#/components/parameters/cluster_id"
      - name: user_name
        in: path
        required: true
        schema: {type: string}
    put:
      operationId: putUser
      tags: [users and ACLs]
      summary: Add a user, or change a user's password
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/NewPassword"
      responses:
        "204":
          description: the password is stored
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        default: {$ref: "#/components/responses/Error"}
    delete:
      operationId: deleteUser
      tags: [users and ACLs]
      summary: Remove a user and the user's ACLs
      responses:
        "204":
          description: the user is removed
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        default: {$ref: "#/components/responses/Error"}
  /v3/clusters/{cluster_id}/acls:
    parameters:
      - $ref: "#/components/parameters/cluster_id"
    get:
      operationId: listAcls
      tags: [users and ACLs]
      summary: List all ACLs
      responses:
        "200":
          description: the ACLs, sorted by principal
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/AclList"
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        default: {$ref: "#/components/responses/Error"}
  /v3/clusters/{cluster_id}/acls:batch:
    parameters:
      - $ref: "#/components/parameters/cluster_id"
    post:
      operationId: createAcls
      tags: [users and ACLs]
      summary: Add ACLs
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/AclBatch"
      responses:
        "204":
          description: all of the ACLs were stored
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        default: {$ref: "#/components/responses/Error"}
  /v3/clusters/{cluster_id}/acls:delete:
    parameters:
      - $ref: "#/components/parameters/cluster_id"
    post:
      operationId: deleteAcls
      tags: [users and ACLs]
      summary: Remove exactly these ACLs
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/AclBatch"
      responses:
        "204":
          description: none of the ACLs exists any longer
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        default: {$ref: "#/components/responses/Error"}
  /v3/clusters/{cluster_id}/quotas:
    parameters:
      - $ref: "#/components/parameters/cluster_id"
    get:
      operationId: listQuotas
      tags: [server]
      summary: List the quotas, and the clients that this server has throttled
      responses:
        "200":
          description: the quotas, sorted by user and client ID
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/QuotaList"
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        default: {$ref: "#/components/responses/Error"}
  /v3/clusters/{cluster_id}/quotas:alter:
    parameters:
      - $ref: "#/components/parameters/cluster_id"
    post:
      operationId: alterQuotas
      tags: [server]
      summary: Set or remove the quotas for a user, a client ID, or a combination of both
      description: |
        The body must contain at least one name and one rate. A null rate removes that quota, and an omitted rate is
        left unchanged.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/QuotaChange"
      responses:
        "204":
          description: the change was stored and is in effect on this server
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        default: {$ref: "#/components/responses/Error"}
  /subjects:
    get:
      operationId: listSubjects
      tags: [schemas]
      summary: List the subjects
      parameters:
        - $ref: "#/components/parameters/subjectPrefix"
        - $ref: "#/components/parameters/deleted"
        - $ref: "#/components/parameters/deletedOnly"
        - $ref: "#/components/parameters/registry_offset"
        - $ref: "#/components/parameters/registry_limit"
      responses:
        "200":
          description: the subject names, sorted
          content:
            application/json:
              schema: {type: array, items: {type: string}}
        "401": {$ref: "#/components/responses/Unauthorized"}
        default: {$ref: "#/components/responses/RegistryError"}
  /subjects/{subject}:
    parameters:
      - $ref: "#/components/parameters/subject"
    post:
      operationId: findSchemaInSubject
      tags: [schemas]
      summary: Look up a schema under a subject
      parameters:
        - $ref: "#/components/parameters/deleted"
        - $ref: "#/components/parameters/registry_format"
        - $ref: "#/components/parameters/normalize"
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/NewSchema"}
      responses:
        "200":
          description: |
            The matching version. If no version has exactly this schema, the lookup ignores the additions that code
            generators make.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/SubjectVersion"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        default: {$ref: "#/components/responses/RegistryError"}
    delete:
      operationId: deleteSubject
      tags: [schemas]
      summary: Delete all versions of a subject
      parameters:
        - $ref: "#/components/parameters/permanent"
      responses:
        "200":
          description: the deleted version numbers
          content:
            application/json:
              schema: {type: array, items: {type: integer}}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        default: {$ref: "#/components/responses/RegistryError"}
  /subjects/{subject}/versions:
    parameters:
      - $ref: "#/components/parameters/subject"
    get:
      operationId: listSubjectVersions
      tags: [schemas]
      summary: List the versions of a subject
      parameters:
        - $ref: "#/components/parameters/deleted"
        - $ref: "#/components/parameters/deletedOnly"
        - $ref: "#/components/parameters/registry_offset"
        - $ref: "#/components/parameters/registry_limit"
      responses:
        "200":
          description: the version numbers
          content:
            application/json:
              schema: {type: array, items: {type: integer}}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        default: {$ref: "#/components/responses/RegistryError"}
    post:
      operationId: registerSchema
      tags: [schemas]
      summary: Register a schema
      parameters:
        - $ref: "#/components/parameters/normalize"
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/NewSchema"}
      responses:
        "200":
          description: the new version, or the existing version that already has this schema
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Registration"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        default: {$ref: "#/components/responses/RegistryError"}
  /subjects/{subject}/metadata:
    parameters:
      - $ref: "#/components/parameters/subject"
    get:
      operationId: findVersionByMetadata
      tags: [schemas]
      summary: Find the newest version whose metadata has these properties
      parameters:
        - {name: key, in: query, description: repeat this parameter for each property, schema: {type: array, items: {type: string}}}
        - {name: value, in: query, description: one for each key, schema: {type: array, items: {type: string}}}
        - $ref: "#/components/parameters/deleted"
        - $ref: "#/components/parameters/registry_format"
      responses:
        "200":
          description: the version
          content:
            application/json:
              schema: {$ref: "#/components/schemas/SubjectVersion"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        default: {$ref: "#/components/responses/RegistryError"}
  /subjects/{subject}/versions/{version}:
    parameters:
      - $ref: "#/components/parameters/subject"
      - $ref: "#/components/parameters/version"
    get:
      operationId: getSubjectVersion
      tags: [schemas]
      summary: Get a version
      parameters:
        - $ref: "#/components/parameters/deleted"
        - $ref: "#/components/parameters/registry_format"
      responses:
        "200":
          description: the version
          content:
            application/json:
              schema: {$ref: "#/components/schemas/SubjectVersion"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        default: {$ref: "#/components/responses/RegistryError"}
    delete:
      operationId: deleteSubjectVersion
      tags: [schemas]
      summary: Delete a version
      parameters:
        - $ref: "#/components/parameters/permanent"
      responses:
        "200":
          description: the deleted version number
          content:
            application/json:
              schema: {type: integer}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        default: {$ref: "#/components/responses/RegistryError"}
  /subjects/{subject}/versions/{version}/schema:
    parameters:
      - $ref: "#/components/parameters/subject"
      - $ref: "#/components/parameters/version"
    get:
      operationId: getSubjectVersionText
      tags: [schemas]
      summary: Get only the schema text of a version
      parameters:
        - $ref: "#/components/parameters/deleted"
        - $ref: "#/components/parameters/registry_format"
      responses:
        "200": {$ref: "#/components/responses/SchemaText"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        default: {$ref: "#/components/responses/RegistryError"}
  /subjects/{subject}/versions/{version}/referencedby:
    parameters:
      - $ref: "#/components/parameters/subject"
      - $ref: "#/components/parameters/version"
    get:
      operationId: listReferrers
      tags: [schemas]
      summary: List the schemas that reference a version
      parameters:
        - $ref: "#/components/parameters/deleted"
        - $ref: "#/components/parameters/registry_offset"
        - $ref: "#/components/parameters/registry_limit"
      responses:
        "200":
          description: the schema IDs
          content:
            application/json:
              schema: {type: array, items: {type: integer}}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        default: {$ref: "#/components/responses/RegistryError"}
  /compatibility/subjects/{subject}/versions:
    parameters:
      - $ref: "#/components/parameters/subject"
    post:
      operationId: checkCompatibility
      tags: [schemas]
      summary: Check a schema's compatibility without registering it
      parameters:
        - $ref: "#/components/parameters/verbose"
        - $ref: "#/components/parameters/normalize"
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/NewSchema"}
      responses:
        "200":
          description: the result of the check
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Compatibility"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        default: {$ref: "#/components/responses/RegistryError"}
  /compatibility/subjects/{subject}/versions/{version}:
    parameters:
      - $ref: "#/components/parameters/subject"
      - $ref: "#/components/parameters/version"
    post:
      operationId: checkCompatibilityWithVersion
      tags: [schemas]
      summary: Check a schema's compatibility with one version
      parameters:
        - $ref: "#/components/parameters/verbose"
        - $ref: "#/components/parameters/normalize"
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/NewSchema"}
      responses:
        "200":
          description: the result of the check
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Compatibility"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        default: {$ref: "#/components/responses/RegistryError"}
  /schemas:
    get:
      operationId: listSchemas
      tags: [schemas]
      summary: List the versions of all subjects
      parameters:
        - $ref: "#/components/parameters/subjectPrefix"
        - $ref: "#/components/parameters/deleted"
        - $ref: "#/components/parameters/latestOnly"
        - $ref: "#/components/parameters/registry_format"
        - $ref: "#/components/parameters/registry_offset"
        - $ref: "#/components/parameters/registry_limit"
      responses:
        "200":
          description: the versions
          content:
            application/json:
              schema: {type: array, items: {$ref: "#/components/schemas/SubjectVersion"}}
        "401": {$ref: "#/components/responses/Unauthorized"}
        default: {$ref: "#/components/responses/RegistryError"}
  /schemas/types:
    get:
      operationId: listSchemaTypes
      tags: [schemas]
      summary: List the supported schema types
      responses:
        "200":
          description: AVRO, JSON and PROTOBUF
          content:
            application/json:
              schema: {type: array, items: {type: string}}
        "401": {$ref: "#/components/responses/Unauthorized"}
        default: {$ref: "#/components/responses/RegistryError"}
  /schemas/ids/{id}:
    parameters:
      - $ref: "#/components/parameters/schema_id"
    get:
      operationId: getSchema
      tags: [schemas]
      summary: Get a schema by its ID
      parameters:
        - $ref: "#/components/parameters/registry_format"
        - $ref: "#/components/parameters/subject_of_id"
      responses:
        "200":
          description: the schema, even after a permanent delete
          content:
            application/json:
              schema: {$ref: "#/components/schemas/RegisteredSchema"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        default: {$ref: "#/components/responses/RegistryError"}
  /schemas/ids/{id}/schema:
    parameters:
      - $ref: "#/components/parameters/schema_id"
    get:
      operationId: getSchemaText
      tags: [schemas]
      summary: Get only the text of a schema
      parameters:
        - $ref: "#/components/parameters/registry_format"
        - $ref: "#/components/parameters/subject_of_id"
      responses:
        "200": {$ref: "#/components/responses/SchemaText"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        default: {$ref: "#/components/responses/RegistryError"}
  /schemas/ids/{id}/subjects:
    parameters:
      - $ref: "#/components/parameters/schema_id"
    get:
      operationId: listSubjectsOfSchema
      tags: [schemas]
      summary: List the subjects that use a schema
      parameters:
        - $ref: "#/components/parameters/deleted"
        - $ref: "#/components/parameters/registry_offset"
        - $ref: "#/components/parameters/registry_limit"
      responses:
        "200":
          description: the subject names
          content:
            application/json:
              schema: {type: array, items: {type: string}}
        "401": {$ref: "#/components/responses/Unauthorized"}
        default: {$ref: "#/components/responses/RegistryError"}
  /schemas/ids/{id}/versions:
    parameters:
      - $ref: "#/components/parameters/schema_id"
    get:
      operationId: listVersionsOfSchema
      tags: [schemas]
      summary: List the subject versions that use a schema
      parameters:
        - $ref: "#/components/parameters/deleted"
        - $ref: "#/components/parameters/registry_offset"
        - $ref: "#/components/parameters/registry_limit"
      responses:
        "200":
          description: the versions
          content:
            application/json:
              schema: {type: array, items: {$ref: "#/components/schemas/VersionName"}}
        "401": {$ref: "#/components/responses/Unauthorized"}
        default: {$ref: "#/components/responses/RegistryError"}
  /schemas/guids/{guid}:
    parameters:
      - $ref: "#/components/parameters/guid"
    get:
      operationId: getSchemaByGuid
      tags: [schemas]
      summary: Get a schema by its GUID
      parameters:
        - $ref: "#/components/parameters/registry_format"
      responses:
        "200":
          description: the schema
          content:
            application/json:
              schema: {$ref: "#/components/schemas/RegisteredSchema"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        default: {$ref: "#/components/responses/RegistryError"}
  /schemas/guids/{guid}/ids:
    parameters:
      - $ref: "#/components/parameters/guid"
    get:
      operationId: listIdsOfGuid
      tags: [schemas]
      summary: Get the ID of a schema by its GUID
      responses:
        "200":
          description: one entry, for the default context
          content:
            application/json:
              schema:
                type: array
                items: {$ref: "#/components/schemas/ContextAndId"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        default: {$ref: "#/components/responses/RegistryError"}
  /v1/metadata/id:
    get:
      operationId: getRegistryId
      tags: [schemas]
      summary: Get the IDs of the cluster and its registry
      responses:
        "200":
          description: the cluster's ID is `scope.clusters.kafka-cluster`
          content:
            application/json:
              schema: {$ref: "#/components/schemas/RegistryId"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        default: {$ref: "#/components/responses/RegistryError"}
  /config:
    get:
      operationId: getRegistryConfig
      tags: [schemas]
      summary: Get the config of the registry
      responses:
        "200":
          description: the config
          content:
            application/json:
              schema: {$ref: "#/components/schemas/RegistryConfig"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        default: {$ref: "#/components/responses/RegistryError"}
    put:
      operationId: updateRegistryConfig
      tags: [schemas]
      summary: Change the config of the registry
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/RegistryConfigChange"}
      responses:
        "200":
          description: the config that was set
          content:
            application/json:
              schema: {$ref: "#/components/schemas/RegistryConfigChange"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        default: {$ref: "#/components/responses/RegistryError"}
    delete:
      operationId: resetRegistryConfig
      tags: [schemas]
      summary: Remove the config of the registry
      responses:
        "200":
          description: the previous config
          content:
            application/json:
              schema: {$ref: "#/components/schemas/RegistryConfig"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        default: {$ref: "#/components/responses/RegistryError"}
  /config/{subject}:
    parameters:
      - $ref: "#/components/parameters/subject"
    get:
      operationId: getSubjectConfig
      tags: [schemas]
      summary: Get the config of a subject
      parameters:
        - $ref: "#/components/parameters/defaultToGlobal"
      responses:
        "200":
          description: the config
          content:
            application/json:
              schema: {$ref: "#/components/schemas/RegistryConfig"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        default: {$ref: "#/components/responses/RegistryError"}
    put:
      operationId: updateSubjectConfig
      tags: [schemas]
      summary: Change the config of a subject
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/RegistryConfigChange"}
      responses:
        "200":
          description: the config that was set
          content:
            application/json:
              schema: {$ref: "#/components/schemas/RegistryConfigChange"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        default: {$ref: "#/components/responses/RegistryError"}
    delete:
      operationId: resetSubjectConfig
      tags: [schemas]
      summary: Remove the config of a subject
      responses:
        "200":
          description: the previous config
          content:
            application/json:
              schema: {$ref: "#/components/schemas/RegistryConfig"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        default: {$ref: "#/components/responses/RegistryError"}
  /mode:
    get:
      operationId: getRegistryMode
      tags: [schemas]
      summary: Get the mode of the registry
      responses:
        "200":
          description: the mode
          content:
            application/json:
              schema: {$ref: "#/components/schemas/RegistryMode"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        default: {$ref: "#/components/responses/RegistryError"}
    put:
      operationId: updateRegistryMode
      tags: [schemas]
      summary: Change the mode of the registry
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/RegistryMode"}
      responses:
        "200":
          description: the mode that was set
          content:
            application/json:
              schema: {$ref: "#/components/schemas/RegistryMode"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        default: {$ref: "#/components/responses/RegistryError"}
    delete:
      operationId: resetRegistryMode
      tags: [schemas]
      summary: Remove the mode of the registry
      responses:
        "200":
          description: the previous mode
          content:
            application/json:
              schema: {$ref: "#/components/schemas/RegistryMode"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        default: {$ref: "#/components/responses/RegistryError"}
  /mode/{subject}:
    parameters:
      - $ref: "#/components/parameters/subject"
    get:
      operationId: getSubjectMode
      tags: [schemas]
      summary: Get the mode of a subject
      parameters:
        - $ref: "#/components/parameters/defaultToGlobal"
      responses:
        "200":
          description: the mode
          content:
            application/json:
              schema: {$ref: "#/components/schemas/RegistryMode"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        default: {$ref: "#/components/responses/RegistryError"}
    put:
      operationId: updateSubjectMode
      tags: [schemas]
      summary: Change the mode of a subject
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/RegistryMode"}
      responses:
        "200":
          description: the mode that was set
          content:
            application/json:
              schema: {$ref: "#/components/schemas/RegistryMode"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        default: {$ref: "#/components/responses/RegistryError"}
    delete:
      operationId: resetSubjectMode
      tags: [schemas]
      summary: Remove the mode of a subject
      responses:
        "200":
          description: the previous mode
          content:
            application/json:
              schema: {$ref: "#/components/schemas/RegistryMode"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        default: {$ref: "#/components/responses/RegistryError"}
  /iceberg/v1/config:
    get:
      operationId: getCatalogConfig
      tags: [Iceberg catalog]
      summary: Get the settings and the endpoints of the catalog
      responses:
        "200":
          description: the config
          content:
            application/json:
              schema: {type: object, required: [defaults, overrides, endpoints]}
        "401": {$ref: "#/components/responses/Unauthorized"}
        default: {$ref: "#/components/responses/CatalogError"}
  /iceberg/v1/namespaces:
    get:
      operationId: listCatalogNamespaces
      tags: [Iceberg catalog]
      summary: List the namespaces
      parameters:
        - {name: parent, in: query, schema: {type: string}}
      responses:
        "200":
          description: only `tidemark`, which has no children
          content:
            application/json:
              schema: {type: object, required: [namespaces]}
        "401": {$ref: "#/components/responses/Unauthorized"}
        default: {$ref: "#/components/responses/CatalogError"}
  /iceberg/v1/namespaces/{namespace}:
    parameters:
      - {name: namespace, in: path, required: true, description: always `tidemark`, schema: {type: string}}
    get:
      operationId: getCatalogNamespace
      tags: [Iceberg catalog]
      summary: Get a namespace
      responses:
        "200":
          description: the namespace
          content:
            application/json:
              schema: {type: object, required: [namespace]}
        "401": {$ref: "#/components/responses/Unauthorized"}
        default: {$ref: "#/components/responses/CatalogError"}
  /iceberg/v1/namespaces/{namespace}/tables:
    parameters:
      - {name: namespace, in: path, required: true, description: always `tidemark`, schema: {type: string}}
    get:
      operationId: listCatalogTables
      tags: [Iceberg catalog]
      summary: List the tables of the topics that the user may describe
      responses:
        "200":
          description: all tables, on one page
          content:
            application/json:
              schema: {type: object, required: [identifiers]}
        "401": {$ref: "#/components/responses/Unauthorized"}
        default: {$ref: "#/components/responses/CatalogError"}
  /iceberg/v1/namespaces/{namespace}/tables/{table}:
    parameters:
      - {name: namespace, in: path, required: true, description: always `tidemark`, schema: {type: string}}
      - {name: table, in: path, required: true, schema: {type: string}}
    get:
      operationId: loadCatalogTable
      tags: [Iceberg catalog]
      summary: Load a table (requires READ on its topic)
      responses:
        "200":
          description: the table metadata that the last run reported
          content:
            application/json:
              schema: {type: object, required: [metadata-location, metadata]}
        "403": {$ref: "#/components/responses/Forbidden"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        default: {$ref: "#/components/responses/CatalogError"}
  /contexts:
    get:
      operationId: listContexts
      tags: [schemas]
      summary: List the contexts
      responses:
        "200":
          description: only the default context, "."
          content:
            application/json:
              schema: {type: array, items: {type: string}}
        "401": {$ref: "#/components/responses/Unauthorized"}
        default: {$ref: "#/components/responses/RegistryError"}
  /associations/{resource}:
    parameters:
      - $ref: "#/components/parameters/resource"
    get:
      operationId: listAssociations
      tags: [schemas]
      summary: List associations
      responses:
        "200":
          description: Always an empty list. Clients send this request before they choose a subject.
          content:
            application/json:
              schema: {type: array, items: {type: object}}
        "401": {$ref: "#/components/responses/Unauthorized"}
        default: {$ref: "#/components/responses/RegistryError"}
components:
  securitySchemes:
    password:
      type: http
      scheme: basic
      description: a user of a server started with `--tls-cert`
    token:
      type: http
      scheme: bearer
      bearerFormat: JWT
      description: a token from the server's `--oidc-issuer`; the user name is `jwt:SUBJECT`
  parameters:
    search:
      name: search
      in: query
      description: |
        Returns only records that contain this string, which can have up to 128 KiB. A key or value with a schema is
        searched as its decoded JSON, regardless of the requested formats. In JSON, the string is found however it is
        escaped. Bytes that are not UTF-8 can also be found with `base64:` followed by the beginning of their base64
        encoding. A response ends after 128 MiB have been searched. If the string contains an unencoded `+`, both the
        version with spaces and the version with plus signs match. `%2B` matches only a plus sign.
      schema: {type: string}
    regex:
      name: regex
      in: query
      description: |
        Works like `search`, but takes a regular expression in RE2 syntax. The expression can have up to 1,000
        characters after all repetitions are expanded. `^` and `$` match at the start and end of each line. An unencoded
        `+` is a space.
      schema: {type: string}
      example: error|fatal
    exclude:
      name: exclude
      in: query
      description: |
        Excludes the records in which `search` would find this string, or any string in a JSON array of up to 20
        strings. An unencoded `+` is a space.
      schema: {type: string}
    fields:
      name: fields
      in: query
      description: |
        Adds `fields` to each record. The parameter lists up to 200 field names, written as in `where`, either separated
        by commas or as a JSON array. `*` selects the first 200 leaf fields of the value, the key and the headers, as
        far as they fit into 100,000 characters. An array counts as a leaf, and the objects in it also have leaves. The
        parameter may change between pages.
      schema: {type: string}
      example: status,user.id
    parse:
      name: parse
      in: query
      description: |
        The format for extracting fields from a value that is not JSON, or a JSON array of up to 10 formats to try in
        order. A format is `lambda`, `logfmt`, `access`, `json`, `none` or a pattern. The default is
        `["lambda","logfmt","access"]`. An unencoded `+` is a space. The parameter may change between pages. See
        `docs/reference/reading.md#log-lines`.
      schema: {type: string}
      example: <_> job <name> took <ms> ms
    range_contains:
      name: contains
      in: query
      description: |
        Returns only records whose stored key or value contains the UTF-8 bytes of this string. A `+` is interpreted as
        in `search`.
      schema: {type: string}
    range_ignore_case:
      name: ignore_case
      in: query
      description: |
        If `true`, `search`, `regex`, `exclude` and `contains` are case-insensitive. `contains` is then limited to 1,000
        bytes.
      schema: {type: boolean, default: false}
    range_key:
      name: key
      in: query
      description: |
        Returns only records with this key, which can have up to 16 KiB. Give the key as text, as JSON if it has a
        schema, or as `base64:` followed by its encoded bytes. A JSON string needs no quotes, and matches however it is
        escaped. An empty value means the empty key. An unencoded `+` is a space.
      schema: {type: string}
    range_exact_key:
      name: exact_key
      in: query
      description: |
        Returns only records whose stored key is exactly these bytes, which are base64-encoded and can be up to 16 KiB.
        An empty value means the empty key.
      schema: {type: string}
    where:
      name: where
      in: query
      description: |
        Returns only records that meet these conditions, in the syntax of the CLI's `read --where`. An unencoded `+` is
        a space. With a JSON array of such strings, a record must meet all of them.
      schema: {type: string, maxLength: 4096}
      example: city=Oslo and sum>100
    where_ignore_case:
      name: where_ignore_case
      in: query
      description: Whether `=` in `where` is case-insensitive. It cannot be combined with `!=` or with `key=`.
      schema: {type: boolean, default: false}
    range_filters:
      name: filters
      in: query
      description: |
        Returns only records that match one of these patterns, which are given as JSON in the syntax of a subscription's
        `filters`. In a read, a pattern for JSON matches only JSON, or a line in one of the `parse` formats. An
        unencoded `+` is a space.

        The `compare` operator, as in `{"compare":[">",10]}`, is available only in reads. It takes one or two pairs of
        an operator (`=`, `!=`, `<`, `<=`, `>` or `>=`) and a value. A string is treated as the number, boolean or ISO
        8601 time that it represents. An empty string is treated as `null`, which matches only `["=",null]`. A string
        that is not a time can be compared only with `=` and `!=`, and the same applies to `{"glob":"/api/*"}` and
        `{"glob-ignore-case":"/api/*"}`. A date, a month or a year stands for that whole period.
      schema: {type: string}
      example: '[{"value":{"city":["Oslo"]}}]'
    decimal_mark:
      name: decimal_mark
      in: query
      description: |
        The decimal separator in the strings that `compare` parses as numbers. The other character is then the thousands
        separator. Without this parameter, `1,200.00` is parsed as a number, but the request fails with
        DECIMAL_MARK_NEEDED if a record's match depends on how a string such as `1,200` or `800,50` is parsed. The
        parameter does not affect JSON numbers, the numbers in the patterns, or `numeric`.
      schema: {type: string, enum: [point, comma]}
    search_in:
      name: search_in
      in: query
      schema:
        $ref: "#/components/schemas/SearchScope"
    include_authorized_operations:
      name: include_authorized_operations
      in: query
      description: If `true`, the response lists the operations that the caller may perform on a topic.
      schema: {type: boolean, default: false}
    group_id:
      name: group_id
      in: path
      required: true
      description: The group ID, of up to 255 bytes. On Lambda, use only the characters that are valid in a topic name.
      schema: {type: string}
    consumer_group_id:
      name: consumer_group_id
      in: path
      required: true
      schema: {type: string}
    cluster_id:
      name: cluster_id
      in: path
      required: true
      schema: {type: string}
    topic_name:
      name: topic_name
      in: path
      required: true
      schema: {type: string}
    partition_id:
      name: partition_id
      in: path
      required: true
      schema: {type: integer, format: int32}
    subscription_name:
      name: subscription_name
      in: path
      required: true
      description: 1 to 64 letters, digits, `_` or `-`
      schema: {type: string}
    isolation_level:
      name: isolation_level
      in: query
      description: |
        Determines which records the reader can see. The default is `read_committed`, except for offset lookups and raw
        batches, where it is `read_uncommitted`. If the parameter is omitted, a page token continues with the isolation
        level of its first page.
      schema:
        $ref: "#/components/schemas/IsolationLevel"
    split_bytes:
      name: split_bytes
      in: query
      description: |
        Requests a *plan* instead of records or further counts. The plan divides the rest of the read after
        `page_token`, or the whole range if there is no token, into `splits` that can be read in parallel. A split
        covers at most this many stored bytes, or a single block. A plan has at most `limit` splits, and never more than
        2,000. Its `next_page_token` covers the remainder. A plan is always returned as JSON.
      schema: {type: integer, format: int64, minimum: 1}
    range_from:
      name: from
      in: query
      description: the start of the time range (inclusive)
      schema:
        $ref: "#/components/schemas/TimestampText"
    range_to:
      name: to
      in: query
      description: the end of the time range (exclusive), in the same format as `from`
      schema:
        $ref: "#/components/schemas/TimestampText"
    range_partition:
      name: partition
      in: query
      description: read only these partitions, such as `0,2,5`
      schema: {type: string}
    range_end_offsets:
      name: end_offsets
      in: query
      description: |
        Leaves out the records at and above these offsets, which are given as `PARTITION:OFFSET`, such as `0:120,1:87`.
        Reads, stats and histograms with the same value agree, even while producers write. A partition that is not
        listed is read to its end. Cannot be combined with `follow`.
      schema: {type: string}
    idempotency_key:
      name: Idempotency-Key
      in: header
      description: |
        Makes the request safe to retry. Choose a new key, such as a UUID, for each request, and send the same key when
        you retry it. For 24 hours, a request with the same key for the same topic appends nothing, and returns the
        original offsets with `repeated: true`. A record whose key, value or headers differ from the stored record also
        gets a `warning`, and is not stored. A request with a different number of records is rejected.

        Each partition tracks idempotency keys separately. If only some partitions were written, the retry writes the
        others. If partitions have been added to the topic in the meantime, a retried record may go to a different
        partition and be written twice.

        An idempotency key cannot be combined with a producer ID. On a server with authentication, keys are scoped to
        the user, so retry a request as the same user, and not through API Gateway.
      schema: {type: string, minLength: 1, maxLength: 255}
    producer_id:
      name: Tidemark-Producer-Id
      in: header
      description: |
        The producer ID of an idempotent request, sent together with the epoch and the base sequence. Alternatively, use
        the `producer_id` field in the body. As in Kafka, -1 means no producer ID. IDs from 4611686018427387904 (2^62)
        upwards are reserved for idempotency keys.
      schema: {type: integer, format: int64, minimum: -1}
    producer_epoch:
      name: Tidemark-Producer-Epoch
      in: header
      description: 0 or more if there is a producer ID
      schema: {type: integer, minimum: -1, maximum: 32767}
    base_sequence:
      name: Tidemark-Base-Sequence
      in: header
      description: the sequence number of the first record; 0 or more if there is a producer ID
      schema: {type: integer, format: int32, minimum: -1}
    transactional_id:
      name: Tidemark-Transactional-Id
      in: header
      description: the transactional ID of a transactional request
      schema: {type: string}
    transaction:
      name: transactional_id
      in: path
      required: true
      description: |
        The percent-encoded transactional ID, or `-` if the ID is in the query string. API Gateway decodes paths several
        times, so an ID that contains `/`, `?` or `%` must be passed in the query string.
      schema: {type: string, minLength: 1, maxLength: 512}
    transaction_in_query:
      name: transactional_id
      in: query
      description: The transactional ID, if the path has `-` instead. Any ID can be passed this way.
      schema: {type: string, minLength: 1, maxLength: 512}
    subject:
      name: subject
      in: path
      required: true
      description: The subject name, of up to 500 bytes. It may contain slashes, whether encoded or not.
      schema: {type: string}
    version:
      name: version
      in: path
      required: true
      description: a number, or `latest`
      schema: {type: string}
    schema_id:
      name: id
      in: path
      required: true
      schema: {type: integer}
    guid:
      name: guid
      in: path
      required: true
      schema: {type: string}
    resource:
      name: resource
      in: path
      required: true
      description: any path
      schema: {type: string}
    deleted:
      name: deleted
      in: query
      description: include soft-deleted entries
      schema: {type: boolean}
    deletedOnly:
      name: deletedOnly
      in: query
      description: list only soft-deleted entries
      schema: {type: boolean}
    latestOnly:
      name: latestOnly
      in: query
      description: list only the latest version of each subject
      schema: {type: boolean}
    subjectPrefix:
      name: subjectPrefix
      in: query
      description: list only subjects that begin with this prefix
      schema: {type: string}
    permanent:
      name: permanent
      in: query
      description: permanently delete what has already been soft-deleted
      schema: {type: boolean}
    verbose:
      name: verbose
      in: query
      description: include the compatibility messages
      schema: {type: boolean}
    defaultToGlobal:
      name: defaultToGlobal
      in: query
      description: return the registry's global setting if the subject has none
      schema: {type: boolean}
    normalize:
      name: normalize
      in: query
      description: |
        If `true`, map entry types that a Protobuf schema spells out are folded into `map<K, V>`, and are not counted as
        messages. Nothing else changes.
      schema: {type: string}
    subject_of_id:
      name: subject
      in: query
      description: |
        A subject in another context is rejected, because the ID refers to a different schema there. Any other subject
        has no effect.
      schema: {type: string}
    registry_format:
      name: format
      in: query
      description: with `serialized`, a Protobuf schema is returned as its base64-encoded descriptor
      schema: {type: string}
    registry_offset:
      name: offset
      in: query
      description: the number of entries to skip
      schema: {type: integer}
    registry_limit:
      name: limit
      in: query
      description: the maximum number of entries to return
      schema: {type: integer}
  responses:
    SchemaText:
      description: the schema itself. It is JSON for Avro and JSON Schema, and text for Protobuf.
      content:
        application/json:
          schema: {}
        text/plain;charset=UTF-8:
          schema: {type: string}
    CatalogError:
      description: an error. Iceberg's clients read the field `error`, with `message`, `type` and `code`.
      content:
        application/json:
          schema: {type: object, required: [error_code, message]}
    RegistryError:
      description: |
        The first three digits of `error_code` are the HTTP status. After status 503 with `Retry-After`, retry the
        request.

        | code | meaning |
        |---|---|
        | 40401, 40402, 40403 | subject, version or schema not found, respectively |
        | 40404, 40406 | the subject or the version is already soft-deleted, respectively |
        | 40405, 40407 | the subject or the version is not soft-deleted yet, respectively |
        | 40408, 40409 | the subject has no config or no mode of its own, respectively |
        | 409 | the schema is incompatible |
        | 42201, 42202, 42203, 42204, 42208 | invalid schema, version, compatibility level, mode or subject, respectively |
        | 42205 | the mode forbids the operation, or an imported ID or version is already in use |
        | 42206 | another version references this one |
        | 42209 | a limit is exceeded; see `docs/reference/limits.md` |
        | 42210 | the request has a rule set |
        | 50300 | the store failed; retry the request |
      content:
        application/json:
          schema:
            type: object
            required: [error_code, message]
            properties:
              error_code: {type: integer}
              message: {type: string}
    BadRequest:
      description: the request does not match this API description, or Kafka's rules reject it
      content:
        application/json:
          schema:
            $ref: "#/components/schemas/Problem"
    Unauthorized:
      description: the server requires authentication, and the password or token is missing or invalid (40101)
      headers:
        WWW-Authenticate:
          schema: {type: string}
      content:
        application/json:
          schema:
            $ref: "#/components/schemas/Problem"
    Forbidden:
      description: |
        the caller lacks the permission that the message names (40301), or the request came from a web page of another
        origin
      content:
        application/json:
          schema:
            $ref: "#/components/schemas/Problem"
    NotFound:
      description: |
        the cluster (40401), partition (40402), topic (40403, also for its partitions), config (40400), transactional id
        (40405), subscription or queue (40406) or table (40407) does not exist
      content:
        application/json:
          schema:
            $ref: "#/components/schemas/Problem"
    Conflict:
      description: the producer's epoch, sequence number or transaction state does not allow the operation
      content:
        application/json:
          schema:
            $ref: "#/components/schemas/Problem"
    RecordsRefused:
      description: |
        an error for the whole request, or the delivery reports of a request that did not store all of its records
      content:
        application/json:
          schema:
            anyOf:
              - $ref: "#/components/schemas/Problem"
              - $ref: "#/components/schemas/RecordReport"
    OtlpError:
      description: an error, as a `google.rpc.Status` in the media type of the request
      content:
        application/x-protobuf:
          schema: {type: string, format: binary}
        application/json:
          schema:
            $ref: "#/components/schemas/OtlpStatus"
    EntriesRefused:
      description: |
        an error for the whole request, or the delivery reports of a request that stored no records or must be retried
      content:
        application/json:
          schema:
            anyOf:
              - $ref: "#/components/schemas/Problem"
              - $ref: "#/components/schemas/EntryReports"
    ConditionRefused:
      description: nothing was stored because of the condition; the operation's description lists the error codes
      content:
        application/json:
          schema:
            $ref: "#/components/schemas/Problem"
    TooLarge:
      description: the body, a batch or a record exceeds the limit that the message states
      content:
        application/json:
          schema:
            $ref: "#/components/schemas/Problem"
    UnsupportedMediaType:
      description: the content type or encoding of the body is not supported
      content:
        application/json:
          schema:
            $ref: "#/components/schemas/Problem"
    Unprocessable:
      description: records do not have the requested format
      content:
        application/json:
          schema:
            $ref: "#/components/schemas/Problem"
    Error:
      description: |
        Status 406 means that none of the accepted media types is available. Status 500 means an unexpected error or
        corrupt data. After status 503 with `Retry-After`, retry the request. Status 504 means that it is unknown
        whether a batch was stored.
      content:
        application/json:
          schema:
            $ref: "#/components/schemas/Problem"
  schemas:
    SchemaType:
      type: string
      enum: [AVRO, JSON, PROTOBUF]
    NewSchema:
      type: object
      required: [schema]
      properties:
        schema: {type: string, description: "The schema as text, or a base64-encoded Protobuf descriptor. The default type is AVRO."}
        schemaType: {$ref: "#/components/schemas/SchemaType"}
        references: {type: array, items: {$ref: "#/components/schemas/SchemaReference"}}
        metadata: {type: object}
        id: {type: integer, description: Only for a registration in IMPORT mode.}
        version: {type: integer, description: "Only with `id`. The default is the next version."}
        guid: {type: string, description: "Only with `id`. By default, it is computed in the same way as in Confluent's registry."}
    CompatibilityLevel:
      type: string
      enum: [NONE, BACKWARD, BACKWARD_TRANSITIVE, FORWARD, FORWARD_TRANSITIVE, FULL, FULL_TRANSITIVE]
    CompatibilityPolicy:
      type: string
      enum: [STRICT, LENIENT]
    QuotaChange:
      description: Changes the quota of a user, of a client id, or of both. A null rate is removed, and an absent one is kept.
      type: object
      additionalProperties: false
      properties:
        user_name: {type: [string, "null"], description: An empty string stands for the default of all users.}
        client_id: {type: [string, "null"], description: An empty string stands for the default of all client ids.}
        producer_byte_rate: {type: [integer, "null"], format: int64, minimum: 1, description: Bytes written per second.}
        consumer_byte_rate: {type: [integer, "null"], format: int64, minimum: 1, description: Bytes read per second.}
    GroupMember:
      description: The same as `Consumer`. It has its own name because generated Java clients cannot return a type named Consumer.
      allOf:
        - $ref: "#/components/schemas/Consumer"
        - type: object
          properties:
            kind: {type: string}
    Offset:
      type: integer
      format: int64
      minimum: 0
    TimestampText:
      description: |
        Epoch milliseconds, a date (meaning its start in UTC), or an RFC 3339 time with any offset, not before 1970. The
        seconds are optional, and the offset can also be written as `+0200` or `+02`. A number from 1000000000 to
        99999999999 is rejected, because it looks like epoch seconds. So is a number that looks like microseconds,
        nanoseconds or a date such as 20260520.
      type: string
      pattern: "^([0-9]{1,19}|[0-9]{4}-[0-9]{2}-[0-9]{2}([Tt ][0-9]{2}:[0-9]{2}(:[0-9]{2}(\\.[0-9]{1,30})?)? ?([Zz]|[+-][0-9]{2}(:?[0-9]{2})?))?)$"
    Warning:
      description: |
        Present if the request succeeded, but probably did not do what was intended. For example, a header's `value` is
        valid base64 but looks like a word, or a record is already older than the topic's `retention.ms`.
      type: string
    PartitionId:
      type: integer
      format: int32
    PayloadType:
      description: |
        * `BINARY`: a base64 string.
        * `STRING`: a string; the bytes are UTF-8.
        * `JSON`: any JSON value; the bytes are its JSON text.
        * `AVRO`, `JSONSCHEMA`, `PROTOBUF`: any JSON value, which is encoded with a schema. A read never returns these.
      enum: [BINARY, STRING, JSON, AVRO, JSONSCHEMA, PROTOBUF]
    EncodedType:
      description: The data is given as JSON, and stored in the format of its schema, prefixed with the schema id.
      enum: [AVRO, JSONSCHEMA, PROTOBUF]
    KafkaError:
      description: Kafka's name for the error, or NONE.
      type: string
      pattern: "^[A-Z_]+$"
    ErrorName:
      description: |
        Distinguishes errors that share an `error_code`. Names never change, but later releases can add new ones.

        | name | meaning |
        |---|---|
        | UNKNOWN_FIELD | the body contains a `field` that this release does not know |
        | UNKNOWN_TIME_ZONE | the `zone` is neither an offset nor a time zone that this release knows |
        | TOO_MANY_RECORDS | send the same records in smaller requests |
        | TOO_LARGE | a single record or a Kafka record batch is too large |
        | IDEMPOTENCY_KEY_REUSED | the key was already used for a different number of records or, with `content_differs`, for different content |
        | AMBIGUOUS_ARRAY | `stats` would aggregate over several elements of an array that a condition or a group also names |
        | IDEMPOTENCY_KEY_HAS_RECORDS | the request is invalid, but records have already been stored with its key, and they may be the same ones |
        | PARTITION_DAMAGED | a stored batch is damaged, or its object is missing; `tidemark audit --deep` identifies it |
        | PAGE_TOKEN_REFUSED | the `page_token` is corrupt, belongs to another topic or query, or points beyond the end of a restored log; restart without it |
        | INVALID_CONDITION | `where` cannot be parsed, or is ambiguous; the message explains how to fix it |
        | DECIMAL_MARK_NEEDED | the string in `value`, from the record's field `field`, means a different number depending on the decimal mark; send `decimal_mark` |
        | CONSENT_NEEDED | the change can delete data or move keys; `needs` lists the confirmations that are missing from `allow` |
        | COMPACTED_TOPIC_HAS_RECORDS | a compacted topic cannot get more partitions while it has records |
      type: string
    Delivery:
      description: A record that is delivered to a worker. If it is too large for a response as text, its key and value are BINARY.
      type: object
      required: [partition_id, offset, timestamp, timestamp_type, headers, key, value, delivery_count, lock]
      properties:
        partition_id:
          $ref: "#/components/schemas/PartitionId"
        offset:
          $ref: "#/components/schemas/Offset"
        timestamp: {type: integer, format: int64}
        timestamp_type:
          enum: [CreateTime, LogAppendTime]
        headers:
          type: array
          items:
            $ref: "#/components/schemas/Header"
        key:
          $ref: "#/components/schemas/Payload"
        value:
          $ref: "#/components/schemas/Payload"
        decoded_key:
          $ref: "#/components/schemas/Decoded"
        decoded_value:
          $ref: "#/components/schemas/Decoded"
        too_large:
          description: |
            True if the record is too large for a response, and otherwise absent. The record is then returned without its
            key, value and headers. A Kafka client can read it.
          type: boolean
        delivery_count: {type: integer, minimum: 1}
        lock:
          description: The lock with which to acknowledge this record. The records in one response can have different locks.
          type: string
      additionalProperties: false
    Payload:
      description: |
        A key or a value. For a type with a schema, specify at most one of `schema`, `schema_id` and `schema_version`. By
        default, the latest version of the subject is used. As in Confluent's REST Proxy, `type` can be omitted if there
        is `data` and a schema is found for it. Data that does not match its schema fails the whole request with status
        400. A missing, invalid or incompatible schema fails it with the registry's error code.
      type: object
      required: [type]
      properties:
        type:
          $ref: "#/components/schemas/PayloadType"
        data:
          description: Null or absent for a record without a key, or for a tombstone.
        subject:
          description: The default is `<topic>-key` or `<topic>-value`. On AWS Lambda, only these two can be used with `schema`.
          type: [string, "null"]
        schema:
          description: The text of a schema without references, which is registered under the subject.
          type: [string, "null"]
        schema_id: {type: [integer, "null"], minimum: 1}
        schema_version: {type: [integer, "null"], minimum: 1}
      allOf:
        - if:
            properties:
              type: {enum: [BINARY, STRING]}
          then:
            properties:
              data:
                type: [string, "null"]
      additionalProperties: false
    Decoded:
      description: |
        A key or value that refers to a schema in the registry. It has either `data` or `error`. The stored bytes are
        still returned in `key` and `value`.
      type: object
      required: [type, schema_id]
      properties:
        type:
          $ref: "#/components/schemas/EncodedType"
        schema_id: {type: integer}
        data:
          description: Any JSON value.
        error:
          description: Where in the data decoding has failed, and why.
          type: string
      additionalProperties: false

    Header:
      type: object
      required: [name]
      properties:
        name: {type: string}
        value:
          description: A base64 string, with padding.
          type: [string, "null"]
        text:
          description: |
            The value as a string. A write can specify it instead of `value`. A read returns it if the value is valid UTF-8,
            unless that would make the record too large for a response.
          type: [string, "null"]
      additionalProperties: false
    RecordFields:
      type: object
      properties:
        partition_id:
          description: |
            The record's partition. If it is absent, Kafka's default partitioner selects one from the murmur2 hash of the
            key. All records of a request that have no key go to the same partition.
          type: [integer, "null"]
          format: int32
        headers:
          type: [array, "null"]
          maxItems: 1000
          items:
            $ref: "#/components/schemas/Header"
        key:
          anyOf:
            - $ref: "#/components/schemas/Payload"
            - type: "null"
        value:
          anyOf:
            - $ref: "#/components/schemas/Payload"
            - type: "null"
        timestamp:
          description: The default is the current time.
          anyOf:
            - type: integer
              format: int64
              minimum: 0
            - $ref: "#/components/schemas/TimestampText"
            - type: "null"
    ProducerFields:
      type: object
      properties:
        producer_id: {type: [integer, "null"], format: int64, minimum: -1}
        producer_epoch: {type: [integer, "null"], minimum: -1, maximum: 32767}
        base_sequence: {type: [integer, "null"], format: int32, minimum: -1}
        transactional_id: {type: [string, "null"]}
    ProduceRecord:
      type: object
      allOf:
        - $ref: "#/components/schemas/RecordFields"
        - $ref: "#/components/schemas/ProducerFields"
      unevaluatedProperties: false
    ProduceEntries:
      type: object
      required: [entries]
      allOf:
        - $ref: "#/components/schemas/ProducerFields"
      properties:
        entries:
          type: array
          minItems: 1
          maxItems: 1000
          items:
            type: object
            required: [id]
            allOf:
              - $ref: "#/components/schemas/RecordFields"
            properties:
              id:
                description: Must be unique within the request.
                type: string
                minLength: 1
                maxLength: 80
            unevaluatedProperties: false
        condition:
          $ref: "#/components/schemas/WriteCondition"
      unevaluatedProperties: false
    WriteCondition:
      description: |
        The entries are stored only if their partition has no record at or after a given offset. Transaction markers and
        aborted records are ignored. Specify either `end_offsets` or `end_offset`. A condition cannot be combined with a
        producer id or a transaction.

        The entries' partition is selected as usual. If the topic has several partitions, each entry needs a key or a
        `partition_id`. After partitions have been added to the topic, a key alone is sufficient only if `end_offsets`
        lists one partition or all of them.
      type: object
      required: [scope]
      properties:
        scope:
          description: |
            With `key`, only records with the key of one of the entries count. Stored bytes are compared, so each entry
            needs a key without a schema.
          type: string
          enum: [key, partition]
        end_offsets:
          description: As returned by a read. The list must include the entries' partition.
          type: array
          minItems: 1
          maxItems: 1000
          items:
            $ref: "#/components/schemas/EndOffset"
        end_offset: {type: integer, format: int64, minimum: 0, description: The offset for whichever partition the entries go to.}
        topic_id: {type: string, format: uuid, description: Rejects the write if the topic has been deleted and created again.}
      additionalProperties: false
    PayloadReport:
      type: object
      required: [type, size]
      properties:
        type:
          $ref: "#/components/schemas/PayloadType"
        schema_id: {type: integer}
        subject:
          description: Absent if the schema was selected only by `schema_id`. The same applies to `schema_version`.
          type: string
        schema_version: {type: integer}
        size:
          description: The size in bytes.
          type: integer
          minimum: 0
      additionalProperties: false
    StoredRecord:
      type: object
      required: [cluster_id, topic_name, partition_id, offset, timestamp]
      properties:
        warning:
          $ref: "#/components/schemas/Warning"
        cluster_id: {type: string}
        topic_name: {type: string}
        partition_id:
          $ref: "#/components/schemas/PartitionId"
        offset:
          $ref: "#/components/schemas/Offset"
        timestamp:
          description: The stored timestamp.
          type: integer
          format: int64
          minimum: 0
        key:
          $ref: "#/components/schemas/PayloadReport"
        value:
          $ref: "#/components/schemas/PayloadReport"
        repeated:
          $ref: "#/components/schemas/Repeated"
    Repeated:
      description: |
        Present and true if an earlier request with the same idempotency key or sequence number stored a record at this
        offset. In that case, this request has not stored the record again.
      type: boolean
    ContentDiffers:
      description: |
        Present and true, with error 42200, if a repeated record differs from the stored one. The report then contains the
        position of the stored record. It is absent if retention or compaction has removed that record. In a conditional
        write, all entries have it if any of them differs.
      type: boolean
    RecordReport:
      description: Where a record was stored, or why it was not.
      type: object
      required: [error_code]
      properties:
        warning:
          $ref: "#/components/schemas/Warning"
        error_code:
          description: 200 if the record was stored. Otherwise five digits, as in other errors.
          type: integer
        cluster_id: {type: string}
        topic_name: {type: string}
        partition_id:
          $ref: "#/components/schemas/PartitionId"
        offset:
          $ref: "#/components/schemas/Offset"
        timestamp:
          description: The stored timestamp.
          type: integer
          format: int64
          minimum: 0
        key:
          $ref: "#/components/schemas/PayloadReport"
        value:
          $ref: "#/components/schemas/PayloadReport"
        message: {type: string}
        kafka_error:
          $ref: "#/components/schemas/KafkaError"
        kafka_error_code: {type: integer}
        error_name: {$ref: "#/components/schemas/ErrorName"}
        repeated:
          $ref: "#/components/schemas/Repeated"
        content_differs:
          $ref: "#/components/schemas/ContentDiffers"
        record_count:
          description: Only for JSON lines. The number of stored records. If it is 0, there is no partition or offset.
          type: integer
        last_offset:
          description: Only for JSON lines. The offset of the last record. Records of other requests can lie between the batches of this one.
          type: integer
          format: int64
        runs:
          description: |
            Only for a binary body, instead of a partition and an offset. The records for one partition fill the runs of
            that partition in request order.
          type: array
          items:
            $ref: "#/components/schemas/StoredRun"
        partition_ids:
          description: Only with `runs` in several partitions. The partition of each record, in request order.
          type: array
          items:
            $ref: "#/components/schemas/PartitionId"
      if:
        properties:
          error_code: {const: 200}
      then:
        if:
          properties:
            record_count: {minimum: 1}
            runs: {maxItems: 0}
        then:
          required: [cluster_id, topic_name, partition_id, offset, timestamp]
      else:
        required: [message]
      additionalProperties: false
    OtlpResponse:
      type: object
      properties:
        partialSuccess:
          type: object
          required: [rejectedLogRecords, errorMessage]
          properties:
            rejectedLogRecords:
              description: A number in a string, which is how OTLP encodes 64-bit integers.
              type: string
            errorMessage: {type: string}
          additionalProperties: false
      additionalProperties: false
    OtlpStatus:
      type: object
      required: [code, message]
      properties:
        code:
          description: The gRPC status code.
          type: integer
        message: {type: string}
      additionalProperties: false
    EntryReports:
      type: object
      required: [successes, failures]
      properties:
        successes:
          type: array
          items:
            type: object
            required: [id]
            allOf:
              - $ref: "#/components/schemas/StoredRecord"
            properties:
              id: {type: string}
            unevaluatedProperties: false
        failures:
          type: array
          items:
            type: object
            required: [id, error_code, message, kafka_error, kafka_error_code]
            properties:
              id: {type: string}
              error_code: {type: integer}
              message: {type: string}
              kafka_error:
                $ref: "#/components/schemas/KafkaError"
              kafka_error_code: {type: integer}
              error_name: {$ref: "#/components/schemas/ErrorName"}
              record_errors: {type: array}
              warning:
                $ref: "#/components/schemas/Warning"
              content_differs:
                $ref: "#/components/schemas/ContentDiffers"
              repeated:
                $ref: "#/components/schemas/Repeated"
              cluster_id: {type: string}
              topic_name: {type: string}
              partition_id:
                $ref: "#/components/schemas/PartitionId"
              offset:
                $ref: "#/components/schemas/Offset"
              timestamp: {type: integer, format: int64}
              key:
                $ref: "#/components/schemas/PayloadReport"
              value:
                $ref: "#/components/schemas/PayloadReport"
            additionalProperties: false
      additionalProperties: false
    FetchedRecord:
      type: object
      required: [partition_id, offset, timestamp, timestamp_type, headers, key, value]
      properties:
        partition_id:
          $ref: "#/components/schemas/PartitionId"
        offset:
          $ref: "#/components/schemas/Offset"
        timestamp: {type: integer, format: int64}
        timestamp_type:
          enum: [CreateTime, LogAppendTime]
        headers:
          type: array
          items:
            $ref: "#/components/schemas/Header"
        key:
          $ref: "#/components/schemas/Payload"
        value:
          $ref: "#/components/schemas/Payload"
        decoded_key:
          $ref: "#/components/schemas/Decoded"
        fields:
          $ref: "#/components/schemas/SelectedFields"
        decoded_value:
          $ref: "#/components/schemas/Decoded"
      additionalProperties: false
    RangeOrder:
      description: |
        The records of each partition are returned in offset order, or in reverse offset order with `newest`.
        * `time`: continue with the partition whose next record is the oldest.
        * `partition`: read one partition after another. This reads less data, and is best for exports.
        * `newest`: read each partition backward from its end, and continue with the one whose next record is the newest.
      enum: [time, partition, newest]
      default: time
    SearchScope:
      description: |
        Where `search` looks. `all`: in key and value, decoded if they have a schema, and in the names and values of
        headers. It also finds `"id": 5` in `"id":5`. `stored`: only in the stored key and value. `auto`: as `all` in a
        record with a schema, and as `stored` in any other.
      type: string
      enum: [all, auto, stored]
      default: all
    RangeQuery:
      description: The query parameters of `GET …/records`, as JSON.
      type: object
      properties:
        from:
          $ref: "#/components/schemas/RangeTime"
        to:
          $ref: "#/components/schemas/RangeTime"
        partition:
          description: A string such as `0,2,5`, a single number, or an array of numbers.
        end_offsets: {type: [string, "null"]}
        isolation_level:
          $ref: "#/components/schemas/IsolationLevel"
        contains: {type: [string, "null"]}
        search: {type: [string, "null"]}
        regex: {type: [string, "null"]}
        fields: {type: [string, array, "null"], items: {type: string}}
        exclude: {type: [string, array, "null"], items: {type: string}}
        search_in:
          $ref: "#/components/schemas/SearchScope"
        ignore_case: {type: [boolean, "null"]}
        order:
          $ref: "#/components/schemas/RangeOrder"
        follow: {type: [boolean, "null"]}
        limit: {type: [integer, "null"], format: int32, minimum: 1}
        max_bytes: {type: [integer, "null"], format: int32, minimum: 1}
        split_bytes: {type: [integer, "null"], format: int64, minimum: 1}
        page_token: {type: [string, "null"]}
        key_format:
          $ref: "#/components/schemas/Format"
        value_format:
          $ref: "#/components/schemas/Format"
        key: {type: [string, "null"]}
        exact_key: {type: [string, "null"]}
        where: {type: [string, array, "null"], items: {type: string}}
        where_ignore_case: {type: [boolean, "null"]}
        filters:
          description: An array of up to 10 patterns, or that array as a JSON string.
        decimal_mark: {type: [string, "null"], enum: [point, comma, null]}
        parse: {type: [string, array, "null"], items: {type: string}}
        max_wait_ms: {type: [integer, "null"], format: int32, minimum: 0, maximum: 20000}
        stats:
          anyOf:
            - $ref: "#/components/schemas/StatsQuery"
            - type: [string, "null"]
      additionalProperties: false
    StatsQuery:
      description: |
        Aggregates the selected records. Fields are named as in `where`. A page ends when its rows could exceed `max_bytes` or 5.7 MB.
        The response is JSON, and `order` has no effect. `follow` and `max_wait_ms` are rejected, as is `limit` except in a plan.
      type: object
      required: [results]
      properties:
        by:
          anyOf:
            - $ref: "#/components/schemas/BucketWidth"
            - {type: "null", enum: [null]}
        zone: {type: [string, "null"], description: "The time zone for `by`, and for a `from` or `to` without an offset, such as `Europe/Oslo` or `-05:00`. The default is UTC."}
        group_by:
          type: [array, "null"]
          maxItems: 10
          items:
            $ref: "#/components/schemas/StatsField"
        results:
          description: At most ten of each kind. If the list is empty, the rows contain only counts.
          type: array
          items:
            $ref: "#/components/schemas/StatsResult"
        digits:
          description: Rounds each number in a `tally` to this many significant digits, with ties to even.
          type: [integer, "null"]
          format: int32
          minimum: 1
          maximum: 17
      additionalProperties: false
    BucketWidth:
      anyOf:
        - {type: string, enum: [minute, hour, day, week, month, year]}
        - description: At least one second and less than a day, such as `10s`, `5m` or `1h30m`. `1d` and `1w` mean `day` and `week`.
          type: string
          pattern: "^([0-9]+(ms|[smhdw]))+$"
    StatsField: {type: string, minLength: 1, maxLength: 200, description: A field path with at most 20 dots.}
    StatsResult:
      description: One kind of result, with its field. `StatsRow` describes the kinds.
      type: object
      minProperties: 1
      maxProperties: 1
      properties:
        numbers: {$ref: "#/components/schemas/StatsField"}
        sum: {$ref: "#/components/schemas/StatsField"}
        min: {$ref: "#/components/schemas/StatsField"}
        max: {$ref: "#/components/schemas/StatsField"}
        last: {$ref: "#/components/schemas/StatsField"}
        tally: {$ref: "#/components/schemas/StatsField"}
        distinct: {$ref: "#/components/schemas/StatsField"}
      additionalProperties: false
    StatsRow:
      description: |
        One page's partial result for a group, with these elements in this order:

        1. Only with `by`: the start of the time bucket, or null for records without a timestamp.
        2. The group's value for each field in `group_by`, or null if the field is missing or null.
        3. The number of records.
        4. A cell for each of `results`.

        Merge the rows with the same time and group values from all pages and splits, in any order. Numbers from records are exact
        decimals in strings, each with only one spelling.

        | kind | cell | merge |
        |---|---|---|
        | `numbers` | how many numbers the field has | add |
        | `sum`, `min`, `max` | a decimal, or null without a number | add, or keep the extreme |
        | `last` | `[timestamp, partition, offset, value]`. The value is JSON in a string, and `"null"` if the record lacks it | keep the greatest timestamp, then partition, then offset |
        | `tally` | each number and how often it occurs, in any order, such as `["9",2,"13",1]` | add the counts of equal numbers |
        | `distinct` | the distinct values of the field as `group_by` would return them, without null | take the union |

        An average is `sum` divided by `numbers`. The percentile p of a tally with n numbers is the number at the rank ceil(p × n / 100), counted from 1.
      type: array
      items:
        type: [integer, string, array, "null"]
        items: {type: [integer, string]}
    RangeTime:
      anyOf:
        - type: integer
          format: int64
          minimum: 0
        - $ref: "#/components/schemas/TimestampText"
        - {type: string, pattern: "^[0-9]{4}-[0-9]{2}-[0-9]{2}[Tt ][0-9:.]+$", description: Only if `stats` or the histogram has a `zone`.}
        - type: "null"
    SelectedFields:
      description: |
        Only with the parameter `fields`: the JSON of each field as a string, so that no digit is lost. A missing field
        is left out, and several values become an array. `key`, a whole `value` and a header are JSON strings. It is null
        if the record is too large, or if no field was found and the value is neither JSON nor in a format of `parse`.
        It is absent if the record fits into a response only without it.
      type: [object, "null"]
      additionalProperties: {type: string}
      examples:
        - {status: "500", user: '"ann"'}
    RangeRecord:
      description: A record in a page. If it is too large for a response as text, its key and value are BINARY.
      type: object
      required: [partition_id, offset, timestamp, timestamp_type, headers, key, value]
      properties:
        partition_id:
          $ref: "#/components/schemas/PartitionId"
        offset:
          $ref: "#/components/schemas/Offset"
        timestamp: {type: integer, format: int64}
        timestamp_type:
          enum: [CreateTime, LogAppendTime]
        headers:
          type: array
          items:
            $ref: "#/components/schemas/Header"
        key:
          $ref: "#/components/schemas/Payload"
        value:
          $ref: "#/components/schemas/Payload"
        decoded_key:
          $ref: "#/components/schemas/Decoded"
        fields:
          $ref: "#/components/schemas/SelectedFields"
        decoded_value:
          $ref: "#/components/schemas/Decoded"
        aborted:
          description: True if the record belongs to an aborted transaction, and otherwise absent.
          type: boolean
        too_large:
          description: |
            True if the record is too large for a response or for `filters`, and otherwise absent. The record is then
            returned without its key, value and headers. It has the requested `key`, but may not match the rest of a search.
            A Kafka client can read it.
          type: boolean
      additionalProperties: false
    Erasure:
      type: object
      required: [key]
      properties:
        partition_id:
          $ref: "#/components/schemas/PartitionId"
        table: {type: boolean, description: "Set this to true instead of `partition_id` to erase the rows of the Iceberg table."}
        backups: {type: boolean, description: "Set this to true instead of `partition_id` to erase everything that a restore brings back."}
        origins:
          description: |
            Only with `table`. Erases only the rows whose header `__dlq.errors.topic` names one of these topics. A row without
            that header belongs to the table's own topic, which may have been deleted.
          type: array
          minItems: 1
          maxItems: 1000
          items: {type: string}
        key:
          description: The stored bytes, specified as in a write. For a key with a schema, use the type BINARY.
          allOf:
            - $ref: "#/components/schemas/Payload"
      additionalProperties: false
    ErasureAnswer:
      oneOf:
        - $ref: "#/components/schemas/PartitionErasure"
        - $ref: "#/components/schemas/TableErasure"
        - $ref: "#/components/schemas/BackupErasure"
    TransactionState:
      description: Kafka's name for the state.
      enum: [Empty, Ongoing, PrepareCommit, PrepareAbort, CompleteCommit, CompleteAbort]
    # The rest of this file is generated from the records in the module wire. See CONTRIBUTING.md.
    Acknowledgement:
      description: Reports what a worker has done with records that it has received.
      type: object
      required:
        - lock
        - type
      properties:
        lock:
          type: string
        type:
          description: |-
            RELEASE delivers the records again, and REJECT never does. RENEW extends the whole lock.

            What should happen to the records.
          type: string
          enum:
            - ACCEPT
            - RELEASE
            - REJECT
            - RENEW
        offsets:
          description: "If absent, the acknowledgement applies to all records that the lock still holds."
          type:
            - array
            - "null"
          items:
            type: integer
            format: int64
          maxItems: 500
          minItems: 1
        reason:
          description: "Why the records failed. If this request turns them into dead letters, the first 1,000 characters become their header `__dlq.errors.message`."
          type:
            - string
            - "null"
      additionalProperties: false
    AcknowledgementBatch:
      description: Acknowledges records without receiving new ones.
      type: object
      required:
        - acknowledgements
      properties:
        acknowledgements:
          description: They can refer to at most 20 different locks. A null is rejected like a missing field.
          type:
            - array
            - "null"
          items:
            $ref: "#/components/schemas/Acknowledgement"
          maxItems: 500
        lock_ms:
          description: The duration of renewed locks. The default is the group's `share.record.lock.duration.ms`.
          type:
            - integer
            - "null"
          minimum: 1000
          maximum: 3600000
      additionalProperties: false
    AcknowledgementResult:
      description: |-
        The outcome of one acknowledgement.

        * `APPLIED`: The acknowledgement has taken effect.
        * `FINISHED`: The records had already been finished, by any worker.
        * `LOCK_LOST`: Nothing has changed, because a record was released or delivered to another worker, or the queue was moved.
      type: string
      enum:
        - APPLIED
        - FINISHED
        - LOCK_LOST
    AcknowledgementResults:
      description: The outcomes of a batch of acknowledgements.
      type: object
      required:
        - kind
        - results
      properties:
        kind:
          const: KafkaAcknowledgementResults
        results:
          description: "One for each acknowledgement, in the same order."
          type: array
          items:
            $ref: "#/components/schemas/AcknowledgementResult"
      additionalProperties: false
    AclBatch:
      description: The ACLs to create or delete.
      type: object
      required:
        - data
      properties:
        data:
          type: array
          items:
            $ref: "#/components/schemas/AclRule"
          maxItems: 500
      additionalProperties: false
    AclList:
      description: All ACLs.
      type: object
      required:
        - kind
        - metadata
        - data
      properties:
        kind:
          const: KafkaAclList
        metadata:
          $ref: "#/components/schemas/ListMetadata"
        data:
          type: array
          items:
            $ref: "#/components/schemas/AclRule"
      additionalProperties: false
    AclRule:
      description: "An ACL, with the field names of Confluent's REST API."
      type: object
      required:
        - principal
        - permission
        - operation
        - resource_type
        - resource_name
        - pattern_type
      properties:
        principal:
          description: "`User:NAME`, `User:jwt:SUBJECT`, or `User:*` for all authenticated users."
          type: string
        permission:
          type: string
          enum:
            - ALLOW
            - DENY
        operation:
          description: "One of Kafka's operations, such as READ, DESCRIBE_CONFIGS or ALL."
          type: string
        resource_type:
          description: "One of Kafka's resource types, such as TOPIC, GROUP, TRANSACTIONAL_ID or CLUSTER."
          type: string
        resource_name:
          description: '`*` matches all names. The cluster''s name is `kafka-cluster`.'
          type: string
        pattern_type:
          type: string
          enum:
            - LITERAL
            - PREFIXED
        host:
          description: "The client's IP address. If it is `*` or absent, the ACL applies to all addresses."
          type: string
      additionalProperties: false
    BackupErasure:
      description: The result of an erasure request for backups.
      type: object
      required:
        - backups
      properties:
        backups:
          type: boolean
          const: true
      additionalProperties: false
    Cluster:
      description: "The cluster. Some links lead nowhere: they exist because clients that are generated from Confluent's API require them."
      type: object
      required:
        - kind
        - metadata
        - cluster_id
        - topics
        - consumer_groups
        - acls
        - brokers
        - broker_configs
        - partition_reassignments
      properties:
        kind:
          const: KafkaCluster
        metadata:
          $ref: "#/components/schemas/Metadata"
        cluster_id:
          type: string
        topics:
          $ref: "#/components/schemas/Related"
        consumer_groups:
          $ref: "#/components/schemas/Related"
        acls:
          $ref: "#/components/schemas/Related"
        brokers:
          $ref: "#/components/schemas/Related"
        broker_configs:
          $ref: "#/components/schemas/Related"
        partition_reassignments:
          $ref: "#/components/schemas/Related"
      additionalProperties: false
    ClusterList:
      description: "The list of clusters, which always has exactly one entry."
      type: object
      required:
        - kind
        - metadata
        - data
      properties:
        kind:
          const: KafkaClusterList
        metadata:
          $ref: "#/components/schemas/ListMetadata"
        data:
          type: array
          items:
            $ref: "#/components/schemas/Cluster"
      additionalProperties: false
    Compatibility:
      description: The result of a compatibility check.
      type: object
      required:
        - is_compatible
      properties:
        warning:
          type: string
        is_compatible:
          type: boolean
        messages:
          description: "Present only with `verbose=true`. Each message names the version, the path and the cause."
          type: array
          items:
            type: string
          maxItems: 10
      additionalProperties: false
    ConfigChange:
      description: "Sets a config, or resets it to its default."
      type: object
      required:
        - name
      properties:
        name:
          type: string
        operation:
          description: |-
            The default is SET.

            What to do with the config.
          type:
            - string
            - "null"
          enum:
            - SET
            - DELETE
            - null
        value:
          description: "Required for SET, and not allowed for DELETE."
          type:
            - string
            - "null"
      additionalProperties: false
    ConfigChanges:
      description: Changes several configs of a topic at once.
      type: object
      required:
        - data
      properties:
        data:
          type: array
          items:
            $ref: "#/components/schemas/ConfigChange"
          maxItems: 100
        validate_only:
          description: "If true, the request is validated, but no config is changed."
          type:
            - boolean
            - "null"
        allow:
          description: "The risks that the caller accepts. If this list is present, even if it is empty, a change that can delete data fails with CONSENT_NEEDED unless the list names it. Without the list, no confirmation is required. A topic without records needs none either, unless rows of its Iceberg table would expire. See ` docs/reference/configs.md#changes-that-require-confirmation`."
          type:
            - array
            - "null"
          items:
            $ref: "#/components/schemas/Consent"
          maxItems: 4
      additionalProperties: false
    ConfigSource:
      description: "Whether a value is the default, or has been set on the topic."
      type: string
      enum:
        - DEFAULT_CONFIG
        - DYNAMIC_TOPIC_CONFIG
    ConfigValue:
      description: Sets one config.
      type: object
      required:
        - value
      properties:
        value:
          type: string
      additionalProperties: false
    Consent:
      description: A kind of change that can lose data. A request confirms it by naming it in the list `allow`.
      type: string
      enum:
        - lower_retention
        - other_cleanup_policy
        - more_partitions
        - skip_records
    Consumer:
      description: A member of a consumer group.
      type: object
      required:
        - kind
        - metadata
        - cluster_id
        - consumer_group_id
        - consumer_id
        - instance_id
        - client_id
        - host
        - assignments
      properties:
        kind:
          const: KafkaConsumer
        metadata:
          $ref: "#/components/schemas/Metadata"
        cluster_id:
          type: string
        consumer_group_id:
          type: string
        consumer_id:
          type:
            - string
            - "null"
        instance_id:
          type:
            - string
            - "null"
        client_id:
          type:
            - string
            - "null"
        host:
          type: string
        assignments:
          type: array
          items:
            description: A partition that is assigned to the member.
            type: object
            required:
              - topic_name
              - partition_id
            properties:
              topic_name:
                type: string
              partition_id:
                $ref: "#/components/schemas/PartitionId"
            additionalProperties: false
      additionalProperties: false
    ConsumerBacklog:
      description: "A group's lag in each partition of its topics, including the partitions without a committed offset."
      type: object
      required:
        - kind
        - metadata
        - data
      properties:
        kind:
          const: KafkaConsumerBacklog
        metadata:
          $ref: "#/components/schemas/ListMetadata"
        data:
          type: array
          items:
            description: "A `ConsumerLag`. Without a committed offset, there is no such resource, so `kind` and `metadata` are absent."
            type: object
            required:
              - cluster_id
              - consumer_group_id
              - topic_name
              - partition_id
              - current_offset
              - log_end_offset
              - lag
              - consumer_id
              - instance_id
              - client_id
            properties:
              kind:
                type: string
                const: KafkaConsumerLag
              metadata:
                $ref: "#/components/schemas/Metadata"
              cluster_id:
                type: string
              consumer_group_id:
                type: string
              topic_name:
                type: string
              partition_id:
                $ref: "#/components/schemas/PartitionId"
              current_offset:
                description: Null if no offset has been committed. Every record then counts as lag.
                type:
                  - integer
                  - "null"
                format: int64
              log_end_offset:
                $ref: "#/components/schemas/Offset"
              lag:
                type: integer
                format: int64
                minimum: 0
              consumer_id:
                type:
                  - string
                  - "null"
              instance_id:
                type:
                  - string
                  - "null"
              client_id:
                type:
                  - string
                  - "null"
            additionalProperties: false
      additionalProperties: false
    ConsumerGroup:
      description: A consumer group.
      type: object
      required:
        - kind
        - metadata
        - cluster_id
        - consumer_group_id
        - is_simple
        - partition_assignor
        - state
        - consumer_count
        - authorized_operations
        - consumers
        - lags
        - lag_summary
        - coordinator
      properties:
        kind:
          const: KafkaConsumerGroup
        metadata:
          $ref: "#/components/schemas/Metadata"
        cluster_id:
          type: string
        consumer_group_id:
          type: string
        is_simple:
          description: "True if the group has only committed offsets, and has never had members."
          type: boolean
        partition_assignor:
          type: string
        state:
          type: string
          examples:
            - STABLE
        consumer_count:
          type: integer
        authorized_operations:
          description: The operations that the caller may perform on the group.
          type: array
          items:
            type: string
        consumers:
          $ref: "#/components/schemas/Related"
        lags:
          $ref: "#/components/schemas/Related"
        lag_summary:
          $ref: "#/components/schemas/Related"
        coordinator:
          $ref: "#/components/schemas/Related"
        lag:
          description: "Present only in the list of a topic's groups: the group's lag in that topic."
          type: integer
          format: int64
      additionalProperties: false
    ConsumerGroupLagSummary:
      description: "A group's total lag, and the partition with the largest lag."
      type: object
      required:
        - kind
        - metadata
        - cluster_id
        - consumer_group_id
        - max_lag_topic_name
        - max_lag_partition_id
        - max_lag
        - total_lag
        - max_lag_consumer
        - max_lag_partition
        - max_lag_consumer_id
        - max_lag_instance_id
        - max_lag_client_id
      properties:
        kind:
          const: KafkaConsumerGroupLagSummary
        metadata:
          $ref: "#/components/schemas/Metadata"
        cluster_id:
          type: string
        consumer_group_id:
          type: string
        max_lag_topic_name:
          type:
            - string
            - "null"
        max_lag_partition_id:
          type:
            - integer
            - "null"
        max_lag:
          type: integer
          format: int64
          minimum: 0
        total_lag:
          type: integer
          format: int64
          minimum: 0
        max_lag_consumer:
          description: The member that the partition is assigned to.
          oneOf:
            - $ref: "#/components/schemas/Related"
            - type: "null"
        max_lag_partition:
          oneOf:
            - $ref: "#/components/schemas/Related"
            - type: "null"
        max_lag_consumer_id:
          type:
            - string
            - "null"
        max_lag_instance_id:
          type:
            - string
            - "null"
        max_lag_client_id:
          type:
            - string
            - "null"
      additionalProperties: false
    ConsumerGroupList:
      description: A list of consumer groups.
      type: object
      required:
        - kind
        - metadata
        - data
      properties:
        kind:
          const: KafkaConsumerGroupList
        metadata:
          $ref: "#/components/schemas/ListMetadata"
        data:
          type: array
          items:
            $ref: "#/components/schemas/ConsumerGroup"
      additionalProperties: false
    ConsumerGroupOffsetList:
      description: The effect of an offset reset on each partition.
      type: object
      required:
        - kind
        - metadata
        - data
      properties:
        kind:
          const: KafkaConsumerGroupOffsetList
        metadata:
          $ref: "#/components/schemas/ListMetadata"
        data:
          type: array
          items:
            $ref: "#/components/schemas/Move"
      additionalProperties: false
    ConsumerLag:
      description: "A group's lag in a partition for which it has committed an offset. The three ids identify the member that the partition is assigned to, if there is one."
      type: object
      required:
        - kind
        - metadata
        - cluster_id
        - consumer_group_id
        - topic_name
        - partition_id
        - current_offset
        - log_end_offset
        - lag
        - consumer_id
        - instance_id
        - client_id
      properties:
        kind:
          const: KafkaConsumerLag
        metadata:
          $ref: "#/components/schemas/Metadata"
        cluster_id:
          type: string
        consumer_group_id:
          type: string
        topic_name:
          type: string
        partition_id:
          $ref: "#/components/schemas/PartitionId"
        current_offset:
          $ref: "#/components/schemas/Offset"
        log_end_offset:
          $ref: "#/components/schemas/Offset"
        lag:
          type: integer
          format: int64
          minimum: 0
        consumer_id:
          type:
            - string
            - "null"
        instance_id:
          type:
            - string
            - "null"
        client_id:
          type:
            - string
            - "null"
      additionalProperties: false
    ConsumerLagList:
      description: A group's lag in each partition for which it has committed an offset.
      type: object
      required:
        - kind
        - metadata
        - data
      properties:
        kind:
          const: KafkaConsumerLagList
        metadata:
          $ref: "#/components/schemas/ListMetadata"
        data:
          type: array
          items:
            $ref: "#/components/schemas/ConsumerLag"
      additionalProperties: false
    ConsumerList:
      description: The members of a consumer group.
      type: object
      required:
        - kind
        - metadata
        - data
      properties:
        kind:
          const: KafkaConsumerList
        metadata:
          $ref: "#/components/schemas/ListMetadata"
        data:
          type: array
          items:
            $ref: "#/components/schemas/Consumer"
      additionalProperties: false
    ContextAndId:
      description: The id that a schema has in a context. The registry has only the default context.
      type: object
      required:
        - context
        - id
      properties:
        context:
          type: string
        id:
          type: integer
      additionalProperties: false
    Copies:
      description: The other topics and Iceberg tables that may hold copies of a topic's records.
      type: object
      required:
        - topics_with_table
        - dead_letter_topics
        - hidden_dead_letter_topics
      properties:
        topics_with_table:
          description: "The topics that have an Iceberg table, among this topic and the topics named like those in `dead_letter_topics`. The list can include deleted topics and damaged tables."
          type: array
          items:
            type: string
        dead_letter_topics:
          description: "All topics named `dlq.*` or `TOPIC.SUBSCRIPTION.dead`, and the dead-letter topics of the latter. A dead letter's headers identify its source topic."
          type: array
          items:
            type: string
        hidden_dead_letter_topics:
          description: The number of additional dead-letter topics that the caller is not allowed to see.
          type: integer
          minimum: 0
      additionalProperties: false
    Cost:
      description: What the servers' requests to S3 and DynamoDB cost at list prices.
      type: object
      required:
        - kind
        - metadata
        - is_billed
        - dollars_per_month
        - recent_dollars_per_month
        - causes
        - servers
        - missing_servers
        - capacity
        - ceiling
        - clients
      properties:
        kind:
          const: Cost
        metadata:
          $ref: "#/components/schemas/Metadata"
        is_billed:
          description: False if the data is stored on the server's own machine. The amounts are then not a forecast.
          type: boolean
        dollars_per_month:
          description: "Based on each server's mean rate since it started, or over the last week."
          type: number
        recent_dollars_per_month:
          description: Based on each server's rate in its last full minute.
          type: number
        causes:
          description: "Sorted by cost, with the most expensive first."
          type: array
          items:
            description: One part of the bill.
            type: object
            required:
              - cause
              - description
              - dollars_per_month
              - recent_dollars_per_month
            properties:
              cause:
                description: "A stable name, such as `uploads` or `appends`. Later releases can add names."
                type: string
              description:
                type: string
              dollars_per_month:
                type: number
              recent_dollars_per_month:
                type: number
            additionalProperties: false
        servers:
          type: array
          items:
            description: One server's share of the bill.
            type: object
            required:
              - address
              - seconds
              - dollars_per_month
              - recent_dollars_per_month
            properties:
              address:
                description: The host and port for Kafka clients.
                type: string
              seconds:
                description: The period that the server's mean and peak cover.
                type: integer
                format: int64
              dollars_per_month:
                type: number
              recent_dollars_per_month:
                type: number
              peak_write_units:
                description: Units per second in the busiest minute. Absent during the first minute.
                type: number
              peak_read_units:
                type: number
            additionalProperties: false
        missing_servers:
          description: "The addresses of live servers that have only just started, and are not included."
          type: array
          items:
            type: string
        capacity:
          description: |-
            The recommended provisioned capacity. Null if the data is not billed, or if a server's peak is not known yet.

            A provisioned capacity for the DynamoDB table.
          type:
            - object
            - "null"
          required:
            - peak_write_units
            - peak_read_units
            - write_units
            - read_units
            - on_demand_dollars_per_month
            - fixed_dollars_per_month
            - saved_dollars_per_month
          properties:
            peak_write_units:
              description: The sum of the servers' peaks.
              type: number
            peak_read_units:
              type: number
            write_units:
              type: integer
              format: int64
            read_units:
              type: integer
              format: int64
            on_demand_dollars_per_month:
              description: The DynamoDB table's share of the bill.
              type: number
            fixed_dollars_per_month:
              type: number
            saved_dollars_per_month:
              description: Negative if on-demand capacity is cheaper.
              type: number
          additionalProperties: false
        ceiling:
          description: The effect of a cap on early flushes.
          type: object
          required:
            - saved_dollars_per_month
          properties:
            saved_dollars_per_month:
              description: An estimate of what `--max-early-flushes 0` would save.
              type: number
          additionalProperties: false
        clients:
          description: The Kafka clients with the most requests that did not wait for the commit interval.
          type: array
          items:
            description: A Kafka client that causes early flushes.
            type: object
            required:
              - client_id
              - address
              - cause
              - slowed_by_ceiling
              - requests
              - last_request
            properties:
              client_id:
                description: The beginning of an arbitrary string that the client has chosen. Escape it before you display it.
                type: string
                maxLength: 100
              address:
                type: string
              cause:
                description: "`prompt`, `bulk`, `narrow`, `probe` or `immediate`. Later releases can add names."
                type: string
              slowed_by_ceiling:
                description: "`yes`, `no` or `maybe`. A client with the cause `probe` is slowed down if it waits for its responses."
                type: string
              requests:
                type: integer
                format: int64
              last_request:
                type: string
                format: date-time
            additionalProperties: false
          maxItems: 10
      additionalProperties: false
    Deletion:
      description: Deletes the beginning of partitions.
      type: object
      required:
        - partitions
      properties:
        partitions:
          type: array
          items:
            description: What to delete in one partition.
            type: object
            required:
              - partition_id
              - before_offset
            properties:
              partition_id:
                $ref: "#/components/schemas/PartitionId"
              before_offset:
                description: "The new log start offset, or -1 for the high watermark."
                type: integer
                format: int64
                minimum: -1
            additionalProperties: false
          maxItems: 1000
      additionalProperties: false
    DeletionAnswers:
      description: The result of a deletion for each partition.
      type: object
      required:
        - data
      properties:
        data:
          type: array
          items:
            description: The result for one partition.
            type: object
            required:
              - partition_id
              - low_watermark
              - kafka_error
              - kafka_error_code
            properties:
              partition_id:
                $ref: "#/components/schemas/PartitionId"
              low_watermark:
                description: "The new log start offset, or -1 after an error."
                type: integer
                format: int64
                minimum: -1
              kafka_error:
                $ref: "#/components/schemas/KafkaError"
              kafka_error_code:
                type: integer
              message:
                description: Present only for errors.
                type: string
            additionalProperties: false
      additionalProperties: false
    DeliveryList:
      description: The records that a worker receives from a queue.
      type: object
      required:
        - kind
        - results
        - retry_after_ms
        - data
      properties:
        kind:
          const: KafkaDeliveryList
        results:
          description: "One for each acknowledgement, in the same order."
          type: array
          items:
            $ref: "#/components/schemas/AcknowledgementResult"
        retry_after_ms:
          description: How long the worker should wait before its next request.
          type: integer
          minimum: 0
        full:
          description: True if there are no records only because a partition has reached its limit of locks. Otherwise absent.
          type: boolean
        retry_backoff_unset:
          description: "True if the group has not set `tidemark.retry.backoff.ms`, not even to 0. Otherwise absent."
          type: boolean
        data:
          type: array
          items:
            $ref: "#/components/schemas/Delivery"
      additionalProperties: false
    DeliveryQuery:
      description: "Receives records from a queue, and can acknowledge earlier ones in the same request."
      type: object
      properties:
        acknowledgements:
          description: They can refer to at most 20 different locks.
          type:
            - array
            - "null"
          items:
            $ref: "#/components/schemas/Acknowledgement"
          maxItems: 500
        lock_ms:
          description: The duration of new and renewed locks. The default is the group's `share.record.lock.duration.ms`.
          type:
            - integer
            - "null"
          minimum: 1000
          maximum: 3600000
        limit:
          description: The maximum number of records to receive. The default is 10.
          type:
            - integer
            - "null"
          minimum: 1
          maximum: 500
        max_wait_ms:
          description: "How long to wait if no records are available. The default is 0. On AWS, the wait occupies one concurrent Lambda execution, of which a new account has ten."
          type:
            - integer
            - "null"
          minimum: 0
          maximum: 20000
        key_format:
          $ref: "#/components/schemas/Format"
        value_format:
          $ref: "#/components/schemas/Format"
      additionalProperties: false
    EndOffset:
      description: "The end of a partition, which is the offset after its last record."
      type: object
      required:
        - partition_id
        - offset
      properties:
        partition_id:
          $ref: "#/components/schemas/PartitionId"
        offset:
          $ref: "#/components/schemas/Offset"
      additionalProperties: false
    EndedTransaction:
      description: "The outcome of a transaction, with the producer id and epoch for the next one."
      type: object
      required:
        - state
        - producer_id
        - producer_epoch
      properties:
        state:
          description: PrepareCommit or PrepareAbort if a marker is still missing. Maintenance will write it.
          $ref: "#/components/schemas/TransactionState"
        producer_id:
          type: integer
          format: int64
          minimum: 0
        producer_epoch:
          type: integer
          minimum: 0
          maximum: 32767
      additionalProperties: false
    Format:
      description: |-
        How keys and values are returned.

        * `auto`: JSON objects and arrays are returned as JSON, other text as STRING, and everything else as BINARY.
        * `binary`: Everything is returned as base64, and nothing is decoded with its schema.
        * `string`: Text is returned as STRING, even if it is JSON.
        * `json`: Any valid JSON is returned as JSON.
      type: string
      enum:
        - auto
        - binary
        - string
        - json
      default: auto
    GroupConfigChanges:
      description: Changes several configs of a group at once.
      type: object
      required:
        - data
      properties:
        data:
          type: array
          items:
            $ref: "#/components/schemas/ConfigChange"
          maxItems: 100
        validate_only:
          description: "If true, the request is validated, but no config is changed."
          type:
            - boolean
            - "null"
      additionalProperties: false
    GroupConfigList:
      description: All configs of a group.
      type: object
      required:
        - kind
        - metadata
        - data
      properties:
        kind:
          const: KafkaGroupConfigList
        metadata:
          $ref: "#/components/schemas/ListMetadata"
        data:
          type: array
          items:
            description: One config of a group.
            type: object
            required:
              - name
              - value
              - is_default
            properties:
              name:
                type: string
              value:
                type: string
              is_default:
                type: boolean
            additionalProperties: false
      additionalProperties: false
    HeldBackOffsets:
      description: "A partition that ends early for `read_committed`, because a transaction is open."
      type: object
      required:
        - partition_id
        - offsets
        - may_be_in_range
      properties:
        partition_id:
          $ref: "#/components/schemas/PartitionId"
        offsets:
          description: "The number of offsets that are left out, from the last stable offset to the high watermark."
          type: integer
          format: int64
          minimum: 1
        may_be_in_range:
          description: False if it is certain that none of their records has a timestamp between `from` and `to`. Search conditions are not considered.
          type: boolean
      additionalProperties: false
    Histogram:
      description: "The number of records over time. With `split_bytes`, it is a plan."
      type: object
      required:
        - kind
        - exact
        - data
      properties:
        kind:
          const: KafkaRecordHistogram
        exact:
          description: Whether `at_least` equals `at_most` in all buckets. False in a plan.
          type: boolean
        next_page_token:
          description: Present if another request can continue counting.
          type: string
        max_parallel:
          description: "How many splits a caller should request at once. Present in a plan, and for an unfinished search, unless it has used the key index or has hit a damaged batch."
          type: integer
          minimum: 1
          format: int32
        read_bytes:
          description: "The stored bytes that this request has read. Present with `max_parallel`, except in a plan."
          type: integer
          format: int64
          minimum: 0
        uncompared:
          $ref: "#/components/schemas/Uncompared"
        held_back:
          description: Can be present in the first response.
          type: array
          items:
            $ref: "#/components/schemas/HeldBackOffsets"
        data:
          type: array
          items:
            $ref: "#/components/schemas/HistogramBucket"
        max_parallel_setting:
          description: "Present only in a plan from AWS Lambda: the input of the Terraform module that determines `max_parallel`."
          type: string
        splits:
          description: "Present only in a plan. Add the last response of each split to the `data` and `uncompared` of the last plan, which count only what came before the first plan."
          type: array
          items:
            $ref: "#/components/schemas/Split"
      additionalProperties: false
    HistogramBucket:
      description: "Bounds for the number of records with `from <= timestamp < to`, in epoch milliseconds."
      type: object
      required:
        - from
        - to
        - at_least
        - at_most
      properties:
        from:
          type: integer
          format: int64
        to:
          type: integer
          format: int64
        at_least:
          type: integer
          format: int64
          minimum: 0
        at_most:
          type: integer
          format: int64
          minimum: 0
      additionalProperties: false
    IsolationLevel:
      description: The values of Kafka's consumer config `isolation.level`.
      type: string
      enum:
        - read_uncommitted
        - read_committed
    ListMetadata:
      description: Links to a list and to its next page.
      type: object
      required:
        - self
        - next
      properties:
        self:
          description: The path of the list's URL.
          type: string
        next:
          description: "The path and query of the next page, or null on the last page."
          type:
            - string
            - "null"
      additionalProperties: false
    LostOffsets:
      description: "A range of offsets, from `from_offset` (inclusive) to `to_offset` (exclusive)."
      type: object
      required:
        - partition_id
        - from_offset
        - to_offset
      properties:
        partition_id:
          $ref: "#/components/schemas/PartitionId"
        from_offset:
          $ref: "#/components/schemas/Offset"
        to_offset:
          $ref: "#/components/schemas/Offset"
      additionalProperties: false
    Metadata:
      description: "Identifies a resource, as in Confluent's REST API v3."
      type: object
      required:
        - self
        - resource_name
      properties:
        self:
          description: The path of the resource's URL.
          type: string
        resource_name:
          description: "A unique name, such as `crn:///kafka=tidemark/topic=orders`."
          type: string
      additionalProperties: false
    Move:
      description: The effect of a seek on one partition.
      type: object
      required:
        - topic_name
        - partition_id
        - offset
        - previous_offset
        - skipped
        - read_again
      properties:
        topic_name:
          type: string
        partition_id:
          $ref: "#/components/schemas/PartitionId"
        offset:
          description: The offset of the next record after the seek.
          $ref: "#/components/schemas/Offset"
        previous_offset:
          description: "The position before the seek, or null if there was none."
          type:
            - integer
            - "null"
          format: int64
        skipped:
          description: The number of offsets that the seek skips.
          type: integer
          format: int64
        read_again:
          description: The number of offsets that will be read again.
          type: integer
          format: int64
      additionalProperties: false
    NewPassword:
      description: "Creates a user, or changes a user's password."
      type: object
      required:
        - password
      properties:
        password:
          type: string
          minLength: 1
          maxLength: 1024
        must_exist:
          description: "If true, a missing user results in status 404 instead of being created."
          type:
            - boolean
            - "null"
      additionalProperties: false
    NewProducer:
      description: "Requests a producer id and epoch, like Kafka's InitProducerId."
      type: object
      properties:
        transactional_id:
          description: Absent or null for a producer without transactions.
          type:
            - string
            - "null"
          minLength: 1
          maxLength: 512
        transaction_timeout_ms:
          description: A transaction that stays open for longer than this is aborted. The default is 60000.
          type:
            - integer
            - "null"
          format: int32
        producer_id:
          description: The current id of a producer that resumes after an error.
          type:
            - integer
            - "null"
          format: int64
        producer_epoch:
          description: Required with `producer_id`.
          type:
            - integer
            - "null"
          minimum: -32768
          maximum: 32767
      additionalProperties: false
    NewQueue:
      description: The settings with which a queue is created.
      type: object
      properties:
        start:
          description: "`earliest`, `latest`, an RFC 3339 time or epoch milliseconds. The default is the group's `share.auto.offset.reset`, which defaults to `latest`."
          type:
            - string
            - "null"
        dead_letters:
          description: Whether a group without a dead-letter topic gets the topic `dlq.<group id>`. The default is true.
          type:
            - boolean
            - "null"
        retry_backoff_ms:
          description: "How long a released record waits before it is delivered again. The delay doubles with each further delivery, up to 15 minutes. The value becomes the group's `tidemark.retry.backoff.ms`, unless the group has already set that config. For a group's first queue, the default is 10000."
          type:
            - integer
            - "null"
          minimum: 0
          maximum: 900000
      additionalProperties: false
    NewQueueFunction:
      description: The function that a queue invokes.
      type: object
      required:
        - function
      properties:
        function:
          description: "The ARN of a Lambda function that the deployment may invoke. On a local server, a URL."
          type: string
          maxLength: 500
        concurrency:
          $ref: "#/components/schemas/NewQueueFunctionConcurrency"
        batch_size:
          $ref: "#/components/schemas/NewQueueFunctionBatchSize"
        decode:
          $ref: "#/components/schemas/NewQueueFunctionDecode"
        start_paused:
          description: "If true, a new function starts paused. An existing one keeps its state."
          type:
            - boolean
            - "null"
      additionalProperties: false
    NewQueueFunctionBatchSize:
      description: The maximum number of records in one invocation.
      type:
        - integer
        - "null"
      minimum: 1
      maximum: 500
      default: 10
    NewQueueFunctionConcurrency:
      description: "The maximum number of concurrent invocations, across all partitions."
      type:
        - integer
        - "null"
      minimum: 1
      maximum: 100
      default: 10
    NewQueueFunctionDecode:
      description: Whether the function receives JSON for each key and value that has a schema.
      type:
        - boolean
        - "null"
      default: false
    NewTopic:
      description: Creates a topic.
      type: object
      required:
        - topic_name
      properties:
        topic_name:
          description: "1 to 249 letters, digits, '.', '_' and '-'."
          type: string
        partitions_count:
          description: "From 1 to 1,000. If it is absent or -1, the topic has one partition."
          type:
            - integer
            - "null"
          format: int32
        replication_factor:
          description: "Stored and reported, but without effect, because the underlying stores replicate all data."
          type:
            - integer
            - "null"
          minimum: -32768
          maximum: 32767
        replicas_assignments:
          description: "An alternative to `partitions_count` and `replication_factor`, with one entry for each partition."
          type:
            - array
            - "null"
          items:
            description: The replicas of one partition.
            type: object
            required:
              - partition_id
              - broker_ids
            properties:
              partition_id:
                $ref: "#/components/schemas/PartitionId"
              broker_ids:
                description: Only the number of brokers matters.
                type:
                  - array
                  - "null"
                items:
                  type: integer
                maxItems: 32767
                minItems: 1
            additionalProperties: false
          maxItems: 1000
        configs:
          type:
            - array
            - "null"
          items:
            description: A topic config.
            type: object
            required:
              - name
              - value
            properties:
              name:
                type: string
              value:
                type: string
            additionalProperties: false
          maxItems: 100
        validate_only:
          description: "If true, the request is validated, but no topic is created."
          type:
            - boolean
            - "null"
      additionalProperties: false
    OffsetReset:
      description: "Moves the committed offsets of a consumer group in one topic. Specify either `timestamp`, or both `partition_id` and `offset`, or `partitions`."
      type: object
      required:
        - topic_name
      properties:
        topic_name:
          type: string
        partition_id:
          $ref: "#/components/schemas/PartitionId"
        timestamp:
          description: "The group continues with the first record at or after this time, in all partitions or in `partition_id`."
          $ref: "#/components/schemas/TimestampText"
        offset:
          $ref: "#/components/schemas/Offset"
        partitions:
          type:
            - array
            - "null"
          items:
            description: The new offset for one partition.
            type: object
            required:
              - partition_id
              - offset
            properties:
              partition_id:
                $ref: "#/components/schemas/PartitionId"
              offset:
                $ref: "#/components/schemas/Offset"
            additionalProperties: false
          maxItems: 1000
        validate_only:
          description: "If true, the response reports what the request would do, but nothing is moved."
          type:
            - boolean
            - "null"
        allow:
          description: A reset to a time that would skip unread records fails with CONSENT_NEEDED unless this list contains `skip_records`.
          type:
            - array
            - "null"
          items:
            $ref: "#/components/schemas/Consent"
          maxItems: 4
      additionalProperties: false
      examples:
        - topic_name: orders
          timestamp: 2026-12-21T09:30:00Z
    OffsetsAnswers:
      description: The result of a lookup for each partition.
      type: object
      required:
        - data
      properties:
        data:
          type: array
          items:
            description: "The result for one partition. As in Kafka, -1 means that there is no such offset, timestamp or epoch."
            type: object
            required:
              - topic_name
              - partition_id
              - offset
              - timestamp
              - leader_epoch
              - kafka_error
              - kafka_error_code
            properties:
              topic_name:
                type: string
              partition_id:
                $ref: "#/components/schemas/PartitionId"
              offset:
                type: integer
                format: int64
                minimum: -1
              timestamp:
                type: integer
                format: int64
                minimum: -1
              leader_epoch:
                type: integer
                minimum: -1
              kafka_error:
                $ref: "#/components/schemas/KafkaError"
              kafka_error_code:
                type: integer
              message:
                description: Present only for errors.
                type: string
            additionalProperties: false
      additionalProperties: false
    OffsetsQuery:
      description: "Looks up offsets in several partitions, like Kafka's ListOffsets."
      type: object
      required:
        - partitions
      properties:
        isolation_level:
          description: The default is `read_uncommitted`.
          type:
            - string
            - "null"
          enum:
            - read_uncommitted
            - read_committed
            - null
        include_timestamps:
          description: The same as the query parameter with this name.
          type:
            - boolean
            - "null"
        partitions:
          type: array
          items:
            description: The lookup in one partition.
            type: object
            required:
              - partition_id
              - timestamp
            properties:
              topic_name:
                description: "Required unless the path names the topic, in which case it must not name another one."
                type:
                  - string
                  - "null"
              partition_id:
                $ref: "#/components/schemas/PartitionId"
              timestamp:
                description: "Epoch milliseconds, or one of Kafka's special values: -1 latest, -2 earliest, -3 max timestamp, -4 earliest local, -5 latest tiered, -6 earliest pending upload."
                type: integer
                format: int64
            additionalProperties: false
          maxItems: 1000
      additionalProperties: false
    OutOfRange:
      description: "The error for an offset outside the partition, with the offsets that the partition has."
      type: object
      required:
        - error_code
        - message
        - kafka_error
        - kafka_error_code
        - log_start_offset
        - high_watermark
      properties:
        error_code:
          type: integer
          const: 41600
        message:
          type: string
        kafka_error:
          type: string
          const: OFFSET_OUT_OF_RANGE
        kafka_error_code:
          type: integer
          const: 1
        log_start_offset:
          $ref: "#/components/schemas/Offset"
        high_watermark:
          $ref: "#/components/schemas/Offset"
      additionalProperties: false
    Partition:
      description: "A partition, with its offsets and its size."
      type: object
      required:
        - kind
        - metadata
        - cluster_id
        - topic_name
        - partition_id
        - log_start_offset
        - last_stable_offset
        - high_watermark
        - size_bytes
        - stored_bytes
        - replicas
        - reassignment
      properties:
        kind:
          const: KafkaPartition
        metadata:
          $ref: "#/components/schemas/Metadata"
        cluster_id:
          type: string
        topic_name:
          type: string
        partition_id:
          $ref: "#/components/schemas/PartitionId"
        log_start_offset:
          $ref: "#/components/schemas/Offset"
        last_stable_offset:
          $ref: "#/components/schemas/Offset"
        high_watermark:
          description: The offset that the next record will get.
          $ref: "#/components/schemas/Offset"
        size_bytes:
          description: The total size of the batches. Removed records stop counting once maintenance has deleted them and has recounted the partition.
          type: integer
          format: int64
          minimum: 0
        stored_bytes:
          description: The space that these batches occupy after segment compression.
          type: integer
          format: int64
          minimum: 0
        dropped_offsets:
          description: "Present only after a restore. These ranges have no records, and never will."
          type: array
          items:
            description: A range of offsets.
            type: object
            required:
              - from_offset
              - to_offset
            properties:
              from_offset:
                $ref: "#/components/schemas/Offset"
              to_offset:
                description: The first offset after the range.
                $ref: "#/components/schemas/Offset"
            additionalProperties: false
        key_index:
          description: |-
            Present only with the config `tidemark.key.index=true`.

            The coverage of the key index. Each offset outside `dropped_offsets` is counted in exactly one field.
          type: object
          required:
            - indexed
            - missing
            - recent
          properties:
            indexed:
              type: integer
              format: int64
              minimum: 0
            missing:
              description: "Offsets that are merged but not indexed, so that a read by key scans them."
              type: integer
              format: int64
              minimum: 0
            recent:
              description: "Offsets that are not merged yet. Until then, they are covered by small filters or scanned."
              type: integer
              format: int64
              minimum: 0
          additionalProperties: false
        erasures:
          description: |-
            Present only while the partition has unfinished erasure requests from `keys:erase`.

            The unfinished erasure requests. Each is counted in exactly one of the first three fields.
          type: object
          required:
            - erasing
            - tombstones
            - failed
            - oldest_timestamp
          properties:
            erasing:
              description: Requests whose key still has earlier records.
              type: integer
              minimum: 0
            tombstones:
              description: Requests of which only the tombstone is left.
              type: integer
              minimum: 0
            failed:
              description: "Requests whose tombstone was lost, and which must be repeated. They are reported for 30 days."
              type: integer
              minimum: 0
            oldest_timestamp:
              description: "The time of the oldest request, in epoch milliseconds."
              type: integer
              format: int64
            offsets:
              description: The offsets of the tombstones of the requests that have not failed. Absent in a list of partitions.
              type: array
              items:
                type: integer
                format: int64
          additionalProperties: false
        replicas:
          $ref: "#/components/schemas/Related"
        reassignment:
          $ref: "#/components/schemas/Related"
      additionalProperties: false
    PartitionErasure:
      description: The result of an erasure request for a partition.
      type: object
      required:
        - partition_id
        - offset
      properties:
        partition_id:
          $ref: "#/components/schemas/PartitionId"
        offset:
          description: The offset of the tombstone.
          $ref: "#/components/schemas/Offset"
      additionalProperties: false
    PartitionList:
      description: All partitions of a topic.
      type: object
      required:
        - kind
        - metadata
        - data
      properties:
        kind:
          const: KafkaPartitionList
        metadata:
          $ref: "#/components/schemas/ListMetadata"
        data:
          type: array
          items:
            $ref: "#/components/schemas/Partition"
      additionalProperties: false
    PartitionOffset:
      description: "The result of a lookup in one partition. As in Kafka, -1 means that there is no such offset, timestamp or epoch."
      type: object
      required:
        - kind
        - topic_name
        - partition_id
        - offset
        - timestamp
        - leader_epoch
      properties:
        kind:
          const: KafkaPartitionOffset
        topic_name:
          type: string
        partition_id:
          $ref: "#/components/schemas/PartitionId"
        offset:
          type: integer
          format: int64
          minimum: -1
        timestamp:
          type: integer
          format: int64
          minimum: -1
        leader_epoch:
          type: integer
          minimum: -1
      additionalProperties: false
    PartitionWithOffsets:
      description: The earliest and the latest offset of a partition.
      type: object
      required:
        - kind
        - metadata
        - cluster_id
        - topic_name
        - partition_id
        - earliest_offset
        - latest_offset
      properties:
        kind:
          const: KafkaPartitionWithOffsets
        metadata:
          $ref: "#/components/schemas/Metadata"
        cluster_id:
          type: string
        topic_name:
          type: string
        partition_id:
          $ref: "#/components/schemas/PartitionId"
        earliest_offset:
          $ref: "#/components/schemas/Offset"
        latest_offset:
          $ref: "#/components/schemas/Offset"
      additionalProperties: false
    Problem:
      description: An error.
      type: object
      required:
        - error_code
        - message
      properties:
        error_code:
          description: "Five digits, of which the first three are the HTTP status. An incompatible schema has the code 409."
          type: integer
          minimum: 409
          maximum: 59999
        message:
          type: string
        error_name:
          $ref: "#/components/schemas/ErrorName"
        field:
          description: "Present only with UNKNOWN_FIELD, with DECIMAL_MARK_NEEDED, or together with `reason`."
          type: string
        needs:
          description: Present only with CONSENT_NEEDED.
          type: array
          items:
            description: A confirmation that the request lacks.
            type: object
            required:
              - allow
              - reason
            properties:
              allow:
                $ref: "#/components/schemas/Consent"
              reason:
                description: A sentence to show to the user.
                type: string
            additionalProperties: false
        reason:
          description: "What is wrong with `field`. For the `key` or `value` of a record, it is the message without the record's position. For a query parameter or a field of the body, it is the part of the message that follows the name."
          type: string
        value:
          description: Present only with DECIMAL_MARK_NEEDED.
          type: string
        kafka_error:
          $ref: "#/components/schemas/KafkaError"
        kafka_error_code:
          type: integer
        record_errors:
          description: The invalid records of a rejected batch.
          type: array
          items:
            description: Why one record of a batch is invalid.
            type: object
            required:
              - batch_index
              - message
            properties:
              batch_index:
                type: integer
                minimum: 0
              message:
                type: string
            additionalProperties: false
        partition_id:
          description: "Present only if the check of a `condition` has failed, together with `offset`."
          $ref: "#/components/schemas/PartitionId"
        offset:
          type: integer
          format: int64
        error:
          description: |-
            Present only below `/iceberg`.

            The error in the format of Iceberg's REST catalog.
          type: object
          required:
            - message
            - type
            - code
          properties:
            message:
              type: string
            type:
              type: string
            code:
              type: integer
          additionalProperties: false
      additionalProperties: false
      dependentRequired:
        kafka_error:
          - kafka_error_code
        record_errors:
          - kafka_error
    ProducedBatch:
      description: Where a record batch has been stored.
      type: object
      required:
        - partition_id
        - base_offset
        - last_offset
        - log_append_time
        - log_start_offset
      properties:
        warning:
          $ref: "#/components/schemas/Warning"
        partition_id:
          $ref: "#/components/schemas/PartitionId"
        base_offset:
          $ref: "#/components/schemas/Offset"
        last_offset:
          $ref: "#/components/schemas/Offset"
        log_append_time:
          description: "Epoch milliseconds if the topic uses LogAppendTime, and otherwise -1."
          type: integer
          format: int64
          minimum: -1
        log_start_offset:
          $ref: "#/components/schemas/Offset"
      additionalProperties: false
    Producer:
      description: The id and the epoch with which a producer writes.
      type: object
      required:
        - producer_id
        - producer_epoch
      properties:
        producer_id:
          type: integer
          format: int64
          minimum: 0
        producer_epoch:
          type: integer
          minimum: 0
          maximum: 32767
      additionalProperties: false
    Queue:
      description: A queue and its progress.
      type: object
      required:
        - kind
        - metadata
        - cluster_id
        - topic_name
        - group_id
        - lag
        - held
        - dead_letter_topic
        - dead_letters
        - waiting
        - lag_seconds
        - retry_backoff_ms
        - partitions
        - function
      properties:
        kind:
          const: KafkaQueue
        warning:
          $ref: "#/components/schemas/Warning"
        metadata:
          $ref: "#/components/schemas/Metadata"
        cluster_id:
          type: string
        topic_name:
          type: string
        group_id:
          type: string
        lag:
          description: The sum over all partitions.
          type: integer
          format: int64
          minimum: 0
        held:
          description: The sum over all partitions.
          type: integer
          format: int64
          minimum: 0
        dead_letter_topic:
          type:
            - string
            - "null"
        dead_letters:
          description: "The number of this queue's dead letters in the dead-letter topic. Null if there is no such topic, if the caller may not describe it, or if its dead letters cannot be counted."
          type:
            - integer
            - "null"
          format: int64
        waiting:
          description: The sum over all partitions.
          type: integer
          format: int64
          minimum: 0
        lag_seconds:
          description: "The maximum over all partitions, or null if it is null for any of them."
          type:
            - integer
            - "null"
          format: int64
        retry_backoff_ms:
          description: The group's `tidemark.retry.backoff.ms`.
          type: integer
        partitions:
          type: array
          items:
            $ref: "#/components/schemas/QueuePartition"
        function:
          description: Null if the queue does not invoke a function.
          oneOf:
            - $ref: "#/components/schemas/QueueFunction"
            - type: "null"
        moves:
          description: Present only in the response to a seek to a time.
          type: array
          items:
            $ref: "#/components/schemas/Move"
      additionalProperties: false
    QueueFunction:
      description: "The function that a queue invokes, and its state."
      type: object
      required:
        - function
        - concurrency
        - batch_size
        - decode
        - state
        - is_calling
        - last_error
        - last_error_time
        - redrive_lag
      properties:
        function:
          description: "The credentials and the query string of a URL are hidden from callers without ALTER on the cluster. Without READ on the topic, the path is hidden too."
          type: string
        concurrency:
          type: integer
        batch_size:
          type: integer
        decode:
          type: boolean
        state:
          description: |-
            WAITING if the last invocation was rejected, for example because the function is throttled or does not exist, or while invocations without a response use up all of `concurrency`. PAUSED after `:pause`.

            What the function is doing.
          type: string
          enum:
            - IDLE
            - RUNNING
            - WAITING
            - PAUSED
        is_calling:
          description: "Whether an invocation may still be running, even during a pause."
          type: boolean
        last_error:
          description: "The last error since the function was set or resumed. Null if there was none, or if the caller lacks READ on the topic."
          type:
            - string
            - "null"
        last_error_time:
          type:
            - string
            - "null"
          format: date-time
        redrive_lag:
          description: The number of offsets of the dead-letter topic that a redrive has not processed yet.
          type: integer
          format: int64
      additionalProperties: false
    QueueList:
      description: One page of the queues of all topics.
      type: object
      required:
        - kind
        - metadata
        - data
        - unlisted_queues
      properties:
        kind:
          const: KafkaQueueList
        metadata:
          $ref: "#/components/schemas/ListMetadata"
        data:
          type: array
          items:
            $ref: "#/components/schemas/QueueName"
        unlisted_queues:
          description: "For each group that the caller may describe, the number of queues that this page omits because the caller may not describe their topics. The last page can therefore be empty."
          type: object
          additionalProperties:
            type: integer
      additionalProperties: false
    QueueName:
      description: A queue in a list.
      type: object
      required:
        - kind
        - metadata
        - cluster_id
        - topic_name
        - group_id
      properties:
        kind:
          const: KafkaQueueName
        metadata:
          $ref: "#/components/schemas/Metadata"
        cluster_id:
          type: string
        topic_name:
          type: string
        group_id:
          type: string
      additionalProperties: false
    QueuePartition:
      description: A queue's progress in one partition.
      type: object
      required:
        - partition_id
        - start_offset
        - lag
        - held
        - dead
        - skipped
        - waiting
        - lag_seconds
      properties:
        partition_id:
          $ref: "#/components/schemas/PartitionId"
        start_offset:
          description: All offsets below this one are finished.
          type: integer
          format: int64
        lag:
          description: "The number of unfinished offsets, including `held`, `dead` and `waiting`."
          type: integer
          format: int64
        held:
          description: "The number of offsets that have been delivered but not acknowledged, even if their lock has expired."
          type: integer
          format: int64
        dead:
          description: The number of offsets whose dead letter has not been written yet.
          type: integer
          format: int64
        skipped:
          description: "The number of offsets that were deleted before the queue finished them, since the last seek."
          type: integer
          format: int64
        waiting:
          description: The number of released offsets whose next delivery is not due yet.
          type: integer
          format: int64
        lag_seconds:
          description: "The age of the record at `start_offset`, as defined in `docs/reference/delivery.md#lag-metrics`. It is 0 if there is no lag, and null if the record could not be read."
          type:
            - integer
            - "null"
          format: int64
      additionalProperties: false
    Quota:
      description: "The quota of a user, of a client id, or of a combination of both."
      type: object
      required:
        - user_name
        - client_id
        - producer_byte_rate
        - consumer_byte_rate
      properties:
        user_name:
          description: An empty string stands for the default of all users.
          type:
            - string
            - "null"
        client_id:
          description: An empty string stands for the default of all client ids.
          type:
            - string
            - "null"
        producer_byte_rate:
          description: Bytes written per second.
          type:
            - integer
            - "null"
          format: int64
          minimum: 1
        consumer_byte_rate:
          description: Bytes read per second.
          type:
            - integer
            - "null"
          format: int64
          minimum: 1
      additionalProperties: false
    QuotaList:
      description: "All quotas, and the clients that have exceeded them."
      type: object
      required:
        - kind
        - metadata
        - data
        - throttled
      properties:
        kind:
          const: QuotaList
        metadata:
          $ref: "#/components/schemas/ListMetadata"
        data:
          type: array
          items:
            $ref: "#/components/schemas/Quota"
        throttled:
          description: "The clients that the responding server has throttled in the last hour, limited to the latest 100 for each kind of quota."
          type: array
          items:
            description: A user or a client id that has exceeded its quota.
            type: object
            required:
              - user_name
              - client_id
              - quota
              - byte_rate
              - throttled_ms
              - throttled_until
            properties:
              user_name:
                description: Null if all users share the quota.
                type:
                  - string
                  - "null"
              client_id:
                description: Null if all client ids share the quota.
                type:
                  - string
                  - "null"
              quota:
                description: '`producer_byte_rate` or `consumer_byte_rate`.'
                type: string
              byte_rate:
                type: integer
                format: int64
              throttled_ms:
                description: The sum of all throttle times.
                type: integer
                format: int64
              throttled_until:
                type: string
                format: date-time
            additionalProperties: false
      additionalProperties: false
    RecordList:
      description: "Records of one partition, fetched by offset."
      type: object
      required:
        - kind
        - high_watermark
        - last_stable_offset
        - log_start_offset
        - next_offset
        - data
      properties:
        kind:
          const: KafkaRecordList
        high_watermark:
          $ref: "#/components/schemas/Offset"
        last_stable_offset:
          $ref: "#/components/schemas/Offset"
        log_start_offset:
          $ref: "#/components/schemas/Offset"
        next_offset:
          description: The offset for the next fetch.
          $ref: "#/components/schemas/Offset"
        data:
          type: array
          items:
            $ref: "#/components/schemas/FetchedRecord"
      additionalProperties: false
    RecordPage:
      description: "One page of a read. With `split_bytes`, it is a plan, which has splits instead of records."
      type: object
      required:
        - kind
        - data
      properties:
        kind:
          const: KafkaRecordPage
        next_page_token:
          description: Absent only on the last page.
          type: string
        caught_up:
          description: True if a read with `follow` has no more records for now. Otherwise absent.
          type: boolean
        retry_after_ms:
          description: "Present only with `follow`: how long to wait before the next request. It is 0 unless the page has caught up and has no records. `max_wait_ms` counts toward the pause."
          type: integer
          minimum: 0
          format: int32
        uncompared:
          $ref: "#/components/schemas/Uncompared"
        lost:
          description: Offsets that were deleted before the read reached them.
          type: array
          items:
            $ref: "#/components/schemas/LostOffsets"
        topic_id:
          description: Present only with `end_offsets`.
          type: string
          format: uuid
        compacted:
          description: "Present only with `end_offsets`, and only if the topic is compacted. The write order then determines the state of a key."
          type: boolean
          const: true
        end_offsets:
          description: "Where each selected partition ends for this read. With `read_committed`, that is the last stable offset. The first page has this field. With `follow`, so does each page after one with `caught_up`, unless it has `lost`. An event stream does not have it. // After its last page, or after a page with `caught_up`, the read has returned every matching record below these offsets. They say nothing about records that `from`, `to` or a search exclude. A read from `latest` starts at these offsets."
          type: array
          items:
            $ref: "#/components/schemas/EndOffset"
        held_back:
          description: "Can be present on a page with `end_offsets`, except at `latest`, and in the plan of a read without `page_token`."
          type: array
          items:
            $ref: "#/components/schemas/HeldBackOffsets"
        page_token:
          description: "Present only on the first page of a read with `follow` or `order=newest` that was requested without a token. It returns this page again, and `lost` then lists the records that have been deleted in the meantime."
          type: string
        max_parallel:
          description: "How many splits of this read a caller should request at once. Present in a plan, and on a page that is not the last, unless it has caught up, has used the key index, or has hit a damaged batch."
          type: integer
          minimum: 1
          format: int32
        read_bytes:
          description: "The stored bytes that this request has read. Present with `max_parallel`, except in a plan."
          type: integer
          format: int64
          minimum: 0
        too_large:
          description: "Present only with `stats`: the records that are in no group, because they or their group keys are too large, or because their schema cannot decode them."
          type: array
          items:
            $ref: "#/components/schemas/LostOffsets"
        digits:
          description: "Present only if `stats` has this field, in which case the numbers in the tallies are rounded."
          type: integer
          format: int32
        without_number:
          description: "Present only with `stats`. For each field whose numbers a result aggregates, how many records in this page's rows have no number there."
          type: object
          additionalProperties:
            type: integer
            format: int64
        rows:
          description: "Present only with `stats`, in no particular order. A plan has none."
          type: array
          items:
            $ref: "#/components/schemas/StatsRow"
        data:
          type: array
          items:
            $ref: "#/components/schemas/RangeRecord"
        max_parallel_setting:
          description: "Present only in a plan from AWS Lambda: the input of the Terraform module that determines `max_parallel`."
          type: string
        splits:
          description: "Present only in a plan. They are sorted by partition, and within a partition in the order of the read."
          type: array
          items:
            $ref: "#/components/schemas/Split"
      additionalProperties: false
    RegisteredSchema:
      description: "A schema, identified by its id."
      type: object
      required:
        - id
        - guid
        - schemaType
        - schema
      properties:
        id:
          type: integer
        guid:
          type: string
        schemaType:
          $ref: "#/components/schemas/SchemaType"
        references:
          type: array
          items:
            $ref: "#/components/schemas/SchemaReference"
        metadata:
          type: object
        schema:
          type: string
      additionalProperties: false
    Registration:
      description: A schema that has been registered under a subject.
      type: object
      required:
        - id
        - guid
        - subject
        - version
      properties:
        warning:
          type: string
        id:
          type: integer
        guid:
          type: string
        subject:
          type: string
        version:
          type: integer
      additionalProperties: false
    RegistryConfig:
      description: The compatibility settings of the registry or of a subject.
      type: object
      required:
        - compatibilityLevel
      properties:
        compatibilityLevel:
          $ref: "#/components/schemas/CompatibilityLevel"
        compatibilityPolicy:
          $ref: "#/components/schemas/CompatibilityPolicy"
      additionalProperties: false
    RegistryConfigChange:
      description: The settings to change. The response repeats them.
      type: object
      properties:
        compatibility:
          $ref: "#/components/schemas/CompatibilityLevel"
        compatibilityPolicy:
          $ref: "#/components/schemas/CompatibilityPolicy"
        warning:
          description: "Names the other settings in the request, which have no effect."
          type: string
          readOnly: true
    RegistryId:
      description: "Identifies the registry, in the format of Confluent's registry."
      type: object
      required:
        - id
        - scope
      properties:
        id:
          type: string
        scope:
          description: The clusters that the registry belongs to.
          type: object
          required:
            - path
            - clusters
          properties:
            path:
              type: array
              items:
                type: string
            clusters:
              type: object
              additionalProperties:
                type: string
          additionalProperties: false
      additionalProperties: false
    RegistryMode:
      description: The mode of the registry or of a subject.
      type: object
      required:
        - mode
      properties:
        mode:
          type: string
          enum:
            - READWRITE
            - READONLY
            - READONLY_OVERRIDE
            - IMPORT
    Related:
      description: A link to another resource.
      type: object
      required:
        - related
      properties:
        related:
          description: The path of the resource's URL.
          type: string
      additionalProperties: false
    Rights:
      description: The permissions of the caller.
      type: object
      required:
        - kind
        - metadata
        - may_create_topics
        - may_create_queues
        - may_register_schemas
        - cluster_operations
      properties:
        kind:
          const: Rights
        metadata:
          $ref: "#/components/schemas/Metadata"
        may_create_topics:
          description: True if there is at least one name with which the caller may create a topic.
          type: boolean
        may_create_queues:
          description: True if the caller may read at least one topic and one group.
          type: boolean
        may_register_schemas:
          description: True if the caller may write to at least one topic.
          type: boolean
        cluster_operations:
          type: array
          items:
            type: string
        topic_operations:
          description: Present only with the parameter `topic_name`.
          type: array
          items:
            type: string
        group_operations:
          description: Present only with the parameter `group_id`.
          type: array
          items:
            type: string
      additionalProperties: false
    SchemaReference:
      description: A schema that another schema refers to.
      type: object
      required:
        - name
        - subject
        - version
      properties:
        name:
          description: "The Avro type name, the Protobuf import, or the URL in a `$ref`."
          type: string
        subject:
          type: string
        version:
          description: "In a request, -1 means the latest version."
          type: integer
    ServerList:
      description: The live servers.
      type: object
      required:
        - kind
        - metadata
        - data
        - version
      properties:
        kind:
          const: ServerList
        metadata:
          $ref: "#/components/schemas/ListMetadata"
        data:
          type: array
          items:
            description: One server.
            type: object
            required:
              - broker_id
              - address
              - rack
              - is_self
            properties:
              broker_id:
                type: integer
              address:
                description: The host and port for Kafka clients.
                type: string
              rack:
                type:
                  - string
                  - "null"
              is_self:
                description: True for the responding server.
                type: boolean
            additionalProperties: false
        version:
          description: "The release of the responding server, as printed by `tidemark --version`."
          type: string
        certificate_expiry:
          description: When the responding server's certificate expires. Absent without TLS.
          type: string
          format: date-time
      additionalProperties: false
    Split:
      description: |-
        A part of a read that can be requested in parallel with the others: the offsets from `from_offset` (inclusive) to `to_offset` (exclusive).

        Request each `page_token` with the parameters of the plan, but without `split_bytes` and `follow`, until a response has no `next_page_token`. Send the header `Priority: u=7`, so that a server handles writes first.
      type: object
      required:
        - partition_id
        - from_offset
        - to_offset
        - bytes
        - time
      properties:
        partition_id:
          $ref: "#/components/schemas/PartitionId"
        from_offset:
          $ref: "#/components/schemas/Offset"
        to_offset:
          $ref: "#/components/schemas/Offset"
        bytes:
          description: "The size of the stored batches that may contain the requested times. Without `page_token`, it is an estimate."
          type: integer
          format: int64
          minimum: 0
        time:
          description: "The smallest timestamp in the split, in epoch milliseconds, but never less than that of the previous split. With `order=newest`, no record in the split or below it is later."
          type: integer
          format: int64
        page_token:
          description: Absent for the remainder of a partition that has not been split yet. The plan's `next_page_token` covers it.
          type: string
      additionalProperties: false
    StoredRun:
      description: Records of one request that have consecutive offsets in a partition.
      type: object
      required:
        - partition_id
        - offset
        - record_count
      properties:
        warning:
          $ref: "#/components/schemas/Warning"
        partition_id:
          $ref: "#/components/schemas/PartitionId"
        offset:
          description: The offset of the first record.
          $ref: "#/components/schemas/Offset"
        record_count:
          type: integer
          minimum: 1
        repeated:
          description: True if an earlier request with the same idempotency key or sequence number stored these records.
          type: boolean
      additionalProperties: false
    SubjectVersion:
      description: "A version of a subject, with its schema."
      type: object
      required:
        - subject
        - version
        - id
        - guid
        - schemaType
        - schema
      properties:
        warning:
          type: string
        subject:
          type: string
        version:
          type: integer
        id:
          type: integer
        guid:
          type: string
        schemaType:
          $ref: "#/components/schemas/SchemaType"
        references:
          type: array
          items:
            $ref: "#/components/schemas/SchemaReference"
        metadata:
          type: object
        schema:
          type: string
        deleted:
          description: Present if the version is soft-deleted.
          type: boolean
      additionalProperties: false
    Subscription:
      description: "A subscription, with its settings and its progress."
      type: object
      required:
        - kind
        - metadata
        - cluster_id
        - topic_name
        - subscription_name
        - function
        - start
        - batch_size
        - tries
        - dead_letters
        - decode
        - batch_window_ms
        - filters
        - state
        - partitions
      properties:
        kind:
          const: KafkaSubscription
        warning:
          $ref: "#/components/schemas/Warning"
        metadata:
          $ref: "#/components/schemas/Metadata"
        cluster_id:
          type: string
        topic_name:
          type: string
        subscription_name:
          type: string
        function:
          description: "For callers without ALTER on the cluster, the credentials and the query string of a URL are shown as `***`."
          type: string
        start:
          type: string
        batch_size:
          type: integer
        tries:
          type: integer
        dead_letters:
          type: boolean
        decode:
          type: boolean
        batch_window_ms:
          type: integer
        filters:
          type: array
          items:
            type: object
            additionalProperties: true
        replay:
          description: |-
            Present only if this subscription is a replay.

            The selection and the progress of a replay. Times are in epoch milliseconds.
          type: object
          required:
            - subscription_name
            - mark
            - handled
            - uncompared
            - held_back
            - from
            - to
            - conditions
          properties:
            subscription_name:
              description: The subscription whose records are replayed.
              type: string
            mark:
              description: "The time at which the replay started, which is also the value of the header `tidemark-replay`."
              type: integer
              format: int64
            handled:
              description: The number of records that the function has processed.
              type: integer
              format: int64
            uncompared:
              description: The number of records that were skipped because the conditions could not parse or compare them.
              type: integer
              format: int64
            held_back:
              description: The number of offsets that cannot be read until an open transaction ends.
              type: integer
              format: int64
            from:
              type: integer
              format: int64
            to:
              type:
                - integer
                - "null"
              format: int64
            conditions:
              description: "The other fields of the replay request as JSON, or an empty string if it had none. Once the replay is DONE and an hour old, this is a fixed placeholder."
              type: string
          additionalProperties: false
        state:
          $ref: "#/components/schemas/SubscriptionState"
        reason:
          description: "In the state WAITING, a sentence that says where the subscription is blocked, and why."
          type: string
        pending_dead_letters:
          description: "The number of dead letters that no redrive has sent yet, including those of replays. It is computed from the offsets of the dead-letter topic. Absent for a replay, and if `dead_letters` is false."
          type: integer
          format: int64
        redrive:
          description: |-
            Present after the first redrive.

            The progress of the latest redrive.
          type: object
          required:
            - state
            - lag
            - failed_again
            - last_error
          properties:
            state:
              $ref: "#/components/schemas/SubscriptionState"
            lag:
              description: The number of dead letters that remain to be sent.
              type: integer
              format: int64
            failed_again:
              description: "The number of dead letters that failed again, across all redrives."
              type: integer
              format: int64
            last_error:
              description: "Why the last invocation failed. Empty if it succeeded, or if the redrive is DONE."
              type: string
          additionalProperties: false
        partitions:
          type: array
          items:
            $ref: "#/components/schemas/SubscriptionProgress"
        is_calling:
          description: "Present only during a pause. Whether an invocation for the subscription, its redrive or its replay may still be running."
          type: boolean
        moves:
          description: Present only in the response to a seek to a time.
          type: array
          items:
            $ref: "#/components/schemas/Move"
      additionalProperties: false
    SubscriptionList:
      description: One page of a topic's subscriptions.
      type: object
      required:
        - kind
        - metadata
        - data
      properties:
        kind:
          const: KafkaSubscriptionList
        metadata:
          $ref: "#/components/schemas/ListMetadata"
        data:
          type: array
          items:
            $ref: "#/components/schemas/Subscription"
      additionalProperties: false
    SubscriptionNameList:
      description: The subscriptions of all topics that the caller may read.
      type: object
      required:
        - kind
        - metadata
        - data
      properties:
        kind:
          const: SubscriptionNameList
        metadata:
          $ref: "#/components/schemas/ListMetadata"
        data:
          type: array
          items:
            description: Identifies a subscription.
            type: object
            required:
              - topic_name
              - subscription_name
            properties:
              topic_name:
                type: string
              subscription_name:
                type: string
            additionalProperties: false
      additionalProperties: false
    SubscriptionProgress:
      description: A subscription's progress in one partition.
      type: object
      required:
        - partition_id
        - state
        - next_offset
        - lag
        - lag_seconds
        - tries
        - dead_letters
        - skipped
        - last_error
      properties:
        partition_id:
          $ref: "#/components/schemas/PartitionId"
        state:
          $ref: "#/components/schemas/SubscriptionState"
        next_offset:
          type: integer
          format: int64
        lag:
          description: The number of offsets that have not been delivered yet.
          type: integer
          format: int64
        lag_seconds:
          description: "The age of the next record, measured as for a queue, or 0 if all records have been delivered."
          type: integer
          format: int64
        tries:
          description: How many times the function has failed for the next record on its own.
          type: integer
        dead_letters:
          description: "The number of dead letters since the subscription was created, excluding those of its replays."
          type: integer
          format: int64
        skipped:
          description: The number of offsets that were deleted before they were delivered.
          type: integer
          format: int64
        last_error:
          description: Why the last invocation failed. Empty if it succeeded.
          type: string
        error_name:
          description: "Present only if a replay is blocked by its conditions: INVALID_CONDITION or DECIMAL_MARK_NEEDED."
          $ref: "#/components/schemas/ErrorName"
        retry_at:
          description: "After a failure, the earliest time of the next attempt, in RFC 3339 format."
          type: string
      additionalProperties: false
    SubscriptionSeek:
      description: "Moves a subscription or a queue. Specify either `timestamp`, or both `partition_id` and `offset`."
      type: object
      properties:
        timestamp:
          description: An RFC 3339 time or epoch milliseconds. Every partition continues with its first record at or after this time.
          type:
            - string
            - "null"
        partition_id:
          type:
            - integer
            - "null"
          minimum: 0
        offset:
          type:
            - integer
            - "null"
          format: int64
          minimum: 0
        forward_only:
          description: "Only with `offset`. If true, a partition that has already delivered the record at this offset is not moved."
          type:
            - boolean
            - "null"
        validate_only:
          description: "Only with `timestamp`. If true, the response contains `moves`, but nothing is moved."
          type:
            - boolean
            - "null"
        allow:
          description: A seek to a time that would skip unprocessed records fails with CONSENT_NEEDED unless this list contains `skip_records`.
          type:
            - array
            - "null"
          items:
            $ref: "#/components/schemas/Consent"
          maxItems: 4
      additionalProperties: false
    SubscriptionSettings:
      description: The settings of a subscription.
      type: object
      required:
        - function
      properties:
        function:
          description: "The ARN of a Lambda function. On a local server, a URL that accepts POST requests."
          type: string
          maxLength: 500
        start:
          description: "Where a new subscription starts: `earliest`, `latest` (the default), an RFC 3339 time or epoch milliseconds."
          type:
            - string
            - "null"
        batch_size:
          $ref: "#/components/schemas/SubscriptionSettingsBatchSize"
        tries:
          $ref: "#/components/schemas/SubscriptionSettingsTries"
        dead_letters:
          $ref: "#/components/schemas/SubscriptionSettingsDeadLetters"
        decode:
          $ref: "#/components/schemas/SubscriptionSettingsDecode"
        filters:
          description: "Patterns on `key`, `value` and `headers`, in the syntax of Lambda's event filters, with at most 4,096 characters in total. If there are any, records that match none of them are skipped without an invocation. For a record with a schema, a condition also matches the typed meaning of the JSON, such as a Protobuf `int64` or `false`."
          type:
            - array
            - "null"
          items:
            type: object
            additionalProperties: true
          maxItems: 10
          examples:
            -   - value:
                    type:
                      - paid
        batch_window_ms:
          $ref: "#/components/schemas/SubscriptionSettingsBatchWindowMs"
        start_paused:
          description: "If true, a new subscription starts paused. An existing one keeps its state."
          type:
            - boolean
            - "null"
      additionalProperties: false
    SubscriptionSettingsBatchSize:
      description: The maximum number of records in one invocation.
      type:
        - integer
        - "null"
      minimum: 1
      maximum: 10000
      default: 100
    SubscriptionSettingsBatchWindowMs:
      description: "How long to wait for a full batch. On AWS, the wait occupies one concurrent Lambda execution, of which a new account has ten."
      type:
        - integer
        - "null"
      minimum: 0
      maximum: 300000
      default: 0
    SubscriptionSettingsDeadLetters:
      description: "Whether a record that the function cannot process is written to the topic `<topic>.<subscription>.dead`. If false, delivery stops at that record."
      type:
        - boolean
        - "null"
      default: true
    SubscriptionSettingsDecode:
      description: Whether the function receives JSON for each key and value that has a schema.
      type:
        - boolean
        - "null"
      default: false
    SubscriptionSettingsTries:
      description: How many times the function may fail for one record.
      type:
        - integer
        - "null"
      minimum: 1
      maximum: 100
      default: 5
    SubscriptionState:
      description: |-
        The state of a subscription, or of one of its partitions.

        * `ACTIVE`: Records are being delivered.
        * `PAUSED`: Delivery has been stopped with `:pause`.
        * `WAITING`: Errors are blocking delivery: three consecutive attempts have failed, or the last attempt has failed and the next record is a minute old or has used all its attempts. Delivery is retried within 15 minutes, or immediately after `:resume`.
        * `DONE`: A replay or a redrive has finished.
      type: string
      enum:
        - ACTIVE
        - PAUSED
        - WAITING
        - DONE
    Table:
      description: The Iceberg table of a topic. A run is one execution of the job that copies records into the table.
      type: object
      required:
        - kind
        - metadata
        - cluster_id
        - topic_name
        - table_name
        - state
        - metadata_location
        - lag
        - missed_offsets
        - rows_with_error
        - held_partitions
        - last_error
        - duckdb_command
        - columns
        - derived_columns
        - repairing
        - refused_columns
        - next_offsets
        - end_offsets
      properties:
        kind:
          const: KafkaTable
        metadata:
          $ref: "#/components/schemas/Metadata"
        cluster_id:
          type: string
        topic_name:
          type: string
        table_name:
          description: The table's name in the catalog and in SQL.
          type: string
        state:
          description: |-
            BLOCKED means that a table with this name holds the rows of another topic.

            Whether records are being copied.
          type: string
          enum:
            - ACTIVE
            - PAUSED
            - BLOCKED
            - TOPIC_DELETED
            - DROPPING
        metadata_location:
          description: Iceberg's metadata file after the last run. Null until a run has created the table.
          type:
            - string
            - "null"
        lag:
          description: "The number of records that have not been copied yet, including aborted records and transaction markers between them. Null unless the state is ACTIVE or PAUSED, and if a partition cannot be read."
          type:
            - integer
            - "null"
          format: int64
        missed_offsets:
          description: The number of offsets that were deleted before they were copied.
          type: integer
          format: int64
        rows_with_error:
          description: "The number of rows whose `kafka_error` is not NULL, as of the last run."
          type: integer
          format: int64
        held_partitions:
          description: The number of partitions in which retention or compaction is waiting for the table.
          type: integer
        last_error:
          description: Why the last run failed. Empty if it succeeded.
          type: string
        duckdb_command:
          description: A shell command that opens the table in DuckDB. Null until a run has created the table.
          type:
            - string
            - "null"
        columns:
          description: The declared columns. Every table also has the columns whose names start with `kafka_`.
          type: array
          items:
            $ref: "#/components/schemas/TableColumn"
        derived_columns:
          description: "The columns that come from schemas or from other programs, sorted by name."
          type: array
          items:
            description: A column that was not declared.
            type: object
            required:
              - name
              - type
            properties:
              name:
                type: string
              type:
                type: string
            additionalProperties: false
        repairing:
          description: Whether a repair of `refused_columns` has been requested and has not finished.
          type: boolean
        refused_columns:
          description: "The first 100 columns that Spark rejects, sorted by name."
          type: array
          items:
            description: A column that Spark rejects.
            type: object
            required:
              - name
              - reason
            properties:
              name:
                description: "For a nested column, a path such as `items[].at`."
                type: string
              reason:
                type: string
                enum:
                  - TIME
                  - RESERVED_NAME
            additionalProperties: false
        next_offsets:
          description: "For each partition, the next offset to copy. Empty if `lag` is null."
          type: array
          items:
            type: integer
            format: int64
        end_offsets:
          description: "For each partition, the offset at which the table has no lag. Empty if `lag` is null."
          type: array
          items:
            type: integer
            format: int64
      additionalProperties: false
    TableColumn:
      description: A declared column of an Iceberg table.
      type: object
      required:
        - name
        - type
        - path
      properties:
        name:
          type: string
        type:
          type: string
        path:
          description: "The location of the field in the JSON value, as a JSON Pointer."
          type: string
      additionalProperties: false
    TableErasure:
      description: The result of an erasure request for an Iceberg table.
      type: object
      required:
        - has_table
      properties:
        has_table:
          description: "False if there is no table, and therefore nothing to erase."
          type: boolean
      additionalProperties: false
    TableList:
      description: One page of Iceberg tables.
      type: object
      required:
        - kind
        - metadata
        - data
      properties:
        kind:
          const: KafkaTableList
        metadata:
          $ref: "#/components/schemas/ListMetadata"
        data:
          type: array
          items:
            $ref: "#/components/schemas/Table"
      additionalProperties: false
    Topic:
      description: A topic.
      type: object
      required:
        - kind
        - metadata
        - cluster_id
        - topic_name
        - topic_id
        - is_internal
        - replication_factor
        - partitions_count
        - partitions
        - configs
        - partition_reassignments
      properties:
        kind:
          const: KafkaTopic
        metadata:
          $ref: "#/components/schemas/Metadata"
        cluster_id:
          type: string
        topic_name:
          type: string
        topic_id:
          description: A topic that is deleted and created again gets a new id.
          type: string
          format: uuid
        is_internal:
          description: "Whether the name is that of one of Kafka's internal topics, to which clients do not write."
          type: boolean
        replication_factor:
          description: "The value given when the topic was created, or 1. It has no effect, because the underlying stores replicate all data."
          type: integer
        partitions_count:
          type: integer
          minimum: 1
        partitions:
          $ref: "#/components/schemas/Related"
        configs:
          $ref: "#/components/schemas/Related"
        partition_reassignments:
          $ref: "#/components/schemas/Related"
        authorized_operations:
          description: Present only with `include_authorized_operations=true`.
          type: array
          items:
            type: string
      additionalProperties: false
    TopicChange:
      description: Adds partitions to a topic.
      type: object
      required:
        - partitions_count
      properties:
        partitions_count:
          description: "The new number of partitions. It must be higher than the current number, and at most 1,000."
          type: integer
          format: int32
        validate_only:
          description: "If true, the request is validated, but no partition is added."
          type:
            - boolean
            - "null"
        allow:
          description: "The risks that the caller accepts. If this list is present, even if it is empty, adding partitions to a topic with records fails with CONSENT_NEEDED unless the list contains `more_partitions`. Without the list, no confirmation is required."
          type:
            - array
            - "null"
          items:
            $ref: "#/components/schemas/Consent"
          maxItems: 4
      additionalProperties: false
    TopicConfig:
      description: One config of a topic.
      type: object
      required:
        - kind
        - metadata
        - cluster_id
        - topic_name
        - name
        - value
        - is_default
        - is_read_only
        - is_sensitive
        - source
        - has_effect
        - synonyms
      properties:
        kind:
          const: KafkaTopicConfig
        metadata:
          $ref: "#/components/schemas/Metadata"
        cluster_id:
          type: string
        topic_name:
          type: string
        name:
          type: string
        value:
          description: The current value.
          type: string
        is_default:
          type: boolean
        is_read_only:
          type: boolean
          const: false
        is_sensitive:
          type: boolean
          const: false
        source:
          $ref: "#/components/schemas/ConfigSource"
        has_effect:
          description: "Whether the config has an effect in Tidemark. Configs that concern a broker's files or replicas have none, and are only stored and returned."
          type: boolean
        synonyms:
          description: All sources of a value for this config. The first one applies.
          type: array
          items:
            description: The value from one source.
            type: object
            required:
              - name
              - value
              - source
            properties:
              name:
                type: string
              value:
                type: string
              source:
                $ref: "#/components/schemas/ConfigSource"
            additionalProperties: false
          minItems: 1
      additionalProperties: false
    TopicConfigList:
      description: All configs of a topic.
      type: object
      required:
        - kind
        - metadata
        - data
      properties:
        kind:
          const: KafkaTopicConfigList
        metadata:
          $ref: "#/components/schemas/ListMetadata"
        data:
          type: array
          items:
            $ref: "#/components/schemas/TopicConfig"
      additionalProperties: false
    TopicList:
      description: One page of topics.
      type: object
      required:
        - kind
        - metadata
        - data
      properties:
        kind:
          const: KafkaTopicList
        metadata:
          $ref: "#/components/schemas/ListMetadata"
        data:
          type: array
          items:
            $ref: "#/components/schemas/Topic"
      additionalProperties: false
    Transaction:
      description: The state of a transactional id.
      type: object
      required:
        - kind
        - metadata
        - cluster_id
        - transactional_id
        - state
        - producer_id
        - producer_epoch
        - transaction_timeout_ms
        - start_timestamp
        - partitions
      properties:
        kind:
          const: KafkaTransaction
        metadata:
          $ref: "#/components/schemas/Metadata"
        cluster_id:
          type: string
        transactional_id:
          type: string
        state:
          $ref: "#/components/schemas/TransactionState"
        producer_id:
          type: integer
          format: int64
          minimum: 0
        producer_epoch:
          type: integer
          minimum: 0
          maximum: 32767
        transaction_timeout_ms:
          type: integer
          minimum: 1
          maximum: 900000
        start_timestamp:
          description: "The start time of the open transaction, or null if none is open."
          type:
            - integer
            - "null"
          format: int64
        partitions:
          description: The partitions of the open transaction.
          type: array
          items:
            description: A partition of a topic.
            type: object
            required:
              - topic_name
              - partition_id
            properties:
              topic_name:
                type: string
              partition_id:
                $ref: "#/components/schemas/PartitionId"
            additionalProperties: false
      additionalProperties: false
    TransactionEnd:
      description: Commits or aborts a transaction.
      type: object
      required:
        - producer_id
        - producer_epoch
        - committed
      properties:
        producer_id:
          type: integer
          format: int64
          minimum: 0
        producer_epoch:
          type: integer
          minimum: 0
          maximum: 32767
        committed:
          description: "True to commit, false to abort."
          type: boolean
      additionalProperties: false
    TransactionList:
      description: One page of transactional ids.
      type: object
      required:
        - kind
        - metadata
        - data
      properties:
        kind:
          const: KafkaTransactionList
        metadata:
          $ref: "#/components/schemas/ListMetadata"
        data:
          type: array
          items:
            $ref: "#/components/schemas/Transaction"
      additionalProperties: false
    Uncompared:
      description: |-
        The records that were left out only because `compare` could not read a value as a number or a time, or because a field may be inside data that cannot be decoded or parsed. `stats` also counts the records in `too_large`, and those with a value that it cannot aggregate or look into. Empty and missing values are not counted.

        Each record is counted once, so sum the counts over the pages of a read. The response to a histogram request already includes the earlier responses.
      type: object
      required:
        - count
        - example
      properties:
        count:
          type: integer
          format: int64
          minimum: 1
        example:
          description: "One such value, preferably one that could not be parsed. Strings are truncated to 60 characters."
          type: object
          required:
            - field
            - value
            - expected
          properties:
            field:
              description: A path such as `value.amount`.
              type: string
            value:
              description: "The value as a string, `{…}` for a nested object, `(binary data)`, or the reason in parentheses why it cannot be decoded."
              type: string
            expected:
              description: "The string \"fields\" if no format in `parse` fits a text that might match, \"time\" if a time could not be read, and otherwise \"number\"."
              type: string
              enum:
                - number
                - time
                - fields
          additionalProperties: false
      additionalProperties: false
    UserList:
      description: All users.
      type: object
      required:
        - kind
        - metadata
        - data
      properties:
        kind:
          const: UserList
        metadata:
          $ref: "#/components/schemas/ListMetadata"
        data:
          type: array
          items:
            description: One user.
            type: object
            required:
              - user_name
            properties:
              user_name:
                type: string
            additionalProperties: false
      additionalProperties: false
    VersionName:
      description: Identifies a version of a subject.
      type: object
      required:
        - subject
        - version
      properties:
        subject:
          type: string
        version:
          type: integer
      additionalProperties: false
