package kontiki.orchestrator.controllers.resourceclaim;

import com.google.common.base.Suppliers;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodResourceClaim;
import io.fabric8.kubernetes.api.model.PodResourceClaimStatus;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaim;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaimConsumerReference;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaimTemplate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.Events;
import kontiki.orchestrator.client.Informer;
import kontiki.orchestrator.client.Owners;
import kontiki.orchestrator.client.Pods;
import kontiki.orchestrator.client.Resource;
import kontiki.orchestrator.client.ResourceHandler;
import kontiki.orchestrator.client.Store;
import kontiki.orchestrator.client.WorkQueue;
import kontiki.orchestrator.controllers.ApiCalls;
import kontiki.orchestrator.controllers.Controller;
import kontiki.orchestrator.controllers.ControllerContext;
import kontiki.orchestrator.controllers.ControllerSharedInformers;
import kontiki.orchestrator.controllers.FailureEvents;
import kontiki.orchestrator.objects.device.ResourceClaimWriter;
import kontiki.orchestrator.objects.device.ResourceClaims;
import org.jspecify.annotations.Nullable;

/**
 * Creates the ResourceClaims of pods from templates, reserves claims for pods that bypassed the
 * scheduler, and frees the claims of pods that will not run again. Level-triggered by pod key and
 * by claim key.
 */
public final class ResourceClaimController extends Controller {
  private static final String TEMPLATE_INDEX = "resource-claim-template";

  private final Resource<Pod> pods = client.resource(Pod.class);
  private final Resource<ResourceClaim> claims = client.resource(ResourceClaim.class);
  private final ResourceClaimWriter writer = new ResourceClaimWriter(client);
  private final Store<Pod> podStore = cluster.pods.store();
  private final Store<ResourceClaim> claimStore = cluster.resourceClaims.store();
  private final WorkQueue<String> podQueue = new WorkQueue<>(clock);
  private final Events events = eventRecorder("resource_claim");
  private final Supplier<Informer<ResourceClaimTemplate>> templates =
      Suppliers.memoize(() ->
          cluster
              .informers()
              .addLate(
                  ResourceClaimTemplate.class,
                  informer ->
                      informer.handler(
                          ResourceHandler.each(
                              template -> enqueuePods(TEMPLATE_INDEX, template)))));

  public ResourceClaimController(ControllerContext context) {
    super("resourceclaim", context);
    addLoop(cluster.resourceClaims, this::reconcileClaim);
    addLoop(context.loop("resourceclaim-pods", cluster.pods, podQueue, this::reconcilePod));
    cluster
        .pods
        .index(TEMPLATE_INDEX, ResourceClaimController::templateKeys)
        .handler(ResourceHandler.each(this::podChanged));
    cluster.resourceClaims.handler(
        ResourceHandler.each(claim -> {
          enqueue(claim);
          enqueuePods(ControllerSharedInformers.RESOURCE_CLAIM, claim);
        }));
  }

  private static List<String> templateKeys(Pod pod) {
    return !hasClaims(pod)
        ? List.of()
        : pod.getSpec().getResourceClaims().stream()
            .limit(ResourceClaims.MAX_PER_POD)
            .map(PodResourceClaim::getResourceClaimTemplateName)
            .filter(Objects::nonNull)
            .map(name -> Store.key(pod.getMetadata().getNamespace(), name))
            .toList();
  }

  private static boolean hasClaims(Pod pod) {
    return pod.getSpec() != null && !pod.getSpec().getResourceClaims().isEmpty();
  }

  private void enqueuePods(String index, HasMetadata object) {
    podStore.byIndex(index, Store.key(object)).forEach(pod -> podQueue.add(Store.key(pod)));
  }

  private void podChanged(Pod pod) {
    if (hasClaims(pod)) {
      podQueue.add(Store.key(pod));
    }
    if (claimStore.size() > 0) {
      claimStore
          .byIndex(ControllerSharedInformers.CONSUMER, pod.getMetadata().getUid())
          .forEach(this::enqueue);
      claimStore.ownedBy(pod).forEach(this::enqueue);
    }
  }

  private @Nullable Duration reconcilePod(String key) {
    Pod pod = podStore.get(key).filter(Pods::isActive).orElse(null);
    if (pod == null || pod.getSpec().getResourceClaims().size() > ResourceClaims.MAX_PER_POD) {
      return null;
    }
    Map<String, String> created = new LinkedHashMap<>();
    for (PodResourceClaim entry : pod.getSpec().getResourceClaims()) {
      Optional<String> name = ResourceClaims.nameOf(pod, entry);
      boolean fromTemplate = entry.getResourceClaimTemplateName() != null;
      Optional<ResourceClaim> claim =
          name.flatMap(each -> claimStore.get(Store.namespaceOf(key), each))
              .filter(each -> !fromTemplate || Owners.isControlledBy(each, pod));
      if (claim.isPresent()) {
        reserveIfBound(claim.get(), pod);
      } else if (fromTemplate
          && (name.isPresent() || ResourceClaims.statusOf(pod, entry).isEmpty())) {
        if (!cluster.resourceClaims.hasSynced() || !templates.get().hasSynced()) {
          return Duration.ofSeconds(1);
        }
        created.put(entry.getName(), ensureClaim(pod, entry).getMetadata().getName());
      }
    }
    if (!created.isEmpty()) {
      recordNames(pod, created);
    }
    return null;
  }

