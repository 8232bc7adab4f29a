package kontiki.orchestrator.objects.network;

import io.fabric8.kubernetes.api.model.LabelSelector;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicyPeer;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicyPort;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicySpec;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import kontiki.base.Internal;
import org.jspecify.annotations.Nullable;

/**
 * A parsed NetworkPolicy. A policy with an error has no rules: it still isolates the pods that it
 * selects, and allows nothing. Immutable.
 *
 * @param isolates its {@code policyTypes}
 * @param entries its size, counted as for {@link #MAX_ENTRIES}
 */
@Internal
public record ParsedPolicy(
    NetworkPolicy source,
    Set<PolicyDirection> isolates,
    List<NetworkPolicyRule> rules,
    int entries,
    Optional<String> error) {

  /** The limit on ingress and egress rules per policy. */
  public static final int MAX_RULES = 500;

  /** The limit per policy on peers, exceptions, ports, and peer selector labels and values. */
  public static final int MAX_ENTRIES = 10_000;

  private record RawRule(
      PolicyDirection direction, List<NetworkPolicyPeer> peers, List<NetworkPolicyPort> ports) {}

  public static ParsedPolicy of(NetworkPolicy policy) {
    Set<PolicyDirection> isolates = EnumSet.allOf(PolicyDirection.class);
    try {
      isolates = types(policy.getSpec());
      List<RawRule> unparsed = unparsed(policy.getSpec(), isolates);
      int entries = unparsed.stream().mapToInt(ParsedPolicy::entries).sum();
      requireAtMost(unparsed.size(), MAX_RULES, "rules");
      requireAtMost(entries, MAX_ENTRIES, "peers, exceptions, ports and selector terms");
      List<NetworkPolicyRule> rules =
          unparsed.stream()
              .map(rule -> NetworkPolicyRule.of(rule.direction(), rule.peers(), rule.ports()))
              .toList();
      return new ParsedPolicy(policy, isolates, rules, entries, Optional.empty());
    } catch (RuntimeException invalid) {
      String error = String.valueOf(invalid.getMessage());
      return new ParsedPolicy(policy, isolates, List.of(), 0, Optional.of(error));
    }
  }

  /** Returns this policy without rules, so that it denies all traffic of its pods. */
  public ParsedPolicy denyAll(String reason) {
    return new ParsedPolicy(source, isolates, List.of(), 0, Optional.of(reason));
  }

  public String namespace() {
    return source.getMetadata().getNamespace();
  }

  public boolean selects(PolicyPod pod) {
    return source.getSpec() == null
        || PolicyPeerIndex.matches(source.getSpec().getPodSelector(), pod.labels());
  }

  int selectorTerms() {
    return source.getSpec() == null ? 0 : terms(source.getSpec().getPodSelector());
  }

  private static void requireAtMost(int count, int limit, String subject) {
    if (count > limit) {
      throw new IllegalArgumentException(
          "it has %d %s, and the limit is %d".formatted(count, subject, limit));
    }
  }

  private static Set<PolicyDirection> types(NetworkPolicySpec spec) {
    List<String> types = spec.getPolicyTypes();
    Set<PolicyDirection> directions = EnumSet.noneOf(PolicyDirection.class);
    if (types.isEmpty() || types.contains("Ingress")) {
      directions.add(PolicyDirection.INGRESS);
    }
    if (types.isEmpty() ? !spec.getEgress().isEmpty() : types.contains("Egress")) {
      directions.add(PolicyDirection.EGRESS);
    }
    return directions;
  }

  private static List<RawRule> unparsed(NetworkPolicySpec spec, Set<PolicyDirection> isolates) {
    return Stream.concat(
            spec.getIngress().stream()
                .map(rule -> new RawRule(PolicyDirection.INGRESS, rule.getFrom(), rule.getPorts())),
            spec.getEgress().stream()
                .map(rule -> new RawRule(PolicyDirection.EGRESS, rule.getTo(), rule.getPorts())))
        .filter(rule -> isolates.contains(rule.direction()))
        .toList();
  }

  private static int entries(RawRule rule) {
    int entries = rule.ports().size() + rule.peers().size();
    for (NetworkPolicyPeer peer : rule.peers()) {
      entries += terms(peer.getPodSelector()) + terms(peer.getNamespaceSelector());
      entries += peer.getIpBlock() == null ? 0 : peer.getIpBlock().getExcept().size();
    }
    return entries;
  }

  private static int terms(@Nullable LabelSelector selector) {
    return selector == null
        ? 0
        : selector.getMatchLabels().size()
            + selector.getMatchExpressions().stream()
                .mapToInt(term -> Math.max(1, term.getValues().size()))
                .sum();
  }
}
