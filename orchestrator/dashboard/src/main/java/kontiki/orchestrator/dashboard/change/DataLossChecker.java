package kontiki.orchestrator.dashboard.change;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import kontiki.orchestrator.api.catalog.ResourceCatalog;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.cli.client.PagedList;
import kontiki.orchestrator.cli.client.ResourceDiscovery.Resource;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.dashboard.cluster.ClusterAccess;
import kontiki.orchestrator.dashboard.cluster.Ref;
import kontiki.orchestrator.dashboard.cluster.Target;
import org.jspecify.annotations.Nullable;

/**
 * Finds the persistent volumes whose data one action would delete. A volume whose reclaim policy
 * the user may not read is assumed to be deleted. Not thread-safe.
 */
public final class DataLossChecker {
  private static final String PVCS = "persistentvolumeclaims";
  private static final String PVS = "persistentvolumes";
  private static final String STATEFUL_SETS = "statefulsets.apps";
  private static final String CRDS = "customresourcedefinitions.apiextensions.k8s.io";
  private static final String MANIFEST_SETS = "manifestsets.federation.kontiki.io";
  private static final int MAX_VOLUMES = 10;
  private static final int MAX_READS = 200;

  /**
   * The data that an action deletes.
   *
   * @param volumes the PVCs or the PV that are known to lose their data
   * @param incomplete whether others can lose theirs
   */
  public record DataLoss(List<String> volumes, boolean incomplete) {}

  private final ClusterAccess cluster;
  private final Target target;
  private final List<String> volumes = new ArrayList<>();
  private final Map<String, Optional<JsonObject>> objects = new HashMap<>();
  private boolean incomplete;

  private DataLossChecker(ClusterAccess cluster, Target target) {
    this.cluster = cluster;
    this.target = target;
  }

  /** Returns null if no data is deleted. A null version is an absent object. */
  static @Nullable DataLoss check(
      ClusterAccess cluster,
      Target target,
      @Nullable JsonObject before,
      @Nullable JsonObject after) {
    DataLossChecker checker = new DataLossChecker(cluster, target);
    if (after != null) {
      checker.checkWrite(Objects.requireNonNullElseGet(before, JsonObject::new), after);
    } else if (before != null) {
      checker.checkDeletion(before);
    }
    return checker.volumes.isEmpty() && !checker.incomplete
        ? null
        : new DataLoss(checker.volumes, checker.incomplete);
  }

  private void checkDeletion(JsonObject object) {
    if (target.is(PVCS)) {
      addPvc(object);
    } else if (target.is(PVS)) {
      if (!isRetained(object)) {
        volumes.add(target.name());
      }
    } else if (target.is("namespaces")) {
      addPvcs(target.name(), _ -> true, true);
    } else {
      Predicate<JsonObject> isDeleted =
          target.is(CRDS)
              ? owner ->
                  owner.stringOrEmpty("kind").equals(object.stringOrEmpty("spec", "names", "kind"))
                      && owner
                          .stringOrEmpty("apiVersion")
                          .startsWith(object.stringOrEmpty("spec", "group") + "/")
              : owner -> owner.stringOrEmpty("uid").equals(object.stringOrEmpty("metadata", "uid"));
      addPvcs(
          target.namespace(),
          pvc -> hasOwner(pvc, isDeleted, new HashSet<>()),
          hasEphemeralVolumes(object)
              || deletesPvcs(object, "whenDeleted")
              || target.is(CRDS)
              || isCustom());
    }
  }

  private void checkWrite(JsonObject before, JsonObject after) {
    if (target.is(PVS)) {
      // A PV without its PVC is reclaimed at once.
      JsonObject pvc = after.objectOrEmpty("spec", "claimRef");
      if (!isRetained(after) && pvc.has("uid") && isGone(pvc, pvc.stringOrEmpty("namespace"))) {
        volumes.add(target.name());
      }
    } else if (target.is(PVCS)) {
      // The garbage collector deletes a PVC without its owners.
      List<JsonObject> owners = owners(after);
      if (!owners.isEmpty()
          && owners.stream().allMatch(owner -> isGone(owner, target.namespace()))) {
        addPvc(after);
      }
    } else if (target.is(MANIFEST_SETS)) {
      incomplete =
          changed(before, after, "spec")
              && before.objectOrEmpty("spec").objects("manifests").stream()
                  .anyMatch(one ->
                      deletesPvcs(one, "whenDeleted")
                          || deletesPvcs(one, "whenScaled")
                          || hasEphemeralVolumes(one));
    } else {
      boolean scalesDown =
          replicas(after) < replicas(before) || changed(before, after, "spec", "ordinals");
      if (target.is(STATEFUL_SETS) && scalesDown && deletesPvcs(after, "whenScaled")) {
        addPvcs(target.namespace(), pvc -> uses(before, pvc) && !uses(after, pvc), true);
      }
      // The controller chooses which pods it replaces.
      incomplete |=
          hasEphemeralVolumes(before) && (scalesDown || changed(before, after, "spec", "template"));
    }
  }

