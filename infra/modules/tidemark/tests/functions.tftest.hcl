# Tests of the functions, their permissions and the maintenance schedule.
mock_provider "aws" {
  source          = "./tests/mocks"
  override_during = plan
}

variables {
  package_file = "./tests/function.zip"
}

run "one_function_per_handler" {
  command = plan

  assert {
    condition = alltrue([
      for key, f in aws_lambda_function.this : f.environment[0].variables["QUARKUS_LAMBDA_HANDLER"] == key
    ])
    error_message = "Each function must run the handler in its name."
  }

  assert {
    condition = (
      toset(keys(aws_lambda_function.this))
      == toset(["produce", "lookup", "fetch", "admin", "transactions", "schemas", "queues", "maintenance"])
    )
    error_message = "There must be a function for every handler of the package."
  }

  assert {
    condition = alltrue([
      for f in aws_lambda_function.this :
      f.environment[0].variables["TIDEMARK_STORE"] == "aws"
      && f.environment[0].variables["TIDEMARK_TABLE"] == aws_dynamodb_table.log.name
      && f.environment[0].variables["TIDEMARK_BUCKET"] == aws_s3_bucket.log.bucket
      && f.environment[0].variables["TIDEMARK_CLUSTER_ID"] == "tidemark"
      && f.environment[0].variables["TIDEMARK_MERGE_MAX_AGE_MINUTES"] == "1440"
      && f.environment[0].variables["TIDEMARK_SWEEP_GRACE_MINUTES"] == "60"
      && f.environment[0].variables["JAVA_TOOL_OPTIONS"] == "-Dsun.net.inetaddr.ttl=0 -XX:+DisableExplicitGC -XX:TieredStopAtLevel=1"
      && f.environment[0].variables["TIDEMARK_METRICS_NAMESPACE"] == "Tidemark"
    ])
    error_message = "Each function must use the table and bucket of this deployment."
  }

  assert {
    condition = alltrue([
      for key, f in aws_lambda_function.this : f.timeout == (key == "maintenance" ? 900 : 25)
    ])
    error_message = "HTTP functions must time out before API Gateway does. Maintenance must have Lambda's longest timeout."
  }

  assert {
    condition = alltrue([
      for f in aws_lambda_function.this : f.publish && f.snap_start[0].apply_on == "PublishedVersions"
    ])
    error_message = "Functions must start from a snapshot of a published version."
  }

  assert {
    condition = alltrue([
      for key, f in aws_lambda_function.this :
      f.tracing_config[0].mode == (key == "admin" ? "Active" : "PassThrough")
      && strcontains(aws_iam_role_policy.function[key].policy, "xray:") == (key == "admin")
    ])
    error_message = "By default, only admin may send traces."
  }

  assert {
    condition     = alltrue([for g in aws_cloudwatch_log_group.function : g.retention_in_days == 30])
    error_message = "Logs must expire."
  }
}

run "global_names_contain_the_region" {
  command = plan

  assert {
    condition = alltrue([
      for name in concat(
        [for role in aws_iam_role.function : role.name],
        [aws_iam_role.schedule.name, aws_s3_bucket.log.bucket],
      ) : endswith(name, "-eu-central-1")
    ])
    error_message = "Names that are global in an account must contain the region."
  }
}

run "each_function_is_called_on_a_schedule" {
  command = plan

  assert {
    condition = (
      toset(keys(aws_scheduler_schedule.function)) == toset(keys(aws_lambda_function.this))
      && alltrue([for s in aws_scheduler_schedule.function : s.state == "ENABLED" && s.target[0].input == "{}"])
    )
    error_message = "Every function must be called with an empty event, so that its SnapStart version stays active."
  }

  assert {
    condition = alltrue([
      for key, s in aws_scheduler_schedule.function :
      s.schedule_expression == (key == "maintenance" ? "rate(1 minute)" : "cron(0 4 * * ? *)")
    ])
    error_message = "Maintenance must run every minute, and the other functions once a day."
  }

  assert {
    condition = alltrue([
      for s in aws_scheduler_schedule.function :
      s.target[0].retry_policy[0].maximum_retry_attempts > 0
      && s.target[0].retry_policy[0].maximum_event_age_in_seconds == 300
    ])
    error_message = "Calls must be retried for five minutes, because a new SnapStart version is not active at once."
  }

  assert {
    condition = (
      jsondecode(aws_iam_role_policy.schedule.policy).Statement[0].Action == ["lambda:InvokeFunction"]
      && toset(jsondecode(aws_iam_role_policy.schedule.policy).Statement[0].Resource) == toset([
        for f in aws_lambda_function.this : "arn:aws:lambda:eu-central-1:111122223333:function:${f.function_name}:live"
      ])
    )
    error_message = "The schedules must have permission to call these functions, and no others."
  }
}

