package kontiki.node.kubelet.eviction;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerBuilder;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.Quantity;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests the ephemeral storage limits and eviction messages of a pod with two containers and an
 * emptyDir.
 */
class EphemeralStorageLimitsTest {
  private static final long MIB = 1L << 20;

  private static Container container(String name, String limit) {
    ContainerBuilder container = new ContainerBuilder().withName(name);
    return limit.equals("-")
        ? container.build()
        : container
            .withNewResources()
            .addToLimits("ephemeral-storage", new Quantity(limit))
            .endResources()
            .build();
  }

  /**
   * Builds the pod's usage.
   *
   * @param limits the limits of the volume and of containers a and b; - for none
   * @param used their usage in MiB
   */
  private static PodUsage use(String limits, String used) {
    String[] limit = limits.split(" ");
    List<Long> bytes =
        List.of(used.split(" ")).stream().map(text -> Long.parseLong(text) * MIB).toList();
    return new PodUsage(
        new PodBuilder()
            .withNewSpec()
            .addToContainers(container("a", limit[1]), container("b", limit[2]))
            .addNewVolume()
            .withName("scratch")
            .withNewEmptyDir()
            .withSizeLimit(limit[0].equals("-") ? null : new Quantity(limit[0]))
            .endEmptyDir()
            .endVolume()
            .endSpec()
            .build(),
        0,
        bytes.stream().mapToLong(Long::longValue).sum(),
        0,
        0,
        List.of(
            new PodUsage.ContainerUsage("a", 0, bytes.get(1)),
            new PodUsage.ContainerUsage("b", 0, bytes.get(2))),
        Map.of("scratch", bytes.get(0)));
  }

  @ParameterizedTest(name = "{0}: {1}")
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "- - -|900 900 900|",
        "10Mi - -|10 900 900|",
        "10Mi - -|11 0 0|Usage of EmptyDir volume \"scratch\" exceeds the limit \"10Mi\".",
        "10Mi 5Mi -|11 6 0|Usage of EmptyDir volume \"scratch\" exceeds the limit \"10Mi\".",
        "- 10Mi 10Mi|9 6 6|Pod ephemeral local storage usage exceeds the total limit of containers"
            + " 20Mi.",
        "- 10M -|2 4 4|Pod ephemeral local storage usage exceeds the total limit of containers"
            + " 10M.",
        "- 10Mi 50Mi|0 11 5|Container a exceeded its local ephemeral storage limit \"10Mi\".",
        "- 10Mi 50Mi|40 10 5|",
      })
  void messageNamesExceededLimit(String limits, String used, String message) {
    PodUsage use = use(limits, used);
    assertThat(EphemeralStorageLimits.hasLimits(use.pod())).isEqualTo(!limits.equals("- - -"));
    assertThat(
            EphemeralStorageLimits.violation(use)
                .map(found -> found.message().strip())
                .orElse(null))
        .isEqualTo(message);
  }
}
