package kontiki.orchestrator.api.validation;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiConsumer;
import kontiki.orchestrator.api.schema.StructType;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.value.Names;
import kontiki.orchestrator.api.value.Quantity;
import org.jspecify.annotations.Nullable;

/**
 * Generates API warnings for objects that are valid but probably will not work as intended, with
 * the same messages as Kubernetes. A table maps each kind to its checks. Stateless and thread-safe.
 */
public final class Warnings {
  private static final String INGRESS_CLASS_ANNOTATION = "kubernetes.io/ingress.class";
  private static final String STORAGE_CLASS_ANNOTATION = "volume.beta.kubernetes.io/storage-class";
  private static final String TOPOLOGY_HINTS_ANNOTATION =
      "service.kubernetes.io/topology-aware-hints";

  /** If a Job exceeds both limits, its status may grow too large. */
  private static final int COMPLETIONS_SOFT_LIMIT = 100_000;

  private static final int PARALLELISM_SOFT_LIMIT = 10_000;

  private static final Map<String, BiConsumer<ValidatedObjectView, List<String>>> KINDS =
      Map.ofEntries(
          Map.entry("core/v1.Pod", PodWarnings::add),
          Map.entry("core/v1.PodTemplate", (all, to) -> PodWarnings.add(all.child("template"), to)),
          Map.entry("core/v1.ReplicationController", Warnings::workload),
          Map.entry("apps/v1.Deployment", Warnings::workload),
          Map.entry("apps/v1.ReplicaSet", Warnings::workload),
          Map.entry("apps/v1.StatefulSet", Warnings::statefulSet),
          Map.entry("apps/v1.DaemonSet", Warnings::workload),
          Map.entry("batch/v1.Job", Warnings::job),
          Map.entry(
              "batch/v1.CronJob", (all, to) -> job(all.child("spec").child("jobTemplate"), to)),
          Map.entry("core/v1.Service", Warnings::service),
          Map.entry("core/v1.Endpoints", NetworkWarnings::endpoints),
          Map.entry("discovery/v1.EndpointSlice", NetworkWarnings::slice),
          Map.entry("networking/v1.NetworkPolicy", NetworkWarnings::networkPolicy),
          Map.entry("core/v1.Node", NetworkWarnings::node),
          Map.entry("core/v1.Secret", SecretWarnings::secret),
          Map.entry("core/v1.ServiceAccount", SecretWarnings::serviceAccount),
          Map.entry("storage/v1.StorageClass", StorageWarnings::storageClass),
          Map.entry("storage/v1.CSIStorageCapacity", StorageWarnings::storageCapacity),
          Map.entry("node/v1.RuntimeClass", StorageWarnings::runtimeClass),
          Map.entry("core/v1.PersistentVolume", Warnings::volume),
          Map.entry("core/v1.PersistentVolumeClaim", Warnings::claim));

  /** The kinds that get their warnings on every update, not only when their spec changes. */
  private static final Set<String> WARN_ON_EVERY_UPDATE =
      Set.of(
          "core/v1.Service",
          "core/v1.Endpoints",
          "discovery/v1.EndpointSlice",
          "networking/v1.NetworkPolicy",
          "core/v1.Node",
          "core/v1.Secret");

  /** Describes what an object's name is used in, by kind. */
  private static final Map<String, String> NAME_USAGE =
      Map.of(
          "core/v1.Pod", "the Pod's hostname",
          "apps/v1.Deployment", "Pod names and hostnames",
          "apps/v1.ReplicaSet", "Pod names and hostnames",
          "core/v1.ReplicationController", "Pod names and hostnames",
          "batch/v1.Job", "Pod names and hostnames",
          "batch/v1.CronJob", "Pod names and hostnames");

  private Warnings() {}

  /**
   * Returns the warnings for a create or update.
   *
   * @param old the existing object, or null on create
   */
  public static List<String> of(StructType type, JsonObject object, @Nullable JsonObject old) {
    String kind = type.home() + "." + type.name();
    BiConsumer<ValidatedObjectView, List<String>> warnings = KINDS.get(kind);
    boolean changed =
        old == null
            || WARN_ON_EVERY_UPDATE.contains(kind)
            || !Objects.equals(object.get("spec"), old.get("spec"));
    // Pods are updated often, and mostly by controllers.
    if (!changed || warnings == null || old != null && kind.equals("core/v1.Pod")) {
      return List.of();
    }
    ValidatedObjectView root = ValidatedObjectView.root(object);
    List<String> found = new ArrayList<>();
    if (old == null) {
      warnOnCreate(root, kind, found);
    }
    warnings.accept(root, found);
    return found;
  }

  /** Returns a message for each field of a pod spec that Kontiki does not implement. */
  public static List<String> unsupportedPodFields(JsonObject podSpec) {
    List<String> found = new ArrayList<>();
    UnsupportedPodFields.add(ValidatedObjectView.root(podSpec), found);
    return found;
  }

