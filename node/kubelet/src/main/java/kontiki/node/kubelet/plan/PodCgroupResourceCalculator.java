package kontiki.node.kubelet.plan;

import static kontiki.node.kubelet.plan.PodSpecDefaults.resources;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.ResourceRequirements;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import kontiki.node.cri.pb.LinuxContainerResources;
import kontiki.node.kubelet.settings.CgroupSettings;
import org.jspecify.annotations.Nullable;

/** Computes cgroup values, QoS classes and OOM score adjustments from requests and limits. */
public final class PodCgroupResourceCalculator {
  private static final long CPU_PERIOD_MICROS = 100_000;
  private static final long MIN_QUOTA_MICROS = 1_000;
  private static final long MIN_SHARES = 2;
  private static final long MAX_SHARES = 262_144;

  /** Amounts are capped at these values, which no node reaches, to prevent overflow. */
  private static final long MAX_MILLIS = 1_000_000_000;

  private static final long MAX_BYTES = 1L << 50;

  /** The QoS classes (docs: "Pod Quality of Service Classes"). */
  public enum Qos {
    GUARANTEED(""),
    BURSTABLE("/burstable"),
    BEST_EFFORT("/besteffort");

    private final String cgroup;

    Qos(String cgroup) {
      this.cgroup = cgroup;
    }

    /** Returns the possibly empty part of the cgroup path between {@code kubepods} and the pod. */
    public String cgroup() {
      return cgroup;
    }
  }

  /** The limits of a pod's cgroup. Null means unlimited. */
  public record PodLimits(
      long cpuShares,
      @Nullable Long cpuQuotaMicros,
      @Nullable Long memoryBytes,
      long cpuPeriodMicros) {
    public PodLimits(long cpuShares, @Nullable Long cpuQuotaMicros, @Nullable Long memoryBytes) {
      this(cpuShares, cpuQuotaMicros, memoryBytes, CPU_PERIOD_MICROS);
    }

    public PodLimits withoutCpuQuota() {
      return new PodLimits(cpuShares, null, memoryBytes, cpuPeriodMicros);
    }

    /** Returns the limits of the cgroup that contains all pods. */
    public static PodLimits forAllPods(long cpuMillis, long memoryBytes) {
      return new PodLimits(shares(cpuMillis), null, memoryBytes);
    }

    /** Returns these CPU shares, and for each resource the higher of the two limits. */
    public PodLimits widenedTo(PodLimits other) {
      return new PodLimits(
          cpuShares,
          higher(cpuQuotaMicros, other.cpuQuotaMicros),
          higher(memoryBytes, other.memoryBytes),
          cpuPeriodMicros);
    }

    private static @Nullable Long higher(@Nullable Long one, @Nullable Long other) {
      return one == null || other == null ? null : Long.valueOf(Math.max(one, other));
    }

    /** Converts the shares (2..262144) to a cgroup v2 weight (1..10000), as in KEP-2254. */
    public long cpuWeight() {
      return 1 + (cpuShares - 2) * 9999 / 262142;
    }
  }

  private PodCgroupResourceCalculator() {}

  /** Returns the QoS class. Pod-level resources override those of containers (KEP-2837). */
  public static Qos qos(PodSpec spec) {
    boolean hasAny = false;
    boolean guaranteed = true;
    List<ResourceRequirements> counted =
        hasPodLevelResources(spec)
            ? List.of(spec.getResources())
            : PodSpecContainers.all(spec).stream().map(PodSpecDefaults::resources).toList();
    for (ResourceRequirements one : counted) {
      for (String resource : List.of("cpu", "memory")) {
        Quantity request = one.getRequests().get(resource);
        Quantity limit = one.getLimits().get(resource);
        hasAny |= nonZero(request) || nonZero(limit);
        guaranteed &=
            limit != null
                && nonZero(limit)
                && (request == null
                    || request.getNumericalAmount().compareTo(limit.getNumericalAmount()) == 0);
      }
    }
    if (!hasAny) {
      return Qos.BEST_EFFORT;
    }
    return guaranteed ? Qos.GUARANTEED : Qos.BURSTABLE;
  }

  public static boolean hasPodLevelResources(PodSpec spec) {
    return !resources(spec).getRequests().isEmpty() || !resources(spec).getLimits().isEmpty();
  }

