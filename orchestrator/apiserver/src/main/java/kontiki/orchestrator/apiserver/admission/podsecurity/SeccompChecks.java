package kontiki.orchestrator.apiserver.admission.podsecurity;

import static kontiki.orchestrator.apiserver.admission.podsecurity.PodView.named;
import static kontiki.orchestrator.apiserver.admission.podsecurity.PodView.part;
import static kontiki.orchestrator.apiserver.admission.podsecurity.PodView.plural;
import static kontiki.orchestrator.apiserver.admission.podsecurity.PodView.quoted;
import static kontiki.orchestrator.apiserver.admission.podsecurity.PodView.security;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.apiserver.admission.podsecurity.Check.Violation;
import org.jspecify.annotations.Nullable;

/**
 * The seccomp profile checks of both levels. They read annotations up to 1.18 and fields from 1.19.
 * Pure.
 */
final class SeccompChecks {
  private static final Set<String> ALLOWED = Set.of("RuntimeDefault", "Localhost");
  private static final String OF_POD = "seccomp.security.alpha.kubernetes.io/pod";
  private static final String OF_CONTAINER = "container.seccomp.security.alpha.kubernetes.io/";
  private static final String REASON = "seccompProfile";

  private SeccompChecks() {}

  /** Allows only RuntimeDefault and Localhost profiles. */
  static @Nullable Violation baseline(PodView pod, int minor) {
    return minor < 19 ? annotations(pod) : forbidden(pod);
  }

  /** Requires a RuntimeDefault or Localhost profile to be set. */
  static @Nullable Violation restricted(PodView pod) {
    Violation forbidden = forbidden(pod);
    if (forbidden != null || security(pod.spec()).object(REASON) != null) {
      return forbidden;
    }
    List<String> open = pod.names(container -> security(container).object(REASON) == null);
    return open.isEmpty()
        ? null
        : new Violation(
            REASON,
            "pod or "
                + named("container", open)
                + " must set securityContext.seccompProfile.type to \"RuntimeDefault\" or"
                + " \"Localhost\"");
  }

  private static @Nullable Violation forbidden(PodView pod) {
    String setters = pod.setters(context -> !badType(context).isEmpty());
    return setters.isEmpty()
        ? null
        : new Violation(
            REASON,
            setters
                + " must not set securityContext.seccompProfile.type to "
                + quoted(pod.values(SeccompChecks::badType)));
  }

  private static List<String> badType(JsonObject context) {
    JsonObject profile = context.object(REASON);
    String type = profile == null ? "RuntimeDefault" : profile.string("type", "");
    return ALLOWED.contains(type) ? List.of() : List.of(type);
  }

  private static @Nullable Violation annotations(PodView pod) {
    JsonObject annotations = part(pod.metadata(), "annotations");
    Set<String> keys = new TreeSet<>();
    keys.add(OF_POD);
    pod.names(container -> true).forEach(name -> keys.add(OF_CONTAINER + name));
    Set<String> forbidden = new TreeSet<>();
    for (String key : keys) {
      String value = annotations.string(key, "runtime/default");
      boolean allowed =
          value.equals("runtime/default")
              || value.equals("docker/default")
              || value.startsWith("localhost/");
      if (!allowed) {
        forbidden.add(key + "=\"" + value + "\"");
      }
    }
    return forbidden.isEmpty()
        ? null
        : new Violation(
            REASON,
            "forbidden " + plural("annotation", forbidden) + " " + String.join(", ", forbidden));
  }
}
