# The optional server for Kafka clients: a service of ECS on Fargate. It needs no image of its own. In each task, one
# container fetches the server's archive from the bucket, and a Java runtime starts it.
locals {
  with_server = var.server == null ? 0 : 1

  server_name      = "${var.name}-server"
  server_log_group = "/aws/ecs/${local.server_name}"
  kafka_port       = 9092
  http_port        = 8080

  server_archive_sha256 = var.server == null ? null : filesha256(var.server.archive_file)

  # The sizes of Fargate: megabytes of memory by processor units. A server needs at least 1024.
  fargate_memory_mb = {
    256   = [1024, 2048]
    512   = range(1024, 4097, 1024)
    1024  = range(2048, 8193, 1024)
    2048  = range(4096, 16385, 1024)
    4096  = range(8192, 30721, 1024)
    8192  = range(16384, 61441, 4096)
    16384 = range(32768, 122881, 8192)
  }

  # Both containers can write only to the task's volume. Java's compression libraries need /tmp.
  every_container = {
    readonlyRootFilesystem = true
    workingDirectory       = "/tmp"
    mountPoints            = [{ sourceVolume = "work", containerPath = "/tmp", readOnly = false }]
    logConfiguration = {
      logDriver = "awslogs"
      options = {
        awslogs-group         = local.server_log_group
        awslogs-region        = local.region
        awslogs-stream-prefix = "task"
        # Otherwise the server would stand still while CloudWatch Logs does not answer.
        mode = "non-blocking"
      }
    }
  }
}

# Gives each upload a new key. A failed upgrade leaves the old archive for the next apply to delete. If that apply goes back
# to the same archive, it must not use the same key.
resource "terraform_data" "server_upload" {
  count = local.with_server

  triggers_replace = local.server_archive_sha256
}

resource "aws_s3_object" "server_archive" {
  count = local.with_server

  bucket = aws_s3_bucket.log.bucket
  key    = "server/${local.server_archive_sha256}-${terraform_data.server_upload[0].id}.tar.gz"
  source = var.server.archive_file

  # S3 allows only ten tags on an object.
  override_provider {
    default_tags {
      tags = {}
    }
  }

  # The old archive stays until the service runs the new one, because ECS needs it to roll back.
  lifecycle {
    create_before_destroy = true
  }
}

resource "aws_ecs_task_definition" "server" {
  count = local.with_server

  family                   = local.server_name
  requires_compatibilities = ["FARGATE"]
  network_mode             = "awsvpc"
  cpu                      = var.server.cpu
  memory                   = var.server.memory_mb
  task_role_arn            = aws_iam_role.server["server"].arn
  execution_role_arn       = aws_iam_role.server["server-start"].arn
  # ECS needs the previous revision to roll back.
  skip_destroy = true
  tags         = local.tags

  runtime_platform {
    operating_system_family = "LINUX"
    cpu_architecture        = upper(var.architecture)
  }

  volume {
    name = "work"
  }

  container_definitions = jsonencode([
    merge(local.every_container, {
      name       = "fetch"
      image      = var.server_images.aws_cli
      essential  = false
      entryPoint = ["bash", "-c"]
      command    = [file("${path.module}/scripts/fetch-archive.sh"), "fetch-archive"]
      environment = [for name, value in {
        AWS_DEFAULT_REGION = local.region
        HOME               = "/tmp"
        TIDEMARK_BUCKET    = local.bucket_name
        ARCHIVE_KEY        = aws_s3_object.server_archive[0].key
        ARCHIVE_SHA256     = local.server_archive_sha256
      } : { name = name, value = value }]
    }),
    merge(local.every_container, {
      name            = "server"
      image           = var.server_images.java
      essential       = true
      dependsOn       = [{ containerName = "fetch", condition = "SUCCESS" }]
      user            = "10001:10001"
      linuxParameters = { capabilities = { add = [], drop = ["ALL"] } }
      entryPoint      = ["bash", "-c"]
      command = concat(
        [file("${path.module}/scripts/start-server.sh"), "start-server"],
        var.server.options,
        var.server.max_early_flushes == null ? [] : ["--max-early-flushes=${var.server.max_early_flushes}"],
      )
      environment = [for name, value in {
        AWS_REGION      = local.region
        TIDEMARK_TABLE  = local.table_name
        TIDEMARK_BUCKET = local.bucket_name
        # The rest is for fetched records, connections and Java itself.
        TIDEMARK_JAVA_OPTIONS = "-Xmx${floor(var.server.memory_mb * 0.6)}m"
        BOOTSTRAP_HOST        = local.bootstrap_host
        KAFKA_PORT            = tostring(local.kafka_port)
        HTTP_PORT             = tostring(local.http_port)
        COMMIT_INTERVAL       = "${var.server.commit_interval_ms}ms"
        TIDEMARK_RACK         = "ecs"
        TLS_CERTIFICATE       = var.server.certificate

        # The server refuses the same subscriptions as the function admin. Without subscriber functions, it refuses all.
        TIDEMARK_SUBSCRIBER_FUNCTIONS      = join(",", var.subscriber_functions)
        TIDEMARK_MAX_SUBSCRIBED_PARTITIONS = tostring(var.max_subscribed_partitions)
      } : { name = name, value = value }]
      # ECS reads the key when it starts a task. Terraform knows only its name.
      secrets      = [{ name = "TLS_KEY", valueFrom = local.server_key_arn }]
      portMappings = [for port in [local.kafka_port, local.http_port] : { containerPort = port, hostPort = port, protocol = "tcp" }]
      # A server opens its HTTP port last, when it has joined the others and serves. If it stops answering, it exits by itself.
      healthCheck = {
        command     = ["CMD", "bash", "-c", ": </dev/tcp/127.0.0.1/$HTTP_PORT"]
        interval    = 10
        timeout     = 5
        retries     = 3
        startPeriod = 180
      }
      stopTimeout = 60
    }),
  ])
}

