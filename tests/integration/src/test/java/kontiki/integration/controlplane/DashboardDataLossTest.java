package kontiki.integration.controlplane;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import java.io.IOException;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.List;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.KubeConfig;
import kontiki.orchestrator.dashboard.cluster.ClusterAccess;
import kontiki.orchestrator.dashboard.cluster.Target;
import org.junit.jupiter.api.Test;

/** An action warns before it deletes the data of a volume, and changes only what it names. */
class DashboardDataLossTest extends DashboardChangesFixture {
  private static final String PVC_SPEC =
      "accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}";

  private static Target pv(String name, String policy) {
    return create(
        "persistentvolumes",
        "",
        """
        metadata: {name: %s}
        spec: {capacity: {storage: 1Gi}, accessModes: [ReadWriteOnce], hostPath: {path: /unused},
               persistentVolumeReclaimPolicy: %s}
        """
            .formatted(name, policy));
  }

  private static Target pvc(String namespace, String name, String policy) {
    pv(name, policy);
    return create(
        "persistentvolumeclaims",
        namespace,
        "{metadata: {name: %1$s}, spec: {volumeName: %1$s, %2$s}}".formatted(name, PVC_SPEC));
  }

  private static void setOwner(Target dependent, Target owner) {
    patch(
        dependent.path(),
        "metadata: {ownerReferences: [{apiVersion: %s, kind: %s, name: %s, uid: %s}]}"
            .formatted(
                owner.resource().apiVersion(),
                owner.resource().kind(),
                owner.name(),
                admin.api().get(owner.path()).at("metadata", "uid")));
  }

  /** Returns the volumes that a preview names, followed by "..." if there can be others. */
  private static String loss(DashboardClient client, JsonObject request) {
    JsonObject loss = client.post("action", request).ensureObject("dataLoss");
    return String.join(" ", loss.strings("volumes")) + (loss.bool("incomplete") ? "..." : "");
  }

  private static String loss(JsonObject request) {
    return loss(page, request);
  }

  private static JsonObject edit(Target target, String from, String to) {
    return request(target, "edit").put("yaml", editedYaml(target, from, to));
  }

  private static JsonObject undo(Target target, JsonObject version) {
    return request(target, "undo").put("revision", version.at("metadata", "resourceVersion"));
  }

  @Test
  void deletingAPvcPvOrNamespaceDependsOnTheReclaimPolicy() {
    Target namespace = create("namespaces", "", "metadata: {name: shop}");
    assertThat(loss(request(namespace, "delete"))).isEmpty();
    Target unbound =
        create(
            "persistentvolumeclaims",
            "shop",
            "{metadata: {name: new}, spec: {%s}}".formatted(PVC_SPEC));
    assertThat(loss(request(unbound, "delete"))).isEmpty();
    assertThat(loss(request(pvc("shop", "kept", "Retain"), "delete"))).isEmpty();
    assertThat(loss(request(pvc("shop", "orders", "Delete"), "delete"))).isEqualTo("shop/orders");
    assertThat(loss(request(namespace, "delete"))).isEqualTo("shop/orders");
    assertThat(loss(request(pv("retained", "Retain"), "delete"))).isEmpty();
    assertThat(loss(request(pv("disk", "Delete"), "delete"))).isEqualTo("disk");
  }

  @Test
  void scalingDownAStatefulSetDependsOnItsRetentionPolicy() {
    Target set =
        create(
            "statefulsets.apps",
            "default",
            DEPLOYMENT.formatted("db")
                + "  volumeClaimTemplates: [{metadata: {name: data}, spec: {%s}}]"
                    .formatted(PVC_SPEC));
    Target first = pvc("default", "data-db-0", "Delete");
    pvc("default", "data-db-1", "Delete");
    assertThat(loss(request(set, "scale").put("replicas", 0L))).isEmpty();
    assertThat(loss(request(set, "delete"))).isEmpty();

    patch(set.path(), "spec: {persistentVolumeClaimRetentionPolicy: {whenScaled: Delete}}");
    JsonObject small = admin.api().get(set.path());
    patch(set.path(), "spec: {replicas: 2}");
    assertThat(loss(request(set, "scale").put("replicas", 3L))).isEmpty();
    assertThat(loss(request(set, "restart"))).isEmpty();
    for (JsonObject request :
        List.of(
            request(set, "scale").put("replicas", 1L),
            edit(set, "replicas: 2", "replicas: 1"),
            undo(set, small))) {
      assertThat(loss(request)).isEqualTo("default/data-db-1");
    }
    assertThat(loss(edit(set, "replicas: 2", "replicas: 2\n  ordinals: {start: 1}")))
        .isEqualTo("default/data-db-0");
    setOwner(first, set);
    assertThat(loss(request(set, "delete"))).isEqualTo("default/data-db-0");
  }

