output "api_url" {
  description = "Base URL of the HTTP API and the schema registry. For the HTTP API, append /v3/clusters."
  value       = aws_apigatewayv2_api.this.api_endpoint
}

output "api_execution_arn" {
  description = "ARN prefix of all routes, for use in IAM policies. Append /METHOD/path."
  value       = "${aws_apigatewayv2_api.this.execution_arn}/${local.stage}"
}

output "cluster_id" {
  description = "Cluster ID that appears in every API path."
  value       = var.cluster_id
}

output "table_name" {
  description = "Name of the DynamoDB table."
  value       = aws_dynamodb_table.log.name
}

output "bucket_name" {
  description = "Name of the S3 bucket that stores the record batches."
  value       = aws_s3_bucket.log.bucket
}

output "function_names" {
  description = "Lambda function names, keyed by handler."
  value       = { for key, function in aws_lambda_function.this : key => function.function_name }
}

output "function_alias_arns" {
  description = "ARNs of the functions' live aliases, keyed by handler. Use these to invoke a function."
  value       = { for key, alias in aws_lambda_alias.live : key => alias.arn }
}

output "log_group_names" {
  description = "Log group names, keyed by handler. The access log has the key api."
  value = merge(
    { for key, group in aws_cloudwatch_log_group.function : key => group.name },
    { api = aws_cloudwatch_log_group.api.name },
  )
}

output "dead_letter_queue_url" {
  description = "URL of the SQS dead-letter queue for failed maintenance runs and for scheduled invocations that did not reach their function."
  value       = aws_sqs_queue.dead_letters.url
}

output "dashboard_name" {
  description = "Name of the CloudWatch dashboard, or null if there is none."
  value       = one(aws_cloudwatch_dashboard.this[*].dashboard_name)
}

output "server_bootstrap_address" {
  description = "Bootstrap address for Kafka clients, or null if there are no servers."
  value       = var.server == null ? null : "${local.bootstrap_host}:${local.kafka_port}"
}

output "server_url" {
  description = "URL of the servers' web UI and HTTP API, or null if there are no servers."
  value       = var.server == null ? null : "https://${local.bootstrap_host}:${local.http_port}"
}

output "server_client_settings" {
  description = "Contents of a Kafka client configuration file, under the keys java and librdkafka. Replace USER and PASSWORD, and save your CA certificate as ca.pem. Null if there are no servers."
  value = var.server == null ? null : {
    java       = <<-END
      bootstrap.servers=${local.bootstrap_host}:${local.kafka_port}
      security.protocol=SASL_SSL
      ssl.truststore.type=PEM
      ssl.truststore.location=ca.pem
      sasl.mechanism=SCRAM-SHA-512
      sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required username="USER" password="PASSWORD";
    END
    librdkafka = <<-END
      bootstrap.servers=${local.bootstrap_host}:${local.kafka_port}
      security.protocol=SASL_SSL
      ssl.ca.location=ca.pem
      sasl.mechanism=PLAIN
      sasl.username=USER
      sasl.password=PASSWORD
    END
  }
}

output "server_log_group_name" {
  description = "Name of the servers' log group, or null if there are no servers."
  value       = one(aws_cloudwatch_log_group.server[*].name)
}

output "server_security_group_id" {
  description = "ID of the servers' security group, for use in the egress rules of clients. Null if there are no servers."
  value       = one(aws_security_group.server[*].id)
}

output "tables_database" {
  description = "Name of the Glue database that contains the Iceberg tables, or null if the tables input is not set."
  value       = one(values(aws_glue_catalog_database.tables)[*].name)
}

output "topics_leftovers" {
  description = "Settings and resources of the declared topics that are neither declared nor defaults, as of the last invocation of the admin function. Null if this is not known."
  value       = try(jsondecode(aws_lambda_invocation.topics[0].result).leftovers, null)
}
