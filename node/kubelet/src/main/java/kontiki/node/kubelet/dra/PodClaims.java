package kontiki.node.kubelet.dra;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodExtendedResourceClaimStatus;
import io.fabric8.kubernetes.api.model.PodResourceClaim;
import io.fabric8.kubernetes.api.model.PodStatus;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import kontiki.node.kubelet.plan.PodSpecDefaults;

/** Resolves which ResourceClaims a pod and its containers use. Pure. */
public final class PodClaims {
  /**
   * A container's use of a ResourceClaim.
   *
   * @param request empty for all requests
   * @param statusName its name in {@code allocatedResourcesStatus}; empty for an extended resource
   */
  record Use(String claim, String request, String statusName) {}

  private PodClaims() {}

  public static boolean hasAny(Pod pod) {
    return !pod.getSpec().getResourceClaims().isEmpty() || extended(pod).isPresent();
  }

  /** Returns whether the scheduler satisfied this extended resource with a ResourceClaim. */
  public static boolean provides(Pod pod, String resource) {
    return extended(pod).stream()
        .flatMap(status -> status.getRequestMappings().stream())
        .anyMatch(mapping -> resource.equals(mapping.getResourceName()));
  }

  /** Returns the names of the pod's ResourceClaims, each with whether the pod must own it. */
  static Map<String, Boolean> names(Pod pod) throws IOException {
    Map<String, Boolean> names = new TreeMap<>();
    for (PodResourceClaim entry : pod.getSpec().getResourceClaims()) {
      name(pod, entry)
          .ifPresent(
              name -> names.merge(name, entry.getResourceClaimName() == null, Boolean::logicalOr));
    }
    extended(pod).ifPresent(status -> names.putIfAbsent(status.getResourceClaimName(), false));
    return names;
  }

  static List<Use> uses(Pod pod, Container container) throws IOException {
    List<Use> uses = new ArrayList<>();
    for (var used : PodSpecDefaults.resources(container).getClaims()) {
      String request = Objects.requireNonNullElse(used.getRequest(), "");
      String statusName = "claim:" + used.getName() + (request.isEmpty() ? "" : "/" + request);
      for (PodResourceClaim entry : pod.getSpec().getResourceClaims()) {
        if (entry.getName().equals(used.getName())) {
          name(pod, entry).ifPresent(name -> uses.add(new Use(name, request, statusName)));
        }
      }
    }
    extended(pod)
        .ifPresent(status ->
            status.getRequestMappings().stream()
                .filter(mapping -> container.getName().equals(mapping.getContainerName()))
                .forEach(mapping ->
                    uses.add(
                        new Use(status.getResourceClaimName(), mapping.getRequestName(), ""))));
    return uses;
  }

  /** Returns empty if the controller decided that a template needs no ResourceClaim. */
  private static Optional<String> name(Pod pod, PodResourceClaim entry) throws IOException {
    if (entry.getResourceClaimName() != null) {
      return Optional.of(entry.getResourceClaimName());
    }
    for (var status :
        Objects.requireNonNullElseGet(pod.getStatus(), PodStatus::new).getResourceClaimStatuses()) {
      if (entry.getName().equals(status.getName())) {
        return Optional.ofNullable(status.getResourceClaimName());
      }
    }
    throw new IOException("the ResourceClaim for \"" + entry.getName() + "\" is not created yet");
  }

  private static Optional<PodExtendedResourceClaimStatus> extended(Pod pod) {
    return Optional.ofNullable(pod.getStatus()).map(PodStatus::getExtendedResourceClaimStatus);
  }
}
