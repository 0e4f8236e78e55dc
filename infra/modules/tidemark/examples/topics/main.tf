# A deployment with a topic, a subscription and a queue. docs/topics-as-code.md has all fields.
module "tidemark" {
  source = "../.."

  package_file         = var.package_file
  subscriber_functions = [var.billing_arn]

  topics = {
    orders = {
      partitions    = 6
      configs       = { "retention.ms" = "-1" }
      subscriptions = { billing = { function = var.billing_arn, start = "earliest" } }
      queues        = { packers = { start = "earliest" } }
    }
  }
}

provider "aws" {}
