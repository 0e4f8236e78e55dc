variable "name" {
  description = "Prefix for all resource names. Must be unique within the account and region."
  type        = string
  default     = "tidemark"

  validation {
    condition     = can(regex("^[a-z][a-z0-9-]{1,22}[a-z0-9]$", var.name))
    error_message = "name must have 3 to 24 lower-case letters, digits or '-', start with a letter and not end with '-'."
  }

  # The name of the bucket starts with it.
  validation {
    condition     = !can(regex("^(xn--|sthree-|amzn-s3-demo-)", "${var.name}-"))
    error_message = "name must not start with xn--, sthree or amzn-s3-demo: S3 reserves these bucket names."
  }
}

variable "cluster_id" {
  description = "Cluster ID that appears in every API path: /v3/clusters/{cluster_id}/…"
  type        = string
  default     = "tidemark"

  validation {
    condition     = can(regex("^[A-Za-z0-9_-]{1,64}$", var.cluster_id))
    error_message = "cluster_id must have 1 to 64 letters, digits, '-' or '_'."
  }
}

variable "tags" {
  description = "Additional tags for all resources. The module itself sets the Application and Deployment tags."
  type        = map(string)
  default     = {}

  validation {
    condition     = length(var.tags) <= 40
    error_message = "tags must have at most 40 entries: AWS allows 50 per resource, and the module and the provider add some."
  }

  validation {
    condition = alltrue([
      for key, value in var.tags :
      can(regex("^[\\p{L}\\p{Z}\\p{N}_.:/=+@-]{1,128}$", key)) && can(regex("^[\\p{L}\\p{Z}\\p{N}_.:/=+@-]{0,256}$", value))
    ])
    error_message = "tags must have keys of 1 to 128 and values of up to 256 letters, digits, spaces, '_', '.', ':', '/', '=', '+', '-' or '@'."
  }

  validation {
    condition     = !anytrue([for key, _ in var.tags : startswith(lower(key), "aws:")])
    error_message = "tags must not have keys that start with aws:, which AWS reserves."
  }

  # IAM ignores upper and lower case in keys.
  validation {
    condition = (
      length(distinct([for key, _ in merge(var.tags, { Application = "", Deployment = "" }) : lower(key)]))
      == length(merge(var.tags, { Application = "", Deployment = "" }))
    )
    error_message = "tags must not have two keys that differ only in case. This includes the module's own keys, Application and Deployment."
  }
}

variable "kms_key_arns" {
  description = "Customer managed KMS keys for the DynamoDB table, the S3 bucket, the log groups and the SQS dead-letter queue. A resource without a key is encrypted with AWS's own keys."
  type = object({
    table  = optional(string)
    bucket = optional(string)
    logs   = optional(string)
    queue  = optional(string)
  })
  default = {}

  validation {
    condition = alltrue([
      for arn in values(var.kms_key_arns) :
      arn == null ? true : can(regex("^arn:[a-z-]+:kms:${local.region}:[0-9]{12}:key/(mrk-[0-9a-f]{32}|[0-9a-f-]{36})$", arn))
    ])
    error_message = "kms_key_arns has an entry that is not the ARN of a KMS key in ${local.region}. Use the key's ARN instead of an alias, such as arn:aws:kms:${local.region}:111122223333:key/1234abcd-12ab-34cd-56ef-1234567890ab."
  }
}

variable "permissions_boundary" {
  description = "ARN of the policy to use as the permissions boundary for all of the module's IAM roles."
  type        = string
  default     = null

  validation {
    condition     = var.permissions_boundary == null ? true : can(regex("^arn:[a-z-]+:iam::([0-9]{12}|aws):policy/.+$", var.permissions_boundary))
    error_message = "permissions_boundary must be the ARN of an IAM policy, such as arn:aws:iam::111122223333:policy/boundary."
  }
}

# Functions

variable "package_file" {
  description = "Path to function.zip, the deployment package that contains all functions. The module uploads it to functions/ in its bucket. Alternatively, set s3_bucket and s3_key."
  type        = string
  default     = null

  validation {
    condition     = var.package_file == null ? true : endswith(var.package_file, ".zip") && fileexists(var.package_file)
    error_message = "package_file must be the path of an existing .zip file: use tidemark-functions-VERSION.zip from a release, or build it with ./mvnw -B package -DskipTests."
  }

  validation {
    condition = (
      var.package_file == null
      ? var.s3_bucket != null && var.s3_key != null
      : var.s3_bucket == null && var.s3_key == null && var.s3_object_version == null
    )
    error_message = "The package must come from one place. Set either package_file, or s3_bucket and s3_key."
  }
}

variable "s3_bucket" {
  description = "S3 bucket that contains function.zip. It must be in the same region as the functions."
  type        = string
  default     = null
}

variable "s3_key" {
  description = "Key of function.zip in s3_bucket. Use a new key for each release, because Terraform does not detect a new object under an existing key."
  type        = string
  default     = null
}

