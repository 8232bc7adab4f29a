package kontiki.node.kubelet.runtime;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodDNSConfig;
import io.fabric8.kubernetes.api.model.PodDNSConfigOption;
import io.fabric8.kubernetes.api.model.PodSpec;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.Stream;
import kontiki.node.cri.pb.DNSConfig;
import kontiki.node.kubelet.settings.KubeletConfig;
import kontiki.orchestrator.objects.ComposeMetadata;

/**
 * The content of a pod's resolv.conf according to its DNS policy (docs: "DNS for Services and
 * Pods").
 *
 * @param warnings warnings about entries that were dropped because they are invalid or exceed
 *     Kubernetes' limits
 */
public record PodDnsSettings(DNSConfig config, List<String> warnings) {
  private static final int MAX_NAMESERVERS = 3;
  private static final int MAX_SEARCHES = 32;
  private static final int MAX_SEARCH_CHARACTERS = 2048;

  /** Computes a pod's DNS settings, using the node's settings if the pod inherits them. */
  static PodDnsSettings of(Pod pod, KubeletConfig kubelet, Supplier<DNSConfig> node) {
    PodSpec spec = pod.getSpec();
    String policy = Objects.requireNonNullElse(spec.getDnsPolicy(), "ClusterFirst");
    boolean hostNetwork = Boolean.TRUE.equals(spec.getHostNetwork());
    boolean cluster =
        policy.equals("ClusterFirstWithHostNet") || policy.equals("ClusterFirst") && !hostNetwork;
    DNSConfig.Builder config = DNSConfig.newBuilder();
    if (!policy.equals("None")) {
      config.mergeFrom(node.get());
    }
    if (cluster && !kubelet.clusterDns().isEmpty()) {
      String domain = kubelet.clusterDomain();
      String own = pod.getMetadata().getNamespace() + ".svc." + domain;
      List<String> nodeSearches = List.copyOf(config.getSearchesList());
      config
          .clear()
          .addAllServers(kubelet.clusterDns())
          .addAllSearches(ComposeMetadata.searchDomains(pod, domain))
          .addAllSearches(List.of(own, "svc." + domain, domain))
          .addAllSearches(nodeSearches)
          .addOptions("ndots:5");
    }
    if (spec.getDnsConfig() != null) {
      add(config, spec.getDnsConfig());
    }
    return applyLimits(config);
  }

  private static void add(DNSConfig.Builder config, PodDNSConfig own) {
    config.addAllServers(own.getNameservers());
    config.addAllSearches(own.getSearches());
    Map<String, String> options = new LinkedHashMap<>();
    config.getOptionsList().forEach(option -> options.put(option.split(":", 2)[0], option));
    for (PodDNSConfigOption option : own.getOptions()) {
      String name = Objects.requireNonNullElse(option.getName(), "");
      String value = Objects.requireNonNullElse(option.getValue(), "");
      options.remove(name);
      options.put(name, value.isEmpty() ? name : name + ":" + value);
    }
    config.clearOptions().addAllOptions(options.values());
  }

  private static List<String> validEntries(List<String> values) {
    return values.stream().filter(HostsFile::isValidField).distinct().toList();
  }

  private static PodDnsSettings applyLimits(DNSConfig.Builder config) {
    List<String> servers = validEntries(config.getServersList());
    List<String> searches = validEntries(config.getSearchesList());
    List<String> options = validEntries(config.getOptionsList());
    List<String> warnings = new ArrayList<>();
    if (!Stream.of(config.getServersList(), config.getSearchesList(), config.getOptionsList())
        .flatMap(List::stream)
        .allMatch(HostsFile::isValidField)) {
      warnings.add(
          "DNS settings that contain whitespace or special characters have been omitted:"
              + " correct dnsConfig");
    }
    List<String> usedServers = servers.stream().limit(MAX_NAMESERVERS).toList();
    List<String> usedSearches = searches.stream().limit(MAX_SEARCHES).toList();
    while (String.join(" ", usedSearches).length() > MAX_SEARCH_CHARACTERS) {
      usedSearches = usedSearches.subList(0, usedSearches.size() - 1);
    }
    if (usedServers.size() < servers.size()) {
      warnings.add(
          "Nameserver limits were exceeded, some nameservers have been omitted, the applied"
              + " nameserver line is: "
              + String.join(" ", usedServers));
    }
    if (usedSearches.size() < searches.size()) {
      warnings.add(
          "Search Line limits were exceeded, some search paths have been omitted, the applied"
              + " search line is: "
              + String.join(" ", usedSearches));
    }
    config.clearServers().addAllServers(usedServers);
    config.clearSearches().addAllSearches(usedSearches);
    config.clearOptions().addAllOptions(options);
    return new PodDnsSettings(config.build(), List.copyOf(warnings));
  }
}
