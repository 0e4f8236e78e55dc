# Tests of the optional server.
mock_provider "aws" {
  source          = "./tests/mocks"
  override_during = plan
}

override_resource {
  target          = terraform_data.server_upload
  override_during = plan
  values          = { id = "upload" }
}

variables {
  package_file     = "./tests/function.zip"
  alarm_topic_arns = ["arn:aws:sns:eu-central-1:111122223333:alarms"]
  server = {
    archive_file              = "./tests/server.tar.gz"
    vpc_id                    = "vpc-0a1"
    subnet_ids                = ["subnet-0a1"]
    client_security_group_ids = ["sg-0a1"]
    certificate               = "-----BEGIN CERTIFICATE-----"
    key_parameter             = "/tidemark/server-key"
  }
}

run "defaults" {
  command = plan

  assert {
    condition = (
      aws_ecs_service.server[0].desired_count == 2
      && one(aws_ecs_service.server[0].capacity_provider_strategy).capacity_provider == "FARGATE"
      && !aws_ecs_service.server[0].network_configuration[0].assign_public_ip
      && aws_ecs_task_definition.server[0].cpu == "512" && aws_ecs_task_definition.server[0].memory == "2048"
    )
    error_message = "By default there must be two private servers with half a core and 2 GB, not on Spot."
  }

  assert {
    condition = (
      aws_ecs_service.server[0].deployment_minimum_healthy_percent == 100
      && aws_ecs_service.server[0].deployment_circuit_breaker[0].rollback
      && aws_ecs_service.server[0].wait_for_steady_state
    )
    error_message = "Old servers and their archive must stay until the new servers are healthy."
  }

  assert {
    condition = jsondecode(aws_ecs_task_definition.server[0].container_definitions)[1].secrets == [{
      name = "TLS_KEY", valueFrom = "arn:aws:ssm:eu-central-1:111122223333:parameter/tidemark/server-key"
    }]
    error_message = "ECS must read the key from the parameter."
  }

  assert {
    condition     = endswith(jsondecode(aws_ecs_task_definition.server[0].container_definitions)[1].healthCheck.command[3], "/$HTTP_PORT")
    error_message = "The health check must use the port that a server opens last."
  }

  assert {
    condition = {
      for each in jsondecode(aws_ecs_task_definition.server[0].container_definitions)[1].environment :
      each.name => each.value if strcontains(each.name, "SUBSCRIBE")
    } == { TIDEMARK_SUBSCRIBER_FUNCTIONS = "", TIDEMARK_MAX_SUBSCRIBED_PARTITIONS = "100" }
    error_message = "A server must know that the deployment calls no subscriber functions."
  }

  assert {
    condition     = aws_service_discovery_service.server[0].force_destroy == true
    error_message = "A destroy must not fail because Cloud Map still lists a task."
  }

  assert {
    condition     = !can(regex("ssm:|s3:Delete", aws_iam_role_policy.server["server"].policy))
    error_message = "The server must not read parameters, and must not delete objects."
  }

  assert {
    condition = alltrue([
      for rule in aws_security_group.server[0].ingress : rule.security_groups == toset(["sg-0a1"]) && length(rule.cidr_blocks) == 0
    ])
    error_message = "Only the clients may connect."
  }

  assert {
    condition = (
      aws_cloudwatch_metric_alarm.no_healthy_server[0].treat_missing_data == "breaching"
      && aws_cloudwatch_metric_alarm.no_healthy_server[0].metric_name
      == aws_cloudwatch_log_metric_filter.server_healthy[0].metric_transformation[0].name
    )
    error_message = "The alarm must fire when no server logs that it is healthy."
  }

  assert {
    condition = (
      aws_cloudwatch_metric_alarm.throttled_appends[0].treat_missing_data == "notBreaching"
      && aws_cloudwatch_metric_alarm.throttled_appends[0].metric_name
      == aws_cloudwatch_log_metric_filter.server_throttled[0].metric_transformation[0].name
    )
    error_message = "The alarm for throttled appends must count the server's log lines, and be quiet without them."
  }

  assert {
    condition = (
      aws_cloudwatch_metric_alarm.certificate_expires[0].treat_missing_data == "notBreaching"
      && aws_cloudwatch_metric_alarm.certificate_expires[0].period > 3600
      && aws_cloudwatch_metric_alarm.certificate_expires[0].metric_name
      == aws_cloudwatch_log_metric_filter.server_certificate[0].metric_transformation[0].name
    )
    error_message = "The alarm for the certificate must count the server's warnings, and stay on between two of them."
  }

  assert {
    condition = (
      output.server_url == "https://kafka.tidemark.internal:8080"
      && alltrue([for text in output.server_client_settings : startswith(text, "bootstrap.servers=kafka.tidemark.internal:9092\n")])
    )
    error_message = "The outputs must have the name of the servers."
  }

  assert {
    condition = alltrue([
      for key, policy in aws_iam_role_policy.function : anytrue([
        for s in jsondecode(policy.policy).Statement :
        s.Action == jsondecode(policy.policy).Statement[0].Action
        && s.Condition["ForAnyValue:StringEquals"]["dynamodb:LeadingKeys"] == ["U"] if s.Effect == "Deny"
      ])
    ])
    error_message = "No function may read or change users and ACLs."
  }
}

