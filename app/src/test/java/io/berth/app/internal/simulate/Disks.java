package io.berth.app.internal.simulate;

import java.util.stream.Stream;

/** Storage objects for a {@link Sample}. */
public final class Disks {
  public static final String HOST = "kubernetes.io/hostname";

  private Disks() {}

  /** Returns nodes with 4 CPUs in zone a, which have their host name as a label. */
  public static Sample nodes(String... names) {
    var sample = new Sample();
    Stream.of(names).forEach(name -> sample.add(node(name)));
    return sample;
  }

  public static String node(String name) {
    return """
        {apiVersion: v1, kind: Node, metadata: {name: %s, labels: {kubernetes.io/hostname: %1$s, topology.kubernetes.io/zone: a}},
         status: {allocatable: {cpu: 4, memory: 8Gi, pods: 20}}}""".formatted(name);
  }

  public static String storageClass(String provisioner) {
    return "{apiVersion: storage.k8s.io/v1, kind: StorageClass, metadata: {name: disk}, volumeBindingMode: WaitForFirstConsumer, "
        + "provisioner: " + provisioner + "}";
  }

  /** Returns the field of a StatefulSet that gives each replica a claim of 60 Gi. */
  public static String claimTemplate() {
    return "volumeClaimTemplates: [{metadata: {name: data}, "
        + "spec: {storageClassName: disk, accessModes: [ReadWriteOnce], resources: {requests: {storage: 60Gi}}}}]";
  }

  public static String mount(String claim) {
    return "volumes: [{name: data, persistentVolumeClaim: {claimName: " + claim + "}}]";
  }

  /** Returns a claim with a volume of the same name, which the nodes with this label reach. */
  public static String bound(String name, String key, String value) {
    return """
        {apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: %s, annotations: {pv.kubernetes.io/bind-completed: "yes"}},
         spec: {volumeName: %1$s, accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}, status: {phase: Bound}}
        ---
        {apiVersion: v1, kind: PersistentVolume, metadata: {name: %1$s},
         spec: {accessModes: [ReadWriteOnce], capacity: {storage: 1Gi}, csi: {driver: x.io, volumeHandle: %1$s},
           claimRef: {namespace: default, name: %1$s},
           nodeAffinity: {required: {nodeSelectorTerms: [{matchExpressions: [{key: %s, operator: In, values: [%s]}]}]}}}}"""
        .formatted(name, key, value);
  }

  /** Returns a node's CSINode for the driver {@code x.io}. */
  public static String driverOn(String node, String fields) {
    return "{apiVersion: storage.k8s.io/v1, kind: CSINode, metadata: {name: %s}, spec: {drivers: [{name: x.io, nodeID: %1$s, %s}]}}"
        .formatted(node, fields);
  }

  /** Returns nodes that each publish 100 Gi of local storage in the class {@code disk}. */
  public static Sample withLocalStorage(String... names) {
    Sample sample = nodes(names).add(storageClass("x.io"))
        .add("{apiVersion: storage.k8s.io/v1, kind: CSIDriver, metadata: {name: x.io}, spec: {storageCapacity: true}}");
    Stream.of(names).forEach(name -> sample.add(driverOn(name, "topologyKeys: [" + HOST + "]")).add("""
        {apiVersion: storage.k8s.io/v1, kind: CSIStorageCapacity, metadata: {name: %s}, storageClassName: disk, capacity: 100Gi,
         nodeTopology: {matchLabels: {kubernetes.io/hostname: %1$s}}}""".formatted(name)));
    return sample;
  }
}
