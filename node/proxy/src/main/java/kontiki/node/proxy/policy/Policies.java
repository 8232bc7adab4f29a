package kontiki.node.proxy.policy;

import io.fabric8.kubernetes.api.model.Namespace;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicySpecBuilder;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import kontiki.node.proxy.input.Problem;
import kontiki.node.proxy.network.PodNetworkPlan.NodeNetwork;
import kontiki.node.proxy.program.Surroundings;
import kontiki.node.proxy.rules.NftFamily;
import kontiki.node.proxy.rules.NftablesTable;
import kontiki.orchestrator.api.value.IpFamily;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.Informer;
import kontiki.orchestrator.client.LabelSelectors;
import kontiki.orchestrator.client.ObjectBudget;
import kontiki.orchestrator.client.ResourceHandler;
import kontiki.orchestrator.client.Store;
import kontiki.orchestrator.client.UnreadableObject;
import org.jspecify.annotations.Nullable;

/**
 * Syncs the node's nftables rules with the cluster's NetworkPolicies. Pods and namespaces are
 * watched only once a policy exists. {@link #apply} is not thread-safe.
 */
public final class Policies implements AutoCloseable {

  /** The nftables table reserved for network policies. */
  public static final String TABLE = PolicyRules.TABLE;

  /** Short, because waiting blocks the sync of Service rules. */
  private static final Duration PATIENCE = Duration.ofSeconds(1);

  /** The informers for the objects that policies select. */
  private record Members(Informer<Pod> pods, Informer<Namespace> namespaces) {}

  private final ApiClient api;
  private final Map<IpFamily, NftablesTable> tables = new EnumMap<>(IpFamily.class);
  private final String node;
  private final String dnsAddress;
  private final PolicyRules.Where where;
  private final PolicyPlanner planner = new PolicyPlanner();
  private final Runnable changed;
  private final Informer<NetworkPolicy> policies;
  private @Nullable Members members;
  private boolean clean;
  private boolean waited;

  /**
   * Starts watching NetworkPolicies.
   *
   * @param nft the command, such as {@code nft}
   * @param dnsAddress the node's DNS address; empty if it serves no DNS
   * @param where the hook at which packets are filtered
   * @param changed called on any thread when there is something to apply
   */
  public Policies(
      ApiClient api,
      List<String> nft,
      String node,
      String dnsAddress,
      PolicyRules.Where where,
      Runnable changed) {
    this.api = api;
    this.dnsAddress = dnsAddress;
    this.where = where;
    for (IpFamily family : Surroundings.families()) {
      tables.put(family, new NftablesTable(nft, NftFamily.of(family), TABLE));
    }
    this.node = node;
    this.changed = changed;
    this.policies =
        Informer.of(api.resource(NetworkPolicy.class))
            .within(ObjectBudget.OF_PROCESS)
            .handler(ResourceHandler.each(_ -> changed.run()))
            .handler(ResourceHandler.ofUnreadable(_ -> changed.run()))
            .start();
  }

  /**
   * Applies the current policies.
   *
   * @param ranges this node's pod CIDRs; empty until they are allocated
   * @param nodes all nodes, since a gateway may run on any of them
   * @return a problem for each policy that cannot be applied and therefore allows nothing
   * @throws IOException if applying fails or the policies have not synced; the rules stay unchanged
   */
  public List<Problem> apply(List<String> ranges, PolicyScope scope, List<NodeNetwork> nodes)
      throws IOException {
    if (ranges.isEmpty()) {
      return List.of();
    }
    requireKnown();
    List<Problem> problems = new ArrayList<>();
    List<NetworkPolicy> all = enforced(policies.store(), problems);
    if (all.isEmpty() && members == null) {
      if (!clean) {
        // An earlier run may have left rules for policies that have since been deleted.
        remove();
        clean = true;
      }
      return List.of();
    }
    Members known = members();
    Map<String, Map<String, String>> namespaces = new HashMap<>();
    for (Namespace each : known.namespaces().store().list()) {
      namespaces.put(each.getMetadata().getName(), LabelSelectors.labels(each));
    }
    for (String range : ranges) {
      IpFamily family = IpFamily.of(range);
      List<PolicyPod> pods =
          known.pods().store().list().stream()
              .flatMap(pod -> PolicyPod.of(pod, family).stream())
              .toList();
      PolicyPeers peers = new PolicyPeers(family, pods, namespaces, nodes);
      PolicyNode own = new PolicyNode(node, range, dnsAddress, where, scope);
      problems.addAll(planner.apply(all, peers, own, Objects.requireNonNull(tables.get(family))));
    }
    NftablesTable ipv6 = tables.get(IpFamily.IPV6);
    if (ipv6 != null && IpFamily.IPV6.among(ranges).isEmpty()) {
      ipv6.apply(PolicyRules.ofLinks(all));
    }
    return problems;
  }

