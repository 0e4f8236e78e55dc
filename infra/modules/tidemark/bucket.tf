# Stores the record batches. data/ has one object for each produce request, segments/ has the merged segments.
# functions/ has the package of the functions, and server/ has the archive of the optional server.
resource "aws_s3_bucket" "log" {
  bucket        = local.bucket_name
  force_destroy = var.bucket_force_destroy
  tags          = local.tags
}

resource "aws_s3_bucket_public_access_block" "log" {
  bucket                  = aws_s3_bucket.log.bucket
  block_public_acls       = true
  block_public_policy     = true
  ignore_public_acls      = true
  restrict_public_buckets = true
}

resource "aws_s3_bucket_ownership_controls" "log" {
  bucket = aws_s3_bucket.log.bucket

  rule {
    object_ownership = "BucketOwnerEnforced"
  }
}

resource "aws_s3_bucket_server_side_encryption_configuration" "log" {
  bucket = aws_s3_bucket.log.bucket

  rule {
    # With a bucket key S3 calls KMS less often, which costs less.
    bucket_key_enabled = var.kms_key_arns.bucket != null

    apply_server_side_encryption_by_default {
      sse_algorithm     = var.kms_key_arns.bucket == null ? "AES256" : "aws:kms"
      kms_master_key_id = var.kms_key_arns.bucket
    }
  }
}

# Created only if versioning is on. A bucket with suspended versioning would keep a delete marker for each deleted object.
resource "aws_s3_bucket_versioning" "log" {
  count = var.bucket_versioning ? 1 : 0

  bucket = aws_s3_bucket.log.bucket

  versioning_configuration {
    status = "Enabled"
  }
}

resource "aws_s3_bucket_lifecycle_configuration" "log" {
  bucket = aws_s3_bucket.log.bucket

  rule {
    id     = "abort-incomplete-uploads"
    status = "Enabled"

    filter {}

    abort_incomplete_multipart_upload {
      days_after_initiation = 1
    }
  }

  # Current objects never expire by age, because only the log knows which ones are still used. This rule is also needed
  # without versioning, to remove old versions if the bucket had versioning before.
  rule {
    id     = "expire-deleted-objects"
    status = "Enabled"

    filter {}

    expiration {
      expired_object_delete_marker = true
    }

    noncurrent_version_expiration {
      noncurrent_days = var.bucket_noncurrent_days
    }
  }

  depends_on = [aws_s3_bucket_versioning.log]
}

resource "aws_s3_bucket_policy" "log" {
  bucket = aws_s3_bucket.log.bucket

  # Only denials. The roles of the functions grant access.
  policy = jsonencode({
    Version = "2012-10-17"
    Statement = [
      {
        Sid       = "DenyPlainHttp"
        Effect    = "Deny"
        Principal = "*"
        Action    = "s3:*"
        Resource  = [local.bucket_arn, "${local.bucket_arn}/*"]
        Condition = { Bool = { "aws:SecureTransport" = "false" } }
      },
      {
        # Objects must never be overwritten, so a put must be conditional. The calls that prepare a multipart upload cannot
        # have this condition, but the call that completes it must. A restore copies objects with the same condition.
        Sid       = "DenyOverwriting"
        Effect    = "Deny"
        Principal = "*"
        Action    = "s3:PutObject"
        Resource  = ["${local.bucket_arn}/data/*", "${local.bucket_arn}/segments/*"]
        Condition = {
          Null = { "s3:if-none-match" = "true" }
          Bool = { "s3:ObjectCreationOperation" = "true" }
        }
      },
    ]
  })

  depends_on = [aws_s3_bucket_public_access_block.log]
}
