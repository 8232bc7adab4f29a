package kontiki.orchestrator.api.validation;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.value.AppArmorAnnotation;

/**
 * Generates warnings for settings in a pod or pod template that are valid but probably unintended
 * (kubernetes, pkg/api/pod). An instance checks one pod on one thread.
 */
final class PodWarnings {
  private static final List<String> CONTAINERS =
      List.of("initContainers", "containers", "ephemeralContainers");
  private static final List<String> BYTES = List.of("memory", "ephemeral-storage");
  private static final String CONTAINER_PROFILE = "container.seccomp.security.alpha.kubernetes.io/";
  private static final String REQUIRED = "requiredDuringSchedulingIgnoredDuringExecution";
  private static final String PREFERRED = "preferredDuringSchedulingIgnoredDuringExecution";

  /** The maximum number of ports with the same number and protocol that a port is compared with. */
  private static final int PORTS_COMPARED = 16;

  private static final String NO_POD = "a null labelSelector results in matching no pod";

  private static final Map<String, String> NODE_LABELS =
      Map.of(
          "beta.kubernetes.io/arch",
          "deprecated since v1.14; use \"kubernetes.io/arch\" instead",
          "beta.kubernetes.io/os",
          "deprecated since v1.14; use \"kubernetes.io/os\" instead",
          "failure-domain.beta.kubernetes.io/region",
          "deprecated since v1.17; use \"topology.kubernetes.io/region\" instead",
          "failure-domain.beta.kubernetes.io/zone",
          "deprecated since v1.17; use \"topology.kubernetes.io/zone\" instead",
          "beta.kubernetes.io/instance-type",
          "deprecated since v1.17; use \"node.kubernetes.io/instance-type\" instead",
          "node-role.kubernetes.io/master",
          "use \"node-role.kubernetes.io/control-plane\" instead");

  private static final Map<String, String> ANNOTATIONS =
      Map.of(
          "scheduler.alpha.kubernetes.io/critical-pod",
          "non-functional in v1.16+; use the \"priorityClassName\" field instead",
          "security.alpha.kubernetes.io/sysctls",
          "non-functional in v1.11+; use the \"sysctls\" field instead",
          "security.alpha.kubernetes.io/unsafe-sysctls",
          "non-functional in v1.11+; use the \"sysctls\" field instead");

  private static final Map<String, String> VOLUMES =
      Map.of(
          "photonPersistentDisk", "deprecated in v1.11, non-functional in v1.16+",
          "gitRepo", "deprecated in v1.11, and disabled by default in v1.33+",
          "scaleIO", "deprecated in v1.16, non-functional in v1.22+",
          "flocker", "deprecated in v1.22, non-functional in v1.25+",
          "storageos", "deprecated in v1.22, non-functional in v1.25+",
          "quobyte", "deprecated in v1.22, non-functional in v1.25+",
          "glusterfs", "deprecated in v1.25, non-functional in v1.26+",
          "cephfs", "deprecated in v1.28, non-functional in v1.31+",
          "rbd", "deprecated in v1.28, non-functional in v1.31+");

  private final Part pod;
  private final Part spec;
  private final List<String> warnings;

  private PodWarnings(Part pod, List<String> warnings) {
    this.pod = pod;
    this.spec = pod.part("spec");
    this.warnings = warnings;
  }

  /**
   * @param pod a pod or a pod template
   */
  static void add(Part pod, List<String> warnings) {
    PodWarnings all = new PodWarnings(pod, warnings);
    all.nodes();
    all.annotations();
    all.volumes();
    all.repeated("hostAliases", "ip");
    all.repeated("imagePullSecrets", "name");
    all.containers();
    all.ports();
    if (all.spec.number("terminationGracePeriodSeconds", 0) < 0) {
      all.warn(
          all.spec,
          "terminationGracePeriodSeconds",
          "must be >= 0; negative values are invalid and will be treated as 1");
    }
    all.affinity("podAffinity");
    all.affinity("podAntiAffinity");
    UnsupportedPodFields.add(all.spec, warnings);
  }

  private void warn(Part part, String name, String words) {
    warnings.add(part.path(name) + ": " + words);
  }

  private void nodes() {
    for (String key : spec.part("nodeSelector").fields().keys()) {
      if (NODE_LABELS.containsKey(key)) {
        warn(spec, "nodeSelector[" + key + "]", NODE_LABELS.getOrDefault(key, ""));
      }
    }
    Part affinity = spec.part("affinity").part("nodeAffinity");
    affinity.part(REQUIRED).parts("nodeSelectorTerms").forEach(this::term);
    affinity.parts(PREFERRED).forEach(each -> term(each.part("preference")));
    for (Part constraint : spec.parts("topologySpreadConstraints")) {
      deprecatedKey(constraint, "topologyKey");
      if (!constraint.has("labelSelector")) {
        warn(constraint, "labelSelector", NO_POD);
      }
    }
  }

  private void term(Part term) {
    term.parts("matchExpressions").forEach(expression -> deprecatedKey(expression, "key"));
  }

  private void deprecatedKey(Part part, String name) {
    String key = part.text(name);
    if (NODE_LABELS.containsKey(key)) {
      warn(part, name, key + " is " + NODE_LABELS.get(key));
    }
  }

