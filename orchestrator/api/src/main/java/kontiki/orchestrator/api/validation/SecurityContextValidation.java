package kontiki.orchestrator.api.validation;

import java.util.List;
import java.util.regex.Pattern;
import kontiki.orchestrator.api.tree.JsonArray;

/** Validates the security contexts of pods and containers. Stateless. */
final class SecurityContextValidation {
  private static final long ID_MAX = Integer.MAX_VALUE;
  private static final int SYSCTL_MAX = 253;
  private static final int PROFILE_MAX = 4_095;
  private static final String SYSCTL_FORMAT =
      "([a-z0-9]([-_a-z0-9]*[a-z0-9])?[\\./])*[a-z0-9]([-_a-z0-9]*[a-z0-9])?";
  private static final Pattern SYSCTL = Pattern.compile(SYSCTL_FORMAT.replace(")*[a-z", ")*+[a-z"));
  private static final Pattern IPC_SYSCTL =
      Pattern.compile("kernel[./](shm|msg|sem).*|fs[./]mqueue[./].*");

  private SecurityContextValidation() {}

  static void pod(ValidatedObjectView spec) {
    if (!spec.has("securityContext")) {
      return;
    }
    ValidatedObjectView context = spec.child("securityContext");
    context.checkRange("fsGroup", 0, ID_MAX);
    users(context);
    supplementalGroups(context);
    if (spec.bool("shareProcessNamespace") && spec.bool("hostPID")) {
      context.invalid(
          "shareProcessNamespace",
          true,
          "ShareProcessNamespace and HostPID cannot both be enabled");
    }
    sysctls(context, spec);
    context.oneOf("fsGroupChangePolicy", List.of("Always", "OnRootMismatch"));
    seccomp(context);
    appArmor(context);
    context.oneOf("supplementalGroupsPolicy", List.of("Merge", "Strict"));
    context.oneOf("seLinuxChangePolicy", List.of("MountOption", "Recursive"));
  }

  static void supplementalGroups(ValidatedObjectView context) {
    JsonArray groups = context.fields().list("supplementalGroups");
    for (int i = 0; groups != null && i < groups.size(); i++) {
      if (groups.get(i) instanceof Long group && (group < 0 || group > ID_MAX)) {
        context.invalid(
            "supplementalGroups[" + i + "]",
            group,
            "must be between 0 and " + ID_MAX + ", inclusive");
      }
    }
  }

  private static void users(ValidatedObjectView context) {
    context.checkRange("runAsUser", 0, ID_MAX);
    context.checkRange("runAsGroup", 0, ID_MAX);
  }

  private static void sysctls(ValidatedObjectView context, ValidatedObjectView spec) {
    List<ValidatedObjectView> sysctls = context.children("sysctls");
    for (ValidatedObjectView sysctl : sysctls) {
      String name = sysctl.string("name");
      if (name.isEmpty()) {
        sysctl.required("name", "");
      } else if (name.length() > SYSCTL_MAX || !SYSCTL.matcher(name).matches()) {
        sysctl.invalid(
            "name",
            name,
            "must have at most %s characters and match regex ^%s$"
                .formatted(SYSCTL_MAX, SYSCTL_FORMAT));
      }
      boolean net = name.startsWith("net.") || name.startsWith("net/");
      if (net && spec.bool("hostNetwork")) {
        sysctl.invalid("name", name, "may not be specified when 'hostNetwork' is true");
      } else if (spec.bool("hostIPC") && IPC_SYSCTL.matcher(name).matches()) {
        sysctl.invalid("name", name, "may not be specified when 'hostIPC' is true");
      }
    }
    ValidatedObjectView.checkUnique(sysctls, "name");
  }

  static void container(ValidatedObjectView container, boolean hostUsers) {
    if (!container.has("securityContext")) {
      return;
    }
    ValidatedObjectView context = container.child("securityContext");
    users(context);
    context.oneOf("procMount", List.of("Default", "Unmasked"));
    if (hostUsers && context.string("procMount").equals("Unmasked")) {
      context.invalid("procMount", "Unmasked", "`hostUsers` must be false to use `Unmasked`");
    }
    seccomp(context);
    if (Boolean.FALSE.equals(context.value("allowPrivilegeEscalation"))) {
      if (context.bool("privileged")) {
        context.invalid(
            "",
            context.fields(),
            "cannot set `allowPrivilegeEscalation` to false and `privileged` to true");
      }
      if (context.child("capabilities").strings("add").contains("CAP_SYS_ADMIN")) {
        context.invalid(
            "",
            context.fields(),
            "cannot set `allowPrivilegeEscalation` to false and `capabilities.Add` CAP_SYS_ADMIN");
      }
    }
    appArmor(context);
  }

  private static void seccomp(ValidatedObjectView context) {
    if (!context.has("seccompProfile")) {
      return;
    }
    ValidatedObjectView profile = context.child("seccompProfile");
    type(profile, "type is required when seccompProfile is set");
    if (!profile.string("type").equals("Localhost")) {
      if (profile.has("localhostProfile")) {
        profile.invalid(
            "localhostProfile", profile.fields(), "can only be set when seccomp type is Localhost");
      }
    } else if (profile.has("localhostProfile")) {
      VolumeValidation.localPath(profile, "localhostProfile", profile.string("localhostProfile"));
    } else {
      profile.required("localhostProfile", "must be set when seccomp type is Localhost");
    }
  }

  private static void type(ValidatedObjectView profile, String missing) {
    if (profile.string("type").isEmpty()) {
      profile.required("type", missing);
    } else {
      profile.oneOf("type", List.of("Localhost", "RuntimeDefault", "Unconfined"));
    }
  }

  private static void appArmor(ValidatedObjectView context) {
    if (!context.has("appArmorProfile")) {
      return;
    }
    ValidatedObjectView profile = context.child("appArmorProfile");
    String name = profile.string("localhostProfile");
    type(profile, "type is required when appArmorProfile is set");
    if (!profile.string("type").equals("Localhost")) {
      if (profile.has("localhostProfile")) {
        profile.invalid(
            "localhostProfile", name, "can only be set when AppArmor type is Localhost");
      }
    } else if (name.isEmpty()) {
      profile.required("localhostProfile", "must be set when AppArmor type is Localhost");
    } else if (!name.strip().equals(name)) {
      profile.invalid("localhostProfile", name, "must not be padded with whitespace");
    } else if (name.length() > PROFILE_MAX) {
      profile.tooLong("localhostProfile", PROFILE_MAX);
    }
  }
}
