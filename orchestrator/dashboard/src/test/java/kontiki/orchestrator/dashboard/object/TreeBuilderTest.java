package kontiki.orchestrator.dashboard.object;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonLimits;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.yaml.Yaml;
import kontiki.orchestrator.cli.client.ResourceDiscovery.Resource;
import kontiki.orchestrator.dashboard.cluster.Ref;
import org.junit.jupiter.api.Test;

class TreeBuilderTest {
  private static final String TEMPLATE =
      """
      metadata: {labels: {app: web}}, spec: {containers: [{envFrom: [{configMapRef: {name: gone}}, {secretRef: {name: extra, optional: true}}]}], \
      volumes: [{persistentVolumeClaim: {claimName: data}}, {name: kube-api-access-x, projected: {sources: [{configMap: {name: ca}}]}}]}\
      """;

  private final List<GraphObject> objects = new ArrayList<>();

  /** An object's name is also its UID. */
  private void add(
      String group, String kind, String name, String owner, String ready, String yaml) {
    JsonObject json =
        Yaml.parseObject(("{" + yaml + "}").getBytes(UTF_8), JsonLimits.TRUSTED, _ -> {});
    json.ensureObject("metadata").put("name", name).put("uid", name).put("namespace", "shop");
    if (!owner.isEmpty()) {
      json.ensureObject("metadata")
          .put("ownerReferences", JsonArray.of(JsonObject.of("uid", owner)));
    }
    String plural = kind.toLowerCase(Locale.ROOT) + (kind.endsWith("s") ? "es" : "s");
    Resource resource =
        new Resource(
            group, "v1", kind, plural, "", List.of(), true, List.of(), List.of(), List.of());
    JsonObject table =
        JsonObject.of(
            "columnDefinitions",
                JsonArray.of(JsonObject.of("name", "Ready"), JsonObject.of("name", "Status")),
            "rows",
                JsonArray.of(
                    JsonObject.of(
                        "object",
                        json,
                        "cells",
                        kind.equals("Pod")
                            ? JsonArray.of(ready, "Running")
                            : JsonArray.of(ready))));
    objects.add(GraphObject.of(ObjectRow.of(resource, table).getFirst()));
  }

  private void addDeployment(int readyPods, int failingPods) {
    add("apps", "Deployment", "web", "", "1/1", "spec: {template: {" + TEMPLATE + "}}");
    add("apps", "ReplicaSet", "web-new", "web", "1/1", "spec: {template: {" + TEMPLATE + "}}");
    add(
        "apps",
        "ReplicaSet",
        "web-old",
        "web",
        "0/0",
        "spec: {template: {" + TEMPLATE.replace("gone", "former") + "}}");
    for (int i = 0; i < readyPods + failingPods; i++) {
      add("", "Pod", "p" + i, "web-new", i < readyPods ? "1/1" : "0/1", TEMPLATE);
    }
    add("", "PersistentVolumeClaim", "data", "", "", "");
  }

  private String tree(String resource, String kind, String name) {
    Ref ref = new Ref(resource, kind, "shop", name);
    ObjectGraph graph =
        new ObjectGraph(
            List.of(new ObjectGraph.Listing(objects, Set.of("configmaps", "secrets", "services"))),
            ref,
            objects.stream().filter(one -> one.ref().equals(ref)).findFirst());
    return text(TreeBuilder.build(graph, ref));
  }

  private static String text(List<TreeNode> nodes) {
    return nodes.stream().map(TreeBuilderTest::text).collect(Collectors.joining(" "));
  }

  private static String text(TreeNode node) {
    String below =
        text(node.children())
            + node.folded().stream()
                .map(one -> " +" + one.count() + " " + one.kind())
                .collect(Collectors.joining());
    return node.ref().name()
        + (node.missing() ? "?" : "")
        + (below.isEmpty() ? "" : "(" + below + ")");
  }

  @Test
  void showsReferencesOnceAndFoldsHealthyPodsAndOldReplicaSets() {
    addDeployment(8, 1);
    assertThat(tree("deployments.apps", "Deployment", "web"))
        .isEqualTo("web(web-new(p8 p0 p1 p2 p3 p4 +3 Pod) data gone? +1 ReplicaSet)");
  }

  @Test
  void neverFoldsTheRequestedObject() {
    addDeployment(900, 900);
    assertThat(tree("pods", "Pod", "p777")).contains(" p777 +870 Pod +899 Pod)");
    assertThat(tree("replicasets.apps", "ReplicaSet", "web-old")).contains("web-old");
  }

  @Test
  void followsRoutesToServicesAndPods() {
    addDeployment(1, 0);
    add("", "Service", "front", "", "", "spec: {selector: {app: web}}");
    add("", "Service", "manual", "", "", "");
    add(
        "networking.k8s.io",
        "Ingress",
        "in",
        "",
        "",
        "spec: {rules: [{http: {paths: [{backend: {service: {name: front}}}, {backend: {service:"
            + " {name: typo}}}]}}]}");
    add(
        "gateway.networking.k8s.io",
        "HTTPRoute",
        "route",
        "",
        "",
        "spec: {rules: [{backendRefs: [{name: manual}, {name: far, namespace: other}]}]}");
    assertThat(tree("services", "Service", "front")).isEqualTo("in(typo? front(p0))");
    assertThat(tree("services", "Service", "manual")).isEqualTo("route(manual)");
    assertThat(tree("pods", "Pod", "p0")).startsWith("web(").endsWith(") in(typo? front(p0))");
  }

  @Test
  void showsTheUsersOfAnObjectEvenIfItIsMissing() {
    addDeployment(2, 0);
    add("", "Pod", "alone", "", "1/1", TEMPLATE);
    assertThat(tree("persistentvolumeclaims", "PersistentVolumeClaim", "data"))
        .isEqualTo("data(web(p0 p1) alone)");
    assertThat(tree("configmaps", "ConfigMap", "gone")).isEqualTo("gone?(web(p0 p1) alone)");
    assertThat(tree("configmaps", "ConfigMap", "former")).isEmpty();
  }

  @Test
  void anObjectThatCannotBeListedIsNotMissing() {
    add("", "Pod", "alone", "", "1/1", TEMPLATE);
    assertThat(tree("pods", "Pod", "alone")).isEqualTo("alone(data gone?)");
  }

  @Test
  void stopsAtACycleOfOwners() {
    add("x.io", "App", "a", "b", "", "");
    add("x.io", "App", "b", "a", "", "");
    assertThat(tree("apps.x.io", "App", "a")).isEqualTo("a(b(a))");
  }
}
