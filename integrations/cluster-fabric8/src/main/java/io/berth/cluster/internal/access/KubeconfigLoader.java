package io.berth.cluster.internal.access;

import static io.fabric8.kubernetes.client.utils.Utils.isNotNullOrEmpty;
import static java.util.Objects.requireNonNullElse;

import io.fabric8.kubernetes.api.model.AuthInfo;
import io.fabric8.kubernetes.api.model.Cluster;
import io.fabric8.kubernetes.api.model.Config;
import io.fabric8.kubernetes.api.model.Context;
import io.fabric8.kubernetes.api.model.ExecConfig;
import io.fabric8.kubernetes.api.model.NamedAuthInfo;
import io.fabric8.kubernetes.api.model.NamedCluster;
import io.fabric8.kubernetes.api.model.NamedContext;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds and merges kubeconfig files, and selects the cluster and user of the current context. Each instance loads once.
 *
 * <p>Source: client-go/tools/clientcmd/loader.go and merged_client_builder.go, client-go/rest/config.go InClusterConfig, v0.38.0-rc.0.
 */
final class KubeconfigLoader {
  private static final String SERVICE_HOST = "KUBERNETES_SERVICE_HOST";
  private static final String SERVICE_PORT = "KUBERNETES_SERVICE_PORT";

  /** A named entry and the file that defines it. */
  private record Entry<T>(T value, Path file) {
    /** Resolves a path against the file's directory. */
    @Nullable String resolve(@Nullable String path) {
      boolean relative = path != null && !path.isEmpty() && !new File(path).isAbsolute();
      return relative ? new File(file.toFile().getAbsoluteFile().getParentFile(), path).getPath() : path;
    }
  }

  private final Map<String, Entry<NamedCluster>> clusters = new HashMap<>();
  private final Map<String, Entry<NamedAuthInfo>> users = new HashMap<>();
  private final Map<String, Entry<NamedContext>> contexts = new HashMap<>();
  private String currentContext = "";

  /** Loads a file that the user named; nothing else is consulted. */
  Target load(Path file) throws AccessException {
    if (Files.isDirectory(file) || !Files.isReadable(file)) {
      String why = Files.exists(file) ? "cannot be read" : "does not exist";
      throw new AccessException(file + ": " + why + "; --kubeconfig takes the file that kubectl would use");
    }
    merge(file);
    return select(file.toString());
  }

  /** Loads the files that kubectl would, or the service account in that directory if they select no context. */
  Target discover(Map<String, String> environment, Path serviceAccount) throws AccessException {
    List<String> candidates = candidates(environment);
    List<String> existing = candidates.stream().filter(name -> new File(name).exists()).toList();
    for (String name : existing) {
      merge(Path.of(name));
    }
    String host = environment.getOrDefault(SERVICE_HOST, "");
    String port = environment.getOrDefault(SERVICE_PORT, "");
    if (currentContext.isEmpty() && !host.isEmpty() && !port.isEmpty()) {
      return inCluster(host.contains(":") ? "[" + host + "]" : host, port, serviceAccount);
    }
    if (existing.isEmpty()) {
      throw new AccessException(
          "no cluster to run on: there is no kubeconfig (" + String.join(", ", candidates) + "), and this process is not in a pod ("
              + (host.isEmpty() ? SERVICE_HOST : SERVICE_PORT) + " is not set); give one with --kubeconfig FILE");
    }
    return select(String.join(File.pathSeparator, existing));
  }

  private static List<String> candidates(Map<String, String> environment) {
    String list = System.getProperty("kubeconfig", environment.getOrDefault("KUBECONFIG", "")); // The property is fabric8's.
    if (list.isEmpty()) {
      return List.of(Path.of(environment.getOrDefault("HOME", System.getProperty("user.home")), ".kube", "config").toString());
    }
    return Stream.of(list.split(File.pathSeparator, -1)).filter(name -> !name.isEmpty()).distinct().toList();
  }

