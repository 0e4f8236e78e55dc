# Every alarm reads one metric, and each metric costs $0.10 a month. So there are only alarms for faults that no other
# alarm notices. docs/operations.md says what each alarm means and what to do.
locals {
  alarms = {
    dead-letters = {
      description = "A maintenance run failed, or a function could not be invoked: see the SQS queue ${local.dead_letter_name}"
      namespace   = "AWS/SQS"
      metric      = "ApproximateNumberOfMessagesVisible"
      dimensions  = { QueueName = local.dead_letter_name }
      statistic   = "Maximum"
      periods     = 1
      threshold   = 1
    }
    maintenance-has-not-run = {
      description = "Maintenance has not run for ${var.alarm_thresholds.maintenance_missing_minutes} minutes"
      namespace   = "AWS/Lambda"
      metric      = "Invocations"
      dimensions  = { FunctionName = local.function_names["maintenance"] }
      statistic   = "Sum"
      periods     = var.alarm_thresholds.maintenance_missing_minutes / 5
      threshold   = 1
    }
    maintenance-duration = merge(local.slow["maintenance"], {
      description = "Maintenance has a backlog: some of its runs in each of the last three hours took too long. Raise the maintenance_helpers input."
      # A run reports its duration when it ends. Long runs end less than once in five minutes.
      period = 3600
    })
    produce-duration = merge(local.slow["produce"], { description = "Write latency has been high for fifteen minutes" })
    lookup-duration  = merge(local.slow["lookup"], { description = "Lookup latency has been high for fifteen minutes" })
  }

  # Alarms on the duration of a function. Three periods in a row must be too slow.
  slow = {
    for key in ["maintenance", "produce", "lookup"] : key => {
      namespace  = "AWS/Lambda"
      metric     = "Duration"
      dimensions = { FunctionName = local.function_names[key] }
      periods    = 3
      threshold  = var.alarm_thresholds["${key}_p99_ms"]
    }
  }
}

resource "aws_cloudwatch_metric_alarm" "this" {
  # A log that needs helpers has long runs although they keep up. Then only maintenance_lag shows a backlog.
  for_each = {
    for key, alarm in local.alarms : key => alarm
    if length(var.alarm_topic_arns) > 0 && !(key == "maintenance-duration" && var.maintenance_helpers > 0 && var.metrics_namespace != "")
  }

  alarm_name          = "${var.name}-${each.key}"
  alarm_description   = each.value.description
  namespace           = each.value.namespace
  metric_name         = each.value.metric
  dimensions          = each.value.dimensions
  statistic           = try(each.value.statistic, null)
  extended_statistic  = each.value.metric == "Duration" ? "p99" : null
  period              = try(each.value.period, 300)
  evaluation_periods  = each.value.periods
  threshold           = each.value.threshold
  comparison_operator = each.key == "maintenance-has-not-run" ? "LessThanThreshold" : "GreaterThanOrEqualToThreshold"
  # A function that does not run has no metrics.
  treat_missing_data = each.key == "maintenance-has-not-run" ? "breaching" : "notBreaching"
  alarm_actions      = var.alarm_topic_arns
  ok_actions         = var.alarm_topic_arns
  tags               = local.tags
}

# Work waits for up to one interval of the schedule. maintenance_missing_minutes is longer than that, so it gives the scale.
resource "aws_cloudwatch_metric_alarm" "maintenance_lag" {
  count = length(var.alarm_topic_arns) > 0 && var.metrics_namespace != "" ? 1 : 0

  alarm_name          = "${var.name}-maintenance-lag"
  alarm_description   = "Maintenance has a backlog: its oldest work has been due for ${2 * var.alarm_thresholds.maintenance_missing_minutes} minutes. Raise the maintenance_helpers input, or memory_mb if the log says that compaction ran out of time."
  namespace           = var.metrics_namespace
  metric_name         = "MaintenanceLag"
  dimensions          = { FunctionName = local.function_names["maintenance"] }
  statistic           = "Maximum"
  period              = var.alarm_thresholds.maintenance_missing_minutes * 60
  evaluation_periods  = 1
  threshold           = 2 * var.alarm_thresholds.maintenance_missing_minutes * 60
  comparison_operator = "GreaterThanOrEqualToThreshold"
  treat_missing_data  = "notBreaching"
  alarm_actions       = var.alarm_topic_arns
  ok_actions          = var.alarm_topic_arns
  tags                = local.tags
}

# This alarm is apart from the others, so that they do not depend on the HTTP API, which localstack/deploy.sh leaves out.
resource "aws_cloudwatch_metric_alarm" "api" {
  count = length(var.alarm_topic_arns) > 0 ? 1 : 0

  alarm_name          = "${var.name}-api-server-errors"
  alarm_description   = "The API returned at least ${var.alarm_thresholds.api_server_errors} 5xx responses in five minutes"
  namespace           = "AWS/ApiGateway"
  metric_name         = "5xx"
  dimensions          = { ApiId = aws_apigatewayv2_api.this.id, Stage = local.stage }
  statistic           = "Sum"
  period              = 300
  evaluation_periods  = 1
  threshold           = var.alarm_thresholds.api_server_errors
  comparison_operator = "GreaterThanOrEqualToThreshold"
  treat_missing_data  = "notBreaching"
  alarm_actions       = var.alarm_topic_arns
  ok_actions          = var.alarm_topic_arns
  tags                = local.tags
}
