package kontiki.orchestrator.apiserver.admission.podsecurity;

import static kontiki.orchestrator.apiserver.admission.podsecurity.PodView.named;
import static kontiki.orchestrator.apiserver.admission.podsecurity.PodView.part;
import static kontiki.orchestrator.apiserver.admission.podsecurity.PodView.security;
import static kontiki.orchestrator.apiserver.admission.podsecurity.PodView.uses;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.apiserver.admission.podsecurity.Check.Violation;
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
  private static final int KNOWS_WINDOWS = 25;

  /** From this minor version, a pod in a user namespace may run as root. */
  private static final int KNOWS_OWN_USERS = 35;

  private RestrictedChecks() {}

  /** Returns the checks added to the baseline, in the order in which violations are reported. */
  static List<Check> all() {
    return List.of(
        check("allowPrivilegeEscalation", 8, "", onLinux(RestrictedChecks::escalation)),
        check(
            "capabilities_restricted",
            22,
            "capabilities_baseline",
            onLinux(RestrictedChecks::capabilities)),
        check(
            "procMount_restricted",
            KNOWS_OWN_USERS,
            "procMount",
            (pod, minor) -> BaselineChecks.procMount(pod)),
        check("restrictedVolumes", 0, "hostPathVolumes", (pod, minor) -> volumes(pod)),
        check("runAsNonRoot", 0, "", onNodeUsers(RestrictedChecks::nonRoot)),
        check("runAsUser", 23, "", onNodeUsers(RestrictedChecks::user)),
        check(
            "seccompProfile_restricted",
            19,
            "seccompProfile_baseline",
            onLinux(SeccompChecks::restricted)));
  }

  private static Check check(String id, int since, String replaces, Check.Rule rule) {
    return new Check(id, Level.RESTRICTED, since, replaces, rule);
  }

  /** A rule that is the same in every version. */
  private interface PlainRule {
    @Nullable Violation violation(PodView pod);
  }

  private static Check.Rule onLinux(PlainRule rule) {
    return (pod, minor) -> minor >= KNOWS_WINDOWS && pod.isWindows() ? null : rule.violation(pod);
  }

  private static Check.Rule onNodeUsers(PlainRule rule) {
    return (pod, minor) ->
        minor >= KNOWS_OWN_USERS && pod.hasOwnUsers() ? null : rule.violation(pod);
  }

  private static @Nullable Violation escalation(PodView pod) {
    List<String> names =
        pod.names(container ->
            !Boolean.FALSE.equals(security(container).get("allowPrivilegeEscalation")));
    return names.isEmpty()
        ? null
        : new Violation(
            "allowPrivilegeEscalation != false",
            named("container", names) + " must set securityContext.allowPrivilegeEscalation=false");
  }

  private static @Nullable Violation capabilities(PodView pod) {
    String reason = "unrestricted capabilities";
    List<String> details = new ArrayList<>();
    List<String> keeping =
        pod.names(container ->
            !part(security(container), "capabilities").strings("drop").contains("ALL"));
    if (!keeping.isEmpty()) {
      details.add(
          named("container", keeping) + " must set securityContext.capabilities.drop=[\"ALL\"]");
    }
    Violation adding = BaselineChecks.addedBeyond(pod, Set.of("NET_BIND_SERVICE"), reason);
    if (adding != null) {
      details.add(adding.detail());
    }
    return details.isEmpty() ? null : new Violation(reason, String.join("; ", details));
  }

  private static @Nullable Violation volumes(PodView pod) {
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

  private static @Nullable Violation nonRoot(PodView pod) {
    String reason = "runAsNonRoot != true";
    String field = "runAsNonRoot";
    String setters = pod.setters(context -> Boolean.FALSE.equals(context.get(field)));
    if (!setters.isEmpty()) {
      return new Violation(reason, setters + " must not set securityContext.runAsNonRoot=false");
    }
    if (security(pod.spec()).bool(field)) {
      return null;
    }
    List<String> open = pod.names(container -> security(container).get(field) == null);
    return open.isEmpty()
        ? null
        : new Violation(
            reason,
            "pod or " + named("container", open) + " must set securityContext.runAsNonRoot=true");
  }

  private static @Nullable Violation user(PodView pod) {
    String setters = pod.setters(context -> context.integer("runAsUser", -1) == 0);
    return setters.isEmpty()
        ? null
        : new Violation("runAsUser=0", setters + " must not set runAsUser=0");
  }
}
