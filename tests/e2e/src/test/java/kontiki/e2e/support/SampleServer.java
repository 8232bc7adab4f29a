package kontiki.e2e.support;

import static kontiki.e2e.fixture.LocalCommands.concat;
import static kontiki.e2e.fixture.LocalCommands.words;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.Collections;
import java.util.List;
import kontiki.e2e.fixture.Host;
import kontiki.e2e.fixture.Poll;
import kontiki.e2e.fixture.Result;
import kontiki.e2e.fixture.TestNamespace;

/** Sends requests to pods of the sample image, which respond with their names. */
public final class SampleServer {
  public static final String RESPONSE = "You've hit ";

  private static final int REQUESTS = 40;

  private SampleServer() {}

  /** Returns the URL of an IPv4 or IPv6 address. */
  public static String url(String address, int port) {
    return "http://%s:%d/".formatted(address.contains(":") ? "[" + address + "]" : address, port);
  }

  /** Waits until a series of requests from the host all succeed, and reach this many pods. */
  public static void awaitPodsRespond(int count, Host client, String url) {
    List<String> command =
        concat(words("curl -fsS -m 3 --fail-early"), Collections.nCopies(REQUESTS, url));
    Poll.within(30, () -> assertPods(count, client.run(command)));
  }

  /** Waits until a series of requests from a pod all succeed, and reach this many pods. */
  public static void awaitPodsRespond(int count, TestNamespace namespace, String pod, String url) {
    String[] urls = Collections.nCopies(REQUESTS, url).toArray(String[]::new);
    Poll.within(30, () -> assertPods(count, namespace.exec(pod, "timeout 15 wget -qO-", urls)));
  }

  /** Waits until eight concurrent requests from the host all reach the pod. */
  public static void awaitConcurrentResponses(Host client, String url, String pod) {
    List<String> command =
        concat(
            words("curl -fsS -m 20 --parallel --parallel-immediate"), Collections.nCopies(8, url));
    Poll.within(
        20,
        () ->
            assertThat(client.run(command).output().lines())
                .hasSize(8)
                .containsOnly(RESPONSE + pod));
  }

  private static void assertPods(int count, Result responses) {
    List<String> lines = responses.output().lines().toList();
    assertThat(lines).hasSize(REQUESTS).allMatch(line -> line.startsWith(RESPONSE));
    assertThat(lines.stream().distinct()).hasSize(count);
  }
}
