package kontiki.orchestrator.objects.network;

import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import kontiki.base.Internal;

/** Parses NetworkPolicies, each again only when it changes. Not thread-safe. */
@Internal
public final class PolicyParser {
  /** The rule limit for all of a namespace's policies. The oldest ones that fit are enforced. */
  public static final int MAX_NAMESPACE_RULES = 1_000;

  /** The namespace limit on the entries that {@link ParsedPolicy#MAX_ENTRIES} counts. */
  public static final int MAX_NAMESPACE_ENTRIES = 20_000;

  private IdentityHashMap<NetworkPolicy, ParsedPolicy> parsed = new IdentityHashMap<>();

  private record Usage(int rules, int entries) {}

  /** Parses the policies and applies the namespace limits, oldest first. */
  public List<ParsedPolicy> withinLimits(Collection<NetworkPolicy> policies) {
    IdentityHashMap<NetworkPolicy, ParsedPolicy> before = parsed;
    parsed = new IdentityHashMap<>();
    Map<String, Usage> usage = new HashMap<>();
    List<ParsedPolicy> all = new ArrayList<>();
    for (NetworkPolicy source : policies.stream().sorted(ConflictAgeOrder.OLDEST_FIRST).toList()) {
      ParsedPolicy policy = before.computeIfAbsent(source, ParsedPolicy::of);
      parsed.put(source, policy);
      Usage used = usage.getOrDefault(policy.namespace(), new Usage(0, 0));
      Usage next =
          new Usage(used.rules() + policy.rules().size(), used.entries() + policy.entries());
      if (next.rules() <= MAX_NAMESPACE_RULES && next.entries() <= MAX_NAMESPACE_ENTRIES) {
        usage.put(policy.namespace(), next);
        all.add(policy);
      } else {
        all.add(
            policy.denyAll(
                ("with the older policies of this namespace it exceeds the limit of %d rules, or of"
                        + " %d peers, exceptions, ports and selector terms")
                    .formatted(MAX_NAMESPACE_RULES, MAX_NAMESPACE_ENTRIES)));
      }
    }
    return all;
  }

  /** Makes a policy deny all traffic of its pods, until it changes. */
  public void reject(ParsedPolicy policy, String reason) {
    parsed.put(policy.source(), policy.denyAll(reason));
  }
}
