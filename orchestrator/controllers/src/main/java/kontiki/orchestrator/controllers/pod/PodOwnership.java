package kontiki.orchestrator.controllers.pod;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.LabelSelector;
import io.fabric8.kubernetes.api.model.Pod;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import kontiki.orchestrator.client.LabelSelectors;
import kontiki.orchestrator.client.Owners;
import kontiki.orchestrator.client.Pods;
import org.jspecify.annotations.Nullable;

/** The pods that a controller owns, those to adopt and those to release. Pure. */
public record PodOwnership(List<Pod> owned, List<Pod> adopt, List<Pod> release) {
  public PodOwnership {
    owned = List.copyOf(owned);
    adopt = List.copyOf(adopt);
    release = List.copyOf(release);
  }

  /** Classifies the pods in the owner's namespace. An owner being deleted adopts nothing. */
  public static PodOwnership of(
      HasMetadata owner, @Nullable LabelSelector selector, List<Pod> candidates) {
    return of(owner, selector, candidates, Pods::isActive);
  }

  /** Classifies pods with a filter that selects the orphans that may be adopted. */
  public static PodOwnership of(
      HasMetadata owner,
      @Nullable LabelSelector selector,
      List<Pod> candidates,
      Predicate<Pod> adoptable) {
    List<Pod> owned = new ArrayList<>();
    List<Pod> adopt = new ArrayList<>();
    List<Pod> release = new ArrayList<>();
    boolean deleting = owner.isMarkedForDeletion();
    for (Pod pod : candidates) {
      boolean matches = LabelSelectors.matches(selector, pod);
      if (Owners.isControlledBy(pod, owner)) {
        if (matches || deleting) {
          owned.add(pod);
        } else {
          release.add(pod);
        }
      } else if (matches
          && !deleting
          && Owners.controllerOf(pod).isEmpty()
          && adoptable.test(pod)) {
        adopt.add(pod);
      }
    }
    return new PodOwnership(owned, adopt, release);
  }
}