variable "s3_object_version" {
  description = "Version of the function.zip object, if s3_bucket has versioning enabled."
  type        = string
  default     = null
}

variable "runtime" {
  description = "Lambda runtime for the functions. The package requires java25."
  type        = string
  default     = "java25"

  validation {
    condition     = contains(["java25"], var.runtime)
    error_message = "runtime must be java25, because the package is built for Java 25. Omit this input."
  }
}

variable "architecture" {
  description = "CPU architecture of the functions and the servers. arm64 costs 20% less."
  type        = string
  default     = "arm64"

  validation {
    condition     = contains(["arm64", "x86_64"], var.architecture)
    error_message = "architecture must be arm64 or x86_64."
  }
}

variable "memory_mb" {
  description = "Memory size of each function in MB. Lambda allocates CPU in proportion to memory, and 1769 MB corresponds to one vCPU."
  type = object({
    produce      = optional(number, 1769)
    lookup       = optional(number, 1024)
    fetch        = optional(number, 1769)
    admin        = optional(number, 1024)
    transactions = optional(number, 1024)
    schemas      = optional(number, 1024)
    queues       = optional(number, 1024)
    maintenance  = optional(number, 1769)
    wake         = optional(number, 512)
    deliver      = optional(number, 1024)
  })
  default = {}

  validation {
    condition     = alltrue([for mb in values(var.memory_mb) : mb >= 512 && mb <= 10240 && floor(mb) == mb])
    error_message = "memory_mb must be a whole number from 512 to 10240 for every function: the largest request needs 512."
  }
}

variable "subscriber_functions" {
  description = "ARNs of the Lambda functions that subscriptions and queues may invoke, without a version or an alias. If the list is empty, no function is invoked."
  type        = list(string)
  default     = []

  validation {
    condition = alltrue([
      for arn in var.subscriber_functions :
      can(regex("^arn:[a-z-]+:lambda:${local.region}:[0-9]{12}:function:[A-Za-z0-9_-]{1,64}$", arn))
    ])
    error_message = "subscriber_functions must list ARNs of functions in ${local.region}, without a version or an alias, such as arn:aws:lambda:${local.region}:111122223333:function:billing."
  }
}

# With an object type, Terraform would drop a mistyped field without a word. The function admin refuses it.
variable "topics" {
  description = "Topics to create and update, keyed by name, with their partitions, configs, subscriptions and queues. Nothing is ever deleted. See docs/topics-as-code.md."
  type        = any
  default     = {}
  nullable    = false

  validation {
    condition     = can(keys(var.topics))
    error_message = "topics must be a map keyed by topic name, such as { orders = { partitions = 6 } }."
  }
}

variable "max_subscribed_partitions" {
  description = "Maximum total number of partitions across all subscriptions. Each partition can occupy one concurrent execution of deliver and one of your function, so keep this below half of the account's concurrency quota. It also limits how many queues can have a function."
  type        = number
  default     = 100

  validation {
    condition     = var.max_subscribed_partitions >= 1 && var.max_subscribed_partitions <= 100000 && floor(var.max_subscribed_partitions) == var.max_subscribed_partitions
    error_message = "max_subscribed_partitions must be a whole number from 1 to 100000."
  }
}

variable "snap_start" {
  description = "Whether to use Lambda SnapStart, which starts functions from a snapshot and is faster than starting a JVM."
  type        = bool
  default     = true
}

