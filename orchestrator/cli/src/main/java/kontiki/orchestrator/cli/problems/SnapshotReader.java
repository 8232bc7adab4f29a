package kontiki.orchestrator.cli.problems;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.cli.client.CtlApiConnection;
import kontiki.orchestrator.cli.client.PagedList;
import kontiki.orchestrator.cli.client.PodTemplates;
import kontiki.orchestrator.cli.client.ResourceDiscovery;
import kontiki.orchestrator.cli.problems.checks.ClusterSnapshot;
import kontiki.orchestrator.client.ApiException;

/** Reads what the checks need, and records what it could not read. Used once, by one thread. */
public final class SnapshotReader {
  private static final int MAX_OBJECTS_PER_KIND = 200_000;
  private static final int MAX_NODES_FOR_VOLUME_STATS = 100;
  private static final int MAX_STATUS_BYTES = 1 << 20;
  private static final Duration LIST_TIMEOUT = Duration.ofMinutes(2);
  private static final Duration KUBELET_TIMEOUT = Duration.ofSeconds(15);
  private static final String CORE = "/api/v1";
  private static final String APPS = "/apis/apps/v1";
  private static final String VOLUME_USAGE = "volume usage";

  /** A list to read, and what goes unchecked without it. */
  private record Source(
      String kind, String root, String plural, String fieldSelector, String subject) {
    Source(String kind, String root, String plural) {
      this(kind, root, plural, "", plural);
    }
  }

  private static final Source PODS = new Source("Pod", CORE, "pods");
  private static final Source COMPONENTS =
      new Source("ComponentStatus", CORE, "componentstatuses", "", "datastore health");

  private static final List<Source> NAMESPACED =
      List.of(
          PODS,
          new Source("Event", CORE, "events", "type=Warning", "events"),
          new Source("Deployment", APPS, "deployments"),
          new Source("ReplicaSet", APPS, "replicasets"),
          new Source("StatefulSet", APPS, "statefulsets"),
          new Source("DaemonSet", APPS, "daemonsets"),
          new Source("Job", "/apis/batch/v1", "jobs"),
          new Source("CronJob", "/apis/batch/v1", "cronjobs"),
          new Source("HorizontalPodAutoscaler", "/apis/autoscaling/v2", "horizontalpodautoscalers"),
          new Source("PersistentVolumeClaim", CORE, "persistentvolumeclaims"),
          new Source("ResourceQuota", CORE, "resourcequotas"),
          new Source("Service", CORE, "services"));

  /** These also explain the problems of a namespace. */
  private static final List<Source> CONTEXT =
      List.of(
          new Source("Node", CORE, "nodes"),
          new Source("StorageClass", "/apis/storage.k8s.io/v1", "storageclasses"));

  private static final List<Source> CLUSTER =
      List.of(
          new Source("Namespace", CORE, "namespaces"),
          new Source("PersistentVolume", CORE, "persistentvolumes"),
          new Source("APIService", "/apis/apiregistration.k8s.io/v1", "apiservices"),
          new Source(
              "Lease",
              "/apis/coordination.k8s.io/v1/namespaces/kube-system",
              "leases",
              "",
              "leader leases"),
          new Source(
              "ConfigMap",
              CORE + "/namespaces/kube-system",
              "configmaps",
              "metadata.name=kontiki-backups",
              "backups"),
          COMPONENTS);

  private static final Source NODE_EVENTS =
      new Source(
          "Event",
          CORE + "/namespaces/default",
          "events",
          "type=Warning,involvedObject.kind=Node",
          "node events");

  /**
   * Something that could not be checked.
   *
   * @param forbidden whether the user lacks permission, which is not a failure
   */
  public record Skipped(String subject, boolean forbidden, String reason) {}

