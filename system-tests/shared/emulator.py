"""Runs moto, an emulator of AWS, on one thread, so that each call is atomic. moto's own server uses several threads.

usage: emulator.py HOST PORT

Prints the port when it is ready. PORT 0 selects any free port.
The functions below correct differences between moto and AWS, or save time.
"""

import copy
import io
import json
import logging
import re
import socket
import sys
import time
from typing import Any, Callable

import botocore.session
from botocore.model import DenormalizedStructureBuilder, OperationModel, Shape
from botocore.parsers import create_parser
from botocore.serialize import create_serializer
from moto.awslambda.models import LambdaBackend
from moto.core.serialize import JSONSerializer
from moto.dynamodb import comparisons
from moto.dynamodb.exceptions import InvalidUpdateExpressionInvalidDocumentPath, ItemSizeTooLarge
from moto.dynamodb.models import DynamoDBBackend, dynamo_type
from moto.dynamodb.models.table import Table
from moto.ec2.models.vpcs import VPCBackend
from moto.ecs import models as ecs
from moto.ecs.responses import EC2ContainerServiceResponse
from moto.glue.exceptions import GlueClientError
from moto.glue.responses import GlueResponse
from moto.iam import access_control
from moto.s3.exceptions import AccessForbidden, PreconditionFailed
from moto.s3.models import S3Backend
from moto.s3.responses import S3Response
from moto.server import DomainDispatcherApplication, create_backend_app
from werkzeug.serving import WSGIRequestHandler, make_server
from werkzeug.test import Client
from werkzeug.wrappers import Request, Response

MAX_ITEM_BYTES = 400 * 1024


def count_binary_values_decoded():
    counted = dynamo_type.DynamoType.size

    def size(value):
        if value.is_binary() and isinstance(value.value, str):
            return len(value.value) * 3 // 4 - value.value.count("=", -2)
        return counted(value)

    dynamo_type.DynamoType.size = size


def limit_items_to_400_kib():
    def bytes_of(part):
        return part.size() if isinstance(part, dynamo_type.DynamoType) else len(str(part).encode())

    def set_item(item, key, value):
        others = sum(bytes_of(name) + bytes_of(item[name]) for name in item if name != key)
        if others + bytes_of(key) + bytes_of(value) > MAX_ITEM_BYTES:
            raise ItemSizeTooLarge
        dict.__setitem__(item, key, value)

    dynamo_type.LimitedSizeDict.__setitem__ = set_item


def reject_paths_into_values_that_are_not_maps():
    lenient = dynamo_type.DynamoType.__setitem__

    def set_item(value, key, entry):
        if isinstance(key, str) and not value.is_map():
            raise InvalidUpdateExpressionInvalidDocumentPath
        lenient(value, key, entry)

    dynamo_type.DynamoType.__setitem__ = set_item


def compare_values_of_different_types_as_unequal():
    for operator in (comparisons.OpLessThanOrEqual, comparisons.OpGreaterThanOrEqual):

        def expr(comparison, item, strict=operator.expr):
            try:
                return strict(comparison, item)
            except TypeError:
                return False

        operator.expr = expr


def report_no_capacity_for_tables_on_demand() -> None:
    update = DynamoDBBackend.update_table

    def update_table(backend: DynamoDBBackend, *arguments: object, **named: object) -> Table:
        # moto keeps the units of an earlier fixed capacity. Terraform then refuses each later plan.
        table = update(backend, *arguments, **named)
        if named.get("billing_mode") == "PAY_PER_REQUEST":
            table.throughput.update(ReadCapacityUnits=0, WriteCapacityUnits=0)
        return table

    DynamoDBBackend.update_table = update_table


def let_backups_reach_the_present() -> None:
    describe = DynamoDBBackend.describe_continuous_backups

    def describe_continuous_backups(backend: DynamoDBBackend, table_name: str) -> dict[str, Any]:
        # In moto, the backups end when they begin. A restore would wait for them for ever.
        backups: dict[str, Any] = describe(backend, table_name)
        if "LatestRestorableDateTime" in backups["PointInTimeRecoveryDescription"]:
            backups["PointInTimeRecoveryDescription"]["LatestRestorableDateTime"] = time.time()
        return backups

    DynamoDBBackend.describe_continuous_backups = describe_continuous_backups


def ignore_statements_with_conditions():
    judge = access_control.IAMPolicyStatement.is_action_permitted

    def is_action_permitted(statement, *arguments, **named):
        # moto does not know S3's condition keys, and would deny every action in such a statement.
        if "Condition" in statement._statement:
            return access_control.PermissionResult.NEUTRAL
        return judge(statement, *arguments, **named)

    access_control.IAMPolicyStatement.is_action_permitted = is_action_permitted


