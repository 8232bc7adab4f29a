package kontiki.node.kubelet;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.PodSpecBuilder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import kontiki.base.metrics.MetricsRegistry;
import kontiki.node.kubelet.runtime.CgroupLayout;
import kontiki.node.kubelet.stats.KubeletCertificateMetrics;
import kontiki.pki.ca.CertificateSet;
import kontiki.pki.ca.PkiDirectory;
import kontiki.pki.transport.TlsIdentity;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks the values on the kubelet's metrics pages after real operations. */
class KubeletMetricsTest {
  private static final String EMPTY_DIR = "kubernetes.io/empty-dir";

  @TempDir Path directory;

  @Test
  void countsTheLifeOfAPod() throws Exception {
    try (FakeNode node = FakeNode.start(directory)) {
      KubeletUnderTest kubelet = node.kubelet();
      assertThat(value(kubelet, "kubelet_pod_start_duration_seconds_count")).isZero();
      assertThat(value(kubelet, "kubelet_evictions", "memory.available")).isZero();

      kubelet.create(
          "web",
          new PodSpecBuilder()
              .addToContainers(FakeNode.mounting("v", FakeNode.container().build()))
              .addNewVolume()
              .withName("v")
              .withNewEmptyDir()
              .endEmptyDir()
              .endVolume()
              .build());
      awaitValue(kubelet, 1, "kubelet_pod_start_duration_seconds_count");
      assertThat(value(kubelet, "kubelet_runtime_operations_total", "run_podsandbox")).isOne();
      assertThat(
              value(
                  kubelet, "kubelet_runtime_operations_duration_seconds_count", "start_container"))
          .isOne();
      assertThat(value(kubelet, "kubelet_runtime_operations_errors_total", "start_container"))
          .isZero();
      assertThat(value(kubelet, "kubelet_pod_worker_duration_seconds_count", "create")).isOne();
      assertThat(value(kubelet, "kubelet_cgroup_manager_duration_seconds_count", "create"))
          .isPositive();
      assertThat(
              value(
                  kubelet,
                  "storage_operation_duration_seconds_count",
                  "volume_mount",
                  "success",
                  EMPTY_DIR))
          .isOne();
      assertThat(value(kubelet, "volume_manager_total_volumes", EMPTY_DIR, "actual_state_of_world"))
          .isOne();
      assertThat(value(kubelet, "rest_client_requests_total", "201", "POST")).isPositive();
      awaitValue(kubelet, 1, "kubelet_pleg_relist_interval_seconds_count");
      assertThat(value(kubelet, "kubelet_pleg_relist_duration_seconds_count")).isGreaterThan(1);

      kubelet.delete("web");
      awaitValue(
          kubelet, 1, "storage_operation_duration_seconds_count", "volume_unmount", EMPTY_DIR);
      awaitValue(kubelet, 1, "kubelet_pod_worker_duration_seconds_count", "kill");
      awaitValue(kubelet, 1, "kubelet_cgroup_manager_duration_seconds_count", "destroy");
      assertThat(kubelet.text("/metrics")).doesNotContain("plugin_name=\"" + EMPTY_DIR);
    }
  }

  @Test
  void countsFailedPullsAndMounts() throws Exception {
    try (FakeNode node = FakeNode.start(directory)) {
      KubeletUnderTest kubelet = node.kubelet();
      kubelet.create(
          "no-image",
          new PodSpecBuilder()
              .addToContainers(FakeNode.container().withImage("absent").build())
              .build());
      kubelet.create(
          "no-secret",
          new PodSpecBuilder()
              .addToContainers(FakeNode.mounting("v", FakeNode.container().build()))
              .addNewVolume()
              .withName("v")
              .withNewSecret()
              .withSecretName("absent")
              .endSecret()
              .endVolume()
              .build());

      awaitValue(kubelet, 1, "kubelet_runtime_operations_errors_total", "pull_image");
      awaitValue(kubelet, 1, "storage_operation_errors_total", "kubernetes.io/secret");
      assertThat(
              value(
                  kubelet,
                  "volume_manager_total_volumes",
                  "kubernetes.io/secret",
                  "desired_state_of_world"))
          .isOne();
      assertThat(
              value(
                  kubelet,
                  "volume_manager_total_volumes",
                  "kubernetes.io/secret",
                  "actual_state_of_world"))
          .isZero();
      assertThat(value(kubelet, "kubelet_pod_start_duration_seconds_count")).isZero();
    }
  }

