package kontiki.orchestrator.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class DiscoveryTest {
  @Test
  void resourceOutsideThePreferredVersionIsListedOnce() {
    List<Discovery.Served> served =
        List.of(
            served("v1alpha2", "routes"),
            served("v1", "routes"),
            served("v1alpha2", "filters"),
            served("v1alpha1", "filters"));

    assertThat(Discovery.distinct(served)).containsExactly(served.get(1), served.get(2));
  }

  private static Discovery.Served served(String version, String plural) {
    ResourceRef ref = new ResourceRef("example.com", version, plural, plural, true);
    return new Discovery.Served(ref, "", Set.of(), List.of(), List.of(), version.equals("v1"));
  }
}