variable "environment" {
  description = "Additional environment variables for all functions."
  type        = map(string)
  default     = {}

  validation {
    condition     = alltrue([for key, _ in var.environment : can(regex("^[A-Z][A-Z0-9_]+$", key))])
    error_message = "environment must have keys of two or more upper-case letters, digits and '_', starting with a letter."
  }

  validation {
    condition = length(setintersection(keys(var.environment), [
      "AWS_ACCESS_KEY", "AWS_ACCESS_KEY_ID", "AWS_DEFAULT_REGION", "AWS_EXECUTION_ENV", "AWS_LAMBDA_FUNCTION_MEMORY_SIZE",
      "AWS_LAMBDA_FUNCTION_NAME", "AWS_LAMBDA_FUNCTION_VERSION", "AWS_LAMBDA_INITIALIZATION_TYPE",
      "AWS_LAMBDA_LOG_GROUP_NAME", "AWS_LAMBDA_LOG_STREAM_NAME", "AWS_LAMBDA_RUNTIME_API", "AWS_REGION",
      "AWS_SECRET_ACCESS_KEY", "AWS_SECRET_KEY", "AWS_SESSION_TOKEN", "LAMBDA_RUNTIME_DIR", "LAMBDA_TASK_ROOT",
    ])) == 0
    error_message = "environment must not have variables that Lambda sets, such as AWS_REGION."
  }

  validation {
    condition = length(setintersection(keys(var.environment), [
      "QUARKUS_LAMBDA_HANDLER", "TIDEMARK_STORE", "TIDEMARK_TABLE", "TIDEMARK_BUCKET", "TIDEMARK_CLUSTER_ID",
      "TIDEMARK_MERGE_MAX_AGE_MINUTES", "TIDEMARK_SWEEP_GRACE_MINUTES", "TIDEMARK_METRICS_NAMESPACE", "TIDEMARK_METRIC_LINES",
      "TIDEMARK_MAX_PARALLEL_READS", "TIDEMARK_READS_FOLLOW_QUOTA",
    ])) == 0
    error_message = "environment must not have variables that the module sets. Use the module's inputs cluster_id, merge_max_age_minutes, sweep_grace_minutes, metrics_namespace, metric_lines, max_parallel_reads and table_name."
  }

  validation {
    condition     = length(base64encode(jsonencode(var.environment))) <= 4000
    error_message = "environment must have at most 3000 bytes: Lambda allows 4 KB for a function, including the module's own variables."
  }

  validation {
    condition = alltrue([
      for pair in split(",", lookup(var.environment, "TIDEMARK_METRICS_DIMENSIONS", "")) :
      can(regex("^[A-Za-z0-9_.-]{1,255}=[!-+.-9;<>-~-][ -+.-<>-~-]{0,254}$", pair)) && !startswith(pair, "FunctionName=")
      if lookup(var.environment, "TIDEMARK_METRICS_DIMENSIONS", "") != ""
    ])
    error_message = "environment: TIDEMARK_METRICS_DIMENSIONS must be Name=value, separated by commas. Names may contain letters, digits, '_', '.' and '-', and must not be FunctionName, which is always added. Values may have up to 255 printable ASCII characters, and must not start with ':'."
  }

  validation {
    condition = (
      length(split(",", lookup(var.environment, "TIDEMARK_METRICS_DIMENSIONS", ""))) <= 10
      && length(distinct([for pair in split(",", lookup(var.environment, "TIDEMARK_METRICS_DIMENSIONS", "")) : split("=", pair)[0]]))
      == length(split(",", lookup(var.environment, "TIDEMARK_METRICS_DIMENSIONS", "")))
    )
    error_message = "environment: TIDEMARK_METRICS_DIMENSIONS must have at most ten dimensions with different names."
  }
}

variable "tracing" {
  description = "Whether the functions in traced_functions send traces to X-Ray."
  type        = bool
  default     = true
}

variable "traced_functions" {
  description = "Functions that send traces. By default, only admin does. At low request rates, tracing almost doubles the price of a small write."
  type        = set(string)
  default     = null

  validation {
    condition     = var.traced_functions == null ? true : length(setsubtract(var.traced_functions, keys(local.every_function))) == 0
    error_message = "traced_functions can only have these names: ${join(", ", keys(local.every_function))}."
  }

  validation {
    condition     = var.tracing || try(length(var.traced_functions), 0) == 0
    error_message = "traced_functions is set, but tracing = false turns off all traces. Remove one of the two."
  }
}

variable "metrics_namespace" {
  description = "CloudWatch namespace for the functions' custom metrics, which cost extra. Set it to an empty string to disable them."
  type        = string
  default     = "Tidemark"

  validation {
    condition     = can(regex("^([A-Za-z0-9._/#-][A-Za-z0-9._/#:-]{0,254})?$", var.metrics_namespace)) && !startswith(var.metrics_namespace, "AWS/")
    error_message = "metrics_namespace must have up to 255 letters, digits, '.', '-', '_', '/', '#' or ':', and must not start with ':' or AWS/."
  }
}

variable "metric_lines" {
  description = "Which invocations write a log line with metrics: all or essential. With essential, successful requests write no such line, but errors are still logged and all alarms work. The default is essential if metrics_namespace is not empty."
  type        = string
  default     = null

  validation {
    condition     = var.metric_lines == null ? true : contains(["all", "essential"], var.metric_lines)
    error_message = "metric_lines must be all or essential."
  }

  validation {
    condition     = var.metric_lines != "essential" || var.metrics_namespace != ""
    error_message = "metric_lines = \"essential\" needs a metrics_namespace. Without one, no metric lines are logged, not even for errors."
  }
}

variable "platform_log_level" {
  description = "Level of Lambda's own platform logs: DEBUG, INFO or WARN. INFO writes two lines per invocation. WARN logs only invocations that crash or time out. Tidemark's own log lines are not affected."
  type        = string
  default     = "WARN"
  nullable    = false

  validation {
    condition     = contains(["DEBUG", "INFO", "WARN"], var.platform_log_level)
    error_message = "platform_log_level must be DEBUG, INFO or WARN."
  }
}

