package kontiki.orchestrator.federation.agent;

import static kontiki.orchestrator.federation.api.FederationNames.NAMESPACE;

import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonLimits;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.yaml.Yaml;
import kontiki.orchestrator.cli.client.PagedList;
import kontiki.orchestrator.cli.client.ResourceDiscovery;
import kontiki.orchestrator.federation.api.ApiKind;
import kontiki.orchestrator.federation.api.ClusterClient;
import kontiki.orchestrator.federation.api.FederationNames;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Writes a member's version and pod CIDRs to its ClusterProfile. */
final class ProfileReporter {
  private static final Logger LOG = LoggerFactory.getLogger(ProfileReporter.class);

  /** The ClusterProfile API's limit for a property value. */
  private static final int MAX_VALUE_LENGTH = 1024;

  private ProfileReporter() {}

  static void report(ClusterClient member, ClusterClient hub, AgentConfig config) {
    JsonArray properties =
        JsonArray.of(JsonObject.of("name", "cluster.clusterset.k8s.io", "value", config.cluster()));
    String cidrs =
        config.podCidrs().isEmpty()
            ? kubeadmPodCidrs(member).orElseGet(() -> nodePodCidrs(member))
            : String.join(",", config.podCidrs());
    if (cidrs.length() > MAX_VALUE_LENGTH) {
      LOG.warn("event=too-many-pod-cidrs hint=\"join again with --pod-cidr\"");
    } else if (!cidrs.isEmpty()) {
      properties.add(JsonObject.of("name", FederationNames.POD_CIDRS_PROPERTY, "value", cidrs));
    }
    JsonObject version =
        JsonObject.of(
            "kubernetes", member.connection().get("/version").stringOrEmpty("gitVersion"));
    hub.mergePatch(
        ApiKind.CLUSTER_PROFILE.path(NAMESPACE, config.cluster()) + "/status",
        JsonObject.of("status", JsonObject.of("version", version, "properties", properties)));
  }

  private static Optional<String> kubeadmPodCidrs(ClusterClient member) {
    return member
        .connection()
        .find(ResourceDiscovery.CONFIG_MAPS.path("kube-system", "kubeadm-config"))
        .map(map -> map.stringAt("data", "ClusterConfiguration"))
        .map(yaml ->
            Yaml.parseObject(yaml.getBytes(StandardCharsets.UTF_8), JsonLimits.REQUEST, _ -> {}))
        .map(configuration ->
            configuration.stringOrEmpty("networking", "podSubnet").replace(" ", ""))
        .filter(cidrs -> !cidrs.isEmpty());
  }

  private static String nodePodCidrs(ClusterClient member) {
    Set<String> cidrs = new TreeSet<>();
    PagedList.read(
        member.connection(),
        ResourceDiscovery.NODES.path(""),
        "",
        node -> {
          cidrs.addAll(node.objectOrEmpty("spec").strings("podCIDRs"));
          return true;
        });
    return String.join(",", cidrs);
  }
}
