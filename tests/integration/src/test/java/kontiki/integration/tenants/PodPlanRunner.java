package kontiki.integration.tenants;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodStatus;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.Volume;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import kontiki.node.cri.pb.ContainerConfig;
import kontiki.node.cri.pb.DNSConfig;
import kontiki.node.cri.pb.Image;
import kontiki.node.cri.pb.Int64Value;
import kontiki.node.cri.pb.PodSandboxConfig;
import kontiki.node.kubelet.plan.ContainerInstance;
import kontiki.node.kubelet.plan.ContainerSpecHash;
import kontiki.node.kubelet.plan.KubeletPodSpecLimits;
import kontiki.node.kubelet.plan.PodActionPlanner;
import kontiki.node.kubelet.plan.PodActions;
import kontiki.node.kubelet.plan.PodAdmissionChecks;
import kontiki.node.kubelet.plan.PodRuntimeState;
import kontiki.node.kubelet.plan.PodSpecContainers;
import kontiki.node.kubelet.plan.PodStatusGenerator;
import kontiki.node.kubelet.plan.PodStatusInputs;
import kontiki.node.kubelet.plan.ProbeResults;
import kontiki.node.kubelet.plan.RestartRules;
import kontiki.node.kubelet.plan.SandboxInstance;
import kontiki.node.kubelet.pod.PullSecretCredentials;
import kontiki.node.kubelet.runtime.ContainerConfigBuilder;
import kontiki.node.kubelet.runtime.ContainerConfigException;
import kontiki.node.kubelet.runtime.DownwardApiResolver;
import kontiki.node.kubelet.runtime.HostsFile;
import kontiki.node.kubelet.runtime.KubeletApiObjectLookup;
import kontiki.node.kubelet.runtime.PodPaths;
import kontiki.node.kubelet.runtime.ProbeCommandExpander;
import kontiki.node.kubelet.runtime.SandboxConfigBuilder;
import kontiki.node.kubelet.runtime.SubPathAccessor;
import kontiki.node.kubelet.settings.KubeletConfig;
import kontiki.node.kubelet.settings.KubeletSettings;
import kontiki.node.kubelet.userns.IdRange;
import kontiki.orchestrator.client.Json;

/** Runs an admitted pod through the planners of its sandbox, containers and status. */
final class PodPlanRunner {
  private static final Instant NOW = Instant.parse("2026-01-03T00:00:00Z");
  private static final List<String> NODE_IPS = List.of("192.0.2.1");
  private static final List<String> POD_IPS = List.of("10.244.0.2");
  private static final Image IMAGE =
      Image.newBuilder().setId("sha256:0").setUid(Int64Value.newBuilder().setValue(1000)).build();
  static final Map<String, Quantity> ALLOCATABLE =
      Map.of(
          "cpu",
          new Quantity("64"),
          "memory",
          new Quantity("64Gi"),
          "ephemeral-storage",
          new Quantity("1Ti"),
          "hugepages-2Mi",
          new Quantity("1Gi"),
          "pods",
          new Quantity("110"));

  /** Far below the API server's limit for a pod, so that a status can always be stored. */
  private static final int MAX_STATUS_BYTES = 1 << 20;

  private final Path directory;

  PodPlanRunner(Path directory) {
    this.directory = directory;
  }

  /** Adds the sandbox, the containers and the last status to the results. */
  void run(Pod pod, KubeletApiObjectLookup objects, List<Object> results) {
    KubeletConfig config =
        new KubeletConfig(
            "n1",
            List.of(NODE_IPS.getFirst()),
            directory,
            directory,
            0,
            List.of("10.96.0.10"),
            "cluster.local",
            "pause",
            "/",
            KubeletSettings.DEFAULT);
    PodPaths paths = new PodPaths(directory, directory);
    PodSandboxConfig sandbox;
    try {
      sandbox = new SandboxConfigBuilder(config, paths, DNSConfig::getDefaultInstance).of(pod, 0);
    } catch (IllegalArgumentException documented) {
      // A subclass of the documented exception would be unintended.
      assertThat(documented).isExactlyInstanceOf(IllegalArgumentException.class);
      return;
    }
    assertThat(
            sandbox.toBuilder()
                .clearDnsConfig()
                .clearLinux()
                .clearPortMappings()
                .build()
                .getSerializedSize())
        .isLessThan(2 * KubeletPodSpecLimits.MAX_METADATA_BYTES);
    results.add(sandbox);
    results.add(HostsFile.of(pod, POD_IPS, "", config.clusterDomain(), config.hostGatewayIp()));
    ContainerConfigBuilder builder =
        new ContainerConfigBuilder(
            paths,
            objects,
            new EmptyVolumes(),
            new ContainerConfigBuilder.NodeInfo(directory, 64L << 30, true));
    List<SandboxInstance> sandboxes =
        List.of(
            new SandboxInstance(
                "s", 0, true, Boolean.TRUE.equals(pod.getSpec().getHostNetwork()), NOW, POD_IPS));
    List<ContainerInstance> runs = new ArrayList<>();
    Map<String, PodStatusInputs.StatusReason> waiting = new HashMap<>();
    List<PodActions.Start> starts;
    do {
      starts =
          PodActionPlanner.decide(
                  new PodActionPlanner.Input(
                      pod.getSpec(),
                      false,
                      new PodRuntimeState(sandboxes, runs),
                      ProbeResults.HEALTHY,
                      Map.of(),
                      NOW))
              .starts();
      for (PodActions.Start start : starts) {
        Container container = PodSpecContainers.named(pod.getSpec(), start.name());
        try {
          results.add(
              new PullSecretCredentials(objects, (_, _, _, _, _) -> {})
                  .of(pod, container.getImage()));
          results.add(configure(builder, pod, container));
          runs.add(started(pod, container));
        } catch (ContainerConfigException documented) {
          waiting.put(
              start.name(),
              new PodStatusInputs.StatusReason(
                  "CreateContainerConfigError", documented.getMessage()));
        }
      }
    } while (!starts.isEmpty() && waiting.isEmpty());
    results.add(afterFailure(pod, sandboxes));
    results.add(status(pod, new PodRuntimeState(sandboxes, runs), waiting, Optional.empty()));
  }

