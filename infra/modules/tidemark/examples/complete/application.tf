# Lets one application write, look up and read one topic.
module "application_access" {
  source = "../../../tidemark-access"

  api_execution_arn = module.tidemark.api_execution_arn
  cluster_id        = module.tidemark.cluster_id
  write             = [var.topic]
  read              = [var.topic]
}

resource "aws_iam_policy" "application" {
  name        = "${var.name}-topic-${var.topic}-${var.region}"
  description = "Write, look up and read the topic ${var.topic}"
  policy      = module.application_access.policy_json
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
