# There is no load balancer. One private DNS name has the addresses of all healthy servers. A client connects to any of
# them, and learns the host names of all.
locals {
  server_domain  = "${var.name}.internal"
  bootstrap_host = "kafka.${local.server_domain}"
}

data "aws_vpc" "server" {
  count = local.with_server

  id = var.server.vpc_id

  lifecycle {
    postcondition {
      condition     = self.enable_dns_support && self.enable_dns_hostnames
      error_message = "server.vpc_id must be a VPC with enable_dns_support and enable_dns_hostnames: clients find the servers by their host names."
    }
  }
}

data "aws_subnet" "server" {
  count = var.server == null ? 0 : length(var.server.subnet_ids)

  id = var.server.subnet_ids[count.index]

  lifecycle {
    postcondition {
      condition     = self.vpc_id == data.aws_vpc.server[0].id
      error_message = "server.subnet_ids has ${self.id}, which is not in the VPC ${var.server.vpc_id}."
    }
  }
}

resource "aws_service_discovery_private_dns_namespace" "server" {
  count = local.with_server

  name        = local.server_domain
  description = "Tidemark: the name of the servers"
  vpc         = var.server.vpc_id
  tags        = local.tags
}

resource "aws_service_discovery_service" "server" {
  count = local.with_server

  name = "kafka"
  tags = local.tags
  # Cloud Map deletes no service that has instances, and ECS can remove those of stopped tasks late.
  force_destroy = true

  dns_config {
    namespace_id   = aws_service_discovery_private_dns_namespace.server[0].id
    routing_policy = "MULTIVALUE"

    dns_records {
      type = "A"
      ttl  = 10
    }
  }

  # ECS reports the result of each task's health check. The provider calls the threshold deprecated, but
  # drops the whole block without it.
  health_check_custom_config {
    failure_threshold = 1
  }
}

resource "aws_security_group" "server" {
  count = local.with_server

  name        = local.server_name
  description = "Tidemark: the servers"
  vpc_id      = var.server.vpc_id
  tags        = local.tags

  ingress {
    description     = "Kafka clients, and the servers among themselves"
    protocol        = "tcp"
    from_port       = local.kafka_port
    to_port         = local.kafka_port
    security_groups = var.server.client_security_group_ids
    cidr_blocks     = var.server.client_cidr_blocks
    self            = true
  }

  ingress {
    description     = "The web page and the HTTP API"
    protocol        = "tcp"
    from_port       = local.http_port
    to_port         = local.http_port
    security_groups = var.server.client_security_group_ids
    cidr_blocks     = var.server.client_cidr_blocks
  }

  egress {
    description = "The other servers"
    protocol    = "tcp"
    from_port   = local.kafka_port
    to_port     = local.kafka_port
    self        = true
  }

  egress {
    description = "Services of AWS, images, and the keys of tokens"
    protocol    = "tcp"
    from_port   = 443
    to_port     = 443
    cidr_blocks = ["0.0.0.0/0"]
  }
}