  /** An unreadable policy may select any pod of its namespace, so it isolates them all. */
  static List<NetworkPolicy> enforced(Store<NetworkPolicy> store, List<Problem> problems) {
    List<NetworkPolicy> all = new ArrayList<>(store.list());
    for (UnreadableObject unreadable : store.unreadable()) {
      NetworkPolicy denyAll = new NetworkPolicy();
      denyAll.setMetadata(unreadable.metadata().getMetadata());
      denyAll.setSpec(
          new NetworkPolicySpecBuilder()
              .withNewPodSelector()
              .endPodSelector()
              .withPolicyTypes("Ingress", "Egress")
              .build());
      all.removeIf(older -> Store.key(older).equals(unreadable.key()));
      all.add(denyAll);
      problems.add(
          new Problem(
              denyAll,
              "PolicyNotApplied",
              "all pods of the namespace are isolated, because the policy cannot be read: "
                  + unreadable.reason()));
    }
    return all;
  }

  /** Restores the rules if another program has changed them. */
  public void verify() throws IOException {
    for (NftablesTable table : tables.values()) {
      table.verify();
    }
  }

  /** Returns true if the cluster has policies, or if the informer has not synced yet. */
  public boolean mayExist() {
    return !policies.hasSynced()
        || !policies.store().list().isEmpty()
        || !policies.store().unreadable().isEmpty();
  }

  private void remove() throws IOException {
    for (NftablesTable table : tables.values()) {
      table.remove();
    }
  }

  /** Removes the rules of any earlier run from this network namespace. */
  public static void removeRules(List<String> nft) throws IOException {
    for (IpFamily family : Surroundings.families()) {
      new NftablesTable(nft, NftFamily.of(family), TABLE).remove();
    }
  }

  /** Waits only on the first call, so that unavailable policies do not delay Services or DNS. */
  private void requireKnown() throws IOException {
    boolean areKnown = waited ? policies.hasSynced() : synced(policies);
    waited = true;
    if (!areKnown) {
      throw new IOException(
          "cannot list the network policies, which new pods wait for: upgrade the control plane"
              + " nodes first, and check that the proxy's user is bound to the cluster role"
              + " kontiki:network-policies");
    }
  }

  private static boolean synced(Informer<?> informer) throws IOException {
    try {
      return informer.awaitSync(PATIENCE);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted while waiting for " + informer.name(), interrupted);
    }
  }

  private Members members() throws IOException {
    Members known = members;
    if (known == null) {
      known =
          new Members(
              Informer.of(api.resource(Pod.class).inOutline())
                  .within(ObjectBudget.OF_PROCESS)
                  .handler(new PodHandler())
                  .start(),
              Informer.of(api.resource(Namespace.class))
                  .handler(ResourceHandler.each(_ -> changed.run()))
                  .start());
      members = known;
    }
    if (!synced(known.pods()) || !synced(known.namespaces())) {
      throw new IOException("the pod and namespace caches have not synced yet");
    }
    return known;
  }

  /** Ignores pod updates that do not affect policies, which is most of them. */
  private final class PodHandler implements ResourceHandler<Pod> {
    @Override
    public void added(Pod pod) {
      changed.run();
    }

    @Override
    public void updated(Pod old, Pod pod) {
      if (Stream.of(IpFamily.values())
          .anyMatch(family -> !PolicyPod.of(old, family).equals(PolicyPod.of(pod, family)))) {
        changed.run();
      }
    }

    @Override
    public void deleted(Pod pod) {
      changed.run();
    }
  }

  @Override
  public void close() {
    policies.close();
    Members known = members;
    if (known != null) {
      known.pods().close();
      known.namespaces().close();
    }
  }
}
