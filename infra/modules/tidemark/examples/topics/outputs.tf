output "api_url" {
  description = "URL of the API."
  value       = module.tidemark.api_url
}
