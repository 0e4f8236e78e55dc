# Lets one application write, look up and read one topic.
#
# It can still disturb other programs: a write can name the transactional id of another program. That opens its transaction,
# whose timeout fences the program. Callers that must not be able to do that need deployments of their own, or a server with ACLs.
#
# Paths contain the topic, so the policy can name it. Only the partition is a wildcard. offsets:list has its topics in the
# body, so it cannot be allowed for one topic. Use GET …/offset instead, which looks up one partition.
locals {
  topic_arn_path = "/v3/clusters/${module.tidemark.cluster_id}/topics/${var.topic}"

  topic_requests = {
    Produce  = ["POST${local.topic_arn_path}/records", "POST${local.topic_arn_path}/records:batch", "POST${local.topic_arn_path}/values"]
    Batches  = ["POST${local.topic_arn_path}/partitions/*/records"]
    Describe = ["GET${local.topic_arn_path}", "GET${local.topic_arn_path}/partitions"]
    Lookup   = ["GET${local.topic_arn_path}/partitions/*/offset"]
    Fetch    = ["GET${local.topic_arn_path}/partitions/*/records"]
    Ranges   = ["GET${local.topic_arn_path}/records", "POST${local.topic_arn_path}/records:read", "GET${local.topic_arn_path}/histogram"]
  }
}

resource "aws_iam_policy" "application" {
  name        = "${var.name}-topic-${var.topic}-${var.region}"
  description = "Write, look up and read the topic ${var.topic}"

  policy = jsonencode({
    Version = "2012-10-17"
    Statement = [
      for sid, requests in local.topic_requests : {
        Sid      = sid
        Effect   = "Allow"
        Action   = ["execute-api:Invoke"]
        Resource = [for request in requests : "${module.tidemark.api_execution_arn}/${request}"]
      }
    ]
  })
}

resource "aws_iam_role" "application" {
  name        = "${var.name}-application-${var.region}"
  description = "Application that uses the topic ${var.topic}"

  assume_role_policy = jsonencode({
    Version = "2012-10-17"
    Statement = [{
      Effect    = "Allow"
      Action    = "sts:AssumeRole"
      Principal = { Service = "ecs-tasks.amazonaws.com" }
    }]
  })
}

resource "aws_iam_role_policy_attachment" "application" {
  role       = aws_iam_role.application.name
  policy_arn = aws_iam_policy.application.arn
}
