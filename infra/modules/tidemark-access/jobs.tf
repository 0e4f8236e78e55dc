# The routes of each job. The policies in docs/reference/permissions.md are generated from this table, and
# system-tests/caller-policies/run finds a route that is missing or needless.
#
# In IAM, a star also matches "/" and ":". So a star must follow the slash after the topic's name, and a route with the
# method POST must not end with one. The exceptions have a comment.
locals {
  cluster = "v3/clusters/${var.cluster_id}"
  topic   = "${local.cluster}/topics/{topic}"
  queue   = "${local.topic}/queues/{group}"
  notes   = "${local.cluster}/topics/tidemark-loads"

  write = [
    "GET/${local.topic}",
    # A client's create checks that the topic keeps what the program asks for.
    "GET/${local.topic}/configs*",
    "POST/${local.topic}/records",
    "POST/${local.topic}/records:batch",
    "POST/${local.topic}/values",
    "POST/${local.topic}/otlp/v1/logs",
    "POST/${local.topic}/partitions/*/records",
  ]

  read = [
    "GET/${local.topic}",
    "GET/${local.topic}/records",
    "POST/${local.topic}/records:read",
    "GET/${local.topic}/histogram",
    "GET/${local.topic}/partitions",
    # One partition, its offsets, and its records.
    "GET/${local.topic}/partitions/*",
    "POST/${local.topic}/offsets:list",
    # All configs, and each of them. One line for both leaves room for six topics in a policy.
    "GET/${local.topic}/configs*",
  ]

  work = [
    "POST/${local.queue}/deliveries:receive",
    "POST/${local.queue}/deliveries:acknowledge",
    # The clients find the topic of the dead letters here.
    "GET/${local.queue}",
  ]

  erase = concat(local.read, [
    "POST/${local.topic}/keys:erase",
    "GET/${local.topic}/copies",
    # The command warns of a subscription whose filters can leave the tombstone out.
    "GET/${local.topic}/subscriptions",
    ], flatten([
      # These stars stand for the name of a group or a subscription, which can be deleted by now.
      for letters in ["${local.cluster}/topics/dlq.*", "${local.topic}.*.dead"] :
      ["POST/${letters}/records:read", "GET/${letters}/partitions/*", "POST/${letters}/keys:erase"]
  ]))

  replay = [
    # The command counts the records first.
    "GET/${local.topic}/histogram",
    "POST/${local.topic}/subscriptions/{subscription}:replay",
    "GET/${local.topic}/subscriptions/{subscription}-replay",
  ]

  load = concat(local.write, local.read, [
    # The notes of all loads.
    "GET/${local.notes}/records",
    "GET/${local.notes}/partitions/0",
    "GET/${local.notes}/partitions/0/records",
    "POST/${local.notes}/partitions/0/records",
    # The command encodes records itself, and a schema can refer to any subject.
    "GET/subjects/*/versions/*",
    "GET/schemas/ids/*",
  ])
}
