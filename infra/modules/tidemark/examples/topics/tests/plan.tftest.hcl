mock_provider "aws" {
  source          = "../../tests/mocks"
  override_during = plan
}

run "deployment_can_deliver" {
  command = plan

  variables {
    package_file = "../../tests/function.zip"
    billing_arn  = "arn:aws:lambda:eu-central-1:111122223333:function:billing"
  }

  assert {
    condition     = contains(keys(module.tidemark.function_names), "deliver")
    error_message = "The subscription needs the function deliver."
  }
}
