variable "api_execution_arn" {
  description = "The api_execution_arn output of the tidemark module."
  type        = string
  nullable    = false

  validation {
    condition     = can(regex("^arn:aws[a-z-]*:execute-api:[a-z0-9-]+:[0-9]{12}:[a-z0-9]+/[\\w$-]+$", var.api_execution_arn))
    error_message = "api_execution_arn must be the api_execution_arn output of the tidemark module. It ends with the stage, such as arn:aws:execute-api:eu-central-1:111122223333:abc123/$default."
  }
}

variable "cluster_id" {
  description = "The cluster_id output of the tidemark module."
  type        = string
  nullable    = false

  validation {
    condition     = can(regex("^[A-Za-z0-9_-]{1,64}$", var.cluster_id))
    error_message = "cluster_id must have 1 to 64 letters, digits, '-' or '_'."
  }
}

locals {
  # A name with "*", "?", "/" or "$" would change what a path allows. "." and ".." are no names, but steps of a path.
  topic_name = "^(?:[\\w.-]{3,249}|[\\w-][\\w.-]?|\\.[\\w-])$"
  group_name = replace(local.topic_name, "249", "255")
}

variable "write" {
  description = "Topics that the caller may write to."
  type        = list(string)
  default     = []
  nullable    = false

  validation {
    condition     = alltrue([for topic in var.write : can(regex(local.topic_name, topic))])
    error_message = "write must list full topic names, without wildcards: 1 to 249 letters, digits, '.', '_' or '-'."
  }
}

variable "read" {
  description = "Topics that the caller may read, search, count, follow and describe."
  type        = list(string)
  default     = []
  nullable    = false

  validation {
    condition     = alltrue([for topic in var.read : can(regex(local.topic_name, topic))])
    error_message = "read must list full topic names, without wildcards: 1 to 249 letters, digits, '.', '_' or '-'."
  }
}

variable "work" {
  description = "Existing queues whose records the caller may receive and acknowledge, as a map from topic to groups, such as { jobs = [\"packers\"] }."
  type        = map(list(string))
  default     = {}
  nullable    = false

  validation {
    condition     = alltrue([for topic in keys(var.work) : can(regex(local.topic_name, topic))])
    error_message = "The keys of work must be full topic names, without wildcards: 1 to 249 letters, digits, '.', '_' or '-'."
  }

  validation {
    condition = alltrue([
      for groups in values(var.work) : try(length(groups) > 0 && alltrue([for group in groups : can(regex(local.group_name, group))]), false)
    ])
    error_message = "Each topic in work must have at least one group, without wildcards: 1 to 255 letters, digits, '.', '_' or '-'."
  }
}

variable "erase" {
  description = "Topics from which the caller may erase keys with tidemark erase. The caller can also read these topics, and can read and erase their dead letters and the dead letters of all queues."
  type        = list(string)
  default     = []
  nullable    = false

  validation {
    condition     = alltrue([for topic in var.erase : can(regex(local.topic_name, topic))])
    error_message = "erase must list full topic names, without wildcards: 1 to 249 letters, digits, '.', '_' or '-'."
  }
}

variable "load" {
  description = "Existing topics into which the caller may load files with tidemark load. The caller can also read these topics, read all schemas, and read and write the checkpoints of all loads."
  type        = list(string)
  default     = []
  nullable    = false

  validation {
    condition     = alltrue([for topic in var.load : can(regex(local.topic_name, topic))])
    error_message = "load must list full topic names, without wildcards: 1 to 249 letters, digits, '.', '_' or '-'."
  }
}

variable "replay" {
  description = "Subscriptions to which the caller may resend old records with tidemark subscriptions replay, as a map from topic to subscription names, such as { orders = [\"billing\"] }. The caller can also count the topic's records, which makes it possible to search them."
  type        = map(list(string))
  default     = {}
  nullable    = false

  validation {
    condition = alltrue([
      for topic, names in var.replay :
      try(can(regex(local.topic_name, topic)) && length(names) > 0 && alltrue([for name in names : can(regex("^[\\w-]{1,57}$", name))]), false)
    ])
    error_message = "replay must list full topic names, each with at least one subscription of 1 to 57 letters, digits, '_' or '-'."
  }
}
