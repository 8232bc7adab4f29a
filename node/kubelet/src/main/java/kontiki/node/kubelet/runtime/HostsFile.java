package kontiki.node.kubelet.runtime;

import io.fabric8.kubernetes.api.model.HostAlias;
import io.fabric8.kubernetes.api.model.Pod;
import java.util.List;
import kontiki.orchestrator.objects.ComposeMetadata;
import org.jspecify.annotations.Nullable;

/** Generates a pod's /etc/hosts. */
public final class HostsFile {
  private HostsFile() {}

  /** Returns the file's content. The node's /etc/hosts is the base for hostNetwork pods. */
  public static String of(
      Pod pod, List<String> podIps, String nodeHosts, String clusterDomain, String hostIp) {
    StringBuilder text = new StringBuilder("# Kubernetes-managed hosts file");
    if (Boolean.TRUE.equals(pod.getSpec().getHostNetwork())) {
      text.append(" (host network).\n").append(nodeHosts);
    } else {
      text.append(
          """
          .
          127.0.0.1\tlocalhost
          ::1\tlocalhost ip6-localhost ip6-loopback
          fe00::0\tip6-localnet
          fe00::0\tip6-mcastprefix
          fe00::1\tip6-allnodes
          fe00::2\tip6-allrouters
          """);
      boolean overridden = SandboxConfigBuilder.hasHostnameOverride(pod);
      String hostname =
          overridden ? pod.getSpec().getHostnameOverride() : SandboxConfigBuilder.hostname(pod);
      String subdomain = overridden ? null : pod.getSpec().getSubdomain();
      for (String ip : podIps) {
        text.append(ip).append('\t');
        if (subdomain != null && !subdomain.isEmpty()) {
          text.append(
              "%s.%s.%s.svc.%s\t"
                  .formatted(
                      hostname,
                      requireValidField(subdomain),
                      pod.getMetadata().getNamespace(),
                      clusterDomain));
        }
        text.append(requireValidField(hostname)).append('\n');
      }
    }
    List<HostAlias> aliases = pod.getSpec().getHostAliases();
    if (!aliases.isEmpty()) {
      text.append("\n# Entries added by HostAliases.\n");
      for (HostAlias alias : aliases) {
        text.append(requireValidField(alias.getIp()));
        alias.getHostnames().forEach(name -> text.append('\t').append(requireValidField(name)));
        text.append('\n');
      }
    }
    String hostNames = pod.getMetadata().getAnnotations().get(ComposeMetadata.HOST_GATEWAY);
    if (hostNames != null) {
      text.append(requireValidField(hostIp));
      for (String name : hostNames.split(",", -1)) {
        text.append('\t').append(requireValidField(name));
      }
      text.append('\n');
    }
    return text.toString();
  }

  /** Returns whether the text is valid as a single field in /etc/hosts or resolv.conf. */
  static boolean isValidField(@Nullable String text) {
    return text != null
        && !text.isEmpty()
        && text.chars().allMatch(each -> each > ' ' && each < 127 && each != '#' && each != ';');
  }

  private static String requireValidField(String text) {
    if (!isValidField(text)) {
      throw new ContainerConfigException(
          "a host name or address of the pod is empty, or contains whitespace or special"
              + " characters: correct hostAliases, hostname or subdomain");
    }
    return text;
  }
}
