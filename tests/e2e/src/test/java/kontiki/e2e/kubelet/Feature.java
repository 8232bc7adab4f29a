package kontiki.e2e.kubelet;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * A part of a story, from features.yaml.
 *
 * @param chance how often it is tried, in percent
 * @param group a story has at most one feature of each group
 * @param in the containers that it can be applied to; by default any
 * @param adds a container to add
 * @param pod merged into the pod's spec; lists are appended
 * @param container merged into the container
 * @param replace fields that replace the container's
 * @param env variables of container.sh
 * @param volume the source of a volume, which the container mounts at /vol/FEATURE
 * @param mount more fields of that mount
 * @param patches sent once both nodes agree on the started pod
 * @param kills the containers that then get SIGKILL
 */
record Feature(
    String name,
    int chance,
    List<String> group,
    List<String> in,
    String adds,
    ObjectNode pod,
    ObjectNode container,
    ObjectNode replace,
    Map<String, String> env,
    ObjectNode volume,
    ObjectNode mount,
    List<Patch> patches,
    List<String> kills,
    Deletion deletion) {

  /** A strategic merge patch, for a path in the pod's namespace. */
  record Patch(String path, JsonNode body) {}

  enum Deletion {
    GRACEFUL,
    /** At a random moment of the pod's start. */
    EARLY,
    FORCED
  }

  Feature {
    group = Objects.requireNonNullElse(group, List.of());
    in = Objects.requireNonNullElse(in, List.of("main", "second", "init", "sidecar"));
    env = Objects.requireNonNullElse(env, Map.of());
    patches = Objects.requireNonNullElse(patches, List.of());
    kills = Objects.requireNonNullElse(kills, List.of());
  }
}
