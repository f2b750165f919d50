"""A client for the control plane that conformance/cluster has started, and the processes that run beside it."""
import http.client
import json
import os
import socket
import ssl
import subprocess
import threading
import time

CLUSTER_WIDE = {"Node", "Namespace", "Queue", "PriorityClass", "DeviceClass", "ResourceSlice"}


def free_port():
    with socket.socket() as probe:
        probe.bind(("127.0.0.1", 0))
        return probe.getsockname()[1]


def wait(condition, seconds, pause=0.2):
    end = time.time() + seconds
    while not condition():
        if time.time() > end:
            return False
        time.sleep(pause)
    return True


def collection(version, kind, namespace=None):
    plural = kind.lower() + ("es" if kind.endswith("s") else "s")
    scope = f"/namespaces/{namespace}" if namespace and kind not in CLUSTER_WIDE else ""
    return f"/{'apis' if '/' in version else 'api'}/{version}{scope}/{plural}"


class Refused(Exception):
    pass


class Plane:
    def __init__(self, folder):
        self.folder, self.port, self.token = folder, int(os.environ["PORT"]), os.environ["TOKEN"]
        self.kubeconfig = os.environ["RUN_DIR"] + "/kubeconfig"
        self.kubectl = [os.environ["BIN_DIR"] + "/kubectl", "--kubeconfig=" + self.kubeconfig, f"--cache-dir={folder}/kubectl"]
        self.local, self.processes, self.is_open = threading.local(), {}, True
        self.tls = ssl._create_unverified_context()  # the server is our own, on loopback

    def run(self, *command):
        return subprocess.run(command, cwd=self.folder, check=True, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, text=True).stdout

    def read_yaml(self, file):
        return json.loads(self.run(*self.kubectl, "patch", "--local", "-f", file, "--type=merge", "-p={}", "-o=json"))

    def write(self, name, content):
        with open(os.path.join(self.folder, name), "w") as file:
            file.write(content if isinstance(content, str) else json.dumps(content))

    def start(self, name, command, **environment):
        with open(os.path.join(self.folder, name + ".log"), "a") as log:
            self.processes[name] = subprocess.Popen(command, cwd=self.folder, stdin=subprocess.DEVNULL, stdout=log, stderr=log,
                                                    env={**os.environ, **environment})

    def stop(self, name, patience=20):
        process = self.processes.pop(name)
        process.terminate() if patience else process.kill()
        try:
            process.wait(patience or 20)
        except subprocess.TimeoutExpired:
            process.kill()
            process.wait()

    def close(self):
        self.is_open = False
        for name in reversed(list(self.processes)):
            self.stop(name, 0)

    def connect(self):
        return http.client.HTTPSConnection("127.0.0.1", self.port, context=self.tls)

    def call(self, method, path, body=None, kind=None, tolerate=()):
        kind = kind or ("application/strategic-merge-patch+json" if method == "PATCH" else "application/json")
        for last in False, True:
            try:
                self.local.link = getattr(self.local, "link", None) or self.connect()
                self.local.link.request(method, path, None if body is None else json.dumps(body).encode(),
                                        {"Authorization": "Bearer " + self.token, "Content-Type": kind})
                answer = self.local.link.getresponse()
                text = answer.read()
                break
            except (OSError, http.client.HTTPException):
                self.local.link = None
                if last:
                    raise
        if answer.status >= 300 and answer.status not in tolerate:
            raise Refused(f"{method} {path}: {answer.status} {text[:600].decode()}")
        return json.loads(text) if text[:1] == b"{" else text

    def apply(self, item):
        metadata = item["metadata"]
        path = f"{collection(item['apiVersion'], item['kind'], metadata.get('namespace'))}/{metadata['name']}"
        if item["kind"] == "Node":  # as a kubelet registers it
            return self.call("POST", "/api/v1/nodes", item)
        return self.call("PATCH", path + "?fieldManager=judge&force=true", item, "application/apply-patch+yaml")

    def list(self, version, kind, namespace=None, query=""):
        return [{"apiVersion": version, "kind": kind, **each} for each in self.call("GET", collection(version, kind, namespace) + query)["items"]]

    def answers(self, path):
        try:
            return self.call("GET", path) is not None
        except (OSError, http.client.HTTPException, Refused):
            return False

    def watch(self, path):
        version = ""
        while self.is_open:
            try:
                link = self.connect()
                link.request("GET", f"{path}?watch=1&resourceVersion={version}", headers={"Authorization": "Bearer " + self.token})
                for line in link.getresponse():
                    event = json.loads(line)
                    version = event["object"]["metadata"].get("resourceVersion", "")
                    if event["type"] != "ERROR":
                        yield event["type"], event["object"]
            except (OSError, http.client.HTTPException, ValueError):
                time.sleep(0.5)