def deny_overwriting_as_the_bucket_policy_does():
    def checked(put):
        def put_if_allowed(request):
            bucket = request.backend.get_bucket(request.bucket_name)
            key = request.parse_key_name()
            conditional = request.headers.get("If-None-Match") == "*"
            denied = b"DenyOverwriting" in (bucket.policy or b"") and key.startswith(("data/", "segments/"))
            if denied and not conditional:
                raise AccessForbidden("The bucket policy allows only puts with If-None-Match")
            if conditional and request.backend.get_object(request.bucket_name, key) is not None:
                raise PreconditionFailed("If-None-Match")
            return put(request)

        return put_if_allowed

    S3Response.put_object = checked(S3Response.put_object)
    S3Response.copy_object = checked(S3Response.copy_object)


def delete_single_versions_while_versioning_is_suspended():
    delete = S3Backend.delete_object

    def delete_object(backend, bucket_name, key_name, version_id=None, bypass=False):
        # moto would delete all versions of the object, and fail if one of them is a delete marker. Terraform suspends
        # versioning before it empties a bucket.
        bucket = backend.get_bucket(bucket_name)
        status = bucket.versioning_status
        if status == "Suspended" and version_id is not None:
            bucket.versioning_status = "Enabled"
        try:
            return delete(backend, bucket_name, key_name, version_id, bypass)
        finally:
            bucket.versioning_status = status

    S3Backend.delete_object = delete_object


def ignore_changes_of_tables_with_a_stream():
    # For each change, moto would start the function of the event source mapping in a container.
    LambdaBackend.send_dynamodb_items = lambda backend, function, items, stream: "ignored"


def reject_updates_of_outdated_glue_tables():
    update = GlueResponse.update_table

    def update_table(request):
        expected = request.parameters.get("VersionId")
        table = request.glue_backend.get_table(request.parameters["DatabaseName"], request.parameters["TableInput"]["Name"])
        if expected is not None and expected != table.as_dict()["VersionId"]:
            raise GlueClientError("ConcurrentModificationException", "Update table failed due to concurrent modifications.")
        return update(request)

    GlueResponse.update_table = update_table


def run_the_tasks_of_a_service_at_once():
    create = ecs.Service.__init__

    def created(service, *arguments, **named):
        # Terraform waits for the tasks, and moto starts none.
        create(service, *arguments, **named)
        service.running_count, service.pending_count = service.desired_count, 0

    ecs.Service.__init__ = created


def report_the_deployments_of_a_service_as_successful() -> None:
    # New AWS providers wait for a service with these two calls, which moto lacks.
    def list_deployments(request: EC2ContainerServiceResponse) -> str:
        named = json.loads(request.body)
        (service,), _ = request.ecs_backend.describe_services(named["cluster"], [named["service"]])
        arns = [f"{service.arn}/{deployment['id']}" for deployment in service.deployments]
        return json.dumps({"serviceDeployments": [{"serviceDeploymentArn": arn, "targetServiceRevisionArn": arn} for arn in arns]})

    def describe_deployments(request: EC2ContainerServiceResponse) -> str:
        arns = json.loads(request.body)["serviceDeploymentArns"]
        return json.dumps({"serviceDeployments": [{"serviceDeploymentArn": arn, "status": "SUCCESSFUL"} for arn in arns]})

    EC2ContainerServiceResponse.list_service_deployments = list_deployments
    EC2ContainerServiceResponse.describe_service_deployments = describe_deployments


def forget_deleted_vpc_endpoints() -> None:
    delete = VPCBackend.delete_vpc_endpoints

    def delete_vpc_endpoints(backend: VPCBackend, vpce_ids: list[str]) -> None:
        # moto lists them for ever. Older AWS providers wait until they are gone.
        delete(backend, vpce_ids)
        for vpce_id in vpce_ids:
            backend.vpc_end_points.pop(vpce_id, None)

    VPCBackend.delete_vpc_endpoints = delete_vpc_endpoints


def query_only_the_items_of_the_partition_key():
    query = Table.query

    def query_partition(table, hash_key, *arguments, **named):
        # moto sorts the whole table for each query.
        if not table.global_indexes:
            table = copy.copy(table)
            table.items = {key: items for key, items in table.items.items() if key == hash_key}
        return query(table, hash_key, *arguments, **named)

    Table.query = query_partition


def serialize_only_the_type_that_a_value_has():
    serialize = JSONSerializer._serialize_structure_member

    def serialize_member(serializer, serialized, value, shape, key):
        # moto looks for each of DynamoDB's ten types under several names, in each value of each item.
        if not (shape.parent.name == "AttributeValue" and isinstance(value, dict) and key not in value):
            serialize(serializer, serialized, value, shape, key)

    JSONSerializer._serialize_structure_member = serialize_member


