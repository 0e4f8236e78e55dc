output "bootstrap_address" {
  description = "Address of the servers for Kafka clients."
  value       = module.tidemark.server_bootstrap_address
}

output "server_url" {
  description = "URL of the web page."
  value       = module.tidemark.server_url
}

output "java_settings" {
  description = "Settings for Kafka's Java client and tools."
  value       = try(module.tidemark.server_client_settings.java, null)
}

output "librdkafka_settings" {
  description = "Settings for kcat and other clients that use librdkafka."
  value       = try(module.tidemark.server_client_settings.librdkafka, null)
}

output "client_security_group_id" {
  description = "Security group for clients."
  value       = aws_security_group.clients.id
}

output "client_instance_id" {
  description = "The machine with kcat, or null without ssh_from."
  value       = one(aws_instance.client[*].id)
}

output "table_name" {
  description = "Name of the DynamoDB table."
  value       = module.tidemark.table_name
}

output "bucket_name" {
  description = "Name of the bucket with the record batches."
  value       = module.tidemark.bucket_name
}
