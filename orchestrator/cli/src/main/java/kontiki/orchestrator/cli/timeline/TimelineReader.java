package kontiki.orchestrator.cli.timeline;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import kontiki.orchestrator.api.apply.LastAppliedAnnotation;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.cli.client.CtlApiConnection;
import kontiki.orchestrator.cli.client.ReferencedObject;
import kontiki.orchestrator.cli.client.ResourceDiscovery;
import kontiki.orchestrator.cli.client.ResourceDiscovery.Resource;
import kontiki.orchestrator.cli.history.ObjectDiff;
import kontiki.orchestrator.cli.history.ObjectWrite;
import kontiki.orchestrator.cli.history.RevisionTimes;
import kontiki.orchestrator.cli.timeline.ObjectVersions.Step;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.ApiRequest;

/**
 * Joins the changes, events, restarts, usage and logs of a pod or workload, with the caller's
 * rights. A source that cannot be read fails alone, and the report says so. Used once, by one
 * thread.
 */
public final class TimelineReader {
  private static final int MAX_ENTRIES = 500;
  private static final int MAX_REFERENCES = 20;
  private static final int MAX_LEASE_READS = 50;
  private static final Map<String, Resource> CONFIGURATION =
      Map.of("ConfigMap", ResourceDiscovery.CONFIG_MAPS, "Secret", ResourceDiscovery.SECRETS);

  /**
   * Most times have only seconds. Within one, a cause usually precedes its effects in this order.
   */
  private static final Comparator<TimelineEntry> OLDEST_FIRST =
      Comparator.comparingLong((TimelineEntry one) -> one.time().getEpochSecond())
          .thenComparing(
              one -> !(one.detail() instanceof TimelineEntry.Write) || one.kind().equals("Pod"))
          .thenComparing(one -> one.kind().equals("Pod"));

  private final CtlApiConnection api;
  private final WorkloadName workload;
  private final TimelineRange range;
  private final VersionRangeReader versions;
  private final RevisionTimes times;
  private final Map<Long, Instant> leaseRenewals = new HashMap<>();
  private final TimelineGaps changeGaps = new TimelineGaps();
  private final TimelineGaps restartGaps = new TimelineGaps();
  private final TimelineGaps usageGaps = new TimelineGaps();

  /** Throws ApiException if the user may not list the workload's resource. */
  public TimelineReader(
      CtlApiConnection api, WorkloadName workload, TimelineRange range, Instant now) {
    this.api = api;
    this.workload = workload;
    this.range = range;
    this.versions = new VersionRangeReader(api, workload, range);
    this.times = new RevisionTimes(versions.currentRevision(), now);
  }

  /**
   * @param system whether to include the writes of the cluster's own components
   * @throws ApiException NotFound if no source knows the object
   */
  public TimelineReport read(boolean system) throws InterruptedException {
    TimelineEventReader.Events events = TimelineEventReader.read(api, workload);
    List<ObjectVersions> own = readWorkload(events.items());
    Map<Boolean, List<ObjectVersions>> found =
        new PastPodFinder(api, workload, range, versions, restartGaps)
            .find(own, events.items()).stream()
                .collect(
                    Collectors.partitioningBy(
                        pod -> pod.versions().stream().anyMatch(workload::hasPod)));
    Set<String> foreignUids =
        found.getOrDefault(false, List.of()).stream()
            .map(ObjectVersions::uid)
            .collect(Collectors.toSet());
    List<ObjectVersions> objects = new ArrayList<>(own);
    objects.addAll(found.getOrDefault(true, List.of()));
    objects.addAll(readConfiguration(objects));

    List<TimelineEntry> entries = new ArrayList<>(writes(objects));
    events.items().stream()
        .filter(event ->
            TimelineEventReader.overlaps(event, range)
                && !foreignUids.contains(event.stringOrEmpty("involvedObject", "uid")))
        .forEach(event -> entries.add(TimelineEventReader.entry(event, range)));
    objects.stream()
        .filter(one -> "Pod".equals(one.last().get("kind")))
        .forEach(pod -> entries.addAll(PodStatusEntries.of(pod.versions())));
    entries.removeIf(one -> !range.includes(one.time()));
    removeDuplicateOomEvents(entries);
    List<TimelineEntry> visible =
        entries.stream()
            .filter(one ->
                system
                    || !(one.detail() instanceof TimelineEntry.Write change
                        && change.write().system()))
            .sorted(OLDEST_FIRST)
            .toList();

    TimelineLogReader logs = new TimelineLogReader(api, workload);
    List<TimelineLogLine> lines = logs.lastLines(range);
    List<TimelineEntry> shown = logs.addToExits(limit(visible));
    List<UsagePoint> usage =
        own.isEmpty() ? List.of() : usageGaps.read(() -> usage(own.getFirst().last(), objects));
    List<SourceCoverage> sources = sources(events.coverage(), logs.coverage(lines), usage);
    if (own.isEmpty()
        && sources.getFirst().gaps().isEmpty()
        && sources.stream().skip(2).allMatch(one -> one.since() == null)) {
      throw new ApiException(
          404,
          "NotFound",
          "%s/%s not found in the namespace %s, now or in any retained revision"
              .formatted(workload.resource().qualified(), workload.name(), workload.namespace()));
    }
    return new TimelineReport(
        range,
        shown,
        visible.size() - shown.size(),
        entries.size() - visible.size(),
        usage.stream().filter(one -> range.includes(one.time())).toList(),
        lines,
        sources);
  }

