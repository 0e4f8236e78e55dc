# Uploads package_file once, for all functions.
#
# Lambda copies the object when it creates or updates a function, and does not read it later. So Terraform can delete the
# old object first, then upload the new one, and then update the functions. With create_before_destroy, a failed upgrade
# would leave the old object for the next apply to delete, even if that apply goes back to the same key.
resource "aws_s3_object" "package" {
  # This tests for null, and also has a result if only the apply knows the path: [*] makes an empty list of null, and no
  # string has an attribute. The result of "== null" would be unknown, which count refuses.
  count = can(var.package_file[*].no_attribute) ? 0 : 1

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
