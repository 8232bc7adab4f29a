package kontiki.node.proxy.policy;

import io.fabric8.kubernetes.api.model.Namespace;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicySpecBuilder;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import kontiki.node.proxy.input.ProxySkippedObjectWarning;
import kontiki.node.proxy.network.PodNetworkPlan.NodeNetwork;
import kontiki.node.proxy.rules.NftablesTables;
import kontiki.orchestrator.api.value.IpFamily;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.Informer;
import kontiki.orchestrator.client.ObjectBudget;
import kontiki.orchestrator.client.ResourceHandler;
import kontiki.orchestrator.client.Store;
import kontiki.orchestrator.client.UnreadableObject;
import kontiki.orchestrator.objects.LabelSelectors;
import kontiki.orchestrator.objects.network.PolicyPeerIndex;
import kontiki.orchestrator.objects.network.PolicyPeerIndex.IndexedPod;
import org.jspecify.annotations.Nullable;

/**
 * Syncs the node's nftables rules with the cluster's NetworkPolicies. Pods and namespaces are
 * watched only once a policy exists. {@link #apply} is not thread-safe.
 */
public final class NetworkPolicyEnforcer implements AutoCloseable {

  /** The nftables table reserved for network policies. */
  public static final String TABLE = PolicyTableBuilder.TABLE;

  /** Short, because waiting blocks the sync of Service rules. */
  private static final Duration SYNC_TIMEOUT = Duration.ofSeconds(1);

  /** How long a first list may stall before it counts as a failure to enforce policies. */
  private static final Duration LIST_STALL_TIMEOUT = Duration.ofSeconds(15);

  /** The policies are not applied yet, because a cache is still loading without errors. */
  public static final class CacheLoadingException extends IOException {
    private static final long serialVersionUID = 1;

    private CacheLoadingException(String message) {
      super(message);
    }
  }

  /** The informers for the objects that policies select. */
  private record PeerInformers(Informer<Pod> pods, Informer<Namespace> namespaces) {}

  private final ApiClient api;
  private final NftablesTables tables;
  private final String node;
  private final String dnsAddress;
  private final PolicyTableBuilder.FilterHook hook;
  private final PolicyPlanner planner = new PolicyPlanner();
  private final Runnable onChange;
  private final Informer<NetworkPolicy> policies;
  private @Nullable PeerInformers peerInformers;
  private boolean clean;
  private boolean waited;
  private volatile long lastProgressNanos = System.nanoTime();

  /**
   * Starts watching NetworkPolicies.
   *
   * @param nft the command, such as {@code nft}
   * @param dnsAddress the node's DNS address; empty if it serves no DNS
   * @param hook the hook at which packets are filtered
   * @param onChange called on any thread when there is something to apply
   */
  public NetworkPolicyEnforcer(
      ApiClient api,
      List<String> nft,
      String node,
      String dnsAddress,
      PolicyTableBuilder.FilterHook hook,
      Runnable onChange) {
    this.api = api;
    this.dnsAddress = dnsAddress;
    this.hook = hook;
    this.tables = new NftablesTables(nft, TABLE);
    this.node = node;
    this.onChange = onChange;
    this.policies =
        Informer.of(api.resource(NetworkPolicy.class))
            .within(ObjectBudget.OF_PROCESS)
            .handler(ResourceHandler.each(_ -> onChange.run()))
            .handler(ResourceHandler.ofUnreadable(_ -> onChange.run()))
            .start();
  }

  /**
   * Applies the current policies.
   *
   * @param podCidrs this node's pod CIDRs; empty until they are allocated
   * @param nodes all nodes, since a gateway may run on any of them
   * @return a problem for each policy that cannot be applied and therefore allows nothing
   * @throws IOException if applying fails or the policies have not synced; the rules stay unchanged
   */
  public List<ProxySkippedObjectWarning> apply(
      List<String> podCidrs, PolicyEnforcementScope scope, List<NodeNetwork> nodes)
      throws IOException {
    if (podCidrs.isEmpty()) {
      return List.of();
    }
    requireSynced();
    List<ProxySkippedObjectWarning> problems = new ArrayList<>();
    List<NetworkPolicy> all = enforced(policies.store(), problems);
    if (all.isEmpty() && peerInformers == null) {
      if (!clean) {
        // An earlier run may have left rules for policies that have since been deleted.
        tables.remove();
        clean = true;
      }
      return List.of();
    }
    PeerInformers informers = syncedPeerInformers();
    Map<String, Map<String, String>> namespaces = new HashMap<>();
    for (Namespace namespace : informers.namespaces().store().list()) {
      namespaces.put(namespace.getMetadata().getName(), LabelSelectors.labels(namespace));
    }
    for (String cidr : podCidrs) {
      IpFamily family = IpFamily.of(cidr);
      Stream<IndexedPod> pods =
          informers.pods().store().list().stream()
              .flatMap(pod -> CachedPolicyPod.of(pod).in(family));
      PolicyPeerIndex peers = new PolicyPeerIndex(family, pods, namespaces, nodes);
      PolicyNode policyNode = new PolicyNode(node, cidr, dnsAddress, hook, scope);
      problems.addAll(planner.apply(all, peers, policyNode, tables.of(family)));
    }
    if (tables.families().contains(IpFamily.IPV6) && IpFamily.IPV6.among(podCidrs).isEmpty()) {
      tables.of(IpFamily.IPV6).apply(PolicyTableBuilder.linkLocalTable(all));
    }
    return problems;
  }

