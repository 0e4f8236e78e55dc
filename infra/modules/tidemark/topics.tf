locals {
  # The functions of the declaration, each with the place of its entry.
  declared_functions = flatten([
    for topic, declared in var.topics : [
      for kind in ["subscriptions", "queues"] : [
        for name in try(keys(declared[kind]), []) :
        { place = "topics.${topic}.${kind}.${name}", arn = try("${declared[kind][name].function}:", "") }
      ]
    ]
  ])

  entries_without_right = [
    for entry in local.declared_functions : entry.place
    if entry.arn != "" && !anytrue([for arn in var.subscriber_functions : startswith(entry.arn, "${arn}:")])
  ]
}

# Sends the declaration to admin whenever it changes. A failed call leaves nothing in the state, so the next apply repeats it.
# Keep the default lifecycle_scope: "CRUD" forgets a failed update, and also calls the function to delete.
resource "aws_lambda_invocation" "topics" {
  count = length(var.topics) > 0 ? 1 : 0

  function_name = aws_lambda_function.this["admin"].function_name
  # Unlike a version, this needs no snapshot, and stays the same in an upgrade.
  qualifier = "$LATEST"
  input     = jsonencode({ topics = var.topics })
  # The id is the name, but unknown until a new table exists. So a new table with the old name gets the topics too.
  triggers = { table = aws_dynamodb_table.log.id }

  # A new subscription starts at once, so deliver must already be allowed to call its function.
  depends_on = [aws_iam_role_policy.function, aws_s3_bucket_policy.log, aws_lambda_alias.live]

  lifecycle {
    precondition {
      condition     = length(local.entries_without_right) == 0
      error_message = "Add the functions of these entries to subscriber_functions: ${join(", ", local.entries_without_right)}."
    }
  }
}
