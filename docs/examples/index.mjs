// Lambda function that writes its event as a record. The npm package aws4fetch signs the request.
import { AwsClient } from "aws4fetch";
const env = process.env;
const aws = new AwsClient({ accessKeyId: env.AWS_ACCESS_KEY_ID, secretAccessKey: env.AWS_SECRET_ACCESS_KEY,
  sessionToken: env.AWS_SESSION_TOKEN, region: env.AWS_REGION, service: "execute-api", retries: 0 });

export async function handler(event) {
  const request = { method: "POST", headers: { "Content-Type": "application/json" } };
  request.body = JSON.stringify({ value: { type: "JSON", data: event } });
  const answer = await aws.fetch(env.TIDEMARK_API + "/topics/orders/records", request);
  if (!answer.ok) throw new Error(`status ${answer.status}: ${await answer.text()}`);
  // The status is 200 also if the record was refused.
  const result = await answer.json();
  if (result.error_code !== 200) throw new Error(`record refused with ${result.error_code}: ${result.message}`);
  return result;
}
