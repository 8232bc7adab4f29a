package kontiki.e2e.compose;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import kontiki.e2e.fixture.Cluster;
import kontiki.e2e.fixture.DetachedCommand;
import kontiki.e2e.fixture.Host;
import kontiki.e2e.fixture.Poll;
import kontiki.e2e.support.Manual;
import org.junit.jupiter.api.Test;

/** What the manual promises to users of Swarm and Marathon. */
public abstract class StackScenarios {
  private final Host host;
  private final Cluster cluster;

  protected StackScenarios(ComposeCluster shared) {
    host = shared.host();
    cluster = shared.cluster();
  }

  @Test
  void aStackIsUpdatedAndRolledBackWithNoFailedRequest() {
    Project stack = Project.fromResources(host, "stack");
    stack.compose("up --strict --wait-timeout 120").succeeds("agent +2/2");
    String url = stack.url();
    Poll.within(30, () -> host.curl(url).succeeds("hello"));

    Project second = stack.withVariable("RELEASE", "two");
    assertThat(responsesDuring(url, () -> second.compose("up --wait-timeout 120").succeeds()))
        .contains("one", "two");

    Project broken = stack.withVariable("LISTEN", "9999");
    assertThat(
            responsesDuring(
                url, () -> broken.compose("up").fails("web: unhealthy .*refused.*rolling back")))
        .contains("two")
        .doesNotContain("one");
    Poll.within(30, () -> stack.compose("ps").succeeds("web +2/2 .* ready"));

    stack.compose("down").succeeds();
  }

  /**
   * Sends 100 requests a second until the replaced pods are gone, and returns the distinct lines of
   * the responses. The client exits at its first failure, which fails the test.
   */
  private List<String> responsesDuring(String url, Runnable update) {
    var client =
        new DetachedCommand(
            host,
            "load",
            "curl",
            "-fsSN",
            "-m10",
            "--fail-early",
            "--rate",
            "100/s",
            url + "/?[1-60000]");
    client.awaitOutput(10, "hello");
    update.run();
    client.await(
        60,
        () ->
            assertThat(
                    cluster
                        .kubectl("get pods -n stack -l compose.kontiki.io/service=web -o name")
                        .output())
                .hasLineCount(2));
    client.stop();
    return client.output().lines().distinct().toList();
  }

  @Test
  void theMarathonExampleServesFromTwoNodes() {
    host.kontiki("ctl create namespace store").succeeds();
    host.write("/var/lib/store.yaml", Manual.codeBlock("swarm-marathon.md", "yaml", "Deployment"));
    host.kontiki("ctl apply -f /var/lib/store.yaml").succeeds();
    host.kontiki("ctl rollout status -n store deployment/web --timeout 120s").succeeds();

    cluster
        .kubectl("get pods -n store -o jsonpath={.items[*].spec.nodeName}")
        .succeeds("^(kn1 kn2|kn2 kn1)$");
    Poll.within(
        20,
        () -> {
          String address =
              cluster
                  .kubectl(
                      "get service -n store web -o jsonpath={.status.loadBalancer.ingress[0].ip}")
                  .succeeds("^[\\d.]+$")
                  .output();
          host.curl("http://" + address + ":10000/").succeeds("^welcome$");
        });
    cluster.kubectl("delete namespace store --wait=false").succeeds();
  }
}
