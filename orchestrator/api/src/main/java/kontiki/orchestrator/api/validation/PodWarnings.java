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
import kontiki.orchestrator.api.value.Names;

/**
 * Generates warnings for settings in a pod or pod template that are valid but probably unintended
 * (kubernetes, pkg/api/pod). An instance checks one pod on one thread.
 */
final class PodWarnings {
  private static final List<String> CONTAINERS =
      List.of("initContainers", "containers", "ephemeralContainers");
  private static final List<String> BYTE_RESOURCES = List.of("memory", "ephemeral-storage");

  private static final String REQUIRED = "requiredDuringSchedulingIgnoredDuringExecution";
  private static final String PREFERRED = "preferredDuringSchedulingIgnoredDuringExecution";

  /** The maximum number of ports with the same number and protocol that a port is compared with. */
  private static final int MAX_PORTS_COMPARED = 16;

  private static final String NULL_SELECTOR_WARNING =
      "a null labelSelector results in matching no pod";

  static final Map<String, String> DEPRECATED_NODE_LABELS =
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

  private static final Map<String, String> DEPRECATED_ANNOTATIONS =
      Map.of(
          "scheduler.alpha.kubernetes.io/critical-pod",
          "non-functional in v1.16+; use the \"priorityClassName\" field instead",
          "security.alpha.kubernetes.io/sysctls",
          "non-functional in v1.11+; use the \"sysctls\" field instead",
          "security.alpha.kubernetes.io/unsafe-sysctls",
          "non-functional in v1.11+; use the \"sysctls\" field instead");

  private static final Map<String, String> DEPRECATED_VOLUME_TYPES =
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

  private final ValidatedObjectView pod;
  private final ValidatedObjectView spec;
  private final List<String> warnings;

  private PodWarnings(ValidatedObjectView pod, List<String> warnings) {
    this.pod = pod;
    this.spec = pod.child("spec");
    this.warnings = warnings;
  }

  /**
   * @param pod a pod or a pod template
   */
  static void add(ValidatedObjectView pod, List<String> warnings) {
    PodWarnings checker = new PodWarnings(pod, warnings);
    checker.nodes();
    checker.annotations();
    checker.volumes();
    OverlappingPathWarnings.add(checker.spec, warnings);
    checker.warnDuplicates("hostAliases", "ip");
    checker.warnDuplicates("imagePullSecrets", "name");
    checker.containers();
    checker.ports();
    if (checker.spec.number("terminationGracePeriodSeconds", 0) < 0) {
      checker.warn(
          checker.spec,
          "terminationGracePeriodSeconds",
          "must be >= 0; negative values are invalid and will be treated as 1");
    }
    checker.affinity("podAffinity");
    checker.affinity("podAntiAffinity");
    UnsupportedPodFields.add(checker.spec, warnings);
  }

  private void warn(ValidatedObjectView part, String name, String message) {
    warnings.add(part.path(name) + ": " + message);
  }

  private void nodes() {
    for (String key : spec.child("nodeSelector").fields().keys()) {
      if (DEPRECATED_NODE_LABELS.containsKey(key)) {
        warn(spec, "nodeSelector[" + key + "]", DEPRECATED_NODE_LABELS.getOrDefault(key, ""));
      }
    }
    ValidatedObjectView affinity = spec.child("affinity").child("nodeAffinity");
    affinity.child(REQUIRED).children("nodeSelectorTerms").forEach(this::term);
    affinity.children(PREFERRED).forEach(each -> term(each.child("preference")));
    for (ValidatedObjectView constraint : spec.children("topologySpreadConstraints")) {
      deprecatedKey(constraint, "topologyKey");
      if (!constraint.has("labelSelector")) {
        warn(constraint, "labelSelector", NULL_SELECTOR_WARNING);
      }
    }
  }

  private void term(ValidatedObjectView term) {
    for (ValidatedObjectView expression : term.children("matchExpressions")) {
      deprecatedKey(expression, "key");
      List<String> values = expression.strings("values");
      for (int i = 0; i < values.size(); i++) {
        for (String problem : Names.labelValue(values.get(i))) {
          warn(expression, "values[" + i + "]", values.get(i) + " is invalid, " + problem);
        }
      }
    }
  }

  private void deprecatedKey(ValidatedObjectView part, String name) {
    String key = part.string(name);
    if (DEPRECATED_NODE_LABELS.containsKey(key)) {
      warn(part, name, key + " is " + DEPRECATED_NODE_LABELS.get(key));
    }
  }

  private void annotations() {
    for (String key : pod.child("metadata").child("annotations").fields().keys()) {
      if (DEPRECATED_ANNOTATIONS.containsKey(key)) {
        warn(
            pod, "metadata.annotations[" + key + "]", DEPRECATED_ANNOTATIONS.getOrDefault(key, ""));
      } else if (key.startsWith(AppArmorAnnotation.PREFIX)) {
        warn(
            pod,
            "metadata.annotations[" + key + "]",
            "deprecated since v1.30; use the \"appArmorProfile\" field instead");
      }
    }
  }

