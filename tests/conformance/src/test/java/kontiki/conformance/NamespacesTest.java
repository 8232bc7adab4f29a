package kontiki.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.Namespace;
import io.fabric8.kubernetes.api.model.NamespaceBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Service;
import java.util.Map;
import java.util.Objects;
import kontiki.orchestrator.client.DeleteOptions;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Conformance tests for the objects that are created and deleted with a namespace. */
@Tag("cluster")
@ExtendWith(LiveClusterExtension.class)
class NamespacesTest {
  private static final String CA = "kube-root-ca.crt";

  @Test
  @DisplayName("Namespaces should ensure that all pods are removed when a namespace is deleted")
  void deletesPodsWithNamespace(TestNamespace space) {
    Pod pod = WorkloadFixtures.idlePod(space, "web", "web", "");
    assertThat(space.awaitReady("web").getMetadata().getUid()).isEqualTo(WorkloadFixtures.uid(pod));
    recreate(space);
    assertThat(space.of(Pod.class).find("web")).isEmpty();
  }

  @Test
  @DisplayName("Namespaces should ensure that all services are removed when a namespace is deleted")
  void deletesServicesWithNamespace(TestNamespace space) {
    space.create(Service.class, "metadata: {name: web}\nspec: {ports: [{port: 80}]}\n");
    recreate(space);
    assertThat(space.of(Service.class).find("web")).isEmpty();
  }

  @Test
  @DisplayName("OrderedNamespaceDeletion namespace deletion should delete pod first")
  void deletesPodsFirst(TestNamespace space) {
    String finalizer = "metadata: {name: %s, labels: {app: web}, finalizers: [conformance/test]}\n";
    var configuration =
        space.create(ConfigMap.class, finalizer.formatted("web") + "data: {a: b}\n");
    var pod =
        space.create(
            Pod.class,
            finalizer.formatted("web")
                + "spec: {terminationGracePeriodSeconds: 1, containers: [{name: main, image: '%s'}]}"
                    .formatted(WorkloadFixtures.IDLE));
    space.admin().resource(Namespace.class).delete(space.name(), DeleteOptions.DEFAULT);
    assertThat(
            space.await(
                Pod.class,
                "web",
                "was marked for deletion",
                one -> one.getMetadata().getDeletionTimestamp() != null))
        .satisfies(
            one -> assertThat(WorkloadFixtures.uid(one)).isEqualTo(WorkloadFixtures.uid(pod)));
    awaitCondition(space, "NamespaceContentRemaining");
    assertThat(space.of(ConfigMap.class).get("web").getMetadata())
        .satisfies(meta -> assertThat(meta.getUid()).isEqualTo(WorkloadFixtures.uid(configuration)))
        .satisfies(meta -> assertThat(meta.getDeletionTimestamp()).isNull());
    String free = "{\"metadata\":{\"finalizers\":null}}";
    assertThat(WorkloadFixtures.patch(space, Pod.class, "web", free)).isNotNull();
    assertThat(
            space.await(
                ConfigMap.class,
                "web",
                "was marked for deletion",
                one -> one.getMetadata().getDeletionTimestamp() != null))
        .isNotNull();
    assertThat(space.of(Pod.class).find("web")).isEmpty();
    assertThat(WorkloadFixtures.patch(space, ConfigMap.class, "web", free)).isNotNull();
    space.awaitDeleted(Namespace.class, space.name());
  }

  @Test
  @DisplayName("ServiceAccounts should guarantee kube-root-ca.crt exist in any namespace")
  void everyNamespaceHasRootCa(TestNamespace space) {
    ConfigMap first = awaitRootCa(space);
    space.of(ConfigMap.class).delete(CA, DeleteOptions.DEFAULT);
    ConfigMap second =
        space.await(
            ConfigMap.class,
            CA,
            "was recreated",
            one -> !WorkloadFixtures.uid(one).equals(WorkloadFixtures.uid(first)));
    assertThat(second.getData()).isEqualTo(first.getData());
    assertThat(space.of(ConfigMap.class).mergePatch(CA, Map.of("data", Map.of("ca.crt", ""))))
        .isNotNull();
    assertThat(awaitRootCa(space).getData()).isEqualTo(first.getData());
  }

  private static ConfigMap awaitRootCa(TestNamespace space) {
    return space.await(
        ConfigMap.class,
        CA,
        "had a certificate",
        one -> Objects.requireNonNullElse(one.getData().get("ca.crt"), "").contains("BEGIN"));
  }

  private static void awaitCondition(TestNamespace space, String type) {
    space.await(
        Namespace.class,
        space.name(),
        "reported " + type,
        one ->
            one.getStatus().getConditions().stream()
                .anyMatch(c -> c.getType().equals(type) && c.getStatus().equals("True")));
  }

  /** Deletes the namespace, waits until it is gone, and creates another with the same name. */
  private static void recreate(TestNamespace space) {
    space.admin().resource(Namespace.class).delete(space.name(), DeleteOptions.DEFAULT);
    space.awaitDeleted(Namespace.class, space.name());
    Namespace again =
        new NamespaceBuilder().withNewMetadata().withName(space.name()).endMetadata().build();
    assertThat(space.of(Namespace.class).create(again)).isNotNull();
  }
}