  /** The kubelet's event says less than the exit, but is kept longer. */
  private static void removeDuplicateOomEvents(List<TimelineEntry> entries) {
    Map<String, Long> exits =
        entries.stream()
            .filter(one ->
                one.detail() instanceof TimelineEntry.Exit && one.reason().equals("OOMKilled"))
            .collect(Collectors.groupingBy(TimelineEntry::name, Collectors.counting()));
    entries.removeIf(one ->
        one.detail() instanceof TimelineEntry.Event
            && one.reason().equals("OOMKilled")
            && one.count() <= exits.getOrDefault(one.name(), 0L));
  }

  /** Keeps the newest entries. Changes and warnings take precedence over the others. */
  private static List<TimelineEntry> limit(List<TimelineEntry> entries) {
    return IntStream.range(0, entries.size())
        .boxed()
        .sorted(
            Comparator.comparing(i ->
                entries.get(i).warning() || entries.get(i).detail() instanceof TimelineEntry.Write))
        .skip(Math.max(0, entries.size() - MAX_ENTRIES))
        .sorted()
        .map(entries::get)
        .toList();
  }

  private String describeStart(long oldest) {
    if (versions.startsAtNamespaceCreation()) {
      return "They start when the namespace was created.";
    }
    if (oldest == 1) {
      return "The datastore has not been compacted yet.";
    }
    return leaseRenewals.containsKey(oldest)
        ? "The datastore has compacted what is older."
        : "It may reach further: the time of the last compaction is unknown.";
  }

  private List<SourceCoverage> sources(
      SourceCoverage events, SourceCoverage logs, List<UsagePoint> usage) {
    long oldest = versions.oldestRevision();
    Instant retained =
        leaseRenewals.containsKey(oldest) ? estimate(oldest) : times.notAfter(oldest);
    return List.of(
        changeGaps.coverage("changes", retained, describeStart(oldest)),
        restartGaps.coverage(
            "restarts",
            retained,
            "They come from the same revisions, and from each container's last state."),
        events,
        logs,
        usageGaps.coverage(
            "usage",
            usage.isEmpty() ? null : usage.getFirst().time(),
            "Kontiki's nodes keep an hour of usage, sampled every 30 seconds."));
  }

  /** If a search by name misses a deleted workload, its last event names a revision that has it. */
  private List<ObjectVersions> readWorkload(List<JsonObject> events) throws InterruptedException {
    List<ObjectVersions> byName =
        changeGaps.read(() -> versions.read(workload.resource(), workload.name(), changeGaps));
    return !byName.isEmpty()
        ? byName
        : changeGaps.read(() ->
            events.reversed().stream()
                .map(event -> event.objectOrEmpty("involvedObject"))
                .filter(object -> workload.resource().kind().equals(object.get("kind")))
                .limit(1)
                .flatMap(object ->
                    versions
                        .read(
                            workload.resource(),
                            VersionRangeReader.KnownObject.of(object),
                            changeGaps)
                        .stream())
                .toList());
  }

  private List<ObjectVersions> readConfiguration(List<ObjectVersions> users)
      throws InterruptedException {
    List<Map.Entry<Resource, String>> used =
        users.stream()
            .flatMap(one -> one.versions().reversed().stream())
            .flatMap(one -> ReferencedObject.ofPod(one).stream())
            .flatMap(one ->
                Stream.ofNullable(CONFIGURATION.get(one.kind()))
                    .map(resource -> Map.entry(resource, one.name())))
            .distinct()
            .toList();
    if (used.size() > MAX_REFERENCES) {
      changeGaps.add(
          "only %d of %d ConfigMaps and Secrets were read".formatted(MAX_REFERENCES, used.size()));
    }
    return changeGaps.readEach(
        used.stream().limit(MAX_REFERENCES).toList(),
        one -> versions.read(one.getKey(), one.getValue(), changeGaps));
  }

