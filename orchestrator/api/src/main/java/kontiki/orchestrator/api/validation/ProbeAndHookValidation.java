package kontiki.orchestrator.api.validation;

import java.util.List;
import java.util.regex.Pattern;
import kontiki.orchestrator.api.value.Names;
import org.jspecify.annotations.Nullable;

/** Validates the lifecycle hooks and probes of a container. Stateless. */
final class ProbeAndHookValidation {
  private static final List<String> HANDLERS =
      List.of("exec", "httpGet", "tcpSocket", "grpc", "sleep");
  private static final Pattern LINUX_SIGNALS =
      Pattern.compile(
          "SIG(ABRT|ALRM|BUS|CHLD|CLD|CONT|FPE|HUP|ILL|INT|IO|IOT|KILL|PIPE|POLL|PROF|PWR|QUIT"
              + "|SEGV|STKFLT|STOP|SYS|TERM|TRAP|TSTP|TTIN|TTOU|URG|USR1|USR2|VTALRM|WINCH|XCPU"
              + "|XFSZ|RTMIN(\\+([1-9]|1[0-5]))?|RTMAX(-([1-9]|1[0-4]))?)");

  private ProbeAndHookValidation() {}

  static void check(ValidatedObjectView container, PodValidationContext pod) {
    Long grace = pod.spec().number("terminationGracePeriodSeconds");
    ValidatedObjectView lifecycle = container.child("lifecycle");
    for (String hook : List.of("postStart", "preStop")) {
      if (lifecycle.has(hook)) {
        handler(lifecycle.child(hook), grace);
      }
    }
    if (lifecycle.has("stopSignal")) {
      stopSignal(lifecycle, pod.spec().child("os").string("name"));
    }
    probe(container, "livenessProbe", grace);
    probe(container, "readinessProbe", grace);
    probe(container, "startupProbe", grace);
  }

  private static void stopSignal(ValidatedObjectView lifecycle, String os) {
    if (os.isEmpty()) {
      lifecycle.forbidden("stopSignal", "may not be set for containers with empty `spec.os.name`");
    } else if (os.equals("windows")) {
      lifecycle.oneOf("stopSignal", List.of("SIGKILL", "SIGTERM"));
    } else if (!LINUX_SIGNALS.matcher(lifecycle.string("stopSignal")).matches()) {
      lifecycle.error(
          FieldError.Type.NOT_SUPPORTED,
          "stopSignal",
          lifecycle.string("stopSignal"),
          "supported values: Linux signal names such as \"SIGTERM\" or \"SIGRTMIN+1\"");
    }
  }

  private static void probe(ValidatedObjectView container, String name, @Nullable Long grace) {
    if (!container.has(name)) {
      return;
    }
    ValidatedObjectView probe = container.child(name);
    handler(probe, grace);
    probe.notNegative(
        "initialDelaySeconds",
        "timeoutSeconds",
        "periodSeconds",
        "successThreshold",
        "failureThreshold");
    Long probeGracePeriod = probe.number("terminationGracePeriodSeconds");
    if (probeGracePeriod != null && probeGracePeriod <= 0) {
      probe.invalid("terminationGracePeriodSeconds", probeGracePeriod, "must be greater than 0");
    }
    if (!name.equals("readinessProbe")) {
      if (probe.number("successThreshold", 0) != 1) {
        probe.invalid("successThreshold", probe.number("successThreshold", 0), "must be 1");
      }
    } else if (probe.has("terminationGracePeriodSeconds")) {
      probe.invalid("terminationGracePeriodSeconds", "must not be set for readinessProbes");
    }
  }

  private static void handler(ValidatedObjectView handler, @Nullable Long grace) {
    boolean found = false;
    for (String kind : HANDLERS) {
      if (handler.has(kind) && found) {
        handler.forbidden(kind, "may not specify more than 1 handler type");
      } else if (handler.has(kind)) {
        found = true;
        action(handler, kind, grace);
      }
    }
    if (!found) {
      handler.required("", "must specify a handler type");
    }
  }

  private static void action(ValidatedObjectView handler, String kind, @Nullable Long grace) {
    ValidatedObjectView action = handler.child(kind);
    switch (kind) {
      case "exec" -> {
        action.requireStrings("command", "");
      }
      case "httpGet" -> {
        action.requireNonEmpty("path");
        port(action, "port");
        action.requireSupported("scheme", List.of("HTTP", "HTTPS"));
        for (ValidatedObjectView header : action.children("httpHeaders")) {
          String name = header.string("name");
          action.addInvalid("httpHeaders", name, Names.httpHeaderName(name));
        }
      }
      case "sleep" -> {
        long seconds = action.number("seconds", 0);
        if (grace != null && (seconds < 0 || seconds > grace)) {
          handler.invalid(
              "sleep",
              seconds,
              "must be non-negative and less than terminationGracePeriodSeconds (" + grace + ")");
        }
      }
      default -> port(action, "port");
    }
  }

  /** Validates a port given as a number or a name. */
  static void port(ValidatedObjectView part, String name) {
    if (part.value(name) instanceof String text) {
      part.addInvalid(name, text, Names.portName(text));
    } else {
      ContainerValidation.portNumber(part, name);
    }
  }
}
