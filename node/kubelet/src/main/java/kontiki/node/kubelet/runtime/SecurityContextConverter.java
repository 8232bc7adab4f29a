package kontiki.node.kubelet.runtime;

import static kontiki.node.kubelet.plan.PodSpecDefaults.securityContext;

import io.fabric8.kubernetes.api.model.AppArmorProfile;
import io.fabric8.kubernetes.api.model.Capabilities;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodSecurityContext;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.SELinuxOptions;
import io.fabric8.kubernetes.api.model.SeccompProfile;
import io.fabric8.kubernetes.api.model.SecurityContext;
import io.fabric8.kubernetes.api.model.Sysctl;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import kontiki.node.cri.pb.Capability;
import kontiki.node.cri.pb.Image;
import kontiki.node.cri.pb.Int64Value;
import kontiki.node.cri.pb.LinuxContainerSecurityContext;
import kontiki.node.cri.pb.LinuxSandboxSecurityContext;
import kontiki.node.cri.pb.NamespaceMode;
import kontiki.node.cri.pb.NamespaceOption;
import kontiki.node.cri.pb.SELinuxOption;
import kontiki.node.cri.pb.SecurityProfile;
import kontiki.node.cri.pb.SecurityProfile.ProfileType;
import kontiki.node.cri.pb.SupplementalGroupsPolicy;
import kontiki.node.kubelet.plan.PodAdmissionChecks;
import kontiki.node.kubelet.plan.PodSpecContainers;
import kontiki.node.kubelet.settings.SysctlAllowlist;
import org.jspecify.annotations.Nullable;

/**
 * Converts security contexts to their CRI form: users, capabilities, namespaces and profiles.
 * Container settings override pod settings.
 */
public final class SecurityContextConverter {
  /** The paths that Kubernetes and all container runtimes mask in an unprivileged container. */
  private static final List<String> MASKED =
      List.of(
          "/proc/asound",
          "/proc/acpi",
          "/proc/interrupts",
          "/proc/kcore",
          "/proc/keys",
          "/proc/latency_stats",
          "/proc/timer_list",
          "/proc/timer_stats",
          "/proc/sched_debug",
          "/proc/scsi",
          "/sys/firmware",
          "/sys/devices/virtual/powercap");

  private static final List<String> READ_ONLY =
      List.of("/proc/bus", "/proc/fs", "/proc/irq", "/proc/sys", "/proc/sysrq-trigger");

  private static final long MAX_UID = 0xFFFF_FFFEL;

  private SecurityContextConverter() {}

  static LinuxSandboxSecurityContext ofSandbox(PodSpec spec) {
    boolean privileged =
        PodSpecContainers.all(spec).stream()
            .anyMatch(container -> Boolean.TRUE.equals(securityContext(container).getPrivileged()));
    LinuxSandboxSecurityContext.Builder context =
        LinuxSandboxSecurityContext.newBuilder()
            .setNamespaceOptions(namespaces(spec))
            .setPrivileged(privileged)
            .addAllSupplementalGroups(groups(spec))
            .setSupplementalGroupsPolicy(groupsPolicy(spec))
            .setSeccomp(SecurityProfile.newBuilder().setProfileType(ProfileType.RuntimeDefault));
    PodSecurityContext pod = securityContext(spec);
    if (pod.getRunAsUser() != null) {
      context.setRunAsUser(value(pod.getRunAsUser()));
      if (pod.getRunAsGroup() != null) {
        context.setRunAsGroup(value(pod.getRunAsGroup()));
      }
    }
    seLinux(pod.getSeLinuxOptions()).ifPresent(context::setSelinuxOptions);
    return context.build();
  }

  static Map<String, String> sysctls(PodSpec spec) {
    Map<String, String> sysctls = new LinkedHashMap<>();
    for (Sysctl sysctl : securityContext(spec).getSysctls()) {
      sysctls.put(SysctlAllowlist.withDots(sysctl.getName()), sysctl.getValue());
    }
    return sysctls;
  }

