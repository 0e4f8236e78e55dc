# All functions use the same package. Each has its own handler, role, memory, log group, alarms and concurrency.
locals {
  # Without subscriber functions there are no subscriptions, and nothing that costs money for them.
  subscriptions = length(var.subscriber_functions) > 0

  functions = {
    for key, function in local.every_function : key => function
    if local.subscriptions || !contains(["wake", "deliver"], key)
  }

  every_function = {
    produce = {
      description = "Appends records to partitions"
      timeout_s   = 25
      concurrency = -1
      items       = ["dynamodb:GetItem", "dynamodb:BatchGetItem", "dynamodb:Query", "dynamodb:PutItem", "dynamodb:UpdateItem"]
      # The function reads stored records for a repeated request, and to check a condition.
      objects = { data = ["s3:GetObject", "s3:PutObject"], segments = ["s3:GetObject"] }
      lists   = true
      extra   = []
    }
    lookup = {
      description = "Looks up offsets, for example by timestamp"
      timeout_s   = 25
      concurrency = -1
      items       = ["dynamodb:GetItem", "dynamodb:BatchGetItem", "dynamodb:Query"]
      objects     = { data = ["s3:GetObject"], segments = ["s3:GetObject"] }
      lists       = true
      extra       = []
    }
    fetch = {
      description = "Reads records"
      timeout_s   = 25
      concurrency = var.fetch_reserved_concurrency
      items       = ["dynamodb:GetItem", "dynamodb:BatchGetItem", "dynamodb:Query"]
      objects     = { data = ["s3:GetObject"], segments = ["s3:GetObject"] }
      lists       = true
      # For this action, IAM accepts only the resource "*".
      extra = [for _ in range(local.reads_follow_quota ? 1 : 0) : {
        Effect    = "Allow"
        Action    = ["lambda:GetAccountSettings"]
        Resource  = ["*"]
        Condition = { StringEquals = { "aws:RequestedRegion" = local.region } }
      }]
    }
    admin = {
      description = "Manages topics and subscriptions"
      timeout_s   = 25
      concurrency = -1
      items = [
        "dynamodb:GetItem", "dynamodb:BatchGetItem", "dynamodb:Query",
        "dynamodb:PutItem", "dynamodb:UpdateItem", "dynamodb:DeleteItem",
      ]
      # A subscription can begin at a time. To find its first record, the function reads a batch.
      # The tombstone of an erasure is an object if its key is long.
      objects = { data = ["s3:GetObject", "s3:PutObject"], segments = ["s3:GetObject"] }
      lists   = true
      extra   = []
    }
    transactions = {
      description = "Assigns producer ids and ends transactions"
      timeout_s   = 25
      concurrency = -1
      items       = ["dynamodb:GetItem", "dynamodb:BatchGetItem", "dynamodb:Query", "dynamodb:PutItem", "dynamodb:UpdateItem"]
      objects     = {}
      lists       = false
      extra       = []
    }
    schemas = {
      description = "Serves the schema registry"
      timeout_s   = 25
      concurrency = -1
      # Its writes are in extra, because they are limited to the items of the registry.
      items   = ["dynamodb:GetItem", "dynamodb:Query"]
      objects = {}
      lists   = false
      extra = [{
        Effect    = "Allow"
        Action    = ["dynamodb:PutItem"]
        Resource  = [local.table_arn]
        Condition = { "ForAllValues:StringEquals" = { "dynamodb:LeadingKeys" = ["R", "RS", "RG"] } }
      }]
    }
    queues = {
      description = "Hands out the records of queues to workers"
      timeout_s   = 25
      concurrency = -1
      items = [
        "dynamodb:GetItem", "dynamodb:BatchGetItem", "dynamodb:Query",
        "dynamodb:PutItem", "dynamodb:UpdateItem", "dynamodb:DeleteItem",
      ]
      # It writes dead letters.
      objects = { data = ["s3:GetObject", "s3:PutObject"], segments = ["s3:GetObject"] }
      lists   = true
      extra   = []
    }
    maintenance = {
      description = "Merges batches, and deletes old and unused data"
      timeout_s   = 900
      # Limits the cost. Data is safe even if runs overlap.
      concurrency = var.maintenance_reserved_concurrency
      items = [
        "dynamodb:GetItem", "dynamodb:BatchGetItem", "dynamodb:Query",
        "dynamodb:PutItem", "dynamodb:UpdateItem", "dynamodb:DeleteItem",
      ]
      objects = {
        data     = ["s3:GetObject", "s3:DeleteObject"]
        segments = ["s3:GetObject", "s3:PutObject", "s3:AbortMultipartUpload", "s3:DeleteObject"]
      }
      lists = true
      extra = concat(
        [{ Effect = "Allow", Action = ["sqs:SendMessage"], Resource = [local.dead_letter_arn] }],
        [for _ in range(var.maintenance_helpers > 0 ? 1 : 0) : {
          Effect   = "Allow"
          Action   = ["lambda:InvokeFunction"]
          Resource = ["${local.functions_arn}:${var.name}-maintenance:live"]
        }],
      )
    }
    wake = {
      description = "Starts deliver where a subscription or a queue has new records"
      timeout_s   = 60
      concurrency = -1
      items = [
        "dynamodb:GetItem", "dynamodb:BatchGetItem", "dynamodb:Query",
        "dynamodb:PutItem", "dynamodb:UpdateItem", "dynamodb:DeleteItem",
      ]
      objects = {}
      lists   = false
      extra = [
        {
          Effect   = "Allow"
          Action   = ["dynamodb:DescribeStream", "dynamodb:GetRecords", "dynamodb:GetShardIterator", "dynamodb:ListStreams"]
          Resource = ["${local.table_arn}/stream/*"]
        },
        {
          Effect   = "Allow"
          Action   = ["lambda:InvokeFunction"]
          Resource = ["${local.functions_arn}:${var.name}-deliver:live"]
        },
      ]
    }
    deliver = {
      description = "Calls the functions of subscriptions and queues with new records"
      timeout_s   = 900
      concurrency = -1
      items = [
        "dynamodb:GetItem", "dynamodb:BatchGetItem", "dynamodb:Query",
        "dynamodb:PutItem", "dynamodb:UpdateItem", "dynamodb:DeleteItem",
      ]
      # It writes dead letters.
      objects = { data = ["s3:GetObject", "s3:PutObject"], segments = ["s3:GetObject"] }
      lists   = true
      extra = [{
        Effect   = "Allow"
        Action   = ["lambda:InvokeFunction"]
        Resource = flatten([for arn in var.subscriber_functions : [arn, "${arn}:*"]])
      }]
    }
  }

  # These functions run every minute.
  frequent = ["maintenance", "wake"]

  traced_functions = var.traced_functions == null ? toset(["admin"]) : var.traced_functions
  traced           = { for key, _ in local.functions : key => var.tracing && contains(local.traced_functions, key) }

  metric_lines = coalesce(var.metric_lines, var.metrics_namespace == "" ? "all" : "essential")

  # A wide read would use up the read units of a fixed capacity within seconds.
  reads_follow_quota = var.max_parallel_reads == null && var.table_capacity == null
  widest_read        = coalesce(var.max_parallel_reads, local.reads_follow_quota ? 250 : 4)
  fetch_environment = {
    TIDEMARK_MAX_PARALLEL_READS = tostring(var.fetch_reserved_concurrency < 1 ? local.widest_read : min(local.widest_read, var.fetch_reserved_concurrency))
    TIDEMARK_READS_FOLLOW_QUOTA = tostring(local.reads_follow_quota)
  }

  environment = merge(
    var.environment,
    {
      TIDEMARK_STORE      = "aws"
      TIDEMARK_TABLE      = local.table_name
      TIDEMARK_BUCKET     = local.bucket_name
      TIDEMARK_CLUSTER_ID = var.cluster_id

      TIDEMARK_MERGE_MAX_AGE_MINUTES = tostring(var.merge_max_age_minutes)
      TIDEMARK_SWEEP_GRACE_MINUTES   = tostring(var.sweep_grace_minutes)
    },
    local.subscriptions ? {
      TIDEMARK_SUBSCRIBER_FUNCTIONS      = join(",", var.subscriber_functions)
      TIDEMARK_MAX_SUBSCRIBED_PARTITIONS = tostring(var.max_subscribed_partitions)
      TIDEMARK_DELIVER_FUNCTION          = "${var.name}-deliver:live"
    } : {},
    # Without the first option, a snapshot holds the addresses that Java has looked up, and they may be weeks old at a
    # restore. The package cannot set it: Java reads it at the first lookup, which Quarkus makes before our code runs.
    # The second prevents a full collection after the warm-up, which would slow down the first request.
    # The third keeps the quick compiler, which Lambda chooses only without SnapStart. The warm-up is made for it.
    var.snap_start ? {
      JAVA_TOOL_OPTIONS = trimspace("-Dsun.net.inetaddr.ttl=0 -XX:+DisableExplicitGC -XX:TieredStopAtLevel=1 ${lookup(var.environment, "JAVA_TOOL_OPTIONS", "")}")
    } : {},
    { for namespace in compact([var.metrics_namespace]) : "TIDEMARK_METRICS_NAMESPACE" => namespace },
    local.metric_lines == "all" ? {} : { TIDEMARK_METRIC_LINES = local.metric_lines },
  )

  # Only maintenance gets these, so a change of the units publishes no new version of the other functions.
  capacity_environment = var.table_capacity == null ? {} : {
    TIDEMARK_TABLE_WRITE_UNITS = tostring(var.table_capacity.write_units)
    TIDEMARK_TABLE_READ_UNITS  = tostring(var.table_capacity.read_units)
  }
}

