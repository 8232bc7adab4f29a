package kontiki.e2e;

import kontiki.e2e.fixture.Cluster;
import kontiki.e2e.fixture.Host;
import kontiki.e2e.fixture.LocalCommands;
import kontiki.e2e.fixture.NamespaceHost;
import kontiki.e2e.fixture.Poll;
import kontiki.e2e.fixture.Testbed;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * A start that an unreachable webhook blocks names the webhook, and lets the operator delete it.
 */
@Tag("cluster")
class BlockedStartTest {
  private static final String LOG = "/var/lib/start.log";
  private static final String DELETE_WEBHOOK = "delete mutatingwebhookconfiguration dead";
  private static final String REFUSAL =
      "the API server refuses to update node .*failed calling webhook \"dead.example.com\".*"
          + " delete its configuration, .*--kubeconfig /var/lib/kontiki/admin.kubeconfig";

  private static final String WEBHOOK =
      """
      apiVersion: admissionregistration.k8s.io/v1
      kind: MutatingWebhookConfiguration
      metadata: {name: dead}
      webhooks:
      - name: dead.example.com
        admissionReviewVersions: [v1]
        sideEffects: None
        clientConfig: {service: {namespace: default, name: dead}}
        rules: [{apiGroups: ["*"], apiVersions: ["*"], operations: ["*"], resources: ["*/*"]}]
      """;

  @RegisterExtension final Testbed testbed = new Testbed(NamespaceHost::new);

  private Host host;
  private Cluster cluster;

  @BeforeEach
  void addHost() {
    host = testbed.addHost("host");
    cluster = new Cluster(host);
  }

  @Test
  void upWritesTheContextAndFinishesOnceTheWebhookIsDeleted() {
    cluster.up(host.launcher(), "--isolated");
    cluster.apply(WEBHOOK);
    host.kontiki("down --keep-data --grace-period 1").succeeds("context kontiki removed");

    host.shell(
            "setsid --fork %s up --yes --isolated </dev/null >%s 2>&1"
                .formatted(host.launcher(), LOG))
        .succeeds();
    Poll.within(120, () -> host.run("cat", LOG).succeeds("warning: " + REFUSAL));
    // Without --kubeconfig, kubectl needs the context.
    host.run(LocalCommands.concat(host.kubectlCommand(), DELETE_WEBHOOK.split(" "))).succeeds();

    Poll.within(120, () -> host.run("cat", LOG).succeeds("node kn1 is Ready", "node ready after"));
    cluster.down();
  }

  @Test
  @Tag("long") // it waits for the timeout
  void initFailsWithTheRefusalAndSucceedsOnceTheWebhookIsDeleted() {
    cluster.init();
    cluster.apply(WEBHOOK);
    host.reboot();

    host.kontiki("init --yes").fails("error: " + REFUSAL);
    host.kubectl(DELETE_WEBHOOK).succeeds();

    cluster.init();
  }
}
