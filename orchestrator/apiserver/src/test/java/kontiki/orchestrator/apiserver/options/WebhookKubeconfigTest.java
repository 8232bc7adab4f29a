package kontiki.orchestrator.apiserver.options;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import kontiki.orchestrator.apiserver.outbound.WebhookKubeconfig;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class WebhookKubeconfigTest {
  @ParameterizedTest
  @ValueSource(strings = {"certificate-authorty", "proxy-url"})
  void rejectsFieldThatWouldBeDropped(String field, @TempDir Path directory) throws IOException {
    String text =
        "clusters: [{name: a, cluster: {server: 'https://a.test', %s: x}}]".formatted(field);
    Path file = Files.writeString(directory.resolve("kubeconfig"), text);
    assertThatThrownBy(() -> WebhookKubeconfig.read(file))
        .hasMessageContaining(field + " is unknown");
  }
}