  @Test
  void removingPodsDeletesTheirEphemeralVolumes() {
    Target web = create("deployments.apps", "default", DEPLOYMENT.formatted("web"));
    Target replicas = create("replicasets.apps", "default", DEPLOYMENT.formatted("web-1"));
    patch(
        web.path(),
        "spec: {template: {spec: {volumes: [{name: v, ephemeral: {volumeClaimTemplate: {spec: {%s}}}}]}}}"
            .formatted(PVC_SPEC));
    setOwner(replicas, web);
    setOwner(pvc("default", "cache", "Delete"), replicas);
    assertThat(loss(request(web, "delete"))).isEqualTo("default/cache");
    assertThat(loss(request(web, "restart"))).isEqualTo("...");
    assertThat(loss(request(web, "scale").put("replicas", 0L))).isEqualTo("...");
    assertThat(loss(request(web, "scale").put("replicas", 2L))).isEmpty();
  }

  @Test
  void undoCanHandAVolumeToTheGarbageCollectorOrTheProvisioner() {
    Target owner = create("configmaps", "default", "metadata: {name: owner}");
    Target pvc = pvc("default", "orphan", "Delete");
    setOwner(pvc, owner);
    JsonObject owned = admin.api().get(pvc.path());
    patch(pvc.path(), "metadata: {ownerReferences: null}");
    assertThat(loss(undo(pvc, owned))).isEmpty();
    delete(admin, owner);
    assertThat(loss(undo(pvc, owned))).isEqualTo("default/orphan");

    Target pv = pv("released", "Retain");
    String claimRef = "spec: {claimRef: {namespace: default, name: orphan, uid: %s}}";
    patch(pv.path(), claimRef.formatted(owned.at("metadata", "uid")));
    assertThat(loss(edit(pv, "Retain", "Delete"))).isEmpty();
    patch(pv.path(), claimRef.formatted("deleted"));
    assertThat(loss(edit(pv, "Retain", "Delete"))).isEqualTo("released");
  }

  @Test
  void aUserWhoCannotReadTheVolumesIsWarnedToo() throws IOException {
    create("namespaces", "", "metadata: {name: team}");
    Target account = create("serviceaccounts", "team", "metadata: {name: user}");
    create(
        "roles.rbac.authorization.k8s.io",
        "team",
        "{metadata: {name: user}, rules: [{apiGroups: ['*'], resources: ['*'], verbs: [get,"
            + " delete]}]}");
    create(
        "rolebindings.rbac.authorization.k8s.io",
        "team",
        "{metadata: {name: user}, subjects: [{kind: ServiceAccount, name: user}], roleRef:"
            + " {apiGroup: rbac.authorization.k8s.io, kind: Role, name: user}}");
    Target pvc = pvc("team", "unknown", "Retain");
    Target set =
        create(
            "statefulsets.apps",
            "team",
            DEPLOYMENT.formatted("db")
                + "  persistentVolumeClaimRetentionPolicy: {whenDeleted: Delete}");
    KubeConfig config = kubeconfigOf(account);
    try (ClusterAccess user = access(config, false);
        DashboardClient client = new DashboardClient(config, false, InstantSource.system())) {
      awaitAccess(user, "{verb: get, group: apps, resource: statefulsets, namespace: team}");
      assertThat(loss(client, request(pvc, "delete"))).isEqualTo("team/unknown");
      assertThat(loss(client, request(set, "delete"))).isEqualTo("...");
      assertThat(loss(client, request(account, "delete"))).isEmpty();
    }
  }

  @Test
  void anEmptyBlankRepeatedOrConflictingFieldChangesNothing() {
    Target target = create("deployments.apps", "default", DEPLOYMENT.formatted("named"));
    JsonObject before = admin.api().get(target.path());
    for (JsonObject valid :
        List.of(
            request(target, "delete"),
            request(target, "restart"),
            request(target, "scale").put("replicas", 0L),
            edit(target, "old", "new"),
            undo(target, before))) {
      JsonObject request = confirmed(valid, page.post("action", valid));
      for (String field : request.keys()) {
        for (Object value : Arrays.asList(null, "", " ", "..", JsonArray.of(request.get(field)))) {
          assertRefused(Json.writeText(request.deepCopy().put(field, value)));
        }
        assertRefused(
            "{\"%s\":\"other\",%s".formatted(field, Json.writeText(request).substring(1)));
      }
      assertRefused(Json.writeText(request.deepCopy().put("replicas", 1L).put("revision", "1")));
    }
    for (String name : List.of("name: other", "name: ''", "generateName: named")) {
      JsonObject request =
          confirmed(
              edit(target, "name: named", name), page.post("action", request(target, "delete")));
      assertRefused(Json.writeText(request));
    }
    assertThat(admin.api().get(target.path())).isEqualTo(before);
  }

  private static void assertRefused(String body) {
    assertThatExceptionOfType(ApiException.class)
        .as(body)
        .isThrownBy(() -> page.post("action", body))
        .matches(e -> List.of(400, 404, 409).contains(e.code()));
  }
}
