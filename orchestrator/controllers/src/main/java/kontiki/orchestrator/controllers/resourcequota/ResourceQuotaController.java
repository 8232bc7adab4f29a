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
 * charges a quota before the object is stored, so a count below the charged usage is trusted only
 * after the quota has been unchanged for {@link #SETTLE_TIME}. By then every charged object has
 * been stored or never will be. Keyed by namespace.
 */
public final class ResourceQuotaController extends Controller {
  /** How long a quota must be unchanged before its usage is lowered. */
  static final Duration SETTLE_TIME = Duration.ofSeconds(2);

  /** The delay before recounting a charged quota, in case the object was never stored. */
  static final Duration RECOUNT_AFTER_CHARGE = Duration.ofSeconds(5);

  /** The interval between full recounts. */
  static final Duration RESYNC = Duration.ofMinutes(5);

  private static final String QUOTAS = "resourcequotas";

  /** The resource version of a quota whose usage is to be lowered, and when it was first seen. */
  private record PendingDecrease(String version, Instant since) {}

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
    for (JsonObject quota : found) {
      JsonObject spec = quota.ensureObject("spec");
      Map<String, QuotaUsageCalculator.Inventory> ofQuota = new HashMap<>();
      for (String resource : QuotaUsageCalculator.resources(Amounts.of(spec.object("hard")))) {
        ofQuota.put(
            resource, present.computeIfAbsent(resource, each -> lister.inventory(namespace, each)));
      }
      Amounts used = QuotaUsageCalculator.used(spec, ofQuota, clock.instant());
      updateStatus(namespace, quota, used, before, now);
    }
    if (now.isEmpty()) {
      pendingDecreases.remove(namespace);
      return RESYNC;
    }
    pendingDecreases.put(namespace, now);
    return SETTLE_TIME;
  }

  /** Writes the counted usage, or the charged usage if higher until the quota has settled. */
  private void updateStatus(
      String namespace,
      JsonObject quota,
      Amounts counted,
      Map<String, PendingDecrease> before,
      Map<String, PendingDecrease> now) {
    String name = String.valueOf(quota.stringAt("metadata", "name"));
    String version = String.valueOf(quota.stringAt("metadata", "resourceVersion"));
    Amounts charged = Amounts.of(quota.objectAt("status", "used")).only(counted.names());
    Amounts used = counted;
    if (!charged.growthSince(counted).isEmpty()) {
      PendingDecrease since = before.get(name);
      Instant instant = clock.instant();
      if (since == null || !since.version().equals(version)) {
        since = new PendingDecrease(version, instant);
      }
      if (instant.isBefore(since.since().plus(SETTLE_TIME))) {
        now.put(name, since);
        used = counted.max(charged);
      }
    }
    JsonObject hard = quota.ensureObject("spec").ensureObject("hard");
    JsonObject status = quota.ensureObject("status");
    boolean same =
        Amounts.of(status.object("hard")).equals(Amounts.of(hard))
            && Amounts.of(status.object("used")).equals(used);
    if (!same) {
      quota.put("status", JsonObject.of("hard", hard, "used", used.toTree()));
      byte[] json = quota.toString().getBytes(StandardCharsets.UTF_8);
      quotas.inNamespace(namespace).updateStatus(Json.read(json, ResourceQuota.class));
    }
  }
}
