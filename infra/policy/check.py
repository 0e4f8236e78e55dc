#!/usr/bin/env python3
"""Checks a Terraform plan or state against the rules for security and cost of Tidemark.

    terraform test -json -verbose | check.py -    checks the plans of the tests, without AWS
    terraform show -json | check.py -             checks the state after an apply
    terraform show -json FILE | check.py -        checks a plan; reports values that are not known before an apply

Prints one line for each violation, and exits with 1 if there are any. Needs only Python 3.9 or later.
"""

import json
import re
import sys
from dataclasses import dataclass

# These resources may end with a wildcard, because the rest of the name is not known in advance. They all belong to
# Tidemark. Any other "*" or "?" is a violation.
BOUNDED_PATTERNS = {
    "objects below a prefix of one bucket": r"arn:[a-z-]+:s3:::[a-z0-9.-]+/(data|segments|server|tables)/\*",
    "tables of one Glue database": r"arn:[a-z-]+:glue:[a-z0-9-]+:\d{12}:table/\w+/\*",
    "streams of one table": r"arn:[a-z-]+:dynamodb:[a-z0-9-]+:\d{12}:table/[\w.-]+/stream/\*",
    "versions of one function": r"arn:[a-z-]+:lambda:[a-z0-9-]+:\d{12}:function:[\w-]+:\*",
    "streams of one log group": r"arn:[a-z-]+:logs:[a-z0-9-]+:\d{12}:log-group:[\w./-]+:log-stream:\*",
    "partitions of one topic": (
        r"arn:[a-z-]+:execute-api:[a-z0-9-]+:\d{12}:[a-z0-9]+/[\w$-]+/(GET|POST|PUT|DELETE)"
        r"/v3/clusters/[\w-]+/topics/[\w.-]+/partitions/\*/(records|offset)"
    ),
    "reads of the partitions and the configs of one topic": (
        r"arn:[a-z-]+:execute-api:[a-z0-9-]+:\d{12}:[a-z0-9]+/[\w$-]+/GET/v3/clusters/[\w-]+/topics/[\w.-]+/(partitions/|configs)\*"
    ),
}

# IAM accepts only the resource "*" for these actions, so they need a condition.
WITHOUT_RESOURCE = {"xray:PutTraceSegments", "xray:PutTelemetryRecords", "ecr:GetAuthorizationToken", "lambda:GetAccountSettings"}

# Resources that can have a default policy from AWS. Our own policies are separate resources.
WITH_DEFAULT_POLICY = {"aws_s3_bucket", "aws_sns_topic", "aws_sqs_queue"}

# Terraform keeps the value of these resources in its state.
WITH_SECRET = {"aws_secretsmanager_secret_version", "aws_ssm_parameter", "tls_private_key"}

AUTHORIZATIONS = {"AWS_IAM", "JWT"}
PUBLIC_ACCESS_BLOCKS = ("block_public_acls", "block_public_policy", "ignore_public_acls", "restrict_public_buckets")
MAX_ALARM_METRICS = 10


@dataclass(frozen=True)
class Resource:
    address: str
    type: str
    values: dict
    unknown: dict


def findings(resources):
    """Returns one line for each violation."""
    rules = (policies, attachments, routes, buckets, tables, alarms, security_groups, secrets)
    return [finding for rule in rules for finding in rule(resources)]


def policies(resources):
    for resource in resources:
        # The policy of an endpoint can only limit what other policies allow.
        if resource.type == "aws_vpc_endpoint":
            continue
        for key in ("policy", "assume_role_policy"):
            if resource.unknown.get(key) is True and resource.type not in WITH_DEFAULT_POLICY:
                yield f"{resource.address}: its {key} is not known yet and cannot be checked"
        for document in documents(resource):
            for statement in as_list(json.loads(document)["Statement"]):
                for problem in allowed_too_much(statement):
                    yield f"{resource.address}: {problem}"


def documents(resource):
    inline = [policy.get("policy") for policy in resource.values.get("inline_policy") or []]
    own = [resource.values.get(key) for key in ("policy", "assume_role_policy")]
    return [document for document in own + inline if document]


def allowed_too_much(statement):
    """Returns the reasons why a statement allows too much. A denial never does."""
    if statement["Effect"] != "Allow":
        return
    for key in ("NotAction", "NotResource", "NotPrincipal"):
        if key in statement:
            yield f"{key} allows everything that it does not list"
    principal = statement.get("Principal", {})
    named = [principal] if isinstance(principal, str) else [name for of in principal.values() for name in as_list(of)]
    everyone = "*" in named
    if everyone and not within_own_account(statement):
        yield "it allows everyone"
    actions = as_list(statement.get("Action", []))
    for action in actions:
        if "*" in action or "?" in action:
            yield f"wildcard in action {action}"
    for arn in as_list(statement.get("Resource", [])):
        if not ("*" in arn or "?" in arn or is_unbound(arn)):
            continue
        if any(re.fullmatch(pattern, arn) for pattern in BOUNDED_PATTERNS.values()):
            continue
        if arn == "*" and WITHOUT_RESOURCE.issuperset(actions) and statement.get("Condition"):
            continue
        yield f"wildcard in resource {arn} for {', '.join(actions)}"


def attachments(resources):
    """Finds attached policies that are not part of the plan, because their content cannot be checked."""
    own = {policy.values.get("arn") for policy in of_type(resources, "aws_iam_policy")}
    for resource in resources:
        if resource.type.startswith("aws_iam_"):
            for key in ("policy_arn", "policy_arns", "managed_policy_arns"):
                for arn in as_list(resource.values.get(key) or []):
                    if arn not in own:
                        yield f"{resource.address}: the attached policy is not in the plan and cannot be checked, {arn}"


