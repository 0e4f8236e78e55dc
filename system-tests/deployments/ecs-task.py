#!/usr/bin/env python3
"""Runs a command of the server's task definition as ECS does, but without a container.

usage: ecs-task.py STATE CONTAINER command|health [NAME=VALUE...]

STATE is the output of terraform show -json. The current directory stands for the task's volume. The command gets only
PATH, JAVA_HOME, the container's variables and secrets, and the given variables, which replace those of the container.
"""

import json
import os
import subprocess
import sys
from pathlib import Path
from typing import Any


def container_of(state: Path, name: str) -> Any:
    modules = json.loads(state.read_text(encoding="utf-8"))["values"]["root_module"]["child_modules"]
    (task,) = (r["values"] for m in modules for r in m["resources"] if r["type"] == "aws_ecs_task_definition")
    (container,) = (each for each in json.loads(task["container_definitions"]) if each["name"] == name)
    return container


def secret(arn: str) -> str:
    name = arn.partition(":parameter")[2]
    answer = subprocess.check_output(["aws", "ssm", "get-parameter", "--with-decryption", "--output=json", "--name", name])
    return str(json.loads(answer)["Parameter"]["Value"])


def main(state: str, name: str, what: str, *variables: str) -> None:
    container = container_of(Path(state), name)
    volume = container["workingDirectory"]
    if volume not in (mount["containerPath"] for mount in container["mountPoints"]):
        sys.exit(f"ecs-task: the working directory of {name} is not a volume")

    # The task stays behind the proxy of loopback-only.py.
    inherited = ("PATH", "JAVA_HOME", "http_proxy", "https_proxy", "no_proxy")
    environment = {key: os.environ[key] for key in inherited if key in os.environ}
    for each in container["environment"]:
        environment[each["name"]] = os.getcwd() if each["value"] == volume else each["value"]
    environment |= dict(variable.split("=", 1) for variable in variables)

    if what == "health":
        kind, *command = container["healthCheck"]["command"]
        if kind != "CMD":
            sys.exit(f"ecs-task: cannot run a health check of the kind {kind}")
    else:
        environment |= {each["name"]: secret(each["valueFrom"]) for each in container.get("secrets", [])}
        command = container["entryPoint"] + container["command"]
    os.execvpe(command[0], command, environment)


if __name__ == "__main__":
    main(*sys.argv[1:])