  /** Returns the actions and the status after every container has exited with 1. */
  private static List<Object> afterFailure(Pod pod, List<SandboxInstance> sandboxes) {
    PodRuntimeState runs =
        new PodRuntimeState(
            sandboxes,
            PodSpecContainers.all(pod.getSpec()).stream()
                .map(container -> instance(container, true, 1))
                .toList());
    runs = runs.withReset(Set.copyOf(RestartRules.instancesToReset(pod.getSpec(), runs)));
    return List.of(
        PodActionPlanner.decide(
            new PodActionPlanner.Input(
                pod.getSpec(), false, runs, ProbeResults.HEALTHY, Map.of(), NOW)),
        status(pod, runs, Map.of(), Optional.empty()));
  }

  private ContainerConfig configure(ContainerConfigBuilder builder, Pod pod, Container container) {
    if (container.getLivenessProbe() != null && container.getLivenessProbe().getExec() != null) {
      assertThat(
              ProbeCommandExpander.expand(
                  container, container.getLivenessProbe().getExec().getCommand()))
          .isNotEmpty();
    }
    Map<String, Path> volumes =
        pod.getSpec().getVolumes().stream()
            .collect(Collectors.toMap(Volume::getName, _ -> directory));
    var context =
        new ContainerConfigBuilder.RunContext(
            new DownwardApiResolver(POD_IPS, NODE_IPS, ALLOCATABLE),
            volumes,
            IMAGE,
            0,
            null,
            () -> true);
    return builder.build(
        pod,
        PodAdmissionChecks.withAppArmorAnnotation(pod, container),
        context,
        config ->
            Boolean.FALSE.equals(pod.getSpec().getHostUsers())
                ? new IdRange(65536, 65536).applyTo(config, pod.getSpec(), container)
                : config);
  }

  /** Init containers have succeeded, and all others are running. */
  private static ContainerInstance started(Pod pod, Container container) {
    boolean done =
        !PodSpecContainers.isSidecar(container)
            && pod.getSpec().getInitContainers().contains(container);
    return instance(container, done, 0);
  }

  private static ContainerInstance instance(Container container, boolean done, int exitCode) {
    return new ContainerInstance(
        container.getName(),
        "s",
        container.getName(),
        0,
        done ? ContainerInstance.State.EXITED : ContainerInstance.State.RUNNING,
        new ContainerInstance.Times(NOW, NOW, done ? NOW : null),
        new ContainerInstance.Exit(exitCode, "", ""),
        new ContainerInstance.Source("image", IMAGE.getId(), ContainerSpecHash.of(container)),
        null,
        null);
  }

  static PodStatus status(
      Pod pod,
      PodRuntimeState runs,
      Map<String, PodStatusInputs.StatusReason> waiting,
      Optional<PodStatusInputs.StatusReason> refusal) {
    PodStatus status =
        PodStatusGenerator.of(
            new PodStatusInputs(
                pod,
                runs,
                ProbeResults.HEALTHY,
                waiting,
                Map.of(),
                Map.of(),
                refusal.isPresent(),
                refusal.orElse(null),
                new PodStatusInputs.NodeFacts(NODE_IPS, () -> false),
                NOW),
            "containerd");
    assertThat(Json.write(status).length).isLessThan(MAX_STATUS_BYTES);
    return status;
  }

  private static final class EmptyVolumes implements SubPathAccessor {
    @Override
    public void bindSubPath(Path volume, String relative, Path place) {}

    @Override
    public void createMountPoint(Path volume, String relative, Path source) {}

    @Override
    public Optional<String> readText(Path volume, String relative) {
      return Optional.empty();
    }
  }
}
