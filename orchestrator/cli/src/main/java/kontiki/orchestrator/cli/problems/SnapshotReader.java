package kontiki.orchestrator.cli.problems;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import kontiki.orchestrator.api.backup.BackupCoverage;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.cli.client.CtlApiConnection;
import kontiki.orchestrator.cli.client.PagedList;
import kontiki.orchestrator.cli.client.ResourceDiscovery;
import kontiki.orchestrator.cli.problems.checks.BackupChecks;
import kontiki.orchestrator.cli.problems.checks.ClusterSnapshot;
import kontiki.orchestrator.cli.problems.checks.DiskChecks;
import kontiki.orchestrator.cli.problems.checks.Needs;
import kontiki.orchestrator.cli.problems.checks.ObjectName;
import kontiki.orchestrator.cli.problems.checks.ObjectTrimmer;
import kontiki.orchestrator.cli.problems.checks.UnreadableObjectProblem;
import kontiki.orchestrator.cli.volume.VolumeUsageList;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.objects.settings.SettingChecker;

/** Reads what the checks need, and records what it could not read. Used once, by one thread. */
public final class SnapshotReader {
  private static final int MAX_OBJECTS_PER_KIND = 200_000;
  private static final int MAX_NODES_FOR_VOLUME_STATS = 100;
  private static final int MAX_STATUS_BYTES = 1 << 20;
  private static final Duration LIST_TIMEOUT = Duration.ofMinutes(2);
  private static final Duration KUBELET_TIMEOUT = Duration.ofSeconds(15);
  private static final int MAX_CUSTOM_KINDS = 200;
  private static final int MAX_OBJECTS_PER_CUSTOM_KIND = 5_000;
  private static final int MAX_UNSERVED_CRDS = 20;
  private static final Duration CUSTOM_TIMEOUT = Duration.ofSeconds(10);
  private static final int MAX_OTHER_NAMESPACES = 8;
  private static final int MAX_SEARCHES = 16;
  static final String POD_FACTS = "the sockets, lookups and configuration of pods";
  private static final String VOLUME_USAGE = "volume usage";
  private static final String CUSTOM_RESOURCES = "custom resources";

  /**
   * Something that could not be checked.
   *
   * @param forbidden whether the user lacks permission, which is not a failure
   */
  public record Skipped(String subject, boolean forbidden, String reason) {
    /** Clusters differ too much in their custom resources and facts to decide the exit code. */
    boolean isFailure() {
      return !forbidden && !subject.equals(CUSTOM_RESOURCES) && !subject.equals(POD_FACTS);
    }
  }

  private final CtlApiConnection session;
  private final String namespace;
  private final List<JsonObject> objects = new ArrayList<>();
  private final List<Skipped> skipped = new ArrayList<>();
  private final Set<String> completeKinds = new HashSet<>();
  private final Set<String> otherNamespaces = new HashSet<>();
  private final Set<Needs.Search> searches = new HashSet<>();

  /** An empty namespace means all namespaces. */
  SnapshotReader(CtlApiConnection session, String namespace) {
    this.session = session;
    this.namespace = namespace;
  }

  List<Skipped> skipped() {
    return List.copyOf(skipped);
  }

