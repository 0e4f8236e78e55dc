variable "package_file" {
  description = "Path of function.zip."
  type        = string
  default     = "../../../../../functions/target/function.zip"
}

variable "archive_file" {
  description = "Path of the server's archive, tidemark-VERSION.tar.gz."
  type        = string
}

variable "certificate_folder" {
  description = "Folder with server.pem and ca.pem. Terraform reads no key."
  type        = string

  validation {
    condition     = fileexists("${var.certificate_folder}/server.pem") && fileexists("${var.certificate_folder}/ca.pem")
    error_message = "certificate_folder must contain server.pem and ca.pem. docs/servers-on-aws.md shows how to create them."
  }
}

variable "region" {
  description = "AWS region of the deployment. The certificate must be made for it."
  type        = string
  default     = "eu-central-1"
}

variable "name" {
  description = "Prefix of all resource names. The certificate must be made for it."
  type        = string
  default     = "orders"
}

variable "server_count" {
  description = "Number of servers."
  type        = number
  default     = 2
}

variable "spot" {
  description = "Run the servers on Fargate Spot."
  type        = bool
  default     = false
}

variable "table_capacity" {
  description = "Fixed capacity of the table, as tidemark cost prints it. Without it, the table is on demand."
  type        = object({ write_units = number, read_units = number })
  default     = null
}

variable "ssh_from" {
  description = "Your public IPv4 address. With it, the example adds a machine with kcat that accepts SSH from there."
  type        = string
  default     = null

  validation {
    condition     = var.ssh_from == null ? true : can(cidrnetmask("${var.ssh_from}/32"))
    error_message = "ssh_from must be one IPv4 address, such as 203.0.113.7."
  }
}

variable "alarm_topic_arns" {
  description = "SNS topics for the alarms. Without a topic there are no alarms."
  type        = list(string)
  default     = []
}

variable "deletion_protection" {
  description = "Protect the table and the bucket with records from deletion."
  type        = bool
  default     = true
}
