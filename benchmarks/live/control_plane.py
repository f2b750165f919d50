"""An etcd and a kube-apiserver on loopback, which log the scheduler's requests."""

import http.client
import json
import math
import os
import re
import socket
import ssl
import subprocess
import tempfile
import threading
import time
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any

ROOT = Path(__file__).resolve().parents[2]
UPSTREAM = ROOT / "conformance/upstream"
TOKEN = "benchmark"
SCHEDULER_USER = "system:kube-scheduler"
PATIENCE_SECONDS = 300
IDLE_SECONDS = 60  # the server closes a connection that has been idle for 90 s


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


class ControlPlane:
    def __init__(self) -> None:
        self._temporary = tempfile.TemporaryDirectory(prefix="berth-live.")
        self.folder = Path(self._temporary.name)
        self.audit_log = self.folder / "audit.log"
        self.scheduler_kubeconfig = self.folder / "scheduler.kubeconfig"
        self.is_up = False
        self._port = free_port_pair()
        self._environment = {**os.environ, "RUN_DIR": str(self.folder), "PORT": str(self._port), "ETCD_PORT": str(free_port_pair()),
                             "TOKEN": TOKEN}
        self._tls = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)  # the server makes its own certificate
        self._tls.check_hostname = False
        self._tls.verify_mode = ssl.CERT_NONE
        self._own = threading.local()  # each thread has a connection

    def __enter__(self) -> "ControlPlane":
        try:
            self._start()
        except BaseException:
            self.__exit__()
            raise
        return self

    def __exit__(self, *_: object) -> None:
        self.is_up = False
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
        self.is_up = True
        self.scheduler_kubeconfig.write_text((self.folder / "kubeconfig").read_text().replace(f'"{TOKEN}"', f'"{TOKEN}-scheduler"'))
        self.request("POST", "/apis/rbac.authorization.k8s.io/v1/clusterrolebindings", {
            "metadata": {"name": "berth"}, "roleRef": {"kind": "ClusterRole", "name": "cluster-admin"},
            "subjects": [{"kind": "User", "name": SCHEDULER_USER}]})
        for document in re.split(r"(?m)^---$", (ROOT / "charts/berth/crds/crds.yaml").read_text()):
            if "kind: CustomResourceDefinition" in document:
                self.request("POST", "/apis/apiextensions.k8s.io/v1/customresourcedefinitions", document)

    def _connect(self) -> http.client.HTTPSConnection:
        return http.client.HTTPSConnection("127.0.0.1", self._port, context=self._tls)

    def request(self, method: str, path: str, body: object = None, may_be_missing: bool = False) -> Any:
        """Returns the answer's object, or None for a missing one. A body that is text is YAML. Thread-safe."""
        text = body if body is None or isinstance(body, str) else json.dumps(body)
        status, answer = self._exchange(method, path, text)
        while status == http.HTTPStatus.TOO_MANY_REQUESTS:  # also while the storage of a new kind starts
            time.sleep(1)
            status, answer = self._exchange(method, path, text)
        if status == http.HTTPStatus.NOT_FOUND and may_be_missing:
            return None
        if status >= 300:
            raise RuntimeError(f"{method} {path}: {status} {answer.decode()}")
        return json.loads(answer)

    def _exchange(self, method: str, path: str, text: str | None) -> tuple[int, bytes]:
        if time.monotonic() - getattr(self._own, "used_at", -math.inf) > IDLE_SECONDS:
            self._own.connection = self._connect()
        media_type = "application/strategic-merge-patch+json" if method == "PATCH" else "application/yaml"
        self._own.connection.request(method, path, None if text is None else text.encode(),
                                     {"Authorization": f"Bearer {TOKEN}", "Content-Type": media_type})
        response = self._own.connection.getresponse()
        self._own.used_at = time.monotonic()
        return response.status, response.read()

    def watch(self, path: str) -> Iterator[dict[str, Any]]:
        """Yields each new version of an object, until the control plane stops."""
        version = ""
        while self.is_up:
            connection = self._connect()
            try:
                connection.request("GET", f"{path}?watch=true&resourceVersion={version}", headers={"Authorization": f"Bearer {TOKEN}"})
                for line in connection.getresponse():
                    event = json.loads(line)
                    version = event["object"]["metadata"].get("resourceVersion", "")  # after an error, the watch starts over
                    if event["type"] != "ERROR":
                        yield event["object"]
            except (OSError, ValueError, http.client.HTTPException):
                time.sleep(0.5)
