# Uses the module with a package whose place only the apply knows, as after a download.
terraform {
  required_providers {
    aws = { source = "hashicorp/aws" }
  }
}

resource "terraform_data" "download" {
  input = "./tests/function.zip"
}

module "from_file" {
  source       = "../.."
  package_file = terraform_data.download.output
}

module "from_s3" {
  source    = "../.."
  s3_bucket = terraform_data.download.id
  s3_key    = terraform_data.download.output
}
