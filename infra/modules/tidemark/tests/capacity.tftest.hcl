# Tests of fixed capacity. A mock does not know which changes replace a table:
# system-tests/deployments/capacity.sh asks the real provider.
mock_provider "aws" {
  source = "./tests/mocks"
}

variables {
  package_file = "./tests/function.zip"
}

run "table_starts_on_demand" {
  # A table that a later run creates would get another id.
  override_resource {
    target = aws_dynamodb_table.log
    values = { id = "first" }
  }

  assert {
    condition     = aws_dynamodb_table.log.billing_mode == "PAY_PER_REQUEST"
    error_message = "By default the table must be on demand."
  }

  assert {
    condition     = !can(aws_lambda_function.this["maintenance"].environment[0].variables["TIDEMARK_TABLE_WRITE_UNITS"])
    error_message = "Without a fixed capacity, maintenance must keep its usual pace."
  }
}

run "existing_table_gets_fixed_capacity" {
  variables {
    table_capacity = { write_units = 80, read_units = 40 }
  }

  assert {
    condition = (
      aws_dynamodb_table.log.billing_mode == "PROVISIONED"
      && aws_dynamodb_table.log.write_capacity == 80 && aws_dynamodb_table.log.read_capacity == 40
    )
    error_message = "The table must have the given capacity."
  }

  assert {
    condition     = aws_dynamodb_table.log.id == "first"
    error_message = "The table must stay the same."
  }

  assert {
    condition = {
      for key, f in aws_lambda_function.this :
      key => "${f.environment[0].variables["TIDEMARK_TABLE_WRITE_UNITS"]}/${f.environment[0].variables["TIDEMARK_TABLE_READ_UNITS"]}"
      if can(f.environment[0].variables["TIDEMARK_TABLE_WRITE_UNITS"])
    } == { maintenance = "80/40" }
    error_message = "Maintenance must know the capacity, and the other functions must not change."
  }
}

run "existing_table_goes_back_to_on_demand" {
  assert {
    condition     = aws_dynamodb_table.log.billing_mode == "PAY_PER_REQUEST" && aws_dynamodb_table.log.id == "first"
    error_message = "The same table must be on demand again."
  }
}

run "rejects_a_capacity_that_is_no_whole_number" {
  command = plan

  variables {
    table_capacity = { write_units = 80.5, read_units = 40 }
  }

  expect_failures = [var.table_capacity]
}

run "rejects_a_missing_capacity" {
  command = plan

  variables {
    table_capacity = { write_units = 80, read_units = null }
  }

  expect_failures = [var.table_capacity]
}
