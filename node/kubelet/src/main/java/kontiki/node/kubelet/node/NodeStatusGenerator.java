package kontiki.node.kubelet.node;

import io.fabric8.kubernetes.api.model.ContainerImage;
import io.fabric8.kubernetes.api.model.ContainerImageBuilder;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeAddress;
import io.fabric8.kubernetes.api.model.NodeBuilder;
import io.fabric8.kubernetes.api.model.NodeCondition;
import io.fabric8.kubernetes.api.model.NodeConditionBuilder;
import io.fabric8.kubernetes.api.model.NodeRuntimeHandler;
import io.fabric8.kubernetes.api.model.NodeRuntimeHandlerBuilder;
import io.fabric8.kubernetes.api.model.NodeStatus;
import io.fabric8.kubernetes.api.model.NodeStatusBuilder;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.OwnerReferenceBuilder;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import kontiki.node.cri.pb.Image;
import kontiki.node.cri.pb.RuntimeCondition;
import kontiki.node.cri.pb.RuntimeFeatures;
import kontiki.node.cri.pb.RuntimeHandler;
import kontiki.node.cri.pb.StatusResponse;
import kontiki.node.kubelet.pressure.PressureCondition;
import kontiki.node.kubelet.runtime.SeLinuxRelabelPolicy;
import kontiki.node.kubelet.settings.KubeletConfig;
import kontiki.orchestrator.client.Timestamps;

/** Builds the Node object and its status. Has no side effects. */
public final class NodeStatusGenerator {
  /** Users can pull one image under any number of tags, and the Node object has to stay small. */
  static final int MAX_NAMES_PER_IMAGE = 5;

  /** What the scheduler and the API server may rely on for this node (KEP-5328). Sorted. */
  private static final List<String> DECLARED_FEATURES =
      List.of(
          "InPlacePodLevelResourcesVerticalScaling",
          "InPlacePodVerticalScalingInitContainers",
          "RestartAllContainersOnContainerExits");

  /** The health of the container runtime. The problem is empty if the runtime can run pods. */
  public record RuntimeHealth(
      String problem, List<RuntimeHandler> handlers, RuntimeFeatures features) {
    public static final RuntimeHealth HEALTHY = new RuntimeHealth("");

    /** The conditions that the CRI requires. */
    private static final Set<String> REQUIRED_CONDITIONS = Set.of("RuntimeReady", "NetworkReady");

    public RuntimeHealth(String problem) {
      this(problem, List.of(), RuntimeFeatures.getDefaultInstance());
    }

    public boolean isHealthy() {
      return problem.isEmpty();
    }

    /**
     * Interprets a CRI status response, using the upstream kubelet's messages. Other conditions,
     * such as deprecation warnings, do not affect pods and are ignored.
     */
    public static RuntimeHealth of(StatusResponse response) {
      for (RuntimeCondition condition : response.getStatus().getConditionsList()) {
        if (REQUIRED_CONDITIONS.contains(condition.getType()) && !condition.getStatus()) {
          String summary =
              condition.getType().equals("NetworkReady")
                  ? "container runtime network not ready"
                  : "container runtime not ready";
          return new RuntimeHealth(
              "%s: %s=false reason:%s message:%s"
                  .formatted(
                      summary, condition.getType(), condition.getReason(), condition.getMessage()));
        }
      }
      return new RuntimeHealth(
          "",
          response.getRuntimeHandlersList().stream()
              .sorted(Comparator.comparing(RuntimeHandler::getName))
              .toList(),
          response.getFeatures());
    }
  }

  private NodeStatusGenerator() {}

  /** Returns the labels of a new Node. */
  static Map<String, String> labels(KubeletConfig config, MachineInfo machineInfo) {
    Map<String, String> labels = new LinkedHashMap<>();
    labels.put("beta.kubernetes.io/arch", machineInfo.info().getArchitecture());
    labels.put("beta.kubernetes.io/os", "linux");
    labels.put("kubernetes.io/arch", machineInfo.info().getArchitecture());
    labels.put("kubernetes.io/hostname", config.nodeName());
    labels.put("kubernetes.io/os", "linux");
    labels.putAll(config.settings().node().registration().labels());
    return labels;
  }

  /** Returns the Node to register. */
  static Node node(KubeletConfig config, MachineInfo machineInfo, NodeStatus status) {
    return new NodeBuilder()
        .withNewMetadata()
        .withName(config.nodeName())
        .withLabels(labels(config, machineInfo))
        .addToAnnotations("volumes.kubernetes.io/controller-managed-attach-detach", "true")
        // With this, 'compose up' gives pods that share a volume the same SELinux level.
        .addToAnnotations(
            SeLinuxRelabelPolicy.isEnabled(Path.of("/"))
                ? Map.of("kontiki.io/selinux", "true")
                : Map.of())
        .endMetadata()
        .withNewSpec()
        .withTaints(config.settings().node().registration().taints())
        .endSpec()
        .withStatus(status)
        .build();
  }

  /** Returns the owner reference for an object that is deleted together with the Node. */
  public static OwnerReference ownerReference(Node node) {
    return new OwnerReferenceBuilder()
        .withApiVersion("v1")
        .withKind("Node")
        .withName(node.getMetadata().getName())
        .withUid(node.getMetadata().getUid())
        .build();
  }

