package kontiki.node.kubelet.settings;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.value.Quantity;

/**
 * The settings of the CPU, memory and topology managers.
 *
 * @param options the boolean options of the CPU and topology managers that are true
 * @param reservedMemory bytes by NUMA node and resource
 * @param policy the topology manager's policy
 */
public record TopologySettings(
    boolean staticCpu,
    boolean staticMemory,
    Policy policy,
    boolean podScope,
    Set<String> options,
    int maxNumaNodes,
    Set<Integer> reservedCpus,
    Map<Integer, Map<String, Long>> reservedMemory,
    Duration reconcilePeriod) {
  public static final String FULL_CORES = "full-pcpus-only";
  public static final String STRICT_RESERVATION = "strict-cpu-reservation";
  public static final String ACROSS_NUMA = "distribute-cpus-across-numa";
  public static final String BY_CACHE = "prefer-align-cpus-by-uncorecache";
  public static final String CLOSEST_NODES = "prefer-closest-numa-nodes";

  private static final String MAX_NODES = "max-allowable-numa-nodes";
  private static final String CPU_OPTIONS = "cpuManagerPolicyOptions";
  private static final String TOPOLOGY_OPTIONS = "topologyManagerPolicyOptions";
  private static final String MEMORY = "reservedMemory";

  /** The values of topologyManagerPolicy. */
  public enum Policy {
    NONE,
    BEST_EFFORT,
    RESTRICTED,
    SINGLE_NUMA_NODE
  }

  static TopologySettings of(ConfigFields fields) {
    Set<String> options =
        options(
            fields, CPU_OPTIONS, List.of(FULL_CORES, STRICT_RESERVATION, ACROSS_NUMA, BY_CACHE));
    options.addAll(options(fields, TOPOLOGY_OPTIONS, List.of(CLOSEST_NODES, MAX_NODES)));
    if (options.contains(ACROSS_NUMA) && options.contains(BY_CACHE)) {
      throw fields.invalid(CPU_OPTIONS, "without either " + ACROSS_NUMA + " or " + BY_CACHE);
    }
    JsonObject topology = fields.values().objectOrEmpty(TOPOLOGY_OPTIONS);
    String policy =
        fields.oneOf(
            "topologyManagerPolicy", "none", "best-effort", "restricted", "single-numa-node");
    return new TopologySettings(
        fields.oneOf("cpuManagerPolicy", "none", "static").equals("static"),
        fields.oneOf("memoryManagerPolicy", "None", "Static").equals("Static"),
        Policy.valueOf(policy.toUpperCase(Locale.ROOT).replace('-', '_')),
        fields.oneOf("topologyManagerScope", "container", "pod").equals("pod"),
        Set.copyOf(options),
        topology.has(MAX_NODES) ? new ConfigFields(topology).atLeast(MAX_NODES, 8) : 8,
        parseIds("reservedSystemCPUs", fields.text("reservedSystemCPUs")),
        reservedMemory(fields),
        fields.duration("cpuManagerReconcilePeriod", "100ms", "24h"));
  }

  public boolean aligns() {
    return policy != Policy.NONE;
  }

  public boolean isEnabled() {
    return staticCpu || staticMemory || aligns();
  }

  /** Parses a list in the format of cpuset(7), such as {@code 0-3,8}. */
  public static SortedSet<Integer> parseIds(String source, String text) {
    SortedSet<Integer> ids = new TreeSet<>();
    for (String part : text.isBlank() ? new String[0] : text.strip().split(",", -1)) {
      String[] ends = part.split("-", -1);
      if (!part.matches("\\d{1,4}(-\\d{1,4})?")
          || Integer.parseInt(ends[0]) > Integer.parseInt(ends[ends.length - 1])) {
        throw new IllegalArgumentException(
            source + ": must be a list such as 0-3,8, got \"" + text + "\"");
      }
      IntStream.rangeClosed(Integer.parseInt(ends[0]), Integer.parseInt(ends[ends.length - 1]))
          .forEach(ids::add);
    }
    return ids;
  }

  private static Set<String> options(ConfigFields fields, String name, List<String> known) {
    JsonObject given = fields.values().objectOrEmpty(name);
    if (!known.containsAll(given.keys())
        || (fields.values().has(name) && !(fields.values().get(name) instanceof JsonObject))) {
      throw fields.invalid(name, "a map with keys from " + known);
    }
    Set<String> enabled = new HashSet<>();
    for (String key : given.keys()) {
      if (!key.equals(MAX_NODES) && new ConfigFields(given).bool(key)) {
        enabled.add(key);
      }
    }
    return enabled;
  }

  private static Map<Integer, Map<String, Long>> reservedMemory(ConfigFields fields) {
    List<String> entries = new ArrayList<>();
    if (fields.values().get(MEMORY) instanceof String flag && !flag.isEmpty()) {
      entries.addAll(List.of(flag.split(";", -1)));
    }
    for (JsonObject node : fields.values().objects(MEMORY)) {
      node.objectOrEmpty("limits")
          .forEach((name, amount) ->
              entries.add(node.integer("numaNode", 0) + ":" + name + "=" + amount));
    }
    Map<Integer, Map<String, Long>> reserved = new TreeMap<>();
    for (String entry : entries) {
      if (!entry.matches("\\d{1,3}:((memory|hugepages-\\w+)=\\d[\\w.]*(,(?!$)|$))+")) {
        throw fields.invalid(
            MEMORY, "amounts of memory or huge pages by NUMA node, such as 0:memory=1Gi");
      }
      String[] words = entry.split("[:=,]", -1);
      for (int i = 1; i < words.length; i += 2) {
        reserved
            .computeIfAbsent(Integer.valueOf(words[0]), _ -> new TreeMap<>())
            .put(words[i], Quantity.parse(words[i + 1]).units());
      }
    }
    return reserved;
  }
}
