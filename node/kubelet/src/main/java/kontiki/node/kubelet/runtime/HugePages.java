package kontiki.node.kubelet.runtime;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.PodSpec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import kontiki.node.cri.pb.HugepageLimit;
import kontiki.node.kubelet.files.DirectoryListing;
import kontiki.node.kubelet.plan.PodCgroupResourceCalculator;
import kontiki.node.kubelet.plan.PodResizePlanner;
import kontiki.node.kubelet.plan.PodResourceRequests;
import kontiki.orchestrator.api.value.Quantity;

/** Reads and converts amounts of huge pages. Each map is from a resource name to bytes. */
public final class HugePages {
  public static final String PREFIX = "hugepages-";
  public static final String MEDIUM = "HugePages";

  private HugePages() {}

  /** Reads the pools in a directory such as {@code /sys/kernel/mm/hugepages}. */
  public static Map<String, Long> read(Path directory) throws IOException {
    Map<String, Long> pools = new TreeMap<>();
    for (Path pool : DirectoryListing.of(directory)) {
      long size = Long.parseLong(pool.getFileName().toString().replaceAll("\\D", "")) << 10;
      pools.put(
          PREFIX + Quantity.ofBytes(size),
          size * Long.parseLong(Files.readString(pool.resolve("nr_hugepages")).strip()));
    }
    return pools;
  }

  /** Returns what a pod requests in total, without the sizes that it requests none of. */
  public static Map<String, Long> ofPod(PodSpec spec) {
    Map<String, Long> bytes = new TreeMap<>();
    if (PodResizePlanner.resources(spec).values().stream()
            .flatMap(one -> one.getLimits().keySet().stream())
            .anyMatch(name -> name.startsWith(PREFIX))
        || !spec.getOverhead().isEmpty()) {
      PodResourceRequests.of(spec)
          .amounts()
          .byName()
          .forEach((name, amount) -> {
            if (name.matches(PREFIX + "[1-9]\\d{0,3}[KMG]i") && amount.signum() > 0) {
              bytes.put(name, amount.units());
            }
          });
    }
    return bytes;
  }

  /**
   * Returns a container's limits for the sizes that its pod uses. The pod's cgroup forbids the
   * others.
   */
  static List<HugepageLimit> ofContainer(PodSpec spec, Container container) {
    return ofPod(spec).keySet().stream()
        .map(name -> {
          var own = PodCgroupResourceCalculator.limit(container, name);
          return HugepageLimit.newBuilder()
              .setPageSize(kernelName(name))
              .setLimit(
                  PodCgroupResourceCalculator.bytes(
                      own != null ? own : PodCgroupResourceCalculator.podLevelLimit(spec, name)))
              .build();
        })
        .toList();
  }

  /** Returns the options of the hugetlbfs mount for an emptyDir volume with this medium. */
  public static String mountOptions(PodSpec spec, String medium) throws IOException {
    Map<String, Long> requested = ofPod(spec);
    if (!medium.equals(MEDIUM)) {
      requested.keySet().retainAll(Set.of(medium.replace(MEDIUM + "-", PREFIX)));
    }
    if (requested.size() != 1) {
      throw new IOException(
          requested.isEmpty()
              ? "medium "
                  + medium
                  + ": hugePages storage requested, but there is no resource request for huge pages"
              : "medium: "
                  + medium
                  + " can't be used if container requests multiple huge page sizes");
    }
    Map.Entry<String, Long> only = requested.entrySet().iterator().next();
    return "pagesize=" + kernelName(only.getKey()).replace("B", "") + ",size=" + only.getValue();
  }

  /** Returns the page size as cgroups spell it: {@code 2MB} for {@code hugepages-2Mi}. */
  static String kernelName(String resource) {
    return resource.substring(PREFIX.length()).replace('i', 'B');
  }
}
