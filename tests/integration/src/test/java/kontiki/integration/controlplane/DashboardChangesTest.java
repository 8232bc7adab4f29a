package kontiki.integration.controlplane;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import kontiki.node.host.Main;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.KubeConfig;
import kontiki.orchestrator.dashboard.change.AllowedActions;
import kontiki.orchestrator.dashboard.cluster.ClusterAccess;
import kontiki.orchestrator.dashboard.cluster.Target;
import org.junit.jupiter.api.Test;

/** Tests the dashboard's routes action and history against a real API server. */
class DashboardChangesTest extends DashboardChangesFixture {
  @Test
  void eachActionDoesWhatItsDryRunShowed() {
    Target web = create("deployments.apps", "default", DEPLOYMENT.formatted("web"));
    JsonObject scale = run(web, request(web, "scale").put("replicas", 0L));
    assertThat(fields(scale)).containsExactly("spec.replicas: 1 -> 0");
    assertThat(scale.string("command"))
        .isEqualTo("kontiki ctl scale deployment.apps/web --replicas=0 -n default --context test");
    JsonObject restart = run(web, request(web, "restart"));
    assertThat(fields(restart)).singleElement().asString().contains("restartedAt");
    patch(web.path() + "/status", "status: {replicas: 1}");
    JsonObject edit =
        run(web, request(web, "edit").put("yaml", editedYaml(web, "image: old", "image: new")));
    assertThat(fields(edit)).containsExactly("spec.template.spec.containers[a].image: old -> new");

    JsonObject history = page.get(history(web));
    List<JsonObject> changes = history.objects("changes");
    assertThat(changes)
        .map(DashboardChangesTest::paths)
        .containsExactly(paths(edit), paths(restart), paths(scale), List.of(""));
    assertThat(changes.subList(0, 3))
        .map(one -> one.string("manager"))
        .containsOnly("kontiki-dashboard");
    assertThat(history.string("end")).isEqualTo("created");

    JsonObject undo =
        run(web, request(web, "undo").put("revision", changes.getFirst().get("undoRevision")));
    assertThat(fields(page.get(history(web)).objects("changes").getFirst()))
        .isEqualTo(fields(undo))
        .containsExactly("spec.template.spec.containers[a].image: new -> old");
    JsonObject delete = page.post("action", request(web, "delete"));
    for (JsonObject preview : List.of(scale, restart, undo, delete)) {
      StringWriter text = new StringWriter();
      String line =
          preview.string("command", "").replace("kontiki ", "") + " --kubeconfig=" + kubeconfig;
      assertThat(Main.run(new PrintWriter(text), new PrintWriter(text), line.split(" ")))
          .as("%s: %s", line, text)
          .isZero();
    }
    assertThat(admin.api().find(web.path())).isEmpty();
  }

  @Test
  void cordonsANodeAndScalesACustomResource() {
    Target node = create("nodes", "", "metadata: {name: one}");
    assertThat(fields(run(node, request(node, "cordon"))))
        .singleElement()
        .asString()
        .contains("unschedulable", "true");
    assertThat(AllowedActions.of(admin, node, admin.api().get(node.path())))
        .containsExactly("uncordon", "edit", "delete");
    run(node, request(node, "uncordon"));
    assertThat(admin.api().get(node.path()).at("spec", "unschedulable")).isNull();

    create(
        "customresourcedefinitions.apiextensions.k8s.io",
        "",
        """
        metadata: {name: pools.example.com}
        spec:
          group: example.com
          scope: Namespaced
          names: {plural: pools, kind: Pool}
          versions:
          - {name: v1, served: true, storage: true,
             schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}},
             subresources: {scale: {specReplicasPath: .spec.size, statusReplicasPath: .status.size}}}
        """);
    await(() -> admin.api().find("/apis/example.com/v1/pools").isPresent());
    Target pool = create("pools.example.com", "default", "{metadata: {name: p}, spec: {size: 1}}");
    run(pool, request(pool, "scale").put("replicas", 4L));
    assertThat(admin.api().get(pool.path()).integerAt("spec", "size")).isEqualTo(4);
  }

