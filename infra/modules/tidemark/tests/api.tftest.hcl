# Tests of routes, authorization and throttling.
mock_provider "aws" {
  source          = "./tests/mocks"
  override_during = plan
}

variables {
  package_file = "./tests/function.zip"
}

run "routes_require_signed_requests" {
  command = plan

  assert {
    condition     = length(aws_apigatewayv2_route.this) == length(jsondecode(file("./routes.json")))
    error_message = "There must be one route for each entry of routes.json."
  }

  assert {
    condition     = alltrue([for r in aws_apigatewayv2_route.this : r.authorization_type == "AWS_IAM"])
    error_message = "Every route must require signed requests."
  }

  assert {
    condition = (
      aws_apigatewayv2_route.this["listOffsets"].route_key
      == "POST /v3/clusters/{cluster_id}/offsets:list"
    )
    error_message = "Route keys must consist of method and path."
  }

  assert {
    condition     = alltrue([for r in aws_apigatewayv2_route.this : !can(regex("}[^/]", r.route_key))])
    error_message = "Path variables must be whole segments: API Gateway supports nothing else."
  }

  assert {
    condition = alltrue([
      for i in aws_apigatewayv2_integration.function :
      i.payload_format_version == "2.0" && i.timeout_milliseconds > 25000
    ])
    error_message = "Integrations must use payload format 2.0 and wait longer than the function's timeout."
  }

  assert {
    condition = alltrue([
      for p in aws_lambda_permission.api : p.qualifier == "live" && startswith(p.source_arn, "arn:aws:execute-api:")
    ])
    error_message = "Only this API may call the functions, through their alias."
  }

  assert {
    condition = (
      aws_apigatewayv2_stage.default.default_route_settings[0].throttling_rate_limit == 500
      && aws_apigatewayv2_stage.default.default_route_settings[0].throttling_burst_limit == 1000
    )
    error_message = "The API must be throttled."
  }

  assert {
    condition     = length(aws_apigatewayv2_stage.default.access_log_settings) == 1
    error_message = "The API must have an access log."
  }
}

run "jwt_routes_require_tokens" {
  command = plan

  variables {
    authorization = "JWT"
    jwt = {
      issuer   = "https://login.example.org"
      audience = ["tidemark"]
      scopes   = { lookup = ["log/read"], fetch = ["log/read"], produce = ["log/write"], transactions = ["log/write"], admin = ["log/admin"] }
    }
  }

  assert {
    condition = alltrue([
      for r in aws_apigatewayv2_route.this : r.authorization_type == "JWT" && r.authorizer_id == "authorizer1"
      && length(r.authorization_scopes) == 1
    ])
    error_message = "Every route must require a token with a scope."
  }

  assert {
    condition = (
      aws_apigatewayv2_route.this["produceRecords"].authorization_scopes == toset(["log/write"])
      && aws_apigatewayv2_route.this["initProducer"].authorization_scopes == toset(["log/write"])
      && aws_apigatewayv2_route.this["deleteTopic"].authorization_scopes == toset(["log/admin"])
    )
    error_message = "Each route must require the scopes of its function."
  }

  assert {
    condition     = aws_apigatewayv2_authorizer.jwt[0].jwt_configuration[0].issuer == "https://login.example.org"
    error_message = "The authorizer must use the configured issuer."
  }

  assert {
    condition     = aws_apigatewayv2_route.this["registerSchema"].authorization_scopes == toset(["log/admin"])
    error_message = "Without a scope of its own, the registry must require that of admin."
  }

  assert {
    condition     = aws_apigatewayv2_route.this["receiveDeliveries"].authorization_scopes == toset(["log/admin"])
    error_message = "Without a scope of their own, workers must need that of admin."
  }
}

run "registry_and_queues_can_have_their_own_scopes" {
  command = plan

  variables {
    authorization = "JWT"
    jwt = {
      issuer   = "https://login.example.org"
      audience = ["tidemark"]
      scopes = {
        schemas = ["log/schemas"], queues = ["log/work"], transactions = ["log/write"], admin = ["log/admin"]
        produce = ["log/write"], lookup = ["log/read"], fetch = ["log/read"]
      }
    }
  }

  assert {
    condition = (
      aws_apigatewayv2_route.this["registerSchema"].authorization_scopes == toset(["log/schemas"])
      && aws_apigatewayv2_route.this["registerSchema"].route_key == "POST /subjects/{proxy+}"
    )
    error_message = "The routes of the registry must be greedy, and require its scope."
  }

  assert {
    condition = (
      aws_apigatewayv2_route.this["acknowledgeDeliveries"].authorization_scopes == toset(["log/work"])
      && aws_apigatewayv2_route.this["seekQueue"].authorization_scopes == toset(["log/admin"])
    )
    error_message = "The scope of queues must open only the routes of workers."
  }
}

run "single_route_can_be_throttled" {
  command = plan

  variables {
    route_throttles = { createTopic = { rate_per_second = 2, burst = 4 } }
  }

  assert {
    condition = (
      one(aws_apigatewayv2_stage.default.route_settings).route_key == "POST /v3/clusters/{cluster_id}/topics"
      && one(aws_apigatewayv2_stage.default.route_settings).throttling_rate_limit == 2
    )
    error_message = "route_throttles must apply to the route of the operation."
  }
}