  private List<TimelineEntry> writes(List<ObjectVersions> objects) throws InterruptedException {
    List<Step> steps =
        objects.stream()
            .flatMap(one -> one.steps().stream())
            .sorted(Comparator.comparingLong(Step::revision))
            .toList();
    List<Long> undated = new ArrayList<>(List.of(versions.oldestRevision()));
    for (Step step : steps.reversed()) {
      Instant time = step.write().time();
      // The time of a deletion is that of its request, not of its revision.
      if (time != null && step.after() != null) {
        times.add(step.revision(), time);
      } else if (time == null && !step.write().system() && undated.size() < MAX_LEASE_READS) {
        undated.add(step.revision());
      }
    }
    changeGaps
        .readEach(
            undated,
            revision ->
                RevisionTimes.lastLeaseRenewal(api, revision)
                    .map(time -> Map.entry(revision, time))
                    .stream()
                    .toList())
        .forEach(one -> leaseRenewals.put(one.getKey(), one.getValue()));
    return steps.stream().flatMap(step -> entry(step).stream()).toList();
  }

  private Instant estimate(long revision) {
    Instant renewal = leaseRenewals.get(revision);
    return renewal == null ? times.estimate(revision) : times.estimate(revision, renewal);
  }

  private Optional<TimelineEntry> entry(Step step) {
    ObjectWrite write = step.write();
    JsonObject before = step.before();
    JsonObject after = step.after();
    List<ObjectDiff.Change> fields = List.of();
    String reason = before == null ? "Created" : "Deleted";
    if (before != null && after != null) {
      if (ObjectWrite.deletionTime(before) == null && ObjectWrite.deletionTime(after) != null) {
        reason = "Terminating";
      } else {
        reason = "Changed";
        fields = ObjectDiff.between(content(before), content(after));
        if (fields.isEmpty()) {
          return Optional.empty();
        }
      }
    }
    JsonObject metadata = step.object().objectOrEmpty("metadata");
    String kind = step.object().string("kind", "");
    boolean podState =
        kind.equals("Pod")
            && fields.isEmpty()
            && (metadata.has("ownerReferences") || reason.equals("Terminating"));
    Instant time = after == null ? null : write.time();
    return Optional.of(
        new TimelineEntry(
            time == null ? estimate(step.revision()) : time,
            time == null,
            kind,
            metadata.string("name", ""),
            false,
            reason,
            podState || write.manager().isEmpty() ? "" : "by " + write.manager(),
            podState
                ? new TimelineEntry.PodState()
                : new TimelineEntry.Write(step.revision(), write, fields, write.canUndo(after))));
  }

  /** Leaves out the status, and the annotations that only repeat a change. */
  private static JsonObject content(JsonObject object) {
    JsonObject copy = object.deepCopy();
    copy.remove("status");
    List.of(
            LastAppliedAnnotation.KEY,
            "deployment.kubernetes.io/revision",
            "deprecated.daemonset.template.generation")
        .forEach(copy.ensureObject("metadata").ensureObject("annotations")::remove);
    return copy;
  }

  private List<UsagePoint> usage(JsonObject object, List<ObjectVersions> objects) {
    List<JsonObject> running =
        usageItems(
            workload.isPod()
                ? "/" + ApiRequest.escape(workload.name()) + "?history=true"
                : "?history=true&labelSelector=" + ApiRequest.escape(workload.podSelector(object)));
    String known =
        objects.stream()
            .filter(one -> one.last().at("spec", "nodeName") != null)
            .map(one -> one.last().at("spec", "nodeName") + "/" + one.uid())
            .collect(Collectors.joining(","));
    List<JsonObject> named =
        known.isEmpty() ? List.of() : usageItems("?history=true&pods=" + ApiRequest.escape(known));
    // Both responses have the running pods.
    Set<String> names =
        named.stream()
            .map(one -> one.stringOrEmpty("metadata", "name"))
            .collect(Collectors.toSet());
    return UsagePoint.sum(
        Stream.concat(
                named.stream(),
                running.stream()
                    .filter(one -> !names.contains(one.stringOrEmpty("metadata", "name"))))
            .toList());
  }

  /** metrics-server ignores the parameter {@code history}, and its single value is left out. */
  private List<JsonObject> usageItems(String request) {
    JsonObject response =
        api.find(
                "/apis/metrics.k8s.io/v1beta1/namespaces/%s/pods%s"
                    .formatted(ApiRequest.escape(workload.namespace()), request))
            .filter(one -> "UsageHistory".equals(one.get("kind")))
            .orElseGet(JsonObject::new);
    response
        .strings("failedNodes")
        .forEach(node -> usageGaps.add("node " + node + " did not respond"));
    return response.objects("items").stream()
        .filter(one -> workload.matchesName("Pod", one.stringOrEmpty("metadata", "name")))
        .toList();
  }
}
