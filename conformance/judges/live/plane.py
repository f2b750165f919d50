"""A client for the control plane that conformance/cluster has started, and the processes that run beside it."""
import json
import os
import socket
import subprocess
import time
from pathlib import Path

from api_client import ApiClient


class Stuck(Exception):
    pass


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


class Plane(ApiClient):
    def __init__(self, folder):
        super().__init__(os.environ["PORT"], os.environ["TOKEN"])
        self.folder, self.processes = folder, {}
        self.kubeconfig = os.environ["RUN_DIR"] + "/kubeconfig"
        self.kubectl = [os.environ["BIN_DIR"] + "/kubectl", "--kubeconfig=" + self.kubeconfig, f"--cache-dir={folder}/kubectl"]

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

    def start_program(self, name, program, *flags, ready="Starting workers", **environment):
        """Starts a controller of conformance/upstream, and waits for these words in its log."""
        self.start(name, [os.environ["BIN_DIR"] + "/" + program, *flags], KUBECONFIG=self.kubeconfig, **environment)
        log, process = Path(self.folder, name + ".log"), self.processes[name]
        if not wait(lambda: process.poll() is not None or ready in log.read_text(), 120) or process.poll() is not None:
            raise Stuck(f"{name} did not start: {log.read_text()[-600:]}")

    def stop(self, name, patience=20):
        process = self.processes.pop(name)
        process.terminate() if patience else process.kill()
        try:
            process.wait(patience or 20)
        except subprocess.TimeoutExpired:
            process.kill()
            process.wait()

    def close(self):
        super().close()
        for name in reversed(list(self.processes)):
            self.stop(name, 0)
