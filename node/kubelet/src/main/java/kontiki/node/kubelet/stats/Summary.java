package kontiki.node.kubelet.stats;

import io.fabric8.kubernetes.api.model.Pod;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import kontiki.node.cri.pb.FilesystemUsage;
import kontiki.node.kubelet.KubeletConfig;
import kontiki.node.kubelet.csi.DriverFigures;
import kontiki.node.kubelet.runtime.PodPaths;

/**
 * Builds the {@code /stats/summary} response in the format of Kubernetes' Summary API v1alpha1.
 * {@code usageNanoCores} is present from the second request on.
 */
final class Summary {
  private final KubeletConfig config;
  private final PodPaths paths;
  private final long nodeMemory;
  private final Rates rates;
  private final VolumeFigures volumes = new VolumeFigures();
  private final DriverFigures drivers;

  Summary(KubeletConfig config, long nodeMemoryBytes, Rates rates, DriverFigures drivers) {
    this.config = config;
    this.paths = new PodPaths(config.rootDir(), config.logDir());
    this.nodeMemory = nodeMemoryBytes;
    this.rates = rates;
    this.drivers = drivers;
  }

  /** Builds a summary of only CPU and memory, for clients that poll frequently. */
  Map<String, Object> brief(Reading reading) {
    List<Object> pods = new ArrayList<>();
    for (Reading.OfPod pod : reading.pods()) {
      List<Object> containers = new ArrayList<>();
      pod.containers().forEach(container -> containers.add(container(container)));
      pods.add(pod(pod, containers));
    }
    return both(node(reading), pods);
  }

  /** Builds the full summary. */
  Map<String, Object> full(
      Reading reading, List<NetworkInterface> interfaces, List<FilesystemUsage> imageDisks) {
    Instant now = reading.at();
    Map<String, Object> node = node(reading);
    node.put("network", network(interfaces, now));
    Disk disk = Disk.of(config.rootDir(), now);
    node.put("fs", disk.whole());
    if (!imageDisks.isEmpty()) {
      FilesystemUsage first = imageDisks.getFirst();
      Disk imageDisk = Disk.of(Path.of(first.getFsId().getMountpoint()), now);
      Content images =
          new Content(first.getUsedBytes().getValue(), first.getInodesUsed().getValue());
      node.put("runtime", Map.of("imageFs", imageDisk.used(images)));
    }
    node.put("rlimit", Machine.processes(now));
    List<Object> pods = new ArrayList<>();
    for (Reading.OfPod pod : reading.pods()) {
      VolumeFigures.OfPod its =
          volumes.read(paths.pod(pod.pod().getMetadata().getUid()).resolve("volumes"), disk);
      Content used = its.total();
      List<Object> containers = new ArrayList<>();
      for (Reading.OfContainer container : pod.containers()) {
        Map<String, Object> all = container(container);
        Path directory = paths.logs(pod.pod().getMetadata()).resolve(container.name());
        Content logs = Content.of(directory);
        all.put("rootfs", disk.used(container.written()));
        all.put("logs", disk.used(logs));
        used = used.plus(container.written()).plus(logs);
        containers.add(all);
      }
      Map<String, Object> all = pod(pod, containers);
      all.put("network", network(pod.interfaces(), now));
      List<Object> mounted = new ArrayList<>(its.volumes());
      mounted.addAll(drivers.of(pod.pod()));
      all.put("volume", mounted);
      all.put("ephemeral-storage", disk.used(used));
      all.put("process_stats", Map.of("process_count", pod.processes()));
      pods.add(all);
    }
    return both(node, pods);
  }

  private static Map<String, Object> both(Map<String, Object> node, List<Object> pods) {
    Map<String, Object> summary = new LinkedHashMap<>();
    summary.put("node", node);
    summary.put("pods", pods);
    return summary;
  }

  private Map<String, Object> node(Reading reading) {
    Map<String, Object> node = new LinkedHashMap<>();
    node.put("nodeName", config.nodeName());
    node.put("startTime", Machine.bootedAt().toString());
    reading
        .node()
        .ifPresent(usage -> {
          Map<String, Object> memory = memory(usage);
          memory.put("availableBytes", Math.max(0, nodeMemory - usage.workingSetBytes()));
          node.put("cpu", cpu("/", usage));
          node.put("memory", memory);
        });
    return node;
  }

  private Map<String, Object> pod(Reading.OfPod reading, List<Object> containers) {
    Pod pod = reading.pod();
    String started = pod.getStatus() == null ? null : pod.getStatus().getStartTime();
    Map<String, Object> all = new LinkedHashMap<>();
    all.put(
        "podRef",
        Map.of(
            "name", reading.name(),
            "namespace", reading.namespace(),
            "uid", pod.getMetadata().getUid()));
    all.put("startTime", started == null ? pod.getMetadata().getCreationTimestamp() : started);
    all.put("containers", containers);
    reading.usage().ifPresent(usage -> addUsage(all, reading.cgroup(), usage));
    return all;
  }

  private Map<String, Object> container(Reading.OfContainer reading) {
    Map<String, Object> container = new LinkedHashMap<>();
    container.put("name", reading.name());
    container.put("startTime", reading.startedAt().toString());
    addUsage(container, reading.id(), reading.usage());
    return container;
  }

  private void addUsage(Map<String, Object> to, String id, Usage usage) {
    to.put("cpu", cpu(id, usage));
    to.put("memory", memory(usage));
  }

  private Map<String, Object> cpu(String id, Usage usage) {
    Map<String, Object> cpu = new LinkedHashMap<>();
    cpu.put("time", usage.at().toString());
    rates.nanoCores(id, usage).ifPresent(rate -> cpu.put("usageNanoCores", rate));
    cpu.put("usageCoreNanoSeconds", usage.cpuNanos());
    return cpu;
  }

  private static Map<String, Object> memory(Usage usage) {
    Map<String, Object> memory = new LinkedHashMap<>();
    memory.put("time", usage.at().toString());
    memory.put("usageBytes", usage.memoryBytes());
    memory.put("workingSetBytes", usage.workingSetBytes());
    memory.put("rssBytes", usage.rssBytes());
    memory.put("pageFaults", usage.pageFaults());
    memory.put("majorPageFaults", usage.majorPageFaults());
    return memory;
  }

  /** As in Kubernetes, the first interface's stats are also reported at the top level. */
  private static Map<String, Object> network(List<NetworkInterface> interfaces, Instant now) {
    Map<String, Object> network = new LinkedHashMap<>();
    network.put("time", now.toString());
    if (!interfaces.isEmpty()) {
      network.putAll(of(interfaces.getFirst()));
    }
    network.put("interfaces", interfaces.stream().map(Summary::of).toList());
    return network;
  }

  private static Map<String, Object> of(NetworkInterface each) {
    Map<String, Object> counts = new LinkedHashMap<>();
    counts.put("name", each.name());
    counts.put("rxBytes", each.rxBytes());
    counts.put("rxErrors", each.rxErrors());
    counts.put("txBytes", each.txBytes());
    counts.put("txErrors", each.txErrors());
    return counts;
  }
}
