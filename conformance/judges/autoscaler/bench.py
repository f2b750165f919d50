"""One Berth with gpu-autoscaled.yaml, beside Karpenter and its provider of fake nodes."""
import copy
import threading

import live.bench
import profiles
from live import installer
from live.plane import free_port
from machines import REGISTER, ROOM, ZONE, Machines
from play import NODE_CLASS, PLANS, Play
from stories import STORIES

PRICES = {"zone-a": 30, "zone-b": 30, "zone-c": 30, "zone-cheap": 25}


def offering(zone, price):
    needs = {"karpenter.sh/capacity-type": "spot", ZONE: zone}
    return {"Price": price, "Available": True, "Compatible": True,
            "Requirements": [{"key": key, "operator": "In", "values": [value]} for key, value in needs.items()]}


def hide_gpus_of_new_nodes(plane):
    """A fake node registers with its GPUs. A real one offers them only when its driver runs."""
    version, name = "admissionregistration.k8s.io/v1", {"name": "no-gpus-yet"}
    removals = ", ".join(f'JSONPatch{{op: "remove", path: "/status/{field}/nvidia.com~1gpu"}}' for field in ("capacity", "allocatable"))
    plane.apply({"apiVersion": version, "kind": "MutatingAdmissionPolicy", "metadata": name, "spec": {
        "matchConstraints": {"resourceRules": [{"apiGroups": [""], "apiVersions": ["v1"], "operations": ["CREATE"], "resources": ["nodes"]}]},
        "reinvocationPolicy": "Never", "mutations": [{"patchType": "JSONPatch", "jsonPatch": {"expression": f"[{removals}]"}}]}})
    plane.apply({"apiVersion": version, "kind": "MutatingAdmissionPolicyBinding", "metadata": name, "spec": {"policyName": name["name"]}})


class Bench(live.bench.Bench):
    def configuration(self, user):
        """Returns gpu-autoscaled.yaml with its own durations, and a copy of its profile that has the plugin of opsche.yaml too."""
        config, plans = self.example("config/gpu-autoscaled"), self.example("config/opsche")["profiles"][0]
        profile = {**copy.deepcopy(config["profiles"][0]), "schedulerName": PLANS}
        profiles.join(profile, plans)
        config["profiles"].append(profile)
        return config

    def start_karpenter(self):
        plane = self.plane
        installer.build("karpenter")
        installer.define_from_module(plane, "karpenter", "sigs.k8s.io/karpenter", "pkg/apis/crds/*.yaml", "kwok/apis/crds/*.yaml")
        plane.apply({"apiVersion": NODE_CLASS["group"] + "/v1alpha1", "kind": NODE_CLASS["kind"], "metadata": {"name": NODE_CLASS["name"]},
                     "spec": {"nodeRegistrationDelay": f"{REGISTER}s"}})
        plane.write("types.json", [{"name": "gpu-8", "architecture": "amd64", "operatingSystems": ["linux"], "resources": ROOM,
                                    "offerings": [offering(*each) for each in PRICES.items()]}])
        hide_gpus_of_new_nodes(plane)
        plane.start_program("karpenter", "karpenter", "--disable-leader-election", "--instance-types-file-path=types.json",
                            f"--metrics-port={free_port()}", f"--health-probe-port={free_port()}")
        self.machines = Machines(plane, self.kubelets)

    def prepare(self, name):
        story = STORIES[name]
        return Play(name, self, story.pool), story.steps

    def plays(self, names):
        """The stories mostly wait for nodes, so all run at once."""
        self.install("autoscaled")
        self.start_karpenter()
        self.start()
        interrupted = [name for name in names if name.endswith("-berth-restarts")]
        for group in [name for name in names if name not in interrupted], interrupted:
            if group:
                self.group, self.barrier = "restart", threading.Barrier(len(group))
                yield from self.play_all(group, len(group))
