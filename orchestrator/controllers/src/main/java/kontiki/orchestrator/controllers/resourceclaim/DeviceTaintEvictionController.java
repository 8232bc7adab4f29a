package kontiki.orchestrator.controllers.resourceclaim;

import com.google.common.base.Suppliers;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceRequestAllocationResult;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceTaint;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceTaintRule;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceToleration;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaim;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceSlice;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import kontiki.orchestrator.client.Events;
import kontiki.orchestrator.client.Informer;
import kontiki.orchestrator.client.Pods;
import kontiki.orchestrator.client.Resource;
import kontiki.orchestrator.client.ResourceHandler;
import kontiki.orchestrator.client.Store;
import kontiki.orchestrator.client.Timestamps;
import kontiki.orchestrator.client.WorkQueue;
import kontiki.orchestrator.controllers.ApiCalls;
import kontiki.orchestrator.controllers.Controller;
import kontiki.orchestrator.controllers.ControllerContext;
import kontiki.orchestrator.controllers.pod.DisruptionTargetCondition;
import kontiki.orchestrator.objects.device.DeviceTaintRules;
import kontiki.orchestrator.objects.device.ResourceClaims;
import org.jspecify.annotations.Nullable;

/**
 * Evicts the pods that use a device with a NoExecute taint, unless the claim tolerates it.
 * Level-triggered by pod key. A second loop reports the progress in each DeviceTaintRule.
 * ResourceSlices are watched only once they are needed.
 */
public final class DeviceTaintEvictionController extends Controller {
  private static final String POOL_INDEX = "pool";
  private static final String NO_EXECUTE = "NoExecute";
  private static final Duration SYNC_RETRY_DELAY = Duration.ofSeconds(1);

  /** How often the status of a rule is updated during its evictions. */
  private static final Duration STATUS_PERIOD = Duration.ofSeconds(10);

  private final Resource<Pod> pods = client.resource(Pod.class);
  private final Store<ResourceClaim> claimStore = cluster.resourceClaims.store();
  private final Events events = eventRecorder("device-taint-eviction-controller");
  private final Supplier<Informer<ResourceSlice>> slices =
      Suppliers.memoize(() -> cluster.informers().addLate(ResourceSlice.class, this::watchSlices));
  private final WorkQueue<String> ruleQueue = new WorkQueue<>(clock);
  private final Store<DeviceTaintRule> ruleStore;

  /** The number of pods that this process has evicted, by the UID of the rule. */
  private final Map<String, Integer> evictionCounts = new ConcurrentHashMap<>();

  public DeviceTaintEvictionController(ControllerContext context) {
    super("device-taint-eviction", context);
    addLoop(cluster.pods, this::reconcile);
    enqueueChanges(cluster.pods, pod -> !ResourceClaims.keysOf(pod).isEmpty());
    cluster
        .resourceClaims
        .index(
            POOL_INDEX,
            claim -> ResourceClaims.devices(claim).stream().map(ResourceClaims::poolOf).toList())
        .handler(ResourceHandler.each(this::enqueueConsumers));
    Informer<DeviceTaintRule> rules =
        DeviceTaintRules.watch(cluster.informers(), this::onRuleChange);
    ruleStore = rules.store();
    addLoop(context.loop("device-taint-rule-status", rules, ruleQueue, this::reconcileRule));
  }

  private void onRuleChange(DeviceTaintRule rule) {
    ruleQueue.add(Store.key(rule));
    claimsOf(rule).forEach(this::enqueueConsumers);
  }

  private void watchSlices(Informer<ResourceSlice> informer) {
    informer
        .index(POOL_INDEX, slice -> List.of(ResourceClaims.poolOf(slice)))
        .handler(
            ResourceHandler.each((ResourceSlice slice) ->
                claimStore
                    .byIndex(POOL_INDEX, ResourceClaims.poolOf(slice))
                    .forEach(this::enqueueConsumers)));
  }

  private void enqueueConsumers(ResourceClaim claim) {
    consumerKeys(claim).forEach(queue::add);
  }

  private static Stream<String> consumerKeys(ResourceClaim claim) {
    return ResourceClaims.consumers(claim).stream()
        .map(each -> Store.key(claim.getMetadata().getNamespace(), each.getName()));
  }

  private @Nullable Duration reconcile(String key) {
    Pod pod = cluster.pods.store().get(key).orElse(null);
    if (pod == null || !isEvictable(pod)) {
      return null;
    }
    if (!slices.get().hasSynced()) {
      return SYNC_RETRY_DELAY;
    }
    Instant now = clock.instant();
    List<DeviceTaintRule> rules =
        devicesOf(pod)
            .flatMap(device ->
                rulesOf(device)
                    .filter(rule -> NO_EXECUTE.equals(rule.getSpec().getTaint().getEffect()))
                    .filter(rule -> wouldEvict(rule, device)))
            .distinct()
            .toList();
    rules.forEach(rule -> ruleQueue.addAfter(Store.key(rule), STATUS_PERIOD));
    Optional<Instant> deadline =
        devicesOf(pod)
            .flatMap(device ->
                taints(device)
                    .flatMap(taint -> deadline(taint, device.getTolerations(), now).stream()))
            .min(Comparator.naturalOrder());
    if (deadline.isEmpty() || deadline.get().isAfter(now)) {
      return deadline.map(time -> Duration.between(now, time)).orElse(null);
    }
    events.normal(pod, "DeviceTaintManagerEviction", "Marking for deletion");
    pods.updateStatus(
        DisruptionTargetCondition.mark(
            pod,
            "DeletionByDeviceTaintManager",
            "Device Taint manager: deleting due to NoExecute taint",
            now));
    ApiCalls.delete(pods, pod);
    rules.forEach(rule -> evictionCounts.merge(rule.getMetadata().getUid(), 1, Integer::sum));
    return null;
  }

