output "api_url" {
  description = "URL of the API and of the schema registry. For the API, append /v3/clusters."
  value       = aws_apigatewayv2_api.this.api_endpoint
}

output "api_execution_arn" {
  description = "Start of the ARN of every route, for IAM policies. Append /METHOD/path."
  value       = "${aws_apigatewayv2_api.this.execution_arn}/${local.stage}"
}

output "cluster_id" {
  description = "Id of the cluster in every path."
  value       = var.cluster_id
}

output "table_name" {
  description = "Name of the DynamoDB table."
  value       = aws_dynamodb_table.log.name
}

output "bucket_name" {
  description = "Name of the bucket with the record batches."
  value       = aws_s3_bucket.log.bucket
}

output "function_names" {
  description = "Function names by handler."
  value       = { for key, function in aws_lambda_function.this : key => function.function_name }
}

output "function_alias_arns" {
  description = "ARNs of the live aliases by handler. Use these to invoke a function."
  value       = { for key, alias in aws_lambda_alias.live : key => alias.arn }
}

output "log_group_names" {
  description = "Log groups by handler, and the access log with the key api."
  value = merge(
    { for key, group in aws_cloudwatch_log_group.function : key => group.name },
    { api = aws_cloudwatch_log_group.api.name },
  )
}

output "dead_letter_queue_url" {
  description = "URL of the queue with failed maintenance runs and with scheduled calls that reached no function."
  value       = aws_sqs_queue.dead_letters.url
}

output "dashboard_name" {
  description = "Name of the CloudWatch dashboard, or null without one."
  value       = one(aws_cloudwatch_dashboard.this[*].dashboard_name)
}

output "server_bootstrap_address" {
  description = "Address of the servers for Kafka clients, or null without a server."
  value       = var.server == null ? null : "${local.bootstrap_host}:${local.kafka_port}"
}

output "server_url" {
  description = "URL of the servers' web page and HTTP API, or null without a server."
  value       = var.server == null ? null : "https://${local.bootstrap_host}:${local.http_port}"
}

output "server_client_settings" {
  description = "Settings for Kafka clients, as the text of a file, with the keys java and librdkafka. Replace USER and PASSWORD, and put your CA's certificate into ca.pem. Null without a server."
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
  description = "Log group of the servers, or null without a server."
  value       = one(aws_cloudwatch_log_group.server[*].name)
}

output "server_security_group_id" {
  description = "Security group of the servers, for the outgoing rules of clients. Null without a server."
  value       = one(aws_security_group.server[*].id)
}

output "tables_database" {
  description = "Glue database with the tables of topics, or null without the input tables."
  value       = one(values(aws_glue_catalog_database.tables)[*].name)
}

output "topics_leftovers" {
  description = "What the declared topics had at the last call of admin, and is neither declared nor a default. Null if it is not known."
  value       = try(jsondecode(aws_lambda_invocation.topics[0].result).leftovers, null)
}
