# Tests of the table and the bucket.
mock_provider "aws" {
  source          = "./tests/mocks"
  override_during = plan
}

variables {
  package_file = "./tests/function.zip"
}

run "table_is_protected" {
  command = plan

  assert {
    condition     = aws_dynamodb_table.log.name == "tidemark-log"
    error_message = "The name of the table must start with the name of the deployment."
  }

  assert {
    condition     = aws_dynamodb_table.log.hash_key == "pk" && aws_dynamodb_table.log.range_key == "sk"
    error_message = "The table must have the keys pk and sk."
  }

  assert {
    condition     = aws_dynamodb_table.log.billing_mode == "PAY_PER_REQUEST"
    error_message = "The table must be billed by request."
  }

  assert {
    condition     = aws_dynamodb_table.log.point_in_time_recovery[0].enabled
    error_message = "The table must have point-in-time recovery."
  }

  assert {
    condition     = aws_dynamodb_table.log.deletion_protection_enabled
    error_message = "The table must have deletion protection."
  }

  assert {
    condition     = !aws_dynamodb_table.log.server_side_encryption[0].enabled
    error_message = "By default the table must use DynamoDB's own key: each request to a key in the account costs extra."
  }
}

run "bucket_is_private_and_objects_are_never_overwritten" {
  command = plan

  assert {
    condition     = aws_s3_bucket.log.bucket == "tidemark-log-111122223333-eu-central-1"
    error_message = "The bucket's name must contain account and region."
  }

  assert {
    condition = alltrue([
      aws_s3_bucket_public_access_block.log.block_public_acls,
      aws_s3_bucket_public_access_block.log.block_public_policy,
      aws_s3_bucket_public_access_block.log.ignore_public_acls,
      aws_s3_bucket_public_access_block.log.restrict_public_buckets,
    ])
    error_message = "The bucket must block public access."
  }

  assert {
    condition     = aws_s3_bucket_ownership_controls.log.rule[0].object_ownership == "BucketOwnerEnforced"
    error_message = "The bucket must not use ACLs."
  }

  assert {
    condition     = !aws_s3_bucket.log.force_destroy
    error_message = "Terraform must not destroy a bucket with records."
  }

  assert {
    condition = anytrue([
      for s in jsondecode(aws_s3_bucket_policy.log.policy).Statement :
      s.Effect == "Deny" && try(s.Condition.Bool["aws:SecureTransport"], "") == "false"
    ])
    error_message = "The bucket must deny plain HTTP."
  }

  assert {
    condition = anytrue([
      for s in jsondecode(aws_s3_bucket_policy.log.policy).Statement :
      s.Effect == "Deny" && try(s.Condition.Null["s3:if-none-match"], "") == "true"
      && contains(tolist(s.Resource), "arn:aws:s3:::tidemark-log-111122223333-eu-central-1/data/*")
    ])
    error_message = "The bucket must deny puts to data/ that could overwrite an object."
  }

  assert {
    condition = alltrue([
      for s in jsondecode(aws_s3_bucket_policy.log.policy).Statement : s.Effect == "Deny"
    ])
    error_message = "The bucket's policy must not allow anything."
  }

  assert {
    condition     = one(aws_s3_bucket_lifecycle_configuration.log.rule[0].abort_incomplete_multipart_upload).days_after_initiation == 1
    error_message = "Incomplete uploads must be removed after one day."
  }

  assert {
    condition = alltrue([
      for rule in aws_s3_bucket_lifecycle_configuration.log.rule :
      alltrue([for expiration in rule.expiration : expiration.expired_object_delete_marker])
    ])
    error_message = "Delete markers must be removed, and current objects must never expire by age."
  }

  assert {
    condition     = length(aws_s3_bucket_versioning.log) == 0
    error_message = "Without bucket_versioning, versioning must not be configured: a suspended one would keep delete markers."
  }

  assert {
    condition = anytrue([
      for rule in aws_s3_bucket_lifecycle_configuration.log.rule :
      try(one(rule.expiration).expired_object_delete_marker, false)
      && try(one(rule.noncurrent_version_expiration).noncurrent_days, 0) == 36
    ])
    error_message = "Old versions must expire, also after versioning was turned off."
  }
}

