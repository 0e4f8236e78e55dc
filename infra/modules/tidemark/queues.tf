# Nothing looks at a queue that nobody polls, so workers cannot report the lag that their absence causes. A schedule asks
# admin for it, with the event of an HTTP request.
resource "aws_scheduler_schedule" "queue_lag" {
  for_each = var.queue_lag_alarms

  name                = "${var.name}-queue-lag-${each.key}"
  description         = "Measures the lag of a queue"
  group_name          = aws_scheduler_schedule_group.this.name
  schedule_expression = "rate(5 minutes)"

  flexible_time_window {
    mode = "OFF"
  }

  target {
    arn      = aws_lambda_alias.live["admin"].arn
    role_arn = aws_iam_role.schedule.arn

    input = jsonencode({
      rawPath        = "/v3/clusters/${var.cluster_id}/topics/${each.value.topic}/queues/${each.value.group}"
      rawQueryString = join("&", compact([each.value.lag == null ? "" : "metric=true", each.value.lag_seconds == null ? "" : "seconds_metric=true"]))
      requestContext = { http = { method = "GET" } }
    })

    # The next call replaces one that is late.
    retry_policy {
      maximum_retry_attempts       = 185
      maximum_event_age_in_seconds = 300
    }

    dead_letter_config {
      arn = aws_sqs_queue.dead_letters.arn
    }
  }
}

# The lag is also sent if it is 0. Missing data means that the queue does not exist, or cannot be read.
resource "aws_cloudwatch_metric_alarm" "queue_lag" {
  for_each = { for key, queue in var.queue_lag_alarms : key => queue if queue.lag != null }

  alarm_name          = "${var.name}-queue-lag-${each.key}"
  alarm_description   = "A queue is ${each.value.lag} offsets behind, or its lag metric is missing: run tidemark queues describe ${each.value.topic} ${each.value.group}"
  namespace           = var.metrics_namespace
  metric_name         = "QueueLag"
  dimensions          = { FunctionName = local.function_names["admin"], Queue = "${each.value.topic}/${each.value.group}" }
  statistic           = "Minimum"
  period              = 300
  evaluation_periods  = 3
  threshold           = each.value.lag
  comparison_operator = "GreaterThanOrEqualToThreshold"
  treat_missing_data  = "breaching"
  alarm_actions       = var.alarm_topic_arns
  ok_actions          = var.alarm_topic_arns
  tags                = local.tags

  depends_on = [aws_scheduler_schedule.queue_lag]
}

# One stuck job is a lag of only 1. Two values must be too high, so that one failed measurement raises no alarm.
resource "aws_cloudwatch_metric_alarm" "queue_lag_seconds" {
  for_each = { for key, queue in var.queue_lag_alarms : key => queue if queue.lag_seconds != null }

  alarm_name          = "${var.name}-queue-age-${each.key}"
  alarm_description   = "A queue has a record that is ${each.value.lag_seconds} seconds old, or its lag metric is missing: run tidemark queues describe ${each.value.topic} ${each.value.group}"
  namespace           = var.metrics_namespace
  metric_name         = "QueueLagSeconds"
  dimensions          = { FunctionName = local.function_names["admin"], Queue = "${each.value.topic}/${each.value.group}" }
  statistic           = "Minimum"
  period              = 300
  evaluation_periods  = 2
  threshold           = each.value.lag_seconds
  comparison_operator = "GreaterThanOrEqualToThreshold"
  treat_missing_data  = "breaching"
  alarm_actions       = var.alarm_topic_arns
  ok_actions          = var.alarm_topic_arns
  tags                = local.tags

  depends_on = [aws_scheduler_schedule.queue_lag]
}
