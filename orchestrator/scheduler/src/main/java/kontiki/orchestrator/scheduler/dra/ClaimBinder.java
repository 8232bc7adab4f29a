package kontiki.orchestrator.scheduler.dra;

import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodExtendedResourceClaimStatus;
import io.fabric8.kubernetes.api.model.resource.v1.AllocationResult;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaim;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.DeleteOptions;
import kontiki.orchestrator.client.Informer;
import kontiki.orchestrator.client.Pods;
import kontiki.orchestrator.client.Resource;
import kontiki.orchestrator.client.Store;
import kontiki.orchestrator.objects.device.ResourceClaimWriter;
import kontiki.orchestrator.objects.device.ResourceClaims;
import kontiki.orchestrator.scheduler.model.NodeInfo;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes the allocations and reservations of pods. Only the scheduling thread may call it. The
 * returned actions send the requests, and may run on any thread.
 *
 * <p>An allocation is written in two steps: the finalizer, and then the status, on the condition
 * that the claim has not changed. Removing the finalizer therefore cancels a status write whose
 * outcome is unknown.
 */
public final class ClaimBinder {
  private static final Logger LOG = LoggerFactory.getLogger(ClaimBinder.class);
  private static final Duration CHECK_INTERVAL = Duration.ofSeconds(5);
  private static final int MAX_RESERVE_TRIES = 5;

  /**
   * What must happen before a pod is bound.
   *
   * @param write must run exactly once; throws {@link ApiException}
   * @param bindingWait how long to wait for binding conditions, or empty if all are met
   */
  public record Reservation(Runnable write, Optional<Duration> bindingWait) {}

  private final Resource<ResourceClaim> claims;
  private final Resource<Pod> pods;
  private final ResourceClaimWriter writer;
  private final DeviceInformers informers;
  private final Executor executor;
  private final InstantSource clock;
  private final AtomicBoolean started = new AtomicBoolean();
  private Instant nextStart = Instant.MIN;

  public ClaimBinder(
      ApiClient client, DeviceInformers informers, Executor executor, InstantSource clock) {
    this.claims = client.resource(ResourceClaim.class);
    this.pods = client.resource(Pod.class);
    this.writer = new ResourceClaimWriter(client);
    this.informers = informers;
    this.executor = executor;
    this.clock = clock;
  }

  /**
   * Starts the informers and cancels lost writes, in the background. Returns whether claims can be
   * allocated now.
   */
  public boolean prepare() {
    if (!clock.instant().isBefore(nextStart) && started.compareAndSet(false, true)) {
      nextStart = clock.instant().plus(CHECK_INTERVAL);
      executor.execute(this::start);
    }
    cancelOverdueWrites(executor);
    return informers.hasSynced();
  }

  /** Cancels the writes of the previous scheduler before the informer lists the claims. */
  private void start() {
    // Unlike a plain list, an informer skips a claim that cannot be decoded.
    try (Informer<ResourceClaim> list = Informer.of(claims)) {
      while (!list.hasSynced()) {
        if (list.listCounts().errors() > 0 || !list.poll()) {
          throw new IllegalStateException(
              "cannot list resourceclaims.resource.k8s.io; check the API server and the scheduler's"
                  + " permissions");
        }
      }
      list.store().list().stream()
          .filter(claim -> ResourceClaims.allocation(claim).isEmpty())
          .forEach(this::cancelEarlierWrite);
      informers.watchClaims();
    } catch (RuntimeException e) {
      LOG.atWarn()
          .setCause(e instanceof ApiException ? null : e)
          .log("event=resourceclaims-not-loaded error={}", e.getMessage());
      started.set(false);
    }
  }

  private void cancelEarlierWrite(ResourceClaim claim) {
    try {
      writer.setFinalizer(claim, false);
    } catch (ApiException e) {
      if (e.code() == 0) {
        throw e;
      }
      // A claim that admission refuses to change must not block all others.
      LOG.info("resourceclaim={} event=finalizer-kept reason={}", Store.key(claim), e.reason());
    }
  }

  private void cancelOverdueWrites(Executor runner) {
    Instant now = clock.instant();
    informers
        .claims
        .overdue(now, now.plus(CHECK_INTERVAL))
        .forEach((assumption, base) ->
            runner.execute(() -> {
              try {
                writer.setFinalizer(base, false);
              } catch (ApiException e) {
                LOG.debug(
                    "resourceclaim={} event=write-not-cancelled reason={}",
                    Store.key(base),
                    e.reason());
                if (e.isNotFound()) {
                  informers.claims.forget(assumption);
                }
              }
            }));
  }

  /** Marks the devices that were found on the node as in use. */
  public Reservation reserve(PodClaims attempt, NodeInfo node) {
    Pod pod = attempt.pod.pod();
    PodClaims.ClaimSet set = attempt.claimsOn(node);
    List<DeviceAssignment> found = Objects.requireNonNull(attempt.assignments.get(node.name()));
    Map<String, List<DeviceAssignment>> byClaim =
        found.stream().collect(Collectors.groupingBy(each -> Store.key(each.request().claim())));
    List<Duration> waits = new ArrayList<>();
    if (found.stream().anyMatch(each -> !each.device().spec.getBindingConditions().isEmpty())) {
      waits.add(attempt.bindingTimeout);
    }
    Map<String, AllocationResult> allocations = new HashMap<>();
    for (ResourceClaim claim : set.claims()) {
      if (ResourceClaims.allocation(claim).isEmpty()) {
        allocations.put(
            Store.key(claim),
            DeviceAssignment.toAllocation(
                claim,
                byClaim.getOrDefault(Store.key(claim), List.of()),
                node.name(),
                clock.instant()));
      } else if (!BindingConditions.areMet(claim)) {
        waits.add(BindingConditions.timeLeft(claim, attempt.bindingTimeout, clock.instant()));
      }
    }
    List<String> keys = set.claims().stream().map(Store::key).toList();
    List<ResourceClaim> obsolete =
        informers.extendedResourceClaims(pod).stream()
            .filter(claim -> !keys.contains(Store.key(claim)))
            .toList();
    Map<String, ClaimCache.Assumption> assumed = new HashMap<>();
    allocations.forEach(
        (key, allocation) -> assumed.put(key, informers.claims.assume(key, allocation)));
    return new Reservation(
        () -> write(pod, set, assumed, obsolete), waits.stream().min(Comparator.naturalOrder()));
  }

