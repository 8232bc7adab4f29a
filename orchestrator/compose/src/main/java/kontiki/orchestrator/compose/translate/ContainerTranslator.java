package kontiki.orchestrator.compose.translate;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.compose.load.ComposeNode;

/** Translates a service's image, command, health check and resources. */
final class ContainerTranslator {
  private static final long DEFAULT_CHECK_SECONDS = 30;
  private static final long DEFAULT_RETRIES = 3;

  private ContainerTranslator() {}

  static JsonObject translate(ServiceContext service) {
    JsonObject container =
        JsonObject.of(
            "name",
            service.name(),
            "image",
            service.project().image(service.key()),
            "imagePullPolicy",
            pullPolicy(service));
    addCommand(service, container);
    copy(service.get("working_dir"), container, "workingDir");
    copy(service.get("stdin_open"), container, "stdin");
    copy(service.get("tty"), container, "tty");
    addProbe(service, container);
    addHook(service, "post_start", container, "postStart");
    addHook(service, "pre_stop", container, "preStop");
    addResources(service, container);
    return container;
  }

  /** Sets a field if the key is set. */
  static void copy(ComposeNode key, JsonObject target, String field) {
    if (key.isSet()) {
      target.put(field, key.toJson(text -> text));
    }
  }

  /** Keeps the kubelet from expanding {@code $(NAME)} and {@code $$}. */
  static String escape(String text) {
    return text.replaceAll("\\$(?=[$(])", "\\$\\$");
  }

  private static String pullPolicy(ServiceContext service) {
    ComposeNode policy = service.get("pull_policy");
    return switch (policy.text()) {
      case "always" -> "Always";
      case "never", "build" -> "Never";
      // A registry may have an unrelated image with the generated name of a built image.
      case "", "missing", "if_not_present" ->
          service.get("image").isSet() ? "IfNotPresent" : "Never";
      default -> {
        service.diagnostics().warn(policy, "the image is pulled whenever a container starts");
        yield "Always";
      }
    };
  }

  private static void addCommand(ServiceContext service, JsonObject container) {
    ComposeNode entrypoint = service.get("entrypoint");
    ComposeNode command = service.get("command");
    boolean cleared = entrypoint.isSet() && String.join("", entrypoint.texts()).isEmpty();
    if (entrypoint.isSet() && !cleared) {
      container.put("command", entrypoint.toJson(ContainerTranslator::escape));
    }
    if (!command.items().isEmpty()) {
      container.put(cleared ? "command" : "args", command.toJson(ContainerTranslator::escape));
    } else if (cleared) {
      service.diagnostics().refuse(entrypoint, "an empty entrypoint needs a command");
    } else if (!entrypoint.isSet()) {
      service.diagnostics().ignore(command, "set entrypoint to drop the image's command");
    }
  }

  static boolean hasTest(ComposeNode check) {
    return check.get("test").isSet() && !isDisabled(check);
  }

  private static boolean isDisabled(ComposeNode check) {
    return check.get("disable").isTrue() || check.get("test").texts().indexOf("NONE") == 0;
  }

  private static void addProbe(ServiceContext service, JsonObject container) {
    ComposeNode check = service.get("healthcheck");
    if (!hasTest(check)) {
      if (!isDisabled(check)) {
        service.diagnostics().ignore(check, "no HEALTHCHECK of the image is known; add a test");
      }
      return;
    }
    List<String> test = check.get("test").texts();
    if (test.size() < 2 || !Set.of("CMD", "CMD-SHELL").contains(test.getFirst())) {
      throw check.get("test").error("expected CMD or CMD-SHELL followed by a command, or NONE");
    }
    List<String> command =
        new ArrayList<>(test.getFirst().equals("CMD") ? List.of() : List.of("/bin/sh", "-c"));
    test.stream().skip(1).map(ContainerTranslator::escape).forEach(command::add);
    container.put(
        "readinessProbe",
        JsonObject.of(
            "exec",
            JsonObject.of("command", command),
            "periodSeconds",
            checkSeconds(check, "interval"),
            "timeoutSeconds",
            checkSeconds(check, "timeout"),
            "failureThreshold",
            retries(check)));
  }

  private static long checkSeconds(ComposeNode check, String key) {
    long seconds = check.get(key).seconds(0);
    return seconds > 0 ? Math.min(seconds, Integer.MAX_VALUE) : DEFAULT_CHECK_SECONDS;
  }

  private static long retries(ComposeNode check) {
    long retries = check.get("retries").integer(0);
    return retries > 0 ? retries : DEFAULT_RETRIES;
  }

  /** Returns the longest time after which Docker would report a new container as unhealthy. */
  static Duration healthTimeout(ComposeNode check) {
    return Duration.ofSeconds(
        check.get("start_period").seconds(0)
            + retries(check) * (checkSeconds(check, "interval") + checkSeconds(check, "timeout")));
  }

  private static void addHook(
      ServiceContext service, String key, JsonObject container, String field) {
    List<ComposeNode> hooks = service.get(key).items();
    if (hooks.size() > 1) {
      service
          .diagnostics()
          .refuse(hooks.get(1), "a container has only one such hook; combine the commands");
    } else if (hooks.size() == 1) {
      container
          .ensureObject("lifecycle")
          .ensureObject(field)
          .ensureObject("exec")
          .put("command", hooks.getFirst().require("command").texts());
    }
  }

  private static void addResources(ServiceContext service, JsonObject container) {
    ComposeNode limits = service.get("deploy", "resources", "limits");
    ComposeNode reservations = service.get("deploy", "resources", "reservations");
    addResource(
        container, "cpu", limits.get("cpus").or(service.get("cpus")), reservations.get("cpus"));
    addResource(
        container,
        "memory",
        limits.get("memory").or(service.get("mem_limit")),
        reservations.get("memory").or(service.get("mem_reservation")));
    long gpus = 0;
    for (ComposeNode device : reservations.get("devices").items()) {
      long count = device.get("count").integer(-1);
      if (!device.get("capabilities").texts().contains("gpu")
          || !device.get("driver").text("nvidia").equals("nvidia")) {
        service
            .diagnostics()
            .refuse(
                device,
                "only NVIDIA GPUs can be reserved; use 'convert' and add an extended resource");
      } else if (count < 0) {
        service
            .diagnostics()
            .warn(device, "a pod cannot request all GPUs, so it gets one; set count for more");
      }
      gpus += count < 0 ? 1 : count;
      container
          .ensureObject("resources")
          .ensureObject("limits")
          .put("nvidia.com/gpu", String.valueOf(gpus));
    }
  }

  private static void addResource(
      JsonObject container, String resource, ComposeNode limit, ComposeNode request) {
    if (limit.isSet() && !limit.is("-1")) {
      container.ensureObject("resources").ensureObject("limits").put(resource, limit.text());
    }
    // Without a request, Kubernetes would reserve the whole limit, which Docker does not.
    if (limit.or(request).isSet()) {
      container.ensureObject("resources").ensureObject("requests").put(resource, request.text("0"));
    }
  }
}
