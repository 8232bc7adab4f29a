package kontiki.orchestrator.controllers.history;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.LabelSelector;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.apps.ControllerRevision;
import io.fabric8.kubernetes.api.model.apps.DaemonSet;
import java.time.Duration;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.Owners;
import kontiki.orchestrator.client.Resource;
import kontiki.orchestrator.client.Store;
import kontiki.orchestrator.controllers.ApiCalls;
import kontiki.orchestrator.controllers.ControllerContext;
import kontiki.orchestrator.controllers.pod.PodControl;
import kontiki.orchestrator.objects.LabelSelectors;
import org.jspecify.annotations.Nullable;

/** Manages the ControllerRevisions of workloads, which {@code kubectl rollout history} shows. */
public final class RevisionHistory {
  /** How long a write usually takes to reach the cache. */
  public static final Duration CACHE_DELAY = Duration.ofMillis(100);

  private static final int DEFAULT_HISTORY_LIMIT = 10;
  private static final int MAX_NAME_COLLISIONS = 100;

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

  /**
   * Adopts the orphaned revisions that match the owner's selector.
   *
   * @return whether it adopted any; the caller must then retry after {@link #CACHE_DELAY}, since
   *     the cache does not list them as the owner's yet
   */
  public <T extends HasMetadata> boolean adopt(
      Resource<T> owners, T owner, @Nullable LabelSelector selector) {
    List<ControllerRevision> orphans =
        store.inNamespace(owner.getMetadata().getNamespace()).stream()
            .filter(revision -> Owners.controllerOf(revision).isEmpty())
            .filter(revision -> LabelSelectors.matches(selector, revision))
            .toList();
    if (orphans.isEmpty() || !PodControl.canAdopt(owners, owner)) {
      return false;
    }
    orphans.forEach(orphan -> adopt(owner, orphan));
    return true;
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
      return create(owner, template, next, Map.of());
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
   * Replaces a DaemonSet's revision whose data kube-controller-manager would not recognize, such as
   * one of an earlier release. Data is immutable, so this creates a copy with the same number and
   * hash label. Pods refer to that label, so they stay up to date.
   */
  public void canonicalize(DaemonSet owner, ControllerRevision current) {
    PodTemplateSpec template = owner.getSpec().getTemplate();
    String hash = ControllerRevisions.hashOf(current);
    boolean isCopy = !current.getMetadata().getName().endsWith(hash);
    if (!isCopy && !ControllerRevisions.isCanonical(current, template)) {
      create(owner, template, current.getRevision(), Map.of(ControllerRevisions.HASH, hash));
      ApiCalls.delete(revisions, current);
    }
  }

  /** Creates a revision under the first name that no revision with other data has taken. */
  private ControllerRevision create(
      HasMetadata owner, PodTemplateSpec template, long number, Map<String, String> labels) {
    for (int collisions = 0; collisions < MAX_NAME_COLLISIONS; collisions++) {
      String hash = ControllerRevisions.hash(template, collisions == 0 ? null : collisions);
      ControllerRevision revision = ControllerRevisions.build(owner, template, hash, number);
      revision.getMetadata().getLabels().putAll(labels);
      try {
        return revisions.create(revision);
      } catch (ApiException e) {
        if (!e.isAlreadyExists()) {
          throw e;
        }
      }
      ControllerRevision existing = clientFor(revision).get(revision.getMetadata().getName());
      if (ControllerRevisions.isCanonical(existing, template)
          && LabelSelectors.matches(labels, LabelSelectors.labels(existing))) {
        if (Owners.isControlledBy(existing, owner)) {
          return existing; // It is not cached yet.
        }
        if (Owners.controllerOf(existing).isEmpty()) {
          return adopt(owner, existing);
        }
      }
    }
    throw new IllegalStateException(
        "every name for a new ControllerRevision is taken; delete the unused revisions");
  }

  /**
   * Deletes the oldest unused revisions among the candidates, until the limit is met.
   *
   * @param candidates the revisions that count toward the limit
   * @param limit null for the Kubernetes default of 10
   */
  public void prune(
      List<ControllerRevision> candidates,
      Predicate<ControllerRevision> inUse,
      @Nullable Integer limit) {
    int keep = limit == null ? DEFAULT_HISTORY_LIMIT : limit;
    if (keep < 0 || candidates.size() <= keep || candidates.stream().allMatch(inUse)) {
      return;
    }
    // The cache may still list a revision that the last sync deleted.
    List<ControllerRevision> live =
        candidates.stream().filter(old -> ApiCalls.findLive(revisions, old).isPresent()).toList();
    live.stream()
        .filter(inUse.negate())
        .sorted(Comparator.comparing(ControllerRevision::getRevision))
        .limit(Math.max(0, live.size() - keep))
        .forEach(old -> ApiCalls.delete(revisions, old));
  }

  private Resource<ControllerRevision> clientFor(ControllerRevision revision) {
    return revisions.inNamespace(revision.getMetadata().getNamespace());
  }
}
