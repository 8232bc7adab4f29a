package kontiki.orchestrator.compose.run;

import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.tree.TreeSyntaxException;
import kontiki.orchestrator.cli.client.ResourceDiscovery;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.compose.translate.NetworkLinks;
import kontiki.orchestrator.compose.translate.ObjectKind;
import kontiki.orchestrator.compose.translate.ObjectNames;
import kontiki.orchestrator.compose.translate.ProjectObject;
import kontiki.orchestrator.compose.translate.ServicePlan;

/**
 * Connects projects that share a network. Each project's networks are in a ConfigMap in
 * kube-system, and nothing that a tenant can write decides who is connected. Safe to run again
 * after a crash, and for several projects at once.
 */
public record SharedNetworks(ProjectClient client, PrintWriter out, Consumer<String> warnings) {
  private static final String NAMESPACE = "kube-system";
  private static final String LABEL = "compose.kontiki.io/networks-of";
  private static final Pattern DOMAIN = Pattern.compile("dnsDomain\"?: *\"?([a-z0-9.-]+)");

  /** Records the networks of these services, forgets deleted services, and updates the links. */
  public void update(List<ServicePlan> plans) {
    try {
      record(plans);
      updateLinks(!plans.isEmpty());
    } catch (ApiException e) {
      if (!e.isForbidden()) {
        throw e;
      }
      for (ServicePlan plan : plans) {
        plan.attachment().keys().stream()
            .filter(network -> plan.attachment().objectOrEmpty(network).bool("external"))
            .forEach(network ->
                warnings.accept(
                    "cannot join the external network %s or update its names; a cluster administrator must run 'up': %s"
                        .formatted(network, e.getMessage())));
      }
    }
  }

  private void updateLinks(boolean warnOfConflicts) {
    // The links are read first, so that none is newer than the records that justify it.
    List<ProjectObject> existing =
        Stream.of(ObjectKind.NETWORK_POLICY, ObjectKind.SERVICE)
            .flatMap(kind -> client.list(kind, "", ObjectNames.PEER_LABEL).stream())
            .toList();
    Set<String> present = identities(existing);
    List<ProjectObject> desired =
        NetworkLinks.plan(
            members(),
            domain(),
            present,
            (project, warning) -> {
              if (project.equals(client.project()) && warnOfConflicts) {
                warnings.accept(warning);
              }
            });
    Set<String> wanted = identities(desired);
    existing.stream()
        .filter(link -> !wanted.contains(NetworkLinks.identity(link)))
        .forEach(link -> change(link, client::delete));
    List<ProjectObject> missing =
        desired.stream().filter(link -> !present.contains(NetworkLinks.identity(link))).toList();
    missing.forEach(link -> change(link, this::create));
    missing.stream()
        .filter(link -> link.namespace().equals(client.namespace()))
        .map(ProjectObject::peer)
        .distinct()
        .forEach(peer -> out.println("Sharing a network with the project " + peer));
  }

  private static Set<String> identities(List<ProjectObject> links) {
    return links.stream().map(NetworkLinks::identity).collect(Collectors.toSet());
  }

  private void record(List<ServicePlan> plans) {
    JsonObject metadata =
        JsonObject.of(
            "name",
            "compose-networks." + client.namespace() + "." + ObjectNames.hash(client.project()),
            "namespace",
            NAMESPACE,
            "labels",
            JsonObject.of(LABEL, ObjectNames.projectLabel(client.project())));
    ProjectObject record =
        new ProjectObject(
            ObjectKind.CONFIG_MAP, ObjectKind.CONFIG_MAP.newObject().put("metadata", metadata));
    Optional<ProjectObject> old = client.find(record);
    List<String> recorded =
        old.map(map -> map.json().objectOrEmpty("data").keys()).orElse(List.of());
    Set<String> running = ProjectRemover.services(client);
    if (plans.isEmpty() && recorded.stream().noneMatch(running::contains)) {
      old.ifPresent(client::delete);
      return;
    }
    JsonObject namespace =
        client.connection().get(ResourceDiscovery.NAMESPACES.path("", client.namespace()));
    metadata.put(
        "ownerReferences", List.of(ProjectObject.ownerReference("v1", "Namespace", namespace)));
    // A record of an earlier namespace with this name must not pass its networks on.
    old.filter(map ->
            !map.objects("metadata", "ownerReferences").equals(metadata.objects("ownerReferences")))
        .ifPresent(client::delete);
    client.apply(record);
    JsonObject data = new JsonObject();
    recorded.stream()
        .filter(service -> !running.contains(service))
        .forEach(service -> data.put(service, null));
    plans.forEach(plan -> data.put(plan.name(), Json.writeText(plan.attachment())));
    client.merge(record, JsonObject.of("data", data));
  }

  private List<NetworkLinks.Member> members() {
    List<NetworkLinks.Member> members = new ArrayList<>();
    client.list(ObjectKind.CONFIG_MAP, NAMESPACE, LABEL).stream()
        .sorted(Comparator.comparing(record -> record.text("metadata", "creationTimestamp")))
        .forEach(record -> {
          JsonObject services = new JsonObject();
          JsonObject data = record.json().objectOrEmpty("data");
          try {
            data.keys()
                .forEach(name -> services.put(name, Json.parseObject(data.string(name, ""))));
            record.objects("metadata", "ownerReferences").stream()
                .limit(1)
                .forEach(owner ->
                    members.add(
                        new NetworkLinks.Member(
                            ObjectNames.projectOfLabel(record.text("metadata", "labels", LABEL)),
                            owner,
                            services)));
          } catch (TreeSyntaxException e) {
            warnings.accept(
                "the %s in kube-system is damaged; delete it, and run 'up' for its project: %s"
                    .formatted(record.id(), e.getMessage()));
          }
        });
    return members;
  }

  private String domain() {
    return client
        .connection()
        .find(ObjectKind.CONFIG_MAP.path(NAMESPACE) + "/kubeadm-config")
        .map(map -> DOMAIN.matcher(map.stringOrEmpty("data", "ClusterConfiguration")))
        .filter(Matcher::find)
        .map(found -> found.group(1))
        .orElse("cluster.local");
  }

  /** Never replaces an object, so a Service of the namespace's own keeps its name. */
  private void create(ProjectObject link) {
    try {
      client.create(link);
    } catch (ApiException e) {
      if (!e.isAlreadyExists()
          || client.find(link).filter(other -> other.peer().equals(link.peer())).isEmpty()) {
        throw e;
      }
    }
  }

  /** A quota or a webhook of one namespace must not keep the other projects apart. */
  private void change(ProjectObject link, Consumer<ProjectObject> change) {
    try {
      change.accept(link);
    } catch (ApiException e) {
      if (e.reason().equals(ApiException.UNREACHABLE)) {
        throw e;
      }
      if (link.peer().equals(client.project()) || link.namespace().equals(client.namespace())) {
        warnings.accept(
            "cannot update the %s in the namespace %s for a shared network: %s"
                .formatted(link.id(), link.namespace(), e.getMessage()));
      }
    }
  }
}