  private final CtlApiConnection session;
  private final String namespace;
  private final List<JsonObject> objects = new ArrayList<>();
  private final List<Skipped> skipped = new ArrayList<>();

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
    List<Source> sources = new ArrayList<>(NAMESPACED);
    sources.addAll(CONTEXT);
    if (withCluster) {
      sources.addAll(CLUSTER);
      if (!namespace.isEmpty() && !namespace.equals("default")) {
        sources.add(NODE_EVENTS);
      }
    }
    // A time from before the lists cannot make a lease look expired while a slow list is read.
    Instant now = clock.instant();
    var results = BoundedRequests.run(sources, this::list, LIST_TIMEOUT);
    for (int i = 0; i < sources.size(); i++) {
      Source source = sources.get(i);
      List<JsonObject> items = results.get(i).value();
      ApiException failure = results.get(i).failure();
      if (items != null) {
        objects.addAll(items);
      } else if (failure != null && source.equals(PODS)) {
        throw failure;
      } else if (failure != null
          && !failure.isNotFound()
          && (withCluster || !CONTEXT.contains(source))) {
        skip(source.subject(), failure);
      }
    }
    if (!namespace.isEmpty()) {
      readNamespace();
    }
    return new ClusterSnapshot(now, objects, volumeStats());
  }

  private void skip(String subject, ApiException failure) {
    skipped.add(new Skipped(subject, failure.isForbidden(), String.valueOf(failure.getMessage())));
  }

  private void readNamespace() {
    try {
      objects.add(session.get(ResourceDiscovery.NAMESPACES.path("", namespace)));
    } catch (ApiException e) {
      if (!e.isForbidden()) {
        throw e;
      }
    }
  }

  private List<JsonObject> list(Source source) {
    boolean scoped = NAMESPACED.contains(source) && !namespace.isEmpty();
    String path =
        source.root()
            + (scoped ? "/namespaces/" + CtlApiConnection.urlEncode(namespace) : "")
            + "/"
            + source.plural();
    List<JsonObject> items = new ArrayList<>();
    if (source.equals(COMPONENTS)) {
      // This list has no pages, and comes with a deprecation warning that the user cannot act on.
      Json.parseObject(BoundedRequests.read(session, path, MAX_STATUS_BYTES))
          .objects("items")
          .forEach(item -> items.add(trim(source, item)));
      return items;
    }
    PagedList.read(
        session,
        path,
        source.fieldSelector(),
        item -> items.add(trim(source, item)) && items.size() <= MAX_OBJECTS_PER_KIND);
    if (items.size() > MAX_OBJECTS_PER_KIND) {
      throw new ApiException(
          0,
          "TooLarge",
          "there are more than "
              + MAX_OBJECTS_PER_KIND
              + " "
              + source.plural()
              + "; check one namespace with -n");
    }
    return items;
  }

  /** Adds the kind, and removes the large fields that no check reads. */
  private static JsonObject trim(Source source, JsonObject item) {
    item.ensureObject("metadata")
        .objects("managedFields")
        .forEach(entry -> entry.remove("fieldsV1"));
    JsonObject spec = item.ensureObject("spec");
    JsonObject labels = PodTemplates.of(item).objectAt("metadata", "labels");
    List.of("template", "jobTemplate", "affinity", "tolerations").forEach(spec::remove);
    if (labels != null && !source.equals(PODS)) {
      spec.put("template", JsonObject.of("metadata", JsonObject.of("labels", labels)));
    }
    for (JsonObject container : spec.objects("containers")) {
      List.of("args", "command", "volumeMounts").forEach(container::remove);
      // The references to ConfigMaps and Secrets are kept.
      container
          .ensureList("env")
          .removeIf(one -> one instanceof JsonObject env && !env.has("valueFrom"));
    }
    item.ensureObject("status").remove("images");
    if (!source.kind().equals("Node")) {
      item.ensureObject("metadata").remove("annotations");
    }
    return item.put("kind", source.kind());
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
              "only "
                  + nodes.size()
                  + " of "
                  + all.size()
                  + " nodes were queried; check one namespace with -n"));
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
