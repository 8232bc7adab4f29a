package kontiki.node.kubelet.pod;

import io.fabric8.kubernetes.api.model.ContainerState;
import io.fabric8.kubernetes.api.model.PodStatus;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds the containers that were OOM-killed between two statuses of a pod. Pure. */
final class OomKills {
  static final String REASON = "OOMKilled";

  private record Kill(String container, @Nullable String id) {}

  private OomKills() {}

  /** Returns the names of the containers. */
  static List<String> between(@Nullable PodStatus before, PodStatus after) {
    return kills(after)
        .filter(kill -> before == null || kills(before).noneMatch(kill::equals))
        .map(Kill::container)
        .toList();
  }

  /** Only the newest exit matters: when a waiting container stops, an older one shows again. */
  private static Stream<Kill> kills(PodStatus pod) {
    return Stream.of(pod.getInitContainerStatuses(), pod.getContainerStatuses())
        .flatMap(List::stream)
        .flatMap(status ->
            Stream.of(status.getState(), status.getLastState())
                .filter(Objects::nonNull)
                .map(ContainerState::getTerminated)
                .filter(Objects::nonNull)
                .limit(1)
                .filter(exit -> REASON.equals(exit.getReason()))
                .map(exit -> new Kill(status.getName(), exit.getContainerID())));
  }
}
