# Makes the IAM policy of a caller of Tidemark's HTTP API. It creates nothing, and needs no provider.
locals {
  sids = ["Write", "Read", "Work", "Erase", "Load", "Replay"]

  routes_by_sid = {
    Write = [for pair in setproduct(var.write, local.write) : replace(pair[1], "{topic}", pair[0])]
    Read  = [for pair in setproduct(var.read, local.read) : replace(pair[1], "{topic}", pair[0])]
    Erase = [for pair in setproduct(var.erase, local.erase) : replace(pair[1], "{topic}", pair[0])]
    Load  = [for pair in setproduct(var.load, local.load) : replace(pair[1], "{topic}", pair[0])]
    Work = flatten([
      for topic, groups in var.work : [
        for pair in setproduct(groups, local.work) : replace(replace(pair[1], "{topic}", topic), "{group}", pair[0])
      ]
    ])
    Replay = flatten([
      for topic, names in var.replay : [
        for pair in setproduct(names, local.replay) : replace(replace(pair[1], "{topic}", topic), "{subscription}", pair[0])
      ]
    ])
  }

  # A policy has little room, so a statement leaves out the routes that an earlier one has.
  new_routes_by_sid = {
    for i, sid in local.sids : sid => [
      for route in distinct(local.routes_by_sid[sid]) : route
      if !contains(flatten([for earlier in slice(local.sids, 0, i) : local.routes_by_sid[earlier]]), route)
    ]
  }

  statements = [
    for sid in local.sids : {
      Sid      = sid
      Effect   = "Allow"
      Action   = "execute-api:Invoke"
      Resource = [for route in local.new_routes_by_sid[sid] : "${var.api_execution_arn}/${route}"]
    } if length(local.new_routes_by_sid[sid]) > 0
  ]

  policy_json = jsonencode({ Version = "2012-10-17", Statement = local.statements })

  # IAM does not count white space, and this text has none.
  characters = length(local.policy_json)
}
