# Takes the place of the module's HTTP API (v2), which the free LocalStack lacks. A REST API (v1) calls functions only
# with payload format 1.0, but the handlers need 2.0. So each route is a proxy to a function URL, which sends 2.0.
#
# Nothing here checks who calls. Never apply it to AWS.
locals {
  routes = jsondecode(file("../../infra/modules/tidemark/routes.json"))

  # The variables of each path: cluster_id for {cluster_id}, and proxy for {proxy+}.
  variables = {
    for path in distinct(local.routes[*].path) : path => flatten(regexall("\\{(\\w+)\\+?\\}", path))
  }

  paths = {
    for path, variables in local.variables : path => {
      for route in local.routes : lower(route.method) => {
        operationId = route.operation
        parameters  = [for name in variables : { name = name, in = "path", required = true, schema = { type = "string" } }]
        responses   = {}

        x-amazon-apigateway-integration = {
          type       = "http_proxy"
          httpMethod = route.method
          uri        = "${trimsuffix(aws_lambda_function_url.this[route.function].function_url, "/")}${replace(path, "+}", "}")}"

          requestParameters = merge(
            { for name in variables : "integration.request.path.${name}" => "method.request.path.${name}" },
            # Tells the handlers how LocalStack encodes the path and the query.
            { "integration.request.header.Tidemark-Gateway" = "'localstack'" },
          )
        }
      } if route.path == path
    }
  }
}

resource "aws_lambda_function_url" "this" {
  for_each = toset(local.routes[*].function)

  function_name = module.tidemark.function_names[each.key]
  # This is "live". Taken from the ARN, it makes Terraform wait for the alias.
  qualifier          = split(":", module.tidemark.function_alias_arns[each.key])[7]
  authorization_type = "NONE"
}

resource "aws_api_gateway_rest_api" "this" {
  name = "tidemark-api"
  body = jsonencode({ openapi = "3.0.1", info = { title = "tidemark-api", version = "1" }, paths = local.paths })
}

resource "aws_api_gateway_deployment" "this" {
  rest_api_id = aws_api_gateway_rest_api.this.id
  triggers    = { routes = sha1(aws_api_gateway_rest_api.this.body) }
}

resource "aws_api_gateway_stage" "live" {
  rest_api_id   = aws_api_gateway_rest_api.this.id
  deployment_id = aws_api_gateway_deployment.this.id
  stage_name    = "live"

  # A deployment cannot be deleted while a stage uses it, so the stage is replaced with it. create_before_destroy on the
  # deployment would spread to everything that it depends on, and resources with fixed names cannot exist twice.
  lifecycle {
    replace_triggered_by = [aws_api_gateway_deployment.this]
  }
}
