package kontiki.integration.controlplane;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import kontiki.node.host.Main;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.apiserver.KubectlRunner;
import kontiki.orchestrator.apiserver.TenantFixture;
import kontiki.orchestrator.apiserver.TestClient;
import kontiki.orchestrator.dashboard.cluster.Target;
import org.junit.jupiter.api.Test;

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
