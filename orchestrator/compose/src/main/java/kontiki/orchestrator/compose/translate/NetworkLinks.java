package kontiki.orchestrator.compose.translate;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.objects.ComposeMetadata;

/**
 * Computes the objects that connect the projects on shared networks: in each project's namespace, a
 * NetworkPolicy for each service and peer, and an ExternalName Service for each name of a peer. The
 * peer's Namespace owns them, so they never apply to a later namespace with its name. Pure.
 */
public final class NetworkLinks {
  /** The number of objects grows with the square of the number of projects. */
  static final int MAX_PROJECTS = 50;

  /**
   * A project that an administrator has started.
   *
   * @param owner a reference to its Namespace
   * @param services the {@link ServicePlan#attachment} of each service
   */
  public record Member(String project, JsonObject owner, JsonObject services) {
    String namespace() {
      return ObjectNames.namespace(project);
    }

    List<String> servicesOn(String network) {
      return services.keys().stream().filter(name -> services.at(name, network) != null).toList();
    }

    boolean joins(String network) {
      return servicesOn(network).stream()
          .anyMatch(name -> services.objectOrEmpty(name, network).bool("external"));
    }

    Stream<String> networks() {
      return services.keys().stream()
          .flatMap(name -> services.objectOrEmpty(name).keys().stream())
          .distinct();
    }

    boolean hasName(String name) {
      return services.has(name)
          || networks()
              .anyMatch(network ->
                  servicesOn(network).stream()
                      .anyMatch(service -> names(service, network).contains(name)));
    }

    List<String> names(String service, String network) {
      return services.objectOrEmpty(service, network).strings("names");
    }

    /**
     * Returns how the file spells a name. Leaves out names with dots, with which a project could
     * take over an external name or a third namespace's for its peers.
     */
    List<String> aliases(String service, String network, String name) {
      return services.objectOrEmpty(service, network).strings("aliases").stream()
          .filter(alias -> !alias.contains(".") && ComposeMetadata.isAlias(alias))
          .filter(alias -> ObjectNames.dnsLabel(alias).equals(name))
          .toList();
    }
  }

  private final String domain;
  private final Set<String> existing;
  private final BiConsumer<String, String> warnings;
  private final Map<String, ProjectObject> links = new LinkedHashMap<>();

  private NetworkLinks(String domain, Set<String> existing, BiConsumer<String, String> warnings) {
    this.domain = domain;
    this.existing =
        existing.stream()
            .map(one -> one.substring(0, one.lastIndexOf(' ') + 1))
            .collect(Collectors.toSet());
    this.warnings = warnings;
  }

  /**
   * Returns the objects that must exist.
   *
   * @param members oldest first
   * @param existing the {@link #identity} of each object that exists, so that no name changes owner
   * @param warnings receives a project and a warning for it
   */
  public static List<ProjectObject> plan(
      List<Member> members,
      String domain,
      Set<String> existing,
      BiConsumer<String, String> warnings) {
    Map<String, List<Member>> byNetwork = new TreeMap<>();
    members.forEach(member ->
        member
            .networks()
            .forEach(
                network -> byNetwork.computeIfAbsent(network, _ -> new ArrayList<>()).add(member)));
    NetworkLinks result = new NetworkLinks(domain, existing, warnings);
    byNetwork.forEach(result::connect);
    return List.copyOf(result.links.values());
  }

  /** Two objects with the same identity have the same effect. */
  public static String identity(ProjectObject link) {
    return withoutAliases(link) + link.text("metadata", "annotations", ComposeMetadata.ALIASES);
  }

  private static String withoutAliases(ProjectObject link) {
    return String.join(
        " ", link.namespace(), link.id(), link.peer(), link.text("spec", "externalName"), "");
  }

  private void connect(String network, List<Member> all) {
    all.stream()
        .skip(MAX_PROJECTS)
        .forEach(member ->
            warnings.accept(
                member.project(),
                "the network %s is not shared, because it has %d projects already"
                    .formatted(network, MAX_PROJECTS)));
    List<Member> members = all.stream().limit(MAX_PROJECTS).toList();
    for (Member host : members) {
      for (Member peer : members) {
        if (host.namespace().equals(peer.namespace())) {
          continue;
        }
        if (host.joins(network) || peer.joins(network)) {
          host.servicesOn(network).forEach(service -> addPolicy(host, service, peer, network));
          peer.servicesOn(network)
              .forEach(service ->
                  peer.names(service, network)
                      .forEach(name -> addName(host, name, peer, service, network)));
        } else {
          warnings.accept(
              host.project(),
              "the project %s also defines a network %s; to share it, mark it as external in one of them"
                  .formatted(peer.project(), network));
        }
      }
    }
  }

  private void addPolicy(Member host, String service, Member peer, String network) {
    String label = NetworkPolicyTranslator.label(network);
    List<JsonObject> peers =
        List.of(
            JsonObject.of(
                "namespaceSelector", selector("kubernetes.io/metadata.name", peer.namespace()),
                "podSelector",
                    selector(
                        ObjectNames.PROJECT_LABEL,
                        ObjectNames.projectLabel(peer.project()),
                        label,
                        "true")));
    JsonObject spec =
        JsonObject.of(
            "podSelector",
            selector(
                ObjectNames.PROJECT_LABEL,
                ObjectNames.projectLabel(host.project()),
                ObjectNames.SERVICE_LABEL,
                service,
                label,
                "true"),
            "policyTypes",
            List.of("Ingress"),
            "ingress",
            List.of(JsonObject.of("from", peers)));
    // For any other service, an egress rule would block the rest of its traffic.
    if (host.services().objectOrEmpty(service, network).bool("isolated")) {
      spec.put("policyTypes", List.of("Ingress", "Egress"))
          .put("egress", List.of(JsonObject.of("to", peers)));
    }
    String name = service + "." + peer.namespace() + "." + ObjectNames.hash(spec.toString());
    ProjectObject policy = link(ObjectKind.NETWORK_POLICY, host, name, peer, spec);
    links.put(policy.namespace() + " " + policy.id(), policy);
  }

  private void addName(Member host, String name, Member peer, String service, String network) {
    if (host.hasName(name)) {
      return;
    }
    String target = service + "." + peer.namespace() + ".svc." + domain;
    ProjectObject alias =
        link(
            ObjectKind.SERVICE,
            host,
            name,
            peer,
            JsonObject.of("type", "ExternalName", "externalName", target));
    alias.setAliases(peer.aliases(service, network, name));
    links.merge(
        alias.namespace() + " " + alias.id(),
        alias,
        (first, second) -> {
          boolean secondWins = existing.contains(withoutAliases(second));
          ProjectObject winner = secondWins ? second : first;
          ProjectObject loser = secondWins ? first : second;
          if (!winner.peer().equals(loser.peer())) {
            warnings.accept(
                loser.peer(),
                "in other projects, the name %s can refer to the project %s; there, use an alias or %s"
                    .formatted(name, winner.peer(), loser.text("spec", "externalName")));
          }
          return winner;
        });
  }

  private static JsonObject selector(Object... labels) {
    return JsonObject.of("matchLabels", JsonObject.of(labels));
  }

  private static ProjectObject link(
      ObjectKind kind, Member host, String name, Member peer, JsonObject spec) {
    JsonObject metadata =
        JsonObject.of(
            "name", name,
            "namespace", host.namespace(),
            "labels",
                JsonObject.of(ObjectNames.PEER_LABEL, ObjectNames.projectLabel(peer.project())),
            "ownerReferences", List.of(peer.owner()));
    return new ProjectObject(kind, kind.newObject().put("metadata", metadata).put("spec", spec));
  }
}
