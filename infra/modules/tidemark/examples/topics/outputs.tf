output "api_url" {
  description = "URL of the API."
  value       = module.tidemark.api_url
}

output "topics_leftovers" {
  description = "What the declared topics had at the last call of admin, and is neither declared nor a default."
  value       = module.tidemark.topics_leftovers
}
