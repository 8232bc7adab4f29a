package kontiki.node.kubelet.settings;

import java.util.List;
import java.util.Objects;
import java.util.Set;
import kontiki.orchestrator.api.tree.JsonObject;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * How the kubelet limits pods.
 *
 * @param driver applies only if the container runtime does not report its own
 * @param limitedSwap whether Burstable pods may swap
 * @param enforceAllocatable whether all pods together are limited to the node's allocatable
 * @param cpuCfsQuota whether CPU limits are enforced
 * @param singleProcessOomKill whether an OOM kill spares the container's other processes
 */
public record CgroupSettings(
    Driver driver,
    boolean limitedSwap,
    boolean enforceAllocatable,
    boolean cpuCfsQuota,
    boolean singleProcessOomKill) {
  private static final Logger LOG = LoggerFactory.getLogger(CgroupSettings.class);

  private static final Set<String> RESERVED_LEVELS =
      Set.of(
          "system-reserved",
          "system-reserved-compressible",
          "kube-reserved",
          "kube-reserved-compressible");

  public static final CgroupSettings DEFAULT = of(new JsonObject());

  /** What creates cgroups. The kubelet and the container runtime must use the same. */
  public enum Driver {
    CGROUPFS,
    SYSTEMD
  }

  /** Parses the cgroup fields of a KubeletConfiguration and removes them from it. */
  static CgroupSettings of(JsonObject fields) {
    Object swap = fields.remove("memorySwap");
    if (swap != null && !(swap instanceof JsonObject)) {
      throw new IllegalArgumentException("memorySwap: must be a map with swapBehavior");
    }
    JsonObject memorySwap = swap instanceof JsonObject object ? object : new JsonObject();
    return new CgroupSettings(
        isSecond(fields, "cgroupDriver", "cgroupfs", "systemd") ? Driver.SYSTEMD : Driver.CGROUPFS,
        isSecond(memorySwap, "swapBehavior", "NoSwap", "LimitedSwap"),
        enforcesPods(fields.remove("enforceNodeAllocatable")),
        !isSecond(fields, "cpuCFSQuota", "true", "false"),
        isSecond(fields, "singleProcessOOMKill", "false", "true"));
  }

  public CgroupSettings withDriver(Driver other) {
    return new CgroupSettings(
        other, limitedSwap, enforceAllocatable, cpuCfsQuota, singleProcessOomKill);
  }

  /** Reads a field that has two values, of which the first is the default. */
  private static boolean isSecond(JsonObject fields, String name, String first, String second) {
    String value = Objects.toString(fields.remove(name), "");
    if (!List.of("", first, second).contains(value)) {
      throw new IllegalArgumentException(
          "%s: must be %s or %s, got \"%s\"".formatted(name, first, second, value));
    }
    return value.equals(second);
  }

  private static boolean enforcesPods(@Nullable Object value) {
    if (value == null) {
      return true;
    }
    if (!(value instanceof List<?> levels)) {
      throw new IllegalArgumentException("enforceNodeAllocatable: must be a list, such as [pods]");
    }
    for (Object level : levels) {
      if (RESERVED_LEVELS.contains(String.valueOf(level))) {
        LOG.warn("event=configuration-without-effect enforceNodeAllocatable={}", level);
      } else if (!"pods".equals(level) && !("none".equals(level) && levels.size() == 1)) {
        throw new IllegalArgumentException(
            "enforceNodeAllocatable: must be [pods] or [none], got \"" + level + "\"");
      }
    }
    return levels.contains("pods");
  }
}
