package kontiki.integration.controlplane;

import static kontiki.orchestrator.federation.api.FederationNames.AGENT;
import static kontiki.orchestrator.federation.api.FederationNames.memberNamespace;
import static kontiki.orchestrator.federation.api.ObjectFields.resourceVersion;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import kontiki.chaos.fault.ChaosMemberTrafficDirection;
import kontiki.chaos.fault.PeerProxyNetwork;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.cli.client.ResourceDiscovery;
import kontiki.orchestrator.federation.api.ApiKind;

/**
 * A hub and three members, whose agents reach the hub through proxies that can cut the link. If
 * KUBERNETES_BIN is set, "east" runs the Kubernetes control plane in that directory.
 */
final class FederationFixture implements AutoCloseable {
  /** In rollout order. */
  static final List<String> MEMBERS = List.of("canary", "east", "west");

  private static final String MANIFESTS =
      """
      apiVersion: federation.kontiki.io/v1alpha1
      kind: ManifestSet
      metadata: {name: %1$s}
      spec:
        namespace: %1$s
        %2$s
        waves: [{name: first, clusterSelector: {matchLabels: {site: canary}}}]
        patches:
          - clusterSelector: {matchLabels: {site: east}}
            target: {kind: Deployment, name: web}
            patch: 'spec: {replicas: 2}'
      ---
      {apiVersion: v1, kind: Namespace, metadata: {name: %1$s}}
      ---
      apiVersion: apps/v1
      kind: Deployment
      metadata: {name: web}
      spec:
        replicas: 1
        selector: {matchLabels: {app: web}}
        template: {metadata: {labels: {app: web}}, spec: {containers: [{name: web, image: '%3$s'}]}}
      """;

  final FederationCluster hub;
  final List<FederationCluster> members = new ArrayList<>();
  final List<FederationNode> nodes = new ArrayList<>();
  final PeerProxyNetwork links = new PeerProxyNetwork(_ -> Optional.of(AGENT));
  private final Map<String, Integer> proxyPorts = new HashMap<>();

  FederationFixture(Path root) throws IOException {
    hub = new FederationCluster(root, "hub", Optional.empty());
    Optional<Path> kubernetes = Optional.ofNullable(System.getenv("KUBERNETES_BIN")).map(Path::of);
    for (String name : MEMBERS) {
      members.add(new FederationCluster(root, name, kubernetes.filter(_ -> name.equals("east"))));
      proxyPorts.put(name, links.add(name, hub.port));
    }
  }

  void start() throws IOException, InterruptedException {
    hub.start();
    hub.restart("hub");
    for (FederationCluster member : members) {
      member.start();
      // The first and the last member have the same pod CIDR.
      nodes.add(new FederationNode(member.client, "10." + nodes.size() % 2 + ".0.0/24"));
      member.run(0, "join " + token(member));
      member.restart(AGENT);
    }
    awaitHeartbeats();
  }

  /** Returns a file with a new token, saved as Windows PowerShell does. */
  Path token(FederationCluster member) throws IOException {
    String token =
        hub.run(
            0,
            "token %1$s --label site=%1$s --hub-url https://127.0.0.1:%2$d"
                .formatted(member.name, proxyPorts.get(member.name)));
    return Files.writeString(
        Files.createTempFile(member.directory, "join", ".token"),
        token.replace("\n", "\r\n"),
        StandardCharsets.UTF_16);
  }

  /** Waits until each agent has read its Works from the hub several times. */
  void awaitHeartbeats() throws InterruptedException {
    for (String member : MEMBERS) {
      Set<String> seen = new HashSet<>();
      FederationCluster.await(
          "heartbeats from " + member,
          () -> {
            hub.client
                .find(ApiKind.LEASE, memberNamespace(member), AGENT)
                .ifPresent(lease -> seen.add(resourceVersion(lease)));
            return seen.size() > 3;
          });
    }
  }

  void cut(String member) {
    links.hold(
        Set.of(
            new ChaosMemberTrafficDirection(AGENT, member),
            new ChaosMemberTrafficDirection(member, AGENT)));
  }

  /** Writes a ManifestSet with a Deployment and ConfigMaps, in a namespace of the same name. */
  Path manifests(String set, String placement, String image, Collection<String> maps)
      throws IOException {
    StringBuilder yaml = new StringBuilder(MANIFESTS.formatted(set, placement, image));
    maps.forEach(map ->
        yaml.append(
            "---\n{apiVersion: v1, kind: ConfigMap, metadata: {name: %s}}\n".formatted(map)));
    return Files.writeString(hub.directory.resolve(set + ".yaml"), yaml);
  }

  /** Returns each member's Deployment, or an empty object. */
  List<JsonObject> deployments(String set) {
    return members.stream()
        .map(member ->
            member
                .client
                .connection()
                .find(ResourceDiscovery.DEPLOYMENTS.path(set, "web"))
                .orElseGet(JsonObject::new))
        .toList();
  }

  List<String> images(String set) {
    return deployments(set).stream().map(FederationFixture::image).toList();
  }

  static String image(JsonObject deployment) {
    return deployment.objectOrEmpty("spec", "template", "spec").objects("containers").stream()
        .map(container -> container.stringOrEmpty("image"))
        .collect(Collectors.joining());
  }

  void awaitOutput(String command, String pattern) throws InterruptedException {
    FederationCluster.await(
        command + " to print " + pattern,
        () -> hub.run(0, command).matches("(?s).*" + pattern + ".*"));
  }

  @Override
  public void close() {
    nodes.forEach(FederationNode::close);
    members.forEach(FederationCluster::close);
    hub.close();
    links.close();
  }
}
