package kontiki.e2e;

import java.util.List;
import java.util.concurrent.TimeUnit;
import kontiki.e2e.fixture.DetachedCommand;
import kontiki.e2e.fixture.Host;
import kontiki.e2e.fixture.LocalCommands;
import kontiki.e2e.fixture.NamespaceHost;
import kontiki.e2e.fixture.Poll;
import kontiki.e2e.fixture.Result;
import kontiki.e2e.fixture.Testbed;
import kontiki.e2e.support.Manual;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Two named clusters on one host share a Service. The cluster east is also the hub. Each has one
 * pod, which is named after it.
 */
@Tag("long")
class MulticlusterServicesTest {
  private static final List<String> MEMBERS = List.of("east", "west");
  private static final String IMPORTED_NAME = "web.default.svc.clusterset.local";
  private static final String EXPORT =
      "{apiVersion: multicluster.x-k8s.io/v1alpha1, kind: ServiceExport, metadata: {name: web}}";

  @RegisterExtension final Testbed testbed = new Testbed(NamespaceHost::new);

  private Host host;

  @Test
  @Timeout(value = 15, unit = TimeUnit.MINUTES)
  void aPodReachesTheServiceThatAnotherClusterExports() {
    testbed.step("two clusters join a federation, and each has a pod and a Service");
    startClusters();
    federate();
    MEMBERS.forEach(this::startServer);

    testbed.step("west exports its Service, and east imports it");
    host.write("/var/lib/export.yaml", "---\n" + EXPORT);
    Poll.within(60, () -> ctl("west", "apply -f /var/lib/export.yaml").succeeds());
    Poll.within(
        120,
        () ->
            ctl("east", "get serviceimports")
                .succeeds("web +ClusterSetIP +10\\.97\\..*True +Valid"));

    testbed.step("traffic is routed only after the manual's commands");
    String westPod = ctl("west", "get pod west -o jsonpath={.status.podIP}").output();
    ctl("east", "exec east -- ping -c 1 -W 2", westPod).fails("100% packet loss");
    host.run("sh", "-ec", Manual.codeBlock("multicluster-services.md", "sh", "ip link add"))
        .succeeds();
    Poll.within(60, () -> requestFromEast(IMPORTED_NAME).succeeds(" west$"));
    requestFromEast("web.default.svc.cluster.local").succeeds(" east$");

    testbed.step("without the export, the name no longer resolves");
    ctl("west", "delete serviceexport web").succeeds();
    Poll.within(60, () -> requestFromEast(IMPORTED_NAME).fails("bad address"));

    for (String member : MEMBERS.reversed()) {
      host.kontiki("down --yes --grace-period 0 --name", member).succeeds();
    }
  }

  private void startClusters() {
    host = testbed.addHost("laptop");
    host.run("mount", "--make-rshared", "/").succeeds();
    host.kontiki("up --yes --isolated --name east").succeeds();
    host.kontiki("up --yes --isolated --name west --nodes 2").succeeds();
    // The manual's route points to this node, which must then forward to the other.
    host.run(
            LocalCommands.concat(
                host.kubectlCommand(), "--context=kontiki-west", "cordon", "west-kn1"))
        .succeeds();
  }

  private void federate() {
    startFederationProcess("hub", "east");
    for (String member : MEMBERS) {
      String token = host.kontiki("federation token --context kontiki-east", member).output();
      host.write("/var/lib/token", token);
      host.kontiki("federation join /var/lib/token --context kontiki-" + member).succeeds();
      startFederationProcess("agent", member);
      startFederationProcess("services", member);
    }
  }

  private void startFederationProcess(String command, String member) {
    var _ =
        new DetachedCommand(
            host,
            member + "-" + command,
            List.of(host.launcher(), "federation", command, "--context", "kontiki-" + member));
  }

  private void startServer(String member) {
    ctl(member, "run --image kontiki/kubia", member).succeeds();
    ctl(member, "expose pod " + member + " --name web --port 80 --target-port 8080").succeeds();
    ctl(member, "wait --for condition=Ready --timeout 120s pod/" + member).succeeds();
  }

  private Result requestFromEast(String name) {
    return ctl("east", "exec east -- timeout 5 wget -qO- http://" + name);
  }

  private Result ctl(String member, String line, String... more) {
    return host.kontiki("ctl --context kontiki-" + member + " " + line, more);
  }
}