run "failed_maintenance_leaves_a_message" {
  command = plan

  assert {
    condition     = aws_lambda_function.this["maintenance"].reserved_concurrent_executions == -1
    error_message = "New accounts cannot reserve concurrency, so the default must be -1."
  }

  assert {
    condition     = aws_lambda_function_event_invoke_config.maintenance.maximum_retry_attempts == 0
    error_message = "A failed run must not be retried, because the next one starts within a minute."
  }

  assert {
    condition = (
      alltrue([
        for s in aws_scheduler_schedule.function :
        s.target[0].dead_letter_config[0].arn == aws_sqs_queue.dead_letters.arn
      ])
      && aws_lambda_function_event_invoke_config.maintenance.destination_config[0].on_failure[0].destination
      == aws_sqs_queue.dead_letters.arn
    )
    error_message = "Runs that fail and calls that reach no function must leave a message in the queue."
  }
}

run "maintenance_can_be_stopped_and_limited" {
  command = plan

  variables {
    maintenance_enabled              = false
    maintenance_reserved_concurrency = 1
  }

  assert {
    condition     = !strcontains(aws_iam_role_policy.function["maintenance"].policy, "lambda:")
    error_message = "Without helpers, maintenance must not be allowed to invoke a function."
  }

  assert {
    condition = alltrue([
      for key, s in aws_scheduler_schedule.function : s.state == (key == "maintenance" ? "DISABLED" : "ENABLED")
    ])
    error_message = "maintenance_enabled must not stop the other schedules."
  }

  assert {
    condition = alltrue([
      for key, f in aws_lambda_function.this : f.reserved_concurrent_executions == (key == "maintenance" ? 1 : -1)
    ])
    error_message = "maintenance_reserved_concurrency must not limit the other functions."
  }
}

run "width_of_a_read_follows_the_quota" {
  command = plan

  assert {
    condition = (
      aws_lambda_function.this["fetch"].environment[0].variables.TIDEMARK_MAX_PARALLEL_READS == "250"
      && aws_lambda_function.this["fetch"].environment[0].variables.TIDEMARK_READS_FOLLOW_QUOTA == "true"
      && aws_lambda_function.this["fetch"].reserved_concurrent_executions == -1
      && [for key, p in aws_iam_role_policy.function : key if strcontains(p.policy, "lambda:GetAccountSettings")] == ["fetch"]
    )
    error_message = "Only fetch may ask for the quota, and it must reserve nothing, as a new account requires."
  }
}

run "reserved_concurrency_limits_the_width" {
  command = plan

  variables {
    fetch_reserved_concurrency = 20
  }

  assert {
    condition     = local.fetch_environment == { TIDEMARK_MAX_PARALLEL_READS = "20", TIDEMARK_READS_FOLLOW_QUOTA = "true" }
    error_message = "One read must not be wider than all reads together."
  }
}

run "fixed_capacity_keeps_reads_narrow" {
  command = plan

  variables {
    table_capacity = { write_units = 80, read_units = 40 }
  }

  assert {
    condition = (
      local.fetch_environment == { TIDEMARK_MAX_PARALLEL_READS = "4", TIDEMARK_READS_FOLLOW_QUOTA = "false" }
      && !strcontains(aws_iam_role_policy.function["fetch"].policy, "lambda:")
    )
    error_message = "With a fixed capacity, a read must use four functions."
  }
}

run "reads_can_be_widened_and_limited" {
  command = plan

  variables {
    max_parallel_reads         = 1000
    fetch_reserved_concurrency = 1000
  }

  assert {
    condition = alltrue([
      for key, f in aws_lambda_function.this :
      lookup(f.environment[0].variables, "TIDEMARK_MAX_PARALLEL_READS", "") == (key == "fetch" ? "1000" : "")
      && f.reserved_concurrent_executions == (key == "fetch" ? 1000 : -1) && !local.reads_follow_quota
    ])
    error_message = "Only fetch must get the width of a read and the limit."
  }

  assert {
    condition = (
      aws_apigatewayv2_stage.default.default_route_settings[0].throttling_rate_limit >= 2 * 250
      && aws_apigatewayv2_stage.default.default_route_settings[0].throttling_burst_limit >= var.max_parallel_reads
    )
    error_message = "A read starts up to 250 requests a second. The throttle must leave as many to followers, and admit the widest read at once."
  }
}

run "helpers_can_only_invoke_maintenance" {
  command = plan

  variables {
    maintenance_helpers              = 12
    maintenance_reserved_concurrency = 120
    alarm_topic_arns                 = ["arn:aws:sns:eu-central-1:111122223333:alarms"]
  }

  assert {
    condition = (
      !contains(keys(aws_cloudwatch_metric_alarm.this), "maintenance-duration")
      && strcontains(aws_cloudwatch_metric_alarm.maintenance_lag[0].alarm_description, "maintenance_helpers")
    )
    error_message = "With helpers, the lag must be the only alarm for a backlog, and name its cure."
  }

  assert {
    condition = [
      for s in jsondecode(aws_iam_role_policy.function["maintenance"].policy).Statement :
      endswith(one(s.Resource), ":function:tidemark-maintenance:live") if contains(s.Action, "lambda:InvokeFunction")
    ] == [true]
    error_message = "Maintenance must be allowed to invoke its own alias, and nothing else."
  }

  assert {
    condition = alltrue([
      for key, f in aws_lambda_function.this :
      lookup(f.environment[0].variables, "TIDEMARK_MAINTENANCE_HELPERS", "") == (key == "maintenance" ? "12" : "")
    ])
    error_message = "Only maintenance must get the number of helpers."
  }
}

