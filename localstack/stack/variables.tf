variable "endpoint" {
  description = "URL of LocalStack."
  type        = string
  default     = "http://127.0.0.1:4566"
}

variable "endpoint_of_functions" {
  description = "URL of LocalStack from inside the containers of the functions."
  type        = string
  default     = "http://localhost.localstack.cloud:4566"
}

variable "package_file" {
  description = "Path of function.zip."
  type        = string
  default     = "../../functions/target/function.zip"
}

variable "subscriber_functions" {
  description = "ARNs of the functions that subscriptions may call, such as arn:aws:lambda:us-east-1:000000000000:function:billing. Without any, there are no subscriptions."
  type        = list(string)
  default     = []
}

variable "topics" {
  description = "Topics with their subscriptions and queues, as in docs/topics-as-code.md."
  type        = any
  default     = {}
}

variable "architecture" {
  description = "Processor of this machine: arm64 or x86_64."
  type        = string
}