  private static boolean isEvictable(Pod pod) {
    return !Pods.isFinished(pod)
        && !DisruptionTargetCondition.isEvicted(pod)
        && !Pods.nodeName(pod).isEmpty();
  }

  private Stream<DeviceRequestAllocationResult> devicesOf(Pod pod) {
    return ResourceClaims.keysOf(pod).stream()
        .flatMap(claim -> claimStore.get(claim).stream())
        .filter(claim -> ResourceClaims.isReservedFor(claim, pod))
        .flatMap(claim -> ResourceClaims.devices(claim).stream());
  }

  private Stream<DeviceTaint> taints(DeviceRequestAllocationResult allocated) {
    Stream<DeviceTaint> published =
        ResourceClaims.latestSlices(
                slices.get().store().byIndex(POOL_INDEX, ResourceClaims.poolOf(allocated)))
            .stream()
            .flatMap(slice -> slice.getSpec().getDevices().stream())
            .filter(device -> device.getName().equals(allocated.getDevice()))
            .flatMap(device -> device.getTaints().stream());
    return Stream.concat(published, rulesOf(allocated).map(rule -> rule.getSpec().getTaint()))
        .filter(taint -> NO_EXECUTE.equals(taint.getEffect()));
  }

  private Stream<DeviceTaintRule> rulesOf(DeviceRequestAllocationResult device) {
    return DeviceTaintRules.selecting(
        ruleStore, device.getDriver(), device.getPool(), device.getDevice());
  }

  private static boolean selects(DeviceTaintRule rule, DeviceRequestAllocationResult device) {
    return DeviceTaintRules.selects(rule, device.getDriver(), device.getPool(), device.getDevice());
  }

  private Stream<ResourceClaim> claimsOf(DeviceTaintRule rule) {
    return claimStore.list().stream()
        .filter(
            claim -> ResourceClaims.devices(claim).stream().anyMatch(one -> selects(rule, one)));
  }

  /** Returns whether the rule evicts a device's pods now or later, if its effect is NoExecute. */
  private static boolean wouldEvict(DeviceTaintRule rule, DeviceRequestAllocationResult device) {
    DeviceTaint taint = rule.getSpec().getTaint().edit().withEffect(NO_EXECUTE).build();
    return selects(rule, device)
        && deadline(taint, device.getTolerations(), Instant.EPOCH).isPresent();
  }

  private @Nullable Duration reconcileRule(String name) {
    DeviceTaintRule rule = ruleStore.get(name).orElse(null);
    if (rule == null) {
      evictionCounts
          .keySet()
          .retainAll(
              ruleStore.list().stream()
                  .map(other -> other.getMetadata().getUid())
                  .collect(Collectors.toSet()));
      return null;
    }
    if (EvictionInProgressCondition.isFinal(rule)) {
      return null;
    }
    if (!cluster.resourceClaims.hasSynced() || !slices.get().hasSynced()) {
      return SYNC_RETRY_DELAY;
    }
    EvictionInProgressCondition progress = progress(rule);
    progress
        .applyTo(rule, clock.instant())
        .ifPresent(client.resource(DeviceTaintRule.class)::updateStatus);
    boolean evicts = NO_EXECUTE.equals(rule.getSpec().getTaint().getEffect());
    return evicts && !progress.pendingPods().isEmpty() ? STATUS_PERIOD : null;
  }

  private EvictionInProgressCondition progress(DeviceTaintRule rule) {
    List<ResourceClaim> claims = claimsOf(rule).toList();
    return new EvictionInProgressCondition(
        () -> countPublishedDevices(rule),
        claims.stream()
            .flatMap(claim -> ResourceClaims.devices(claim).stream())
            .filter(device -> selects(rule, device))
            .count(),
        claims.stream()
            .flatMap(DeviceTaintEvictionController::consumerKeys)
            .distinct()
            .flatMap(key -> cluster.pods.store().get(key).stream())
            .filter(pod -> isEvictable(pod) && !Pods.isTerminating(pod))
            .filter(pod -> devicesOf(pod).anyMatch(device -> wouldEvict(rule, device)))
            .toList(),
        evictionCounts.getOrDefault(rule.getMetadata().getUid(), 0));
  }

  private long countPublishedDevices(DeviceTaintRule rule) {
    return slices.get().store().list().stream()
        .collect(Collectors.groupingBy(ResourceClaims::poolOf))
        .values()
        .stream()
        .flatMap(pool -> ResourceClaims.latestSlices(pool).stream())
        .map(ResourceSlice::getSpec)
        .flatMap(slice ->
            slice.getDevices().stream()
                .filter(device ->
                    DeviceTaintRules.selects(
                        rule, slice.getDriver(), slice.getPool().getName(), device.getName())))
        .count();
  }

  /** As in Kubernetes, only a toleration that names the effect delays or prevents an eviction. */
  private static Optional<Instant> deadline(
      DeviceTaint taint, List<DeviceToleration> tolerations, Instant now) {
    List<DeviceToleration> matching =
        tolerations.stream()
            .filter(each ->
                NO_EXECUTE.equals(each.getEffect()) && ResourceClaims.tolerates(each, taint))
            .toList();
    if (matching.stream().anyMatch(each -> each.getTolerationSeconds() == null)) {
      return Optional.empty();
    }
    long seconds =
        matching.stream().mapToLong(DeviceToleration::getTolerationSeconds).min().orElse(0);
    return Optional.of(
        Timestamps.parse(taint.getTimeAdded())
            .orElse(now)
            .plusSeconds(Math.clamp(seconds, 0, Integer.MAX_VALUE)));
  }
}