  private void annotations() {
    for (String key : pod.part("metadata").part("annotations").fields().keys()) {
      if (ANNOTATIONS.containsKey(key)) {
        warn(pod, "metadata.annotations[" + key + "]", ANNOTATIONS.getOrDefault(key, ""));
      } else if (key.startsWith(AppArmorAnnotation.PREFIX)) {
        warn(
            pod,
            "metadata.annotations[" + key + "]",
            "deprecated since v1.30; use the \"appArmorProfile\" field instead");
      }
    }
  }

  /**
   * Warns about a seccomp annotation, which has no effect, unless the {@code seccompProfile} field
   * is also set.
   */
  private void profile(String annotation, Part about) {
    if (pod.part("metadata").part("annotations").has(annotation)
        && !about.part("securityContext").has("seccompProfile")) {
      warn(
          pod,
          "metadata.annotations[" + annotation + "]",
          "non-functional in v1.27+; use the \"seccompProfile\" field instead");
    }
  }

  private void volumes() {
    for (Part volume : spec.parts("volumes")) {
      for (String kind : volume.fields().keys()) {
        if (VOLUMES.containsKey(kind)) {
          String called = kind.equals("storageos") ? "storageOS" : kind;
          warn(volume, called, VOLUMES.getOrDefault(kind, ""));
        }
      }
      Part template = volume.part("ephemeral").part("volumeClaimTemplate");
      Warnings.claimSpec(template.part("spec"), warnings);
    }
  }

  private void repeated(String list, String name) {
    Set<String> seen = new HashSet<>();
    for (Part item : spec.parts(list)) {
      String value = item.text(name);
      if (!seen.add(value)) {
        warn(item, name, "duplicate " + name + " " + Json.writeText(value));
      }
      if (value.isEmpty() && name.equals("name")) {
        warn(item, name, "invalid empty name \"\"");
      }
    }
  }

  private void containers() {
    BYTES.forEach(amount -> Warnings.fraction(spec.part("overhead"), amount, warnings));
    profile("seccomp.security.alpha.kubernetes.io/pod", spec);
    for (String list : CONTAINERS) {
      for (Part container : spec.parts(list)) {
        profile(CONTAINER_PROFILE + container.text("name"), container);
        for (String amount : BYTES) {
          Warnings.fraction(container.part("resources").part("limits"), amount, warnings);
          Warnings.fraction(container.part("resources").part("requests"), amount, warnings);
        }
        environment(container);
      }
    }
  }

  /** Warns about a duplicate variable that hides an earlier definition instead of extending it. */
  private void environment(Part container) {
    List<JsonObject> variables = container.fields().objects("env");
    Set<String> seen = new HashSet<>();
    for (int i = 0; variables.size() > 1 && i < variables.size(); i++) {
      JsonObject variable = variables.get(i);
      String name = variable.string("name", "");
      if (!seen.add(name)) {
        String reference = "$(" + name + ")";
        String value = variable.string("value", "");
        if (variable.has("valueFrom") || value.equals(reference) || !value.contains(reference)) {
          warn(
              container,
              "env[" + i + "]",
              "hides previous definition of "
                  + Json.writeText(name)
                  + ", which may be dropped when using apply");
        }
      }
    }
  }

  private void ports() {
    List<Part> ports = new ArrayList<>();
    for (String list : CONTAINERS) {
      spec.parts(list).forEach(container -> ports.addAll(container.parts("ports")));
    }
    Map<String, List<Part>> same = new HashMap<>();
    Map<String, Part> named = new HashMap<>();
    for (Part port : ports) {
      if (!port.text("hostIP").isEmpty() && port.number("hostPort", 0) == 0) {
        warn(port, "", "hostIP set without hostPort: " + shown(port));
      }
      String key = port.number("containerPort", 0) + "/" + port.text("protocol");
      List<Part> others = same.computeIfAbsent(key, _ -> new ArrayList<>());
      others.forEach(other -> overlap(port, other));
      if (others.size() < PORTS_COMPARED) {
        others.add(port);
      }
    }
    for (Part port : ports) {
      String name = port.text("name");
      Part other = name.isEmpty() ? null : named.putIfAbsent(name, port);
      if (other != null) {
        warn(
            port,
            "",
            "duplicate port name "
                + Json.writeText(name)
                + " with "
                + other.path("")
                + ", services and probes that select ports by name will use "
                + other.path(""));
      }
    }
  }

  /** Formats the port as Go prints the struct. */
  private static String shown(Part port) {
    return "{Name:%s HostPort:0 ContainerPort:%d Protocol:%s HostIP:%s}"
        .formatted(
            port.text("name"),
            port.number("containerPort", 0),
            port.text("protocol"),
            port.text("hostIP"));
  }

  private void overlap(Part port, Part other) {
    long host = port.number("hostPort", 0);
    long otherHost = other.number("hostPort", 0);
    String address = port.text("hostIP");
    String otherAddress = other.text("hostIP");
    if (host == otherHost && address.equals(otherAddress)) {
      warn(port, "", "duplicate port definition with " + other.path(""));
    } else if (host == 0 || otherHost == 0) {
      warn(port, "", "overlapping port definition with " + other.path(""));
    } else if (host == otherHost && address.isEmpty() != otherAddress.isEmpty()) {
      warn(port, "", "dangerously ambiguous port definition with " + other.path(""));
    }
  }

  private void affinity(String kind) {
    Part affinity = spec.part("affinity").part(kind);
    affinity.parts(REQUIRED).forEach(this::selects);
    affinity.parts(PREFERRED).forEach(each -> selects(each.part("podAffinityTerm")));
  }

  private void selects(Part term) {
    if (!term.has("labelSelector")) {
      warn(term, "labelSelector", NO_POD);
    }
  }
}
