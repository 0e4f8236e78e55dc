# A small VPC with a subnet in each of two zones. Public addresses cost less than a NAT gateway. The servers use them
# only for outgoing connections: their security group accepts only the clients.
resource "aws_vpc" "this" {
  cidr_block           = "10.0.0.0/16"
  enable_dns_support   = true
  enable_dns_hostnames = true
  tags                 = { Name = "${var.name}-vpc" }
}

data "aws_availability_zones" "this" {
  filter {
    name   = "opt-in-status"
    values = ["opt-in-not-required"]
  }

  # Fargate has no arm64 in this zone.
  exclude_zone_ids = ["use1-az3"]
}

resource "aws_subnet" "this" {
  count = 2

  vpc_id            = aws_vpc.this.id
  availability_zone = data.aws_availability_zones.this.names[count.index]
  cidr_block        = cidrsubnet(aws_vpc.this.cidr_block, 8, count.index)
  tags              = { Name = "${var.name}-${count.index}" }
}

resource "aws_internet_gateway" "this" {
  vpc_id = aws_vpc.this.id
}

resource "aws_route_table" "this" {
  vpc_id = aws_vpc.this.id

  route {
    cidr_block = "0.0.0.0/0"
    gateway_id = aws_internet_gateway.this.id
  }
}

resource "aws_route_table_association" "this" {
  count = length(aws_subnet.this)

  subnet_id      = aws_subnet.this[count.index].id
  route_table_id = aws_route_table.this.id
}

# These endpoints are free. Without them, a NAT gateway would charge for every record.
resource "aws_vpc_endpoint" "this" {
  for_each = toset(["s3", "dynamodb"])

  vpc_id            = aws_vpc.this.id
  vpc_endpoint_type = "Gateway"
  service_name      = "com.amazonaws.${var.region}.${each.key}"
  route_table_ids   = [aws_route_table.this.id]
}

# Give this group to each machine, task or function that uses the servers.
resource "aws_security_group" "clients" {
  name        = "${var.name}-clients"
  description = "Clients of Tidemark"
  vpc_id      = aws_vpc.this.id
}

resource "aws_vpc_security_group_egress_rule" "clients" {
  for_each = module.tidemark.server_url == null ? {} : { kafka = 9092, http = 8080 }

  security_group_id            = aws_security_group.clients.id
  referenced_security_group_id = module.tidemark.server_security_group_id
  ip_protocol                  = "tcp"
  from_port                    = each.value
  to_port                      = each.value
}
