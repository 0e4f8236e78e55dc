# The servers can be reached only inside the VPC. To try them, ssh_from adds a small machine with kcat and its settings.
locals {
  with_client = var.ssh_from == null ? 0 : 1
}

data "aws_ami" "ubuntu" {
  count = local.with_client

  owners      = ["099720109477"] # Canonical
  most_recent = true

  filter {
    name   = "name"
    values = ["ubuntu/images/hvm-ssd-gp3/ubuntu-noble-24.04-arm64-server-*"]
  }
}

resource "aws_security_group" "ssh" {
  count = local.with_client

  name        = "${var.name}-ssh"
  description = "SSH to the machine with kcat, and its downloads"
  vpc_id      = aws_vpc.this.id

  ingress {
    protocol    = "tcp"
    from_port   = 22
    to_port     = 22
    cidr_blocks = ["${var.ssh_from}/32"]
  }

  egress {
    protocol    = "-1"
    from_port   = 0
    to_port     = 0
    cidr_blocks = ["0.0.0.0/0"]
  }
}

resource "aws_instance" "client" {
  count = local.with_client

  ami                         = data.aws_ami.ubuntu[0].id
  instance_type               = "t4g.micro"
  subnet_id                   = aws_route_table_association.this[0].subnet_id
  associate_public_ip_address = true
  vpc_security_group_ids      = [aws_security_group.clients.id, aws_security_group.ssh[0].id]
  tags                        = { Name = "${var.name}-client" }

  user_data = "#cloud-config\n${yamlencode({
    packages = ["kcat"]
    write_files = [
      for name, text in {
        "ca.pem"    = file("${var.certificate_folder}/ca.pem")
        "kcat.conf" = try(module.tidemark.server_client_settings.librdkafka, "")
      } : { path = "/home/ubuntu/${name}", content = text, owner = "ubuntu:ubuntu", permissions = "0600", defer = true }
    ]
  })}"

  # A newer image is no reason to replace the machine.
  lifecycle {
    ignore_changes = [ami]
  }
}
