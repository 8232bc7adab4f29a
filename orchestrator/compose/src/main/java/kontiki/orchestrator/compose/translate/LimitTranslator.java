package kontiki.orchestrator.compose.translate;

import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.client.Json;
import kontiki.orchestrator.compose.load.ComposeNode;
import kontiki.orchestrator.objects.ContainerLimits;
import kontiki.orchestrator.objects.ContainerLimits.Ulimit;

/** Translates {@code ulimits} and the PID limit into an annotation for the kubelet. */
final class LimitTranslator {
  /** The limits that Linux leaves unlimited by default. */
  private static final Set<String> UNLIMITED =
      Set.of("core", "cpu", "data", "fsize", "locks", "rss", "rttime", "stack");

  /** Hard limits that a node has unless its administrator has lowered them. */
  private static final Map<String, Long> USUAL =
      Map.of(
          "nofile", 524_288L,
          "memlock", 65_536L,
          "msgqueue", 819_200L,
          "nproc", 4096L,
          "sigpending", 4096L,
          "nice", 0L,
          "rtprio", 0L);

  private LimitTranslator() {}

  static void translate(ServiceContext service, JsonObject annotations, JsonObject container) {
    Map<String, Ulimit> ulimits = new TreeMap<>();
    service
        .get("ulimits")
        .entries()
        .forEach((name, value) -> {
          if (value.isSet() && !name.startsWith("x-")) {
            ulimits.put(name, parse(name, value));
          }
        });
    long pids = service.get("deploy", "resources", "limits", "pids").integer(0);
    pids = pids > 0 ? pids : service.get("pids_limit").integer(0);
    if (!ulimits.isEmpty() || pids > 0) {
      annotations.put(ContainerLimits.ANNOTATION, Json.text(new ContainerLimits(ulimits, pids)));
    }
    if (ulimits.entrySet().stream()
        .anyMatch(limit -> limit.getValue().exceeds(USUAL.getOrDefault(limit.getKey(), -1L)))) {
      SecurityTranslator.requireAdmissionOf(ContainerLimits.CAPABILITY, container);
    }
  }

  private static Ulimit parse(String name, ComposeNode value) {
    if (!UNLIMITED.contains(name) && !USUAL.containsKey(name)) {
      throw value.error("unknown limit; expected a name such as nofile, nproc or memlock");
    }
    Ulimit limit =
        new Ulimit(value.get("soft").or(value).integer(0), value.get("hard").or(value).integer(0));
    if (!limit.equals(limit.atMost(limit.hard()))) {
      throw value.error("the soft limit must not be above the hard limit");
    }
    return limit;
  }
}