  /** Throws ApiException if the pods cannot be listed, or the namespace does not exist. */
  ClusterSnapshot read(boolean withCluster, InstantSource clock) throws InterruptedException {
    List<SnapshotSource> sources = new ArrayList<>();
    SnapshotSource.NAMESPACED.forEach(source -> sources.add(source.in(namespace)));
    sources.addAll(SnapshotSource.CONTEXT);
    if (withCluster) {
      sources.addAll(SnapshotSource.CLUSTER);
      if (!namespace.isEmpty() && !namespace.equals("default")) {
        sources.add(SnapshotSource.NODE_EVENTS);
      }
    }
    if (withCluster || namespace.equals(SettingChecker.NAMESPACE)) {
      sources.addAll(SnapshotSource.settings());
    }
    // A time from before the lists cannot make a lease look expired while a slow list is read.
    Instant now = clock.instant();
    readAll(
        sources, LIST_TIMEOUT, source -> withCluster || !SnapshotSource.CONTEXT.contains(source));
    if (!namespace.isEmpty()) {
      readNamespace();
    }
    readCustomResources(withCluster);
    readUnreadableObjects();
    readDiskUsage(withCluster);
    if (!withCluster
        && ofKind("PersistentVolumeClaim")
            .anyMatch(pvc -> "Pending".equals(pvc.stringAt("status", "phase")))) {
      readAll(List.of(SnapshotSource.VOLUMES), LIST_TIMEOUT, _ -> false);
    }
    if (!withCluster
        && !namespace.equals("kube-system")
        && ofKind("PersistentVolumeClaim").anyMatch(BackupCoverage::needsCopy)) {
      readAll(List.of(SnapshotSource.BACKUP_STATUS), LIST_TIMEOUT, _ -> false);
    }
    if (ofKind("Event").findAny().isPresent()) {
      // These only explain failures, so a cluster without warnings does not need them.
      readAll(List.of(SnapshotSource.LIMIT_RANGES.in(namespace)), LIST_TIMEOUT, _ -> false);
    }
    if (completeKinds.contains("Secret") && objects.stream().anyMatch(SnapshotReader::servesTls)) {
      readAll(List.of(SnapshotSource.TLS_SECRETS.in(namespace)), LIST_TIMEOUT, _ -> true);
    }
    return new ClusterSnapshot(now, objects, volumeStats(), completeKinds, namespace);
  }

  /**
   * Reads what the checks have missed in other namespaces, as far as the user may. Returns empty if
   * that adds nothing.
   */
  Optional<ClusterSnapshot> readMore(
      ClusterSnapshot before, List<String> namespaces, List<Needs.Search> wanted)
      throws InterruptedException {
    List<SnapshotSource> sources = new ArrayList<>();
    List<String> prefixes = new ArrayList<>();
    for (Needs.Search search : wanted) {
      if (searches.size() < MAX_SEARCHES && searches.add(search)) {
        SnapshotSource.NAMESPACED.stream()
            .filter(source -> source.kind().equals(search.kind()))
            .forEach(source -> {
              sources.add(source.where(search.fieldSelector()));
              prefixes.add("");
            });
      }
    }
    for (String other : namespaces) {
      if (otherNamespaces.size() < MAX_OTHER_NAMESPACES && otherNamespaces.add(other)) {
        SnapshotSource.NAMESPACED.forEach(source -> {
          sources.add(source.in(other));
          prefixes.add(other + "/");
        });
      }
    }
    int size = objects.size() + completeKinds.size();
    var results = BoundedRequests.run(sources, this::list, LIST_TIMEOUT);
    for (int i = 0; i < sources.size(); i++) {
      List<JsonObject> items = results.get(i).value();
      if (items != null) {
        // A search must not replace what was read in full.
        items.stream()
            .filter(one -> !namespace.equals(one.stringAt("metadata", "namespace")))
            .forEach(prefixes.get(i).isEmpty() ? objects::addFirst : objects::add);
      }
      if (items != null && !prefixes.get(i).isEmpty()) {
        completeKinds.add(prefixes.get(i) + sources.get(i).kind());
      }
    }
    return size == objects.size() + completeKinds.size()
        ? Optional.empty()
        : Optional.of(
            new ClusterSnapshot(
                before.now(), objects, before.volumeStats(), completeKinds, namespace));
  }

  private static boolean servesTls(JsonObject object) {
    JsonObject spec = object.objectOrEmpty("spec");
    return spec.has("tls") || spec.objects("listeners").stream().anyMatch(one -> one.has("tls"));
  }

  private Stream<JsonObject> ofKind(String kind) {
    return objects.stream().filter(one -> kind.equals(one.string("kind")));
  }

