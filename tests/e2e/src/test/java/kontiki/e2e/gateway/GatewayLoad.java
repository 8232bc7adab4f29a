package kontiki.e2e.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import kontiki.e2e.fixture.BackgroundProcess;
import kontiki.e2e.fixture.LocalCommands;
import kontiki.e2e.fixture.Network;
import kontiki.e2e.fixture.Poll;
import kontiki.e2e.fixture.Testbed;

/** Runs the {@link LoadProgram} on a test network, and checks its results. */
public final class GatewayLoad implements AutoCloseable {
  /** Routes /echo to the program's backend, and all other paths to the Service "web". */
  public static final String ROUTES =
      """
      apiVersion: v1
      kind: Service
      metadata: {name: echo}
      spec: {ports: [{port: 80}]}
      ---
      apiVersion: discovery.k8s.io/v1
      kind: EndpointSlice
      metadata: {name: echo, labels: {kubernetes.io/service-name: echo}}
      addressType: IPv4
      ports: [{port: %d}]
      endpoints: [{addresses: [%s]}]
      ---
      apiVersion: networking.k8s.io/v1
      kind: Ingress
      metadata: {name: web}
      spec:
        tls: [{secretName: web}]
        rules:
        - http:
            paths:
            - {path: /echo, pathType: Prefix, backend: {service: {name: echo, port: {number: 80}}}}
            - {path: /, pathType: Prefix, backend: {service: {name: web, port: {number: 80}}}}
      """
          .formatted(EchoBackend.PORT, Network.CLIENT_ADDRESS);

  private static final List<String> REQUESTS = List.of("http1", "http2", "slow", "pods");

  private record Attempt(String client, long startMillis, long endMillis, String result) {
    boolean isSuccess() {
      return switch (client) {
        case "websocket" -> result.equals("1001");
        case "pods" -> result.startsWith("200 You've hit");
        default -> result.equals("200 client " + Network.CLIENT_ADDRESS);
      };
    }
  }

  private final Path log;
  private final BackgroundProcess process;
  private long sinceMillis;

  /** Starts the clients, and returns once they all succeed. */
  public GatewayLoad(Testbed testbed, String address, Path certificate) {
    log = testbed.directory().resolve("load-" + System.nanoTime());
    List<String> command =
        testbed
            .network()
            .enter(
                System.getProperty("java.home") + "/bin/java",
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-cp",
                LoadProgram.class.getProtectionDomain().getCodeSource().getLocation().getPath(),
                LoadProgram.class.getName(),
                address,
                certificate.toString());
    process = testbed.closeAfterTest(new BackgroundProcess(log, command));
    awaitProgress();
    sinceMillis = System.currentTimeMillis();
  }

  private List<Attempt> attempts() {
    String text = LocalCommands.run("cat", log.toString()).stdout();
    return text.substring(0, text.lastIndexOf('\n') + 1)
        .lines()
        .map(line -> line.split(" ", 4))
        .map(words ->
            new Attempt(words[0], Long.parseLong(words[1]), Long.parseLong(words[2]), words[3]))
        .filter(attempt -> attempt.endMillis >= sinceMillis)
        .toList();
  }

  /** Waits until each client has begun and completed a request. */
  public void awaitProgress() {
    long now = System.currentTimeMillis();
    Poll.within(
        120,
        () -> {
          List<Attempt> recent = attempts().stream().filter(one -> one.startMillis > now).toList();
          assertThat(recent.stream().filter(Attempt::isSuccess).map(Attempt::client))
              .as(() ->
                  "the clients that succeeded of " + recent.reversed().stream().limit(8).toList())
              .containsAll(REQUESTS);
        });
  }

  /** Stops the clients. No request may have failed, and each WebSocket got a Close frame. */
  public void assertNoFailure() {
    awaitProgress();
    close();
    List<Attempt> all = attempts();
    assertThat(all).filteredOn(one -> !one.isSuccess()).isEmpty();
    List<Attempt> webSockets = all.stream().filter(one -> one.client.equals("websocket")).toList();
    assertThat(webSockets).as("closed WebSockets").isNotEmpty();
    System.out.printf(
        "  no failure in %d requests and %d WebSockets; the longest pause was %d ms%n",
        all.size() - webSockets.size(), webSockets.size(), longestPause().toMillis());
  }

  /** Returns the longest time in which no new connection got a response from a pod. */
  public Duration longestPause() {
    long longest = 0;
    long previous = sinceMillis;
    for (Attempt attempt : attempts()) {
      if (attempt.client.equals("pods") && attempt.isSuccess()) {
        longest = Math.max(longest, attempt.endMillis - previous);
        previous = attempt.endMillis;
      }
    }
    return Duration.ofMillis(longest);
  }

  @Override
  public void close() {
    process.close();
  }
}
