package kontiki.integration.gateway;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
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
import kontiki.integration.gateway.KnownDifference.Pair;
import kontiki.integration.gateway.ProxyClient.Request;
import kontiki.integration.gateway.ProxyClient.Response;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Sends generated requests to the gateway and to nginx or Traefik, which serve the same generated
 * Ingresses. {@code -Dseed} and {@code -Dconfigurations} choose another or a longer run.
 */
class GatewayComparisonTest {
  private static final long SEED = Long.getLong("seed", 1);
  private static final int CONFIGURATIONS = Integer.getInteger("configurations", 60);

  /** Well within this time, a client that has reached its rate limit stays over it. */
  private static final Duration LIMIT_HOLDS = Duration.ofSeconds(45);

  private static final String SERVED = "FAILED: served, although the original refuses";
  private static final String UNLISTED = "FAILED: neither listed nor reported";

  private final Map<String, EchoPod> pods = new TreeMap<>();
  @TempDir Path directory;

  @BeforeEach
  void startPods() {
    for (String namespace : IngressScenario.NAMESPACES) {
      IngressScenario.SERVICES.forEach(
          service -> pods.computeIfAbsent(namespace + "-" + service, EchoPod::new));
    }
  }

  @AfterEach
  void stopPods() {
    pods.values().forEach(EchoPod::close);
  }

  @Test
  void respondsLikeIngressNginx() throws IOException {
    assumeTrue(
        Files.exists(Path.of(NginxConfiguration.MODULES, "ngx_http_lua_module.so")),
        "skipped: the package libnginx-mod-http-lua is not installed");
    List<IngressScenario> scenarios = generate("nginx", one -> new NginxModel(one).isValid());
    try (OriginalProxy nginx = new NginxProxy(pods, directory)) {
      compare("nginx", scenarios, nginx);
    }
  }

  @Test
  void respondsLikeTraefik() throws IOException, InterruptedException {
    assumeTrue(
        Arrays.stream(System.getenv("PATH").split(":", -1))
            .anyMatch(programs -> Files.isExecutable(Path.of(programs, "traefik"))),
        "skipped: traefik is not on the PATH");
    List<IngressScenario> scenarios = generate("traefik", _ -> true);
    try (OriginalProxy traefik = new TraefikProxy(pods, directory)) {
      compare("traefik", scenarios, traefik);
    }
  }

  private static List<IngressScenario> generate(
      String controller, Predicate<IngressScenario> isValid) {
    System.out.println("-Dseed=" + SEED);
    var generator = new ScenarioGenerator(controller, new Random(SEED));
    return IntStream.iterate(0, index -> index + 1)
        .mapToObj(index -> generator.generate("c" + index))
        .filter(isValid)
        .limit(CONFIGURATIONS)
        .toList();
  }

  private void compare(String controller, List<IngressScenario> scenarios, OriginalProxy proxy)
      throws IOException {
    Map<String, Integer> configurations = new TreeMap<>();
    List<String> failures = new ArrayList<>();
    try (GatewayUnderTest gateway = new GatewayUnderTest(controller, pods);
        ProxyClient toGateway = gateway.client()) {
      for (IngressScenario scenario : scenarios) {
        proxy.serve(scenario);
        boolean isReported = !gateway.serve(scenario).isEmpty();
        Set<String> outcomes = new TreeSet<>();
        long startNanos = System.nanoTime();
        for (Request request : scenario.requests()) {
          Pair pair =
              new Pair(scenario, request, proxy.client.send(request), toGateway.send(request));
          if (scenario.hasRateLimit() && System.nanoTime() - startNanos > LIMIT_HOLDS.toNanos()) {
            break;
          }
          String outcome = outcome(controller, pair, isReported);
          outcomes.add(outcome);
          if (outcome.equals(SERVED) || outcome.equals(UNLISTED)) {
            outcomes.add("FAILED");
            failures.add(outcome + "\n" + pair);
          }
          // After a difference, the two proxies may have counted different requests.
          if (scenario.hasRateLimit() && !pair.original().isSameAs(pair.ours())) {
            break;
          }
        }
        outcomes.forEach(outcome -> configurations.merge(outcome, 1, Integer::sum));
        // Proxies limit the requests and the resets of one connection.
        proxy.client.disconnect();
        toGateway.disconnect();
      }
    }
    System.out.printf("Of %d for %s: %s%n", scenarios.size(), controller, configurations);
    assertThat(failures.stream().limit(10)).isEmpty();
    assertThat(configurations).containsKeys("equal, from a pod", "equal, from the proxy");
  }

  private static String outcome(String controller, Pair pair, boolean isReported) {
    Response original = pair.original();
    if (original.isSameAs(pair.ours())) {
      return original.isLimited()
          ? "equal, over a rate limit"
          : original.isFromPod() ? "equal, from a pod" : "equal, from the proxy";
    }
    return pair.ours().isFromPod() && isRefusal(original)
        ? SERVED
        : KnownDifference.of(controller, pair)
            .map(known -> "listed: " + known)
            .orElse(isReported ? "reported by check-ingress" : UNLISTED);
  }

  /** Any other 503 only means that a Service has no pod. A reset stream has the status 0. */
  private static boolean isRefusal(Response response) {
    return !response.isFromPod()
        && (response.isLimited() || response.status() == 0 || response.status() / 100 == 4);
  }
}
