package kontiki.orchestrator.controllers.history;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.LabelSelector;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.apps.ControllerRevision;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.LabelSelectors;
import kontiki.orchestrator.client.Owners;
import kontiki.orchestrator.client.Resource;
import kontiki.orchestrator.client.Store;
import kontiki.orchestrator.controllers.ApiCalls;
import kontiki.orchestrator.controllers.ControllerContext;
import kontiki.orchestrator.controllers.pod.PodControl;
import org.jspecify.annotations.Nullable;

/** Manages the ControllerRevisions of workloads, which {@code kubectl rollout history} shows. */
public final class RevisionHistory {
  private static final int DEFAULT_HISTORY_LIMIT = 10;

  private final Resource<ControllerRevision> revisions;
  private final Store<ControllerRevision> store;

  public RevisionHistory(ControllerContext context) {
    this.revisions = context.client().resource(ControllerRevision.class);
    this.store = context.cluster().controllerRevisions.store();
  }

  /** Returns the owner's cached revisions, unordered. */
  public List<ControllerRevision> list(HasMetadata owner) {
    return store.ownedBy(owner);
  }

  /** Adopts the orphaned revisions that match the owner's selector. */
  public <T extends HasMetadata> void adopt(
      Resource<T> owners, T owner, @Nullable LabelSelector selector) {
    List<ControllerRevision> orphans =
        store.inNamespace(owner.getMetadata().getNamespace()).stream()
            .filter(revision -> Owners.controllerOf(revision).isEmpty())
            .filter(revision -> LabelSelectors.matches(selector, revision))
            .toList();
    if (!orphans.isEmpty() && PodControl.canAdopt(owners, owner)) {
      orphans.forEach(orphan -> adopt(owner, orphan));
    }
  }

  private ControllerRevision adopt(HasMetadata owner, ControllerRevision orphan) {
    Map<String, Object> meta = new LinkedHashMap<>();
    meta.put("resourceVersion", orphan.getMetadata().getResourceVersion());
    meta.put("ownerReferences", List.of(Owners.controller(owner)));
    return clientFor(orphan).mergePatch(orphan.getMetadata().getName(), Map.of("metadata", meta));
  }

  /** Returns the template's revision, creating it or giving it the highest number if needed. */
  public ControllerRevision ensureCurrent(HasMetadata owner, PodTemplateSpec template) {
    List<ControllerRevision> history = list(owner);
    long next = ControllerRevisions.next(history);
    ControllerRevision found = ControllerRevisions.find(template, history).orElse(null);
    if (found == null) {
      return create(
          owner,
          ControllerRevisions.build(
              owner, template, LabelSelectors.labels(template.getMetadata()), next));
    }
    if (found.getRevision() == next - 1) {
      return found;
    }
    return clientFor(found).mergePatch(found.getMetadata().getName(), Map.of("revision", next));
  }

  /** Returns the owner's revision with this name, from the API server if it is not cached yet. */
  public Optional<ControllerRevision> findByName(HasMetadata owner, String name) {
    return list(owner).stream()
        .filter(revision -> revision.getMetadata().getName().equals(name))
        .findFirst()
        .or(() -> revisions.inNamespace(owner.getMetadata().getNamespace()).find(name))
        .filter(revision -> Owners.isControlledBy(revision, owner));
  }

  /**
   * Creates a revision. If the owner already has one of that name that is not cached yet, returns
   * it. An orphan of that name is adopted.
   */
  private ControllerRevision create(HasMetadata owner, ControllerRevision revision) {
    try {
      return revisions.create(revision);
    } catch (ApiException e) {
      if (!e.isAlreadyExists()) {
        throw e;
      }
      ControllerRevision existing = clientFor(revision).get(revision.getMetadata().getName());
      if (Owners.isControlledBy(existing, owner)) {
        return existing;
      }
      if (Owners.controllerOf(existing).isPresent()) {
        throw e;
      }
      return adopt(owner, existing);
    }
  }

  /**
   * Deletes the oldest unused revisions.
   *
   * @param hashes the hashes of the revisions that pods or the status refer to; the current
   *     template's revision is also kept
   * @param limit how many unused revisions to keep; null for the Kubernetes default of 10
   */
  public void prune(
      HasMetadata owner, PodTemplateSpec template, Set<String> hashes, @Nullable Integer limit) {
    List<ControllerRevision> history = list(owner);
    Set<String> used = new HashSet<>(hashes);
    ControllerRevisions.find(template, history)
        .map(ControllerRevisions::hashOf)
        .ifPresent(used::add);
    for (ControllerRevision old :
        ControllerRevisions.surplus(history, used, limit == null ? DEFAULT_HISTORY_LIMIT : limit)) {
      ApiCalls.delete(revisions, old);
    }
  }

  private Resource<ControllerRevision> clientFor(ControllerRevision revision) {
    return revisions.inNamespace(revision.getMetadata().getNamespace());
  }
}