variable "access_log" {
  description = "Fields in the API's access log: full or short. short has only the request ID, the route, the status and any errors, so it does not identify the caller."
  type        = string
  default     = "full"
  nullable    = false

  validation {
    condition     = contains(["full", "short"], var.access_log)
    error_message = "access_log must be full or short. It cannot be disabled, because no other log records the requests that fail before they reach a function."
  }
}

variable "log_retention_days" {
  description = "Retention in days for the logs of the functions and the servers, and for the access log."
  type        = number
  default     = 30

  validation {
    condition = contains(
      [1, 3, 5, 7, 14, 30, 60, 90, 120, 150, 180, 365, 400, 545, 731, 1096, 1827, 2192, 2557, 2922, 3288, 3653],
      var.log_retention_days,
    )
    error_message = "log_retention_days must be a number that CloudWatch Logs supports, such as 7, 30 or 365."
  }
}

# Storage

variable "table_name" {
  description = "Name of the DynamoDB table, if it is not {name}-log, for example after a restore."
  type        = string
  default     = null

  validation {
    condition     = var.table_name == null ? true : can(regex("^[A-Za-z0-9_.-]{3,255}$", var.table_name))
    error_message = "table_name must have 3 to 255 letters, digits, '_', '.' or '-'."
  }
}

variable "table_capacity" {
  description = "Provisioned capacity of the DynamoDB table in units per second, which is cheaper for steady traffic. The tidemark cost command recommends values. By default, the table uses on-demand capacity."
  type = object({
    write_units = number
    read_units  = number
  })
  default = null

  validation {
    condition = var.table_capacity == null ? true : alltrue([
      for units in values(var.table_capacity) : try(units >= 5 && units <= 10000000 && floor(units) == units, false)
    ])
    error_message = "table_capacity must have whole numbers from 5 to 10000000."
  }
}

variable "table_deletion_protection" {
  description = "Whether to protect the DynamoDB table from deletion. To destroy the table, first set this to false and apply."
  type        = bool
  default     = true
}

variable "bucket_force_destroy" {
  description = "Whether terraform destroy may delete the bucket together with all of its records."
  type        = bool
  default     = false
}

variable "bucket_versioning" {
  description = "Whether to enable S3 versioning, which keeps deleted objects for bucket_noncurrent_days. A DynamoDB table that is restored to a point more than 24 hours ago may need those objects."
  type        = bool
  default     = false
}

variable "bucket_noncurrent_days" {
  description = "Days for which deleted objects are kept when versioning is enabled. The DynamoDB table can be restored to any point in the last 35 days."
  type        = number
  default     = 36

  validation {
    condition     = var.bucket_noncurrent_days >= 1 && floor(var.bucket_noncurrent_days) == var.bucket_noncurrent_days
    error_message = "bucket_noncurrent_days must be a whole number of 1 or more."
  }
}

# API

variable "authorization" {
  description = "How callers authenticate: AWS_IAM for signed requests, with permissions by method and path, or JWT for bearer tokens."
  type        = string
  default     = "AWS_IAM"

  validation {
    condition     = contains(["AWS_IAM", "JWT"], var.authorization)
    error_message = "authorization must be AWS_IAM or JWT: routes without authorization are not supported."
  }

  validation {
    condition     = (var.authorization == "JWT") == (var.jwt != null)
    error_message = "jwt must be set if authorization is JWT, and only then."
  }
}

variable "jwt" {
  description = "Settings for JWT authorization: the issuer, the audiences, and the scopes that each function requires. produce, lookup, fetch, transactions and admin must each require a scope. Unless they have their own scopes, schemas and queues require those of admin."
  type = object({
    issuer   = string
    audience = list(string)
    scopes   = optional(map(list(string)), {})
  })
  default = null

  validation {
    condition     = var.jwt == null ? true : startswith(var.jwt.issuer, "https://") && length(var.jwt.audience) > 0
    error_message = "jwt must have an https:// issuer and at least one audience: otherwise every token of the issuer would be accepted."
  }

  validation {
    condition = var.jwt == null ? true : (
      length(var.jwt.audience) <= 50 && alltrue([for _, scopes in var.jwt.scopes : length(scopes) <= 10])
    )
    error_message = "jwt must have at most 50 audiences, and at most 10 scopes for each function: these are API Gateway's limits."
  }

  validation {
    condition = var.jwt == null ? true : alltrue([
      for key, _ in var.jwt.scopes : contains(["produce", "lookup", "fetch", "admin", "transactions", "schemas", "queues"], key)
    ])
    error_message = "jwt.scopes can only have the keys produce, lookup, fetch, admin, transactions, schemas and queues."
  }

  # API Gateway accepts a token if it has one of the scopes.
  validation {
    condition = var.jwt == null ? true : alltrue([
      for key in ["produce", "lookup", "fetch", "transactions", "admin"] : length(compact(lookup(var.jwt.scopes, key, []))) > 0
    ])
    error_message = "jwt.scopes needs a scope for each of produce, lookup, fetch, transactions and admin. Without one, every token of the issuer could call that function, for all topics. An example: scopes = { produce = [\"tidemark/write\"], transactions = [\"tidemark/write\"], lookup = [\"tidemark/read\"], fetch = [\"tidemark/read\"], admin = [\"tidemark/admin\"] }."
  }
}

