terraform {
  required_version = ">= 1.11"

  required_providers {
    aws = {
      # From about 6.57 on, the provider waits for the field apiStatus of a REST API, which LocalStack 4.14.0 never sends.
      # 6.46 is the newest tested one.
      source  = "hashicorp/aws"
      version = ">= 6.20, < 6.47"
    }
  }
}
