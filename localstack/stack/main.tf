# Deploys the module to LocalStack, with its endpoints and test credentials. Table and bucket are not protected, so that
# they can be destroyed.
module "tidemark" {
  source = "../../infra/modules/tidemark"

  name         = "tidemark"
  cluster_id   = "local"
  package_file = var.package_file
  architecture = var.architecture

  # Functions run in containers and reach LocalStack under another name.
  environment = {
    TIDEMARK_ENDPOINT       = var.endpoint_of_functions
    AWS_ENDPOINT_URL_LAMBDA = var.endpoint_of_functions
  }

  subscriber_functions = var.subscriber_functions
  topics               = var.topics

  # LocalStack does not support snapshots and traces. Alarms stay off too: it answers 500 when the provider reads them back.
  snap_start = false
  tracing    = false

  table_deletion_protection = false
  bucket_force_destroy      = true
}

provider "aws" {
  access_key                  = "test"
  secret_key                  = "test"
  region                      = "us-east-1"
  s3_use_path_style           = true
  skip_credentials_validation = true
  skip_metadata_api_check     = true

  # S3 Control puts the account's number before the host name, and no such name is known on every machine. So its host
  # is one that never exists, and the emulator gets these requests as their proxy.
  http_proxy = var.endpoint

  # Without an entry, the provider takes the address of AWS for a service.
  endpoints {
    apigateway       = var.endpoint
    apigatewayv2     = var.endpoint
    cloudwatch       = var.endpoint
    cloudwatchlogs   = var.endpoint
    dynamodb         = var.endpoint
    ec2              = var.endpoint
    ecs              = var.endpoint
    events           = var.endpoint
    glue             = var.endpoint
    iam              = var.endpoint
    kms              = var.endpoint
    lambda           = var.endpoint
    s3               = var.endpoint
    s3control        = "http://emulator.invalid"
    scheduler        = var.endpoint
    servicediscovery = var.endpoint
    sns              = var.endpoint
    sqs              = var.endpoint
    sts              = var.endpoint
  }
}
