package kontiki.orchestrator.api.validation;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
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
  private static final String CLASS = "kubernetes.io/ingress.class";
  private static final String STORAGE_CLASS = "volume.beta.kubernetes.io/storage-class";
  private static final String HINTS = "service.kubernetes.io/topology-aware-hints";

  /** If a Job exceeds both limits, its status may grow too large. */
  private static final int MOST_COMPLETIONS = 100_000;

  private static final int MOST_PARALLELISM = 10_000;

  private static final Map<String, BiConsumer<Part, List<String>>> KINDS =
      Map.ofEntries(
          Map.entry("core/v1.Pod", PodWarnings::add),
          Map.entry("core/v1.PodTemplate", (all, to) -> PodWarnings.add(all.part("template"), to)),
          Map.entry("core/v1.ReplicationController", Warnings::workload),
          Map.entry("apps/v1.Deployment", Warnings::workload),
          Map.entry("apps/v1.ReplicaSet", Warnings::workload),
          Map.entry("apps/v1.StatefulSet", Warnings::statefulSet),
          Map.entry("apps/v1.DaemonSet", Warnings::workload),
          Map.entry("batch/v1.Job", Warnings::job),
          Map.entry("batch/v1.CronJob", (all, to) -> job(all.part("spec").part("jobTemplate"), to)),
          Map.entry("core/v1.Service", Warnings::service),
          Map.entry("networking/v1.Ingress", Warnings::ingress),
          Map.entry("core/v1.PersistentVolume", Warnings::volume),
          Map.entry("core/v1.PersistentVolumeClaim", Warnings::claim));

  /** Describes what an object's name is used in, by kind. */
  private static final Map<String, String> NAMED_AFTER =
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
    BiConsumer<Part, List<String>> warnings = KINDS.get(kind);
    boolean changed = old == null || !Objects.equals(object.get("spec"), old.get("spec"));
    if (!changed || warnings == null) {
      return List.of();
    }
    Part whole = Part.root(object);
    List<String> found = new ArrayList<>();
    if (old == null) {
      created(whole, kind, found);
    }
    warnings.accept(whole, found);
    return found;
  }

  private static void created(Part whole, String kind, List<String> found) {
    Part metadata = whole.part("metadata");
    String use = NAMED_AFTER.get(kind);
    List<String> wrong = use == null ? List.of() : Names.dnsLabel(metadata.text("name"));
    if (!wrong.isEmpty()) {
      found.add(
          "metadata.name: this is used in "
              + use
              + ", which can result in surprising behavior; a DNS label is recommended: ["
              + String.join(" ", wrong)
              + "]");
    }
    if (kind.equals("networking/v1.Ingress") && metadata.part("annotations").has(CLASS)) {
      found.add(
          "annotation \"" + CLASS + "\" is deprecated, please use 'spec.ingressClassName' instead");
    }
  }

  private static void workload(Part object, List<String> found) {
    PodWarnings.add(object.part("spec").part("template"), found);
  }

  private static void statefulSet(Part set, List<String> found) {
    workload(set, found);
    Part spec = set.part("spec");
    spec.parts("volumeClaimTemplates").forEach(claim -> claimSpec(claim.part("spec"), found));
    if (spec.number("revisionHistoryLimit", 0) < 0) {
      found.add(
          "spec.revisionHistoryLimit: a negative value retains all historical revisions; a value >="
              + " 0 is recommended");
    }
  }

  private static void job(Part job, List<String> found) {
    Part spec = job.part("spec");
    if (spec.text("completionMode").equals("Indexed")
        && spec.number("completions", 0) > MOST_COMPLETIONS
        && spec.number("parallelism", 0) > MOST_PARALLELISM) {
      found.add(
          spec.path("")
              + ": In Indexed Jobs with a number of completions higher than 10^5 and a parallelism"
              + " higher than 10^4, Kubernetes might not be able to track completedIndexes when a"
              + " big number of indexes fail");
    }
    workload(job, found);
  }

  private static void service(Part service, List<String> found) {
    Part spec = service.part("spec");
    if (service.part("metadata").part("annotations").has(HINTS)) {
      found.add(
          "annotation "
              + HINTS
              + " is deprecated, please use service.kubernetes.io/topology-mode instead");
    }
    boolean addresses = !spec.texts("externalIPs").isEmpty();
    String type = spec.text("type");
    boolean headless = type.equals("ClusterIP") && spec.text("clusterIP").equals("None");
    if (headless) {
      if (!spec.text("loadBalancerIP").isEmpty()) {
        found.add("spec.loadBalancerIP is ignored for headless services");
      }
      if (addresses) {
        found.add("spec.externalIPs is ignored for headless services");
      }
      if (spec.text("sessionAffinity").equals("ClientIP")) {
        found.add("spec.SessionAffinity is ignored for headless services");
      }
    } else if (addresses && !type.equals("ExternalName")) {
      found.add("spec.externalIPs is deprecated and may no longer be implemented in some clusters");
    }
    if (type.equals("ExternalName") && addresses) {
      found.add("spec.externalIPs is ignored when spec.type is \"ExternalName\"");
    } else if (!type.equals("ExternalName") && !spec.text("externalName").isEmpty()) {
      found.add("spec.externalName is ignored when spec.type is not \"ExternalName\"");
    }
  }

  private static void ingress(Part ingress, List<String> found) {
    List<Part> backends = new ArrayList<>(List.of(ingress.part("spec").part("defaultBackend")));
    for (Part rule : ingress.part("spec").parts("rules")) {
      rule.part("http").parts("paths").forEach(path -> backends.add(path.part("backend")));
    }
    backends.stream()
        .filter(backend -> backend.has("resource"))
        .findFirst()
        .ifPresent(backend ->
            found.add(
                backend.path("resource") + ": Kontiki's gateway serves only Service backends"));
  }

  private static void storageClass(Part object, List<String> found) {
    if (object.part("metadata").part("annotations").has(STORAGE_CLASS)) {
      found.add(
          "metadata.annotations["
              + STORAGE_CLASS
              + "]: deprecated since v1.8; use \"storageClassName\" attribute instead");
    }
  }

  private static void volume(Part volume, List<String> found) {
    storageClass(volume, found);
    if (volume.part("spec").text("persistentVolumeReclaimPolicy").equals("Recycle")) {
      found.add(
          "spec.persistentVolumeReclaimPolicy: The Recycle reclaim policy is deprecated. Instead,"
              + " the recommended approach is to use dynamic provisioning.");
    }
  }

  private static void claim(Part claim, List<String> found) {
    storageClass(claim, found);
    claimSpec(claim.part("spec"), found);
  }

  static void claimSpec(Part spec, List<String> found) {
    fraction(spec.part("resources").part("requests"), "storage", found);
    fraction(spec.part("resources").part("limits"), "storage", found);
  }

  /** Warns about a byte quantity that is not an integer. */
  static void fraction(Part amounts, String name, List<String> found) {
    String amount = amounts.text(name);
    if (amount.endsWith("m") && Quantity.parse(amount).milli() % 1_000 != 0) {
      found.add(
          amounts.path("[" + name + "]")
              + ": fractional byte value "
              + Json.writeText(amount)
              + " is invalid, must be an integer");
    }
  }
}
