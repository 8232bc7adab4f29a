package kontiki.orchestrator.api.validation;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.value.Names;
import org.jspecify.annotations.Nullable;

/** Validates the regular, init and ephemeral containers of a pod. Stateless. */
final class ContainerValidation {
  static final List<String> PROTOCOLS = List.of("SCTP", "TCP", "UDP");
  private static final String SIDECAR_ONLY =
      "may not be set for init containers without restartPolicy=Always";
  private static final String NOT_EPHEMERAL = "cannot be set for an Ephemeral Container";
  private static final List<String> PROBES =
      List.of("livenessProbe", "readinessProbe", "startupProbe");

  private ContainerValidation() {}

  static void check(PodContext pod) {
    Set<String> names = regular(pod);
    initial(pod, names);
    ephemeral(pod, names);
  }

  /**
   * Validates the regular containers and returns their names, which init and ephemeral containers
   * must not reuse.
   */
  private static Set<String> regular(PodContext pod) {
    Set<String> names = new HashSet<>();
    List<Part> containers = pod.spec().parts("containers");
    if (containers.isEmpty()) {
      pod.spec().required("containers", "");
    }
    for (Part container : containers) {
      common(container, pod);
      if (!names.add(container.text("name"))) {
        container.duplicate("name", container.text("name"));
      }
      HandlerValidation.check(container, pod);
      if (container.has("restartPolicy")) {
        container.forbidden("restartPolicy", "may not be set for non-init containers");
      }
    }
    hostPorts(containers);
    return names;
  }

  private static void initial(PodContext pod, Set<String> names) {
    for (Part container : pod.spec().parts("initContainers")) {
      common(container, pod);
      container.oneOf("restartPolicy", List.of("Always"));
      String name = container.text("name");
      if (!name.isEmpty() && !names.add(name)) {
        container.duplicate("name", name);
      }
      hostPorts(List.of(container));
      if (isSidecar(container.fields())) {
        HandlerValidation.check(container, pod);
        continue;
      }
      if (container.has("lifecycle")) {
        container.forbidden("lifecycle", SIDECAR_ONLY);
      }
      for (String probe : PROBES) {
        if (container.has(probe)) {
          container.forbidden(probe, SIDECAR_ONLY);
        }
      }
    }
  }

  /**
   * Returns whether an init container is a sidecar, which keeps running alongside the regular
   * containers.
   */
  static boolean isSidecar(JsonObject container) {
    return "Always".equals(container.string("restartPolicy"));
  }

  private static void ephemeral(PodContext pod, Set<String> others) {
    Set<String> names = new HashSet<>(others);
    for (Part container : pod.spec().parts("ephemeralContainers")) {
      common(container, pod);
      image(container);
      if (!names.add(container.text("name"))) {
        container.duplicate("name", container.text("name"));
      }
      String target = container.text("targetContainerName");
      if (!target.isEmpty() && !others.contains(target)) {
        container.notFound("targetContainerName", target);
      }
      for (String key :
          List.of(
              "ports",
              "resources",
              "resizePolicy",
              "restartPolicy",
              "livenessProbe",
              "readinessProbe",
              "startupProbe",
              "lifecycle")) {
        if (!isNothing(container.value(key))) {
          container.forbidden(key, NOT_EPHEMERAL);
        }
      }
      for (Part mount : container.parts("volumeMounts")) {
        for (String key : List.of("subPath", "subPathExpr")) {
          if (!mount.text(key).isEmpty()) {
            mount.forbidden(key, NOT_EPHEMERAL);
          }
        }
      }
    }
  }

  private static boolean isNothing(@Nullable Object value) {
    return value == null
        || value instanceof JsonObject object && object.isEmpty()
        || value instanceof List<?> list && list.isEmpty();
  }

  /** Rejects whitespace around the image name. Applies to pods but not to pod templates. */
  static void image(Part container) {
    String image = container.text("image");
    if (!image.strip().equals(image)) {
      container.invalid("image", image, "must not have leading or trailing whitespace");
    }
  }

  private static void common(Part container, PodContext pod) {
    container.presentAndFormed("name", Names::dnsLabel);
    container.present("image");
    container.chosen("terminationMessagePolicy", List.of("File", "FallbackToLogsOnError"));
    ports(container);
    EnvironmentValidation.check(container);
    MountValidation.check(container, pod.volumes());
    container.chosen("imagePullPolicy", List.of("Always", "IfNotPresent", "Never"));
    ResourceValidation.container(container.part("resources"), pod.claims());
    resizePolicy(container, pod.spec().text("restartPolicy"));
    SecurityValidation.container(container, pod.hostUsers());
  }

  private static void ports(Part container) {
    Set<String> names = new HashSet<>();
    for (Part port : container.parts("ports")) {
      String name = port.text("name");
      if (!name.isEmpty()) {
        List<String> wrong = Names.portName(name);
        port.named("name", name, wrong);
        if (wrong.isEmpty() && !names.add(name)) {
          port.duplicate("name", name);
        }
      }
      if (port.number("containerPort", 0) == 0) {
        port.required("containerPort", "");
      } else {
        portNumber(port, "containerPort");
      }
      if (port.number("hostPort", 0) != 0) {
        portNumber(port, "hostPort");
      }
      port.chosen("protocol", PROTOCOLS);
    }
  }

  static void portNumber(Part part, String name) {
    long number = part.number(name, 0);
    for (String problem : Names.portNumber(number)) {
      part.invalid(name, number, problem);
    }
  }

  /** Checks that containers that run at the same time do not use the same host port. */
  private static void hostPorts(List<Part> containers) {
    Set<String> taken = new HashSet<>();
    for (Part container : containers) {
      for (Part port : container.parts("ports")) {
        long number = port.number("hostPort", 0);
        if (number != 0) {
          String place = port.text("protocol") + "/" + port.text("hostIP") + "/" + number;
          if (!taken.add(place)) {
            port.duplicate("hostPort", place);
          }
        }
      }
    }
  }

  private static void resizePolicy(Part container, String restartPolicy) {
    Set<String> seen = new HashSet<>();
    int index = 0;
    for (Part policy : container.parts("resizePolicy")) {
      String resource = policy.text("resourceName");
      if (!seen.add(resource)) {
        container.duplicate("resizePolicy[" + index + "]", resource);
      }
      index++;
      choice(container, resource, List.of("cpu", "memory"));
      String restart = policy.text("restartPolicy");
      choice(container, restart, List.of("NotRequired", "RestartContainer"));
      if (restartPolicy.equals("Never") && !restart.equals("NotRequired")) {
        container.invalid(
            "resizePolicy", restart, "must be 'NotRequired' when `restartPolicy` is 'Never'");
      }
    }
  }

  /** Kubernetes reports an invalid item at the path of the whole list. */
  private static void choice(Part container, String value, List<String> supported) {
    if (value.isEmpty()) {
      container.required("resizePolicy", "");
    } else if (!supported.contains(value)) {
      container.unsupported("resizePolicy", value, supported);
    }
  }
}
