# Tests of the inputs that make logs and traces cheaper.
mock_provider "aws" {
  source          = "./tests/mocks"
  override_during = plan
}

variables {
  package_file         = "./tests/function.zip"
  dashboard            = true
  alarm_topic_arns     = ["arn:aws:sns:eu-central-1:111122223333:alarms"]
  subscriber_functions = ["arn:aws:lambda:eu-central-1:111122223333:function:billing"]
  queue_lag_alarms     = { billing = { topic = "orders", group = "billing", lag = 1000 } }
}

run "all_logs_can_be_on" {
  command = plan

  variables {
    platform_log_level = "INFO"
    metric_lines       = "all"
  }

  assert {
    condition = alltrue([
      for f in aws_lambda_function.this :
      f.logging_config[0].system_log_level == "INFO" && !contains(keys(f.environment[0].variables), "TIDEMARK_METRIC_LINES")
    ])
    error_message = "Each call must have Lambda's lines and a line of metrics."
  }

  assert {
    condition = keys(jsondecode(aws_apigatewayv2_stage.default.access_log_settings[0].format)) == [
      "authorizer_error", "caller", "error", "extended_trace_id", "function_error", "function_ms", "latency_ms", "path",
      "request_id", "response_bytes", "route", "source_ip", "status", "time",
    ]
    error_message = "By default, the access log must have all fields."
  }

  assert {
    condition     = strcontains(aws_cloudwatch_dashboard.this[0].dashboard_body, "\"Records\"")
    error_message = "With all lines, the dashboard must show the records."
  }
}

run "default_logs_keep_errors_and_alarms" {
  command = plan

  variables {
    traced_functions = ["admin", "maintenance"]
    access_log       = "short"
  }

  assert {
    condition = alltrue([
      for key, f in aws_lambda_function.this :
      (f.tracing_config[0].mode == "Active") == contains(["admin", "maintenance"], key)
      && strcontains(aws_iam_role_policy.function[key].policy, "xray:") == contains(["admin", "maintenance"], key)
    ])
    error_message = "Only the chosen functions may send traces."
  }

  assert {
    condition = alltrue([
      for f in aws_lambda_function.this :
      f.logging_config[0].system_log_level == "WARN" && f.environment[0].variables["TIDEMARK_METRIC_LINES"] == "essential"
    ])
    error_message = "Each function must get the settings."
  }

  assert {
    condition = keys(jsondecode(aws_apigatewayv2_stage.default.access_log_settings[0].format)) == [
      "authorizer_error", "error", "function_error", "request_id", "route", "status",
    ]
    error_message = "The short access log must have the route and each error."
  }

  assert {
    condition = (
      length(aws_cloudwatch_metric_alarm.this) + length(aws_cloudwatch_metric_alarm.api) == 6 && length(aws_cloudwatch_metric_alarm.subscription_lag) == 1
      && length(aws_cloudwatch_metric_alarm.queue_lag) == 1
    )
    error_message = "All alarms must stay."
  }

  assert {
    condition = alltrue([
      for metric, shown in { Records = false, ColdStarts = false, Conflicts = false, SealLag = false, MaintenanceFailed = true } :
      strcontains(aws_cloudwatch_dashboard.this[0].dashboard_body, "\"${metric}\"") == shown
    ])
    error_message = "The dashboard must show only metrics that are sent."
  }
}

run "defaults_need_no_traces_and_no_namespace" {
  command = plan

  variables {
    tracing           = false
    metrics_namespace = ""
    queue_lag_alarms  = {}
  }

  assert {
    condition     = !anytrue([for f in aws_lambda_function.this : contains(keys(f.environment[0].variables), "TIDEMARK_METRIC_LINES")])
    error_message = "Without a namespace, there are no lines of metrics to choose from."
  }
}

run "empty_set_traces_no_function" {
  command = plan

  variables {
    traced_functions = []
  }

  assert {
    condition     = alltrue([for f in aws_lambda_function.this : f.tracing_config[0].mode == "PassThrough"])
    error_message = "An empty set must not mean the default."
  }
}

run "rejects_unknown_values" {
  command = plan

  variables {
    traced_functions   = ["producer"]
    platform_log_level = "ERROR"
    metric_lines       = "none"
    access_log         = "off"
    environment        = { TIDEMARK_METRIC_LINES = "essential" }
  }

  expect_failures = [var.traced_functions, var.platform_log_level, var.metric_lines, var.access_log, var.environment]
}

run "rejects_settings_that_contradict_each_other" {
  command = plan

  variables {
    tracing           = false
    traced_functions  = ["admin"]
    metrics_namespace = ""
    metric_lines      = "essential"
    queue_lag_alarms  = {}
  }

  expect_failures = [var.traced_functions, var.metric_lines]
}
