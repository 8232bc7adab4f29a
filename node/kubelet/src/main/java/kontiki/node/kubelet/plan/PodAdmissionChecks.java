package kontiki.node.kubelet.plan;

import static kontiki.node.kubelet.plan.PodSpecDefaults.securityContext;

import io.fabric8.kubernetes.api.model.AppArmorProfile;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerBuilder;
import io.fabric8.kubernetes.api.model.ContainerPort;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.Sysctl;
import java.math.RoundingMode;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import kontiki.node.kubelet.plan.PodStatusInputs.StatusReason;
import kontiki.node.kubelet.settings.SysctlAllowlist;
import kontiki.orchestrator.api.quota.Amounts;
import kontiki.orchestrator.api.value.AppArmorAnnotation;
import kontiki.orchestrator.api.value.IpAddresses;
import kontiki.orchestrator.api.value.Quantity;
import kontiki.orchestrator.objects.ComposeMetadata;
import kontiki.orchestrator.objects.NodeSelectors;
import kontiki.orchestrator.objects.Tolerations;
import org.jspecify.annotations.Nullable;

/**
 * The checks that decide whether the node admits a pod bound to it. A pod that requests something
 * the node cannot provide is rejected, with the same reasons as in the upstream kubelet.
 */
public final class PodAdmissionChecks {

  private final PodSpec spec;
  private final Supplier<NodeFeatures> node;

  /**
   * Optional features of a node.
   *
   * @param appArmor whether the kernel and the container runtime enforce AppArmor profiles
   * @param seLinux whether the kernel and the container runtime apply SELinux labels
   * @param strictGroups whether the runtime can run a process without the groups defined in its
   *     image
   */
  public record NodeFeatures(boolean appArmor, boolean seLinux, boolean strictGroups) {}

  private PodAdmissionChecks(PodSpec spec, Supplier<NodeFeatures> node) {
    this.spec = spec;
    this.node = node;
  }

  /** Returns why the pod is rejected, or empty if it is admitted. */
  public static Optional<StatusReason> check(Pod pod, NodeFeatures node) {
    return KubeletPodSpecLimits.checkLimits(pod)
        .map(message -> new StatusReason("PodTooLarge", message))
        .or(() -> check(pod.getSpec(), node))
        .or(() ->
            PodSpecContainers.all(pod.getSpec()).stream()
                .flatMap(container -> check(pod, container, () -> node).stream())
                .findFirst());
  }

  /**
   * Returns why a container may not start, if so. Checked before each start, because ephemeral
   * containers and annotations can be added, and the container runtime can change, after admission.
   */
  public static Optional<StatusReason> check(
      Pod pod, Container container, Supplier<NodeFeatures> node) {
    String key = AppArmorAnnotation.PREFIX + container.getName();
    String value = pod.getMetadata().getAnnotations().getOrDefault(key, "");
    if (!value.isEmpty() && AppArmorAnnotation.parse(value).isEmpty()) {
      return Optional.of(
          new StatusReason(
              "AppArmor",
              "Cannot enforce AppArmor: the annotation %s must be runtime/default, unconfined or localhost/NAME"
                  .formatted(key)));
    }
    PodAdmissionChecks admission = new PodAdmissionChecks(pod.getSpec(), node);
    return admission
        .checkAppArmor(Stream.of(withAppArmorAnnotation(pod, container)))
        .or(admission::checkSupplementalGroups);
  }

  /**
   * Returns the container with the profile from the pod's AppArmor annotation. The API server
   * copies the annotation to the field when a pod is created. An annotation can be changed later
   * without any policy check, so here it applies only to a container that no field confines.
   */
  public static Container withAppArmorAnnotation(Pod pod, Container container) {
    String value =
        pod.getMetadata()
            .getAnnotations()
            .getOrDefault(AppArmorAnnotation.PREFIX + container.getName(), "");
    return AppArmorAnnotation.parse(value)
        .map(profile -> new AppArmorProfile(profile.localhostProfile(), profile.type()))
        .filter(
            profile -> confines(profile) && !confines(appArmorProfile(pod.getSpec(), container)))
        .map(profile ->
            new ContainerBuilder(container)
                .editOrNewSecurityContext()
                .withAppArmorProfile(profile)
                .endSecurityContext()
                .build())
        .orElse(container);
  }

