package kontiki.orchestrator.api.validation;

import java.util.List;

/** Rejects pod fields that do not apply to the operating system in {@code spec.os}. Stateless. */
final class PodOsValidation {
  private static final List<String> LINUX_ONLY_POD_FIELDS =
      List.of("hostUsers", "hostPID", "hostIPC", "shareProcessNamespace");

  private static final List<String> LINUX_ONLY_POD_SECURITY_FIELDS =
      List.of(
          "appArmorProfile",
          "seLinuxOptions",
          "seccompProfile",
          "fsGroup",
          "fsGroupChangePolicy",
          "sysctls",
          "runAsUser",
          "runAsGroup",
          "supplementalGroups",
          "supplementalGroupsPolicy",
          "seLinuxChangePolicy");

  private static final List<String> LINUX_ONLY_CONTAINER_SECURITY_FIELDS =
      List.of(
          "appArmorProfile",
          "seLinuxOptions",
          "seccompProfile",
          "capabilities",
          "readOnlyRootFilesystem",
          "privileged",
          "allowPrivilegeEscalation",
          "procMount",
          "runAsUser",
          "runAsGroup");

  private PodOsValidation() {}

  static void check(ValidatedObjectView spec) {
    if (!spec.has("os")) {
      return;
    }
    String os = spec.child("os").string("name");
    switch (os) {
      case "" -> spec.child("os").required("name", "");
      case "linux" -> {
        forbid(spec.child("securityContext"), List.of("windowsOptions"), "linux");
        containers(spec, List.of("windowsOptions"), "linux");
      }
      case "windows" -> {
        forbid(spec, LINUX_ONLY_POD_FIELDS, "windows");
        forbid(spec.child("securityContext"), LINUX_ONLY_POD_SECURITY_FIELDS, "windows");
        containers(spec, LINUX_ONLY_CONTAINER_SECURITY_FIELDS, "windows");
      }
      default -> spec.unsupported("os", os, List.of("linux", "windows"));
    }
  }

  private static void containers(ValidatedObjectView spec, List<String> names, String os) {
    for (String list : List.of("initContainers", "containers", "ephemeralContainers")) {
      for (ValidatedObjectView container : spec.children(list)) {
        forbid(container.child("securityContext"), names, os);
      }
    }
  }

  private static void forbid(ValidatedObjectView part, List<String> names, String os) {
    for (String name : names) {
      if (part.has(name)) {
        part.forbidden(
            name,
            name.equals("windowsOptions")
                ? "windows options cannot be set for a linux pod"
                : "cannot be set for a " + os + " pod");
      }
    }
  }
}
