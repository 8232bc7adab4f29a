package kontiki.e2e;

import static kontiki.e2e.fixture.Poll.within;

import java.util.List;
import java.util.function.IntConsumer;
import kontiki.e2e.fixture.Cluster;
import kontiki.e2e.fixture.DetachedCommand;
import kontiki.e2e.fixture.Host;
import kontiki.e2e.fixture.LocalCommands;
import kontiki.e2e.fixture.RequestLoop;
import kontiki.e2e.fixture.Testbed;

/** Clients of the datastore, the API, exec and a Service, which a CA rotation must not disturb. */
final class CaRotationClients {
  private static final List<String> CERTIFICATE_SETS =
      List.of("store-peer", "store-client", "node", "apiserver-node", "apiserver");

  private final Testbed testbed;
  private final Cluster cluster;
  private final Host host;
  private final List<RequestLoop> loops;
  private final List<DetachedCommand> streams;

  /** Creates the objects that the clients use, and starts the clients on the control plane. */
  CaRotationClients(Testbed testbed, Cluster cluster, Host host) {
    this.testbed = testbed;
    this.cluster = cluster;
    this.host = host;
    testbed.step("create a Deployment, a Service, a ConfigMap and a key, and start their clients");
    cluster.kubectl("create deployment rotated --image=kontiki/kubia --replicas=2").succeeds();
    cluster.kubectl("expose deployment rotated --port=80 --target-port=8080").succeeds();
    cluster.kubectl("create configmap rotated").succeeds();
    cluster.awaitReadyPods(2, "app=rotated");
    String url = cluster.serviceUrl("rotated");
    Runnable requestService = () -> host.run("curl", "-sS", "-m", "10", url).succeeds("You've hit");
    within(20, requestService);
    writeAndReadKey(0);

    loops =
        List.of(
            startLoop("datastore", this::writeAndReadKey),
            startLoop("API", this::patchConfigMap),
            startLoop("exec", _ -> exec()),
            startLoop("Service", _ -> requestService.run()));
    List<String> exec =
        cluster.kubectlCommand("exec deployment/rotated -- sh -c", "while sleep 1; do date; done");
    List<String> watch = cluster.kubectlCommand("get configmap rotated -w -o jsonpath={.data}");
    streams =
        List.of(
            new DetachedCommand(host, "exec", exec),
            new DetachedCommand(host, "watch", watch),
            new DetachedCommand(
                host, "kv-watch", List.of(host.launcher(), "kv", "watch", "rotated")));
  }

  private RequestLoop startLoop(String name, IntConsumer request) {
    return testbed.closeAfterTest(new RequestLoop(name, request));
  }

  private void writeAndReadKey(int value) {
    host.kontiki("kv put rotated " + value).succeeds();
    host.kontiki("kv get --print-value-only rotated").succeeds("^" + value + "$");
  }

  private void patchConfigMap(int value) {
    String patch = "{\"data\":{\"value\":\"" + value + "\"}}";
    cluster.kubectl("--request-timeout 20s patch configmap rotated -p", patch).succeeds();
  }

  private void exec() {
    List<String> exec = cluster.kubectlCommand("exec deployment/rotated -- echo here");
    host.run(LocalCommands.concat(List.of("timeout", "20"), exec)).succeeds("^here$");
  }

  void rotateEveryCa() {
    for (String set : CERTIFICATE_SETS) {
      testbed.step("rotate the CA " + set);
      host.kontiki("pki rotate " + set).succeeds("the old CA is no longer trusted");
    }
  }

  void assertUndisturbedAndStop() {
    testbed.step("the exec and watch streams are still open, and no request has failed");
    streams.forEach(DetachedCommand::assertStreamingAndStop);
    loops.forEach(RequestLoop::assertNoFailure);
  }
}
