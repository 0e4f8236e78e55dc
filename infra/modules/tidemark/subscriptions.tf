# What subscriptions and the functions of queues need beside wake and deliver. Nothing of this exists without subscriber
# functions.

# Calls wake for each change of a partition that has a subscription, or a queue with a function. Lambda reads the stream and
# filters it for free.
resource "aws_lambda_event_source_mapping" "wake" {
  count = local.subscriptions ? 1 : 0

  event_source_arn  = aws_dynamodb_table.log.stream_arn
  function_name     = aws_lambda_alias.live["wake"].arn
  batch_size        = 100
  starting_position = "TRIM_HORIZON"
  tags              = local.tags

  # An event that fails again and again must not block the stream. The schedule does the work of lost events.
  maximum_retry_attempts             = 5
  maximum_record_age_in_seconds      = 3600
  bisect_batch_on_function_error     = true
  maximum_batching_window_in_seconds = 0

  filter_criteria {
    filter {
      pattern = jsonencode({
        dynamodb = { Keys = { sk = { S = ["H"] } }, NewImage = { push = { S = ["1"] } } }
      })
    }
  }

  depends_on = [aws_iam_role_policy.function]
}

# Calls that fail or come too late are not repeated, because wake starts lost deliveries again.
resource "aws_lambda_function_event_invoke_config" "delivery" {
  for_each = toset([for key in ["wake", "deliver"] : key if local.subscriptions])

  function_name                = aws_lambda_function.this[each.key].function_name
  qualifier                    = aws_lambda_alias.live[each.key].name
  maximum_retry_attempts       = 0
  maximum_event_age_in_seconds = 60
}

locals {
  with_subscription_alarm = local.subscriptions && length(var.alarm_topic_arns) > 0

  # The alarm needs the lag, so wake sends its metrics even if the other functions send none.
  lag_namespace    = coalesce(var.metrics_namespace, "Tidemark")
  wake_environment = local.with_subscription_alarm ? { TIDEMARK_METRICS_NAMESPACE = local.lag_namespace } : {}
}

# Each minute, wake compares the stored positions with the log, and reports the highest lag, also as 0. So the alarm
# does not depend on deliver. Missing data means that wake does not run, or cannot read a position.
resource "aws_cloudwatch_metric_alarm" "subscription_lag" {
  count = local.with_subscription_alarm ? 1 : 0

  alarm_name          = "${var.name}-subscription-lag"
  alarm_description   = "A subscription or a queue's function is ${var.alarm_thresholds.subscription_lag_minutes} minutes behind, or the lag metric is missing: run tidemark subscriptions, and tidemark queues"
  namespace           = local.lag_namespace
  metric_name         = "SubscriptionLag"
  dimensions          = { FunctionName = local.function_names["wake"] }
  statistic           = "Minimum"
  period              = 300
  evaluation_periods  = 2
  threshold           = var.alarm_thresholds.subscription_lag_minutes * 60
  comparison_operator = "GreaterThanOrEqualToThreshold"
  treat_missing_data  = "breaching"
  alarm_actions       = var.alarm_topic_arns
  ok_actions          = var.alarm_topic_arns
  tags                = local.tags

  # Otherwise it would fire while the first snapshots are taken.
  depends_on = [aws_scheduler_schedule.function]
}
