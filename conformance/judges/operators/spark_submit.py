"""A stand-in for Spark's command, which the Spark Operator runs. It creates the driver's pod, and leaves the executors' pod to spark.py."""
import json
import os
import sys
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parent.parent))
from live.plane import Plane
from spark import EXECUTOR

PREFIX = "spark.kubernetes."
plane = Plane(os.getcwd())
settings = dict(value.split("=", 1) for option, value in zip(sys.argv, sys.argv[1:]) if option == "--conf")


def with_prefix(prefix):
    return {key.removeprefix(prefix): value for key, value in settings.items() if key.startswith(prefix)}


def pod_of(role):
    """The operator has written the role's template to a file, and passes further labels and annotations as settings."""
    file = Path(settings[f"{PREFIX}{role}.podTemplateFile"])
    file.write_text("apiVersion: v1\nkind: Pod\n" + file.read_text())
    pod = plane.read_yaml(str(file))
    metadata = pod["metadata"]
    metadata["namespace"] = settings[PREFIX + "namespace"]
    metadata["labels"].update(with_prefix(f"{PREFIX}{role}.label."), **{"spark-role": role})
    metadata["annotations"].update(with_prefix(f"{PREFIX}{role}.annotation."))
    pod["spec"]["restartPolicy"] = "Never"
    return pod


driver = pod_of("driver")
driver["metadata"]["name"] = settings[PREFIX + "driver.pod.name"]
driver["metadata"]["annotations"][EXECUTOR] = json.dumps(pod_of("executor"))
plane.create(driver)
