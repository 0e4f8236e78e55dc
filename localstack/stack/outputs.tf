output "api_url" {
  description = "URL of the API and of the schema registry. For the API, append /v3/clusters."
  value       = "${trimsuffix(var.endpoint, "/")}/_aws/execute-api/${aws_api_gateway_stage.live.rest_api_id}/${aws_api_gateway_stage.live.stage_name}"
}

output "api_execution_arn" {
  description = "Start of the ARN of every route, for a target of EventBridge. Append /METHOD/path."
  value       = aws_api_gateway_stage.live.execution_arn
}

output "table_name" {
  description = "Name of the DynamoDB table."
  value       = module.tidemark.table_name
}

output "bucket_name" {
  description = "Name of the bucket with the record batches."
  value       = module.tidemark.bucket_name
}