  /** Warns about an ineffective seccomp annotation, unless {@code seccompProfile} is also set. */
  private void warnSeccompAnnotation(String annotation, ValidatedObjectView podOrContainer) {
    if (pod.child("metadata").child("annotations").has(annotation)
        && !podOrContainer.child("securityContext").has("seccompProfile")) {
      warn(
          pod,
          "metadata.annotations[" + annotation + "]",
          "non-functional in v1.27+; use the \"seccompProfile\" field instead");
    }
  }

  private void volumes() {
    for (ValidatedObjectView volume : spec.children("volumes")) {
      for (String kind : volume.fields().keys()) {
        if (DEPRECATED_VOLUME_TYPES.containsKey(kind)) {
          String pathName = kind.equals("storageos") ? "storageOS" : kind;
          warn(volume, pathName, DEPRECATED_VOLUME_TYPES.getOrDefault(kind, ""));
        }
      }
      ValidatedObjectView template = volume.child("ephemeral").child("volumeClaimTemplate");
      Warnings.claimSpec(template.child("spec"), warnings);
    }
  }

  private void warnDuplicates(String list, String name) {
    Set<String> seen = new HashSet<>();
    for (ValidatedObjectView item : spec.children(list)) {
      String value = item.string(name);
      if (!seen.add(value)) {
        warn(item, name, "duplicate " + name + " " + Json.writeText(value));
      }
      if (value.isEmpty() && name.equals("name")) {
        warn(item, name, "invalid empty name \"\"");
      }
    }
  }

  private void containers() {
    BYTE_RESOURCES.forEach(
        amount -> Warnings.warnFractionalBytes(spec.child("overhead"), amount, warnings));
    warnSeccompAnnotation(PodAnnotationValidation.POD_SECCOMP, spec);
    for (String list : CONTAINERS) {
      for (ValidatedObjectView container : spec.children(list)) {
        warnSeccompAnnotation(
            PodAnnotationValidation.CONTAINER_SECCOMP_PREFIX + container.string("name"), container);
        for (String amount : BYTE_RESOURCES) {
          Warnings.warnFractionalBytes(
              container.child("resources").child("limits"), amount, warnings);
          Warnings.warnFractionalBytes(
              container.child("resources").child("requests"), amount, warnings);
        }
        environment(container);
      }
    }
  }

  /** Warns about a duplicate variable that hides an earlier definition instead of extending it. */
  private void environment(ValidatedObjectView container) {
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
    List<ValidatedObjectView> ports = new ArrayList<>();
    for (String list : CONTAINERS) {
      spec.children(list).forEach(container -> ports.addAll(container.children("ports")));
    }
    Map<String, List<ValidatedObjectView>> portsByNumber = new HashMap<>();
    Map<String, ValidatedObjectView> named = new HashMap<>();
    for (ValidatedObjectView port : ports) {
      if (!port.string("hostIP").isEmpty() && port.number("hostPort", 0) == 0) {
        warn(port, "", "hostIP set without hostPort: " + formatPort(port));
      }
      String key = port.number("containerPort", 0) + "/" + port.string("protocol");
      List<ValidatedObjectView> others = portsByNumber.computeIfAbsent(key, _ -> new ArrayList<>());
      others.forEach(other -> overlap(port, other));
      if (others.size() < MAX_PORTS_COMPARED) {
        others.add(port);
      }
    }
    for (ValidatedObjectView port : ports) {
      String name = port.string("name");
      ValidatedObjectView other = name.isEmpty() ? null : named.putIfAbsent(name, port);
      if (other != null) {
        warn(
            port,
            "",
            String.format(
                "duplicate port name %s with %s, services and probes that select ports by name will"
                    + " use %s",
                Json.writeText(name), other.path(""), other.path("")));
      }
    }
  }

  /** Formats the port as Go prints the struct. */
  private static String formatPort(ValidatedObjectView port) {
    return "{Name:%s HostPort:0 ContainerPort:%d Protocol:%s HostIP:%s}"
        .formatted(
            port.string("name"),
            port.number("containerPort", 0),
            port.string("protocol"),
            port.string("hostIP"));
  }

  private void overlap(ValidatedObjectView port, ValidatedObjectView other) {
    long host = port.number("hostPort", 0);
    long otherHost = other.number("hostPort", 0);
    String address = port.string("hostIP");
    String otherAddress = other.string("hostIP");
    if (host == otherHost && address.equals(otherAddress)) {
      warn(port, "", "duplicate port definition with " + other.path(""));
    } else if (host == 0 || otherHost == 0) {
      warn(port, "", "overlapping port definition with " + other.path(""));
    } else if (host == otherHost && address.isEmpty() != otherAddress.isEmpty()) {
      warn(port, "", "dangerously ambiguous port definition with " + other.path(""));
    }
  }

  private void affinity(String kind) {
    ValidatedObjectView affinity = spec.child("affinity").child(kind);
    affinity.children(REQUIRED).forEach(this::warnNullSelector);
    affinity.children(PREFERRED).forEach(each -> warnNullSelector(each.child("podAffinityTerm")));
  }

  private void warnNullSelector(ValidatedObjectView term) {
    if (!term.has("labelSelector")) {
      warn(term, "labelSelector", NULL_SELECTOR_WARNING);
    }
  }
}
