# Creates a plan of the example without AWS. The policy check reads this plan.
mock_provider "aws" {
  source          = "../../tests/mocks"
  override_during = plan
}

variables {
  package_file = "../../tests/function.zip"
}

run "example_can_be_planned" {
  command = plan

  assert {
    condition     = output.cluster_id == "orders-eu"
    error_message = "The example must have the outputs of the module."
  }

  assert {
    condition = alltrue(flatten([
      for s in jsondecode(aws_iam_policy.application.policy).Statement : [
        for arn in s.Resource : strcontains(arn, "/v3/clusters/orders-eu/topics/orders")
      ]
    ]))
    error_message = "The application must have permissions for exactly one topic."
  }

  assert {
    condition = alltrue([
      for route in jsondecode(file("../../routes.json")) : strcontains(
        aws_iam_policy.application.policy,
        "/POST${replace(replace(replace(route.path, "{cluster_id}", "orders-eu"), "{topic_name}", "orders"), "{partition_id}", "*")}\"",
      ) if route.function == "produce"
    ])
    error_message = "The application must be allowed each route that writes."
  }
}
