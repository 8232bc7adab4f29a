package kontiki.orchestrator.controllers.pod;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.LabelSelector;
import io.fabric8.kubernetes.api.model.Pod;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import kontiki.orchestrator.client.Owners;
import kontiki.orchestrator.client.Pods;
import kontiki.orchestrator.objects.LabelSelectors;
import org.jspecify.annotations.Nullable;

/** The pods that a controller owns, those to adopt and those to release. Pure. */
public record PodOwnership(List<Pod> owned, List<Pod> adopt, List<Pod> release) {
  public PodOwnership {
    owned = List.copyOf(owned);
    adopt = List.copyOf(adopt);
    release = List.copyOf(release);
  }

  /** Returns the pods that the owner has once it has adopted the orphans. */
  public List<Pod> claimed() {
    return Stream.concat(owned.stream(), adopt.stream()).toList();
  }

  /**
   * Classifies the pods in the owner's namespace. An owner being deleted adopts and releases none.
   */
  public static PodOwnership of(
      HasMetadata owner, @Nullable LabelSelector selector, List<Pod> candidates) {
    return of(owner, selector, candidates, _ -> true);
  }

  /** Classifies pods with a filter that selects those that may be adopted or released. */
  public static PodOwnership of(
      HasMetadata owner,
      @Nullable LabelSelector selector,
      List<Pod> candidates,
      Predicate<Pod> claimable) {
    List<Pod> owned = new ArrayList<>();
    List<Pod> adopt = new ArrayList<>();
    List<Pod> release = new ArrayList<>();
    boolean deleting = owner.isMarkedForDeletion();
    for (Pod pod : candidates) {
      boolean matches = LabelSelectors.matches(selector, pod);
      if (Owners.isControlledBy(pod, owner)) {
        if (matches) {
          owned.add(pod);
        } else if (!deleting && claimable.test(pod)) {
          release.add(pod);
        }
      } else if (matches
          && !deleting
          && Owners.controllerOf(pod).isEmpty()
          && !Pods.isTerminating(pod)
          && claimable.test(pod)) {
        adopt.add(pod);
      }
    }
    return new PodOwnership(owned, adopt, release);
  }
}