  private static List<NodeAddress> addresses(KubeletConfig config) {
    return Stream.concat(
            config.nodeIps().stream().map(address -> new NodeAddress(address, "InternalIP")),
            Stream.of(new NodeAddress(config.nodeName(), "Hostname")))
        .toList();
  }

  /** Returns the current status. Transition times come from the last reported conditions. */
  static NodeStatus status(
      KubeletConfig config,
      MachineInfo machineInfo,
      RuntimeHealth health,
      NodePressureState state,
      List<Image> images,
      List<NodeCondition> previous,
      Instant now) {
    Set<PressureCondition> pressures = state.pressures();
    return new NodeStatusBuilder()
        .withAddresses(addresses(config))
        .withCapacity(machineInfo.capacity())
        .withAllocatable(machineInfo.allocatable())
        .withNewDaemonEndpoints()
        .withNewKubeletEndpoint(config.port())
        .endDaemonEndpoints()
        .withNodeInfo(machineInfo.info())
        .withDeclaredFeatures(DECLARED_FEATURES)
        .withRuntimeHandlers(health.handlers().stream().map(NodeStatusGenerator::handler).toList())
        .withNewFeatures(health.features().getSupplementalGroupsPolicy())
        .withImages(images(images, config.settings().node().status().maxImages()))
        .withConditions(
            pressure(previous, now, PressureCondition.MEMORY, pressures),
            pressure(previous, now, PressureCondition.DISK, pressures),
            pressure(previous, now, PressureCondition.PROCESSES, pressures),
            health.isHealthy()
                ? condition(
                    previous, now, "Ready", true, "KubeletReady", "kubelet is posting ready status")
                : condition(previous, now, "Ready", false, "KubeletNotReady", health.problem()))
        .addAllToConditions(logRotation(previous, now, state.logProblem()))
        .build();
  }

  private static NodeRuntimeHandler handler(RuntimeHandler handler) {
    return new NodeRuntimeHandlerBuilder()
        .withName(handler.getName())
        .withNewFeatures()
        .withRecursiveReadOnlyMounts(handler.getFeatures().getRecursiveReadOnlyMounts())
        .withUserNamespaces(handler.getFeatures().getUserNamespaces())
        .endFeatures()
        .build();
  }

  /** A node that never had the problem has only Kubernetes' conditions. */
  private static List<NodeCondition> logRotation(
      List<NodeCondition> previous, Instant now, String problem) {
    String type = "LogRotationFailing";
    if (!problem.isEmpty()) {
      return List.of(condition(previous, now, type, true, "KubeletCannotRotateLogs", problem));
    }
    return previous.stream().anyMatch(one -> type.equals(one.getType()))
        ? List.of(
            condition(
                previous, now, type, false, "KubeletRotatesLogs", "kubelet rotates container logs"))
        : List.of();
  }

  private static List<ContainerImage> images(List<Image> images, int maxImages) {
    return images.stream()
        .filter(image -> image.getRepoTagsCount() + image.getRepoDigestsCount() > 0)
        .sorted(Comparator.comparingLong(Image::getSize).reversed().thenComparing(Image::getId))
        .limit(maxImages)
        .map(image ->
            new ContainerImageBuilder()
                .addAllToNames(
                    Stream.concat(
                            image.getRepoDigestsList().stream(), image.getRepoTagsList().stream())
                        .limit(MAX_NAMES_PER_IMAGE)
                        .toList())
                .withSizeBytes(image.getSize())
                .build())
        .toList();
  }

  private static NodeCondition pressure(
      List<NodeCondition> previous,
      Instant now,
      PressureCondition kind,
      Set<PressureCondition> pressures) {
    boolean active = pressures.contains(kind);
    String reason =
        switch (kind) {
          case MEMORY -> active ? "KubeletHasInsufficientMemory" : "KubeletHasSufficientMemory";
          case DISK -> active ? "KubeletHasDiskPressure" : "KubeletHasNoDiskPressure";
          case PROCESSES -> active ? "KubeletHasInsufficientPID" : "KubeletHasSufficientPID";
        };
    String amount = active ? "insufficient" : "sufficient";
    String message =
        switch (kind) {
          case MEMORY -> "kubelet has " + amount + " memory available";
          case DISK -> active ? "kubelet has disk pressure" : "kubelet has no disk pressure";
          case PROCESSES -> "kubelet has " + amount + " PID available";
        };
    return condition(previous, now, kind.condition(), active, reason, message);
  }

  private static NodeCondition condition(
      List<NodeCondition> previous,
      Instant now,
      String type,
      boolean active,
      String reason,
      String message) {
    String status = active ? "True" : "False";
    String time = Timestamps.format(now);
    String since =
        previous.stream()
            .filter(one -> one.getType().equals(type))
            .findFirst()
            .filter(old -> status.equals(old.getStatus()))
            .map(NodeCondition::getLastTransitionTime)
            .orElse(time);
    return new NodeConditionBuilder()
        .withType(type)
        .withStatus(status)
        .withReason(reason)
        .withMessage(message)
        .withLastHeartbeatTime(time)
        .withLastTransitionTime(since)
        .build();
  }
}
