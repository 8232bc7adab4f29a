package kontiki.orchestrator.compose.translate;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.compose.load.ComposeNode;

/** Translates {@code platform} and Swarm's placement rules into scheduling constraints. */
public final class PlacementTranslator {
  private static final Pattern CONSTRAINT = Pattern.compile("([\\w./-]++)\\s*+(==|!=)\\s*+(.+)");
  static final String HOSTNAME = "kubernetes.io/hostname";
  private static final String OS = "kubernetes.io/os";
  private static final String ARCH = "kubernetes.io/arch";
  static final String REQUIRED = "requiredDuringSchedulingIgnoredDuringExecution";

  private PlacementTranslator() {}

  static void translate(ServiceContext service, JsonObject pod) {
    ComposeNode placement = service.get("deploy", "placement");
    List<JsonObject> requirements = new ArrayList<>();
    placement
        .get("constraints")
        .items()
        .forEach(constraint -> requirements.add(requirement(service, constraint, pod)));
    String architecture = architecture(service.get());
    if (!architecture.isEmpty()) {
      pod.put("nodeSelector", JsonObject.of(ARCH, architecture));
    } else {
      service
          .diagnostics()
          .ignore(service.get("platform"), "only linux/ARCHITECTURE selects nodes");
    }
    if (!requirements.isEmpty()) {
      pod.ensureObject("affinity")
          .ensureObject("nodeAffinity")
          .ensureObject(REQUIRED)
          .ensureList("nodeSelectorTerms")
          .add(JsonObject.of("matchExpressions", requirements));
    }
    for (ComposeNode preference : placement.get("preferences").items()) {
      String label = nodeLabel(service, preference, preference.require("spread").text());
      pod.ensureList("topologySpreadConstraints")
          .add(
              topologyTerm(service.labels(), label)
                  .put("maxSkew", 1)
                  .put("whenUnsatisfiable", "ScheduleAnyway"));
    }
    ComposeNode maximum = placement.get("max_replicas_per_node");
    if (maximum.integer(0) == 1) {
      pod.ensureObject("affinity")
          .ensureObject("podAntiAffinity")
          .ensureList(REQUIRED)
          .add(topologyTerm(service.labels(), HOSTNAME));
    } else if (maximum.integer(0) > 1) {
      service.diagnostics().ignore(maximum, "the scheduler can enforce only a maximum of 1");
    }
  }

  static JsonObject topologyTerm(JsonObject podLabels, String label) {
    return JsonObject.of(
        "topologyKey", label, "labelSelector", JsonObject.of("matchLabels", podLabels));
  }

  private static JsonObject requirement(
      ServiceContext service, ComposeNode constraint, JsonObject pod) {
    Matcher parts = CONSTRAINT.matcher(constraint.text().strip());
    if (!parts.matches()) {
      throw constraint.error("expected ATTRIBUTE == VALUE or ATTRIBUTE != VALUE");
    }
    boolean equal = parts.group(2).equals("==");
    String value = parts.group(3);
    if (parts.group(1).equals("node.role") && value.matches("manager|worker")) {
      boolean manager = equal == value.equals("manager");
      JsonObject role =
          JsonObject.of(
              "key",
              "node-role.kubernetes.io/control-plane",
              "operator",
              manager ? "Exists" : "DoesNotExist");
      if (manager) {
        pod.ensureList("tolerations").add(role.deepCopy());
        service.diagnostics().warn(constraint, "a node needs the label " + role.string("key"));
      }
      return role;
    }
    String label = nodeLabel(service, constraint, parts.group(1));
    return JsonObject.of(
        "key",
        label,
        "operator",
        equal ? "In" : "NotIn",
        "values",
        List.of(label.equals(ARCH) ? architecture(value) : value));
  }

  private static String nodeLabel(ServiceContext service, ComposeNode key, String attribute) {
    return switch (attribute) {
      case "node.hostname" -> HOSTNAME;
      case "node.platform.os" -> OS;
      case "node.platform.arch" -> ARCH;
      default -> {
        String label = attribute.replaceFirst("^(node|engine)\\.labels\\.", "");
        if (label.equals(attribute)) {
          service
              .diagnostics()
              .refuse(
                  key,
                  "use node.hostname, node.platform, node.labels, or node.role with manager or"
                      + " worker");
        }
        yield label;
      }
    };
  }

  /** Returns the architecture that a service's {@code platform} selects, or an empty string. */
  public static String architecture(ComposeNode service) {
    String[] platform = service.get("platform").text().split("/", -1);
    return platform.length > 1 && platform[0].equals("linux") ? architecture(platform[1]) : "";
  }

  private static String architecture(String name) {
    return name.replace("x86_64", "amd64").replace("aarch64", "arm64");
  }
}
