package kontiki.orchestrator.controllers.pod;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.Pod;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.DeleteOptions;
import kontiki.orchestrator.client.Events;
import kontiki.orchestrator.client.Owners;
import kontiki.orchestrator.client.Pods;
import kontiki.orchestrator.client.Resource;
import kontiki.orchestrator.client.Store;
import kontiki.orchestrator.controllers.Expectations;
import kontiki.orchestrator.controllers.SideBySide;
import kontiki.orchestrator.controllers.pod.PodWords.Act;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates, deletes, adopts and releases an owner's pods, updates its expectations, and records
 * events on the owner. Thread-safe.
 */
public final class PodControl {
  /** The size of the first batch of creations. The size doubles after each successful batch. */
  public static final int SLOW_START = 1;

  private static final Logger LOG = LoggerFactory.getLogger(PodControl.class);

  private final Resource<Pod> pods;
  private final Events events;
  private final Expectations expectations;
  private final List<String> finalizers;
  private final PodWords words;
  private final SideBySide sideBySide;
  private final Map<String, Set<String>> doubtful = new ConcurrentHashMap<>();

  public PodControl(
      Resource<Pod> pods, Events events, Expectations expectations, SideBySide sideBySide) {
    this(pods, events, expectations, sideBySide, List.of(), PodWords.plain());
  }

  /**
   * @param finalizers the finalizers to add to adopted pods and remove from released pods
   */
  public PodControl(
      Resource<Pod> pods,
      Events events,
      Expectations expectations,
      SideBySide sideBySide,
      List<String> finalizers,
      PodWords words) {
    this.pods = pods;
    this.events = events;
    this.expectations = expectations;
    this.sideBySide = sideBySide;
    this.finalizers = List.copyOf(finalizers);
    this.words = words;
  }

  /**
   * Returns whether the pod cache reflects all writes to the owner's pods. Named pods whose
   * creation got no response are looked up on the API server; until then they count as created.
   */
  public boolean isSettled(HasMetadata owner) {
    String key = Store.key(owner);
    Set<String> names = doubtful.getOrDefault(key, Set.of());
    for (String name : Set.copyOf(names)) {
      if (pods.inNamespace(owner.getMetadata().getNamespace()).find(name).isEmpty()) {
        expectations.created(key);
      }
      names.remove(name);
    }
    return expectations.met(key);
  }

  /**
   * Records a Warning event if {@link CreationLimit} prevents the owner from creating more pods.
   */
  public void warnIfLimited(HasMetadata owner, Object spec, List<Pod> owned) {
    if (!owned.isEmpty() && CreationLimit.allowed(spec, owned) == 0) {
      events.warning(
          owner,
          "TooManyPendingPods",
          "No more pods are created until some of the Pending pods start. Add nodes or request"
              + " fewer pods.");
    }
  }

  /** Drops the expectations of a deleted owner. */
  public void forget(String key) {
    doubtful.remove(key);
    expectations.forget(key);
  }

  /**
   * Creates pods in parallel batches of 1, 2, 4 and so on. Stops after the first batch with a
   * failure, so that an invalid template costs few requests.
   *
   * @return the failure, or empty if all pods were created
   */
  public Optional<ApiException> create(HasMetadata owner, List<Pod> wanted) {
    int done = 0;
    int batch = SLOW_START;
    while (done < wanted.size()) {
      int end = Math.min(wanted.size(), done + batch);
      Queue<ApiException> failures = new ConcurrentLinkedQueue<>();
      sideBySide.each(
          wanted.subList(done, end), pod -> create(owner, pod).ifPresent(failures::add));
      done = end;
      batch *= 2;
      if (!failures.isEmpty()) {
        for (int i = done; i < wanted.size(); i++) {
          expectations.created(Store.key(owner));
        }
        return Optional.of(failures.element());
      }
    }
    return Optional.empty();
  }

  private Optional<ApiException> create(HasMetadata owner, Pod pod) {
    try {
      make(owner, pod);
      return Optional.empty();
    } catch (ApiException e) {
      String key = Store.key(owner);
      if (e.isRetriable() && pod.getMetadata().getName() != null) {
        doubtful
            .computeIfAbsent(key, k -> ConcurrentHashMap.newKeySet())
            .add(pod.getMetadata().getName());
      } else {
        expectations.created(key);
      }
      return Optional.of(e);
    }
  }

  private void make(HasMetadata owner, Pod pod) {
    try {
      Pod made = pods.create(pod);
      String name = made.getMetadata().getName();
      events.normal(owner, "SuccessfulCreate", words.done(Act.CREATE, owner, name));
    } catch (ApiException e) {
      // AlreadyExists means that a pod of this name is not cached yet or is terminating.
      if (!e.isNamespaceTerminating() && !e.isAlreadyExists()) {
        String name = Objects.requireNonNullElse(pod.getMetadata().getName(), "");
        events.warning(
            owner,
            "FailedCreate",
            words.failed(Act.CREATE, owner, name, String.valueOf(e.getMessage())));
      }
      throw e;
    }
  }

  /** Deletes pods and returns the first failure. A pod that is already gone is not a failure. */
  public Optional<ApiException> delete(HasMetadata owner, List<Pod> unwanted) {
    Queue<ApiException> failures = new ConcurrentLinkedQueue<>();
    sideBySide.each(unwanted, pod -> delete(owner, pod).ifPresent(failures::add));
    return Optional.ofNullable(failures.peek());
  }

