package kontiki.conformance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.ReplicationController;
import io.fabric8.kubernetes.api.model.ResourceQuota;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.apps.ReplicaSet;
import java.util.Map;
import java.util.Map.Entry;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.DeleteOptions;
import kontiki.orchestrator.client.ListOptions;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Conformance tests for ResourceQuotas. The pods are never scheduled, and only count against the
 * quota.
 */
@Tag("cluster")
@ExtendWith(LiveClusterExtension.class)
class ResourceQuotaTest {
  @Test
  @DisplayName(
      "ResourceQuota should create a ResourceQuota and ensure its status is promptly calculated.")
  void calculatesStatusOfNewQuota(TestNamespace space) {
    create(space, "quota", "hard: {pods: '5', services: '10'}");
    awaitUsed(space, "quota", Map.of("pods", "0", "services", "0"));
  }

  @Test
  @DisplayName("ResourceQuota should create a ResourceQuota and capture the life of a configMap.")
  void tracksConfigMaps(TestNamespace space) {
    space.await(ConfigMap.class, "kube-root-ca.crt", "existed", _ -> true);
    create(space, "quota", "hard: {configmaps: '10'}");
    awaitUsed(space, "quota", Map.of("configmaps", "1"));
    assertTracksUsage(space, ConfigMap.class, "configmaps", 1, "data: {a: b}");
  }

  @Test
  @DisplayName("ResourceQuota should create a ResourceQuota and capture the life of a secret.")
  void tracksSecrets(TestNamespace space) {
    create(space, "quota", "hard: {secrets: '10'}");
    assertTracksUsage(space, Secret.class, "secrets", 0, "stringData: {a: b}");
  }

  @Test
  @DisplayName("ResourceQuota should create a ResourceQuota and capture the life of a replica set.")
  void tracksReplicaSets(TestNamespace space) {
    create(space, "quota", "hard: {count/replicasets.apps: '5'}");
    assertTracksUsage(
        space,
        ReplicaSet.class,
        "count/replicasets.apps",
        0,
        WorkloadFixtures.spec("web", WorkloadFixtures.IDLE, "replicas: 0"));
  }

  @Test
  @DisplayName(
      "ResourceQuota should create a ResourceQuota and capture the life of a replication"
          + " controller.")
  void tracksReplicationControllers(TestNamespace space) {
    create(space, "quota", "hard: {replicationcontrollers: '5'}");
    assertTracksUsage(
        space,
        ReplicationController.class,
        "replicationcontrollers",
        0,
        "spec: {replicas: 0, selector: {app: web}, template: %s}"
            .formatted(WorkloadFixtures.template("web", WorkloadFixtures.IDLE)));
  }

  @Test
  @DisplayName("ResourceQuota should create a ResourceQuota and capture the life of a service.")
  void tracksServicesAndNodePorts(TestNamespace space) {
    create(
        space,
        "quota",
        "hard: {services: '10', services.nodeports: '1', services.loadbalancers: '1'}");
    awaitUsed(space, "quota", Map.of("services", "0"));
    service(space, "inside", "type: ClusterIP");
    service(space, "outside", "type: NodePort");
    assertForbidden(() -> service(space, "balanced", "type: LoadBalancer"));
    awaitUsed(
        space,
        "quota",
        Map.of("services", "2", "services.nodeports", "1", "services.loadbalancers", "0"));
    service(space, "balanced", "type: LoadBalancer, allocateLoadBalancerNodePorts: false");
    awaitUsed(
        space,
        "quota",
        Map.of("services", "3", "services.nodeports", "1", "services.loadbalancers", "1"));
    space.of(Service.class).deleteCollection(DeleteOptions.DEFAULT, ListOptions.ALL);
    awaitUsed(
        space,
        "quota",
        Map.of("services", "0", "services.nodeports", "0", "services.loadbalancers", "0"));
  }