variable "throttle" {
  description = "Rate limit in requests per second, and burst size, for each route. Requests above the limit get status 429."
  type = object({
    rate_per_second = optional(number, 500)
    burst           = optional(number, 1000)
  })
  default = {}

  validation {
    condition     = var.throttle.rate_per_second > 0 && var.throttle.burst >= 1 && floor(var.throttle.burst) == var.throttle.burst
    error_message = "throttle.rate_per_second must be above 0, and throttle.burst a whole number of 1 or more."
  }
}

variable "route_throttles" {
  description = "Overrides of throttle for individual routes. Each key is an operation in routes.json, such as createTopic."
  type = map(object({
    rate_per_second = number
    burst           = number
  }))
  default = {}

  validation {
    condition = alltrue([
      for _, t in var.route_throttles : t.rate_per_second > 0 && t.burst >= 1 && floor(t.burst) == t.burst
    ])
    error_message = "route_throttles must have rates above 0, and bursts that are whole numbers of 1 or more."
  }

  validation {
    condition     = alltrue([for operation, _ in var.route_throttles : contains(keys(local.routes), operation)])
    error_message = "route_throttles can only have operations from routes.json as keys: ${join(", ", keys(local.routes))}."
  }
}

variable "max_parallel_reads" {
  description = "Number of concurrent function invocations that one large read or search may use. The default is a tenth of the account's unreserved concurrency, limited to between 4 and 250, or 4 if table_capacity is set. Above 250, a search can exceed the request rate limit of S3."
  type        = number
  default     = null

  validation {
    condition     = var.max_parallel_reads == null ? true : contains(range(1, 1001), var.max_parallel_reads)
    error_message = "max_parallel_reads must be a whole number from 1 to 1000."
  }
}

variable "fetch_reserved_concurrency" {
  description = "Reserved concurrency for all reads combined, which prevents readers from using up the concurrency that writers need. -1 reserves none, because new accounts cannot reserve concurrency."
  type        = number
  default     = -1
  nullable    = false

  validation {
    condition     = can(regex("^(-1|[1-9][0-9]*)$", var.fetch_reserved_concurrency))
    error_message = "fetch_reserved_concurrency must be a whole number above 0, or -1. With 0, each read would fail."
  }

  validation {
    condition     = var.fetch_reserved_concurrency < 1 || var.fetch_reserved_concurrency >= coalesce(var.max_parallel_reads, 1)
    error_message = "fetch_reserved_concurrency is the limit for all reads together, so it must be at least max_parallel_reads. Raise it, or lower max_parallel_reads."
  }
}

variable "route_metrics" {
  description = "Whether to enable detailed API Gateway metrics for each route, which cost extra."
  type        = bool
  default     = false
}

# Server

