package kontiki.e2e.network;

import static kontiki.e2e.support.SampleServer.RESPONSE;
import static kontiki.e2e.support.SampleServer.url;

import io.fabric8.kubernetes.api.model.Pod;
import kontiki.e2e.fixture.Poll;
import kontiki.e2e.fixture.TestNamespace;

/** The pods on-alpha and on-beta, which run on the nodes alpha and beta. */
public record PodPair(TestNamespace namespace) {
  public static PodPair start(TestNamespace namespace) {
    namespace.runPod("on-alpha", TestNamespace.onNode("alpha"));
    namespace.runPod("on-beta", TestNamespace.onNode("beta"));
    return new PodPair(namespace);
  }

  /** Waits until each pod reaches the other at its IP. */
  public void awaitConnected() {
    Poll.within(
        90,
        () -> {
          assertReaches("on-alpha", "on-beta");
          assertReaches("on-beta", "on-alpha");
        });
  }

  private void assertReaches(String client, String server) {
    String address = namespace.get(Pod.class, server).getStatus().getPodIP();
    namespace.fetch(client, url(String.valueOf(address), 8080)).succeeds(RESPONSE + server);
  }
}
