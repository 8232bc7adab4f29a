package kontiki.orchestrator.scheduler.dra;

import io.fabric8.kubernetes.api.model.PodResourceClaim;
import io.fabric8.kubernetes.api.model.resource.v1.AllocationResult;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaim;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import kontiki.orchestrator.client.Owners;
import kontiki.orchestrator.client.Store;
import kontiki.orchestrator.objects.NodeSelectors;
import kontiki.orchestrator.objects.device.ResourceClaims;
import kontiki.orchestrator.scheduler.model.ClusterSnapshot;
import kontiki.orchestrator.scheduler.model.NodeInfo;
import kontiki.orchestrator.scheduler.model.PodInfo;
import kontiki.orchestrator.scheduler.profile.SchedulerProfile;
import org.jspecify.annotations.Nullable;

/**
 * The claims of a pod during one scheduling attempt, and the devices found on each node. Not
 * thread-safe.
 */
public final class PodClaims implements ClusterSnapshot.DeviceFilter {
  private static final String NO_DEVICES = "cannot allocate all claims";

  /** The pod's claims on the nodes that lack the same extended resources. */
  record ClaimSet(
      List<ResourceClaim> claims,
      List<List<ClaimRequest>> requests,
      Optional<ExtendedResourceClaim> extended) {}

  final PodInfo pod;
  final SearchTimer timer;
  final Duration bindingTimeout;

  /** The claims in the pod's spec, by key. */
  final Map<String, ResourceClaim> claims = new LinkedHashMap<>();

  /** The keys of the claims whose current allocation has ruled out a node. */
  final Set<String> unavailable = new HashSet<>();

  final Map<String, List<DeviceAssignment>> assignments = new HashMap<>();
  private final DeviceInformers informers;
  private final DeviceCatalog catalog;
  private final Instant now;
  private final List<List<ClaimRequest>> requests = new ArrayList<>();
  private final Map<Map<String, String>, ClaimSet> claimSets = new HashMap<>();
  private final Map<String, Optional<String>> rejections = new HashMap<>();
  private @Nullable String problem;
  private @Nullable String error;
  private boolean waiting;
  private boolean timedOut;

  /** Looks up the claims. The informers must have synced. */
  public PodClaims(
      PodInfo pod,
      DeviceInformers informers,
      SchedulerProfile.DynamicResourcesArgs args,
      InstantSource clock,
      BooleanSupplier othersWaiting) {
    this.pod = pod;
    this.informers = informers;
    this.catalog = informers.catalog();
    this.now = clock.instant();
    this.timer = new SearchTimer(clock, args.filterTimeout(), othersWaiting);
    this.bindingTimeout = args.bindingTimeout();
    try {
      if (pod.pod().getSpec().getResourceClaims().size() > ResourceClaims.MAX_PER_POD) {
        throw new AllocationException(
            "the pod has more than " + ResourceClaims.MAX_PER_POD + " resource claims; use fewer");
      }
      pod.pod().getSpec().getResourceClaims().forEach(this::resolve);
      claims.values().forEach(claim -> requests.addAll(openRequests(claim)));
    } catch (AllocationException e) {
      problem = e.getMessage();
    }
  }

  private void resolve(PodResourceClaim entry) {
    Optional<String> name = ResourceClaims.nameOf(pod.pod(), entry);
    if (name.isEmpty()) {
      if (ResourceClaims.statusOf(pod.pod(), entry).isEmpty()) {
        throw waitFor(
            "the ResourceClaim for \"%s\" has not been created from the template \"%s\""
                .formatted(entry.getName(), entry.getResourceClaimTemplateName()));
      }
      return;
    }
    String key = Store.key(pod.namespace(), name.get());
    ResourceClaim claim =
        find(key).orElseThrow(() -> waitFor("could not find ResourceClaim \"" + key + "\""));
    if (entry.getResourceClaimName() == null && !Owners.isControlledBy(claim, pod.pod())) {
      throw waitFor(
          "ResourceClaim %s was not created for Pod %s (Pod is not owner)"
              .formatted(key, pod.key()));
    }
    if (ResourceClaims.consumers(claim).size() >= ResourceClaims.MAX_CONSUMERS
        && !ResourceClaims.isReservedFor(claim, pod.pod())) {
      throw new AllocationException("resourceclaim in use");
    }
    claims.put(key, claim);
  }

  private Optional<ResourceClaim> find(String key) {
    if (informers.claims.isAssumed(key)) {
      throw waitFor("resource claim " + key + " is in the process of being allocated");
    }
    Optional<ResourceClaim> claim = informers.claims.get(key);
    if (claim.filter(ResourceClaim::isMarkedForDeletion).isPresent()) {
      throw new AllocationException("resourceclaim \"" + Store.nameOf(key) + "\" is being deleted");
    }
    return claim;
  }

  private AllocationException waitFor(String reason) {
    waiting = true;
    return new AllocationException(reason);
  }

