package kontiki.integration.controlplane;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.concurrent.atomic.AtomicReference;
import kontiki.base.time.MonotonicClock;
import kontiki.node.host.Main;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.apiserver.KubectlRunner;
import kontiki.orchestrator.apiserver.TenantFixture;
import kontiki.orchestrator.apiserver.TestApiServer;
import kontiki.orchestrator.apiserver.TestClient;
import kontiki.orchestrator.apiserver.storage.MemoryStorage;
import kontiki.orchestrator.dashboard.cluster.Target;
import kontiki.pki.ca.CertificateSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests ctl and the dashboard in a namespace whose name an earlier namespace had. */
class NamespaceHistoryClientsTest extends DashboardChangesFixture {
  private static KubectlRunner.Result ctl(Path config, String arguments) {
    StringWriter text = new StringWriter();
    PrintWriter out = new PrintWriter(text);
    return new KubectlRunner.Result(
        Main.run(out, out, ("ctl --kubeconfig=" + config + " " + arguments).split(" ")),
        text.toString());
  }

  /** Returns the kubeconfig of a new ServiceAccount in the namespace default. */
  private static Path kubeconfigOf(TestClient client, String name) throws Exception {
    Target account = create("serviceaccounts", "default", "metadata: {name: " + name + "}");
    String request = "{'apiVersion':'authentication.k8s.io/v1','kind':'TokenRequest','spec':{}}";
    String token = client.post(account.path() + "/token", request).ok().stringAt("status", "token");
    return Files.writeString(
        directory.resolve(name),
        Files.readString(kubeconfig)
            .replaceFirst("client-certificate: .*\\s+client-key: .*", "token: " + token));
  }

  @Test
  void theNextOwnerHasOnlyItsOwnHistory() throws Exception {
    try (TestClient client = new TestClient(server)) {
      TenantFixture tenants = new TenantFixture(client);
      Path bob = kubeconfigOf(client, "bob");
      tenants.create("shop", "alice");
      long old = tenants.write("shop", "db", "earlier");
      tenants.write("shop", "own", "earlier");
      tenants.delete("shop");
      tenants.create("shop", "system:serviceaccount:default:bob");
      long own = tenants.write("shop", "own", "mine");
      client.delete("/api/v1/namespaces/shop/secrets/own").ok();
      create("deployments.apps", "shop", DEPLOYMENT.formatted("web"));

      ctl(bob, "-n shop history secret/db").fails().outputContains("not found, now or in any");
      ctl(bob, "-n shop undo secret/db --to=" + old)
          .fails()
          .outputContains("before the namespace was created");
      ctl(bob, "-n shop history secret/own").ok().outputContains("Created at revision " + own);
      ctl(bob, "-n shop timeline deployment/web")
          .ok()
          .outputContains("start when the namespace was created");
      try (DashboardClient dashboard = new DashboardClient(bob)) {
        JsonObject changes = dashboard.get("timeline?namespace=shop");
        assertThat(summaries(changes))
            .containsExactly("created web", "deleted own", "created own", "created owner");
        assertThat(changes.string("end")).isEqualTo("created");
        JsonObject history = dashboard.get("history?resource=secrets&namespace=shop&name=own");
        assertThat(summaries(history)).containsExactly("deleted own", "created own");
        assertThat(history.string("end")).isEqualTo("created");
      }
      ctl(bob, "-n shop undo secret/own --to=" + own).ok().outputContains("recreated");
    }
  }

  @Test
  void oldVersionsOfASecretNeedTheRoleThatTheClientsName(@TempDir Path own) throws Exception {
    AtomicReference<Instant> now = new AtomicReference<>(Instant.EPOCH);
    InstantSource clock = new MonotonicClock.Pair(InstantSource.system(), now::get);
    try (TestApiServer timed =
            TestApiServer.withClock(own, server.pki(), new MemoryStorage(), clock);
        TestClient client = new TestClient(timed)) {
      TenantFixture tenants = new TenantFixture(client);
      tenants.create("shop", "alice");
      long old = tenants.write("shop", "db", "earlier");
      tenants.write("shop", "db", "current");
      tenants.write("shop", "gone", "earlier");
      client.delete("/api/v1/namespaces/shop/secrets/gone").ok();
      String pod =
          "{'metadata':{'name':'web'},'spec':{'containers':[{'name':'c','image':'i','envFrom':[{'secretRef':{'name':'db'}}]}]}}";
      client
          .post("/api/v1/namespaces/shop/serviceaccounts", "{'metadata':{'name':'default'}}")
          .ok();
      client.awaitCaches();
      client.post("/api/v1/namespaces/shop/pods", pod).ok();
      bind(client, "system:aggregate-to-view");
      bind(client, "system:aggregate-to-edit");
      now.set(Instant.EPOCH.plus(Duration.ofMinutes(10)));
      String request = "{'apiVersion':'authentication.k8s.io/v1','kind':'TokenRequest','spec':{}}";
      String token =
          client
              .post("/api/v1/namespaces/shop/serviceaccounts/default/token", request)
              .ok()
              .stringAt("status", "token");
      Path user = timed.kubeconfig(CertificateSet.API_SERVER, "admin");
      Files.writeString(
          user,
          Files.readString(user)
              .replaceFirst("client-certificate: .*\\s+client-key: .*", "token: " + token));

      String role = "kontiki:secret-history";
      ctl(user, "-n shop history secret/db").ok().outputContains(role);
      ctl(user, "-n shop history secret/gone").fails().outputContains(role);
      ctl(user, "-n shop undo secret/db --to=" + old).fails().outputContains(role);
      ctl(user, "-n shop timeline pod/web").ok().outputContains(role);
      tenants.write("shop", "db", "newest");
      try (DashboardClient dashboard = new DashboardClient(user)) {
        assertThat(summaries(dashboard.get("timeline?namespace=shop")))
            .containsOnlyOnce("changed db")
            .contains("created web")
            .doesNotContain("created db", "deleted gone");
      }

      bind(client, role);
      ctl(user, "-n shop undo secret/db --to=" + old).ok();
    }
  }

  private static void bind(TestClient client, String role) throws Exception {
    String binding =
        "{'metadata':{'name':'%1$s'},'roleRef':{'kind':'ClusterRole','name':'%1$s'},'subjects':[{'kind':'ServiceAccount','name':'default'}]}"
            .formatted(role);
    client.post("/apis/rbac.authorization.k8s.io/v1/namespaces/shop/rolebindings", binding).ok();
    client.awaitCaches();
  }

  @Test
  void anAdministratorRestoresADeletedNamespaceAndItsObjects() throws Exception {
    try (TestClient client = new TestClient(server)) {
      TenantFixture tenants = new TenantFixture(client);
      tenants.create("lost", "alice");
      long old = tenants.write("lost", "db", "earlier");
      tenants.delete("lost");

      ctl(kubeconfig, "-n lost history secret/db")
          .ok()
          .outputContains("Created at revision " + old);
      ctl(kubeconfig, "undo namespace/lost --to=" + old).ok().outputContains("recreated");
      ctl(kubeconfig, "-n lost undo secret/db --to=" + old).ok().outputContains("recreated");
    }
  }
}