  private static boolean confines(@Nullable AppArmorProfile profile) {
    return profile != null && !"Unconfined".equals(profile.getType());
  }

  /** Runs the checks that depend only on the pod spec. */
  public static Optional<StatusReason> check(PodSpec spec, NodeFeatures node) {
    PodAdmissionChecks admission = new PodAdmissionChecks(spec, () -> node);
    return admission
        .checkOs()
        .or(() -> admission.checkAppArmor(PodSpecContainers.allWithEphemeral(spec).stream()))
        .or(admission::checkSupplementalGroups)
        .or(admission::checkHostIps);
  }

  /** Returns why the pod does not match the node's labels and taints, or empty if it does. */
  public static Optional<StatusReason> checkNodePredicates(Pod pod, Node node) {
    if (!NodeSelectors.matches(pod.getSpec(), node)) {
      return Optional.of(
          new StatusReason(
              "NodeAffinity",
              "Predicate NodeAffinity failed: node(s) didn't match Pod's node affinity/selector"));
    }
    if (StaticMirrorCriticalPods.isStatic(pod) || node.getSpec() == null) {
      return Optional.empty();
    }
    return node.getSpec().getTaints().stream()
        .filter(taint -> "NoExecute".equals(taint.getEffect()))
        .filter(taint -> !Tolerations.tolerated(taint, pod.getSpec().getTolerations()))
        .findFirst()
        .map(taint ->
            new StatusReason(
                "TaintToleration",
                "Predicate TaintToleration failed: node(s) had untolerated taint "
                    + taint.getKey()));
  }

  private Optional<StatusReason> checkOs() {
    return rejectIf(
        spec.getOs() != null && !"linux".equals(spec.getOs().getName()),
        "PodOSNotSupported",
        "Failed to admit pod as the OS field doesn't match node OS");
  }

  /** Returns why the pod may not set one of its sysctls, or empty if it may set all. */
  public static Optional<StatusReason> checkSysctls(Pod pod, SysctlAllowlist configured) {
    PodSpec spec = pod.getSpec();
    List<String> names = securityContext(spec).getSysctls().stream().map(Sysctl::getName).toList();
    SysctlAllowlist allowlist =
        pod.getMetadata().getLabels().containsKey(ComposeMetadata.PROJECT)
            ? configured.forCompose(names)
            : configured;
    boolean hostNetwork = Boolean.TRUE.equals(spec.getHostNetwork());
    boolean hostIpc = Boolean.TRUE.equals(spec.getHostIPC());
    return names.stream()
        .flatMap(name -> allowlist.problem(name, hostNetwork, hostIpc).stream())
        .findFirst()
        .map(problem -> new StatusReason("SysctlForbidden", "forbidden sysctl: " + problem));
  }

  /** Validates each hostIP, because the network plugin passes it on to iptables or nft. */
  private Optional<StatusReason> checkHostIps() {
    return PodSpecContainers.hostPorts(PodSpecContainers.all(spec)).stream()
        .map(ContainerPort::getHostIP)
        .filter(address -> address != null && !address.isEmpty() && !IpAddresses.isAddress(address))
        .findFirst()
        .map(address ->
            new StatusReason("InvalidHostIP", "hostIP \"" + address + "\" is not an IP address"));
  }

  private Optional<StatusReason> checkAppArmor(Stream<Container> containers) {
    boolean requested =
        containers.anyMatch(container -> confines(appArmorProfile(spec, container)));
    return rejectIf(
        requested && !node.get().appArmor,
        "AppArmor",
        "Cannot enforce AppArmor: AppArmor is not enabled on the host or in its container"
            + " runtime, which also needs apparmor_parser");
  }

