# Tests of the alarms, the dashboard and the metrics.
mock_provider "aws" {
  source          = "./tests/mocks"
  override_during = plan
}

variables {
  package_file     = "./tests/function.zip"
  alarm_topic_arns = ["arn:aws:sns:eu-central-1:111122223333:alarms"]
}

run "without_topics_there_are_no_alarms_and_no_dashboard" {
  command = plan

  variables {
    alarm_topic_arns = []
  }

  assert {
    condition     = length(aws_cloudwatch_metric_alarm.this) + length(aws_cloudwatch_metric_alarm.api) + length(aws_cloudwatch_metric_alarm.maintenance_lag) == 0
    error_message = "Alarms that notify nobody must not be created, because they cost money."
  }

  assert {
    condition     = length(aws_cloudwatch_dashboard.this) == 0 && output.dashboard_name == null
    error_message = "The dashboard must be off by default."
  }
}

run "six_alarms_read_one_metric_each" {
  command = plan

  assert {
    condition = toset([for alarm in concat(values(aws_cloudwatch_metric_alarm.this), aws_cloudwatch_metric_alarm.api) : alarm.alarm_name]) == toset([
      "tidemark-api-server-errors", "tidemark-dead-letters", "tidemark-maintenance-has-not-run",
      "tidemark-maintenance-duration", "tidemark-produce-duration", "tidemark-lookup-duration",
    ])
    error_message = "These alarms notice all faults in the table in docs/internals/deployment.md. Every other alarm would cost extra."
  }

  assert {
    condition     = alltrue([for alarm in concat(values(aws_cloudwatch_metric_alarm.this), aws_cloudwatch_metric_alarm.api) : length(alarm.metric_query) == 0])
    error_message = "Alarms must not use metric math, because each metric in it costs extra."
  }

  assert {
    condition     = alltrue([for alarm in concat(values(aws_cloudwatch_metric_alarm.this), aws_cloudwatch_metric_alarm.api) : startswith(alarm.namespace, "AWS/")])
    error_message = "Alarms must not need the functions' own metrics, which can be switched off."
  }

  assert {
    condition = alltrue([
      for alarm in concat(values(aws_cloudwatch_metric_alarm.this), aws_cloudwatch_metric_alarm.api) :
      alarm.alarm_actions == toset(var.alarm_topic_arns) && alarm.ok_actions == toset(var.alarm_topic_arns)
    ])
    error_message = "Every alarm must notify the topics when it starts and when it ends."
  }
}

run "maintenance_has_alarms" {
  command = plan

  assert {
    condition = (
      aws_cloudwatch_metric_alarm.this["maintenance-has-not-run"].treat_missing_data == "breaching"
      && aws_cloudwatch_metric_alarm.this["maintenance-has-not-run"].comparison_operator == "LessThanThreshold"
      && aws_cloudwatch_metric_alarm.this["maintenance-has-not-run"].evaluation_periods == 6
    )
    error_message = "The alarm must start after 30 minutes without maintenance."
  }

  assert {
    condition = (
      aws_cloudwatch_metric_alarm.this["dead-letters"].threshold == 1
      && aws_cloudwatch_metric_alarm.this["dead-letters"].comparison_operator == "GreaterThanOrEqualToThreshold"
    )
    error_message = "One dead letter must start the alarm."
  }

  assert {
    condition = [
      for alarm in aws_cloudwatch_metric_alarm.maintenance_lag :
      "${alarm.metric_name} ${alarm.dimensions.FunctionName} ${alarm.threshold} ${alarm.period} ${alarm.treat_missing_data}"
    ] == ["MaintenanceLag tidemark-maintenance 3600 1800 notBreaching"]
    error_message = "The alarm must start when work has been due for an hour, and not for an idle log."
  }

  # Runs that use all their time start every 15 minutes.
  assert {
    condition = (
      aws_cloudwatch_metric_alarm.this["maintenance-duration"].period
      >= 2 * aws_lambda_function.this["maintenance"].timeout
    )
    error_message = "Every period of the duration alarm must contain a maintenance run, also with a backlog."
  }

  assert {
    condition = alltrue([
      for key in ["maintenance", "produce", "lookup"] :
      aws_cloudwatch_metric_alarm.this["${key}-duration"].extended_statistic == "p99"
      && aws_cloudwatch_metric_alarm.this["${key}-duration"].threshold < aws_lambda_function.this[key].timeout * 1000
    ])
    error_message = "The duration alarm must start before the function times out."
  }
}

