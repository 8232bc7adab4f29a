package kontiki.node.setup.maintenance.backup.restore;

import java.io.IOException;
import java.util.List;
import java.util.stream.Collectors;
import kontiki.node.setup.maintenance.backup.VolumeReport;
import kontiki.node.setup.maintenance.backup.restore.StoredObjects.Stored;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.client.volume.Claims;

/**
 * Turns a backup's objects into those to create in a running cluster: without what the cluster
 * assigns, and in a copy without references to the original. Pure.
 */
final class ObjectRewriter {
  private static final List<String> JOB_LABELS =
      List.of("controller-uid", "batch.kubernetes.io/controller-uid");

  private static final List<String> PVC_ANNOTATIONS =
      List.of(
          Claims.COMPLETED,
          Claims.CHOSEN,
          Claims.SELECTED_NODE,
          VolumeReport.LAST_GOOD_COPY,
          VolumeReport.PROBLEM);

  private final String target;
  private final boolean isCopy;
  private final NamespaceRenamer renamer;
  private final HelmReleaseRewriter releases;

  /**
   * @param source the namespace in the backup
   * @param target the namespace to create
   * @param objects all objects of the source
   */
  ObjectRewriter(String source, String target, List<Stored> objects) {
    this.target = target;
    this.isCopy = !source.equals(target);
    this.renamer = new NamespaceRenamer(source, target);
    this.releases =
        new HelmReleaseRewriter(
            renamer,
            objects.stream()
                .map(stored -> HelmReleaseRewriter.kindOf(stored.object()))
                .collect(Collectors.toSet()));
  }

  /** Like {@link #rewrite}, but also for a Helm release. Throws if its copy would not be safe. */
  JsonObject rewriteWithRelease(Stored stored) throws IOException {
    JsonObject object = rewrite(stored);
    if (isCopy && HelmReleaseRewriter.isRelease(stored)) {
      releases.rewrite(object);
    }
    return object;
  }

  /** Returns the object to create. Its owners are set later, when they have their UIDs. */
  JsonObject rewrite(Stored stored) {
    JsonObject object = stored.object().deepCopy();
    JsonObject old = object.objectOrEmpty("metadata");
    JsonObject metadata = JsonObject.of("name", stored.name(), "namespace", target);
    List.of("labels", "annotations", "managedFields")
        .forEach(field -> metadata.putUnlessNull(field, old.get(field)));
    object.put("metadata", metadata).remove("status");
    JsonObject spec = object.objectOrEmpty("spec");
    JsonObject annotations = metadata.objectOrEmpty("annotations");
    switch (stored.resource()) {
      case "services" -> rewriteService(spec);
      case "pods" -> List.of("nodeName", "priority", "ephemeralContainers").forEach(spec::remove);
      case "jobs.batch" -> {
        if (!spec.bool("manualSelector")) {
          spec.remove("selector");
          JOB_LABELS.forEach(metadata.objectOrEmpty("labels")::remove);
          JOB_LABELS.forEach(spec.objectOrEmpty("template", "metadata", "labels")::remove);
        }
      }
      case "secrets" -> {
        if ("kubernetes.io/service-account-token".equals(object.string("type"))) {
          object.remove("data");
          annotations.remove("kubernetes.io/service-account.uid");
        }
      }
      case NamespaceContent.PVCS -> {
        PVC_ANNOTATIONS.forEach(annotations::remove);
        if (spec.has("volumeName")) {
          List.of("dataSource", "dataSourceRef").forEach(spec::remove);
        }
      }
      default -> {}
    }
    if (isCopy) {
      renamer.rename(object);
    }
    return object;
  }

  /** A copy beside the original cannot have its ports and addresses. */
  private void rewriteService(JsonObject spec) {
    if (!"None".equals(spec.string("clusterIP"))) {
      List.of("clusterIP", "clusterIPs").forEach(spec::remove);
    }
    if (isCopy) {
      List.of("healthCheckNodePort", "loadBalancerIP", "externalIPs").forEach(spec::remove);
      spec.objects("ports").forEach(port -> port.remove("nodePort"));
    }
  }
}