  /** An unreadable policy may select any pod of its namespace, so it isolates them all. */
  static List<NetworkPolicy> enforced(
      Store<NetworkPolicy> store, List<ProxySkippedObjectWarning> problems) {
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
          new ProxySkippedObjectWarning(
              denyAll,
              "PolicyNotApplied",
              "all pods of the namespace are isolated, because the policy cannot be read: "
                  + unreadable.reason()));
    }
    return all;
  }

  /** Restores the rules if another program has changed them. */
  public void verify() throws IOException {
    tables.verify();
  }

  /** Returns true if the cluster has policies, or if the informer has not synced yet. */
  public boolean mayExist() {
    return !policies.hasSynced()
        || !policies.store().list().isEmpty()
        || !policies.store().unreadable().isEmpty();
  }

  /** Removes the rules of any earlier run from this network namespace. */
  public static void removeRules(List<String> nft) throws IOException {
    new NftablesTables(nft, TABLE).remove();
  }

  /** Waits only on the first call, so that unavailable policies do not delay Services or DNS. */
  private void requireSynced() throws IOException {
    boolean isSynced = waited ? policies.hasSynced() : awaitSync(policies);
    waited = true;
    if (!isSynced) {
      throw notSynced(
          List.of(policies),
          "cannot list the network policies, which new pods wait for: upgrade the control plane"
              + " nodes first, and check that the proxy's user is bound to the cluster role"
              + " kontiki:network-policies");
    }
  }

  private IOException notSynced(List<Informer<?>> informers, String message) {
    boolean isLoading =
        System.nanoTime() - lastProgressNanos < LIST_STALL_TIMEOUT.toNanos()
            && informers.stream().allMatch(informer -> informer.listCounts().errors() == 0);
    return isLoading
        ? new CacheLoadingException("the caches for network policies are still loading")
        : new IOException(message);
  }

  private static boolean awaitSync(Informer<?> informer) throws IOException {
    try {
      return informer.awaitSync(SYNC_TIMEOUT);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted while waiting for " + informer.name(), interrupted);
    }
  }

  private PeerInformers syncedPeerInformers() throws IOException {
    PeerInformers informers = peerInformers;
    if (informers == null) {
      informers =
          new PeerInformers(
              Informer.of(api.resource(Pod.class).trimmed())
                  .transform(this::received)
                  .within(ObjectBudget.OF_PROCESS)
                  .handler(
                      ResourceHandler.onChange(
                          NetworkPolicyEnforcer::affectsPolicies, _ -> onChange.run()))
                  .start(),
              Informer.of(api.resource(Namespace.class))
                  .handler(ResourceHandler.each(_ -> onChange.run()))
                  .start());
      peerInformers = informers;
      lastProgressNanos = System.nanoTime();
    }
    if (!awaitSync(informers.pods()) || !awaitSync(informers.namespaces())) {
      throw notSynced(
          List.of(informers.pods(), informers.namespaces()),
          "the pod and namespace caches have not synced yet");
    }
    return informers;
  }

  private Pod received(Pod pod) {
    lastProgressNanos = System.nanoTime();
    return CachedPolicyPod.of(pod);
  }

  /** Ignores pod updates that do not affect policies, which is most of them. */
  private static boolean affectsPolicies(Pod old, Pod pod) {
    return !CachedPolicyPod.of(old).getPolicyPods().equals(CachedPolicyPod.of(pod).getPolicyPods());
  }

  @Override
  public void close() {
    policies.close();
    PeerInformers informers = peerInformers;
    if (informers != null) {
      informers.pods().close();
      informers.namespaces().close();
    }
  }
}