  /** Returns a container's CPU and memory. Unset limits default to the pod-level limits. */
  public static LinuxContainerResources.Builder ofContainer(
      PodSpec spec, Container container, CgroupSettings settings) {
    Quantity cpuLimit = orElse(unlessZero(limit(container, "cpu")), podLevelLimit(spec, "cpu"));
    Quantity cpuRequest = request(container, "cpu");
    Quantity memoryLimit =
        orElse(unlessZero(limit(container, "memory")), podLevelLimit(spec, "memory"));
    return criResources(
        millis(orElse(cpuRequest, cpuLimit)), millis(cpuLimit), bytes(memoryLimit), settings);
  }

  /** Returns what the pod's containers need together, by which a runtime may size the sandbox. */
  public static LinuxContainerResources ofSandbox(PodSpec spec, CgroupSettings settings) {
    Quantity cpu = podLevelLimit(spec, "cpu");
    Quantity memory = podLevelLimit(spec, "memory");
    return criResources(
            cpuRequestMillis(spec) - millis(spec.getOverhead().get("cpu")),
            cpu == null ? sum(spec, one -> millis(limit(one, "cpu"))) : millis(cpu),
            memory == null ? sum(spec, one -> bytes(limit(one, "memory"))) : bytes(memory),
            settings)
        .build();
  }

  public static LinuxContainerResources ofOverhead(PodSpec spec, CgroupSettings settings) {
    long cpu = millis(spec.getOverhead().get("cpu"));
    long memory = bytes(spec.getOverhead().get("memory"));
    return cpu + memory == 0
        ? LinuxContainerResources.getDefaultInstance()
        : criResources(cpu, cpu, memory, settings).build();
  }

  /** A limit of zero is no limit. */
  private static LinuxContainerResources.Builder criResources(
      long requestMillis, long limitMillis, long memoryBytes, CgroupSettings settings) {
    var resources =
        LinuxContainerResources.newBuilder()
            .setCpuShares(shares(requestMillis))
            .setMemoryLimitInBytes(memoryBytes);
    return settings.cpuCfsQuota()
        ? resources
            .setCpuPeriod(settings.cpuPeriodMicros())
            .setCpuQuota(limitMillis == 0 ? 0 : quota(limitMillis, settings.cpuPeriodMicros()))
        : resources;
  }

  /** Returns the pod-level limit if set, otherwise the sum if every container has a limit. */
  public static PodLimits ofPod(PodSpec spec) {
    return ofPod(spec, CPU_PERIOD_MICROS);
  }

  public static PodLimits ofPod(PodSpec spec, long periodMicros) {
    Long cpu = effectivePodLimit(spec, "cpu", PodCgroupResourceCalculator::millis);
    return new PodLimits(
        shares(cpuRequestMillis(spec)),
        cpu == null ? null : quota(cpu, periodMicros),
        effectivePodLimit(spec, "memory", PodCgroupResourceCalculator::bytes),
        periodMicros);
  }

  /** Returns the CPU request of the whole pod. */
  public static long cpuRequestMillis(PodSpec spec) {
    Quantity podLevel = podLevelRequest(spec, "cpu");
    long millis =
        podLevel != null
            ? millis(podLevel)
            : sum(spec, one -> millis(orElse(request(one, "cpu"), limit(one, "cpu"))));
    return Math.min(MAX_MILLIS, millis + millis(spec.getOverhead().get("cpu")));
  }

  /** Returns which of CPU and memory have a pod-level limit, enforced only by the pod's cgroup. */
  public static List<String> limitedByPod(PodSpec spec) {
    return Stream.of("cpu", "memory")
        .filter(resource -> podLevelLimit(spec, resource) != null)
        .toList();
  }

  private static @Nullable Long effectivePodLimit(
      PodSpec spec, String resource, Function<@Nullable Quantity, Long> amount) {
    Quantity podLevel = podLevelLimit(spec, resource);
    long overhead = amount.apply(spec.getOverhead().get(resource));
    if (podLevel != null) {
      return amount.apply(podLevel) + overhead;
    }
    // In Kubernetes, the limit of a sidecar also applies to the init containers after it.
    List<Container> counted = new ArrayList<>(PodSpecContainers.concurrent(spec));
    spec.getInitContainers().stream()
        .takeWhile(one -> !PodSpecContainers.isSidecar(one))
        .forEach(counted::add);
    return counted.stream().allMatch(one -> nonZero(limit(one, resource)))
        ? sum(spec, container -> amount.apply(limit(container, resource))) + overhead
        : null;
  }

