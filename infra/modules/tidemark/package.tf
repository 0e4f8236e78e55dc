# Uploads package_file once, for all functions.
#
# Lambda copies the object when it creates or updates a function, and does not read it later. So Terraform can delete the
# old object first, then upload the new one, and then update the functions. With create_before_destroy, a failed upgrade
# would leave the old object for the next apply to delete, even if that apply goes back to the same key.
resource "aws_s3_object" "package" {
  count = var.package_file == null ? 0 : 1

  bucket = aws_s3_bucket.log.bucket
  key    = "functions/${filesha256(var.package_file)}.zip"
  source = var.package_file

  # S3 allows only ten tags on an object.
  override_provider {
    default_tags {
      tags = {}
    }
  }

  # The object gets the bucket's key. It also gets a version, which Terraform deletes with it.
  depends_on = [aws_s3_bucket_server_side_encryption_configuration.log, aws_s3_bucket_versioning.log]
}