  private static Target inCluster(String host, String port, Path serviceAccount) throws AccessException {
    Path token = serviceAccount.resolve("token");
    if (!Files.exists(token)) {
      throw new AccessException(token + ": does not exist; set automountServiceAccountToken: true on this pod, or give --kubeconfig FILE");
    }
    var cluster = new Cluster();
    cluster.setServer("https://" + host + ":" + port);
    cluster.setCertificateAuthority(serviceAccount.resolve("ca.crt").toString());
    var user = new AuthInfo();
    user.setTokenFile(token.toString());
    Path namespace = serviceAccount.resolve("namespace");
    return new Target(cluster, user, "", token, Files.exists(namespace) ? Documents.readNonEmpty("namespace", namespace.toString()) : null);
  }

  /** The first file that defines a name, or a current context, wins. */
  private void merge(Path file) throws AccessException {
    Config config = Documents.readKubeconfig(file);
    boolean otherKind = isNotNullOrEmpty(config.getKind()) && !config.getKind().equals("Config");
    if (otherKind || (isNotNullOrEmpty(config.getApiVersion()) && !config.getApiVersion().equals("v1"))) {
      throw new AccessException(file + ": is no kubeconfig: kind must be Config and apiVersion v1");
    }
    index(file, "clusters", config.getClusters(), NamedCluster::getName).forEach(clusters::putIfAbsent);
    index(file, "users", config.getUsers(), NamedAuthInfo::getName).forEach(users::putIfAbsent);
    index(file, "contexts", config.getContexts(), NamedContext::getName).forEach(contexts::putIfAbsent);
    if (currentContext.isEmpty()) {
      currentContext = requireNonNullElse(config.getCurrentContext(), "");
    }
  }

  private static <T> Map<String, Entry<T>> index(Path file, String field, @Nullable List<T> entries, Function<T, String> nameOf)
      throws AccessException {
    var byName = new HashMap<String, Entry<T>>();
    for (T entry : requireNonNullElse(entries, List.<T>of())) {
      if (entry != null && byName.put(requireNonNullElse(nameOf.apply(entry), ""), new Entry<>(entry, file)) != null) {
        throw new AccessException(file + ": " + field + " has two entries named \"" + nameOf.apply(entry) + "\"; remove one");
      }
    }
    return byName;
  }

  private Target select(String source) throws AccessException {
    Entry<NamedContext> named = contexts.get(currentContext);
    if (named == null || named.value.getContext() == null) {
      throw new AccessException(source + ": has no current context that names a cluster; kubectl config use-context sets it");
    }
    Context context = named.value.getContext();
    Cluster cluster = cluster(require(source, "cluster", clusters, requireNonNullElse(context.getCluster(), "")));
    String userName = requireNonNullElse(context.getUser(), "");
    boolean needsUser = !userName.isEmpty() && Target.isHttps(Target.parseServer(cluster));
    Entry<NamedAuthInfo> entry = needsUser ? require(source, "user", users, userName) : users.get(userName);
    AuthInfo user = entry == null ? new AuthInfo() : user(entry);
    KubeconfigChecks.check(source, cluster, user);
    return new Target(cluster, user, userName, entry == null ? named.file : entry.file, context.getNamespace());
  }

  private <T> Entry<T> require(String source, String field, Map<String, Entry<T>> entries, String name) throws AccessException {
    Entry<T> entry = entries.get(name);
    if (entry == null) {
      throw new AccessException("%s: %s \"%s\" of context \"%s\" does not exist; kubectl config get-%ss lists the names"
          .formatted(source, field, name, currentContext, field));
    }
    return entry;
  }

  private static Cluster cluster(Entry<NamedCluster> entry) {
    Cluster cluster = requireNonNullElse(entry.value.getCluster(), new Cluster());
    cluster.setCertificateAuthority(entry.resolve(cluster.getCertificateAuthority()));
    return cluster;
  }

  private static AuthInfo user(Entry<NamedAuthInfo> entry) {
    AuthInfo user = requireNonNullElse(entry.value.getUser(), new AuthInfo());
    user.setClientCertificate(entry.resolve(user.getClientCertificate()));
    user.setClientKey(entry.resolve(user.getClientKey()));
    user.setTokenFile(entry.resolve(user.getTokenFile()));
    ExecConfig exec = user.getExec();
    if (exec != null && exec.getCommand() != null && exec.getCommand().contains(File.separator)) {
      exec.setCommand(entry.resolve(exec.getCommand()));
    }
    return user;
  }
}