  /** The last argument says whether to warn a user who may not list the PVCs. */
  private void addPvcs(String namespace, Predicate<JsonObject> isDeleted, boolean isLikely) {
    try {
      PagedList.read(
          cluster.api(),
          cluster.resources().resource(PVCS).path(namespace),
          "",
          pvc -> {
            if (isDeleted.test(pvc)) {
              addPvc(pvc);
            }
            return true;
          });
    } catch (ApiException e) {
      incomplete |= isLikely || !e.isForbidden();
    }
  }

  private void addPvc(JsonObject pvc) {
    String volume = pvc.stringOrEmpty("spec", "volumeName");
    if (!Target.isSegment(volume)) {
      return;
    }
    if (volumes.size() == MAX_VOLUMES) {
      incomplete = true;
    } else if (read(cluster.resources().resource(PVS).path("", volume))
        .filter(pv -> !isRetained(pv))
        .isPresent()) {
      volumes.add(
          pvc.stringOrEmpty("metadata", "namespace") + "/" + pvc.stringOrEmpty("metadata", "name"));
    }
  }

  /**
   * Follows the owner references upwards, as from a PVC to a pod, a ReplicaSet and a Deployment.
   */
  private boolean hasOwner(JsonObject object, Predicate<JsonObject> wanted, Set<String> seen) {
    return owners(object).stream()
        .filter(owner -> seen.add(owner.stringOrEmpty("uid")))
        .anyMatch(owner ->
            wanted.test(owner)
                || read(owner, object.stringOrEmpty("metadata", "namespace"))
                    .filter(found -> hasOwner(found, wanted, seen))
                    .isPresent());
  }

  private boolean isGone(JsonObject reference, String namespace) {
    return read(reference, namespace)
        .map(found ->
            !found.isEmpty()
                && !found.stringOrEmpty("metadata", "uid").equals(reference.stringOrEmpty("uid")))
        .orElse(true);
  }

  private Optional<JsonObject> read(JsonObject reference, String namespace) {
    // A claimRef may omit its kind.
    Ref ref =
        cluster
            .resources()
            .ref(
                reference.stringOrEmpty("apiVersion"),
                reference.string("kind", "PersistentVolumeClaim"),
                namespace,
                reference.stringOrEmpty("name"));
    return cluster
        .resources()
        .find(ref.resource())
        .filter(resource ->
            Target.isSegment(ref.name()) && (!resource.namespaced() || Target.isSegment(namespace)))
        .flatMap(resource -> read(resource.path(ref.namespace(), ref.name())));
  }

  /** Returns an object without fields if it could not be read. */
  private Optional<JsonObject> read(String path) {
    if (objects.size() >= MAX_READS && !objects.containsKey(path)) {
      incomplete = true;
      return Optional.of(new JsonObject());
    }
    return objects.computeIfAbsent(
        path,
        _ -> {
          try {
            return cluster.api().find(path);
          } catch (ApiException e) {
            incomplete |= !e.isForbidden();
            return Optional.of(new JsonObject());
          }
        });
  }

  private boolean isCustom() {
    Resource resource = target.resource();
    return ResourceCatalog.builtin().byKind(resource.apiVersion(), resource.kind()) == null;
  }

  /** Returns whether a PVC belongs to one of a StatefulSet's replicas. */
  private boolean uses(JsonObject set, JsonObject pvc) {
    String name = pvc.stringOrEmpty("metadata", "name");
    for (JsonObject template : set.objectOrEmpty("spec").objects("volumeClaimTemplates")) {
      String prefix = template.stringOrEmpty("metadata", "name") + "-" + target.name() + "-";
      if (name.matches(Pattern.quote(prefix) + "[0-9]{1,10}")) {
        long index =
            Long.parseLong(name.substring(prefix.length()))
                - set.objectOrEmpty("spec", "ordinals").integer("start", 0);
        return index >= 0 && index < replicas(set);
      }
    }
    return false;
  }

  private static boolean deletesPvcs(JsonObject set, String when) {
    return set.stringOrEmpty("spec", "persistentVolumeClaimRetentionPolicy", when).equals("Delete");
  }

  private static boolean hasEphemeralVolumes(JsonObject object) {
    return Stream.of(
            object.objectOrEmpty("spec"),
            object.objectOrEmpty("spec", "template", "spec"),
            object.objectOrEmpty("spec", "jobTemplate", "spec", "template", "spec"))
        .flatMap(pod -> pod.objects("volumes").stream())
        .anyMatch(volume -> volume.has("ephemeral"));
  }

  private static boolean isRetained(JsonObject pv) {
    return pv.stringOrEmpty("spec", "persistentVolumeReclaimPolicy").equals("Retain");
  }

  private static boolean changed(JsonObject before, JsonObject after, String... path) {
    return !Objects.equals(before.at(path), after.at(path));
  }

  private static long replicas(JsonObject object) {
    return object.objectOrEmpty("spec").integer("replicas", 0);
  }

  private static List<JsonObject> owners(JsonObject object) {
    return object.objectOrEmpty("metadata").objects("ownerReferences");
  }
}
