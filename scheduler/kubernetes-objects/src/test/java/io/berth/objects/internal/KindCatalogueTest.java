package io.berth.objects.internal;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.framework.cluster.ResourceKind;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaim;
import org.junit.jupiter.api.Test;

class KindCatalogueTest {
  @Test
  void claimsAreAlsoReadInTheBetaVersionsOfOlderClusters() {
    KindCatalogue.Entry claims = requireNonNull(KindCatalogue.of(new ResourceClaim()));

    assertThat(claims.versions()).extracting(ResourceKind::version).containsExactly("v1", "v1beta2", "v1beta1");
  }

  @Test
  void aKindThatSchedulingDoesNotDependOnIsNotBuiltIn() {
    assertThat(KindCatalogue.of(new Secret())).isNull();
  }

  @Test
  void noKindIsListedTwice() {
    assertThat(KindCatalogue.entries()).extracting(entry -> entry.kind().type()).doesNotHaveDuplicates();
  }
}
