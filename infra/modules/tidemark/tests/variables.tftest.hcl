# Checks that wrong settings are rejected in the plan and do not fail later.
mock_provider "aws" {
  source          = "./tests/mocks"
  override_during = plan
}

variables {
  package_file = "./tests/function.zip"
}

run "accepts_the_longest_name" {
  command = plan

  variables {
    name = "abcdefghijklmnopqrstuvwx"
  }

  assert {
    condition     = length(aws_s3_bucket.log.bucket) <= 63
    error_message = "The bucket's name must not exceed S3's limit."
  }

  assert {
    condition     = alltrue([for role in aws_iam_role.function : length(role.name) <= 64])
    error_message = "Names of roles must not exceed IAM's limit."
  }
}

run "rejects_invalid_strings" {
  command = plan

  variables {
    name                 = "abcdefghijklmnopqrstuvwxy"
    cluster_id           = "a/b"
    table_name           = "a/b"
    package_file         = "./tests/missing.zip"
    runtime              = "java11"
    architecture         = "riscv64"
    maintenance_schedule = "every minute"
    authorization        = "NONE"
    environment          = { "tidemark-store" = "aws" }
    alarm_topic_arns     = ["alarms"]
  }

  expect_failures = [
    var.name, var.cluster_id, var.table_name, var.package_file, var.runtime, var.architecture,
    var.maintenance_schedule, var.authorization, var.environment, var.alarm_topic_arns,
  ]
}

run "rejects_invalid_numbers" {
  command = plan

  variables {
    memory_mb                        = { produce = 511 }
    log_retention_days               = 31
    bucket_noncurrent_days           = 0
    maintenance_reserved_concurrency = 0
    merge_max_age_minutes            = 0
    sweep_grace_minutes              = 59
    throttle                         = { burst = 0 }
    route_throttles                  = { createTopic = { rate_per_second = 0, burst = 1 } }
    alarm_thresholds                 = { maintenance_missing_minutes = 7 }
  }

  expect_failures = [
    var.memory_mb, var.log_retention_days, var.bucket_noncurrent_days, var.maintenance_reserved_concurrency,
    var.throttle, var.route_throttles, var.alarm_thresholds, var.merge_max_age_minutes, var.sweep_grace_minutes,
  ]
}

run "rejects_a_read_without_functions" {
  command = plan

  variables {
    max_parallel_reads = 0
    environment        = { TIDEMARK_MAX_PARALLEL_READS = "400" }
  }

  expect_failures = [var.max_parallel_reads, var.environment]
}

run "rejects_a_limit_that_stops_all_reads" {
  command = plan

  variables {
    fetch_reserved_concurrency = 0
  }

  expect_failures = [var.fetch_reserved_concurrency]
}

run "rejects_a_read_above_the_limit_of_all_reads" {
  command = plan

  variables {
    max_parallel_reads         = 400
    fetch_reserved_concurrency = 399
  }

  expect_failures = [var.fetch_reserved_concurrency]
}

run "rejects_helpers_with_a_fixed_capacity" {
  command = plan

  variables {
    maintenance_helpers = 1
    table_capacity      = { write_units = 25, read_units = 25 }
  }

  expect_failures = [var.maintenance_helpers]
}

run "accepts_highest_values" {
  command = plan

  variables {
    name                 = "amzn-s3"
    tags                 = { for i in range(40) : "Key ä ${i}" => join("", [for _ in range(256) : "v"]) }
    metrics_namespace    = join("", [for _ in range(255) : "n"])
    maintenance_schedule = "rate(1 hour)"
    alarm_topic_arns     = [for i in range(5) : "arn:aws:sns:eu-central-1:111122223333:alarms-${i}"]
    route_throttles      = { createTopic = { rate_per_second = 0.5, burst = 1 } }
    environment = {
      TIDEMARK_METRICS_DIMENSIONS    = "Stage=prod eu,B=1,C=1,D=1,E=1,F=1,G=1,H=1,I=1,J=1"
      TIDEMARK_MAINTENANCE_MARGIN_MS = "60000"
    }
    alarm_thresholds = { maintenance_missing_minutes = 1440, lookup_p99_ms = 24999, maintenance_p99_ms = 671999 }
  }

  assert {
    condition     = aws_cloudwatch_metric_alarm.this["maintenance-has-not-run"].evaluation_periods == 288
    error_message = "The alarm must be able to cover one day."
  }
}

