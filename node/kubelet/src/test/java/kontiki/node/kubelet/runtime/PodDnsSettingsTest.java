package kontiki.node.kubelet.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import kontiki.node.cri.pb.DNSConfig;
import kontiki.node.kubelet.settings.KubeletConfig;
import kontiki.node.kubelet.settings.KubeletSettings;
import kontiki.orchestrator.objects.ComposeMetadata;
import org.junit.jupiter.api.Test;

class PodDnsSettingsTest {
  private static final DNSConfig NODE =
      DNSConfig.newBuilder()
          .addServers("192.0.2.53")
          .addSearches("example.com")
          .addOptions("rotate")
          .build();

  private static final DNSConfig CLUSTER =
      DNSConfig.newBuilder()
          .addServers("10.96.0.10")
          .addAllSearches(
              List.of(
                  "team.svc.cluster.local", "svc.cluster.local", "cluster.local", "example.com"))
          .addOptions("ndots:5")
          .build();

  private static PodBuilder pod(String policy, boolean hostNetwork) {
    return new PodBuilder()
        .withNewMetadata()
        .withNamespace("team")
        .withName("a")
        .endMetadata()
        .withNewSpec()
        .withDnsPolicy(policy)
        .withHostNetwork(hostNetwork)
        .endSpec();
  }

  private static PodDnsSettings settings(Pod pod, String... clusterDns) {
    KubeletConfig kubelet =
        new KubeletConfig(
            "n1",
            List.of("10.200.0.11"),
            Path.of("/r"),
            Path.of("/l"),
            0,
            List.of(clusterDns),
            "cluster.local",
            "pause",
            "/",
            KubeletSettings.DEFAULT);
    return PodDnsSettings.of(pod, kubelet, () -> NODE);
  }

  private static DNSConfig of(String policy, boolean hostNetwork) {
    return settings(pod(policy, hostNetwork).build(), "10.96.0.10").config();
  }

  @Test
  void aComposePodSearchesTheAliasesOfItsOwnNamespaceFirst() {
    Pod pod =
        pod("ClusterFirst", false)
            .editMetadata()
            .addToLabels(ComposeMetadata.PROJECT, "other")
            .endMetadata()
            .build();
    assertThat(settings(pod, "10.96.0.10").config().getSearchesList())
        .startsWith("team.alias.cluster.local", "team.svc.cluster.local");
  }

  @Test
  void dnsPolicySelectsNameservers() {
    assertThat(of("ClusterFirst", false)).isEqualTo(CLUSTER);
    assertThat(of("ClusterFirstWithHostNet", true)).isEqualTo(CLUSTER);
    assertThat(of("ClusterFirst", true)).isEqualTo(NODE);
    assertThat(of("Default", false)).isEqualTo(NODE);
    assertThat(of("None", false)).isEqualTo(DNSConfig.getDefaultInstance());
    assertThat(settings(pod("ClusterFirst", false).build()).config())
        .as("without cluster DNS")
        .isEqualTo(NODE);
  }

  @Test
  void mergesPodDnsConfig() {
    Pod pod =
        pod("ClusterFirst", false)
            .editSpec()
            .withNewDnsConfig()
            .withNameservers("192.0.2.1", "10.96.0.10")
            .withSearches("own.example", "cluster.local")
            .addNewOption("ndots", "2")
            .addNewOption("edns0", null)
            .endDnsConfig()
            .endSpec()
            .build();
    DNSConfig config = settings(pod, "10.96.0.10").config();
    assertThat(config.getServersList()).containsExactly("10.96.0.10", "192.0.2.1");
    assertThat(config.getSearchesList())
        .containsExactly(
            "team.svc.cluster.local",
            "svc.cluster.local",
            "cluster.local",
            "example.com",
            "own.example");
    assertThat(config.getOptionsList()).containsExactly("ndots:2", "edns0");
  }

  @Test
  void omitsAndReportsEntriesOverLimit() {
    Pod many =
        pod("None", false)
            .editSpec()
            .withNewDnsConfig()
            .withNameservers("192.0.2.1", "192.0.2.2", "192.0.2.3", "192.0.2.4")
            .withSearches(IntStream.range(0, 33).mapToObj(i -> "d" + i).toList())
            .endDnsConfig()
            .endSpec()
            .build();
    PodDnsSettings settings = settings(many);
    assertThat(settings.config().getServersList()).hasSize(3);
    assertThat(settings.config().getSearchesList()).hasSize(32);
    assertThat(settings.warnings())
        .hasSize(2)
        .anyMatch(message -> message.endsWith("is: 192.0.2.1 192.0.2.2 192.0.2.3"));
    Pod wide =
        pod("None", false)
            .editSpec()
            .withNewDnsConfig()
            .withSearches(IntStream.range(10, 31).mapToObj(i -> i + "a".repeat(98)).toList())
            .endDnsConfig()
            .endSpec()
            .build();
    assertThat(settings(wide).config().getSearchesList()).as("2,048 characters").hasSize(20);
  }
}