  @Test
  void aConcurrentChangeIsAConflictButAStatusChangeIsNot() throws Exception {
    Target busy = create("deployments.apps", "default", DEPLOYMENT.formatted("busy"));
    JsonObject edit =
        request(busy, "edit").put("yaml", editedYaml(busy, "image: old", "image: new"));
    JsonObject preview = page.post("action", edit);
    patch(busy.path() + "/status", "status: {replicas: 1}");
    page.post("action", confirmed(edit, preview));
    assertThatThrownBy(() -> page.post("action", confirmed(request(busy, "delete"), preview)))
        .hasMessageContaining("has changed");
    assertThatThrownBy(() -> page.post("action", request(busy, "delete").put("dryRun", false)))
        .hasMessageContaining("fingerprint is missing");

    JsonObject seen = page.post("action", request(busy, "delete"));
    List<Callable<String>> rivals = new ArrayList<>();
    for (long replicas = 2; replicas < 10; replicas++) {
      JsonObject scale = confirmed(request(busy, "scale").put("replicas", replicas), seen);
      rivals.add(() -> {
        try {
          page.post("action", scale);
          return "written";
        } catch (ApiException e) {
          return e.reason();
        }
      });
    }
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      assertThat(threads.invokeAll(rivals))
          .map(Future::resultNow)
          .containsOnlyOnce("written")
          .containsOnly("written", "Conflict");
    }
  }

  @Test
  void editRefusesUnknownFieldsAndSecretsStayMasked() {
    Target secret =
        create("secrets", "default", "{metadata: {name: s}, data: {key: b2xkLXZhbHVl}}");
    JsonObject edit =
        request(secret, "edit").put("yaml", editedYaml(secret, "b2xkLXZhbHVl", "bmV3LXZhbHVl"));
    assertThat(fields(run(secret, edit))).containsExactly("data.key: *** -> ***");
    assertThat(page.get(history(secret) + "&reveal=true").toString())
        .contains("b2xkLXZhbHVl", "bmV3LXZhbHVl");
    assertThat(page.get(history(secret)).toString()).doesNotContain("LXZhbHVl");
    assertThatThrownBy(
            () -> page.post("action", edit.put("yaml", editedYaml(secret, "\ntype:", "\ntypo:"))))
        .hasMessageContaining("unknown field");
  }

  @Test
  void aViewerAndAReadOnlyDashboardAreOfferedNothing() throws IOException {
    create("namespaces", "", "metadata: {name: team}");
    Target account = create("serviceaccounts", "team", "metadata: {name: viewer}");
    create(
        "rolebindings.rbac.authorization.k8s.io",
        "team",
        "{metadata: {name: view}, subjects: [{kind: ServiceAccount, name: viewer}], roleRef:"
            + " {apiGroup: rbac.authorization.k8s.io, kind: Role, name: view}}");
    create(
        "roles.rbac.authorization.k8s.io",
        "team",
        "{metadata: {name: view}, rules: [{apiGroups: [apps], resources: [deployments], verbs:"
            + " [get, list, watch]}]}");
    Target web = create("deployments.apps", "team", DEPLOYMENT.formatted("web"));
    patch(web.path(), "spec: {replicas: 2}");
    KubeConfig config = kubeconfigOf(account);
    JsonObject object = admin.api().get(web.path());
    try (ClusterAccess viewer = access(config, false);
        ClusterAccess readOnly = access(admin.config(), true);
        DashboardClient viewerPage = new DashboardClient(config, false, InstantSource.system())) {
      awaitAccess(viewer, "{verb: get, group: apps, resource: deployments, namespace: team}");
      assertThat(AllowedActions.of(admin, web, object))
          .containsExactly("scale", "restart", "edit", "delete");
      for (ClusterAccess limited : List.of(viewer, readOnly)) {
        assertThat(AllowedActions.of(limited, web, object)).isEmpty();
        assertThat(AllowedActions.ofDeleted(limited, web)).isEmpty();
      }
      for (String route : List.of(history(web), "timeline?namespace=team")) {
        JsonObject history = viewerPage.get(route);
        assertThat(summaries(history)).containsExactly("changed web", "created web");
        assertThat(history.toString()).doesNotContain("undoRevision");
      }
      assertThatThrownBy(() -> viewerPage.get("timeline?namespace="))
          .hasMessageContaining("may not list");
    }
  }
}