  @Test
  @DisplayName("ResourceQuota should create a ResourceQuota and capture the life of a pod.")
  void tracksPodRequests(TestNamespace space) {
    create(
        space,
        "quota",
        "hard: {pods: '5', cpu: '1', memory: 500Mi, ephemeral-storage: 50Gi,"
            + " requests.example.com/dongle: '3'}");
    Map<String, String> nothing =
        Map.of(
            "pods", "0",
            "cpu", "0",
            "memory", "0",
            "ephemeral-storage", "0",
            "requests.example.com/dongle", "0");
    awaitUsed(space, "quota", nothing);
    pod(space, "one", "", "cpu: 500m, memory: 252Mi, ephemeral-storage: 30Gi, ", "2");
    Map<String, String> one =
        Map.of(
            "pods", "1",
            "cpu", "500m",
            "memory", "252Mi",
            "ephemeral-storage", "30Gi",
            "requests.example.com/dongle", "2");
    awaitUsed(space, "quota", one);
    assertForbidden(
        () -> pod(space, "two", "", "cpu: 600m, memory: 100Mi, ephemeral-storage: 1Gi, ", "1"));
    assertForbidden(
        () -> pod(space, "two", "", "cpu: 100m, memory: 100Mi, ephemeral-storage: 1Gi, ", "2"));
    assertThatExceptionOfType(ApiException.class)
        .isThrownBy(() ->
            WorkloadFixtures.patch(
                space,
                Pod.class,
                "one",
                """
                {"spec": {"containers": [{"name": "main", "image": "%s",
                  "resources": {"requests": {"cpu": "100m"}}}]}}
                """
                    .formatted(WorkloadFixtures.IDLE)))
        .satisfies(refusal -> assertThat(refusal.code()).isEqualTo(422));
    awaitUsed(space, "quota", one);
    space.of(Pod.class).delete("one", DeleteOptions.DEFAULT);
    awaitUsed(space, "quota", nothing);
  }

  @Test
  @DisplayName("ResourceQuota should verify ResourceQuota with best effort scope.")
  void supportsBestEffortScope(TestNamespace space) {
    create(space, "best", "scopes: [BestEffort], hard: {pods: '5'}");
    create(space, "not-best", "scopes: [NotBestEffort], hard: {pods: '5'}");
    assertScopeMatches(space, "best", "not-best", "", "");
    assertScopeMatches(space, "not-best", "best", "", "cpu: 500m, memory: 200Mi, ");
  }

  @Test
  @DisplayName("ResourceQuota should verify ResourceQuota with terminating scopes.")
  void supportsTerminatingScope(TestNamespace space) {
    create(space, "ending", "scopes: [Terminating], hard: {pods: '5'}");
    create(space, "lasting", "scopes: [NotTerminating], hard: {pods: '5'}");
    assertScopeMatches(space, "lasting", "ending", "", "cpu: 500m, memory: 200Mi, ");
    assertScopeMatches(
        space, "ending", "lasting", "activeDeadlineSeconds: 3600, ", "cpu: 500m, memory: 200Mi, ");
  }

  @Test
  @DisplayName("ResourceQuota should be able to update and delete ResourceQuota.")
  void updatesAndDeletesQuota(TestNamespace space) {
    create(space, "quota", "hard: {cpu: '1', memory: 500Mi}");
    ResourceQuota quota = space.of(ResourceQuota.class).get("quota");
    quota.getMetadata().setResourceVersion(null);
    quota.getSpec().setHard(Map.of("cpu", new Quantity("2"), "memory", new Quantity("1Gi")));
    assertThat(space.of(ResourceQuota.class).update(quota)).isNotNull();
    assertThat(space.of(ResourceQuota.class).get("quota").getSpec().getHard())
        .isEqualTo(quota.getSpec().getHard());
    space.of(ResourceQuota.class).delete("quota", DeleteOptions.DEFAULT);
    assertThat(space.of(ResourceQuota.class).find("quota")).isEmpty();
  }

  @Test
  @DisplayName("ResourceQuota should manage the lifecycle of a ResourceQuota")
  void deletesCollection(TestNamespace space) {
    create(space, "quota", "hard: {cpu: '1', memory: 500Mi}");
    String test = "test=" + space.name();
    String patch =
        """
        {"metadata": {"labels": {"test": "%s"}}, "spec": {"hard": {"memory": "750Mi"}}}
        """;
    assertThat(
            WorkloadFixtures.patch(
                    space, ResourceQuota.class, "quota", patch.formatted(space.name()))
                .getSpec()
                .getHard())
        .containsEntry("memory", new Quantity("750Mi"));
    assertThat(space.admin().resource(ResourceQuota.class).list(ListOptions.labels(test)).items())
        .map(WorkloadFixtures::name)
        .containsExactly("quota");
    space.of(ResourceQuota.class).deleteCollection(DeleteOptions.DEFAULT, ListOptions.labels(test));
    assertThat(WorkloadFixtures.all(space, ResourceQuota.class, test)).isEmpty();
  }