def within_own_account(statement):
    """Returns whether a statement is limited to the owner's account, as in AWS's default policies."""
    return bool(re.fullmatch(r"\d{12}", str(statement.get("Condition", {}).get("StringEquals", {}).get("AWS:SourceOwner"))))


def is_unbound(arn):
    """Returns whether the last part of an ARN is empty, so that it means all resources of a service."""
    return arn.endswith(":")


def routes(resources):
    found = of_type(resources, "aws_apigatewayv2_route")
    for route in found:
        if route.values.get("authorization_type") not in AUTHORIZATIONS:
            yield f"{route.address}: a route without authorizer, {route.values.get('route_key')}"
    for api in of_type(resources, "aws_apigatewayv2_api"):
        if any(api.values.get(key) or api.unknown.get(key) for key in ("target", "body")):
            yield f"{api.address}: it creates its own routes, which have no authorizer"
    for url in of_type(resources, "aws_lambda_function_url"):
        yield f"{url.address}: a function URL bypasses the authorizer of the API"
    for permission in of_type(resources, "aws_lambda_permission"):
        if not (permission.values.get("source_arn") or permission.unknown.get("source_arn")):
            yield f"{permission.address}: any API of any account can call the function"
        if permission.values.get("principal") == "*":
            yield f"{permission.address}: everyone can call the function"
    if not found:
        yield "no aws_apigatewayv2_route at all: the plan is incomplete"


def buckets(resources):
    blocked = {
        block.values.get("bucket")
        for block in of_type(resources, "aws_s3_bucket_public_access_block")
        if all(block.values.get(key) is True for key in PUBLIC_ACCESS_BLOCKS)
    }
    found = of_type(resources, "aws_s3_bucket")
    for bucket in found:
        name = bucket.values.get("bucket")
        if name is None or name not in blocked:
            yield f"{bucket.address}: a bucket that can be made public"
    for acl in of_type(resources, "aws_s3_bucket_acl"):
        yield f"{acl.address}: use policies instead of ACLs"
    if not found:
        yield "no aws_s3_bucket at all: the plan is incomplete"


def tables(resources):
    found = of_type(resources, "aws_dynamodb_table")
    for table in found:
        recovery = table.values.get("point_in_time_recovery") or [{}]
        if recovery[0].get("enabled") is not True:
            yield f"{table.address}: a table without point-in-time recovery"
    if not found:
        yield "no aws_dynamodb_table at all: the plan is incomplete"


def alarms(resources):
    found = of_type(resources, "aws_cloudwatch_metric_alarm")
    for alarm in found:
        notifies = alarm.values.get("alarm_actions") or alarm.unknown.get("alarm_actions") is True
        if not notifies or alarm.values.get("actions_enabled") is False:
            yield f"{alarm.address}: an alarm that notifies nobody"
    metrics = sum(map(alarm_metrics, found))
    if metrics > MAX_ALARM_METRICS:
        yield f"{metrics} alarm metrics: the limit is {MAX_ALARM_METRICS}, because each one costs money"


def alarm_metrics(alarm):
    """Returns how many metrics an alarm reads. With metric math, it can be more than one."""
    queries = alarm.values.get("metric_query") or []
    return bool(alarm.values.get("metric_name")) + sum(bool(query.get("metric")) for query in queries)


def security_groups(resources):
    for group in of_type(resources, "aws_security_group"):
        for rule in group.values.get("ingress") or []:
            blocks = (rule.get("cidr_blocks") or []) + (rule.get("ipv6_cidr_blocks") or [])
            if any(str(block).endswith("/0") for block in blocks):
                yield f"{group.address}: port {rule.get('from_port')} is open to the internet"


def secrets(resources):
    for resource in resources:
        if resource.type in WITH_SECRET or "PRIVATE KEY" in json.dumps(resource.values):
            yield f"{resource.address}: it puts a secret into the state"


def of_type(resources, wanted):
    return [resource for resource in resources if resource.type == wanted]


def as_list(value):
    return value if isinstance(value, list) else [value]


def plans(text):
    """Returns the resources of each plan or state in the text."""
    try:
        return [resources_of(json.loads(text))]
    except json.JSONDecodeError:
        lines = [json.loads(line) for line in text.splitlines() if line.startswith("{")]
        return [resources_of(line["test_plan"]) for line in lines if line.get("type") == "test_plan"]


def resources_of(document):
    if "resource_changes" in document:
        return [
            Resource(r["address"], r["type"], r["change"]["after"], r["change"].get("after_unknown") or {})
            for r in document["resource_changes"]
            if r["mode"] == "managed" and r["change"]["after"]
        ]
    return list(in_module(document.get("values", {}).get("root_module", {})))


def in_module(module):
    for r in module.get("resources", []):
        if r["mode"] == "managed":
            yield Resource(r["address"], r["type"], r["values"], {})
    for child in module.get("child_modules", []):
        yield from in_module(child)


def main(arguments):
    if len(arguments) != 1:
        sys.exit(__doc__)
    text = sys.stdin.read() if arguments[0] == "-" else open(arguments[0], encoding="utf-8").read()
    read = plans(text)
    if not read:
        sys.exit("policy check: there is no plan in the input")
    broken = [finding for resources in read for finding in findings(resources)]
    for finding in broken:
        print(f"policy check: {finding}")
    if not broken:
        print(f"policy check: {sum(map(len, read))} resources in {len(read)} plans without violations")
    return 1 if broken else 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
