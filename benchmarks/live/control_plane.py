"""An etcd and a kube-apiserver on loopback, which log the scheduler's requests."""

import json
import os
import re
import socket
import subprocess
import tempfile
import time
from collections.abc import Callable
from pathlib import Path

from api_client import ApiClient

ROOT = Path(__file__).resolve().parents[2]
UPSTREAM = ROOT / "conformance/upstream"
TOKEN = "benchmark"
SCHEDULER_USER = "system:kube-scheduler"
PATIENCE_SECONDS = 300


def wait_until(condition: Callable[[], bool], what: str) -> None:
    deadline = time.monotonic() + PATIENCE_SECONDS
    while not condition():
        if time.monotonic() > deadline:
            raise SystemExit(f"live: waited {PATIENCE_SECONDS} s in vain for {what}")
        time.sleep(0.1)


def free_port_pair() -> int:
    """Returns a free port whose successor is free too."""
    while True:
        with socket.socket() as first, socket.socket() as second:
            first.bind(("127.0.0.1", 0))
            port = first.getsockname()[1]
            try:
                second.bind(("127.0.0.1", port + 1))
                return port
            except (OSError, OverflowError):
                continue


class ControlPlane(ApiClient):
    def __init__(self) -> None:
        super().__init__(free_port_pair(), TOKEN)
        self._temporary = tempfile.TemporaryDirectory(prefix="berth-live.")
        self.folder = Path(self._temporary.name)
        self.audit_log = self.folder / "audit.log"
        self.scheduler_kubeconfig = self.folder / "scheduler.kubeconfig"
        self._environment = {**os.environ, "RUN_DIR": str(self.folder), "PORT": str(self.port), "ETCD_PORT": str(free_port_pair()),
                             "TOKEN": TOKEN}

    def __enter__(self) -> "ControlPlane":
        try:
            self._start()
        except BaseException:
            self.__exit__()
            raise
        return self

    def __exit__(self, *_: object) -> None:
        self.close()
        self._control("stop")
        self._temporary.cleanup()

    def _control(self, *arguments: str) -> None:
        subprocess.run([UPSTREAM / "control-plane.sh", *arguments], env=self._environment, stdout=subprocess.DEVNULL, check=True)

    def _start(self) -> None:
        subprocess.run([UPSTREAM / "build", "etcd", "kube-apiserver"], check=True)
        policy = {"apiVersion": "audit.k8s.io/v1", "kind": "Policy", "omitStages": ["RequestReceived", "ResponseStarted"],
                  "rules": [{"level": "Metadata", "users": [SCHEDULER_USER]}]}
        (self.folder / "audit.json").write_text(json.dumps(policy))
        self._control("start", "--audit-policy-file=audit.json", f"--audit-log-path={self.audit_log}", "--audit-log-maxsize=2000",
                      "--disable-admission-plugins=TaintNodesByCondition", "--endpoint-reconciler-type=none")
        self.scheduler_kubeconfig.write_text((self.folder / "kubeconfig").read_text().replace(f'"{TOKEN}"', f'"{TOKEN}-scheduler"'))
        self.call("POST", "/apis/rbac.authorization.k8s.io/v1/clusterrolebindings", {
            "metadata": {"name": "berth"}, "roleRef": {"kind": "ClusterRole", "name": "cluster-admin"},
            "subjects": [{"kind": "User", "name": SCHEDULER_USER}]})
        for document in re.split(r"(?m)^---$", (ROOT / "charts/berth/crds/crds.yaml").read_text()):
            if "kind: CustomResourceDefinition" in document:
                self.call("POST", "/apis/apiextensions.k8s.io/v1/customresourcedefinitions", document, "application/yaml")
