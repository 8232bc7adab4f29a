package kontiki.node.kubelet.runtime;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodSpec;
import java.util.List;
import java.util.Objects;
import kontiki.node.cri.pb.DNSConfig;
import kontiki.node.cri.pb.LinuxPodSandboxConfig;
import kontiki.node.cri.pb.PodSandboxConfig;
import kontiki.node.cri.pb.PodSandboxMetadata;
import kontiki.node.cri.pb.PortMapping;
import kontiki.node.cri.pb.Protocol;
import kontiki.node.kubelet.plan.KubeletPodSpecLimits;
import kontiki.node.kubelet.plan.PodCgroupResourceCalculator;
import kontiki.node.kubelet.plan.PodSpecContainers;
import kontiki.node.kubelet.settings.KubeletConfig;

/** Builds the CRI configuration of a pod's sandbox. */
public final class SandboxConfigBuilder {
  /** A hostname is a DNS label. */
  private static final int MAX_HOSTNAME = 63;

  /** The limit of sethostname(2). */
  private static final int MAX_KERNEL_HOSTNAME = 64;

  private final KubeletConfig config;
  private final PodPaths paths;
  private final NodeDnsConfigSource nodeDnsConfig;

  /** Provides the node's DNS settings, for pods that inherit them. */
  public interface NodeDnsConfigSource {
    DNSConfig read();
  }

  public SandboxConfigBuilder(
      KubeletConfig config, PodPaths paths, NodeDnsConfigSource nodeDnsConfig) {
    this.config = config;
    this.paths = paths;
    this.nodeDnsConfig = nodeDnsConfig;
  }

  /**
   * Builds the configuration, which is deterministic for a given pod and attempt.
   *
   * @throws IllegalArgumentException if this node cannot run the pod as specified
   */
  public PodSandboxConfig of(Pod pod, int attempt) {
    PodSpec spec = pod.getSpec();

    boolean hostNetwork = Boolean.TRUE.equals(spec.getHostNetwork());
    String uid = pod.getMetadata().getUid();
    PodSandboxConfig.Builder sandbox =
        PodSandboxConfig.newBuilder()
            .setMetadata(
                PodSandboxMetadata.newBuilder()
                    .setName(pod.getMetadata().getName())
                    .setNamespace(pod.getMetadata().getNamespace())
                    .setUid(uid)
                    .setAttempt(attempt))
            // A hostNetwork pod has no UTS namespace of its own, so runc would reject a hostname.
            .setHostname(hostNetwork ? "" : kernelHostname(pod))
            .setLogDirectory(paths.logs(pod.getMetadata()).toString())
            .setDnsConfig(dnsSettings(pod).config())
            .putAllLabels(pod.getMetadata().getLabels())
            .putLabels(CriLabels.POD_NAME, pod.getMetadata().getName())
            .putLabels(CriLabels.POD_NAMESPACE, pod.getMetadata().getNamespace())
            .putLabels(CriLabels.POD_UID, uid)
            .putAllAnnotations(KubeletPodSpecLimits.runtimeAnnotations(pod))
            .putAnnotations(CriLabels.HOST_NETWORK, Boolean.toString(hostNetwork))
            .putAnnotations(CriLabels.CGROUP_DRIVER, cgroups().driver().name())
            .setLinux(
                LinuxPodSandboxConfig.newBuilder()
                    .setCgroupParent(cgroups().pod(pod))
                    .setResources(
                        PodCgroupResourceCalculator.ofSandbox(spec, config.settings().cgroups()))
                    .setOverhead(
                        PodCgroupResourceCalculator.ofOverhead(spec, config.settings().cgroups()))
                    .setSecurityContext(SecurityContextConverter.ofSandbox(spec))
                    .putAllSysctls(SecurityContextConverter.sysctls(spec)));
    if (!hostNetwork) {
      sandbox.addAllPortMappings(ports(spec));
    }
    return sandbox.build();
  }

  public CgroupLayout cgroups() {
    return CgroupLayout.of(config);
  }

  /**
   * Returns the hostname that the pod's processes see: the FQDN if the pod sets setHostnameAsFQDN
   * and a subdomain, otherwise the short name.
   *
   * @throws IllegalArgumentException if the name is too long for Linux
   */
  private String kernelHostname(Pod pod) {
    PodSpec spec = pod.getSpec();
    if (hasHostnameOverride(pod)) {
      return spec.getHostnameOverride();
    }
    boolean useFqdn = Boolean.TRUE.equals(spec.getSetHostnameAsFQDN());
    if (!useFqdn || spec.getSubdomain() == null || spec.getSubdomain().isEmpty()) {
      return hostname(pod);
    }
    String name =
        String.join(
            ".",
            hostname(pod),
            spec.getSubdomain(),
            pod.getMetadata().getNamespace(),
            "svc",
            config.clusterDomain());
    if (name.length() > MAX_KERNEL_HOSTNAME) {
      throw new IllegalArgumentException(
          "failed to construct FQDN from pod hostname and cluster domain, FQDN %s is too long (%s characters is the max, %s characters requested)"
              .formatted(name, MAX_KERNEL_HOSTNAME, name.length()));
    }
    return name;
  }

  /** Returns whether hostnameOverride is set, which is independent of the DNS name (KEP-4762). */
  static boolean hasHostnameOverride(Pod pod) {
    String override = pod.getSpec().getHostnameOverride();
    return override != null && !override.isEmpty();
  }

  /** Returns the pod's hostname: spec.hostname or else the pod's name, truncated to a DNS label. */
  public static String hostname(Pod pod) {
    String specified = pod.getSpec().getHostname();
    String name =
        specified == null || specified.isEmpty() ? pod.getMetadata().getName() : specified;
    if (name.length() > MAX_HOSTNAME) {
      name = name.substring(0, MAX_HOSTNAME);
    }
    return name.replaceAll("[-.]+$", "");
  }

  /** Returns the settings for the pod's resolv.conf. */
  public PodDnsSettings dnsSettings(Pod pod) {
    return PodDnsSettings.of(pod, config, nodeDnsConfig::read);
  }

  private static List<PortMapping> ports(PodSpec spec) {
    return PodSpecContainers.hostPorts(PodSpecContainers.concurrent(spec)).stream()
        .map(port ->
            PortMapping.newBuilder()
                .setProtocol(protocol(port.getProtocol()))
                .setContainerPort(port.getContainerPort())
                .setHostPort(port.getHostPort())
                .setHostIp(Objects.requireNonNullElse(port.getHostIP(), ""))
                .build())
        .toList();
  }

  private static Protocol protocol(String name) {
    return switch (name) {
      case "UDP" -> Protocol.UDP;
      case "SCTP" -> Protocol.SCTP;
      case null, default -> Protocol.TCP;
    };
  }
}
