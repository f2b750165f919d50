"""Installs the CRDs and webhooks of operators. Programs and CRDs come from the Go modules in conformance/upstream."""
import base64
import os
import subprocess
from pathlib import Path

from live.plane import Stuck, free_port, wait

UPSTREAM = Path(__file__).resolve().parents[2] / "upstream"
DEFINITIONS = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions"
ANY_OBJECT = {"type": "object", "x-kubernetes-preserve-unknown-fields": True}
VOLCANO_GROUPS, PLUGINS_GROUPS = "scheduling.volcano.sh/v1beta1", "scheduling.x-k8s.io/v1alpha1"


def build(*programs):
    subprocess.run([UPSTREAM / "build", *programs], check=True)


def module_folder(program_folder, module):
    def go(*words):
        return subprocess.run(["go", *words, module], cwd=UPSTREAM / program_folder, check=True, stdout=subprocess.PIPE, text=True).stdout

    go("mod", "download")
    return Path(go("list", "-m", "-f", "{{.Dir}}").strip())


def slim(schema):
    """Returns a CRD without the schemas of pods, which would cost the API server most of its time, and without the rules that read them."""
    if isinstance(schema, list):
        return [slim(each) for each in schema]
    if not isinstance(schema, dict):
        return schema
    if {"containers", "restartPolicy"} <= set(schema.get("properties", {})):
        return ANY_OBJECT
    return {key: slim(value) for key, value in schema.items() if key != "x-kubernetes-validations"}


def define(plane, definition):
    plane.call("POST", DEFINITIONS, definition)
    spec = definition["spec"]
    version = next(each["name"] for each in spec["versions"] if each["storage"])
    if not wait(lambda: plane.answers(f"/apis/{spec['group']}/{version}/{spec['names']['plural']}"), 60):
        raise Stuck(f"the API server does not serve {definition['metadata']['name']}")


def define_from_module(plane, program_folder, module, *patterns):
    folder = module_folder(program_folder, module)
    for pattern in patterns:
        files = sorted(folder.glob(pattern))
        if not files:
            raise Stuck(f"{module} has no file {pattern}")
        for file in files:
            define(plane, slim(plane.read_yaml(str(file))))


def define_pod_groups(plane):
    """Defines the PodGroups of Volcano and scheduler-plugins, without a schema."""
    for group, version in (each.split("/") for each in (VOLCANO_GROUPS, PLUGINS_GROUPS)):
        served = {"name": version, "served": True, "storage": True, "subresources": {"status": {}}, "schema": {"openAPIV3Schema": ANY_OBJECT}}
        define(plane, {
            "apiVersion": "apiextensions.k8s.io/v1", "kind": "CustomResourceDefinition", "metadata": {"name": "podgroups." + group},
            "spec": {"group": group, "scope": "Namespaced", "names": {"kind": "PodGroup", "plural": "podgroups"}, "versions": [served]}})


def start_with_webhooks(plane, program, resources, pods_with=None, validating=True):
    """Starts a controller whose webhooks listen on loopback.

    The resources are triples of group, version and singular name. The webhooks also get the new pods with the label `pods_with`.
    """
    port, certificates = free_port(), Path(os.environ["RUN_DIR"], "certs")
    plane.start_program(program, program, f"--port={port}", f"--cert-dir={certificates}")
    bundle = base64.b64encode((certificates / "apiserver.crt").read_bytes()).decode()

    def webhook(verb, group, version, name, operations, **more):
        return {"name": name + ".judge.example.com", "admissionReviewVersions": ["v1"], "sideEffects": "None", "timeoutSeconds": 30, **more,
                "rules": [{"apiGroups": [group], "apiVersions": [version], "resources": [name + "s"], "operations": operations}],
                "clientConfig": {"url": f"https://127.0.0.1:{port}/{verb}-{group.replace('.', '-')}-{version}-{name}", "caBundle": bundle}}

    for verb, kind in [("mutate", "Mutating")] + [("validate", "Validating")] * validating:
        webhooks = [webhook(verb, *resource, ["CREATE", "UPDATE"]) for resource in resources]
        if pods_with:
            selector = {"matchExpressions": [{"key": pods_with, "operator": "Exists"}]}
            webhooks.append(webhook(verb, "", "v1", "pod", ["CREATE"], objectSelector=selector))
        plane.apply({"apiVersion": "admissionregistration.k8s.io/v1", "kind": kind + "WebhookConfiguration", "metadata": {"name": program},
                     "webhooks": webhooks})


def install_lws(plane):
    """Call it after define_pod_groups."""
    build("lws")
    define_from_module(plane, "lws", "sigs.k8s.io/lws", "config/crd/bases/leaderworkerset.x-k8s.io_leaderworkersets.yaml")
    start_with_webhooks(plane, "lws", [("leaderworkerset.x-k8s.io", "v1", "leaderworkerset")], "leaderworkerset.sigs.k8s.io/name",
                        validating=False)
