package io.berth.webhook.internal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import io.berth.objects.internal.ModelJson;
import io.berth.resize.queues.JobRules;
import io.berth.webhook.FailurePolicy;
import io.berth.webhook.ResizeReviewHandler;
import io.berth.webhook.WebhookScope;
import io.berth.webhook.internal.http.ServingCertificate;
import io.fabric8.kubernetes.api.model.LabelSelectorRequirement;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A builder of the YAML that installs the webhook: RBAC, Service, Deployment and ValidatingWebhookConfiguration.
 *
 * <p>Each rendering has a new secret path. Only the configuration has it, and the pods read it there, so they need not be replaced.
 */
public final class WebhookManifests {
  private static final Pattern PLACEHOLDER = Pattern.compile("\\$\\{(\\w+)}");
  /** The policy's CEL for "every scheduler that may have queues". Of kube-scheduler's pods, it covers those that name a queue. */
  private static final String CUSTOM_SCHEDULERS =
      "[variables.podSpec.?schedulerName.orValue('default-scheduler')].filter(name, name != 'default-scheduler')";

  private final String namespace;
  private final WebhookScope scope;
  private final String image;
  private final List<String> arguments = new ArrayList<>(List.of(
      "webhook", "--address=0.0.0.0", "--registration=berth-webhook",
      "--tls-cert-file=/etc/berth/tls/tls.crt", "--tls-key-file=/etc/berth/tls/tls.key"));
  private final Map<String, String> files = new TreeMap<>();
  private FailurePolicy failurePolicy = FailurePolicy.IGNORE;
  private boolean ledger;
  private boolean crds;
  private @Nullable String stateName;
  private final Map<String, List<String>> namespacesByQueue = new TreeMap<>();
  private @Nullable String policyLabel;
  private @Nullable URI url;

  /** Text of this class that is inserted without quotes. Every other value is written as JSON. */
  private record Keyword(String text) {}

  /**
   * Begins the manifests.
   *
   * @param namespace the webhook's own namespace, whose pods are never sent to it
   * @param scope the pods for which the API server calls the webhook
   * @param image an image whose entry point is the {@code berth} command
   */
  public WebhookManifests(String namespace, WebhookScope scope, String image) {
    this.namespace = namespace;
    this.scope = scope.excluding(List.of(namespace));
    this.image = image;
  }

  /** Sets what the API server does if the webhook is unreachable. The default is {@link FailurePolicy#IGNORE}. */
  public WebhookManifests failurePolicy(FailurePolicy policy) {
    this.failurePolicy = policy;
    return this;
  }

  /** Declares that the webhook keeps a ledger, which is a side effect of a review. */
  public WebhookManifests ledger(boolean kept) {
    this.ledger = kept;
    return this;
  }

  /**
   * Sets whether the Namespace and the definitions of Queue, PodGroup and Topology are included. By default they are not, because deleting
   * them deletes the objects of others.
   */
  public WebhookManifests crds(boolean included) {
    this.crds = included;
    return this;
  }

  /** Lets the webhook read the ConfigMap in which the scheduler stores its state. */
  public WebhookManifests storedState(String name) {
    this.stateName = name;
    return this;
  }

  /** Adds a ValidatingAdmissionPolicy that refuses changes of a bound pod's queue, which the label of these rules names. */
  public WebhookManifests queuePolicy(JobRules rules) {
    this.policyLabel = rules.queueLabel();
    return this;
  }

  /**
   * Makes the {@linkplain #queuePolicy queue policy} refuse a queue's name outside of these namespaces. Further calls add namespaces.
   *
   * @throws IllegalArgumentException if a name is invalid
   */
  public WebhookManifests queueNamespaces(String queue, List<String> namespaces) {
    if (!queue.matches("[a-z0-9]([-a-z0-9.]*[a-z0-9])?")) {
      throw new IllegalArgumentException("invalid queue name \"" + queue + "\"; use the metadata.name of a Queue");
    }
    namespacesByQueue.computeIfAbsent(queue, _ -> new ArrayList<>())
        .addAll(namespaces.stream().map(WebhookScope::requireNamespace).toList());
    return this;
  }

  /** Points the API server to a webhook outside of the cluster, and leaves out Service and Deployment. */
  public WebhookManifests url(URI server) {
    if (!"https".equals(server.getScheme()) || server.getHost() == null) {
      throw new IllegalArgumentException("invalid webhook URL " + server + "; use https://HOST:PORT");
    }
    this.url = server.getPath().length() <= 1 ? server.resolve(ResizeReviewHandler.PATH) : server;
    return this;
  }

  /** Adds an argument of {@code berth webhook} to the Deployment. */
  public WebhookManifests argument(String argument) {
    arguments.add(argument);
    return this;
  }

  /** Adds a file to the ConfigMap, and to the Deployment the option that names it, such as {@code --config}. */
  public WebhookManifests file(String option, String content) {
    String name = option.replaceFirst("^-+", "") + ".yaml";
    files.put(name, content);
    return argument(option + "=/etc/berth/config/" + name);
  }

  /** Returns the DNS name of the Service, for which the certificate must be valid. */
  public String serviceHost() {
    return "berth-webhook." + namespace + ".svc";
  }