  @Test
  void restartedKubeletDoesNotCountRunningPodsAsStarts() throws Exception {
    try (FakeNode node = FakeNode.start(directory)) {
      KubeletUnderTest kubelet = node.kubelet();
      node.ready("web", FakeNode.container().build());
      kubelet.restart();

      awaitValue(kubelet, 1, "kubelet_pod_worker_duration_seconds_count", "create");
      assertThat(value(kubelet, "kubelet_pod_start_duration_seconds_count")).isZero();
      assertThat(kubelet.text("/healthz")).isEqualTo("ok");
      assertThat(kubelet.text("/metrics/slis"))
          .contains(
              "kubernetes_healthchecks_total{name=\"ping\",status=\"success\",type=\"healthz\"} 1");
    }
  }

  @Test
  void samplesUsageOfNodeAndPods() throws Exception {
    // Just before an interval ends, so that the kubelet samples again at once.
    AtomicReference<Instant> now =
        new AtomicReference<>(Instant.now().truncatedTo(ChronoUnit.MINUTES).plusMillis(29_950));
    try (FakeNode node = FakeNode.startWith(now::get, directory)) {
      KubeletUnderTest kubelet = node.kubelet();
      String uid = node.ready("web", FakeNode.container().build()).getMetadata().getUid();
      Path cgroup =
          Path.of(
              "/sys/fs/cgroup/cpuacct",
              CgroupLayout.of(kubelet.config()).pod(kubelet.pods().find("web").orElseThrow()));
      if (Files.exists(Path.of("/sys/fs/cgroup/cpuacct"))) {
        // With cgroup v1, a real runtime creates this hierarchy.
        Files.createDirectories(cgroup);
      }
      KubeletUnderTest.await(
          () -> "no sample", () -> kubelet.text("/stats/history?namespace=default").contains(uid));
      now.set(now.get().plusSeconds(30));

      KubeletUnderTest.await(
          () -> "no CPU rate",
          () ->
              Pattern.compile("\"cpuMicrocores\":\\[null,\\d+]")
                  .matcher(kubelet.text("/stats/history?only_node=true"))
                  .find());
      assertThat(kubelet.text("/stats/history?only_node=true")).doesNotContain(uid);
      assertThat(kubelet.text("/stats/history?namespace=other")).doesNotContain(uid);
    }
  }

  @Test
  void reportsAnInvalidStaticPodManifest() throws Exception {
    Path manifest = Files.writeString(directory.resolve("web.yaml"), "kind: [");
    try (FakeNode node = FakeNode.start(directory, "staticPodPath", manifest.toString())) {
      assertThat(value(node.kubelet(), "kubelet_node_config_error")).isOne();
      Files.delete(manifest);
      KubeletUnderTest.await(
          () -> "still an error", () -> value(node.kubelet(), "kubelet_node_config_error") == 0);
    }
  }

  @Test
  void countsOverdueCertificateRenewals() {
    PkiDirectory pki = KubeletUnderTest.certificates(directory, "127.0.0.1");
    CertificateSet set = CertificateSet.API_SERVER_NODE;
    TlsIdentity identity =
        TlsIdentity.load(pki.certificate(set, "n1"), pki.key(set, "n1"), pki.caCertificate(set));
    Instant expiry = identity.certificateChain().getFirst().getNotAfter().toInstant();
    AtomicReference<Instant> now = new AtomicReference<>(Instant.now());
    var metrics =
        new KubeletCertificateMetrics(
            TlsIdentity.trusting(pki.caCertificate(set)), identity, now::get);

    metrics.check();
    now.set(expiry.minusSeconds(90));
    metrics.check();

    assertThat(new MetricsRegistry().add(metrics::write).text())
        .containsPattern("\nkubelet_certificate_manager_server_ttl_seconds 90\\b")
        .containsPattern("\nkubelet_server_expiration_renew_errors 1\\b")
        .containsPattern("\nkubelet_certificate_manager_client_expiration_renew_errors 0\\b")
        .doesNotContain("client_ttl_seconds");
  }

  private static void awaitValue(
      KubeletUnderTest kubelet, int minimum, String name, String... labels) {
    KubeletUnderTest.await(
        () -> name + List.of(labels) + " is below " + minimum,
        () -> value(kubelet, name, labels) >= minimum);
  }

  /** Returns the value of the first series with these label values, or -1 if there is none. */
  private static long value(KubeletUnderTest kubelet, String name, String... labels)
      throws Exception {
    return kubelet
        .text("/metrics")
        .lines()
        .filter(line -> line.startsWith(name + "{") || line.startsWith(name + " "))
        .filter(line -> Stream.of(labels).allMatch(label -> line.contains('"' + label + '"')))
        .mapToLong(line -> (long) Double.parseDouble(line.substring(line.lastIndexOf(' '))))
        .findFirst()
        .orElse(-1);
  }
}