resource "aws_ecs_cluster" "server" {
  count = local.with_server

  name = local.server_name
  tags = local.tags
}

resource "aws_ecs_cluster_capacity_providers" "server" {
  count = local.with_server

  cluster_name       = aws_ecs_cluster.server[0].name
  capacity_providers = ["FARGATE", "FARGATE_SPOT"]
}

resource "aws_ecs_service" "server" {
  count = local.with_server

  name            = local.server_name
  cluster         = aws_ecs_cluster.server[0].arn
  task_definition = aws_ecs_task_definition.server[0].arn
  desired_count   = var.server.count
  propagate_tags  = "SERVICE"
  tags            = local.tags

  # An old server stops only when a new one is healthy.
  deployment_minimum_healthy_percent = 100
  deployment_maximum_percent         = 200
  wait_for_steady_state              = true
  # Without it, a change to or from Spot would replace the whole service.
  force_new_deployment = true

  deployment_circuit_breaker {
    enable   = true
    rollback = true
  }

  capacity_provider_strategy {
    capacity_provider = var.server.spot ? "FARGATE_SPOT" : "FARGATE"
    weight            = 1
  }

  network_configuration {
    subnets          = data.aws_subnet.server[*].id
    security_groups  = [aws_security_group.server[0].id]
    assign_public_ip = var.server.public_ip
  }

  service_registries {
    registry_arn = aws_service_discovery_service.server[0].arn
  }

  depends_on = [
    aws_cloudwatch_log_group.server,
    aws_dynamodb_table.log,
    aws_ecs_cluster_capacity_providers.server,
    aws_iam_role_policy.server,
    aws_s3_object.server_archive,
  ]

  # A service is also steady after a rollback. Then the apply must fail, and must not delete the old archive.
  lifecycle {
    postcondition {
      condition     = self.task_definition == aws_ecs_task_definition.server[0].arn
      error_message = "The new servers did not become healthy, so ECS rolled back the deployment. For the reason, see the log group ${local.server_log_group}, or the stopped tasks of the cluster ${local.server_name}."
    }
  }
}

resource "aws_cloudwatch_log_group" "server" {
  count = local.with_server

  name              = local.server_log_group
  retention_in_days = var.log_retention_days
  kms_key_id        = var.kms_key_arns.logs
  tags              = local.tags
}
