# The role "server" is for the containers. With the role "server-start", ECS starts them; the containers cannot use it.
locals {
  server_key_arn = var.server == null ? null : (
    "arn:${local.partition}:ssm:${local.region}:${local.account}:parameter/${trimprefix(var.server.key_parameter, "/")}"
  )

  # Those of your own images that are in private repositories of ECR.
  server_repositories = flatten([
    for image in values(var.server_images) : [
      for found in regexall("^(?P<account>[0-9]{12})\\.dkr\\.ecr\\.(?P<region>[a-z0-9-]+)\\.[^/]+/(?P<name>[^:@]+)", image) : found
    ]
  ])

  server_roles = {
    for key, description in { server = "Permissions of the servers", server-start = "Lets ECS start the servers" } :
    key => description if var.server != null
  }

  server_statements = {
    # Maintenance and deliveries stay on Lambda. So a server writes no segments, and deletes no objects.
    server = concat(
      [
        {
          Effect = "Allow"
          Action = [
            "dynamodb:GetItem", "dynamodb:BatchGetItem", "dynamodb:Query",
            "dynamodb:PutItem", "dynamodb:UpdateItem", "dynamodb:DeleteItem",
          ]
          Resource = [local.table_arn]
        },
        { Effect = "Allow", Action = ["s3:GetObject", "s3:PutObject"], Resource = ["${local.bucket_arn}/data/*"] },
        { Effect = "Allow", Action = ["s3:GetObject"], Resource = ["${local.bucket_arn}/segments/*", "${local.bucket_arn}/server/*"] },
        { Effect = "Allow", Action = ["s3:ListBucket"], Resource = [local.bucket_arn] },
      ],
      # The Iceberg catalog passes on the metadata of tables.
      [
        for _ in var.tables == null ? [] : [1] :
        { Effect = "Allow", Action = ["s3:GetObject"], Resource = ["${local.bucket_arn}/tables/*"] }
      ],
      [
        for use in local.key_uses["produce"] :
        { Effect = "Allow", Action = use.actions, Resource = [use.key] } if use.key != null
      ],
    )

    server-start = concat(
      [
        {
          Effect   = "Allow"
          Action   = ["logs:CreateLogStream", "logs:PutLogEvents"]
          Resource = ["${local.logs_arn}:${local.server_log_group}:log-stream:*"]
        },
        { Effect = "Allow", Action = ["ssm:GetParameters"], Resource = [local.server_key_arn] },
      ],
      [
        for arn in var.server[*].key_parameter_kms_key_arn :
        { Effect = "Allow", Action = ["kms:Decrypt"], Resource = [arn] } if arn != null
      ],
      [for repository in local.server_repositories : {
        Effect   = "Allow"
        Action   = ["ecr:BatchCheckLayerAvailability", "ecr:BatchGetImage", "ecr:GetDownloadUrlForLayer"]
        Resource = ["arn:${local.partition}:ecr:${repository.region}:${repository.account}:repository/${repository.name}"]
      }],
      # For this action, IAM accepts only the resource "*".
      [for region in distinct(local.server_repositories[*].region) : {
        Effect    = "Allow"
        Action    = ["ecr:GetAuthorizationToken"]
        Resource  = ["*"]
        Condition = { StringEquals = { "aws:RequestedRegion" = region } }
      }],
    )
  }
}

resource "aws_iam_role" "server" {
  for_each = local.server_roles

  name                 = "${var.name}-${each.key}-${local.region}"
  description          = each.value
  permissions_boundary = var.permissions_boundary
  tags                 = local.tags

  assume_role_policy = jsonencode({
    Version = "2012-10-17"
    Statement = [{
      Effect    = "Allow"
      Action    = "sts:AssumeRole"
      Principal = { Service = "ecs-tasks.amazonaws.com" }
      Condition = { StringEquals = { "aws:SourceAccount" = local.account } }
    }]
  })
}

resource "aws_iam_role_policy" "server" {
  for_each = local.server_roles

  name   = "least-privilege"
  role   = aws_iam_role.server[each.key].name
  policy = jsonencode({ Version = "2012-10-17", Statement = local.server_statements[each.key] })
}
