package kontiki.node.kubelet.settings;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import kontiki.base.KubernetesVersion;

/**
 * The validated configuration of a kubelet.
 *
 * @param nodeName the name under which the node is registered
 * @param nodeIps the node's addresses, one per IP family; also used by host-network pods
 * @param rootDir the directory for pod volumes and files
 * @param logDir the directory for pod logs, laid out as {@code NAMESPACE_NAME_UID/CONTAINER/N.log}
 * @param port the port of the kubelet server
 * @param clusterDns the DNS servers for pods with the ClusterFirst policy
 * @param clusterDomain the cluster's DNS domain, such as {@code cluster.local}
 * @param pauseImage the sandbox image, which is never garbage collected
 * @param cgroupRoot the parent cgroup of {@code kubepods}; starts with a slash
 * @param settings the settings that a configuration file can also set
 */
public record KubeletConfig(
    String nodeName,
    List<String> nodeIps,
    Path rootDir,
    Path logDir,
    int port,
    List<String> clusterDns,
    String clusterDomain,
    String pauseImage,
    String cgroupRoot,
    KubeletSettings settings) {
  /** How often containers are listed from the runtime to detect changes. */
  public static final Duration RELIST_PERIOD = Duration.ofSeconds(1);

  /** How often each pod is synced even if nothing changed. */
  public static final Duration RESYNC_PERIOD = Duration.ofSeconds(30);

  /** The Kubernetes version that this kubelet implements. */
  public static final String VERSION = KubernetesVersion.RELEASE;

  /** Returns the node's primary IP address. */
  public String nodeIp() {
    return nodeIps.getFirst();
  }

  /** Returns the address at which pods reach the host. A node of {@code up} has another one. */
  public String hostGatewayIp() {
    String configured = settings.fields().text("--host-gateway-ip");
    return configured.isEmpty() ? nodeIp() : configured;
  }

  public KubeletConfig withCgroupDriver(CgroupSettings.Driver driver) {
    return new KubeletConfig(
        nodeName,
        nodeIps,
        rootDir,
        logDir,
        port,
        clusterDns,
        clusterDomain,
        pauseImage,
        cgroupRoot,
        settings.with("cgroupDriver", driver.name().toLowerCase(Locale.ROOT)));
  }

  public KubeletConfig {
    nodeIps = List.copyOf(nodeIps);
    clusterDns = List.copyOf(clusterDns);
    if (!rootDir.isAbsolute() || !logDir.isAbsolute()) {
      throw new IllegalArgumentException(
          "the kubelet's directories must be absolute paths: " + rootDir + ", " + logDir);
    }
    if (!cgroupRoot.startsWith("/")) {
      throw new IllegalArgumentException(
          "cgroup root \"" + cgroupRoot + "\" must start with a slash");
    }
  }
}
