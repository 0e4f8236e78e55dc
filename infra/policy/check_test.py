#!/usr/bin/env python3
"""Adds one violation at a time to a valid plan, and checks that check.py finds it.

    PLAN=plan.json check_test.py
"""

import copy
import json
import os
import re
import unittest
from pathlib import Path

import check

VALID = check.plans(Path(os.environ["PLAN"]).read_text(encoding="utf-8"))[0]


class CheckTest(unittest.TestCase):
    def setUp(self):
        self.plan = copy.deepcopy(VALID)

    def test_valid_plan_has_no_violations(self):
        self.assertEqual([], check.findings(self.plan))

    def test_wildcard_in_action_is_found(self):
        for action in ("*", "s3:*", "dynamodb:Get*", "s3:GetObjec?"):
            self.assert_found_when_granted(f"wildcard in action {action}", Action=[action])

    def test_wildcard_in_resource_is_found(self):
        for arn in (
            "*",
            "arn:aws:s3:::*",
            "arn:aws:s3:::orders-log/*",
            "arn:aws:s3:::orders-log*/data/*",
            "arn:aws:dynamodb:eu-central-1:111122223333:table/*",
            "arn:aws:logs:eu-central-1:111122223333:log-group:*",
            "arn:aws:execute-api:eu-central-1:111122223333:a1b2c3d4e5/*",
            "arn:aws:execute-api:eu-central-1:111122223333:a1/$default/GET/v3/clusters/c/topics/*/partitions/*/records",
            "arn:aws:execute-api:eu-central-1:111122223333:a1/$default/POST/v3/clusters/c/topics/t/partitions/*",
            "arn:aws:lambda:eu-central-1:111122223333:function:",
        ):
            self.assert_found_when_granted(f"wildcard in resource {arn}", Resource=[arn])

    def test_action_and_resource_can_be_a_string_instead_of_a_list(self):
        self.assert_found_when_granted("wildcard in action s3:*", Action="s3:*")
        self.assert_found_when_granted("wildcard in resource *", Resource="*")

    def test_tracing_without_condition_or_with_other_actions_is_found(self):
        self.assert_found_when_granted("wildcard in resource *", Action=["xray:PutTraceSegments"], Resource=["*"])
        self.assert_found_when_granted(
            "wildcard in resource *",
            Action=["xray:PutTraceSegments", "s3:GetObject"],
            Resource=["*"],
            Condition={"StringEquals": {"aws:RequestedRegion": "eu-central-1"}},
        )

    def test_not_action_not_resource_and_not_principal_are_found(self):
        for key in ("NotAction", "NotResource", "NotPrincipal"):
            self.assert_found_when_granted(f"{key} allows", **{key: "s3:GetObject"})

    def test_policy_for_everyone_is_found(self):
        for everyone in ("*", {"AWS": "*"}, {"AWS": ["*"]}, {"Service": "*"}):
            self.assert_found_when_granted("it allows everyone", Principal=everyone)

    def test_policy_for_everyone_in_the_own_account_is_allowed(self):
        own = {"StringEquals": {"AWS:SourceOwner": "111122223333"}}
        self.grant(Principal={"AWS": "*"}, Condition=own)
        self.assertEqual([], check.findings(self.plan))
        any_owner = {"StringEquals": {"AWS:SourceOwner": "*"}}
        self.assert_found_when_granted("it allows everyone", Principal={"AWS": "*"}, Condition=any_owner)

    def test_denial_with_wildcards_is_allowed(self):
        self.grant(Effect="Deny", Action="s3:*", Resource="*", Principal="*")
        self.assertEqual([], check.findings(self.plan))

    def test_wildcard_in_inline_policy_is_found(self):
        wide = {"Statement": {"Effect": "Allow", "Action": "s3:*", "Resource": "*"}}
        self.any("aws_iam_role").values["inline_policy"] = [{"name": "more", "policy": json.dumps(wide)}]
        self.assert_found("wildcard in action s3:*")

    def test_unknown_policy_is_found(self):
        self.any("aws_iam_role_policy").unknown["policy"] = True
        self.assert_found("cannot be checked")

    def test_attached_policy_outside_the_plan_is_found(self):
        admin = "arn:aws:iam::aws:policy/AdministratorAccess"
        for kind, key, value in (
            ("aws_iam_role_policy_attachment", "policy_arn", admin),
            ("aws_iam_role_policy_attachments_exclusive", "policy_arns", [admin]),
            ("aws_iam_role", "managed_policy_arns", [admin]),
        ):
            self.setUp()
            self.plan.append(check.Resource(f"{kind}.more", kind, {key: value}, {}))
            self.assert_found("the attached policy is not in the plan")

    def test_attached_policy_of_the_plan_is_allowed(self):
        own = "arn:aws:iam::111122223333:policy/orders-topic"
        self.any("aws_iam_policy").values["arn"] = own
        self.any("aws_iam_role_policy_attachment").values["policy_arn"] = own
        self.assertEqual([], check.findings(self.plan))

    def test_api_that_creates_its_own_routes_is_found(self):
        for key in ("target", "body"):
            self.setUp()
            self.any("aws_apigatewayv2_api").values[key] = "arn:aws:lambda:eu-central-1:111122223333:function:orders"
            self.assert_found("it creates its own routes")

    def test_route_without_authorizer_is_found(self):
        for nothing in ("NONE", None):
            self.any("aws_apigatewayv2_route").values["authorization_type"] = nothing
            self.assert_found("a route without authorizer")

    def test_bucket_that_can_be_made_public_is_found(self):
        for key in check.PUBLIC_ACCESS_BLOCKS:
            self.setUp()
            self.any("aws_s3_bucket_public_access_block").values[key] = False
            self.assert_found("a bucket that can be made public")

    def test_second_bucket_without_public_access_block_is_found(self):
        self.plan.append(check.Resource("aws_s3_bucket.other", "aws_s3_bucket", {"bucket": "other"}, {}))
        self.assert_found("aws_s3_bucket.other: a bucket that can be made public")

    def test_bucket_with_unknown_name_is_found(self):
        self.any("aws_s3_bucket").values["bucket"] = None
        self.any("aws_s3_bucket_public_access_block").values["bucket"] = None
        self.assert_found("a bucket that can be made public")

    def test_table_without_point_in_time_recovery_is_found(self):
        for nothing in ([{"enabled": False}], [], None):
            self.any("aws_dynamodb_table").values["point_in_time_recovery"] = nothing
            self.assert_found("a table without point-in-time recovery")

    def test_alarm_that_notifies_nobody_is_found(self):
        for key, value in (("actions_enabled", False), ("alarm_actions", []), ("alarm_actions", None)):
            self.setUp()
            self.any("aws_cloudwatch_metric_alarm").values[key] = value
            self.assert_found("an alarm that notifies nobody")

    def test_more_than_ten_alarm_metrics_are_found(self):
        alarm = self.any("aws_cloudwatch_metric_alarm")
        missing = check.MAX_ALARM_METRICS - len(check.of_type(self.plan, "aws_cloudwatch_metric_alarm"))
        self.plan += [alarm] * missing
        self.assertEqual([], check.findings(self.plan))
        self.plan.append(alarm)
        self.assert_found("11 alarm metrics")

    def test_each_metric_in_metric_math_counts(self):
        queries = [{"metric": [{"metric_name": "Errors"}]} for _ in range(11)] + [{"expression": "SUM(METRICS())", "metric": []}]
        values = {"metric_query": queries, "alarm_actions": ["arn:aws:sns:eu-central-1:111122223333:alarms"]}
        self.plan = [r for r in self.plan if r.type != "aws_cloudwatch_metric_alarm"]
        self.plan.append(check.Resource("aws_cloudwatch_metric_alarm.math", "aws_cloudwatch_metric_alarm", values, {}))
        self.assert_found("11 alarm metrics")

    def test_function_url_is_found(self):
        self.plan.append(check.Resource("aws_lambda_function_url.x", "aws_lambda_function_url", {}, {}))
        self.assert_found("a function URL bypasses")

    def test_permission_for_every_api_is_found(self):
        self.any("aws_lambda_permission").values["source_arn"] = None
        self.assert_found("any API of any account")

    def test_permission_for_everyone_is_found(self):
        self.any("aws_lambda_permission").values["principal"] = "*"
        self.assert_found("everyone can call the function")

    def test_port_that_is_open_to_the_internet_is_found(self):
        for rule in ({"cidr_blocks": ["10.0.0.0/16", "0.0.0.0/0"]}, {"ipv6_cidr_blocks": ["::/0"]}):
            self.setUp()
            values = {"ingress": [rule | {"from_port": 9092}]}
            self.plan.append(check.Resource("aws_security_group.x", "aws_security_group", values, {}))
            self.assert_found("port 9092 is open to the internet")

    def test_secret_in_the_state_is_found(self):
        key = {"container_definitions": "-----BEGIN PRIVATE KEY-----"}
        for kind, values in (("aws_ssm_parameter", {}), ("aws_ecs_task_definition", key)):
            self.setUp()
            self.plan.append(check.Resource(f"{kind}.x", kind, values, {}))
            self.assert_found("it puts a secret into the state")

    def test_plan_without_server_has_none_of_its_resources(self):
        module = Path(__file__).parents[1] / "modules/tidemark"
        text = "".join(file.read_text(encoding="utf-8") for file in module.glob("server*.tf"))
        of_server = {f"module.tidemark.{kind}.{name}" for kind, name in re.findall(r'resource "(\w+)" "(\w+)"', text)}
        self.assertIn("module.tidemark.aws_ecs_service.server", of_server)
        self.assertEqual(set(), of_server & {resource.address.split("[")[0] for resource in self.plan})

    def test_operations_page_explains_every_alarm(self):
        explained = (Path(__file__).parents[2] / "docs/operations.md").read_text(encoding="utf-8")
        for alarm in check.of_type(self.plan, "aws_cloudwatch_metric_alarm"):
            kind = re.sub("^orders-", "…-", alarm.values["alarm_name"])
            self.assertIn(f"`{kind}`", explained)

    def test_empty_plan_is_incomplete(self):
        self.plan = []
        self.assertEqual(3, len(check.findings(self.plan)))

    def test_state_is_read_like_a_plan(self):
        resources = [{"address": r.address, "type": r.type, "mode": "managed", "values": r.values} for r in VALID]
        module = {"child_modules": [{"resources": resources}]}
        read = check.plans(json.dumps({"values": {"root_module": module}}))[0]
        self.assertEqual(len(VALID), len(read))
        self.assertEqual([], check.findings(read))

    def any(self, wanted):
        return check.of_type(self.plan, wanted)[0]

    def grant(self, **changes):
        statement = {
            "Effect": "Allow",
            "Action": ["s3:GetObject"],
            "Resource": ["arn:aws:s3:::orders-log/data/*"],
        } | changes
        policy = self.any("aws_iam_role_policy").values
        policy["policy"] = json.dumps({"Version": "2012-10-17", "Statement": [statement]})

    def assert_found_when_granted(self, wanted, **changes):
        self.setUp()
        self.grant(**changes)
        self.assert_found(wanted)

    def assert_found(self, wanted):
        found = check.findings(self.plan)
        self.assertTrue(any(wanted in finding for finding in found), f"{wanted!r} is not in {found}")


if __name__ == "__main__":
    unittest.main()