  /**
   * Returns the CRI security context of a container.
   *
   * @throws ContainerConfigException if the container would run as root despite runAsNonRoot
   */
  static LinuxContainerSecurityContext of(
      Pod owner, Container container, Image image, ContainerConfigBuilder.NodeInfo node) {
    PodSpec spec = owner.getSpec();
    SecurityContext containerContext = securityContext(container);
    PodSecurityContext pod = securityContext(spec);
    boolean privileged = Boolean.TRUE.equals(containerContext.getPrivileged());
    LinuxContainerSecurityContext.Builder context =
        LinuxContainerSecurityContext.newBuilder()
            .setNamespaceOptions(namespaces(spec))
            .setPrivileged(privileged)
            .setReadonlyRootfs(Boolean.TRUE.equals(containerContext.getReadOnlyRootFilesystem()))
            .setNoNewPrivs(Boolean.FALSE.equals(containerContext.getAllowPrivilegeEscalation()))
            .addAllSupplementalGroups(groups(spec))
            .setSeccomp(
                seccomp(
                    effective(containerContext.getSeccompProfile(), pod.getSeccompProfile()), node))
            .setSupplementalGroupsPolicy(groupsPolicy(spec));
    applyAppArmor(context, PodAdmissionChecks.appArmorProfile(spec, container));
    seLinux(effective(containerContext.getSeLinuxOptions(), pod.getSeLinuxOptions()))
        .ifPresent(context::setSelinuxOptions);
    applyUser(context, owner, container, image);
    Capabilities capabilities = containerContext.getCapabilities();
    if (capabilities != null) {
      context.setCapabilities(
          Capability.newBuilder()
              .addAllAddCapabilities(capabilities.getAdd())
              // Container runtimes add this prefix, and would not recognize a name that has it.
              .addAllDropCapabilities(
                  capabilities.getDrop().stream()
                      .map(name -> name.replaceFirst("(?i)^CAP_", ""))
                      .toList()));
    }
    if (!privileged && !"Unmasked".equals(containerContext.getProcMount())) {
      context.addAllMaskedPaths(MASKED).addAllReadonlyPaths(READ_ONLY);
    }
    return context.build();
  }

  /**
   * Returns a copy that joins the target container's PID namespace. A context that uses the pod's
   * or the node's PID namespace already sees the target's processes, and is returned unchanged.
   */
  static LinuxContainerSecurityContext withTargetPidNamespace(
      @Nullable String target, LinuxContainerSecurityContext context) {
    NamespaceOption namespaces = context.getNamespaceOptions();
    if (target == null || namespaces.getPid() != NamespaceMode.CONTAINER) {
      return context;
    }
    return context.toBuilder()
        .setNamespaceOptions(
            namespaces.toBuilder().setPid(NamespaceMode.TARGET).setTargetId(target))
        .build();
  }

  private static void applyUser(
      LinuxContainerSecurityContext.Builder context, Pod owner, Container container, Image image) {
    SecurityContext containerContext = securityContext(container);
    PodSecurityContext pod = securityContext(owner.getSpec());
    Long user = effective(containerContext.getRunAsUser(), pod.getRunAsUser());
    Long group = effective(containerContext.getRunAsGroup(), pod.getRunAsGroup());
    Boolean runAsNonRoot = effective(containerContext.getRunAsNonRoot(), pod.getRunAsNonRoot());
    if (user == null && image.hasUid()) {
      user = image.getUid().getValue();
      if (user < 0 || user > MAX_UID) {
        // Runtimes have been known to truncate such UIDs to 32 bits, which can result in root.
        throw new ContainerConfigException(
            "the image's user %d is not a valid UID: set runAsUser (container: %s)"
                .formatted(user, container.getName()));
      }
    }
    if (Boolean.TRUE.equals(runAsNonRoot)) {
      var meta = owner.getMetadata();
      checkNotRoot(
          user,
          image,
          "(pod: \"%s_%s(%s)\", container: %s)"
              .formatted(meta.getName(), meta.getNamespace(), meta.getUid(), container.getName()));
    }
    if (user != null) {
      context.setRunAsUser(value(user));
    } else if (!image.getUsername().isEmpty()) {
      context.setRunAsUsername(image.getUsername());
    } else if (group != null) {
      // The container runtime rejects a group without a user.
      context.setRunAsUser(value(0));
    }
    if (group != null) {
      context.setRunAsGroup(value(group));
    }
  }

  private static <T> @Nullable T effective(@Nullable T ofContainer, @Nullable T ofPod) {
    return ofContainer == null ? ofPod : ofContainer;
  }