  private static @Nullable Quantity podLevelRequest(PodSpec spec, String resource) {
    return resources(spec).getRequests().get(resource);
  }

  /** Returns the pod-level limit, or null if there is none. */
  public static @Nullable Quantity podLevelLimit(PodSpec spec, String resource) {
    return unlessZero(resources(spec).getLimits().get(resource));
  }

  /**
   * Returns oom_score_adj, where lower is killed later: -997 for Guaranteed, 1000 for BestEffort,
   * and in between for Burstable, depending on the memory request.
   */
  public static long oomScore(PodSpec spec, Container container, long nodeMemory) {
    if ("system-node-critical".equals(spec.getPriorityClassName())) {
      return -997;
    }
    return switch (qos(spec)) {
      case GUARANTEED -> -997;
      case BEST_EFFORT -> 1000;
      case BURSTABLE -> {
        long request = scoredMemory(spec, container) + unclaimedMemory(spec);
        long score = 1000 - 1000 * request / Math.max(1, nodeMemory);
        yield Math.max(3, Math.min(score, 999));
      }
    };
  }

  /** A sidecar is not killed before the app containers that it serves. */
  private static long scoredMemory(PodSpec spec, Container container) {
    long podLevel = bytes(request(container, "memory"));
    long smallest =
        spec.getContainers().stream()
            .mapToLong(app -> bytes(request(app, "memory")))
            .min()
            .orElse(0);
    return PodSpecContainers.isSidecar(container) ? Math.max(podLevel, smallest) : podLevel;
  }

  /** Returns each container's equal share of the pod-level memory request that none requests. */
  private static long unclaimedMemory(PodSpec spec) {
    Quantity podLevel = podLevelRequest(spec, "memory");
    if (podLevel == null) {
      return 0;
    }
    long claimed = sum(spec, container -> bytes(request(container, "memory")));
    return Math.max(0, bytes(podLevel) - claimed) / PodSpecContainers.all(spec).size();
  }

  /** App containers and sidecars run concurrently, after the other init containers run in turn. */
  private static long sum(PodSpec spec, Function<Container, Long> amount) {
    long total = 0;
    long peak = 0;
    for (Container init : spec.getInitContainers()) {
      if (PodSpecContainers.isSidecar(init)) {
        total = Math.min(MAX_BYTES, total + amount.apply(init));
      } else {
        peak = Math.max(peak, total + amount.apply(init));
      }
    }
    for (Container container : spec.getContainers()) {
      total = Math.min(MAX_BYTES, total + amount.apply(container));
    }
    return Math.max(total, peak);
  }

  public static @Nullable Quantity request(Container container, String resource) {
    return resources(container).getRequests().get(resource);
  }

  public static @Nullable Quantity limit(Container container, String resource) {
    return resources(container).getLimits().get(resource);
  }

  /** A limit of zero means unlimited. */
  private static @Nullable Quantity unlessZero(@Nullable Quantity limit) {
    return nonZero(limit) ? limit : null;
  }

  private static @Nullable Quantity orElse(@Nullable Quantity one, @Nullable Quantity other) {
    return one == null ? other : one;
  }

  private static boolean nonZero(@Nullable Quantity quantity) {
    return quantity != null && quantity.getNumericalAmount().signum() > 0;
  }

  /** Returns the quantity in millicores, rounded up, or 0 for null. */
  static long millis(@Nullable Quantity quantity) {
    return quantity == null
        ? 0
        : roundedUp(quantity.getNumericalAmount().movePointRight(3), MAX_MILLIS);
  }

  public static long bytes(@Nullable Quantity quantity) {
    return quantity == null ? 0 : roundedUp(quantity.getNumericalAmount(), MAX_BYTES);
  }

  private static long roundedUp(BigDecimal amount, long max) {
    return amount
        .max(BigDecimal.ZERO)
        .min(BigDecimal.valueOf(max))
        .setScale(0, RoundingMode.CEILING)
        .longValueExact();
  }

  public static long shares(long millis) {
    return Math.min(MAX_SHARES, Math.max(MIN_SHARES, millis * 1024 / 1000));
  }

  private static long quota(long millis, long periodMicros) {
    return Math.max(MIN_QUOTA_MICROS, Math.min(millis, MAX_MILLIS) * periodMicros / 1000);
  }
}
