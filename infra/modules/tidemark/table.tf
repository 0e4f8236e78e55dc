# The state of every partition: head, batch references and time index.
resource "aws_dynamodb_table" "log" {
  name                        = local.table_name
  billing_mode                = var.table_capacity == null ? "PAY_PER_REQUEST" : "PROVISIONED"
  write_capacity              = var.table_capacity == null ? null : var.table_capacity.write_units
  read_capacity               = var.table_capacity == null ? null : var.table_capacity.read_units
  hash_key                    = "pk"
  range_key                   = "sk"
  deletion_protection_enabled = var.table_deletion_protection
  tags                        = local.tags

  # The stream tells the function wake which partitions have changed. Its view type cannot be changed later.
  stream_enabled   = local.subscriptions
  stream_view_type = local.subscriptions ? "NEW_IMAGE" : null

  attribute {
    name = "pk"
    type = "S"
  }

  attribute {
    name = "sk"
    type = "S"
  }

  point_in_time_recovery {
    enabled = true
  }

  # "enabled" is about keys in your account. Without one, DynamoDB encrypts the table with its own key, which is free.
  server_side_encryption {
    enabled     = var.kms_key_arns.table != null
    kms_key_arn = var.kms_key_arns.table
  }
}
