package kontiki.orchestrator.controllers.resourcequota;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.ResourceQuota;
import io.fabric8.kubernetes.api.model.ResourceRequirements;
import io.fabric8.kubernetes.api.model.Service;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import kontiki.orchestrator.api.quota.Amounts;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.Informer;
import kontiki.orchestrator.client.Json;
import kontiki.orchestrator.client.Pods;
import kontiki.orchestrator.client.Resource;
import kontiki.orchestrator.client.ResourceHandler;
import kontiki.orchestrator.client.ResourceRef;
import kontiki.orchestrator.client.Store;
import kontiki.orchestrator.controllers.Controller;
import kontiki.orchestrator.controllers.ControllerContext;
import org.jspecify.annotations.Nullable;

/**
 * Copies the hard limits of ResourceQuotas into their status and recomputes their usage. Admission
 * charges a quota before the object is stored, so usage is lowered only {@link #SETTLE_TIME} after
 * a lower count. By then every object that had been charged has been stored, or never will be.
 * Keyed by namespace.
 */
public final class ResourceQuotaController extends Controller {
  /** How long after a lower count the usage is lowered. */
  static final Duration SETTLE_TIME = Duration.ofSeconds(2);

  /** The delay before recounting a charged quota, in case the object was never stored. */
  static final Duration RECOUNT_AFTER_CHARGE = Duration.ofSeconds(5);

  /** The interval between full recounts. */
  static final Duration RESYNC = Duration.ofMinutes(5);

  private static final String QUOTAS = "resourcequotas";

  /** When a quota's count was found to be below its usage, and the usage at that time. */
  private record PendingDecrease(Amounts charged, Instant since) {}

  private final Resource<ResourceQuota> quotas = client.resource(ResourceQuota.class);
  private final Store<ResourceQuota> store = cluster.resourceQuotas.store();
  private final QuotaObjectLister lister = new QuotaObjectLister(client);
  private final Map<String, Map<String, PendingDecrease>> pendingDecreases =
      new ConcurrentHashMap<>();

  public ResourceQuotaController(ControllerContext context) {
    super("resourcequota", context);
    addLoop(this::reconcile);
    cluster.resourceQuotas.handler(
        ResourceHandler.of(this::enqueueNamespace, this::quotaUpdated, this::enqueueNamespace));
    for (Informer<? extends HasMetadata> informer : cluster.informers().all()) {
      informer.handler(observer(informer.ref()));
    }
  }

  private void enqueueNamespace(ResourceQuota quota) {
    queue.add(quota.getMetadata().getNamespace());
  }

  private void quotaUpdated(ResourceQuota old, ResourceQuota quota) {
    if (Objects.equals(old.getSpec(), quota.getSpec())) {
      queue.addAfter(quota.getMetadata().getNamespace(), RECOUNT_AFTER_CHARGE);
    } else {
      enqueueNamespace(quota);
    }
  }

  /** Returns a handler that recounts when an object of this kind may have released quota. */
  public ResourceHandler<HasMetadata> observer(ResourceRef ref) {
    boolean claims = ref.qualifiedName().equals("persistentvolumeclaims");
    boolean classes = ref.qualifiedName().equals(QuotaUsageCalculator.DEVICE_CLASSES);
    return new ResourceHandler<>() {
      @Override
      public void added(HasMetadata object) {
        if (classes) {
          deleted(object);
        }
      }

      @Override
      public void updated(HasMetadata old, HasMetadata object) {
        if (claims || classes || reducesUsage(old, object)) {
          deleted(object);
        }
      }

      @Override
      public void deleted(HasMetadata object) {
        String namespace = object.getMetadata().getNamespace();
        if (classes) {
          store.list().forEach(quota -> enqueueNamespace(quota));
        } else if (namespace != null && !store.inNamespace(namespace).isEmpty()) {
          queue.add(namespace);
        }
      }
    };
  }

  private boolean reducesUsage(HasMetadata old, HasMetadata object) {
    if (old instanceof Pod before && object instanceof Pod pod) {
      return (!Pods.isFinished(before) && Pods.isFinished(pod))
          || !Objects.equals(
              before.getSpec().getActiveDeadlineSeconds(), pod.getSpec().getActiveDeadlineSeconds())
          || (!store.inNamespace(pod.getMetadata().getNamespace()).isEmpty()
              && isResized(before, pod));
    }
    return old instanceof Service before
        && object instanceof Service service
        && !Objects.equals(before.getSpec(), service.getSpec());
  }

  /**
   * A pod is charged for its spec or its status, whichever is larger. The first status is ignored.
   */
  private static boolean isResized(Pod before, Pod pod) {
    Map<String, ResourceRequirements> now = resourcesOf(pod);
    return resourcesOf(before).entrySet().stream()
        .anyMatch(
            old -> now.containsKey(old.getKey()) && !old.getValue().equals(now.get(old.getKey())));
  }