resource "aws_lambda_function" "this" {
  for_each = local.functions

  function_name                  = local.function_names[each.key]
  description                    = "Tidemark: ${each.value.description}"
  role                           = aws_iam_role.function[each.key].arn
  handler                        = "io.quarkus.amazon.lambda.runtime.QuarkusStreamHandler::handleRequest"
  runtime                        = var.runtime
  architectures                  = [var.architecture]
  memory_size                    = var.memory_mb[each.key]
  timeout                        = each.value.timeout_s
  source_code_hash               = var.package_file == null ? null : filebase64sha256(var.package_file)
  s3_bucket                      = var.package_file == null ? var.s3_bucket : aws_s3_object.package[0].bucket
  s3_key                         = var.package_file == null ? var.s3_key : aws_s3_object.package[0].key
  s3_object_version              = var.s3_object_version
  publish                        = true
  reserved_concurrent_executions = each.value.concurrency
  tags                           = local.tags

  environment {
    variables = merge(
      local.environment,
      { QUARKUS_LAMBDA_HANDLER = each.key },
      each.key == "fetch" ? local.fetch_environment : {},
      each.key == "maintenance" ? local.capacity_environment : {},
      each.key == "maintenance" && var.maintenance_helpers > 0 ? { TIDEMARK_MAINTENANCE_HELPERS = tostring(var.maintenance_helpers) } : {},
      each.key == "wake" ? local.wake_environment : {},
    )
  }

  dynamic "snap_start" {
    for_each = var.snap_start ? ["PublishedVersions"] : []

    content {
      apply_on = snap_start.value
    }
  }

  tracing_config {
    mode = local.traced[each.key] ? "Active" : "PassThrough"
  }

  logging_config {
    log_format       = "JSON"
    system_log_level = var.platform_log_level
    log_group        = aws_cloudwatch_log_group.function[each.key].name
  }

  # Lambda starts each new version to take a snapshot. Then the function already reads the table and the bucket.
  depends_on = [aws_iam_role_policy.function, aws_dynamodb_table.log, aws_s3_bucket.log]
}

# Callers use this alias. An upgrade or a rollback points it to another version.
resource "aws_lambda_alias" "live" {
  for_each = local.functions

  name             = "live"
  function_name    = aws_lambda_function.this[each.key].function_name
  function_version = aws_lambda_function.this[each.key].version
}

resource "aws_cloudwatch_log_group" "function" {
  for_each = local.functions

  name              = local.log_group_names[each.key]
  retention_in_days = var.log_retention_days
  kms_key_id        = var.kms_key_arns.logs
  tags              = local.tags
}
