# Copies topics into Iceberg tables, with Glue as catalog. Nothing here exists without var.tables. The function has its own
# package, because Iceberg's libraries would slow down the start of the other functions.
locals {
  tables          = var.tables == null ? {} : { tables = var.tables }
  tables_function = "${var.name}-tables"
  tables_database = coalesce(try(var.tables.database, null), replace(var.name, "-", "_"))
}

resource "aws_glue_catalog_database" "tables" {
  for_each = local.tables

  name        = local.tables_database
  description = "Topics of the Tidemark deployment ${var.name}"
  tags        = local.tags
}

resource "aws_lambda_function" "tables" {
  for_each = local.tables

  function_name     = local.tables_function
  description       = "Tidemark: Copies topics into Iceberg tables"
  role              = aws_iam_role.tables[each.key].arn
  handler           = "io.tidemark.lake.aws.TablesHandler::handleRequest"
  runtime           = var.runtime
  architectures     = [var.architecture]
  memory_size       = each.value.memory_mb
  s3_bucket         = each.value.s3_bucket
  s3_key            = each.value.s3_key
  s3_object_version = each.value.s3_object_version
  tags              = local.tags

  # A run ends before the next one starts. This only saves money: tables stay exact if runs overlap.
  timeout = min(each.value.interval_minutes * 60, 900)

  environment {
    variables = merge(
      var.environment,
      {
        TIDEMARK_TABLE         = local.table_name
        TIDEMARK_BUCKET        = local.bucket_name
        TIDEMARK_GLUE_DATABASE = aws_glue_catalog_database.tables[each.key].name
        # By default, Lambda turns off the optimizing compiler, which suits only short requests.
        JAVA_TOOL_OPTIONS = trimspace("-XX:TieredStopAtLevel=4 ${lookup(var.environment, "JAVA_TOOL_OPTIONS", "")}")
      },
      { for namespace in compact([var.metrics_namespace]) : "TIDEMARK_METRICS_NAMESPACE" => namespace },
    )
  }

  logging_config {
    log_format = "Text"
    log_group  = aws_cloudwatch_log_group.tables[each.key].name
  }

  depends_on = [aws_iam_role_policy.tables, aws_dynamodb_table.log, aws_s3_bucket.log]
}

resource "aws_cloudwatch_log_group" "tables" {
  for_each = local.tables

  name              = "/aws/lambda/${local.tables_function}"
  retention_in_days = var.log_retention_days
  kms_key_id        = var.kms_key_arns.logs
  tags              = local.tags
}

resource "aws_scheduler_schedule" "tables" {
  for_each = local.tables

  name                = local.tables_function
  description         = "Updates the tables"
  group_name          = aws_scheduler_schedule_group.this.name
  schedule_expression = "rate(${each.value.interval_minutes} minutes)"

  flexible_time_window {
    mode = "OFF"
  }

  target {
    arn      = "${local.functions_arn}:${aws_lambda_function.tables[each.key].function_name}"
    role_arn = aws_iam_role.schedule.arn
    input    = jsonencode({})

    retry_policy {
      maximum_retry_attempts       = 2
      maximum_event_age_in_seconds = 60
    }
  }

  depends_on = [aws_iam_role_policy.schedule_tables]
}

# A failed run is not repeated, because the next run does its work.
resource "aws_lambda_function_event_invoke_config" "tables" {
  for_each = local.tables

  function_name                = aws_lambda_function.tables[each.key].function_name
  maximum_retry_attempts       = 0
  maximum_event_age_in_seconds = 60
}

# Each run reports Errors, also as 0. So missing data means that the function does not run.
resource "aws_cloudwatch_metric_alarm" "tables" {
  for_each = { for key, tables in local.tables : key => tables if length(var.alarm_topic_arns) > 0 }

  alarm_name          = "${var.name}-tables"
  alarm_description   = "An Iceberg table failed to update or missed records, or the table updates are not running: run tidemark tables"
  namespace           = "AWS/Lambda"
  metric_name         = "Errors"
  dimensions          = { FunctionName = local.tables_function }
  statistic           = "Sum"
  period              = each.value.interval_minutes * 60 * 3
  evaluation_periods  = 1
  threshold           = 1
  comparison_operator = "GreaterThanOrEqualToThreshold"
  treat_missing_data  = "breaching"
  alarm_actions       = var.alarm_topic_arns
  ok_actions          = var.alarm_topic_arns
  tags                = local.tags
}
