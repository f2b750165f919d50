"""Installs LeaderWorkerSets, and runs their controller and webhooks on loopback."""
import base64
import os
from pathlib import Path

from plane import free_port, wait
from play import LWS, Stuck

POD_GROUPS = {"apiVersion": "apiextensions.k8s.io/v1", "kind": "CustomResourceDefinition", "metadata": {"name": "podgroups.scheduling.volcano.sh"},
              "spec": {"group": "scheduling.volcano.sh", "scope": "Namespaced", "names": {"kind": "PodGroup", "plural": "podgroups"},
                       "versions": [{"name": "v1beta1", "served": True, "storage": True, "subresources": {"status": {}},
                                     "schema": {"openAPIV3Schema": {"type": "object", "x-kubernetes-preserve-unknown-fields": True}}}]}}


def install(plane):
    plane.apply(POD_GROUPS)
    plane.run(*plane.kubectl, "create", "-f", os.environ["LWS_CRD"])
    if not wait(lambda: plane.answers(f"/apis/{LWS[0]}/leaderworkersets"), 60):
        raise Stuck("the API server does not serve LeaderWorkerSets")

    port, certificates = free_port(), Path(os.environ["RUN_DIR"], "certs")
    plane.start("lws", [os.environ["BIN_DIR"] + "/lws", f"--port={port}", f"--cert-dir={certificates}"], KUBECONFIG=plane.kubeconfig)
    if not wait(lambda: "Starting workers" in Path(plane.folder, "lws.log").read_text(), 60):
        raise Stuck("the controller of LeaderWorkerSets did not start")

    def webhook(group, kind, operations, **more):
        return {"name": kind + ".judge.example.com", "admissionReviewVersions": ["v1"], "sideEffects": "None", **more,
                "rules": [{"apiGroups": [group], "apiVersions": ["v1"], "resources": [kind + "s"], "operations": operations}],
                "clientConfig": {"url": f"https://127.0.0.1:{port}/mutate-{group.replace('.', '-')}-v1-{kind}",
                                 "caBundle": base64.b64encode((certificates / "apiserver.crt").read_bytes()).decode()}}

    members = {"matchExpressions": [{"key": "leaderworkerset.sigs.k8s.io/name", "operator": "Exists"}]}
    plane.apply({"apiVersion": "admissionregistration.k8s.io/v1", "kind": "MutatingWebhookConfiguration", "metadata": {"name": "lws"},
                 "webhooks": [webhook("leaderworkerset.x-k8s.io", "leaderworkerset", ["CREATE", "UPDATE"]),
                              webhook("", "pod", ["CREATE"], objectSelector=members)]})