  private void readAll(
      List<SnapshotSource> sources, Duration timeout, Predicate<SnapshotSource> reportsFailure)
      throws InterruptedException {
    var results = BoundedRequests.run(sources, this::list, timeout);
    for (int i = 0; i < sources.size(); i++) {
      SnapshotSource source = sources.get(i);
      List<JsonObject> items = results.get(i).value();
      ApiException failure = results.get(i).failure();
      if (items != null) {
        objects.addAll(items);
        if (source.fieldSelector().isEmpty()) {
          completeKinds.add(source.kind());
        } else if (source.equals(SnapshotSource.BACKUP_STATUS)) {
          completeKinds.add(BackupChecks.STATUS_IS_READ);
        }
      } else if (failure != null && source.kind().equals("Pod")) {
        throw failure;
      } else if (failure != null && !failure.isNotFound() && reportsFailure.test(source)) {
        recordConversionError(source, String.valueOf(failure.getMessage()));
        String prefix = source.isCustom() ? source.kind() + ": " : "";
        if (!failure.isForbidden()
            || skipped.stream()
                .noneMatch(one -> one.forbidden() && one.subject().equals(source.subject()))) {
          skipped.add(
              new Skipped(source.subject(), failure.isForbidden(), prefix + failure.getMessage()));
        }
      }
    }
  }

  /** A CRD's status does not show that its conversion webhook fails. */
  private void recordConversionError(SnapshotSource source, String message) {
    if (source.isCustom() && message.contains("conversion webhook for ")) {
      String name = source.plural() + "." + source.root().split("/", -1)[2];
      ofKind(SnapshotSource.CRDS.kind())
          .filter(crd -> name.equals(crd.at("metadata", "name")))
          .forEach(crd -> crd.put(ObjectTrimmer.CONVERSION_ERROR, message));
    }
  }

  private void readCustomResources(boolean withCluster) throws InterruptedException {
    List<ResourceDiscovery.Resource> served;
    try {
      // The connection's own discovery is cached, and would miss new CRDs.
      served = ResourceDiscovery.of(session).listableResources();
    } catch (ApiException e) {
      skip(CUSTOM_RESOURCES, e);
      return;
    }
    List<SnapshotSource> sources =
        served.stream()
            // Without watch, it is computed on request, as metrics are.
            .filter(one ->
                one.verbs().contains("watch")
                    && (one.namespaced() || withCluster || one.kind().equals("GatewayClass")))
            .sorted(Comparator.comparing(one -> !one.group().endsWith(".k8s.io")))
            .map(one ->
                SnapshotSource.of(
                        ObjectName.typeOf(one.apiVersion(), one.kind()),
                        "/apis/" + one.apiVersion(),
                        one.plural())
                    .in(one.namespaced() ? namespace : "")
                    .select("", CUSTOM_RESOURCES))
            .filter(SnapshotSource::isCustom)
            .toList();
    if (sources.size() > MAX_CUSTOM_KINDS) {
      skipped.add(
          new Skipped(
              CUSTOM_RESOURCES,
              false,
              "only " + MAX_CUSTOM_KINDS + " of " + sources.size() + " kinds were read"));
    }
    // CRDs are large, so only those that are not served are read in full.
    Set<String> names =
        served.stream().map(one -> one.plural() + "." + one.group()).collect(Collectors.toSet());
    Stream<SnapshotSource> unserved =
        ofKind(SnapshotSource.CRDS.kind())
            .map(crd -> crd.stringOrEmpty("metadata", "name"))
            .filter(name -> !names.contains(name))
            .limit(MAX_UNSERVED_CRDS)
            .map(name -> SnapshotSource.CRDS.select("metadata.name=" + name, CUSTOM_RESOURCES));
    readAll(
        Stream.concat(sources.stream().limit(MAX_CUSTOM_KINDS), unserved).toList(),
        CUSTOM_TIMEOUT,
        _ -> true);
  }

  /** Only a cluster administrator may read these, and only from Kontiki's API server. */
  private void readUnreadableObjects() {
    try {
      for (JsonObject item : session.get(UnreadableObjectProblem.PATH).objects("items")) {
        objects.add(new UnreadableObjectProblem(item).toSnapshotObject());
      }
    } catch (ApiException e) {
      if (!e.isForbidden() && !e.isNotFound()) {
        skip("unreadable objects", e);
      }
    }
  }

  /** What fills a disk costs each node more to find out, so that is asked only if one is full. */
  private void readDiskUsage(boolean withCluster) {
    boolean hasPressure =
        ofKind("Node")
            .flatMap(node -> node.objectOrEmpty("status").objects("conditions").stream())
            .anyMatch(each ->
                "DiskPressure".equals(each.get("type")) && "True".equals(each.get("status")));
    if (ofKind("PersistentVolumeClaim").findAny().isEmpty() && !(withCluster && hasPressure)) {
      return;
    }
    try {
      var checks = new DiskChecks(VolumeUsageList.read(session, namespace));
      objects.add(checks.toSnapshotObject());
      if (withCluster && (hasPressure || checks.hasFullDisk())) {
        objects.set(
            objects.size() - 1,
            new DiskChecks(VolumeUsageList.readWithDisks(session)).toSnapshotObject());
      }
    } catch (ApiException e) {
      if (!e.isNotFound() && !e.isForbidden()) {
        skip(VOLUME_USAGE, e);
      }
    }
  }