run "accepts_fifty_audiences" {
  command = plan

  variables {
    maintenance_schedule = "rate(20 minutes)"
    authorization        = "JWT"
    jwt = {
      issuer   = "https://login.example.org"
      audience = [for i in range(50) : "audience-${i}"]
      scopes   = { produce = ["p"], lookup = ["l"], fetch = ["f"], admin = ["a"], transactions = [for i in range(10) : "scope-${i}"] }
    }
  }
}

# Each value violates exactly one rule, by the smallest amount.
run "rejects_values_just_above_the_limit" {
  command = plan

  variables {
    name                 = "sthree"
    tags                 = { for i in range(41) : "Key${i}" => "v" }
    environment          = { FILLING = join("", [for _ in range(750) : "four"]) }
    metrics_namespace    = ":n"
    alarm_topic_arns     = [for i in range(6) : "arn:aws:sns:eu-central-1:111122223333:alarms-${i}"]
    throttle             = { burst = 1.5 }
    route_throttles      = { createTopics = { rate_per_second = 1, burst = 1 } }
    maintenance_schedule = "rate(1 minutes)"
    runtime              = "java11"
    max_parallel_reads   = 1001
  }

  expect_failures = [
    var.name, var.tags, var.environment, var.metrics_namespace, var.alarm_topic_arns, var.throttle, var.route_throttles,
    var.maintenance_schedule, var.runtime, var.max_parallel_reads,
  ]
}

run "rejects_names_reserved_by_aws" {
  command = plan

  variables {
    name                 = "xn--tidemark"
    tags                 = { "AWS:team" = "data" }
    environment          = { AWS_REGION = "eu-central-1" }
    metrics_namespace    = "AWS/Tidemark"
    alarm_topic_arns     = ["arn:aws:sns:eu-central-1:111122223333:alarms:5f2c"]
    maintenance_schedule = "cron(0 * * * *)"
  }

  expect_failures = [
    var.name, var.tags, var.environment, var.metrics_namespace, var.alarm_topic_arns, var.maintenance_schedule,
  ]
}

run "rejects_variables_that_the_module_sets" {
  command = plan

  variables {
    tags             = { application = "orders" }
    environment      = { TIDEMARK_SWEEP_GRACE_MINUTES = "120" }
    route_throttles  = { createTopic = { rate_per_second = 1, burst = 1.5 } }
    alarm_topic_arns = ["arn:aws:sns:us-east-1:111122223333:alarms"]
  }

  expect_failures = [var.tags, var.environment, var.route_throttles, var.alarm_topic_arns]
}

run "rejects_repeated_dimension" {
  command = plan

  variables {
    tags        = { Team = join("", [for _ in range(257) : "v"]) }
    environment = { TIDEMARK_METRICS_DIMENSIONS = "Stage=a,Stage=b" }
  }

  expect_failures = [var.tags, var.environment]
}

run "rejects_dimension_function_name" {
  command = plan

  variables {
    environment = { TIDEMARK_METRICS_DIMENSIONS = "FunctionName=a" }
  }

  expect_failures = [var.environment]
}

run "rejects_invalid_dimension" {
  command = plan

  variables {
    environment = { TIDEMARK_METRICS_DIMENSIONS = "Stage=a," }
  }

  expect_failures = [var.environment]
}

run "rejects_alarm_for_more_than_a_day" {
  command = plan

  variables {
    alarm_thresholds = { maintenance_missing_minutes = 1445 }
  }

  expect_failures = [var.alarm_thresholds]
}

run "rejects_alarm_above_the_timeout" {
  command = plan

  variables {
    alarm_thresholds = { lookup_p99_ms = 25000 }
  }

  expect_failures = [var.alarm_thresholds]
}

