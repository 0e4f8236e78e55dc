# Creates a plan of the example without AWS. The policy check reads this plan.
mock_provider "aws" {
  source          = "../../tests/mocks"
  override_during = plan

  mock_data "aws_availability_zones" {
    defaults = { names = ["eu-central-1a", "eu-central-1b"] }
  }
}

variables {
  package_file       = "../../tests/function.zip"
  archive_file       = "../../tests/server.tar.gz"
  certificate_folder = "../../tests"
  ssh_from           = "203.0.113.7"
  alarm_topic_arns   = ["arn:aws:sns:eu-central-1:111122223333:alarms"]
}

run "example_can_be_planned" {
  command = plan

  assert {
    condition     = output.bootstrap_address == "kafka.orders.internal:9092"
    error_message = "The example must have the address that docs/servers-on-aws.md puts into the certificate."
  }

  assert {
    condition     = toset([for endpoint in aws_vpc_endpoint.this : endpoint.vpc_endpoint_type]) == toset(["Gateway"])
    error_message = "The endpoints must be gateways, which are free."
  }
}