run "versioning_keeps_deleted_objects" {
  command = plan

  variables {
    bucket_versioning      = true
    bucket_noncurrent_days = 20
  }

  assert {
    condition     = aws_s3_bucket_versioning.log[0].versioning_configuration[0].status == "Enabled"
    error_message = "bucket_versioning must turn versioning on."
  }

  assert {
    condition = anytrue([
      for rule in aws_s3_bucket_lifecycle_configuration.log.rule :
      try(one(rule.noncurrent_version_expiration).noncurrent_days, 0) == 20
    ])
    error_message = "Deleted objects must be removed after bucket_noncurrent_days."
  }
}

run "restored_table_can_replace_the_first_one" {
  command = plan

  variables {
    table_name = "tidemark-log-restored"
  }

  assert {
    condition = (
      aws_dynamodb_table.log.name == "tidemark-log-restored"
      && aws_lambda_function.this["produce"].environment[0].variables["TIDEMARK_TABLE"] == "tidemark-log-restored"
      && strcontains(aws_iam_role_policy.function["produce"].policy, ":table/tidemark-log-restored\"")
    )
    error_message = "Functions and roles must use the name of the restored table."
  }
}

run "without_own_keys_roles_have_no_kms_permissions" {
  command = plan

  assert {
    condition = !anytrue([
      for p in concat(values(aws_iam_role_policy.function), [aws_iam_role_policy.schedule]) : strcontains(p.policy, "kms:")
    ])
    error_message = "Roles must not have KMS permissions that they do not need."
  }

  assert {
    condition     = aws_sqs_queue.dead_letters.sqs_managed_sse_enabled
    error_message = "The queue must be encrypted."
  }
}

run "own_keys_encrypt_everything" {
  command = plan

  variables {
    kms_key_arns = {
      table  = "arn:aws:kms:eu-central-1:111122223333:key/00000000-0000-0000-0000-00000000000a"
      bucket = "arn:aws:kms:eu-central-1:111122223333:key/00000000-0000-0000-0000-00000000000b"
      logs   = "arn:aws:kms:eu-central-1:111122223333:key/00000000-0000-0000-0000-00000000000c"
      queue  = "arn:aws:kms:eu-central-1:111122223333:key/mrk-0000000000000000000000000000000d"
    }
  }

  assert {
    condition = (
      aws_dynamodb_table.log.server_side_encryption[0].enabled
      && aws_dynamodb_table.log.server_side_encryption[0].kms_key_arn == var.kms_key_arns.table
      && aws_sqs_queue.dead_letters.kms_master_key_id == var.kms_key_arns.queue
      && alltrue([
        for group in concat(values(aws_cloudwatch_log_group.function), [aws_cloudwatch_log_group.api]) :
        group.kms_key_id == var.kms_key_arns.logs
      ])
      && alltrue([
        for rule in aws_s3_bucket_server_side_encryption_configuration.log.rule :
        rule.bucket_key_enabled
        && rule.apply_server_side_encryption_by_default[0].sse_algorithm == "aws:kms"
        && rule.apply_server_side_encryption_by_default[0].kms_master_key_id == var.kms_key_arns.bucket
      ])
    )
    error_message = "The table, the bucket, the logs and the queue must use their keys."
  }

  # For each role: the last letter of each key, and the allowed actions.
  assert {
    condition = {
      for key, p in merge(aws_iam_role_policy.function, { schedule = aws_iam_role_policy.schedule }) : key => join(" ", [
        for s in jsondecode(p.policy).Statement :
        "${substr(one(s.Resource), -1, 1)}:${join("+", [for action in s.Action : trimprefix(action, "kms:")])}"
        if startswith(s.Action[0], "kms:")
      ])
      } == {
      admin        = "a:Decrypt b:Decrypt+GenerateDataKey"
      transactions = "a:Decrypt"
      schemas      = "a:Decrypt"
      lookup       = "a:Decrypt b:Decrypt"
      fetch        = "a:Decrypt b:Decrypt"
      produce      = "a:Decrypt b:Decrypt+GenerateDataKey"
      queues       = "a:Decrypt b:Decrypt+GenerateDataKey"
      maintenance  = "a:Decrypt b:Decrypt+GenerateDataKey d:Decrypt+GenerateDataKey"
      schedule     = "d:Decrypt+GenerateDataKey"
    }
    error_message = "Each role must only have the KMS permissions that its function needs."
  }
}
