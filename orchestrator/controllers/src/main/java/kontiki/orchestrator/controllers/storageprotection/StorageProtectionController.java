package kontiki.orchestrator.controllers.storageprotection;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.storage.VolumeAttributesClass;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.Indexes;
import kontiki.orchestrator.client.Informer;
import kontiki.orchestrator.client.ListOptions;
import kontiki.orchestrator.client.Resource;
import kontiki.orchestrator.client.ResourceHandler;
import kontiki.orchestrator.client.Store;
import kontiki.orchestrator.controllers.Controller;
import kontiki.orchestrator.controllers.ControllerContext;
import kontiki.orchestrator.controllers.ControllerSharedInformers;
import kontiki.orchestrator.objects.volume.Claims;
import org.jspecify.annotations.Nullable;

/**
 * Uses a finalizer to block the deletion of objects of one kind while they are in use. The API
 * server adds the finalizer to new objects, and this controller adds it where it is missing.
 */
public final class StorageProtectionController<T extends HasMetadata> extends Controller {
  private static final Duration FORBIDDEN_RETRY_DELAY = Duration.ofMinutes(5);

  private final String finalizer;
  private final Resource<T> resource;
  private final Store<T> store;
  private final Predicate<T> inUse;

  /** Returns an object with a new status, if it needs one. Set before the controller starts. */
  private Function<T, Optional<T>> withStatus = _ -> Optional.empty();

  /** The finalizer is the controller's name prefixed with {@code kubernetes.io/}. */
  private StorageProtectionController(
      String name,
      ControllerContext context,
      Class<T> type,
      Informer<T> informer,
      Predicate<T> inUse) {
    super(name, context);
    this.finalizer = "kubernetes.io/" + name;
    this.resource = client.resource(type);
    this.store = informer.store();
    this.inUse = inUse;
    addLoop(informer, this::reconcile);
    enqueueChanges(informer);
  }

  /** Creates the controller for PVCs, which also maintains their Unused condition. */
  public static Controller ofClaims(ControllerContext context) {
    Resource<Pod> pods = context.client().resource(Pod.class);
    StorageProtectionController<PersistentVolumeClaim> protection =
        new StorageProtectionController<>(
            "pvc-protection",
            context,
            PersistentVolumeClaim.class,
            context.cluster().volumeClaims,
            // The cache may be stale, so list the pods from the API server.
            claim ->
                pods
                    .inNamespace(claim.getMetadata().getNamespace())
                    .listAll(ListOptions.ALL)
                    .items()
                    .stream()
                    .anyMatch(pod -> PvcUsage.uses(pod, claim)));
    protection.withStatus =
        claim ->
            PvcUsage.withUnusedCondition(
                claim,
                context.cluster().pods.store().byIndex(Indexes.CLAIM, Store.key(claim)),
                context.clock().instant());
    protection.cluster.pods.handler(
        ResourceHandler.each(pod -> Claims.keysOf(pod).forEach(protection.queue::add)));
    return protection;
  }

  /** Creates the controller for PVs, which are in use while they are bound. */
  public static Controller ofVolumes(ControllerContext context) {
    return new StorageProtectionController<>(
        "pv-protection",
        context,
        PersistentVolume.class,
        context.cluster().volumes,
        volume -> volume.getStatus() != null && "Bound".equals(volume.getStatus().getPhase()));
  }

  /** Protects VolumeAttributesClasses, which are in use while a PVC or PV refers to them. */
  public static Controller ofAttributesClasses(ControllerContext context) {
    ControllerSharedInformers cluster = context.cluster();
    StorageProtectionController<VolumeAttributesClass> protection =
        new StorageProtectionController<>(
            "vac-protection",
            context,
            VolumeAttributesClass.class,
            cluster.volumeAttributesClasses,
            found -> VolumeAttributesClassReferences.exist(found.getMetadata().getName(), cluster));
    cluster.volumes.handler(ResourceHandler.each(_ -> protection.enqueueAllTerminating()));
    cluster.volumeClaims.handler(ResourceHandler.each(_ -> protection.enqueueAllTerminating()));
    return protection;
  }

  private void enqueueAllTerminating() {
    store.list().stream().filter(HasMetadata::isMarkedForDeletion).forEach(this::enqueue);
  }

  private @Nullable Duration reconcile(String key) {
    Optional<T> cached = store.get(key);
    if (cached.isEmpty()) {
      return null;
    }
    T object = cached.get();
    boolean hasFinalizer = object.getMetadata().getFinalizers().contains(finalizer);
    if (object.isMarkedForDeletion() ? hasFinalizer && !inUse.test(object) : !hasFinalizer) {
      toggleFinalizer(object);
    } else if (!object.isMarkedForDeletion()) {
      try {
        withStatus.apply(object).ifPresent(resource::updateStatus);
      } catch (ApiException e) {
        if (!e.isForbidden()) {
          throw e;
        }
        // The role on an older API server does not allow it.
        return FORBIDDEN_RETRY_DELAY;
      }
    }
    return null;
  }

  /** Adds or removes the finalizer, unless the object has changed since it was cached. */
  private void toggleFinalizer(T object) {
    Resource<T> namespaced = resource.inNamespace(object.getMetadata().getNamespace());
    Optional<T> live = namespaced.find(object.getMetadata().getName());
    boolean same =
        live.isPresent()
            && live.get()
                .getMetadata()
                .getResourceVersion()
                .equals(object.getMetadata().getResourceVersion());
    if (!same) {
      // The watch event for that change will requeue the object.
      return;
    }
    T changed = live.get();
    List<String> finalizers = new ArrayList<>(changed.getMetadata().getFinalizers());
    if (!finalizers.remove(finalizer)) {
      finalizers.add(finalizer);
    }
    changed.getMetadata().setFinalizers(finalizers);
    namespaced.update(changed);
  }
}
