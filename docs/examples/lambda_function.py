# Lambda function that writes its event as a record. Lambda's Python runtime has everything that it needs.
import json, os, urllib.request
from botocore.auth import SigV4Auth
from botocore.awsrequest import AWSRequest
from botocore.session import Session

def lambda_handler(event, context):
    url = os.environ["TIDEMARK_API"] + "/topics/orders/records"
    record = json.dumps({"value": {"type": "JSON", "data": event}})
    signed = AWSRequest("POST", url, {"Content-Type": "application/json"}, record)
    SigV4Auth(Session().get_credentials(), "execute-api", os.environ["AWS_REGION"]).add_auth(signed)
    result = json.load(urllib.request.urlopen(urllib.request.Request(url, record.encode(), dict(signed.headers))))
    # The status is 200 also if the record was refused.
    if result["error_code"] != 200:
        raise RuntimeError(f"record refused with {result['error_code']}: {result['message']}")
    return result