  @Test
  @DisplayName("ResourceQuota should apply changes to a resourcequota status")
  void statusFollowsSpec(TestNamespace space) {
    create(space, "quota", "hard: {cpu: 500m, memory: 500Mi}");
    awaitHard(space);
    String patch = "{\"status\":{\"hard\":{\"cpu\":\"1\",\"memory\":\"1Gi\"}}}";
    ResourceQuota patched =
        WorkloadFixtures.patch(space, ResourceQuota.class, "quota", patch, "status");
    assertThat(patched.getStatus().getHard()).containsEntry("cpu", new Quantity("1"));
    ResourceQuota settled = awaitHard(space);
    settled.getMetadata().setResourceVersion(null);
    settled.getStatus().setHard(Map.of("cpu", new Quantity("2")));
    assertThat(space.of(ResourceQuota.class).updateStatus(settled).getStatus().getHard())
        .isEqualTo(Map.of("cpu", new Quantity("2")));
    awaitHard(space);
  }

  private static void create(TestNamespace space, String name, String spec) {
    space.create(ResourceQuota.class, "metadata: {name: %s}\nspec: {%s}\n".formatted(name, spec));
  }

  /** Asserts that the usage follows the creation and deletion of an object. */
  private static <T extends HasMetadata> void assertTracksUsage(
      TestNamespace space, Class<T> type, String resource, int before, String body) {
    awaitUsed(space, "quota", Map.of(resource, String.valueOf(before)));
    space.create(type, "metadata: {name: counted}\n" + body + "\n");
    awaitUsed(space, "quota", Map.of(resource, String.valueOf(before + 1)));
    space.of(type).delete("counted", DeleteOptions.DEFAULT);
    awaitUsed(space, "quota", Map.of(resource, String.valueOf(before)));
  }

  private static void assertScopeMatches(
      TestNamespace space, String quota, String other, String spec, String requests) {
    awaitUsed(space, quota, Map.of("pods", "0"));
    awaitUsed(space, other, Map.of("pods", "0"));
    pod(space, "one", spec, requests, "");
    awaitUsed(space, quota, Map.of("pods", "1"));
    awaitUsed(space, other, Map.of("pods", "0"));
    space.of(Pod.class).delete("one", DeleteOptions.DEFAULT);
    awaitUsed(space, quota, Map.of("pods", "0"));
  }

  private static void pod(
      TestNamespace space, String name, String spec, String requests, String dongles) {
    String extended = dongles.isEmpty() ? "" : "example.com/dongle: '%s'".formatted(dongles);
    space.create(
        Pod.class,
        """
        metadata: {name: %s}
        spec:
          {%sschedulerName: nobody, containers: [{name: main, image: '%s',
            resources: {requests: {%s%s}, limits: {%s}}}]}
        """
            .formatted(name, spec, WorkloadFixtures.IDLE, requests, extended, extended));
  }

  private static void service(TestNamespace space, String name, String spec) {
    space.create(
        Service.class,
        "metadata: {name: %s}\nspec: {%s, ports: [{port: 80}]}\n".formatted(name, spec));
  }

  private static void assertForbidden(Runnable request) {
    assertThatExceptionOfType(ApiException.class)
        .isThrownBy(request::run)
        .satisfies(refusal -> assertThat(refusal.isForbidden()).as(refusal.getMessage()).isTrue());
  }

  private static void awaitUsed(TestNamespace space, String quota, Map<String, String> wanted) {
    space.await(
        ResourceQuota.class,
        quota,
        "counted " + wanted,
        one -> one.getStatus() != null && isUsed(one.getStatus().getUsed(), wanted));
  }

  private static boolean isUsed(Map<String, Quantity> used, Map<String, String> wanted) {
    for (Entry<String, String> one : wanted.entrySet()) {
      if (used == null || !new Quantity(one.getValue()).equals(used.get(one.getKey()))) {
        return false;
      }
    }
    return true;
  }

  private static ResourceQuota awaitHard(TestNamespace space) {
    return space.await(
        ResourceQuota.class,
        "quota",
        "had the limits of its spec in its status",
        one ->
            one.getStatus() != null && one.getSpec().getHard().equals(one.getStatus().getHard()));
  }
}
