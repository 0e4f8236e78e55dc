# Also creates what the example leaves out. The emulator does not check whether the key exists.
module "tidemark" {
  dashboard = true
  kms_key_arns = {
    for use in ["table", "bucket", "logs", "queue"] :
    use => "arn:aws:kms:eu-central-1:123456789012:key/1234abcd-12ab-34cd-56ef-1234567890ab"
  }
}