  private void skip(String subject, ApiException failure) {
    skipped.add(new Skipped(subject, failure.isForbidden(), String.valueOf(failure.getMessage())));
  }

  private void readNamespace() {
    try {
      JsonObject found = session.get(ResourceDiscovery.NAMESPACES.path("", namespace));
      objects.add(ObjectTrimmer.trim("Namespace", "namespaces", found));
    } catch (ApiException e) {
      if (!e.isForbidden()) {
        throw e;
      }
    }
  }

  private List<JsonObject> list(SnapshotSource source) {
    String path = source.root() + "/" + source.plural();
    int limit = source.isCustom() ? MAX_OBJECTS_PER_CUSTOM_KIND : MAX_OBJECTS_PER_KIND;
    List<JsonObject> items = new ArrayList<>();
    Consumer<JsonObject> add =
        item -> items.add(ObjectTrimmer.trim(source.kind(), source.plural(), item));
    Predicate<JsonObject> addWithinLimit =
        item -> {
          add.accept(item);
          return items.size() <= limit;
        };
    if (source.equals(SnapshotSource.COMPONENTS)) {
      // This list has no pages, and comes with a deprecation warning that the user cannot act on.
      Json.parseObject(BoundedRequests.read(session, path, MAX_STATUS_BYTES))
          .objects("items")
          .forEach(add);
    } else if (source.metadataOnly()) {
      PagedList.readMetadata(session, path, source.fieldSelector(), addWithinLimit);
    } else {
      PagedList.read(session, path, source.fieldSelector(), addWithinLimit);
    }
    if (items.size() > limit) {
      throw new ApiException(
          0,
          "TooLarge",
          "there are more than " + limit + " " + source.plural() + "; check one namespace with -n");
    }
    return items;
  }

  private List<JsonObject> volumeStats() throws InterruptedException {
    List<String> all =
        objects.stream()
            .filter(SnapshotReader::isRunningPodWithClaim)
            .map(pod -> pod.ensureObject("spec").string("nodeName", ""))
            .distinct()
            .sorted()
            .toList();
    List<String> nodes = all.subList(0, Math.min(all.size(), MAX_NODES_FOR_VOLUME_STATS));
    if (all.size() > nodes.size()) {
      skipped.add(
          new Skipped(
              VOLUME_USAGE,
              false,
              "only %s of %s nodes were queried; check one namespace with -n"
                  .formatted(nodes.size(), all.size())));
    }
    var results = BoundedRequests.run(nodes, this::volumeStats, KUBELET_TIMEOUT);
    List<JsonObject> stats = new ArrayList<>();
    for (int i = 0; i < nodes.size(); i++) {
      ApiException failure = results.get(i).failure();
      if (failure != null) {
        skip(
            failure.isForbidden() ? VOLUME_USAGE : VOLUME_USAGE + " on node " + nodes.get(i),
            failure);
      }
      stats.addAll(Objects.requireNonNullElse(results.get(i).value(), List.of()));
    }
    return stats;
  }

  private List<JsonObject> volumeStats(String node) {
    return session
        .get(ResourceDiscovery.NODES.path("", node) + "/proxy/stats/summary")
        .objects("pods")
        .stream()
        .flatMap(pod -> pod.objects("volume").stream())
        .filter(volume -> volume.has("pvcRef"))
        .toList();
  }

  /** A full volume often keeps its pod from being ready, so only the phase is tested. */
  private static boolean isRunningPodWithClaim(JsonObject object) {
    return "Pod".equals(object.string("kind"))
        && "Running".equals(object.stringAt("status", "phase"))
        && object.ensureObject("spec").objects("volumes").stream()
            .anyMatch(volume -> volume.has("persistentVolumeClaim") || volume.has("ephemeral"));
  }
}