  private void write(
      Pod pod,
      PodClaims.ClaimSet set,
      Map<String, ClaimCache.Assumption> assumed,
      List<ResourceClaim> obsolete) {
    Duration checkDelay = Duration.ZERO;
    try {
      releaseIfPending(pod, obsolete, Set.of());
      for (ResourceClaim claim : set.claims()) {
        ClaimCache.Assumption assumption = assumed.get(Store.key(claim));
        if (assumption == null) {
          addConsumer(claim, pod);
        } else {
          allocate(claim, assumption, pod);
        }
      }
      recordExtendedClaim(pod, set.extended());
      checkDelay = CHECK_INTERVAL;
    } finally {
      for (ClaimCache.Assumption assumption : assumed.values()) {
        informers.claims.finishWrite(assumption, clock.instant().plus(checkDelay));
      }
      cancelOverdueWrites(Runnable::run);
    }
  }

  private void allocate(ResourceClaim claim, ClaimCache.Assumption assumption, Pod pod) {
    ResourceClaim base =
        claim.getMetadata().getUid() == null
            ? claims.create(claim)
            : writer.setFinalizer(claim, true);
    if (!informers.claims.beginWrite(assumption, base)) {
      throw new ApiException(
          409, "Conflict", "claim " + Store.key(claim) + " was changed in the meantime");
    }
    writer.allocate(base, assumption.allocation, pod);
  }

  /** Pods that share a claim reserve it concurrently, so conflicts are retried. */
  private void addConsumer(ResourceClaim cached, Pod pod) {
    ResourceClaim claim = cached;
    for (int tries = 1; ; tries++) {
      try {
        writer.reserve(claim, pod);
        return;
      } catch (ApiException e) {
        if (!e.isConflict() || tries == MAX_RESERVE_TRIES) {
          throw e;
        }
        claim =
            claims
                .inNamespace(cached.getMetadata().getNamespace())
                .get(cached.getMetadata().getName());
        if (!ResourceClaims.allocation(claim).equals(ResourceClaims.allocation(cached))) {
          throw e;
        }
      }
    }
  }

  private void recordExtendedClaim(Pod pod, Optional<ExtendedResourceClaim> extended) {
    if (extended.isEmpty()
        && (pod.getStatus() == null || pod.getStatus().getExtendedResourceClaimStatus() == null)) {
      return;
    }
    var status =
        extended.map(each ->
            new PodExtendedResourceClaimStatus(
                each.mappings(), each.claim().getMetadata().getName()));
    ObjectMeta meta = pod.getMetadata();
    pods.inNamespace(meta.getNamespace())
        .mergePatchStatus(
            meta.getName(),
            Map.of(
                "metadata",
                Map.of("uid", meta.getUid()),
                "status",
                Collections.singletonMap("extendedResourceClaimStatus", status.orElse(null))));
  }

  /**
   * Returns an action that frees the claims of an unschedulable pod, so that they can be allocated
   * elsewhere. Returns empty if there is nothing to free.
   */
  public Optional<Runnable> release(PodClaims attempt) {
    Pod pod = attempt.pod.pod();
    Map<String, ResourceClaim> held = new LinkedHashMap<>();
    for (String key : ResourceClaims.keysOf(pod)) {
      informers
          .claims
          .get(key)
          .filter(claim ->
              ResourceClaims.isReservedFor(claim, pod)
                  || (attempt.unavailable.contains(key)
                      && ResourceClaims.consumers(claim).isEmpty()))
          .ifPresent(claim -> held.put(key, claim));
    }
    informers.extendedResourceClaims(pod).stream()
        .filter(claim -> ResourceClaims.isReservedFor(claim, pod))
        .forEach(claim -> held.put(Store.key(claim), claim));
    return held.isEmpty()
        ? Optional.empty()
        : Optional.of(() -> releaseIfPending(pod, held.values(), attempt.unavailable));
  }

  private void releaseIfPending(Pod pod, Collection<ResourceClaim> held, Set<String> unavailable) {
    ObjectMeta meta = pod.getMetadata();
    // The cached pod may be outdated, and a running pod must keep its devices.
    if (!held.isEmpty()
        && !Pods.nodeName(pods.inNamespace(meta.getNamespace()).get(meta.getName())).isEmpty()) {
      throw new ApiException(
          409, "Conflict", "pod " + Store.key(pod) + " is already assigned to a node");
    }
    for (ResourceClaim claim : held) {
      var others =
          ResourceClaims.consumers(claim).stream()
              .filter(each -> !each.getUid().equals(meta.getUid()))
              .toList();
      if (others.isEmpty()
          && (claim.hasFinalizer(ResourceClaims.FINALIZER)
              || unavailable.contains(Store.key(claim)))) {
        writer.deallocate(claim);
      } else {
        writer.setConsumers(claim, others);
      }
      if (ExtendedResourceClaim.isFor(pod, claim)) {
        claims
            .inNamespace(meta.getNamespace())
            .deleteIfPresent(
                claim.getMetadata().getName(), DeleteOptions.ofUid(claim.getMetadata().getUid()));
      }
    }
  }
}
