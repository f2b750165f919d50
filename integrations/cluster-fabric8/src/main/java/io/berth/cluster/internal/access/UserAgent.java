package io.berth.cluster.internal.access;

import io.berth.framework.internal.Build;
import io.fabric8.kubernetes.client.http.BasicBuilder;
import io.fabric8.kubernetes.client.http.HttpClient;
import io.fabric8.kubernetes.client.http.HttpRequest;
import io.fabric8.kubernetes.client.http.Interceptor;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** The name by which API servers know Berth, in audit logs and as the manager of fields. */
public final class UserAgent implements Interceptor {
  /** The header's value, in client-go's form. */
  public static final String VALUE = "berth/%s (%s/%s)".formatted(
      Build.version().orElse("unpackaged"),
      System.getProperty("os.name").toLowerCase(Locale.ROOT), System.getProperty("os.arch"));

  private UserAgent() {}

  /** Makes a derived client name Berth, unless the application has chosen a name of its own. */
  public static void replaceDefault(HttpClient.DerivedClientBuilder client, @Nullable String configured) {
    if (configured == null || configured.startsWith("fabric8-kubernetes-client")) {
      client.addOrReplaceInterceptor("berth-user-agent", new UserAgent());
    }
  }

  @Override
  public void before(BasicBuilder builder, HttpRequest request, RequestTags tags) {
    builder.setHeader("User-Agent", VALUE);
  }
}
