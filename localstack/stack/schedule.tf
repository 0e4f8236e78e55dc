# The free LocalStack stores the module's schedules, but does not run them. It does run rules of EventBridge.
# Without maintenance, retention deletes nothing. Without wake, a subscription does not repeat a call that has failed.
resource "aws_cloudwatch_event_rule" "each_minute" {
  name                = "tidemark-each-minute"
  schedule_expression = "rate(1 minute)"
}

# The targets have no input, so they get the rule's own event. LocalStack drops an empty one.
resource "aws_cloudwatch_event_target" "each_minute" {
  for_each = toset(length(var.subscriber_functions) > 0 ? ["maintenance", "wake"] : ["maintenance"])

  rule      = aws_cloudwatch_event_rule.each_minute.name
  target_id = each.key
  arn       = module.tidemark.function_alias_arns[each.key]
}