variable "server" {
  description = "Runs servers for Kafka clients on Fargate, with TLS and authentication. By default, there are no servers. [Servers on AWS](../../../docs/servers-on-aws.md#module-settings) explains each field."
  type = object({
    archive_file              = string
    vpc_id                    = string
    subnet_ids                = list(string)
    public_ip                 = optional(bool, false)
    client_security_group_ids = optional(list(string), [])
    client_cidr_blocks        = optional(list(string), [])
    certificate               = string
    key_parameter             = string
    key_parameter_kms_key_arn = optional(string)
    count                     = optional(number, 2)
    cpu                       = optional(number, 512)
    memory_mb                 = optional(number, 2048)
    spot                      = optional(bool, false)
    commit_interval_ms        = optional(number, 250)
    max_early_flushes         = optional(number)
    options                   = optional(list(string), [])
  })
  default = null

  validation {
    condition     = var.server == null ? true : try(endswith(var.server.archive_file, ".tar.gz") && fileexists(var.server.archive_file), false)
    error_message = "server.archive_file must be the path of an existing tidemark-VERSION.tar.gz: ./mvnw -B package -DskipTests builds it in server/target."
  }

  validation {
    condition     = var.server == null ? true : can(regex("^vpc-[0-9a-f]+$", var.server.vpc_id))
    error_message = "server.vpc_id must be the id of a VPC, such as vpc-0123456789abcdef0."
  }

  validation {
    condition = var.server == null ? true : try(
      length(var.server.subnet_ids) >= 1 && length(var.server.subnet_ids) <= 16
      && alltrue([for id in var.server.subnet_ids : can(regex("^subnet-[0-9a-f]+$", id))]),
      false,
    )
    error_message = "server.subnet_ids must have 1 to 16 subnet ids, such as subnet-0123456789abcdef0."
  }

  validation {
    condition     = var.server == null ? true : length(var.server.client_security_group_ids) + length(var.server.client_cidr_blocks) > 0
    error_message = "server needs client_security_group_ids or client_cidr_blocks: otherwise no client can connect."
  }

  validation {
    condition     = var.server == null ? true : alltrue([for id in var.server.client_security_group_ids : can(regex("^sg-[0-9a-f]+$", id))])
    error_message = "server.client_security_group_ids must list security group ids instead of names, such as sg-0123456789abcdef0."
  }

  validation {
    condition = var.server == null ? true : alltrue([
      for block in var.server.client_cidr_blocks :
      try(cidrsubnet(block, 0, 0) == block && cidrnetmask(block) != "" && tonumber(split("/", block)[1]) >= 8, false)
    ])
    error_message = "server.client_cidr_blocks must list your own IPv4 CIDR blocks, from /8 to /32, such as 10.0.0.0/16. The servers cannot be used from the internet."
  }

  validation {
    condition     = var.server == null ? true : can(regex("-----BEGIN CERTIFICATE-----", var.server.certificate))
    error_message = "server.certificate must be the contents of a PEM file, not its path or an ARN, such as file(\"server.pem\")."
  }

  validation {
    condition     = var.server == null ? true : !can(regex("PRIVATE KEY", var.server.certificate))
    error_message = "server.certificate contains a private key, which Terraform would store in its state. Pass only certificates, and store the key in the SSM parameter specified by key_parameter."
  }

  validation {
    condition     = var.server == null ? true : can(regex("^((/[A-Za-z0-9_.-]+)+|[A-Za-z0-9_.-]+)$", var.server.key_parameter))
    error_message = "server.key_parameter must be the name of an SSM parameter, such as /tidemark/server-key. Do not pass its ARN or the key itself."
  }

  validation {
    condition = try(var.server.key_parameter_kms_key_arn, null) == null ? true : can(regex(
      "^arn:[a-z-]+:kms:${local.region}:[0-9]{12}:key/(mrk-[0-9a-f]{32}|[0-9a-f-]{36})$", var.server.key_parameter_kms_key_arn,
    ))
    error_message = "server.key_parameter_kms_key_arn must be the ARN of a KMS key in ${local.region}, not an alias."
  }

  validation {
    condition     = var.server == null ? true : contains(range(17), var.server.count)
    error_message = "server.count must be a whole number from 0 to 16."
  }

  validation {
    condition     = var.server == null ? true : try(contains(local.fargate_memory_mb[var.server.cpu], var.server.memory_mb), false)
    error_message = "server.cpu and server.memory_mb must be a valid Fargate task size with at least 1024 MB: ${join("; ", [for cpu in [256, 512, 1024, 2048, 4096, 8192, 16384] : "cpu ${cpu} with ${min(local.fargate_memory_mb[cpu]...)} to ${max(local.fargate_memory_mb[cpu]...)} in steps of ${local.fargate_memory_mb[cpu][1] - local.fargate_memory_mb[cpu][0]}"])}."
  }

  validation {
    condition = var.server == null ? true : (
      var.server.commit_interval_ms >= 0 && var.server.commit_interval_ms <= 10000
      && floor(var.server.commit_interval_ms) == var.server.commit_interval_ms
    )
    error_message = "server.commit_interval_ms must be a whole number from 0 to 10000."
  }

  validation {
    condition = try(var.server.max_early_flushes, null) == null ? true : (
      contains(range(1001), var.server.max_early_flushes) && var.server.commit_interval_ms > 0
      && !anytrue([for option in var.server.options : startswith(option, "--max-early-flushes")])
    )
    error_message = "server.max_early_flushes must be a whole number from 0 to 1000. It needs a commit interval above 0, and must not also be set in server.options."
  }

  validation {
    condition     = var.server == null ? true : alltrue([for option in var.server.options : can(regex("^--[a-z][a-z-]*(=.*)?$", option))])
    error_message = "server.options must have one option in each element, as --name or --name=value, such as --default-partitions=6."
  }

  validation {
    condition = var.server == null ? true : !anytrue([
      for option in var.server.options : can(regex(
        "^--(data|in-memory|table|bucket|region|endpoint|host|port|kafka-port|advertise|bootstrap-address|tls-cert|tls-key|no-logins|commit-interval|log-format|maintenance-interval)(=|$)",
        option,
      ))
    ])
    error_message = "server.options must not change what the module sets: the stores, addresses, ports, TLS, authentication, the log format and maintenance. For the commit interval, use server.commit_interval_ms."
  }
}