run "other_settings" {
  command = plan

  variables {
    name          = "abcdefghijklmnopqrstuvwx"
    architecture  = "x86_64"
    server_images = { java = "444455556666.dkr.ecr.eu-west-1.amazonaws.com/base/java:25" }
    server = merge(var.server, {
      count                     = 0
      spot                      = true
      cpu                       = 1024
      memory_mb                 = 5120
      max_early_flushes         = 0
      options                   = ["--default-partitions=6"]
      key_parameter_kms_key_arn = "arn:aws:kms:eu-central-1:111122223333:key/1234abcd-12ab-34cd-56ef-1234567890ab"
    })
  }

  assert {
    condition     = length(aws_cloudwatch_metric_alarm.no_healthy_server) == 0
    error_message = "A count of 0 must not fire the alarm."
  }

  assert {
    condition = (
      one(aws_ecs_service.server[0].capacity_provider_strategy).capacity_provider == "FARGATE_SPOT"
      && aws_ecs_task_definition.server[0].runtime_platform[0].cpu_architecture == "X86_64"
      && strcontains(aws_ecs_task_definition.server[0].container_definitions, "-Xmx3072m")
      && jsondecode(aws_ecs_task_definition.server[0].container_definitions)[1].command[2] == "--default-partitions=6"
      && jsondecode(aws_ecs_task_definition.server[0].container_definitions)[1].command[3] == "--max-early-flushes=0"
    )
    error_message = "The tasks must follow the settings."
  }

  assert {
    condition = alltrue([
      for text in ["arn:aws:ecr:eu-west-1:444455556666:repository/base/java\"", "ecr:GetAuthorizationToken", "kms:Decrypt"] :
      strcontains(aws_iam_role_policy.server["server-start"].policy, text)
    ])
    error_message = "ECS must be allowed to pull a private image, and to decrypt the key."
  }

  assert {
    condition     = alltrue([for role in aws_iam_role.server : length(role.name) <= 64])
    error_message = "Names of roles must not exceed IAM's limit."
  }
}

run "rejects_a_vpc_without_host_names" {
  command = plan

  override_data {
    target = data.aws_vpc.server
    values = { enable_dns_support = true, enable_dns_hostnames = false }
  }

  expect_failures = [data.aws_vpc.server]
}

run "rejects_a_subnet_of_another_vpc" {
  command = plan

  variables {
    server = merge(var.server, { vpc_id = "vpc-0b2" })
  }

  expect_failures = [data.aws_subnet.server]
}

run "rejects_a_missing_archive" {
  command = plan

  variables {
    server = merge(var.server, { archive_file = "missing.tar.gz" })
  }

  expect_failures = [var.server]
}

run "rejects_no_subnets" {
  command = plan

  variables {
    server = merge(var.server, { subnet_ids = [] })
  }

  expect_failures = [var.server]
}

run "rejects_no_clients" {
  command = plan

  variables {
    server = merge(var.server, { client_security_group_ids = [] })
  }

  expect_failures = [var.server]
}

run "rejects_the_whole_internet" {
  command = plan

  variables {
    server = merge(var.server, { client_cidr_blocks = ["0.0.0.0/0"] })
  }

  expect_failures = [var.server]
}

run "rejects_a_path_as_certificate" {
  command = plan

  variables {
    server = merge(var.server, { certificate = "server.pem" })
  }

  expect_failures = [var.server]
}

run "rejects_a_key_in_the_certificate" {
  command = plan

  variables {
    server = merge(var.server, { certificate = "-----BEGIN CERTIFICATE-----\n-----BEGIN PRIVATE KEY-----" })
  }

  expect_failures = [var.server]
}

run "rejects_a_key_as_the_name_of_its_parameter" {
  command = plan

  variables {
    server = merge(var.server, { key_parameter = "-----BEGIN PRIVATE KEY-----" })
  }

  expect_failures = [var.server]
}

run "rejects_a_size_that_fargate_lacks" {
  command = plan

  variables {
    server = merge(var.server, { cpu = 256, memory_mb = 4096 })
  }

  expect_failures = [var.server]
}

run "rejects_a_ceiling_without_an_interval" {
  command = plan

  variables {
    server = merge(var.server, { max_early_flushes = 0, commit_interval_ms = 0 })
  }

  expect_failures = [var.server]
}

run "rejects_an_option_that_the_module_sets" {
  command = plan

  variables {
    server = merge(var.server, { options = ["--port=443"] })
  }

  expect_failures = [var.server]
}
