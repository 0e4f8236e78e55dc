output "policy_json" {
  description = "The policy document, for the policy argument of an aws_iam_policy."
  value       = local.policy_json

  precondition {
    condition     = length(local.statements) > 0
    error_message = "This policy would allow nothing, and IAM rejects empty policies. Specify a topic in write, read, erase or load, a queue in work, or a subscription in replay."
  }

  precondition {
    condition     = local.characters <= 6144
    error_message = "This policy has ${local.characters} characters, but IAM allows 6,144 in a managed policy. Divide the topics among several modules, and attach each policy to the role."
  }
}