run "package_file_is_uploaded_once" {
  command = plan

  assert {
    condition     = aws_s3_object.package[*].key == ["functions/${filesha256(var.package_file)}.zip"]
    error_message = "There must be one object, with the hash of the package in its key."
  }

  assert {
    condition = alltrue([
      for f in aws_lambda_function.this :
      f.filename == null && f.s3_bucket == aws_s3_bucket.log.bucket && f.s3_key == aws_s3_object.package[0].key
      && f.source_code_hash == filebase64sha256(var.package_file)
    ])
    error_message = "All functions must use that object, and must have its hash."
  }

  assert {
    condition = (
      aws_s3_object.package[0].tags == null
      && length(aws_s3_object.package[0].override_provider[0].default_tags[0].tags) == 0
    )
    error_message = "The object must have no tags, because S3 allows only ten."
  }
}

run "package_from_s3" {
  command = plan

  variables {
    package_file      = null
    s3_bucket         = "releases"
    s3_key            = "tidemark/1.0.0/function.zip"
    s3_object_version = "v1"
  }

  assert {
    condition = alltrue([
      for f in aws_lambda_function.this :
      f.filename == null && f.s3_bucket == "releases" && f.s3_key == "tidemark/1.0.0/function.zip"
      && f.s3_object_version == "v1"
    ])
    error_message = "All functions must use the package in S3."
  }

  assert {
    condition     = length(aws_s3_object.package) == 0
    error_message = "The module must upload nothing."
  }
}

# The plan fails if the number of uploads depends on an unknown value.
run "package_that_only_the_apply_knows_is_planned" {
  command = plan

  module {
    source = "./tests/computed-package"
  }
}

run "permissions_boundary_limits_every_role" {
  command = plan

  variables {
    permissions_boundary = "arn:aws:iam::111122223333:policy/boundary"
  }

  assert {
    condition = alltrue([
      for role in concat(values(aws_iam_role.function), [aws_iam_role.schedule]) :
      role.permissions_boundary == "arn:aws:iam::111122223333:policy/boundary"
    ])
    error_message = "Every role must have the permissions boundary."
  }
}

run "roles_have_only_necessary_permissions" {
  command = plan

  assert {
    condition = alltrue(flatten([
      for key in ["lookup", "fetch"] : [
        for s in jsondecode(aws_iam_role_policy.function[key].policy).Statement : [
          for action in s.Action : !can(regex("(Put|Update|Delete)(Item|Object)", action))
        ]
      ]
    ]))
    error_message = "Functions that only read must not have permission to write."
  }

  assert {
    condition = alltrue(flatten([
      for key in ["produce", "lookup", "fetch", "admin", "transactions", "schemas", "queues"] : [
        for s in jsondecode(aws_iam_role_policy.function[key].policy).Statement : [
          for action in s.Action : action != "s3:DeleteObject"
        ]
      ]
    ]))
    error_message = "Only maintenance may delete objects."
  }

  assert {
    condition     = !strcontains(aws_iam_role_policy.function["transactions"].policy, "s3:")
    error_message = "The function transactions must have no access to objects."
  }

  assert {
    condition = [
      for s in jsondecode(aws_iam_role_policy.function["schemas"].policy).Statement :
      s.Condition["ForAllValues:StringEquals"]["dynamodb:LeadingKeys"]
      if s.Effect == "Allow" && can(regex("s3:|dynamodb:(Put|Update|Delete)", join(" ", s.Action)))
    ] == [["R", "RS", "RG"]]
    error_message = "The function schemas must write only the items of the registry."
  }

  assert {
    condition = alltrue(flatten([
      for policy in aws_iam_role_policy.function : [
        for s in jsondecode(policy.policy).Statement : [for action in s.Action : !strcontains(action, "*")]
      ]
    ]))
    error_message = "Policies must not have wildcards in actions."
  }

  assert {
    condition     = length(toset([for p in aws_iam_role_policy.function : p.policy])) == 8
    error_message = "Each function must have its own permissions."
  }
}

run "tracing_and_snapshots_can_be_off" {
  command = plan

  variables {
    tracing    = false
    snap_start = false
  }

  assert {
    condition     = !anytrue([for p in aws_iam_role_policy.function : strcontains(p.policy, "xray:")])
    error_message = "Without tracing, no role may have permissions for X-Ray."
  }

  assert {
    condition     = alltrue([for f in aws_lambda_function.this : length(f.snap_start) == 0])
    error_message = "snap_start = false must turn snapshots off."
  }
}
