package kontiki.node.kubelet.plan;

import io.fabric8.kubernetes.api.model.AppArmorProfile;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerBuilder;
import io.fabric8.kubernetes.api.model.ContainerPort;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodSecurityContext;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.SecurityContext;
import io.fabric8.kubernetes.api.model.Sysctl;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import kontiki.node.kubelet.plan.StatusFacts.Waiting;
import kontiki.orchestrator.api.quota.Amounts;
import kontiki.orchestrator.api.value.AppArmorAnnotation;
import kontiki.orchestrator.api.value.IpAddresses;
import kontiki.orchestrator.api.value.Quantity;
import kontiki.orchestrator.client.NodeSelectors;
import kontiki.orchestrator.client.Tolerations;
import org.jspecify.annotations.Nullable;

/**
 * The checks that decide whether the node admits a pod bound to it. A pod that requests something
 * the node cannot provide is rejected, with the same reasons as in the upstream kubelet.
 */
public final class PodAdmission {
  /**
   * Sysctls that have no effect outside the pod (docs: "Using sysctls in a Kubernetes Cluster").
   */
  private static final Set<String> SAFE_SYSCTLS =
      Set.of(
          "kernel.shm_rmid_forced",
          "net.ipv4.ip_local_port_range",
          "net.ipv4.ip_local_reserved_ports",
          "net.ipv4.ip_unprivileged_port_start",
          "net.ipv4.ping_group_range",
          "net.ipv4.tcp_fin_timeout",
          "net.ipv4.tcp_keepalive_intvl",
          "net.ipv4.tcp_keepalive_probes",
          "net.ipv4.tcp_keepalive_time",
          "net.ipv4.tcp_rmem",
          "net.ipv4.tcp_syncookies",
          "net.ipv4.tcp_wmem");

  private static final Quantity ZERO = Quantity.parse("0");

  private final PodSpec spec;
  private final Supplier<Abilities> node;

  /**
   * Optional features of a node.
   *
   * @param appArmor whether the kernel and the container runtime enforce AppArmor profiles
   * @param seLinux whether the kernel and the container runtime apply SELinux labels
   * @param strictGroups whether the runtime can run a process without the groups defined in its
   *     image
   */
  public record Abilities(boolean appArmor, boolean seLinux, boolean strictGroups) {}

  private PodAdmission(PodSpec spec, Supplier<Abilities> node) {
    this.spec = spec;
    this.node = node;
  }

  /** Returns why the pod is rejected, or empty if it is admitted. */
  public static Optional<Waiting> refusal(Pod pod, Abilities node) {
    return PodSize.excess(pod)
        .map(why -> new Waiting("PodTooLarge", why))
        .or(() -> refusal(pod.getSpec(), node))
        .or(() ->
            Containers.all(pod.getSpec()).stream()
                .flatMap(container -> refusal(pod, container, () -> node).stream())
                .findFirst());
  }

  /**
   * Returns why a container may not start, if so. Checked before each start, because ephemeral
   * containers and annotations can be added, and the container runtime can change, after admission.
   */
  public static Optional<Waiting> refusal(Pod pod, Container container, Supplier<Abilities> node) {
    String key = AppArmorAnnotation.PREFIX + container.getName();
    String value = pod.getMetadata().getAnnotations().getOrDefault(key, "");
    if (!value.isEmpty() && AppArmorAnnotation.parse(value).isEmpty()) {
      return Optional.of(
          new Waiting(
              "AppArmor",
              "Cannot enforce AppArmor: the annotation %s must be runtime/default, unconfined or localhost/NAME"
                  .formatted(key)));
    }
    PodAdmission admission = new PodAdmission(pod.getSpec(), node);
    return admission
        .appArmor(Stream.of(withAppArmorAnnotation(pod, container)))
        .or(admission::groups);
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
        .map(named -> new AppArmorProfile(named.localhostProfile(), named.type()))
        .filter(named -> confines(named) && !confines(appArmorProfile(pod.getSpec(), container)))
        .map(named ->
            new ContainerBuilder(container)
                .editOrNewSecurityContext()
                .withAppArmorProfile(named)
                .endSecurityContext()
                .build())
        .orElse(container);
  }

  private static boolean confines(@Nullable AppArmorProfile profile) {
    return profile != null && !"Unconfined".equals(profile.getType());
  }

  /** Runs the checks that depend only on the pod spec. */
  public static Optional<Waiting> refusal(PodSpec spec, Abilities node) {
    PodAdmission admission = new PodAdmission(spec, () -> node);
    return admission
        .system()
        .or(admission::sysctls)
        .or(() ->
            admission.appArmor(
                Stream.concat(Containers.all(spec).stream(), Containers.ephemeral(spec).stream())))
        .or(admission::groups)
        .or(admission::devices)
        .or(admission::hostAddresses);
  }

  /** Returns why the pod does not match the node's labels and taints, or empty if it does. */
  public static Optional<Waiting> misfit(Pod pod, Node node) {
    if (!NodeSelectors.matches(pod.getSpec(), node)) {
      return Optional.of(
          new Waiting(
              "NodeAffinity",
              "Predicate NodeAffinity failed: node(s) didn't match Pod's node affinity/selector"));
    }
    if (PodOrigin.isStatic(pod) || node.getSpec() == null) {
      return Optional.empty();
    }
    return node.getSpec().getTaints().stream()
        .filter(taint -> "NoExecute".equals(taint.getEffect()))
        .filter(taint -> !Tolerations.tolerated(taint, pod.getSpec().getTolerations()))
        .findFirst()
        .map(taint ->
            new Waiting(
                "TaintToleration",
                "Predicate TaintToleration failed: node(s) had untolerated taint "
                    + taint.getKey()));
  }

