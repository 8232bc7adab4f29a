package kontiki.orchestrator.compose.translate;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.UnaryOperator;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.compose.load.ComposeNode;
import kontiki.orchestrator.compose.load.ComposeProject;
import kontiki.orchestrator.compose.load.DirectoryVolumes;
import kontiki.orchestrator.compose.load.KeySchema;
import kontiki.orchestrator.compose.load.SizeLimit;

/** Translates a project. The same files and options always give the same objects. */
public final class ProjectTranslator {
  /**
   * The choices that a Compose file does not make.
   *
   * @param volumeSize the storage that each PVC requests
   * @param imageIds the IDs of built images by name, so that a new build replaces the pods
   * @param seLinux whether a node has SELinux
   */
  public record Options(
      BindMounts bindMounts,
      String volumeSize,
      Map<String, String> imageIds,
      LiveState live,
      boolean seLinux) {}

  /**
   * What the workloads in the cluster add to a translation.
   *
   * @param revisions a number by workload name, whose change replaces the pods
   * @param secrets the project's Secrets, which keep their names while their data is unchanged
   */
  public record LiveState(Map<String, Long> revisions, List<ProjectObject> secrets) {
    public static final LiveState NONE = new LiveState(Map.of(), List.of());
  }

  /** How the pods get the files of bind mounts. */
  public enum BindMounts {
    /** The nodes run on this host, and mount the files themselves. */
    LOCAL,
    /** The user provides the same paths on the nodes. */
    HOST,
    /** All nodes have the same files at these paths, so a pod may move to another node. */
    SHARED,
    /** Files in the project directory are copied into Secrets. */
    COPY
  }

  private ProjectTranslator() {}

  /** Returns the services in start order. Do not apply them if {@code diagnostics} has errors. */
  public static List<ServicePlan> translate(
      ComposeProject loaded, Options options, Diagnostics diagnostics) {
    ComposeProject project = DirectoryVolumes.asBindMounts(loaded);
    reportUnsupported(project.model(), KeySchema.ROOT, diagnostics);
    checkUnique(project.allServices(), ObjectNames::dnsLabel, diagnostics);
    checkUnique(
        project.model().get("volumes"),
        key -> VolumeTranslator.objectName(project, "volumes", key),
        diagnostics);
    Map<String, String> serviceOwners = new HashMap<>();
    project
        .allServices()
        .entries()
        .keySet()
        .forEach(key -> {
          serviceOwners.put(ObjectNames.dnsLabel(key), key);
          serviceOwners.put(key.toLowerCase(Locale.ROOT), key);
        });
    List<ServicePlan> plans = new ArrayList<>();
    SizeLimit size = new SizeLimit();
    VolumeGroups groups = new VolumeGroups(project, options.bindMounts());
    List<ServiceContext> services =
        project.services().keySet().stream()
            .map(key -> new ServiceContext(project, key, options, diagnostics, size))
            .toList();
    for (ServiceContext service : services) {
      plans.add(service(service, serviceOwners, groups));
      ClusterFacts.annotate(service.get(), plans.getLast().workload());
    }
    return plans;
  }

  public static JsonObject namespace(String project) {
    return JsonObject.of(
        "apiVersion",
        "v1",
        "kind",
        "Namespace",
        "metadata",
        JsonObject.of("name", ObjectNames.namespace(project)));
  }

  private static ServicePlan service(
      ServiceContext service, Map<String, String> serviceOwners, VolumeGroups groups) {
    DockerOnlyValues.report(service);
    JsonObject container = ContainerTranslator.translate(service);
    JsonObject metadata = JsonObject.of("labels", NetworkPolicyTranslator.podLabels(service));
    JsonObject pod = PodTranslator.translate(service, metadata, container);
    VolumeTranslator volumes = new VolumeTranslator(service, pod, container);
    volumes.translate(groups.binds());
    SeLinuxLabels.translate(service, pod);
    PortTranslator ports = new PortTranslator(service, serviceOwners);
    ports.translate(metadata, container);
    List<ProjectObject> supporting = new ArrayList<>(volumes.objects());
    EnvironmentTranslator.translate(service, container, supporting).ifPresent(supporting::add);
    NetworkPolicyTranslator.translate(service, ports.publicPorts()).ifPresent(supporting::add);
    supporting.addAll(ports.services());
    warnOfMissingChecks(service);
    return new ServicePlan(
        WorkloadTranslator.translate(service, metadata, pod, groups, volumes.pvcTemplates()),
        supporting,
        volumes.external(),
        ports.privatePorts(),
        NetworkPolicyTranslator.attachment(service),
        startup(service.project(), service.key(), groups));
  }

  /** Leaves out the dependencies that are not selected. */
  public static ServicePlan.Startup startup(
      ComposeProject project, String key, VolumeGroups groups) {
    ComposeNode service = project.allServices().get(key);
    return new ServicePlan.Startup(
        service.get("depends_on").entries().entrySet().stream()
            .filter(entry -> project.services().containsKey(entry.getKey()))
            .map(entry ->
                new ServicePlan.Dependency(
                    ObjectNames.dnsLabel(entry.getKey()),
                    !entry.getValue().get("condition").is("service_started"),
                    entry.getValue().get("required").isTrue()))
            .toList(),
        ContainerTranslator.healthTimeout(service.get("healthcheck")),
        service.get("deploy", "update_config", "failure_action").is("rollback"),
        groups.of(service));
  }

  private static void warnOfMissingChecks(ServiceContext service) {
    service
        .get("depends_on")
        .entries()
        .forEach((key, dependency) -> {
          ComposeNode other = service.project().services().get(key);
          ComposeNode condition = dependency.get("condition");
          if (other != null
              && condition.is("service_healthy")
              && !ContainerTranslator.hasTest(other.get("healthcheck"))) {
            service
                .diagnostics()
                .warn(
                    condition,
                    key
                        + " has no health check in the file, and none is known of its image, so"
                        + " it is healthy once it runs");
          }
        });
  }

  /** Warns of the keys under {@code build} that are not passed to the builder. */
  public static void reportBuildKeys(ComposeProject project, Diagnostics diagnostics) {
    KeySchema build =
        KeySchema.ROOT
            .child("services")
            .flatMap(all -> all.child("*"))
            .flatMap(one -> one.child("build"))
            .orElseThrow();
    project
        .services()
        .values()
        .forEach(service -> reportUnsupported(service.get("build"), build, diagnostics));
  }

  private static void reportUnsupported(
      ComposeNode node, KeySchema schema, Diagnostics diagnostics) {
    if (!node.isSet() || new JsonObject().equals(node.toJson(text -> text))) {
      return;
    }
    switch (schema.support()) {
      case WARN -> {
        // A link implies "restart", which the user did not write.
        if (!node.location().key().equals("links")) {
          diagnostics.ignore(node, schema.reason());
        }
      }
      case REFUSE -> diagnostics.refuse(node, schema.reason());
      case TRANSLATE -> {
        BiConsumer<String, ComposeNode> visit =
            (key, child) ->
                schema.child(key).ifPresent(type -> reportUnsupported(child, type, diagnostics));
        node.entries().forEach(visit);
        node.items().forEach(item -> visit.accept("*", item));
      }
    }
  }

  private static void checkUnique(
      ComposeNode section, UnaryOperator<String> objectName, Diagnostics diagnostics) {
    Map<String, String> keys = new HashMap<>();
    section
        .entries()
        .forEach((key, node) -> {
          String other = keys.put(objectName.apply(key), key);
          if (other != null) {
            diagnostics.refuse(
                node, "it would have the same object name as '" + other + "'; rename one of them");
          }
        });
  }
}
