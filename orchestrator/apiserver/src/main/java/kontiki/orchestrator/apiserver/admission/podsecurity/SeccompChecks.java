package kontiki.orchestrator.apiserver.admission.podsecurity;

import static kontiki.orchestrator.apiserver.admission.podsecurity.PodSecurityView.named;
import static kontiki.orchestrator.apiserver.admission.podsecurity.PodSecurityView.plural;
import static kontiki.orchestrator.apiserver.admission.podsecurity.PodSecurityView.quoted;
import static kontiki.orchestrator.apiserver.admission.podsecurity.PodSecurityView.securityContext;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.apiserver.admission.podsecurity.PodSecurityCheck.Violation;
import org.jspecify.annotations.Nullable;

/** Seccomp profile checks of both levels, on annotations up to 1.18 and fields after. Pure. */
final class SeccompChecks {
  private static final Set<String> ALLOWED = Set.of("RuntimeDefault", "Localhost");
  private static final String POD_ANNOTATION = "seccomp.security.alpha.kubernetes.io/pod";
  private static final String CONTAINER_ANNOTATION_PREFIX =
      "container.seccomp.security.alpha.kubernetes.io/";
  private static final String REASON = "seccompProfile";

  private SeccompChecks() {}

  /** Allows only RuntimeDefault and Localhost profiles. */
  static @Nullable Violation baseline(PodSecurityView pod, int minor) {
    return minor < 19 ? annotations(pod) : forbidden(pod);
  }

  /** Requires a RuntimeDefault or Localhost profile to be set. */
  static @Nullable Violation restricted(PodSecurityView pod) {
    Violation forbidden = forbidden(pod);
    if (forbidden != null || securityContext(pod.spec()).object(REASON) != null) {
      return forbidden;
    }
    List<String> unset =
        pod.containerNames(container -> securityContext(container).object(REASON) == null);
    return unset.isEmpty()
        ? null
        : new Violation(
            REASON,
            "pod or "
                + named("container", unset)
                + " must set securityContext.seccompProfile.type to \"RuntimeDefault\" or"
                + " \"Localhost\"");
  }

  private static @Nullable Violation forbidden(PodSecurityView pod) {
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

  private static @Nullable Violation annotations(PodSecurityView pod) {
    JsonObject annotations = pod.metadata().objectOrEmpty("annotations");
    Set<String> keys = new TreeSet<>();
    keys.add(POD_ANNOTATION);
    pod.containerNames(container -> true)
        .forEach(name -> keys.add(CONTAINER_ANNOTATION_PREFIX + name));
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
