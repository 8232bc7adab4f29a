package kontiki.node.kubelet.runtime;

import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.objects.ContainerLimits;
import kontiki.orchestrator.objects.ContainerLimits.Ulimit;

/**
 * Puts {@link ContainerLimits} into the OCI spec of a container. A hard limit rises only for a
 * container that could raise it by itself.
 *
 * @param ceilings the highest hard limit that the container may get, by name
 */
record OciLimits(ContainerLimits requested, Map<String, Long> ceilings, boolean mayRaise) {
  /** In the order of the rows of /proc/PID/limits. */
  private static final List<String> NAMES =
      List.of(
          ("cpu fsize data stack core rss nproc nofile memlock as locks sigpending msgqueue nice"
                  + " rtprio rttime")
              .split(" "));

  private static final int HARD_LIMIT_COLUMN = 47;
  private static final int CAP_SYS_RESOURCE = 24;
  private static final long UNLIMITED = -1;

  /** Reads the kubelet's own limits from {@code proc}. The runtime inherits the same ones. */
  static OciLimits of(JsonObject annotation, boolean hasCapability, Path proc) throws IOException {
    boolean mayRaise = hasCapability && nodeCanRaise(proc);
    Map<String, Long> ceilings = new TreeMap<>();
    List<String> rows = Files.readAllLines(proc.resolve("self/limits"));
    for (int i = 0; i < NAMES.size(); i++) {
      String hard = rows.get(i + 1).substring(HARD_LIMIT_COLUMN).split(" ", 2)[0];
      ceilings.put(
          NAMES.get(i),
          mayRaise || hard.equals("unlimited") ? UNLIMITED : Long.parseUnsignedLong(hard));
    }
    if (mayRaise) {
      ceilings.put(
          "nofile", Long.parseLong(Files.readAllLines(proc.resolve("sys/fs/nr_open")).getFirst()));
    }
    return new OciLimits(parse(annotation), ceilings, mayRaise);
  }

  private static boolean nodeCanRaise(Path proc) throws IOException {
    return Files.readAllLines(proc.resolve("self/status")).stream()
        .filter(line -> line.startsWith("CapEff:"))
        .anyMatch(line ->
            new BigInteger(line.substring("CapEff:".length()).strip(), 16)
                .testBit(CAP_SYS_RESOURCE));
  }

  private static ContainerLimits parse(JsonObject json) {
    Map<String, Ulimit> ulimits = new TreeMap<>();
    for (String name : json.objectOrEmpty("ulimits").keys()) {
      if (!NAMES.contains(name)) {
        throw ComposeContainer.invalid(ContainerLimits.ANNOTATION, "limits such as nofile");
      }
      JsonObject values = json.objectOrEmpty("ulimits", name);
      ulimits.put(name, new Ulimit(values.integer("soft", 0), values.integer("hard", 0)));
    }
    return new ContainerLimits(ulimits, json.integer("pids", 0));
  }

  /** Changes the spec, and reports each limit that is lower than requested. */
  void applyTo(JsonObject spec, Consumer<String> warnings) {
    JsonObject process = spec.ensureObject("process");
    Map<String, JsonObject> rlimits = new TreeMap<>();
    process.objects("rlimits").forEach(one -> rlimits.put(one.string("type", ""), one));
    requested
        .ulimits()
        .forEach((name, wanted) -> {
          String type = "RLIMIT_" + name.toUpperCase(Locale.ROOT);
          long ceiling = ceilings.getOrDefault(name, 0L);
          // An administrator can set limits for all containers in the runtime's configuration.
          if (!mayRaise
              && rlimits.getOrDefault(type, new JsonObject()).get("hard") instanceof Number set) {
            ceiling = set.longValue();
          }
          if (wanted.exceeds(ceiling)) {
            warnings.accept(
                "the ulimit %s is only %s, because this node does not allow the container more"
                    .formatted(name, Long.toUnsignedString(ceiling)));
          }
          Ulimit limit = wanted.atMost(ceiling);
          rlimits.put(
              type,
              JsonObject.of(
                  "type", type, "soft", unsigned(limit.soft()), "hard", unsigned(limit.hard())));
        });
    process.put("rlimits", List.copyOf(rlimits.values()));
    if (requested.pids() > 0) {
      JsonObject pids = spec.ensureObject("linux").ensureObject("resources").ensureObject("pids");
      long configured = pids.integer("limit", 0);
      pids.put("limit", configured > 0 ? Math.min(configured, requested.pids()) : requested.pids());
    }
  }

  private static BigInteger unsigned(long value) {
    return new BigInteger(Long.toUnsignedString(value));
  }
}
