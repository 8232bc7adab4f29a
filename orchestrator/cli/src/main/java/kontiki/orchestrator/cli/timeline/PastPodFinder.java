package kontiki.orchestrator.cli.timeline;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.value.Timestamps;
import kontiki.orchestrator.cli.client.CtlApiConnection;
import kontiki.orchestrator.cli.client.PagedList;
import kontiki.orchestrator.cli.client.ResourceDiscovery;
import kontiki.orchestrator.cli.history.PastObjectVersionReader;
import kontiki.orchestrator.cli.timeline.VersionRangeReader.KnownObject;
import kontiki.orchestrator.client.ApiRequest;

/**
 * Finds the pods that a workload had in a range of time. An event names a revision at which its pod
 * existed. Lists at a few revisions add the pods without events.
 */
record PastPodFinder(
    CtlApiConnection api,
    WorkloadName workload,
    TimelineRange range,
    VersionRangeReader versions,
    TimelineGaps gaps) {
  private static final int MAX_PODS = 40;
  private static final int MAX_PAST_LISTS = 4;
  private static final int MAX_LISTED_PODS = 5000;

  private record Candidate(KnownObject pod, boolean hadProblem) {
    /** A late event can name the revision of the deletion, so the earliest revision is kept. */
    Candidate merge(Candidate other) {
      boolean earlier =
          pod.revision() == 0
              || (other.pod.revision() > 0 && other.pod.revision() < pod.revision());
      return new Candidate(earlier ? other.pod : pod, hadProblem || other.hadProblem);
    }
  }

  /**
   * Returns the pods that are not among the workload's own versions. One that was found by the name
   * in an event may have another owner.
   */
  List<ObjectVersions> find(List<ObjectVersions> own, List<JsonObject> events)
      throws InterruptedException {
    List<Candidate> candidates = new ArrayList<>(fromEvents(events));
    if (!workload.isPod() && !own.isEmpty()) {
      String selector = workload.podSelector(own.getFirst().last());
      candidates.addAll(gaps.readEach(revisionsToList(own), revision -> list(selector, revision)));
    }
    Map<String, Candidate> byUid = new HashMap<>();
    candidates.forEach(one -> byUid.merge(one.pod().uid(), one, Candidate::merge));
    own.forEach(one -> byUid.remove(one.uid()));
    if (byUid.size() > MAX_PODS) {
      gaps.add(
          "only %d of %d pods were read, those with failures first: choose a shorter range or one pod"
              .formatted(MAX_PODS, byUid.size()));
    }
    return gaps.readEach(
        byUid.values().stream()
            .sorted(
                Comparator.comparing(Candidate::hadProblem)
                    .thenComparingLong(one -> one.pod().revision())
                    .reversed())
            .limit(MAX_PODS)
            .map(Candidate::pod)
            .toList(),
        this::read);
  }

  private List<ObjectVersions> read(KnownObject pod) {
    Optional<ObjectVersions> found = versions.read(ResourceDiscovery.PODS, pod, gaps);
    if (found.isEmpty()) {
      gaps.add(
          "the exits of some deleted pods are unknown, because the datastore no longer has these"
              + " pods");
    }
    return found.stream().toList();
  }

  private List<Candidate> fromEvents(List<JsonObject> events) {
    return events.stream()
        .filter(event ->
            "Pod".equals(event.at("involvedObject", "kind"))
                && TimelineEventReader.overlaps(event, range))
        .map(event ->
            new Candidate(
                KnownObject.of(event.objectOrEmpty("involvedObject")),
                "Warning".equals(event.get("type"))))
        .filter(
            one -> !one.pod().uid().isEmpty() && one.pod().revision() <= versions.currentRevision())
        .toList();
  }

  /** A workload's status changes with its pods, so its own revisions are good samples. */
  private List<Long> revisionsToList(List<ObjectVersions> own) {
    List<Long> all =
        own.stream()
            .flatMap(one -> one.versions().stream())
            .map(one -> Math.max(versions.oldestRevision(), PastObjectVersionReader.revision(one)))
            .sorted()
            .toList();
    return Stream.concat(
            Stream.of(versions.currentRevision()),
            IntStream.range(0, MAX_PAST_LISTS)
                .mapToObj(i -> all.get(i * all.size() / MAX_PAST_LISTS)))
        .distinct()
        .toList();
  }

  private List<Candidate> list(String selector, long revision) {
    List<Candidate> found = new ArrayList<>();
    PagedList.readAt(
        api,
        ResourceDiscovery.PODS.path(workload.namespace())
            + "?labelSelector="
            + ApiRequest.escape(selector),
        revision,
        pod -> {
          Instant created = Timestamps.parse(pod.stringOrEmpty("metadata", "creationTimestamp"));
          if (workload.hasPod(pod) && created != null && !created.isAfter(range.until())) {
            found.add(
                new Candidate(
                    KnownObject.of(pod.objectOrEmpty("metadata")),
                    PodStatusEntries.of(List.of(pod)).stream()
                        .anyMatch(one -> one.warning() && !one.time().isBefore(range.since()))));
          }
          return found.size() < MAX_LISTED_PODS;
        });
    return found;
  }
}
