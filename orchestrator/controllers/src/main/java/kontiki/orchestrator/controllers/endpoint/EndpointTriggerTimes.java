package kontiki.orchestrator.controllers.endpoint;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.discovery.v1.Endpoint;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSliceBuilder;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Annotates the slices that a plan writes with the time of the change that caused the write.
 * Proxies measure their network programming latency from it. Pure.
 */
final class EndpointTriggerTimes {
  static final String ANNOTATION = "endpoints.kubernetes.io/last-change-trigger-time";

  private EndpointTriggerTimes() {}

  /** Returns the plan with the annotation set, or removed if the time of the change is unknown. */
  static EndpointSlicePlan annotate(
      EndpointSlicePlan plan,
      Service service,
      List<EndpointSlice> existing,
      Function<String, Optional<Pod>> podsByName) {
    Map<String, Boolean> wasServing = new HashMap<>();
    existing.stream()
        .flatMap(slice -> slice.getEndpoints().stream())
        .forEach(endpoint -> wasServing.put(uid(endpoint), isServing(endpoint)));
    UnaryOperator<EndpointSlice> annotate =
        slice -> {
          Optional<String> time =
              existing.isEmpty()
                  ? Optional.ofNullable(service.getMetadata().getCreationTimestamp())
                  : slice.getEndpoints().stream()
                      .filter(endpoint ->
                          isServing(endpoint) != wasServing.getOrDefault(uid(endpoint), false))
                      .flatMap(
                          endpoint -> podsByName.apply(endpoint.getTargetRef().getName()).stream())
                      .flatMap(EndpointTriggerTimes::readyTransitionTime)
                      .min(Comparator.naturalOrder());
          var metadata =
              new EndpointSliceBuilder(slice).editMetadata().removeFromAnnotations(ANNOTATION);
          time.ifPresent(value -> metadata.addToAnnotations(ANNOTATION, value));
          return metadata.endMetadata().build();
        };
    return new EndpointSlicePlan(
        plan.create().stream().map(annotate).toList(),
        plan.update().stream().map(annotate).toList(),
        plan.delete());
  }

  /** The API server stores times in UTC and whole seconds, so they sort as text. */
  private static Stream<String> readyTransitionTime(Pod pod) {
    return Stream.ofNullable(pod.getStatus())
        .flatMap(status -> status.getConditions().stream())
        .filter(condition -> "Ready".equals(condition.getType()))
        .flatMap(condition -> Stream.ofNullable(condition.getLastTransitionTime()));
  }

  private static String uid(Endpoint endpoint) {
    return endpoint.getTargetRef() == null ? "" : endpoint.getTargetRef().getUid();
  }

  private static boolean isServing(Endpoint endpoint) {
    return endpoint.getConditions() != null
        && Boolean.TRUE.equals(endpoint.getConditions().getServing());
  }
}