  private static Map<String, ResourceRequirements> resourcesOf(Pod pod) {
    Map<String, ResourceRequirements> all = new HashMap<>();
    var spec = pod.getSpec();
    if (spec != null) {
      all.put("spec", spec.getResources());
      Stream.concat(spec.getInitContainers().stream(), spec.getContainers().stream())
          .forEach(each -> all.put("spec/" + each.getName(), each.getResources()));
    }
    var status = pod.getStatus();
    if (status != null) {
      all.put("status", status.getResources());
      Stream.concat(
              status.getInitContainerStatuses().stream(), status.getContainerStatuses().stream())
          .forEach(each -> all.put("status/" + each.getName(), each.getResources()));
    }
    all.values().removeIf(Objects::isNull);
    return all;
  }

  private @Nullable Duration reconcile(String namespace) {
    if (store.inNamespace(namespace).isEmpty()) {
      pendingDecreases.remove(namespace);
      return null;
    }
    try {
      return syncNamespace(namespace);
    } catch (ApiException e) {
      lister.invalidateIfNotFound(e);
      if (e.isConflict() || e.isNotFound()) {
        return SETTLE_TIME; // admission charged the quota concurrently, or it was deleted
      }
      throw e;
    }
  }

  private Duration syncNamespace(String namespace) {
    List<JsonObject> found = lister.objects(namespace, QUOTAS);
    Map<String, QuotaUsageCalculator.Inventory> present = new HashMap<>();
    Map<String, PendingDecrease> before = pendingDecreases.getOrDefault(namespace, Map.of());
    Map<String, PendingDecrease> now = new HashMap<>();
    ApiException failure = null;
    for (JsonObject quota : found) {
      try {
        reportingFailuresOn(
            typed(quota),
            () -> updateStatus(namespace, quota, count(namespace, quota, present), before, now));
      } catch (ApiException e) {
        failure = e; // The other quotas may count other resources.
      }
    }
    pendingDecreases.compute(namespace, (_, _) -> now.isEmpty() ? null : now);
    if (failure != null) {
      throw failure;
    }
    return now.isEmpty() ? RESYNC : SETTLE_TIME;
  }

  /** Lists each resource once for all quotas, and keeps it in {@code present}. */
  private Amounts count(
      String namespace, JsonObject quota, Map<String, QuotaUsageCalculator.Inventory> present) {
    JsonObject spec = quota.ensureObject("spec");
    Map<String, QuotaUsageCalculator.Inventory> ofQuota = new HashMap<>();
    for (String resource : QuotaUsageCalculator.resources(Amounts.of(spec.object("hard")))) {
      ofQuota.put(
          resource, present.computeIfAbsent(resource, each -> lister.inventory(namespace, each)));
    }
    return QuotaUsageCalculator.used(spec, ofQuota, clock.instant());
  }

  private static ResourceQuota typed(JsonObject quota) {
    return Json.read(quota.toString().getBytes(StandardCharsets.UTF_8), ResourceQuota.class);
  }

  /** Writes the counted usage, plus the charges whose objects may still be on their way. */
  private void updateStatus(
      String namespace,
      JsonObject quota,
      Amounts counted,
      Map<String, PendingDecrease> before,
      Map<String, PendingDecrease> now) {
    String name = String.valueOf(quota.stringAt("metadata", "name"));
    Amounts charged = Amounts.of(quota.objectAt("status", "used")).only(counted.names());
    Amounts used = counted.max(charged);
    boolean settled = false;
    if (!used.equals(counted)) {
      Instant instant = clock.instant();
      PendingDecrease pending = before.getOrDefault(name, new PendingDecrease(charged, instant));
      now.put(name, pending);
      if (!instant.isBefore(pending.since().plus(SETTLE_TIME))) {
        Amounts bound = counted.plus(charged.growthSince(pending.charged()));
        for (String resource : used.growthSince(bound).names()) {
          used = used.with(resource, Objects.requireNonNull(bound.get(resource)));
        }
        settled = true;
      }
    }
    JsonObject hard = quota.ensureObject("spec").ensureObject("hard");
    JsonObject status = quota.ensureObject("status");
    boolean same =
        Amounts.of(status.object("hard")).equals(Amounts.of(hard))
            && Amounts.of(status.object("used")).equals(used);
    if (!same) {
      quota.put("status", JsonObject.of("hard", hard, "used", used.toTree()));
      quotas.inNamespace(namespace).updateStatus(typed(quota));
    }
    if (settled) {
      now.put(name, new PendingDecrease(used, clock.instant()));
    }
  }
}
