variable "package_file" {
  description = "Path of function.zip."
  type        = string
  default     = "../../../../../functions/target/function.zip"
}

variable "billing_arn" {
  description = "ARN of your Lambda function that gets the orders."
  type        = string
}