  /** Returns the manifests without the Secret {@code berth-webhook-tls}, whose certificate the given authorities must have signed. */
  public String render(String caBundlePem) {
    return renderAll(caBundlePem, "");
  }

  /** Returns the manifests with the objects by which cert-manager issues and renews the certificate, and injects its authority. */
  public String renderForCertManager() {
    return renderAll("", fill("cert-manager.yaml", Map.of("namespace", namespace, "host", serviceHost())));
  }

  /** Returns only the definitions of Queue, PodGroup and Topology. */
  public static String renderCrds() {
    return fill("crds.yaml", Map.of());
  }

  /** Returns the manifests with a Secret that holds a self-signed certificate and its private key. */
  public String render(ServingCertificate selfSigned) {
    return renderAll(selfSigned.certificatePem(), fill("secret.yaml",
        Map.of("namespace", namespace, "certificate", base64(selfSigned.certificatePem()), "key", base64(selfSigned.keyPem()))));
  }

  private String renderAll(String caBundlePem, String secret) {
    var stateRule = new Keyword(stateName == null ? "# reads no stored state"
        : "- {apiGroups: [\"\"], resources: [configmaps], resourceNames: [" + json(stateName) + "], verbs: [list, watch]}");
    String shared = crds ? renderCrds() + fill("namespace.yaml", Map.of("namespace", namespace)) : "";
    return shared + fill("rbac.yaml", Map.of("namespace", namespace, "stateRule", stateRule)) + secret
        + (url == null ? workload(caBundlePem) : "") + configuration(caBundlePem) + policies();
  }

  private String policies() {
    if (policyLabel == null && namespacesByQueue.isEmpty()) {
      return "";
    }
    // JSON is CEL too. The expressions are then quoted once more, for YAML.
    String label = json(requireNonNullElse(policyLabel, JobRules.DEFAULT_QUEUE_LABEL));
    List<Object> everywhereElse = List.of(namespaceName("NotIn", List.of("kube-system")));
    String schedulers = scope.schedulerNames().isEmpty() ? CUSTOM_SCHEDULERS : json(scope.schedulerNames());
    var ownerRules = new Keyword(fill("owner-rules.yaml", Map.of()).indent(4).strip());
    return fill("queue-policy.yaml",
        Map.of("queueLabel", label, "schedulers", schedulers, "ownerRules", ownerRules, "namespaceMatch", namespaceMatch()))
        + (namespacesByQueue.isEmpty() ? "" : fill("queue-namespaces.yaml",
            Map.of("queueLabel", label, "allowed", json(namespacesByQueue), "namespaceMatch", everywhereElse)));
  }

  private List<Object> namespaceMatch() {
    List<Object> match = new ArrayList<>(List.of(namespaceName("NotIn", scope.excludedNamespaces())));
    if (!scope.namespaces().isEmpty()) {
      match.add(namespaceName("In", scope.namespaces()));
    }
    return match;
  }

  /** A new bundle replaces the pods, because their mounted certificate would follow only a minute or so later. */
  private String workload(String caBundlePem) {
    return fill("workload.yaml", Map.of(
        "namespace", namespace,
        "files", files,
        "checksum", UUID.nameUUIDFromBytes((json(files) + caBundlePem).getBytes(UTF_8)),
        "image", image,
        "arguments", arguments));
  }

  private String configuration(String caBundlePem) {
    String path = ResizeReviewHandler.PATH + "/" + UUID.randomUUID(); // from a SecureRandom
    var service = new TreeMap<>(Map.of("name", "berth-webhook", "namespace", namespace, "path", path));
    return fill("configuration.yaml", Map.of(
        "webhookName", "podresize." + serviceHost(),
        "sideEffects", new Keyword(ledger ? "NoneOnDryRun" : "None"),
        "failurePolicy", new Keyword(failurePolicy.toString()),
        "schedulerMatch", scope.schedulerNames().isEmpty()
            ? "true"
            : "has(object.spec.schedulerName) && object.spec.schedulerName in " + json(scope.schedulerNames()),
        "namespaceMatch", namespaceMatch(),
        "targetKind", new Keyword(url == null ? "service" : "url"),
        "target", url == null ? service : url,
        "annotations", caBundlePem.isEmpty() ? Map.of("cert-manager.io/inject-ca-from", namespace + "/berth-webhook-tls") : Map.of(),
        "bundle", new Keyword(caBundlePem.isEmpty() ? "# cert-manager injects the authority" : "caBundle: " + json(base64(caBundlePem)))));
  }

  private static LabelSelectorRequirement namespaceName(String operator, List<String> names) {
    return new LabelSelectorRequirement("kubernetes.io/metadata.name", operator, names);
  }

  private static String fill(String template, Map<String, Object> values) {
    try (InputStream in = requireNonNull(WebhookManifests.class.getResourceAsStream("/io/berth/webhook/" + template), template)) {
      return PLACEHOLDER.matcher(new String(in.readAllBytes(), UTF_8)).replaceAll(placeholder -> {
        Object value = requireNonNull(values.get(placeholder.group(1)), placeholder.group());
        return Matcher.quoteReplacement(value instanceof Keyword keyword ? keyword.text() : json(value));
      });
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static String json(Object value) {
    return ModelJson.shared().writeValueAsString(value);
  }

  private static String base64(String text) {
    return Base64.getEncoder().encodeToString(text.getBytes(UTF_8));
  }
}