def with_cbor_for_cloudwatch(application: Callable[..., Any]) -> Callable[..., Any]:
    """Translates calls of CloudWatch between CBOR, which new AWS providers of Terraform send, and moto's JSON."""
    cbor = "smithy-rpc-v2-cbor"
    service = botocore.session.get_session().get_service_model("cloudwatch")
    path = f"/service/{service.metadata['targetPrefix']}/operation/"
    error = DenormalizedStructureBuilder().with_members({name: {"type": "string"} for name in ("__type", "message")})

    def decode(protocol: str, body: bytes, shape: Shape) -> dict[str, Any]:
        values = create_parser(protocol).parse({"status_code": 200, "headers": {}, "body": body}, shape)
        return {name: value for name, value in values.items() if name != "ResponseMetadata"}

    def encode(protocol: str, values: dict[str, Any], shape: Shape, operation: OperationModel) -> dict[str, Any]:
        # botocore encodes only requests, so an answer poses as one.
        posing = copy.copy(operation)
        posing.input_shape = shape
        return dict(create_serializer(protocol, include_validation=False).serialize_to_request(values, posing))

    def translate(request: Request) -> Response:
        operation = service.operation_model(request.path.removeprefix(path))
        call = encode("json", decode(cbor, request.get_data(), operation.input_shape), operation.input_shape, operation)
        headers = call["headers"] | {"Authorization": request.headers["Authorization"]}
        answer = Client(application).post("/", data=call["body"], headers=headers)
        shape = operation.output_shape if answer.status_code == 200 else error.build_model()
        body = encode(cbor, decode("json", answer.data, shape), shape, operation)["body"]
        headers = {name: value for name, value in answer.headers if name.lower().startswith("x-amzn-")}
        return Response(body, answer.status_code, headers | {"smithy-protocol": "rpc-v2-cbor"}, "application/cbor")

    def serve(environ: dict[str, Any], start_response: Callable[..., Any]) -> Any:
        target = translate(Request(environ)) if environ["PATH_INFO"].startswith(path) else application
        return target(environ, start_response)

    return serve


def recording(application):
    """Records the calls with the access key "recorded". GET /_recorded returns a line "IAM-action resource" for each."""
    calls = set()

    def serve(environ, start_response):
        if environ["PATH_INFO"] == "/_recorded":
            start_response("200 OK", [("Content-Type", "text/plain")])
            return [f"{call}\n".encode() for call in sorted(calls)]
        signed = re.search(r"Credential=recorded/\d+/[\w-]+/(\w+)/", environ.get("HTTP_AUTHORIZATION", ""))
        if signed:
            calls.update(iam_actions(signed[1], environ))
        return application(environ, start_response)

    return serve


def iam_actions(service, environ):
    method, path = environ["REQUEST_METHOD"], environ["PATH_INFO"].strip("/")
    if service == "dynamodb":
        body = environ["wsgi.input"].read(int(environ["CONTENT_LENGTH"]))
        environ["wsgi.input"] = io.BytesIO(body)
        request = json.loads(body)
        operation = environ["HTTP_X_AMZ_TARGET"].split(".")[1]
        return [f"dynamodb:{operation} table/{table}" for table in request.get("RequestItems") or [request.get("TableName")]]
    # Any other call keeps its method as its name, so no role allows it.
    on_bucket = {"GET": "ListBucket", "HEAD": "ListBucket"}
    on_object = {"GET": "GetObject", "HEAD": "GetObject", "PUT": "PutObject", "POST": "PutObject"}
    names = {} if service != "s3" else on_object if "/" in path else on_bucket
    return [f"{service}:{names.get(method, method)} {path}"]


class WholeAnswers(WSGIRequestHandler):
    """Sends headers and body together. On a busy machine, the oldest AWS provider can close its connection between the two."""

    wbufsize = 65536

    def make_environ(self) -> dict[str, Any]:
        self.wfile.flush()  # the client may wait for "100 Continue"
        return super().make_environ()


def main():
    logging.getLogger("werkzeug").setLevel(logging.ERROR)
    count_binary_values_decoded()
    limit_items_to_400_kib()
    reject_paths_into_values_that_are_not_maps()
    compare_values_of_different_types_as_unequal()
    report_no_capacity_for_tables_on_demand()
    let_backups_reach_the_present()
    ignore_statements_with_conditions()
    deny_overwriting_as_the_bucket_policy_does()
    delete_single_versions_while_versioning_is_suspended()
    ignore_changes_of_tables_with_a_stream()
    reject_updates_of_outdated_glue_tables()
    run_the_tasks_of_a_service_at_once()
    report_the_deployments_of_a_service_as_successful()
    forget_deleted_vpc_endpoints()
    query_only_the_items_of_the_partition_key()
    serialize_only_the_type_that_a_value_has()
    application = recording(with_cbor_for_cloudwatch(DomainDispatcherApplication(create_backend_app)))
    server = make_server(sys.argv[1], int(sys.argv[2]), application, threaded=False, request_handler=WholeAnswers)
    if hasattr(socket, "TCP_DEFER_ACCEPT"):
        # A connection waits in the kernel until its request arrives. Otherwise, the only thread would wait for it.
        server.socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_DEFER_ACCEPT, 60)
    print(server.port, flush=True)
    server.serve_forever()


if __name__ == "__main__":
    main()
