package kontiki.orchestrator.scheduler;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.Volume;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.InformerSet;
import kontiki.orchestrator.client.Store;
import kontiki.orchestrator.objects.volume.Claims;
import kontiki.orchestrator.scheduler.model.PodInfo;
import kontiki.orchestrator.scheduler.profile.SchedulerConfiguration;
import kontiki.orchestrator.scheduler.profile.SchedulerProfile;

/** Finds the nodes on which some pods could all run together, once their volumes are there. */
public final class MoveTargetFinder {
  private static final Duration SYNC_TIMEOUT = Duration.ofSeconds(60);

  private final SchedulerInformers view;
  private final SchedulingAlgorithm algorithm = new SchedulingAlgorithm();

  /**
   * What the default profile of the scheduler says.
   *
   * @param best the suitable node that it rates highest
   * @param rejections why it rejects the nodes that it has tried, by their names
   */
  public record Result(Optional<String> best, SortedMap<String, String> rejections) {}

  private MoveTargetFinder(SchedulerInformers view) {
    this.view = view;
  }

  /**
   * Judges the candidates against the current state of the cluster.
   *
   * @param pods at least one; they no longer count on the nodes that they are on
   * @param movingClaims the names of the PVCs that will be on the chosen node
   * @throws IOException if the informer caches do not sync in time
   */
  public static Result find(
      ApiClient client, List<Pod> pods, Set<String> movingClaims, Set<String> candidates)
      throws IOException, InterruptedException {
    InstantSource clock = InstantSource.system();
    try (InformerSet informers = new InformerSet(client, clock, new Random())) {
      var settings = SchedulerConfiguration.defaults(SchedulerProfile.DEFAULT_NAME);
      SchedulerInformers view = new SchedulerInformers(informers, clock, settings);
      informers.start();
      if (!informers.awaitSync(SYNC_TIMEOUT)) {
        throw new IOException("timed out waiting for caches to sync: " + informers.waiting());
      }
      pods.forEach(pod -> view.cache().removePod(Store.key(pod)));
      return new MoveTargetFinder(view)
          .choose(pods.stream().map(pod -> unbound(pod, movingClaims)).toList(), candidates);
    }
  }

  /** Returns the pod without its node, and without the volumes that tie it to that node. */
  private static PodInfo unbound(Pod pod, Set<String> movingClaims) {
    List<Volume> staying =
        Claims.volumes(pod)
            .filter(volume -> volume.getEphemeral() == null)
            .filter(volume -> Claims.name(pod, volume).filter(movingClaims::contains).isEmpty())
            .toList();
    return PodInfo.of(
        new PodBuilder(pod).editSpec().withNodeName(null).withVolumes(staying).endSpec().build());
  }

  private Result choose(List<PodInfo> pods, Set<String> candidates) {
    Set<String> bestFirst = new LinkedHashSet<>();
    algorithm
        .scoreFeasibleNodes(pods.getFirst(), view.snapshot())
        .forEach(score -> bestFirst.add(score.node()));
    bestFirst.retainAll(candidates);
    bestFirst.addAll(new TreeSet<>(candidates));
    SortedMap<String, String> rejections = new TreeMap<>();
    for (String node : bestFirst) {
      Optional<String> rejection = place(pods, node);
      if (rejection.isEmpty()) {
        return new Result(Optional.of(node), rejections);
      }
      rejections.put(node, rejection.get());
    }
    return new Result(Optional.empty(), rejections);
  }

  /** Tries each pod again after another has fitted, since it may have an affinity to that one. */
  private Optional<String> place(List<PodInfo> pods, String node) {
    List<PodInfo> waiting = new ArrayList<>(pods);
    Optional<String> rejection = Optional.empty();
    for (int before = -1; before != waiting.size(); ) {
      before = waiting.size();
      rejection = Optional.empty();
      for (PodInfo pod : List.copyOf(waiting)) {
        Optional<String> own = rejection(pod, node);
        if (own.isEmpty()) {
          view.cache().assume(pod, node);
          waiting.remove(pod);
        } else {
          rejection = own;
        }
      }
    }
    pods.forEach(view.cache()::forget);
    return rejection;
  }

  private Optional<String> rejection(PodInfo pod, String node) {
    return algorithm.rejections(pod, view.snapshot()).stream()
        .filter(group -> group.nodes().contains(node))
        .findFirst()
        .map(group ->
            group.reasons().stream()
                .map(SchedulingExplanation.Reason::text)
                .collect(Collectors.joining(", ")));
  }
}
