package kontiki.integration.controlplane;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import kontiki.node.setup.host.registry.RegistrySettings;
import kontiki.node.setup.host.registry.RegistrySettings.Kind;
import kontiki.node.setup.host.registry.RegistrySettingsStore;
import kontiki.node.setup.host.registry.RegistrySync;
import kontiki.node.setup.spec.ClusterSpec;
import kontiki.node.setup.spec.ExternalTrafficSettings;
import kontiki.node.setup.spec.NetworkSpec;
import kontiki.node.setup.spec.ProcessMode;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.ApiRequest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Tests that registry settings reach every host through a real API server. */
@ExtendWith(SharedControlPlaneExtension.class)
@Timeout(value = 5, unit = TimeUnit.MINUTES)
@Tag("long")
class RegistrySyncTest {
  private static final RegistrySettings NONE = RegistrySettings.NONE;

  @TempDir Path directory;

  private ClusterSpec machine(String name, int members) {
    NetworkSpec network =
        new NetworkSpec(
            name,
            "10.9.9.9",
            "10.9.9.9:6443",
            List.of(),
            "10.244.0.0/16",
            "10.96.0.0/16",
            "c.local");
    return new ClusterSpec(
        "i",
        "m",
        directory.resolve(name),
        members,
        1,
        ProcessMode.SHARED,
        Optional.empty(),
        network,
        ExternalTrafficSettings.NONE);
  }

  private static RegistrySettingsStore files(ClusterSpec machine) {
    return new RegistrySettingsStore(machine.layout());
  }

  private static boolean mayRead(ApiClient api, String group, String secret) {
    String review =
        """
        {"apiVersion":"authorization.k8s.io/v1","kind":"SubjectAccessReview","spec":{
          "user":"system:node:worker","groups":["%s"],"resourceAttributes":
          {"namespace":"kube-system","verb":"get","resource":"secrets","name":"%s"}}}
        """
            .formatted(group, secret);
    String path = "/apis/authorization.k8s.io/v1/subjectaccessreviews";
    byte[] body = Json.write(Json.parseObject(review));
    return Json.parseObject(api.send(ApiRequest.of("POST", path, "application/json", body)))
        .ensureObject("status")
        .bool("allowed");
  }

  @Test
  void changesOfControlPlanesAreMergedAndReachWorkers(TestControlPlane cluster) throws Exception {
    ClusterSpec first = machine("first", 1);
    ClusterSpec stopped = machine("stopped", 1);
    ClusterSpec worker = machine("worker", 0);
    files(worker).changeHost(NONE.withMirrors(List.of("https://near")));
    files(stopped).changeCluster(stopped, NONE.with(Kind.CREDENTIALS, "far", "me:secret"));
    files(first).changeCluster(first, NONE.withMirrors(List.of("https://far")));
    try (ApiClient api = cluster.admin()) {
      for (ClusterSpec machine : List.of(first, stopped, worker)) {
        new RegistrySync(machine).syncOnce(api);
      }
      assertThat(files(worker).effective().mirrors())
          .containsExactly("https://near", "https://far");
      assertThat(files(worker).effective().all(Kind.CREDENTIALS)).containsOnlyKeys("far");
      assertThat(files(stopped).pending()).isEqualTo(NONE);

      files(first).changeCluster(first, NONE.with(Kind.CREDENTIALS, "far", ""));
      for (ClusterSpec machine : List.of(first, stopped, worker)) {
        new RegistrySync(machine).syncOnce(api);
      }
      assertThat(files(worker).effective().all(Kind.CREDENTIALS)).isEmpty();
      assertThat(files(stopped).effective().mirrors()).containsExactly("https://far");

      // The authorizer sees a new binding after a moment; the test's timeout bounds this.
      while (!mayRead(api, "system:nodes", "kontiki-registries")) {
        Thread.onSpinWait();
      }
      assertThat(mayRead(api, "system:nodes", "kubeadm-certs")).isFalse();
      assertThat(mayRead(api, "system:authenticated", "kontiki-registries")).isFalse();
    }
  }
}
