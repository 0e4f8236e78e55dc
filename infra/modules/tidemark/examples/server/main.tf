# A deployment with servers for Kafka clients. docs/servers-on-aws.md has each step, from the certificate to the first record.
provider "aws" {
  region = var.region
}

module "tidemark" {
  source = "../.."

  name         = var.name
  package_file = var.package_file

  table_deletion_protection = var.deletion_protection
  bucket_force_destroy      = !var.deletion_protection
  alarm_topic_arns          = var.alarm_topic_arns
  table_capacity            = var.table_capacity

  server = {
    archive_file = var.archive_file
    count        = var.server_count
    spot         = var.spot

    # Twice the default: it about halves the bill of steady traffic, and producers get their answers later.
    commit_interval_ms = 500

    vpc_id = aws_vpc.this.id
    # These ids exist only when the subnets have their routes, which the servers need to start.
    subnet_ids                = aws_route_table_association.this[*].subnet_id
    public_ip                 = true
    client_security_group_ids = [aws_security_group.clients.id]

    certificate   = file("${var.certificate_folder}/server.pem")
    key_parameter = "/${var.name}/server-key"
  }
}