  private static void checkNotRoot(@Nullable Long user, Image image, String subject) {
    if (user == null && !image.getUsername().isEmpty()) {
      throw new ContainerConfigException(
          "container has runAsNonRoot and image has non-numeric user (%s), cannot verify user is non-root %s"
              .formatted(image.getUsername(), subject));
    }
    if (user == null || user == 0) {
      throw new ContainerConfigException(
          user == null || image.hasUid() && image.getUid().getValue() == 0
              ? "container has runAsNonRoot and image will run as root " + subject
              : "container's runAsUser breaks non-root policy " + subject);
    }
  }

  private static NamespaceOption namespaces(PodSpec spec) {
    NamespaceMode pid = NamespaceMode.CONTAINER;
    if (Boolean.TRUE.equals(spec.getHostPID())) {
      pid = NamespaceMode.NODE;
    } else if (Boolean.TRUE.equals(spec.getShareProcessNamespace())) {
      pid = NamespaceMode.POD;
    }
    return NamespaceOption.newBuilder()
        .setNetwork(
            Boolean.TRUE.equals(spec.getHostNetwork()) ? NamespaceMode.NODE : NamespaceMode.POD)
        .setPid(pid)
        .setIpc(Boolean.TRUE.equals(spec.getHostIPC()) ? NamespaceMode.NODE : NamespaceMode.POD)
        .build();
  }

  private static List<Long> groups(PodSpec spec) {
    PodSecurityContext pod = securityContext(spec);
    List<Long> groups = new ArrayList<>(pod.getSupplementalGroups());
    if (pod.getFsGroup() != null && !groups.contains(pod.getFsGroup())) {
      groups.add(pod.getFsGroup());
    }
    return groups;
  }

  private static SupplementalGroupsPolicy groupsPolicy(PodSpec spec) {
    return "Strict".equals(securityContext(spec).getSupplementalGroupsPolicy())
        ? SupplementalGroupsPolicy.Strict
        : SupplementalGroupsPolicy.Merge;
  }

  /** Without a profile, the container runtime applies its default if the host has AppArmor. */
  private static void applyAppArmor(
      LinuxContainerSecurityContext.Builder context, @Nullable AppArmorProfile profile) {
    if (profile == null) {
      return;
    }
    context.setApparmor(
        SecurityProfile.newBuilder()
            .setProfileType(profileType("AppArmor", profile.getType()))
            .setLocalhostRef(Objects.requireNonNullElse(profile.getLocalhostProfile(), "")));
  }

  private static Optional<SELinuxOption> seLinux(@Nullable SELinuxOptions options) {
    return Optional.ofNullable(options)
        .map(specified ->
            SELinuxOption.newBuilder()
                .setUser(Objects.requireNonNullElse(specified.getUser(), ""))
                .setRole(Objects.requireNonNullElse(specified.getRole(), ""))
                .setType(Objects.requireNonNullElse(specified.getType(), ""))
                .setLevel(Objects.requireNonNullElse(specified.getLevel(), ""))
                .build());
  }

  private static SecurityProfile seccomp(
      @Nullable SeccompProfile profile, ContainerConfigBuilder.NodeInfo node) {
    ProfileType nodeDefault =
        node.seccompDefault() ? ProfileType.RuntimeDefault : ProfileType.Unconfined;
    ProfileType type = profile == null ? nodeDefault : profileType("seccomp", profile.getType());
    SecurityProfile.Builder seccomp = SecurityProfile.newBuilder().setProfileType(type);
    if (profile != null && type == ProfileType.Localhost) {
      seccomp.setLocalhostRef(profileFile(node.seccompDir(), profile.getLocalhostProfile()));
    }
    return seccomp.build();
  }

  private static String profileFile(Path directory, @Nullable String name) {
    if (name != null
        && name.indexOf('\0') < 0
        && StandardCharsets.US_ASCII.newEncoder().canEncode(name)) {
      Path file = directory.resolve(name).normalize();
      if (file.startsWith(directory.normalize()) && !file.equals(directory.normalize())) {
        return file.toString();
      }
    }
    throw new ContainerConfigException(
        "seccompProfile.localhostProfile must name a file below " + directory + ", in ASCII");
  }

  private static ProfileType profileType(String kind, @Nullable String type) {
    return switch (type) {
      case "RuntimeDefault" -> ProfileType.RuntimeDefault;
      case "Localhost" -> ProfileType.Localhost;
      case "Unconfined" -> ProfileType.Unconfined;
      case null, default ->
          throw new ContainerConfigException(
              "unsupported " + kind + " profile type \"" + type + "\"");
    };
  }

  private static Int64Value value(long value) {
    return Int64Value.newBuilder().setValue(value).build();
  }
}