  private static void warnOnCreate(ValidatedObjectView root, String kind, List<String> found) {
    ValidatedObjectView metadata = root.child("metadata");
    String use = NAME_USAGE.get(kind);
    List<String> errors = use == null ? List.of() : Names.dnsLabel(metadata.string("name"));
    if (!errors.isEmpty()) {
      found.add(
          String.format(
              "metadata.name: this is used in %s, which can result in surprising behavior; a DNS"
                  + " label is recommended: [%s]",
              use, String.join(" ", errors)));
    }
    if (kind.equals("networking/v1.Ingress")
        && !root.child("spec").has("ingressClassName")
        && metadata.child("annotations").has(INGRESS_CLASS_ANNOTATION)) {
      found.add(
          "annotation \""
              + INGRESS_CLASS_ANNOTATION
              + "\" is deprecated, please use 'spec.ingressClassName' instead");
    }
  }

  private static void workload(ValidatedObjectView object, List<String> found) {
    PodWarnings.add(object.child("spec").child("template"), found);
  }

  private static void statefulSet(ValidatedObjectView set, List<String> found) {
    workload(set, found);
    ValidatedObjectView spec = set.child("spec");
    spec.children("volumeClaimTemplates").forEach(claim -> claimSpec(claim.child("spec"), found));
    if (spec.number("revisionHistoryLimit", 0) < 0) {
      found.add(
          "spec.revisionHistoryLimit: a negative value retains all historical revisions; a value >="
              + " 0 is recommended");
    }
  }

  private static void job(ValidatedObjectView job, List<String> found) {
    ValidatedObjectView spec = job.child("spec");
    if (spec.string("completionMode").equals("Indexed")
        && spec.number("completions", 0) > COMPLETIONS_SOFT_LIMIT
        && spec.number("parallelism", 0) > PARALLELISM_SOFT_LIMIT) {
      found.add(
          spec.path("")
              + ": In Indexed Jobs with a number of completions higher than 10^5 and a parallelism"
              + " higher than 10^4, Kubernetes might not be able to track completedIndexes when a"
              + " big number of indexes fail");
    }
    workload(job, found);
  }

  private static void service(ValidatedObjectView service, List<String> found) {
    ValidatedObjectView spec = service.child("spec");
    if (service.child("metadata").child("annotations").has(TOPOLOGY_HINTS_ANNOTATION)) {
      found.add(
          "annotation "
              + TOPOLOGY_HINTS_ANNOTATION
              + " is deprecated, please use service.kubernetes.io/topology-mode instead");
    }
    NetworkWarnings.serviceAddresses(spec, found);
    boolean addresses = !spec.strings("externalIPs").isEmpty();
    String type = spec.string("type");
    boolean headless = type.equals("ClusterIP") && spec.string("clusterIP").equals("None");
    if (headless) {
      if (!spec.string("loadBalancerIP").isEmpty()) {
        found.add("spec.loadBalancerIP is ignored for headless services");
      }
      if (addresses) {
        found.add("spec.externalIPs is ignored for headless services");
      }
      if (spec.string("sessionAffinity").equals("ClientIP")) {
        found.add("spec.SessionAffinity is ignored for headless services");
      }
    } else if (addresses && !type.equals("ExternalName")) {
      found.add("spec.externalIPs is deprecated and may no longer be implemented in some clusters");
    }
    if (type.equals("ExternalName") && addresses) {
      found.add("spec.externalIPs is ignored when spec.type is \"ExternalName\"");
    } else if (!type.equals("ExternalName") && !spec.string("externalName").isEmpty()) {
      found.add("spec.externalName is ignored when spec.type is not \"ExternalName\"");
    }
  }

  private static void storageClass(ValidatedObjectView object, List<String> found) {
    if (object.child("metadata").child("annotations").has(STORAGE_CLASS_ANNOTATION)) {
      found.add(
          "metadata.annotations["
              + STORAGE_CLASS_ANNOTATION
              + "]: deprecated since v1.8; use \"storageClassName\" attribute instead");
    }
  }

  private static void volume(ValidatedObjectView volume, List<String> found) {
    storageClass(volume, found);
    if (volume.child("spec").string("persistentVolumeReclaimPolicy").equals("Recycle")) {
      found.add(
          "spec.persistentVolumeReclaimPolicy: The Recycle reclaim policy is deprecated. Instead,"
              + " the recommended approach is to use dynamic provisioning.");
    }
    StorageWarnings.volume(volume, found);
  }

  private static void claim(ValidatedObjectView claim, List<String> found) {
    storageClass(claim, found);
    claimSpec(claim.child("spec"), found);
  }

  static void claimSpec(ValidatedObjectView spec, List<String> found) {
    warnFractionalBytes(spec.child("resources").child("requests"), "storage", found);
    warnFractionalBytes(spec.child("resources").child("limits"), "storage", found);
  }

  /** Warns about a byte quantity that is not an integer. */
  static void warnFractionalBytes(ValidatedObjectView amounts, String name, List<String> found) {
    String amount = amounts.string(name);
    if (amount.endsWith("m") && Quantity.parse(amount).milli() % 1_000 != 0) {
      found.add(
          amounts.path("[" + name + "]")
              + ": fractional byte value "
              + Json.writeText(amount)
              + " is invalid, must be an integer");
    }
  }
}