run "empty_namespace_sends_no_metrics" {
  command = plan

  variables {
    dashboard         = true
    metrics_namespace = ""
  }

  assert {
    condition = alltrue([
      for f in aws_lambda_function.this :
      !contains(keys(f.environment[0].variables), "TIDEMARK_METRICS_NAMESPACE")
    ])
    error_message = "Without a namespace, no function must send metrics."
  }

  assert {
    condition     = length(aws_cloudwatch_metric_alarm.maintenance_lag) == 0
    error_message = "An alarm without its metric must not be created."
  }

  assert {
    condition     = !strcontains(aws_cloudwatch_dashboard.this[0].dashboard_body, "SealLag")
    error_message = "Without metrics, the dashboard must not show them."
  }
}

run "dashboard_shows_every_function" {
  command = plan

  variables {
    dashboard = true
  }

  assert {
    condition = alltrue([
      for f in aws_lambda_function.this :
      strcontains(aws_cloudwatch_dashboard.this[0].dashboard_body, "\"${f.function_name}\"")
    ])
    error_message = "The dashboard shows every function."
  }

  assert {
    condition     = endswith(aws_cloudwatch_dashboard.this[0].dashboard_name, "-eu-central-1")
    error_message = "Names that are global in an account must contain the region."
  }
}

run "queue_has_an_alarm_on_its_lag" {
  command = plan

  variables {
    alarm_topic_arns = ["arn:aws:sns:eu-central-1:111122223333:alarms"]
    queue_lag_alarms = { billing = { topic = "orders", group = "billing", lag = 1000 } }
  }

  assert {
    condition = jsondecode(aws_scheduler_schedule.queue_lag["billing"].target[0].input) == {
      rawPath        = "/v3/clusters/${var.cluster_id}/topics/orders/queues/billing"
      rawQueryString = "metric=true"
      requestContext = { http = { method = "GET" } }
    }
    error_message = "The schedule must send the event that QueueLagMetricTest sends."
  }

  assert {
    condition = alltrue([
      for alarm in [aws_cloudwatch_metric_alarm.queue_lag["billing"]] :
      alarm.metric_name == "QueueLag" && alarm.threshold == 1000 && alarm.treat_missing_data == "breaching"
      && alarm.dimensions == tomap({ FunctionName = "tidemark-admin", Queue = "orders/billing" })
    ])
    error_message = "The alarm must read the metric that admin sends for this queue."
  }
}

run "queue_has_an_alarm_on_the_age_of_its_oldest_record" {
  command = plan

  variables {
    alarm_topic_arns = ["arn:aws:sns:eu-central-1:111122223333:alarms"]
    queue_lag_alarms = {
      age  = { topic = "orders", group = "billing", lag_seconds = 600 }
      both = { topic = "orders", group = "packers", lag = 1000, lag_seconds = 60 }
    }
  }

  assert {
    condition = [
      for schedule in aws_scheduler_schedule.queue_lag : jsondecode(schedule.target[0].input).rawQueryString
    ] == ["seconds_metric=true", "metric=true&seconds_metric=true"]
    error_message = "A schedule must ask only for the metrics that have an alarm."
  }

  assert {
    condition = keys(aws_cloudwatch_metric_alarm.queue_lag) == ["both"] && [
      for alarm in aws_cloudwatch_metric_alarm.queue_lag_seconds : "${alarm.metric_name} ${alarm.dimensions.Queue} ${alarm.threshold}"
    ] == ["QueueLagSeconds orders/billing 600", "QueueLagSeconds orders/packers 60"]
    error_message = "Each threshold must have its alarm."
  }
}

run "refuses_a_queue_alarm_without_a_threshold" {
  command = plan

  variables {
    alarm_topic_arns = ["arn:aws:sns:eu-central-1:111122223333:alarms"]
    queue_lag_alarms = { billing = { topic = "orders", group = "billing" } }
  }

  expect_failures = [var.queue_lag_alarms]
}

run "refuses_a_queue_alarm_without_metrics" {
  command = plan

  variables {
    alarm_topic_arns  = ["arn:aws:sns:eu-central-1:111122223333:alarms"]
    metrics_namespace = ""
    queue_lag_alarms  = { billing = { topic = "orders", group = "billing", lag = 1000 } }
  }

  expect_failures = [var.queue_lag_alarms]
}