  /** Returns the container's effective profile: its own, or else the pod's. */
  public static @Nullable AppArmorProfile appArmorProfile(PodSpec spec, Container container) {
    AppArmorProfile own = securityContext(container).getAppArmorProfile();
    return own != null ? own : securityContext(spec).getAppArmorProfile();
  }

  /**
   * Returns whether the pod or one of its containers has SELinux options. They never cause a
   * rejection: without SELinux they have no effect (docs: "Assign SELinux labels to a Container").
   */
  public static boolean hasSeLinuxOptions(PodSpec spec) {
    return securityContext(spec).getSeLinuxOptions() != null
        || PodSpecContainers.allWithEphemeral(spec).stream()
            .anyMatch(container -> securityContext(container).getSeLinuxOptions() != null);
  }

  private Optional<StatusReason> checkSupplementalGroups() {
    boolean strict = "Strict".equals(securityContext(spec).getSupplementalGroupsPolicy());
    return rejectIf(
        strict && !node.get().strictGroups,
        "SupplementalGroupsPolicyNotSupported",
        "SupplementalGroupsPolicy=Strict is not supported in this node");
  }

  /**
   * Returns why the pod does not fit next to the other pods, or empty if it fits. Only resources
   * that the node advertises are checked.
   */
  public static Optional<StatusReason> checkResources(
      PodResourceRequests pod, List<PodResourceRequests> others, Amounts allocatable) {
    Amounts used =
        others.stream().map(PodResourceRequests::amounts).reduce(Amounts.NONE, Amounts::plus);
    for (String name : pod.amounts().names()) {
      Quantity capacity = allocatable.get(name);
      Quantity requested = pod.amounts().get(name);
      if (capacity == null || requested == null || requested.signum() == 0) {
        continue;
      }
      Quantity inUse = Objects.requireNonNullElse(used.get(name), Quantity.ZERO);
      if (requested.plus(inUse).compareTo(capacity) > 0) {
        return Optional.of(
            new StatusReason(
                "OutOf" + name,
                "Node didn't have enough resource: %s, requested: %s, used: %s, capacity: %s"
                    .formatted(
                        name,
                        number(name, requested),
                        number(name, inUse),
                        number(name, capacity))));
      }
    }
    boolean collides =
        pod.ports().stream()
            .anyMatch(port ->
                others.stream().flatMap(one -> one.ports().stream()).anyMatch(port::conflictsWith));
    return rejectIf(
        collides,
        "NodePorts",
        "Predicate NodePorts failed: node(s) didn't have free ports for the requested pod ports");
  }

  /** Returns why a resized pod would not fit even on an empty node, or empty if it would. */
  public static Optional<StatusReason> checkCapacity(PodResourceRequests pod, Amounts allocatable) {
    for (String name : List.of("memory", "cpu")) {
      Quantity capacity = allocatable.get(name);
      Quantity requested = pod.amounts().get(name);
      if (capacity != null && requested != null && requested.compareTo(capacity) > 0) {
        return Optional.of(
            new StatusReason(
                "Infeasible",
                "Node didn't have enough capacity: %s, requested: %s, capacity: %s"
                    .formatted(name, number(name, requested), number(name, capacity))));
      }
    }
    return Optional.empty();
  }

  /** Kubernetes' message has CPU in millicores, and other resources in whole units. */
  private static String number(String resource, Quantity amount) {
    return amount
        .value()
        .movePointRight(resource.equals("cpu") ? 3 : 0)
        .setScale(0, RoundingMode.CEILING)
        .toPlainString();
  }

  private static Optional<StatusReason> rejectIf(boolean failed, String reason, String message) {
    return failed ? Optional.of(new StatusReason(reason, message)) : Optional.empty();
  }
}