  private void reserveIfBound(ResourceClaim claim, Pod pod) {
    if (!Pods.nodeName(pod).isEmpty()
        && ResourceClaims.allocation(claim).isPresent()
        && !claim.isMarkedForDeletion()
        && !ResourceClaims.isReservedFor(claim, pod)
        && ResourceClaims.consumers(claim).size() < ResourceClaims.MAX_CONSUMERS) {
      writer.reserve(claim, pod);
    }
  }

  private ResourceClaim ensureClaim(Pod pod, PodResourceClaim entry) {
    String namespace = pod.getMetadata().getNamespace();
    try {
      // The cache may lack a claim that this process or an earlier one has just created.
      return claimStore.ownedBy(pod).stream()
          .filter(claim -> GeneratedClaims.isFor(claim, pod, entry))
          .findFirst()
          .or(() ->
              claims
                  .inNamespace(namespace)
                  .find(ResourceClaims.nameOf(pod, entry).orElse(GeneratedClaims.name(pod, entry)))
                  .filter(claim -> Owners.isControlledBy(claim, pod)))
          .orElseGet(() ->
              claims.create(
                  GeneratedClaims.build(
                      pod, entry, template(namespace, entry.getResourceClaimTemplateName()))));
    } catch (ApiException e) {
      FailureEvents.warn(
          events,
          pod,
          "FailedResourceClaimCreation",
          "PodResourceClaim " + entry.getName() + ": " + e.getMessage(),
          e);
      throw e;
    }
  }

  private ResourceClaimTemplate template(String namespace, String name) {
    return templates
        .get()
        .store()
        .get(namespace, name)
        .orElseThrow(() ->
            new ApiException(
                404,
                "NotFound",
                "resource claim template \"%1$s\": resourceclaimtemplate.resource.k8s.io \"%1$s\" not found"
                    .formatted(name)));
  }

  private void recordNames(Pod pod, Map<String, String> created) {
    List<PodResourceClaimStatus> statuses = new ArrayList<>();
    for (PodResourceClaim entry : pod.getSpec().getResourceClaims()) {
      Optional.ofNullable(created.get(entry.getName()))
          .map(name -> new PodResourceClaimStatus(entry.getName(), name))
          .or(() -> ResourceClaims.statusOf(pod, entry))
          .ifPresent(statuses::add);
    }
    ObjectMeta meta = pod.getMetadata();
    pods.inNamespace(meta.getNamespace())
        .mergePatchStatus(
            meta.getName(),
            Map.of(
                "metadata",
                Map.of("resourceVersion", meta.getResourceVersion()),
                "status",
                Map.of("resourceClaimStatuses", statuses)));
  }

  private @Nullable Duration reconcileClaim(String key) {
    ResourceClaim claim = claimStore.get(key).orElse(null);
    if (claim == null) {
      return null;
    }
    String namespace = Store.namespaceOf(key);
    List<ResourceClaimConsumerReference> consumers = ResourceClaims.consumers(claim);
    List<ResourceClaimConsumerReference> remaining =
        consumers.stream()
            .filter(each -> !isPod(each) || mayRun(namespace, each.getName(), each.getUid()))
            .toList();
    boolean shrunk = remaining.size() < consumers.size();
    if (remaining.isEmpty()
        && claim.hasFinalizer(ResourceClaims.FINALIZER)
        && (shrunk || claim.isMarkedForDeletion())) {
      writer.deallocate(claim);
    } else if (shrunk) {
      writer.setConsumers(claim, remaining);
    } else if (remaining.isEmpty() && !claim.isMarkedForDeletion() && isOwnerDone(claim)) {
      ApiCalls.delete(claims, claim);
    }
    // The informer reports no deletion of a pod that it has never seen.
    boolean hasUncachedPod =
        remaining.stream()
            .anyMatch(each ->
                isPod(each) && cachedPod(namespace, each.getName(), each.getUid()).isEmpty());
    return hasUncachedPod ? Duration.ofSeconds(10) : null;
  }

  private static boolean isPod(ResourceClaimConsumerReference consumer) {
    return "pods".equals(consumer.getResource())
        && (consumer.getApiGroup() == null || consumer.getApiGroup().isEmpty());
  }

  private boolean isOwnerDone(ResourceClaim claim) {
    return Owners.controllerOf(claim)
        .filter(owner -> "v1".equals(owner.getApiVersion()) && "Pod".equals(owner.getKind()))
        .filter(
            owner -> !mayRun(claim.getMetadata().getNamespace(), owner.getName(), owner.getUid()))
        .isPresent();
  }

  private Optional<Pod> cachedPod(String namespace, String name, String uid) {
    return podStore.get(namespace, name).filter(pod -> uid.equals(pod.getMetadata().getUid()));
  }

  /** Asks the API server about a pod that is not cached, because the pod may be new. */
  private boolean mayRun(String namespace, String name, String uid) {
    return cachedPod(namespace, name, uid)
        .or(() -> pods.inNamespace(namespace).find(name))
        .filter(pod -> uid.equals(pod.getMetadata().getUid()) && !Pods.isFinished(pod))
        .filter(pod -> !Pods.isTerminating(pod) || !Pods.nodeName(pod).isEmpty())
        .isPresent();
  }
}