  private Optional<ApiException> delete(HasMetadata owner, Pod pod) {
    String key = Store.key(owner);
    String name = pod.getMetadata().getName();
    try {
      Resource<Pod> there = pods.inNamespace(pod.getMetadata().getNamespace());
      if (there.deleteIfPresent(name, DeleteOptions.ofUid(pod.getMetadata().getUid()))) {
        events.normal(owner, "SuccessfulDelete", words.done(Act.DELETE, owner, name));
      } else {
        expectations.deleted(key, Store.key(pod));
      }
      return Optional.empty();
    } catch (ApiException e) {
      expectations.deleted(key, Store.key(pod));
      events.warning(
          owner,
          "FailedDelete",
          words.failed(Act.DELETE, owner, name, String.valueOf(e.getMessage())));
      return Optional.of(e);
    }
  }

  /**
   * Adopts and releases pods. If there are any, first checks the owner on the API server, because
   * the cached owner may have been deleted.
   *
   * @return false if the owner is deleted or being deleted, in which case nothing was changed
   */
  public <T extends HasMetadata> boolean claim(Resource<T> owners, T owner, PodClaim claim) {
    if (claim.adopt().isEmpty() && claim.release().isEmpty()) {
      return true;
    }
    boolean there = isThere(owners, owner);
    if (there) {
      adopt(owner, claim.adopt());
      release(owner, claim.release());
    }
    return there;
  }

  /** Checks on the API server that the owner exists with the same UID and is not being deleted. */
  public static <T extends HasMetadata> boolean isThere(Resource<T> owners, T owner) {
    return owners
        .inNamespace(owner.getMetadata().getNamespace())
        .find(owner.getMetadata().getName())
        .filter(fresh -> fresh.getMetadata().getUid().equals(owner.getMetadata().getUid()))
        .filter(fresh -> fresh.getMetadata().getDeletionTimestamp() == null)
        .isPresent();
  }

  /** Sets the owner as the controller of matching orphans. */
  private void adopt(HasMetadata owner, List<Pod> orphans) {
    for (Pod pod : orphans) {
      List<OwnerReference> owners = new ArrayList<>(pod.getMetadata().getOwnerReferences());
      owners.add(Owners.controller(owner));
      Set<String> kept = new LinkedHashSet<>(finalizersOf(pod));
      kept.addAll(finalizers);
      patch(pod, owners, kept);
    }
  }

  /** Restores the identity labels of a pod. */
  public void label(HasMetadata owner, Pod pod, Map<String, String> labels) {
    String name = pod.getMetadata().getName();
    try {
      patch(pod, Map.of("labels", labels));
      events.normal(owner, "SuccessfulUpdate", words.done(Act.UPDATE, owner, name));
    } catch (ApiException e) {
      events.warning(
          owner,
          "FailedUpdate",
          words.failed(Act.UPDATE, owner, name, String.valueOf(e.getMessage())));
      throw e;
    }
  }

  /** Removes the owner reference from pods that no longer match. */
  private void release(HasMetadata owner, List<Pod> strays) {
    String uid = owner.getMetadata().getUid();
    for (Pod pod : strays) {
      List<OwnerReference> owners = new ArrayList<>(pod.getMetadata().getOwnerReferences());
      owners.removeIf(o -> uid.equals(o.getUid()));
      Set<String> kept = new LinkedHashSet<>(finalizersOf(pod));
      kept.removeAll(finalizers);
      patch(pod, owners, kept);
    }
  }

  /**
   * Removes this controller's finalizers from a pod. A pod that is already gone is not a failure. A
   * pod that was active and has changed is left alone, because it may have succeeded.
   *
   * @throws ApiException a conflict, if the pod was left alone
   */
  public void removeFinalizers(Pod pod) {
    try {
      patchWithoutFinalizers(pod);
    } catch (ApiException e) {
      if (!e.isConflict() || Pods.isActive(pod)) {
        throw e;
      }
      pods.inNamespace(pod.getMetadata().getNamespace())
          .find(pod.getMetadata().getName())
          .filter(live -> live.getMetadata().getUid().equals(pod.getMetadata().getUid()))
          .ifPresent(this::patchWithoutFinalizers);
    }
  }

  private void patchWithoutFinalizers(Pod pod) {
    Set<String> kept = new LinkedHashSet<>(finalizersOf(pod));
    if (kept.removeAll(finalizers)) {
      patch(pod, pod.getMetadata().getOwnerReferences(), kept);
    }
  }

  private static List<String> finalizersOf(Pod pod) {
    List<String> found = pod.getMetadata().getFinalizers();
    return found == null ? List.of() : found;
  }

  private void patch(Pod pod, List<OwnerReference> owners, Collection<String> kept) {
    patch(
        pod,
        finalizers.isEmpty()
            ? Map.of("ownerReferences", owners)
            : Map.of("ownerReferences", owners, "finalizers", kept));
  }

  private void patch(Pod pod, Map<String, Object> fields) {
    Map<String, Object> meta = new LinkedHashMap<>(fields);
    meta.put("uid", pod.getMetadata().getUid());
    meta.put("resourceVersion", pod.getMetadata().getResourceVersion());
    try {
      pods.inNamespace(pod.getMetadata().getNamespace())
          .mergePatch(pod.getMetadata().getName(), Map.of("metadata", meta));
    } catch (ApiException e) {
      if (!e.isNotFound()) {
        throw e;
      }
      LOG.debug("pod={} event=gone-before-patch", Store.key(pod));
    }
  }
}
