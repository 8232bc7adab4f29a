package kontiki.orchestrator.apiserver.outbound;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import kontiki.orchestrator.api.tree.JsonObject;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class KubeadmKubeletsTest {
  @ParameterizedTest
  @CsvSource({
    "2026-01-01T00:00:00Z, kontiki.io/certificates, true",
    "2026-01-01T00:00:00Z, kontiki.io/authorities, false",
    "2026-01-02T00:00:00Z, other, false"
  })
  void includesOnlyOlderNodesThatDoNotRunKontiki(
      String created, String annotation, boolean isIncluded) {
    var kubelets =
        new KubeadmKubelets(
            Instant.parse("2026-01-02T00:00:00Z"), Path.of("a.crt"), Path.of("a.key"), List.of());
    JsonObject metadata =
        JsonObject.of("creationTimestamp", created, "annotations", JsonObject.of(annotation, "x"));

    assertThat(kubelets.includes(JsonObject.of("metadata", metadata))).isEqualTo(isIncluded);
  }
}
