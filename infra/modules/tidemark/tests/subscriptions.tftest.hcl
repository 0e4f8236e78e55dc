# Tests of what subscriptions need: the stream, its event source mapping, the schedule and the permissions.
mock_provider "aws" {
  source          = "./tests/mocks"
  override_during = plan
}

variables {
  package_file = "./tests/function.zip"
}

run "nothing_without_subscriber_functions" {
  command = plan

  assert {
    condition = (
      !aws_dynamodb_table.log.stream_enabled
      && length(aws_lambda_event_source_mapping.wake) == 0
      && length(aws_lambda_function_event_invoke_config.delivery) == 0
      && !contains(keys(aws_lambda_function.this), "wake")
      && !contains(keys(aws_scheduler_schedule.function), "wake")
    )
    error_message = "Without subscriber functions there must be no stream, no schedule and no function for subscriptions."
  }

  assert {
    condition     = length(aws_lambda_invocation.topics) == 0
    error_message = "Without topics, Terraform must call no function."
  }
}

run "declared_function_must_be_a_subscriber_function" {
  command = plan

  variables {
    subscriber_functions = ["arn:aws:lambda:eu-central-1:111122223333:function:billing"]
    topics = {
      plain  = {}
      orders = { queues = { packers = { start = "latest", function = "arn:aws:lambda:eu-central-1:111122223333:function:billing2" } } }
    }
  }

  expect_failures = [aws_lambda_invocation.topics]
}

run "subscriptions" {
  command = plan

  variables {
    subscriber_functions = ["arn:aws:lambda:eu-central-1:111122223333:function:billing"]
  }

  assert {
    condition     = aws_dynamodb_table.log.stream_enabled && aws_dynamodb_table.log.stream_view_type == "NEW_IMAGE"
    error_message = "The stream must have the new image, because the filter reads it."
  }

  assert {
    condition = (
      one(one(one(aws_lambda_event_source_mapping.wake).filter_criteria).filter).pattern
      == "{\"dynamodb\":{\"Keys\":{\"sk\":{\"S\":[\"H\"]}},\"NewImage\":{\"push\":{\"S\":[\"1\"]}}}}"
    )
    error_message = "Only changes of heads with subscriptions may call the function wake."
  }

  assert {
    condition = (
      one(aws_lambda_event_source_mapping.wake).starting_position == "TRIM_HORIZON"
      && one(aws_lambda_event_source_mapping.wake).maximum_retry_attempts == 5
      && one(aws_lambda_event_source_mapping.wake).maximum_record_age_in_seconds == 3600
    )
    error_message = "The mapping must miss no change when it is new, and must not block the stream for a day."
  }

  assert {
    condition     = aws_scheduler_schedule.function["wake"].schedule_expression == "rate(1 minute)"
    error_message = "The function wake must run every minute, to start lost deliveries again."
  }

  assert {
    condition = alltrue([
      for config in aws_lambda_function_event_invoke_config.delivery :
      config.maximum_retry_attempts == 0 && config.maximum_event_age_in_seconds == 60
    ])
    error_message = "Asynchronous calls must not be repeated or come late."
  }

  assert {
    condition = {
      for key, policy in aws_iam_role_policy.function : key => join(" ", flatten([
        for statement in jsondecode(policy.policy).Statement : statement.Resource
        if contains(statement.Action, "lambda:InvokeFunction")
      ])) if strcontains(policy.policy, "lambda:InvokeFunction")
      } == {
      wake    = "arn:aws:lambda:eu-central-1:111122223333:function:tidemark-deliver:live"
      deliver = "arn:aws:lambda:eu-central-1:111122223333:function:billing arn:aws:lambda:eu-central-1:111122223333:function:billing:*"
    }
    error_message = "Only deliver may call the listed functions, and only wake may call deliver."
  }

  assert {
    condition = (
      aws_lambda_function.this["admin"].environment[0].variables["TIDEMARK_SUBSCRIBER_FUNCTIONS"]
      == "arn:aws:lambda:eu-central-1:111122223333:function:billing"
      && aws_lambda_function.this["wake"].environment[0].variables["TIDEMARK_DELIVER_FUNCTION"] == "tidemark-deliver:live"
    )
    error_message = "The functions must know which functions they may call."
  }
}

run "function_with_an_alias_is_refused" {
  command = plan

  variables {
    subscriber_functions = ["arn:aws:lambda:eu-central-1:111122223333:function:billing:live"]
  }

  expect_failures = [var.subscriber_functions]
}

run "no_alarm_and_no_graph_without_subscriber_functions" {
  command = plan

  variables {
    alarm_topic_arns = ["arn:aws:sns:eu-central-1:111122223333:alarms"]
    dashboard        = true
  }

  assert {
    condition = (
      length(aws_cloudwatch_metric_alarm.subscription_lag) == 0
      && !strcontains(aws_cloudwatch_dashboard.this[0].dashboard_body, "Subscription")
    )
    error_message = "A log without subscribers must not pay for their alarm."
  }
}

run "stuck_subscription_raises_an_alarm" {
  command = plan

  variables {
    subscriber_functions = ["arn:aws:lambda:eu-central-1:111122223333:function:billing"]
    alarm_topic_arns     = ["arn:aws:sns:eu-central-1:111122223333:alarms"]
    alarm_thresholds     = { subscription_lag_minutes = 20 }
    metrics_namespace    = "Shop"
    dashboard            = true
  }

  assert {
    condition = alltrue([
      for alarm in [one(aws_cloudwatch_metric_alarm.subscription_lag)] :
      alarm.namespace == "Shop" && alarm.metric_name == "SubscriptionLag" && alarm.threshold == 1200
      && alarm.dimensions["FunctionName"] == "tidemark-wake" && alarm.treat_missing_data == "breaching"
      && length(alarm.metric_query) == 0 && alarm.alarm_actions == toset(var.alarm_topic_arns)
    ])
    error_message = "One metric of wake must show a high lag, and its absence a wake that does not run."
  }

  assert {
    condition = [
      for widget in jsondecode(aws_cloudwatch_dashboard.this[0].dashboard_body).widgets :
      "${widget.x} ${join(" ", [for series in widget.properties.metrics : "${series[1]}/${series[3]}"])}"
      if startswith(widget.properties.title, "Subscriptions")
      ] == [
      "0 SubscriptionLag/tidemark-wake",
      "12 SubscriptionFailedCalls/tidemark-deliver SubscriptionDeadLetters/tidemark-deliver SubscriptionSkippedOffsets/tidemark-deliver",
    ]
    error_message = "The dashboard must have one row with the four metrics of subscriptions."
  }
}

run "alarm_works_without_a_namespace" {
  command = plan

  variables {
    subscriber_functions = ["arn:aws:lambda:eu-central-1:111122223333:function:billing"]
    alarm_topic_arns     = ["arn:aws:sns:eu-central-1:111122223333:alarms"]
    metrics_namespace    = ""
  }

  assert {
    condition = {
      for key, function in aws_lambda_function.this : key => function.environment[0].variables["TIDEMARK_METRICS_NAMESPACE"]
      if contains(keys(function.environment[0].variables), "TIDEMARK_METRICS_NAMESPACE")
    } == { wake = one(aws_cloudwatch_metric_alarm.subscription_lag).namespace }
    error_message = "Only wake must send metrics, to the namespace of the alarm."
  }
}
