# A healthy server logs one line a minute, and the alarm counts these lines. The metrics of ECS cannot replace them: they
# also count a server that fails at each start, or does not answer.
locals {
  with_server_alarm = var.server == null ? false : var.server.count > 0 && length(var.alarm_topic_arns) > 0

  healthy_metric = {
    namespace = coalesce(var.metrics_namespace, "Tidemark")
    name      = "${local.server_name}-healthy"
  }
}

resource "aws_cloudwatch_log_metric_filter" "server_healthy" {
  count = local.with_server_alarm ? 1 : 0

  name           = local.healthy_metric.name
  log_group_name = aws_cloudwatch_log_group.server[0].name
  pattern        = "{ $.message = \"the server is healthy\" }"

  metric_transformation {
    namespace = local.healthy_metric.namespace
    name      = local.healthy_metric.name
    value     = "1"
  }
}

resource "aws_cloudwatch_metric_alarm" "no_healthy_server" {
  count = local.with_server_alarm ? 1 : 0

  alarm_name          = "${var.name}-no-healthy-server"
  alarm_description   = "No server has been healthy for five minutes: see the log group ${local.server_log_group}"
  namespace           = local.healthy_metric.namespace
  metric_name         = local.healthy_metric.name
  statistic           = "Sum"
  period              = 60
  evaluation_periods  = 5
  threshold           = 1
  comparison_operator = "LessThanThreshold"
  treat_missing_data  = "breaching"
  alarm_actions       = var.alarm_topic_arns
  ok_actions          = var.alarm_topic_arns
  tags                = local.tags

  # Otherwise it would fire while the first servers start.
  depends_on = [aws_ecs_service.server, aws_cloudwatch_log_metric_filter.server_healthy]
}

# A server logs this line once a minute while its metric tidemark_commit_interval_stretch_ratio is above 1.
resource "aws_cloudwatch_log_metric_filter" "server_throttled" {
  count = local.with_server_alarm ? 1 : 0

  name           = "${local.server_name}-throttled"
  log_group_name = aws_cloudwatch_log_group.server[0].name
  pattern        = "{ $.message = \"the stores throttle appends, so the commit interval is stretched\" }"

  metric_transformation {
    namespace = local.healthy_metric.namespace
    name      = "${local.server_name}-throttled"
    value     = "1"
  }
}

resource "aws_cloudwatch_metric_alarm" "throttled_appends" {
  count = local.with_server_alarm ? 1 : 0

  alarm_name          = "${var.name}-throttled-appends"
  alarm_description   = "DynamoDB or S3 has been throttling appends for fifteen minutes, which increases the latency of Kafka producers"
  namespace           = local.healthy_metric.namespace
  metric_name         = aws_cloudwatch_log_metric_filter.server_throttled[0].metric_transformation[0].name
  statistic           = "Sum"
  period              = 300
  evaluation_periods  = 3
  threshold           = 1
  comparison_operator = "GreaterThanOrEqualToThreshold"
  treat_missing_data  = "notBreaching"
  alarm_actions       = var.alarm_topic_arns
  ok_actions          = var.alarm_topic_arns
  tags                = local.tags
}

# From 30 days before the end of its certificate, a server logs this line once an hour.
resource "aws_cloudwatch_log_metric_filter" "server_certificate" {
  count = local.with_server_alarm ? 1 : 0

  name           = "${local.server_name}-certificate"
  log_group_name = aws_cloudwatch_log_group.server[0].name
  pattern        = "{ $.message = \"renew the certificate*\" }"

  metric_transformation {
    namespace = local.healthy_metric.namespace
    name      = "${local.server_name}-certificate"
    value     = "1"
  }
}

resource "aws_cloudwatch_metric_alarm" "certificate_expires" {
  count = local.with_server_alarm ? 1 : 0

  alarm_name          = "${var.name}-certificate-expires"
  alarm_description   = "The servers' certificate expires within 30 days: see the log group ${local.server_log_group} for the expiry time"
  namespace           = local.healthy_metric.namespace
  metric_name         = aws_cloudwatch_log_metric_filter.server_certificate[0].metric_transformation[0].name
  statistic           = "Sum"
  period              = 7200
  evaluation_periods  = 1
  threshold           = 1
  comparison_operator = "GreaterThanOrEqualToThreshold"
  treat_missing_data  = "notBreaching"
  alarm_actions       = var.alarm_topic_arns
  ok_actions          = var.alarm_topic_arns
  tags                = local.tags
}
