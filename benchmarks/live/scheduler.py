"""A process of `berth run`, and its cost."""

import json
import os
import subprocess
import time
from collections import Counter
from pathlib import Path
from typing import Any

from control_plane import ControlPlane

CHART_OPTIONS = "-XX:+UseSerialGC -XX:MaxRAM=1g -XX:MaxRAMPercentage=60"
REPORTS = ("events", "pods/status", "queues", "queues/status")


class Scheduler:
    def __init__(self, berth: Path, plane: ControlPlane) -> None:
        self._plane = plane
        self._log = plane.folder / "berth.log"
        self._cpu_seconds = 0.0
        self._audit_offset = 0
        self._since = time.monotonic()
        config = berth.parents[1] / "examples/config/gpu-cluster.yaml"  # its own, since a release refuses the arguments of a later one
        command = [berth, "run", "--kubeconfig", plane.scheduler_kubeconfig, "--config", config, "--port", "0", "--leader-elect=false"]
        with self._log.open("w") as log:
            self._process = subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=log, stderr=log,
                                             env={"JAVA_TOOL_OPTIONS": CHART_OPTIONS, **os.environ})

    def __enter__(self) -> "Scheduler":
        return self

    def __exit__(self, *_: object) -> None:
        self._process.kill()
        self._process.wait()

    def is_running(self) -> bool:
        """Returns True, or ends the benchmark with the scheduler's log."""
        if self._process.poll() is not None:
            raise SystemExit("live: the scheduler has ended:\n" + self._log.read_text())
        return True

    def cost_since_last_call(self) -> dict[str, Any]:
        self.is_running()
        user_ticks, system_ticks = Path(f"/proc/{self._process.pid}/stat").read_text().rpartition(")")[2].split()[11:13]
        cpu_seconds = (int(user_ticks) + int(system_ticks)) / os.sysconf("SC_CLK_TCK")
        requests = self._new_requests()
        cost = {"cpuSeconds": round(cpu_seconds - self._cpu_seconds, 1), "seconds": round(time.monotonic() - self._since, 1),
                "reports": sum(count for (verb, resource), count in requests.items() if resource in REPORTS and verb != "list"),
                "requests": {" ".join(kind): count for kind, count in requests.most_common()}}
        self._cpu_seconds, self._since = cpu_seconds, time.monotonic()
        return cost

    def _new_requests(self) -> Counter[tuple[str, str]]:
        """Counts by verb and resource. Watches are left out."""
        with self._plane.audit_log.open("rb") as log:
            log.seek(self._audit_offset)
            lines = [line for line in log if line.endswith(b"\n")]
        self._audit_offset += sum(map(len, lines))
        return Counter((entry["verb"], _resource(entry)) for entry in map(json.loads, lines) if entry["verb"] != "watch")


def _resource(entry: dict[str, Any]) -> str:
    target = entry.get("objectRef", {})
    return "/".join(target[part] for part in ("resource", "subresource") if part in target) or entry["requestURI"]
