package kontiki.node.kubelet.pod;

import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Quantity;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import kontiki.node.kubelet.KubeletConfig;
import kontiki.node.kubelet.files.TreeDeletion;
import kontiki.node.kubelet.probe.Handlers;
import kontiki.node.kubelet.probe.ProbeCounts;
import kontiki.node.kubelet.runtime.ClusterObjects;
import kontiki.node.kubelet.runtime.ContainerSpec;
import kontiki.node.kubelet.runtime.HostsFile;
import kontiki.node.kubelet.runtime.PodPaths;
import kontiki.node.kubelet.runtime.RuntimeReader;
import kontiki.node.kubelet.runtime.SandboxSpec;
import kontiki.node.kubelet.volume.ImageVolumes;
import kontiki.node.kubelet.volume.SubPaths;
import kontiki.node.kubelet.volume.Volumes;
import kontiki.orchestrator.api.value.IpFamily;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The services that all pod workers share. All are thread-safe. */
record PodTools(
    KubeletConfig config,
    PodPaths paths,
    RuntimeReader reader,
    PodExecutor executor,
    ContainerLifecycle lifecycle,
    Admissions admissions,
    Handlers handlers,
    ProbeCounts probeCounts,
    ImagePulls pulls,
    Volumes volumes,
    LastWords lastWords,
    PodEvents events,
    PodStatusSink statuses,
    ClusterObjects objects,
    String runtimeName,
    Map<String, Quantity> nodeAllocatable,
    InstantSource clock) {
  private static final Logger LOG = LoggerFactory.getLogger(PodTools.class);
  private static final Path NODE_HOSTS = Path.of("/etc/hosts");

  static PodTools of(KubeletConfig config, PodParts parts) {
    PodPaths paths = new PodPaths(config.rootDir(), config.logDir());
    Handlers handlers = new Handlers(parts.runtime());
    EngineFeatures features = new EngineFeatures(parts.runtime());
    PodExecutor executor =
        new PodExecutor(
            new PodExecutor.Tools(
                parts.runtime(),
                features,
                new SandboxSpec(config, paths, parts.resolver()),
                new ContainerSpec(
                    paths,
                    parts.objects(),
                    new SubPaths(parts.mounts()),
                    new ContainerSpec.Node(
                        config.rootDir().resolve("seccomp"),
                        parts.nodeMemoryBytes(),
                        parts.cgroups().unified())),
                parts.cgroups(),
                paths,
                parts.objects(),
                parts.events()));
    return new PodTools(
        config,
        paths,
        new RuntimeReader(parts.runtime(), IpFamily.of(config.nodeIp())),
        executor,
        new ContainerLifecycle(parts.runtime(), handlers, parts.events(), parts.clock()),
        new Admissions(features, parts.gate(), parts.events(), parts.nodeAllocatable()),
        handlers,
        new ProbeCounts(),
        new ImagePulls(parts.runtime(), parts.events(), parts.credentials(), parts.clock()),
        new Volumes(
            paths,
            parts.objects(),
            parts.mounts(),
            parts.drivers(),
            new ImageVolumes(paths, parts.mounts(), parts.runtime())),
        new LastWords(paths),
        parts.events(),
        parts.statuses(),
        parts.objects(),
        parts.runtime().version().getRuntimeName(),
        parts.nodeAllocatable(),
        parts.clock());
  }

  String hosts(Pod pod, List<String> podIps) throws IOException {
    String node = Files.isReadable(NODE_HOSTS) ? Files.readString(NODE_HOSTS) : "";
    return HostsFile.of(pod, podIps, node, config.clusterDomain());
  }

  /** Deletes a pod's log directory. Failures are only logged. */
  void removeLogs(ObjectMeta pod) {
    removeTree(paths.logs(pod));
  }

  static void removeTree(Path root) {
    try {
      TreeDeletion.delete(root);
    } catch (IOException left) {
      LOG.warn("path={} event=not-deleted error={}", root, left.toString());
    }
  }
}
