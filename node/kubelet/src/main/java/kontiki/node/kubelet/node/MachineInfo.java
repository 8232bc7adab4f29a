package kontiki.node.kubelet.node;

import io.fabric8.kubernetes.api.model.NodeSwapStatus;
import io.fabric8.kubernetes.api.model.NodeSystemInfo;
import io.fabric8.kubernetes.api.model.NodeSystemInfoBuilder;
import io.fabric8.kubernetes.api.model.Quantity;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import kontiki.node.cri.pb.VersionResponse;
import kontiki.node.kubelet.image.Architecture;
import kontiki.node.kubelet.plan.PodCgroupResourceCalculator.PodLimits;
import kontiki.node.kubelet.plan.PodResourceRequests;
import kontiki.node.kubelet.runtime.HugePages;
import kontiki.node.kubelet.settings.KubeletConfig;
import kontiki.node.kubelet.settings.ReservedResources;
import kontiki.orchestrator.api.quota.Amounts;

/**
 * The host's system information and resources, read once at startup.
 *
 * @param capacity cpu, memory, ephemeral-storage, hugepages and pods
 * @param allocatable the part of the capacity that pods can request
 * @param podLimits the cgroup limits for all pods together
 * @param memoryBytes the host's total memory
 */
public record MachineInfo(
    NodeSystemInfo info,
    Map<String, Quantity> capacity,
    Map<String, Quantity> allocatable,
    PodLimits podLimits,
    long memoryBytes,
    long swapBytes) {
  private static final Path HUGE_PAGES = Path.of("/sys/kernel/mm/hugepages");

  /** Returns the bytes of the resource {@code memory}, and of each size of huge pages. */
  public static Map<String, Long> readMemory() throws IOException {
    Map<String, Long> memory = new TreeMap<>(HugePages.read(HUGE_PAGES));
    memory.put("memory", memoryInfo("MemTotal"));
    return memory;
  }

  /**
   * Reads the host's information. A missing file leaves its field empty.
   *
   * @throws IllegalArgumentException if reservations exceed the capacity
   */
  public static MachineInfo read(KubeletConfig config, VersionResponse runtimeVersion)
      throws IOException {
    long memory = memoryInfo("MemTotal");
    Map<String, Quantity> capacity = new LinkedHashMap<>();
    int cpus = Runtime.getRuntime().availableProcessors();
    capacity.put("cpu", new Quantity(Integer.toString(cpus)));
    capacity.put("memory", new Quantity(memory / 1024 + "Ki"));
    long disk = Files.getFileStore(config.rootDir()).getTotalSpace();
    capacity.put("ephemeral-storage", new Quantity(disk / 1024 + "Ki"));
    capacity.put(
        "pods", new Quantity(Long.toString(config.settings().node().status().podCapacity(cpus))));
    HugePages.read(HUGE_PAGES)
        .forEach((name, bytes) ->
            capacity.put(
                name,
                new Quantity(kontiki.orchestrator.api.value.Quantity.ofBytes(bytes).toString())));
    long swap = memoryInfo("SwapTotal");
    String machineId = firstLine(Path.of("/etc/machine-id"));
    String product = firstLine(Path.of("/sys/class/dmi/id/product_uuid"));
    NodeSystemInfo info =
        new NodeSystemInfoBuilder()
            .withArchitecture(Architecture.host().oci())
            .withOperatingSystem("linux")
            .withKernelVersion(firstLine(Path.of("/proc/sys/kernel/osrelease")))
            .withBootID(firstLine(Path.of("/proc/sys/kernel/random/boot_id")))
            .withMachineID(machineId)
            .withSystemUUID(product.isEmpty() ? machineId : product)
            .withOsImage(osImage())
            .withContainerRuntimeVersion(
                runtimeVersion.getRuntimeName()
                    + "://"
                    + runtimeVersion.getRuntimeVersion().replaceFirst("[~+].*", ""))
            .withKubeletVersion(KubeletConfig.VERSION)
            .withKubeProxyVersion("")
            .withSwap(swap == 0 ? null : new NodeSwapStatus(swap))
            .withRunningInUserNamespace(isUserNamespace(Path.of("/proc/self/uid_map")))
            .build();
    ReservedResources reserved = config.settings().resources().reserved();
    Amounts total = PodResourceRequests.amounts(capacity);
    Amounts unreserved =
        config.settings().cgroups().enforceAllocatable() ? reserved.subtractFrom(total) : total;
    return new MachineInfo(
        info,
        capacity,
        reserved.allocatable(total, config.settings().resources().pressure()),
        PodLimits.forAllPods(
            amount(unreserved, "cpu").milli(), amount(unreserved, "memory").units()),
        memory,
        swap);
  }

  /** Returns the memory that is reserved for huge pages, which no working set includes. */
  public long hugePageBytes() {
    return capacity.entrySet().stream()
        .filter(entry -> entry.getKey().startsWith(HugePages.PREFIX))
        .mapToLong(entry -> entry.getValue().getNumericalAmount().longValue())
        .sum();
  }

  private static kontiki.orchestrator.api.value.Quantity amount(Amounts amounts, String resource) {
    return Objects.requireNonNull(amounts.get(resource));
  }

  private static long memoryInfo(String field) throws IOException {
    for (String line : lines(Path.of("/proc/meminfo"))) {
      if (line.startsWith(field + ":")) {
        return Long.parseLong(line.replaceAll("\\D", "")) * 1024;
      }
    }
    throw new IOException(field + " not found in /proc/meminfo");
  }

  /** The initial namespace maps all IDs to themselves. Without the file, there is no other. */
  static boolean isUserNamespace(Path uidMap) throws IOException {
    return Files.exists(uidMap) && !firstLine(uidMap).matches("0\\s+0\\s+4294967295");
  }

  private static String osImage() throws IOException {
    return lines(Path.of("/etc/os-release")).stream()
        .filter(line -> line.startsWith("PRETTY_NAME="))
        .map(line -> line.substring("PRETTY_NAME=".length()).replace("\"", ""))
        .findFirst()
        .orElse("Linux");
  }

  private static String firstLine(Path file) throws IOException {
    List<String> lines = lines(file);
    return lines.isEmpty() ? "" : lines.getFirst().strip();
  }

  private static List<String> lines(Path file) throws IOException {
    return Files.isReadable(file) ? Files.readAllLines(file) : List.of();
  }
}