variable "server_images" {
  description = "Container images for the servers. The java image needs Java 25 or later, bash, sed, tar and gzip. The aws_cli image needs the AWS CLI, bash and sha256sum. Both may be in private ECR repositories."
  type = object({
    java    = optional(string, "public.ecr.aws/docker/library/eclipse-temurin:25-jre")
    aws_cli = optional(string, "public.ecr.aws/aws-cli/aws-cli:latest")
  })
  default = {}

  validation {
    condition     = alltrue([for image in values(var.server_images) : can(regex("^[a-z0-9][A-Za-z0-9._/:@-]{0,254}$", image)) && !strcontains(image, "://")])
    error_message = "server_images must contain image names without https://, such as REPOSITORY:TAG or REPOSITORY@DIGEST."
  }
}

# Maintenance

variable "maintenance_schedule" {
  description = "Schedule for maintenance, as an EventBridge Scheduler expression."
  type        = string
  default     = "rate(1 minute)"

  validation {
    condition = can(regex(
      "^(rate\\((1 (minute|hour)|([2-9]|[1-9][0-9]+) (minutes|hours))\\)|cron\\([^ ]+( [^ ]+){5}\\))$", var.maintenance_schedule,
    ))
    error_message = "maintenance_schedule must be a rate such as rate(1 minute), rate(10 minutes) or rate(1 hour), or cron(…) with six fields."
  }
}

variable "maintenance_enabled" {
  description = "Whether maintenance runs on its schedule. Set this to false only during an upgrade or a restore."
  type        = bool
  default     = true
}

variable "maintenance_reserved_concurrency" {
  description = "Maximum number of concurrent maintenance runs. -1 reserves no concurrency, because new accounts cannot reserve any."
  type        = number
  default     = -1

  validation {
    condition     = contains([-1, 1, 2, 3, 4], var.maintenance_reserved_concurrency) || can(regex("^([5-9]|[1-9][0-9]+)$", var.maintenance_reserved_concurrency))
    error_message = "maintenance_reserved_concurrency must be a whole number above 0, or -1. With 0, maintenance would never run."
  }
}

variable "maintenance_helpers" {
  description = "Number of additional function invocations that each maintenance run may start when many partitions are due for maintenance."
  type        = number
  default     = 0
  nullable    = false

  validation {
    condition     = contains(range(101), var.maintenance_helpers)
    error_message = "maintenance_helpers must be a whole number from 0 to 100."
  }

  validation {
    condition     = var.maintenance_helpers == 0 || var.table_capacity == null
    error_message = "maintenance_helpers requires an on-demand DynamoDB table: with provisioned capacity, each helper would take a quarter of table_capacity away from the clients. Remove one of the two."
  }

  validation {
    condition     = var.maintenance_reserved_concurrency < 1 || var.maintenance_reserved_concurrency > var.maintenance_helpers
    error_message = "maintenance_reserved_concurrency includes the helpers, so it must be greater than maintenance_helpers."
  }
}

variable "merge_max_age_minutes" {
  description = "Age in minutes after which batches are merged into a segment, even if the segment would be small."
  type        = number
  default     = 1440

  validation {
    condition = (
      var.merge_max_age_minutes >= 1 && var.merge_max_age_minutes <= 43200
      && floor(var.merge_max_age_minutes) == var.merge_max_age_minutes
    )
    error_message = "merge_max_age_minutes must be a whole number from 1 to 43200 (30 days)."
  }
}

variable "sweep_grace_minutes" {
  description = "Minutes for which an unreferenced S3 object is kept, so that a restored DynamoDB table can still read it. The bucket always keeps it for at least 24 hours."
  type        = number
  default     = 60

  validation {
    condition = (
      var.sweep_grace_minutes >= 60 && var.sweep_grace_minutes <= 43200
      && floor(var.sweep_grace_minutes) == var.sweep_grace_minutes
    )
    error_message = "sweep_grace_minutes must be a whole number from 60 to 43200 (30 days)."
  }
}

# Monitoring

variable "dashboard" {
  description = "Whether to create a CloudWatch dashboard, which costs $3 per month."
  type        = bool
  default     = false
}

variable "alarm_topic_arns" {
  description = "SNS topics to notify when an alarm fires and when it clears. If the list is empty, no alarms are created."
  type        = list(string)
  default     = []

  validation {
    condition = alltrue([
      for arn in var.alarm_topic_arns : can(regex("^arn:[a-z-]+:sns:[a-z0-9-]+:[0-9]{12}:[A-Za-z0-9_-]{1,256}$", arn))
    ])
    error_message = "alarm_topic_arns must list SNS topic ARNs, such as arn:aws:sns:eu-central-1:111122223333:alarms."
  }

  validation {
    condition     = alltrue([for arn in var.alarm_topic_arns : try(split(":", arn)[3], "") == local.region])
    error_message = "alarm_topic_arns must list topics in the same region as the alarms: CloudWatch cannot notify topics in other regions."
  }

  validation {
    condition     = length(var.alarm_topic_arns) <= 5
    error_message = "alarm_topic_arns must have at most 5 topics: this is CloudWatch's limit for an alarm."
  }
}

