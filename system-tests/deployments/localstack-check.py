#!/usr/bin/env python3
"""Checks what localstack/deploy.sh has created on moto, which stores a REST API but cannot pass requests through it.

usage: localstack-check.py ENDPOINT URL

URL is the one that deploy.sh has printed. The stack must have subscriptions.
"""

import json
import re
import sys
from pathlib import Path
from typing import Any

import boto3

ROUTES = Path(__file__).parents[2] / "infra/modules/tidemark/routes.json"


def expect(what: str, found: object, expected: object) -> None:
    if found != expected:
        sys.exit(f"localstack: {what}: expected {expected}, but found {found}")


def check_routes(gateway: Any, functions: Any, api: str) -> int:
    resources = gateway.get_resources(restApiId=api, limit=500)["items"]
    deployed = {(method, each["path"]): each["id"] for each in resources for method in each.get("resourceMethods", {})}
    routes = json.loads(ROUTES.read_text(encoding="utf-8"))
    expect("routes on only one side", deployed.keys() ^ {(route["method"], route["path"]) for route in routes}, set())
    for route in routes:
        method, path = route["method"], route["path"]
        url = functions.get_function_url_config(FunctionName=f"tidemark-{route['function']}", Qualifier="live")
        found = gateway.get_integration(restApiId=api, resourceId=deployed[method, path], httpMethod=method)
        expect(f"the integration of {method} {path}", (found["type"].upper(), found["httpMethod"]), ("HTTP_PROXY", method))

        mapped = found["requestParameters"]
        expect(f"the header of {method} {path}", mapped.pop("integration.request.header.Tidemark-Gateway"), "'localstack'")
        # The gateway fills in only the variables that are mapped.
        target = found["uri"]
        for to, source in mapped.items():
            variable = "{" + to.removeprefix("integration.request.path.") + "}"
            target = target.replace(variable, f"<{source.removeprefix('method.request.path.')}>")
        requested = re.sub(r"\{(\w+)\+?}", r"<\1>", path)
        expect(f"the target of {method} {path}", target, url["FunctionUrl"].rstrip("/") + requested)
    return len(routes)


def main(endpoint: str, url: str) -> None:
    session = boto3.Session(aws_access_key_id="test", aws_secret_access_key="test", region_name="us-east-1")
    gateway, http_apis, functions, cloudwatch, events, sns = (
        session.client(service, endpoint_url=endpoint)
        for service in ("apigateway", "apigatewayv2", "lambda", "cloudwatch", "events", "sns")
    )

    expect("HTTP APIs, which the free LocalStack refuses", http_apis.get_apis()["Items"], [])
    (api,) = (each["id"] for each in gateway.get_rest_apis()["items"])
    (stage,) = gateway.get_stages(restApiId=api)["item"]
    expect("the printed URL", url, f"{endpoint}/_aws/execute-api/{api}/{stage['stageName']}")
    routes = check_routes(gateway, functions, api)

    alarms = [alarm["AlarmName"] for alarm in cloudwatch.describe_alarms()["MetricAlarms"]]
    expect("alarms, which the provider cannot read back from LocalStack", alarms, [])
    expect("topics of SNS", sns.list_topics()["Topics"], [])
    readers = [mapping["FunctionArn"] for mapping in functions.list_event_source_mappings()["EventSourceMappings"]]
    expect("the readers of the table's stream", [arn.split(":")[6] for arn in readers], ["tidemark-wake"])
    for name in "maintenance", "wake":
        targets = events.list_targets_by_rule(Rule=f"tidemark-{name}-each-minute")["Targets"]
        scheduled = [target["Arn"].split(":function:")[1] for target in targets]
        expect(f"the functions of the rule for {name}", scheduled, [f"tidemark-{name}:live"])
        inputs = [target["Input"] for target in targets if "Input" in target]
        expect("inputs of the rule, since LocalStack drops an empty event", inputs, [])
    print(f"localstack: the API has all {routes} routes, and the stack has subscriptions and no alarms")


if __name__ == "__main__":
    if len(sys.argv) != 3:
        sys.exit(__doc__)
    main(*sys.argv[1:])
