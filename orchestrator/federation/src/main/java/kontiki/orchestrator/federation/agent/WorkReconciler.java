package kontiki.orchestrator.federation.agent;

import static kontiki.orchestrator.federation.api.ObjectFields.namespace;

import java.time.InstantSource;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.cli.client.ResourceDiscovery;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.federation.api.ApiKind;
import kontiki.orchestrator.federation.api.ClusterClient;
import kontiki.orchestrator.federation.api.ManifestId;
import kontiki.orchestrator.federation.api.Work;
import kontiki.orchestrator.federation.api.WorkHealth;
import org.jspecify.annotations.Nullable;

/**
 * Applies one Work to the member. Objects that an update removed are deleted only once all others
 * are healthy. The process may be killed at any point. Used by one thread at a time.
 */
public final class WorkReconciler {
  private static final WorkHealth AHEAD =
      new WorkHealth(
          WorkHealth.State.AHEAD_OF_HUB,
          "the cluster has an update that the hub does not know, so nothing was changed; apply the"
              + " current manifests with --overwrite");
  private static final Set<String> POD_KINDS =
      Set.of("Deployment", "StatefulSet", "DaemonSet", "ReplicaSet", "CronJob", "Pod");

  /** A manifest and its resource, which is null if the cluster does not serve its kind. */
  private record Item(
      int ordinal, JsonObject manifest, ResourceDiscovery.@Nullable Resource resource) {
    ManifestId id() {
      return ManifestId.of(manifest);
    }

    /** Namespaces and CRDs come first, then configuration, then Jobs, and then other workloads. */
    int applyOrder() {
      if (id().is(ApiKind.NAMESPACE) || id().is(ApiKind.CRD)) {
        return 0;
      }
      if (id().is(ApiKind.JOB)) {
        return 2;
      }
      return POD_KINDS.contains(id().kind()) ? 3 : 1;
    }

    boolean canApply() {
      return resource != null && !id().name().isBlank();
    }

    JsonObject identifier() {
      ManifestId id = id();
      JsonObject identifier =
          JsonObject.of("ordinal", (long) ordinal, "group", id.group(), "kind", id.kind())
              .put("namespace", id.namespace())
              .put("name", id.name());
      return resource == null
          ? identifier
          : identifier.put("version", resource.version()).put("resource", resource.plural());
    }
  }

  private final ClusterClient member;
  private final ManifestApplier applier;
  private final InstantSource clock;
  private @Nullable ResourceDiscovery discovery;

  /** An empty list of namespaces allows all objects. */
  public WorkReconciler(
      ClusterClient member, String work, List<String> namespaces, InstantSource clock) {
    this.member = member;
    this.applier = new ManifestApplier(member, work, namespaces);
    this.clock = clock;
  }

  /** Returns the Work's new status. */
  public JsonObject sync(Work work) {
    WorkStatusBuilder status = new WorkStatusBuilder(work, clock.instant());
    try {
      WorkInventory inventory = new WorkInventory(member, work);
      if (!inventory.accept(work)) {
        return status.incomplete(AHEAD);
      }
      List<Item> items = resolve(work.manifests());
      List<JsonObject> identifiers =
          items.stream().filter(Item::canApply).map(Item::identifier).toList();
      // Record the objects before creating them, so that a crash cannot lose track of one.
      inventory.add(identifiers);
      // Without a history, a removal looks the same as a restored hub.
      boolean mayDelete = !work.history().isEmpty();
      FinishedJobs jobs = new FinishedJobs(inventory);
      applyAll(items, mayDelete, jobs, status);
      if (status.health().isHealthy()) {
        if (mayDelete) {
          prune(inventory, items);
        }
        inventory.replace(identifiers);
        jobs.prune();
      }
      return status.build();
    } catch (ApiException e) {
      return status.incomplete(WorkHealth.ofError(e));
    }
  }

  /** Workloads are not updated without the Jobs beside them, which may be their migrations. */
  private void applyAll(
      List<Item> items, boolean mayDelete, FinishedJobs jobs, WorkStatusBuilder status) {
    ManifestId outdatedJob = null;
    for (Item item : items) {
      ResourceDiscovery.Resource resource = item.resource();
      ManifestApplier.Result result;
      if (resource == null) {
        result = notServed(item, items);
      } else if (!item.canApply()) {
        result =
            new ManifestApplier.Result(
                false, false, WorkHealth.failed("metadata.name is required"));
      } else if (outdatedJob != null && POD_KINDS.contains(item.id().kind())) {
        result = applier.postpone(resource, item.id(), "waiting for the update of " + outdatedJob);
      } else {
        result = applier.apply(resource, item.manifest(), mayDelete, jobs);
      }
      if (item.id().is(ApiKind.JOB) && result.exists() && !result.applied()) {
        outdatedJob = item.id();
      }
      status.add(item.identifier(), result);
    }
  }

  private ManifestApplier.Result notServed(Item item, List<Item> items) {
    discovery = null;
    String message =
        "the cluster does not serve this kind in " + item.manifest().stringOrEmpty("apiVersion");
    boolean hasCrd =
        items.stream()
            .anyMatch(other ->
                other.id().is(ApiKind.CRD)
                    && item.id().group().equals(other.manifest().stringOrEmpty("spec", "group")));
    return new ManifestApplier.Result(
        false, false, hasCrd ? WorkHealth.progressing(message) : WorkHealth.failed(message));
  }

  private void prune(WorkInventory inventory, List<Item> items) {
    Set<ManifestId> removed = new LinkedHashSet<>(inventory.identifiers().keySet());
    items.forEach(item -> removed.remove(item.id()));
    // A stored identifier may have no name, and its path would be that of the collection.
    removed.removeIf(id -> id.name().isBlank());
    if (removed.isEmpty()) {
      return;
    }
    // The version that was applied may no longer be served.
    List<ResourceDiscovery.Resource> resources =
        ResourceDiscovery.of(member.connection()).listableResources();
    for (ManifestId id : List.copyOf(removed).reversed()) {
      resources.stream()
          .filter(
              resource -> resource.group().equals(id.group()) && resource.kind().equals(id.kind()))
          // A CRD may have been recreated with another scope.
          .filter(resource -> resource.namespaced() != id.namespace().isEmpty())
          .findFirst()
          .ifPresent(resource -> applier.delete(resource, id));
    }
  }

  private List<Item> resolve(List<JsonObject> manifests) {
    ResourceDiscovery resources =
        discovery == null ? ResourceDiscovery.of(member.connection()) : discovery;
    discovery = resources;
    return IntStream.range(0, manifests.size())
        .mapToObj(i -> resolve(resources, i, manifests.get(i).deepCopy()))
        .sorted(Comparator.comparingInt(Item::applyOrder))
        .toList();
  }

  private static Item resolve(ResourceDiscovery resources, int ordinal, JsonObject manifest) {
    ResourceDiscovery.Resource resource;
    try {
      resource =
          resources.kind(manifest.stringOrEmpty("apiVersion"), manifest.stringOrEmpty("kind"));
    } catch (IllegalArgumentException notServed) {
      return new Item(ordinal, manifest, null);
    }
    if (!resource.namespaced()) {
      manifest.ensureObject("metadata").remove("namespace");
    } else if (namespace(manifest).isEmpty()) {
      manifest.ensureObject("metadata").put("namespace", "default");
    }
    return new Item(ordinal, manifest, resource);
  }
}
