# The free LocalStack stores the module's schedules, but does not run them. It does run rules of EventBridge.
# Without maintenance, retention deletes nothing. Without wake, a subscription does not repeat a call that has failed.
# Each function has its own rule. With a shared one, LocalStack starts each twice a minute.
resource "aws_cloudwatch_event_rule" "each_minute" {
  for_each = toset(length(var.subscriber_functions) > 0 ? ["maintenance", "wake"] : ["maintenance"])

  name                = "tidemark-${each.key}-each-minute"
  schedule_expression = "rate(1 minute)"
}

# The targets have no input, so they get the rule's own event. LocalStack drops an empty one.
resource "aws_cloudwatch_event_target" "each_minute" {
  for_each = aws_cloudwatch_event_rule.each_minute

  rule      = each.value.name
  target_id = each.key
  arn       = module.tidemark.function_alias_arns[each.key]
}
