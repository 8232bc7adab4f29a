package kontiki.node.proxy.policy;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import kontiki.orchestrator.client.Json;

/** Policies for tests and the benchmark. */
final class NetworkPolicyFixtures {
  private NetworkPolicyFixtures() {}

  /** Creates an ingress policy for all pods of a namespace, from JSON written with ' for ". */
  static NetworkPolicy policy(String key, String rules) {
    String text =
        "{'metadata': {'namespace': '%s', 'name': '%s'}, 'spec': {'podSelector': {}, 'ingress': [%s]}}"
            .formatted(key.split("/", 2)[0], key.split("/", 2)[1], rules);
    return Json.read(text.replace('\'', '"').getBytes(UTF_8), NetworkPolicy.class);
  }

  static String repeat(int count, IntFunction<String> item) {
    return IntStream.range(0, count).mapToObj(item).collect(Collectors.joining(","));
  }

  /** Returns one rule with peers and ports that cannot be merged. */
  static String rule(int peers, int ports) {
    return "{'from': [%s], 'ports': [%s]}"
        .formatted(
            repeat(
                peers,
                i -> "{'ipBlock': {'cidr': '172.%d.%d.0/25'}}".formatted(16 + i / 256, i % 256)),
            repeat(ports, i -> "{'port': " + (1000 + 2 * i) + "}"));
  }
}