variable "queue_lag_alarms" {
  description = "Queue lag alarms, keyed by a name of your choice. An alarm fires if its queue lags by lag offsets for 15 minutes, or has a record that is lag_seconds old. Each threshold costs about $0.40 per month, and each queue costs $0.07 for the invocations that measure it, including their logs and traces."
  type        = map(object({ topic = string, group = string, lag = optional(number), lag_seconds = optional(number) }))
  default     = {}

  validation {
    condition = alltrue([
      for key, queue in var.queue_lag_alarms :
      can(regex("^[A-Za-z0-9._-]{1,29}$", key)) && can(regex("^[A-Za-z0-9._-]+/[A-Za-z0-9._-]+$", "${queue.topic}/${queue.group}")) && coalesce(queue.lag, queue.lag_seconds, 0) >= 1 && coalesce(queue.lag_seconds, 1) >= 1
    ])
    error_message = "queue_lag_alarms: keys, topics and groups must have only letters, digits, '.', '_' and '-'. A key can have at most 29 characters, and an alarm needs lag, lag_seconds or both, each at least 1."
  }

  validation {
    condition     = length(var.queue_lag_alarms) == 0 || (length(var.alarm_topic_arns) > 0 && var.metrics_namespace != "")
    error_message = "queue_lag_alarms needs alarm_topic_arns and a metrics_namespace."
  }
}

variable "alarm_thresholds" {
  description = "Alarm thresholds: the p99 durations in ms, the number of API server errors in five minutes, the minutes without a maintenance run, and a subscription's lag in minutes."
  type = object({
    produce_p99_ms              = optional(number, 3000)
    lookup_p99_ms               = optional(number, 3000)
    maintenance_p99_ms          = optional(number, 600000)
    api_server_errors           = optional(number, 5)
    maintenance_missing_minutes = optional(number, 30)
    subscription_lag_minutes    = optional(number, 15)
  })
  default = {}

  validation {
    condition     = alltrue([for value in values(var.alarm_thresholds) : value > 0])
    error_message = "alarm_thresholds must all be above 0."
  }

  # A maintenance run starts no new partition after 80 % of its time. Its time is 14 minutes, or Lambda's 15 minutes minus
  # the margin if that is less.
  validation {
    condition = alltrue([
      for key, ms in var.alarm_thresholds : ms < (key == "maintenance_p99_ms"
        ? 0.8 * min(840000, 900000 - try(tonumber(var.environment["TIDEMARK_MAINTENANCE_MARGIN_MS"]), 15000))
      : 25000)
      if endswith(key, "_p99_ms")
    ])
    error_message = "alarm_thresholds: thresholds in ms must be below 25000, the timeout of the functions. For maintenance the limit is 672000, or less if TIDEMARK_MAINTENANCE_MARGIN_MS is above 60000. A run with a backlog stops at that limit, so a higher threshold would never be reached."
  }

  validation {
    condition = (
      var.alarm_thresholds.maintenance_missing_minutes % 5 == 0
      && var.alarm_thresholds.maintenance_missing_minutes <= 1440
    )
    error_message = "alarm_thresholds.maintenance_missing_minutes must be a multiple of 5, up to 1440: CloudWatch evaluates one day at most."
  }

  validation {
    condition = var.alarm_thresholds.maintenance_missing_minutes >= 10 + try(
      tonumber(regex("^rate\\(([0-9]+) (minute|hour)", var.maintenance_schedule)[0])
      * { minute = 1, hour = 60 }[regex("^rate\\(([0-9]+) (minute|hour)", var.maintenance_schedule)[1]],
      0,
    )
    error_message = "alarm_thresholds.maintenance_missing_minutes must be at least 10 more than the interval of maintenance_schedule: otherwise the alarm would fire between two runs."
  }
}

# Tables

variable "tables" {
  description = "Creates the function that copies topics into Iceberg tables, and the Glue database for those tables. The S3 object is that function's deployment package, lake/target/function.zip. By default, the database is named after the deployment."
  type = object({
    s3_bucket         = string
    s3_key            = string
    s3_object_version = optional(string)
    database          = optional(string)
    interval_minutes  = optional(number, 5)
    memory_mb         = optional(number, 1769)
  })
  default = null

  validation {
    condition     = var.tables == null ? true : contains(range(5, 61), var.tables.interval_minutes)
    error_message = "tables.interval_minutes must be a whole number from 5 to 60."
  }

  validation {
    condition     = var.tables == null ? true : var.tables.memory_mb >= 1024 && var.tables.memory_mb <= 10240
    error_message = "tables.memory_mb must be from 1024 to 10240."
  }

  validation {
    condition     = try(var.tables.database, null) == null ? true : can(regex("^[a-z0-9_]{1,252}$", var.tables.database))
    error_message = "tables.database must have 1 to 252 lower-case letters, digits or '_', which is what Iceberg and Athena allow."
  }
}
