package kontiki.node.kubelet.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import java.nio.file.Path;
import java.util.List;
import kontiki.node.cri.pb.DNSConfig;
import kontiki.node.kubelet.settings.KubeletConfig;
import kontiki.node.kubelet.settings.KubeletSettings;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SandboxNameTest {
  private static final KubeletConfig KUBELET =
      new KubeletConfig(
          "n1",
          List.of("10.200.0.11"),
          Path.of("/r"),
          Path.of("/l"),
          0,
          List.of("10.96.0.10"),
          "cluster.local",
          "pause",
          "/",
          KubeletSettings.DEFAULT);

  private static String hostname(String subdomain, boolean full) {
    Pod pod =
        new PodBuilder()
            .withNewMetadata()
            .withNamespace("team")
            .withName("a")
            .withUid("u")
            .endMetadata()
            .withNewSpec()
            .withSubdomain(subdomain)
            .withSetHostnameAsFQDN(full)
            .endSpec()
            .build();
    return new SandboxConfigBuilder(
            KUBELET, new PodPaths(Path.of("/r"), Path.of("/l")), DNSConfig::getDefaultInstance)
        .of(pod, 0)
        .getHostname();
  }

  @ParameterizedTest
  @CsvSource({
    "web, false, a",
    "web, true, a.web.team.svc.cluster.local",
    "'', true, a",
  })
  void setsHostnameAsFqdnWhenRequested(String subdomain, boolean full, String name) {
    assertThat(hostname(subdomain, full)).isEqualTo(name);
  }

  @Test
  void appliesHostnameOverride() {
    Pod pod =
        new PodBuilder()
            .withNewMetadata()
            .withNamespace("team")
            .withName("a")
            .withUid("u")
            .endMetadata()
            .withNewSpec()
            .withHostname("b")
            .withSubdomain("web")
            .withHostnameOverride("db.example.com")
            .endSpec()
            .build();
    assertThat(
            new SandboxConfigBuilder(
                    KUBELET,
                    new PodPaths(Path.of("/r"), Path.of("/l")),
                    DNSConfig::getDefaultInstance)
                .of(pod, 0)
                .getHostname())
        .isEqualTo("db.example.com");
    assertThat(HostsFile.of(pod, List.of("10.0.0.1"), "", "cluster.local", "192.0.2.1"))
        .endsWith("10.0.0.1\tdb.example.com\n");
  }

  @Test
  void rejectsHostnameInvalidOnLinux() {
    assertThatThrownBy(() -> hostname("w".repeat(60), true))
        .hasMessageContaining("is too long (64 characters is the max, 85 characters requested)");
  }
}
