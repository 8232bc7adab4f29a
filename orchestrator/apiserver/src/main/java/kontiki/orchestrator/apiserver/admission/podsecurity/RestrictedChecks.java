package kontiki.orchestrator.apiserver.admission.podsecurity;

import static kontiki.orchestrator.apiserver.admission.podsecurity.PodSecurityView.named;
import static kontiki.orchestrator.apiserver.admission.podsecurity.PodSecurityView.securityContext;
import static kontiki.orchestrator.apiserver.admission.podsecurity.PodSecurityView.uses;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.apiserver.admission.podsecurity.PodSecurityCheck.Violation;
import org.jspecify.annotations.Nullable;

/**
 * The checks of the restricted Pod Security Standard, which follows pod hardening best practices
 * (https://kubernetes.io/docs/concepts/security/pod-security-standards/#restricted). Pure.
 */
final class RestrictedChecks {
  private static final Set<String> VOLUMES =
      Set.of(
          "configMap",
          "csi",
          "downwardAPI",
          "emptyDir",
          "ephemeral",
          "image",
          "persistentVolumeClaim",
          "projected",
          "secret");

  /** From this minor version, Windows pods are exempt from Linux-only checks. */
  private static final int WINDOWS_EXEMPT_SINCE = 25;

  /** From this minor version, a pod in a user namespace may run as root. */
  private static final int USER_NAMESPACE_EXEMPT_SINCE = 35;

  private RestrictedChecks() {}

  /** Returns the checks added to the baseline, in the order in which violations are reported. */
  static List<PodSecurityCheck> all() {
    return List.of(
        check("allowPrivilegeEscalation", 8, "", unlessWindows(RestrictedChecks::escalation)),
        check(
            "capabilities_restricted",
            22,
            "capabilities_baseline",
            unlessWindows(RestrictedChecks::capabilities)),
        check(
            "procMount_restricted",
            USER_NAMESPACE_EXEMPT_SINCE,
            "procMount",
            (pod, minor) -> BaselineChecks.procMount(pod)),
        check("restrictedVolumes", 0, "hostPathVolumes", (pod, minor) -> volumes(pod)),
        check("runAsNonRoot", 0, "", unlessUserNamespace(RestrictedChecks::nonRoot)),
        check("runAsUser", 23, "", unlessUserNamespace(RestrictedChecks::user)),
        check(
            "seccompProfile_restricted",
            19,
            "seccompProfile_baseline",
            unlessWindows(SeccompChecks::restricted)));
  }

  private static PodSecurityCheck check(
      String id, int since, String replaces, PodSecurityCheck.Rule rule) {
    return new PodSecurityCheck(id, PodSecurityLevel.RESTRICTED, since, replaces, rule);
  }

  /** A rule that is the same in every version. */
  private interface UnversionedRule {
    @Nullable Violation violation(PodSecurityView pod);
  }

  private static PodSecurityCheck.Rule unlessWindows(UnversionedRule rule) {
    return (pod, minor) ->
        minor >= WINDOWS_EXEMPT_SINCE && pod.isWindows() ? null : rule.violation(pod);
  }

  private static PodSecurityCheck.Rule unlessUserNamespace(UnversionedRule rule) {
    return (pod, minor) ->
        minor >= USER_NAMESPACE_EXEMPT_SINCE && pod.usesUserNamespace()
            ? null
            : rule.violation(pod);
  }

  private static @Nullable Violation escalation(PodSecurityView pod) {
    List<String> names =
        pod.containerNames(container ->
            !Boolean.FALSE.equals(securityContext(container).get("allowPrivilegeEscalation")));
    return names.isEmpty()
        ? null
        : new Violation(
            "allowPrivilegeEscalation != false",
            named("container", names) + " must set securityContext.allowPrivilegeEscalation=false");
  }

  private static @Nullable Violation capabilities(PodSecurityView pod) {
    String reason = "unrestricted capabilities";
    List<String> details = new ArrayList<>();
    List<String> notDropping =
        pod.containerNames(container ->
            !securityContext(container)
                .objectOrEmpty("capabilities")
                .strings("drop")
                .contains("ALL"));
    if (!notDropping.isEmpty()) {
      details.add(
          named("container", notDropping)
              + " must set securityContext.capabilities.drop=[\"ALL\"]");
    }
    Violation adding =
        BaselineChecks.disallowedCapabilities(pod, Set.of("NET_BIND_SERVICE"), reason);
    if (adding != null) {
      details.add(adding.detail());
    }
    return details.isEmpty() ? null : new Violation(reason, String.join("; ", details));
  }

  private static @Nullable Violation volumes(PodSecurityView pod) {
    List<String> names = new ArrayList<>();
    Set<String> types = new TreeSet<>();
    for (JsonObject volume : pod.spec().objects("volumes")) {
      List<String> sources = new ArrayList<>(volume.keys());
      sources.remove("name");
      if (sources.stream().noneMatch(VOLUMES::contains)) {
        names.add(volume.string("name", ""));
        types.add(sources.isEmpty() ? "unknown" : sources.getFirst());
      }
    }
    return names.isEmpty()
        ? null
        : new Violation(
            "restricted volume types",
            String.join(
                " ", named("volume", names), uses(names), named("restricted volume type", types)));
  }

  private static @Nullable Violation nonRoot(PodSecurityView pod) {
    String reason = "runAsNonRoot != true";
    String field = "runAsNonRoot";
    String setters = pod.setters(context -> Boolean.FALSE.equals(context.get(field)));
    if (!setters.isEmpty()) {
      return new Violation(reason, setters + " must not set securityContext.runAsNonRoot=false");
    }
    if (securityContext(pod.spec()).bool(field)) {
      return null;
    }
    List<String> unset =
        pod.containerNames(container -> securityContext(container).get(field) == null);
    return unset.isEmpty()
        ? null
        : new Violation(
            reason,
            "pod or " + named("container", unset) + " must set securityContext.runAsNonRoot=true");
  }

  private static @Nullable Violation user(PodSecurityView pod) {
    String setters = pod.setters(context -> context.integer("runAsUser", -1) == 0);
    return setters.isEmpty()
        ? null
        : new Violation("runAsUser=0", setters + " must not set runAsUser=0");
  }
}