  private List<List<ClaimRequest>> openRequests(ResourceClaim claim) {
    return ResourceClaims.allocation(claim).isPresent()
        ? List.of()
        : ClaimRequest.of(claim, informers.classes.store());
  }

  ClaimSet claimsOn(NodeInfo node) {
    SortedMap<String, String> classes = new TreeMap<>(pod.deviceClasses());
    classes.keySet().removeIf(resource -> node.allocatable().amount(resource) > 0);
    return claimSets.computeIfAbsent(
        classes,
        _ -> {
          if (classes.isEmpty()) {
            return new ClaimSet(List.copyOf(claims.values()), requests, Optional.empty());
          }
          ExtendedResourceClaim extended = ExtendedResourceClaim.of(pod.pod(), classes);
          String key = Store.key(extended.claim());
          ResourceClaim claim = find(key).orElse(extended.claim());
          if (claims.containsKey(key)
              || !ExtendedResourceClaim.isFor(pod.pod(), claim)
              || !claim.getSpec().equals(extended.claim().getSpec())) {
            throw new AllocationException(
                "ResourceClaim " + key + " does not match the pod's extended resources; delete it");
          }
          return new ClaimSet(
              Stream.concat(claims.values().stream(), Stream.of(claim)).toList(),
              Stream.concat(requests.stream(), openRequests(claim).stream()).toList(),
              Optional.of(extended));
        });
  }

  /** Returns whether a claim is still being created or allocated, which is not a failure. */
  public boolean isWaiting() {
    return waiting;
  }

  /** Returns the error of a selector or request. It overrides the results of all nodes. */
  public Optional<String> error() {
    return Optional.ofNullable(error);
  }

  /** Returns whether any node has been searched for devices. */
  public boolean hasSearched() {
    return !rejections.isEmpty();
  }

  boolean hasTimedOut() {
    return timedOut;
  }

  @Override
  public Optional<String> podRejection() {
    return Optional.ofNullable(problem);
  }

  @Override
  public Optional<String> rejection(NodeInfo node) {
    return rejections.computeIfAbsent(
        node.name(),
        _ ->
            error()
                .or(() -> {
                  try {
                    return timer.time(() -> search(node));
                  } catch (SearchTimer.ExpiredException e) {
                    timedOut = true;
                    return Optional.ofNullable(e.getMessage());
                  } catch (AllocationException e) {
                    error = e.getMessage();
                    return error();
                  }
                }));
  }

  private Optional<String> search(NodeInfo node) {
    ClaimSet set = claimsOn(node);
    List<String> unusable =
        set.claims().stream().filter(claim -> !isUsableOn(claim, node)).map(Store::key).toList();
    if (!unusable.isEmpty()) {
      unavailable.addAll(unusable);
      return Optional.of("resourceclaim not available on the node");
    }
    DeviceAllocator allocator = new DeviceAllocator(node.node(), catalog, informers.claims, timer);
    Optional<List<DeviceAssignment>> found = allocator.allocate(set.requests());
    if (found.isEmpty()) {
      return Optional.of(
          allocator.hasInvalidPool() ? "invalid resource pools were encountered" : NO_DEVICES);
    }
    assignments.put(node.name(), found.get());
    return Optional.empty();
  }

  private boolean isUsableOn(ResourceClaim claim, NodeInfo node) {
    return !BindingConditions.haveFailed(claim, bindingTimeout, now)
        && ResourceClaims.allocation(claim)
            .map(AllocationResult::getNodeSelector)
            .map(selector -> NodeSelectors.matchesAny(selector.getNodeSelectorTerms(), node.node()))
            .orElse(true);
  }

  @Override
  public long score(NodeInfo node) {
    Map<String, Integer> byRequest = new HashMap<>();
    assignments
        .getOrDefault(node.name(), List.of())
        .forEach(each -> byRequest.put(each.request().describe(), each.request().score()));
    return byRequest.values().stream().mapToLong(Integer::longValue).sum();
  }

  @Override
  public List<String> explain(NodeInfo node) {
    if (problem != null || !rejection(node).equals(Optional.of(NO_DEVICES))) {
      return List.of();
    }
    try {
      return timer.time(() -> describeShortages(node));
    } catch (SearchTimer.ExpiredException | AllocationException e) {
      return List.of(String.valueOf(e.getMessage()));
    }
  }

  private List<String> describeShortages(NodeInfo node) {
    DeviceAllocator allocator = new DeviceAllocator(node.node(), catalog, informers.claims, timer);
    for (List<ClaimRequest> alternatives : claimsOn(node).requests()) {
      List<String> shortages =
          alternatives.stream().flatMap(each -> allocator.describeShortage(each).stream()).toList();
      if (shortages.size() == alternatives.size()) {
        return shortages;
      }
    }
    return List.of(
        "each request has enough devices, but no combination satisfies all requests and"
            + " constraints");
  }
}
