package kontiki.integration.gateway;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import kontiki.integration.gateway.ProxyClient.Request;
import kontiki.integration.gateway.ProxyClient.Response;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Sends generated requests to the gateway and to nginx or Traefik, which serve the same generated
 * Ingresses. GATEWAY_SEED and CONFIGURATIONS choose another or a longer run.
 */
class GatewayComparisonTest {
  private static final long SEED =
      Long.parseLong(System.getenv().getOrDefault("GATEWAY_SEED", "1"));
  private static final int CONFIGURATIONS =
      Integer.parseInt(System.getenv().getOrDefault("CONFIGURATIONS", "60"));
  private static final String SERVED = "FAILED: served, although the original refuses";
  private static final String UNLISTED = "FAILED: neither listed nor reported";

  private final Map<String, EchoPod> pods = new TreeMap<>();
  @TempDir Path directory;

  @BeforeEach
  void startPods() {
    IngressScenario.SERVICES.forEach(name -> pods.put(name, new EchoPod(name)));
  }

  @AfterEach
  void stopPods() {
    pods.values().forEach(EchoPod::close);
  }

  @Test
  void respondsLikeIngressNginx() throws IOException {
    assumeInstalled("nginx");
    List<IngressScenario> scenarios = generate("nginx", NginxConfiguration::isValid);
    try (OriginalProxy nginx = OriginalProxy.nginx(scenarios, pods, directory)) {
      compare("nginx", scenarios, nginx);
    }
  }

  @Test
  void respondsLikeTraefik() throws IOException, InterruptedException {
    assumeInstalled("traefik");
    List<IngressScenario> scenarios = generate("traefik", _ -> true);
    try (OriginalProxy traefik = OriginalProxy.traefik(scenarios, pods, directory)) {
      compare("traefik", scenarios, traefik);
    }
  }

  private static void assumeInstalled(String program) {
    assumeTrue(
        Arrays.stream((System.getenv("PATH") + ":/usr/sbin").split(":", -1))
            .anyMatch(directory -> Files.isExecutable(Path.of(directory, program))),
        "skipped: " + program + " is not on the PATH");
  }

  private static List<IngressScenario> generate(
      String controller, Predicate<IngressScenario> isValid) {
    System.out.println("GATEWAY_SEED=" + SEED);
    Random random = new Random(SEED);
    return IntStream.iterate(0, index -> index + 1)
        .mapToObj(index -> IngressScenario.generate(controller, "c" + index, random))
        .filter(isValid)
        .limit(CONFIGURATIONS)
        .toList();
  }

  private void compare(String controller, List<IngressScenario> scenarios, OriginalProxy proxy)
      throws IOException {
    Map<String, Integer> configurations = new TreeMap<>();
    List<String> failures = new ArrayList<>();
    try (GatewayUnderTest gateway = new GatewayUnderTest(controller, pods);
        ProxyClient toGateway = gateway.client();
        ProxyClient toOriginal = new ProxyClient(proxy.plainPort(), proxy.securePort())) {
      for (IngressScenario scenario : scenarios) {
        boolean isReported = !gateway.serve(scenario).isEmpty();
        Set<String> outcomes = new TreeSet<>();
        for (Request request : scenario.requests()) {
          Response original = toOriginal.send(request);
          Response ours = toGateway.send(request);
          if (original.equals(ours)) {
            outcomes.add(ours.isFromPod() ? "equal, from a pod" : "equal, from the proxy");
            continue;
          }
          String outcome =
              ours.isFromPod() && isRefusal(original)
                  ? SERVED
                  : KnownDifference.of(
                          controller, new KnownDifference.Pair(scenario, request, original, ours))
                      .map(known -> "listed: " + known)
                      .orElse(isReported ? "reported by check-ingress" : UNLISTED);
          outcomes.add(outcome);
          if (outcome.equals(SERVED) || outcome.equals(UNLISTED)) {
            outcomes.add("FAILED");
            failures.add(
                "%s%n%s  %s%n  original: %s%n  gateway: %s%n"
                    .formatted(outcome, scenario.describe(), request, original, ours));
          }
        }
        outcomes.forEach(outcome -> configurations.merge(outcome, 1, Integer::sum));
        // Proxies limit the requests and the resets of one connection.
        toOriginal.disconnect();
        toGateway.disconnect();
      }
    }
    System.out.printf("Of %d for %s: %s%n", scenarios.size(), controller, configurations);
    assertThat(failures.stream().limit(10)).isEmpty();
    assertThat(configurations).containsKeys("equal, from a pod", "equal, from the proxy");
  }

  /** A 503 only means that a Service has no pod. A reset stream has the status 0. */
  private static boolean isRefusal(Response response) {
    return !response.isFromPod() && (response.status() == 0 || response.status() / 100 == 4);
  }
}
