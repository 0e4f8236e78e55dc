# Tests of the inputs and of the form of the policy. CallerPoliciesTest checks which routes it allows.
variables {
  api_execution_arn = "arn:aws:execute-api:eu-central-1:111122223333:a1b2c3d4e5/$default"
  cluster_id        = "tidemark"
}

run "each_given_job_has_one_statement" {
  command = plan

  variables {
    write = ["orders"]
    read  = ["orders", "payments", "orders"]
    work  = { jobs = ["packers", "a"], "dlq.packers" = ["packers"] }
    erase = null
  }

  assert {
    condition     = [for s in jsondecode(output.policy_json).Statement : "${s.Sid} ${length(s.Resource)}"] == ["Write 7", "Read 14", "Work 9"]
    error_message = "The policy must have each route once for each topic or queue. Write and Read share the description of orders."
  }

  assert {
    condition = contains(
      jsondecode(output.policy_json).Statement[2].Resource,
      "${var.api_execution_arn}/POST/v3/clusters/tidemark/topics/dlq.packers/queues/packers/deliveries:receive",
    )
    error_message = "A resource must have the API, the method, the cluster, the topic and the group."
  }
}

run "all_jobs_fit_into_one_policy" {
  command = plan

  variables {
    write = ["orders"]
    read  = ["orders"]
    work  = { orders = ["packers"] }
    erase = ["orders"]
    load  = ["orders"]

    replay = { orders = ["billing"] }
  }

  assert {
    condition     = jsondecode(output.policy_json).Statement[*].Sid == ["Write", "Read", "Work", "Erase", "Load", "Replay"]
    error_message = "The policy must have six statements."
  }
}

run "module_without_a_job_is_refused" {
  command         = plan
  expect_failures = [output.policy_json]
}

run "six_topics_can_be_read" {
  command = plan

  variables {
    read = [for n in range(6) : "orders-${n}"]
  }
}

run "policy_above_the_limit_of_iam_is_refused" {
  command = plan

  variables {
    read = [for n in range(7) : "orders-${n}"]
  }

  expect_failures = [output.policy_json]
}

run "wildcards_and_paths_are_refused" {
  command = plan

  variables {
    api_execution_arn = "arn:aws:execute-api:eu-central-1:111122223333:a1b2c3d4e5/*"
    cluster_id        = "*"
    write             = ["orders", "orders*"]
    read              = ["order?"]
    work              = { jobs = ["packers", "*"] }
    erase             = ["orders/partitions"]
    load              = ["$${aws:username}"]
    replay            = { orders = ["*"] }
  }

  expect_failures = [var.api_execution_arn, var.cluster_id, var.write, var.read, var.work, var.erase, var.load, var.replay]
}

run "other_wrong_names_are_refused" {
  command = plan

  variables {
    api_execution_arn = "arn:aws:execute-api:eu-central-1:111122223333:a1b2c3d4e5"
    write             = [""]
    read              = [".."]
    work              = { "*" = ["packers"] }
    erase             = [null]
    load              = [format("%0250d", 1)]
  }

  expect_failures = [var.api_execution_arn, var.write, var.read, var.work, var.erase, var.load]
}

run "topic_without_a_group_is_refused" {
  command = plan

  variables {
    write = ["orders"]
    work  = { jobs = [] }
  }

  expect_failures = [var.work]
}