  private Optional<Waiting> system() {
    return spec.getOs() == null || "linux".equals(spec.getOs().getName())
        ? Optional.empty()
        : Optional.of(
            new Waiting(
                "PodOSNotSupported", "Failed to admit pod as the OS field doesn't match node OS"));
  }

  private Optional<Waiting> devices() {
    return spec.getResourceClaims().isEmpty()
        ? Optional.empty()
        : Optional.of(
            new Waiting(
                "DynamicResourcesNotSupported",
                "resource claims (dynamic resource allocation) are not supported on this node"));
  }

  private Optional<Waiting> sysctls() {
    PodSecurityContext context = spec.getSecurityContext();
    return context == null || context.getSysctls() == null
        ? Optional.empty()
        : context.getSysctls().stream()
            .map(Sysctl::getName)
            .filter(name -> !SAFE_SYSCTLS.contains(name.replace('/', '.')))
            .findFirst()
            .map(name ->
                new Waiting(
                    "SysctlForbidden", "forbidden sysctl: \"" + name + "\" not allowlisted"));
  }

  /** Validates each hostIP, because the network plugin passes it on to iptables or nft. */
  private Optional<Waiting> hostAddresses() {
    return Containers.all(spec).stream()
        .flatMap(container -> container.getPorts().stream())
        .filter(port -> port.getHostPort() != null && port.getHostPort() > 0)
        .map(ContainerPort::getHostIP)
        .filter(address -> address != null && !address.isEmpty() && !IpAddresses.isAddress(address))
        .findFirst()
        .map(address ->
            new Waiting("InvalidHostIP", "hostIP \"" + address + "\" is not an IP address"));
  }

  private Optional<Waiting> appArmor(Stream<Container> containers) {
    boolean asked = containers.anyMatch(container -> confines(appArmorProfile(spec, container)));
    return asked && !node.get().appArmor
        ? Optional.of(
            new Waiting(
                "AppArmor",
                "Cannot enforce AppArmor: AppArmor is not enabled on the host or in its container"
                    + " runtime, which also needs apparmor_parser"))
        : Optional.empty();
  }

  /** Returns the container's effective profile: its own, or else the pod's. */
  public static @Nullable AppArmorProfile appArmorProfile(PodSpec spec, Container container) {
    SecurityContext own = container.getSecurityContext();
    if (own != null && own.getAppArmorProfile() != null) {
      return own.getAppArmorProfile();
    }
    return spec.getSecurityContext() == null
        ? null
        : spec.getSecurityContext().getAppArmorProfile();
  }

  /**
   * Returns whether the pod or one of its containers has SELinux options. They never cause a
   * rejection: without SELinux they have no effect (docs: "Assign SELinux labels to a Container").
   */
  public static boolean asksForSeLinux(PodSpec spec) {
    return spec.getSecurityContext() != null
            && spec.getSecurityContext().getSeLinuxOptions() != null
        || Stream.concat(Containers.all(spec).stream(), Containers.ephemeral(spec).stream())
            .map(Container::getSecurityContext)
            .anyMatch(context -> context != null && context.getSeLinuxOptions() != null);
  }

  private Optional<Waiting> groups() {
    PodSecurityContext context = spec.getSecurityContext();
    return context != null
            && "Strict".equals(context.getSupplementalGroupsPolicy())
            && !node.get().strictGroups
        ? Optional.of(
            new Waiting(
                "SupplementalGroupsPolicyNotSupported",
                "SupplementalGroupsPolicy=Strict is not supported in this node"))
        : Optional.empty();
  }

  /**
   * Returns why the pod does not fit next to the other pods, or empty if it fits. Only resources
   * that the node advertises are checked.
   */
  public static Optional<Waiting> noRoom(PodNeeds pod, List<PodNeeds> others, Amounts allocatable) {
    Amounts used = others.stream().map(PodNeeds::amounts).reduce(Amounts.NONE, Amounts::plus);
    for (String name : pod.amounts().names()) {
      Quantity capacity = allocatable.get(name);
      Quantity asked = pod.amounts().get(name);
      if (capacity == null || asked == null || asked.signum() == 0) {
        continue;
      }
      Quantity taken = Objects.requireNonNullElse(used.get(name), ZERO);
      if (asked.plus(taken).compareTo(capacity) > 0) {
        return Optional.of(
            new Waiting(
                "OutOf" + name,
                "Node didn't have enough resource: %s, requested: %s, used: %s, capacity: %s"
                    .formatted(name, asked, taken, capacity)));
      }
    }
    boolean collides =
        pod.ports().stream()
            .anyMatch(port ->
                others.stream().flatMap(one -> one.ports().stream()).anyMatch(port::collides));
    return collides
        ? Optional.of(
            new Waiting(
                "NodePorts",
                "Predicate NodePorts failed: node(s) didn't have free ports for the requested pod"
                    + " ports"))
        : Optional.empty();
  }
}
