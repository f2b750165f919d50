package io.berth.objects.internal.defaults;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.PodSpecBuilder;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.ResourceRequirements;
import io.fabric8.kubernetes.api.model.ResourceRequirementsBuilder;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class QosClassTest {
  /** Reads {@code request/limit}, and gives both to CPU and memory. */
  private static ResourceRequirements resources(String amounts) {
    var resources = new ResourceRequirementsBuilder();
    if (amounts != null) {
      String[] parts = amounts.split("/", 2);
      resources.addToRequests("cpu", new Quantity(parts[0])).addToRequests("memory", new Quantity(parts[0]))
          .addToLimits("cpu", new Quantity(parts[1])).addToLimits("memory", new Quantity(parts[1]));
    }
    return resources.build();
  }

  @ParameterizedTest
  @CsvSource(textBlock = """
      # pod, container, init container, class
           ,        ,    , BestEffort
           , 0/0    , 0/0, BestEffort
           , 1/1000m, 2/2, Guaranteed
           , 1/2    , 2/2, Burstable
           , 1/1    ,    , Burstable
           , 1/1    , 0/0, Burstable
      4/4  , 1/2    ,    , Guaranteed
      2/4  , 1/1    , 1/1, Burstable
      """)
  void thePodsOwnResourcesDecideAndElseThoseOfAllContainers(String pod, String container, String init, String expected) {
    PodSpec spec = new PodSpecBuilder().withResources(resources(pod))
        .addNewContainer().withResources(resources(container)).endContainer()
        .addNewInitContainer().withResources(resources(init)).endInitContainer().build();

    assertThat(QosClass.of(spec)).hasToString(expected);
  }
}
