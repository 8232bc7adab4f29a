package kontiki.orchestrator.api.validation;

import java.util.List;

/** Rejects pod fields that do not apply to the operating system in {@code spec.os}. Stateless. */
final class OperatingSystemValidation {
  private static final List<String> LINUX_ONLY =
      List.of("hostUsers", "hostPID", "hostIPC", "shareProcessNamespace");

  private static final List<String> LINUX_CONTEXT =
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

  private static final List<String> LINUX_CONTAINER =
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

  private OperatingSystemValidation() {}

  static void check(Part spec) {
    if (!spec.has("os")) {
      return;
    }
    String os = spec.part("os").text("name");
    switch (os) {
      case "" -> spec.part("os").required("name", "");
      case "linux" -> {
        forbid(spec.part("securityContext"), List.of("windowsOptions"), "linux");
        containers(spec, List.of("windowsOptions"), "linux");
      }
      case "windows" -> {
        forbid(spec, LINUX_ONLY, "windows");
        forbid(spec.part("securityContext"), LINUX_CONTEXT, "windows");
        containers(spec, LINUX_CONTAINER, "windows");
      }
      default -> spec.unsupported("os", os, List.of("linux", "windows"));
    }
  }

  private static void containers(Part spec, List<String> names, String os) {
    for (String list : List.of("initContainers", "containers", "ephemeralContainers")) {
      for (Part container : spec.parts(list)) {
        forbid(container.part("securityContext"), names, os);
      }
    }
  }

  private static void forbid(Part part, List<String> names, String os) {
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