run "rejects_maintenance_alarm_above_the_longest_run" {
  command = plan

  variables {
    alarm_thresholds = { maintenance_p99_ms = 672000 }
  }

  expect_failures = [var.alarm_thresholds]
}

run "rejects_maintenance_alarm_above_the_run_time_with_margin" {
  command = plan

  variables {
    environment = { TIDEMARK_MAINTENANCE_MARGIN_MS = "150000" }
  }

  expect_failures = [var.alarm_thresholds]
}

run "rejects_alarm_that_starts_between_two_runs" {
  command = plan

  variables {
    maintenance_schedule = "rate(21 minutes)"
  }

  expect_failures = [var.alarm_thresholds]
}

run "rejects_too_many_scopes" {
  command = plan

  variables {
    authorization = "JWT"
    jwt = {
      issuer   = "https://login.example.org"
      audience = ["tidemark"]
      scopes   = { produce = ["p"], lookup = ["l"], fetch = ["f"], admin = ["a"], transactions = [for i in range(11) : "scope-${i}"] }
    }
  }

  expect_failures = [var.jwt]
}

run "rejects_jwt_without_issuer" {
  command = plan

  variables {
    authorization = "JWT"
  }

  expect_failures = [var.authorization]
}

run "rejects_issuer_without_jwt_authorization" {
  command = plan

  variables {
    jwt = { issuer = "https://login.example.org", audience = ["tidemark"], scopes = { produce = ["p"], lookup = ["l"], fetch = ["f"], admin = ["a"], transactions = ["t"] } }
  }

  expect_failures = [var.authorization]
}

run "rejects_jwt_without_audience" {
  command = plan

  variables {
    authorization = "JWT"
    jwt           = { issuer = "https://login.example.org", audience = [], scopes = { produce = ["p"], lookup = ["l"], fetch = ["f"], admin = ["a"], transactions = ["t"] } }
  }

  expect_failures = [var.jwt]
}

run "refuses_tokens_with_no_scope_for_admin" {
  command = plan

  variables {
    authorization = "JWT"
    jwt           = { issuer = "https://login.example.org", audience = ["tidemark"], scopes = { produce = ["p"], lookup = ["l"], fetch = ["f"], transactions = ["t"] } }
  }

  expect_failures = [var.jwt]
}

run "refuses_tokens_with_no_scope_for_transactions" {
  command = plan

  variables {
    authorization = "JWT"
    jwt           = { issuer = "https://login.example.org", audience = ["tidemark"], scopes = { produce = ["p"], lookup = ["l"], fetch = ["f"], admin = ["a"] } }
  }

  expect_failures = [var.jwt]
}

run "refuses_tokens_with_no_scope_for_fetch" {
  command = plan

  variables {
    authorization = "JWT"
    jwt           = { issuer = "https://login.example.org", audience = ["tidemark"], scopes = { produce = ["p"], lookup = ["l"], admin = ["a"], transactions = ["t"] } }
  }

  expect_failures = [var.jwt]
}

run "refuses_tokens_with_an_empty_scope_for_admin" {
  command = plan

  variables {
    authorization = "JWT"
    jwt           = { issuer = "https://login.example.org", audience = ["tidemark"], scopes = { produce = ["p"], lookup = ["l"], fetch = ["f"], admin = [""], transactions = ["t"] } }
  }

  expect_failures = [var.jwt]
}

run "refuses_two_packages" {
  command = plan

  variables {
    s3_bucket            = "releases"
    s3_key               = "function.zip"
    kms_key_arns         = { table = "alias/tidemark" }
    permissions_boundary = "boundary"
  }

  expect_failures = [var.package_file, var.kms_key_arns, var.permissions_boundary]
}

run "refuses_half_a_package_and_a_key_of_another_region" {
  command = plan

  variables {
    package_file = null
    s3_bucket    = "releases"
    kms_key_arns = { logs = "arn:aws:kms:us-east-1:111122223333:key/00000000-0000-0000-0000-00000000000a" }
  }

  expect_failures = [var.package_file, var.kms_key_arns]
}

run "refuses_a_runtime_that_cannot_load_the_package" {
  command = plan

  variables {
    runtime = "java21"
  }

  expect_failures = [var.runtime]
}
