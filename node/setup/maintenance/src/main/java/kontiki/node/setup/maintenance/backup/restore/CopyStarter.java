package kontiki.node.setup.maintenance.backup.restore;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import kontiki.node.proxy.policy.PolicyEnforcementScope;
import kontiki.node.setup.host.system.ErrorText;
import kontiki.node.setup.maintenance.backup.BackupContext;
import kontiki.node.setup.maintenance.backup.ClusterApi;
import kontiki.node.setup.maintenance.backup.restore.HeldObjects.Entry;
import kontiki.node.setup.maintenance.backup.restore.StoredObjects.Stored;
import kontiki.orchestrator.api.tree.JsonObject;

/**
 * Starts the copy of a namespace: creates its workloads, and what else the operator allows. A
 * permission is recorded once all its objects exist, so running it again resumes, and later does
 * not create again what users have deleted. Used once.
 */
public final class CopyStarter {
  private static final int MAX_LISTED_NAMES = 5;

  private final BackupContext context;
  private final ClusterApi api;
  private final String name;
  private final ObjectCreator creator;

  public CopyStarter(BackupContext context, String name) {
    this.context = context;
    this.api = context.api();
    this.name = name;
    this.creator = new ObjectCreator(context, name);
  }

  /**
   * Returns what could not be created, and why. Throws if it has changed nothing.
   *
   * @param permissions each is {@code network}, {@code all}, a RESOURCE or a RESOURCE/NAME
   */
  public List<String> run(List<String> permissions) throws IOException {
    JsonObject namespace = findCopy();
    HeldObjects held =
        HeldObjects.decode(namespace, secret -> api.find(ClusterApi.in(name, "secrets"), secret));
    Set<String> before = HeldObjects.allowed(namespace);
    Set<String> after = new TreeSet<>(before);
    after.add(HeldObjects.WORKLOADS);
    for (String permission : permissions) {
      if (!before.contains(HeldObjects.ALL)) {
        requireKnown(permission, held);
        after.add(permission);
      }
    }
    boolean isIsolated = !after.contains(HeldObjects.NETWORK) && !after.contains(HeldObjects.ALL);
    setIsolated(isIsolated);
    List<Entry> released =
        held.remaining(before).stream().filter(entry -> entry.isAllowedBy(after)).toList();
    release(released, held.dependents());
    if (creator.failures().isEmpty()) {
      JsonObject annotations = JsonObject.of(HeldObjects.ALLOWED, String.join("\n", after));
      creator.merge(
          new Stored(NamespaceContent.NAMESPACES, namespace),
          JsonObject.of("metadata", JsonObject.of("annotations", annotations)));
    }
    if (isIsolated) {
      context.progress().accept("its pods reach only each other and DNS, until --allow network");
    }
    describe(held.remaining(after)).forEach(context.progress());
    return creator.failures();
  }

  private JsonObject findCopy() throws IOException {
    JsonObject namespace =
        api.find(ClusterApi.NAMESPACES, name)
            .orElseThrow(() -> new IOException("there is no namespace " + name));
    if (namespace.at("metadata", "annotations", HeldObjects.COPY_OF) == null) {
      throw new IOException(
          "the namespace %s is not a copy: only 'backup restore --as' leaves workloads stopped"
              .formatted(name));
    }
    if (namespace.at("metadata", "deletionTimestamp") != null) {
      throw new IOException("the namespace " + name + " is being deleted");
    }
    if (namespace.at("metadata", "annotations", NamespaceRestorer.IN_PROGRESS) != null
        && namespace.at("metadata", "annotations", NamespaceRestorer.TO_REPLACE) == null) {
      throw new IOException("the restore of the copy " + name + " is not finished: run it again");
    }
    return namespace;
  }

  private void requireKnown(String permission, HeldObjects held) throws IOException {
    if (!List.of(HeldObjects.NETWORK, HeldObjects.ALL).contains(permission)
        && held.entries().stream().noneMatch(entry -> entry.isAllowedBy(Set.of(permission)))) {
      Set<String> choices = new TreeSet<>(List.of(HeldObjects.NETWORK, HeldObjects.ALL));
      held.remaining(Set.of(HeldObjects.WORKLOADS)).forEach(each -> choices.add(each.resource()));
      throw new IOException(
          "the copy %s holds back no '%s': --allow takes %s"
              .formatted(name, ErrorText.oneLine(permission), String.join(", ", choices)));
    }
  }

  private void setIsolated(boolean isIsolated) throws IOException {
    Stored policy = new Stored(CopyRules.POLICIES, CopyRules.policy(name));
    if (!isIsolated) {
      api.find(creator.collection(policy), policy.name())
          .ifPresent(
              found -> api.delete(creator.path(policy), found.stringOrEmpty("metadata", "uid")));
      return;
    }
    List<JsonObject> nodes = api.list(ClusterApi.NODES, "", node -> !enforcesPolicies(node));
    if (!nodes.isEmpty()) {
      throw new IOException(
          ("the copy is not started, because its pods could reach the original: node %s does not"
                  + " report that it enforces NetworkPolicies. Upgrade or remove that node, or use"
                  + " a CNI plugin that enforces them. To accept the risk, give --allow network")
              .formatted(nodes.getFirst().stringOrEmpty("metadata", "name")));
    }
    if (!creator.create(policy, true)) {
      throw new IOException("the copy is not started: " + creator.failures().getFirst());
    }
  }

  private static boolean enforcesPolicies(JsonObject node) {
    return PolicyEnforcementScope.ENFORCED.equals(
        node.at("metadata", "annotations", PolicyEnforcementScope.ANNOTATION));
  }

  private void release(List<Entry> entries, List<Stored> dependents) {
    for (Entry entry : entries) {
      Stored stored = entry.stored();
      if (entry.isPatch()) {
        creator.attempt(stored, () -> creator.mergeIfExists(stored, stored.object()));
      } else {
        creator.create(stored, false);
      }
    }
    int written = entries.size() - creator.failures().size();
    Set<String> created =
        entries.stream()
            .filter(entry -> !entry.isPatch())
            .map(entry -> CopyPlanner.kindAndName(entry.stored()))
            .collect(Collectors.toSet());
    for (Stored dependent : dependents) {
      if (created.contains(CopyPlanner.kindAndName(dependent))
          || dependent.object().objectOrEmpty("metadata").objects("ownerReferences").stream()
              .anyMatch(owner -> created.contains(CopyPlanner.kindAndName(owner)))) {
        creator.setOwners(dependent, false);
      }
    }
    context.progress().accept("added %d of %d objects".formatted(written, entries.size()));
  }

  /** Returns lines that say what needs a permission, and why. */
  static List<String> describe(List<Entry> entries) {
    Map<String, Map<String, String>> reasons = new TreeMap<>();
    for (Entry entry : entries) {
      reasons
          .computeIfAbsent(entry.resource(), _ -> new TreeMap<>())
          .putIfAbsent(entry.permission(), entry.reason());
    }
    reasons.remove(HeldObjects.WORKLOADS);
    return reasons.entrySet().stream()
        .flatMap(resource ->
            resource.getValue().size() > MAX_LISTED_NAMES
                ? Stream.of(Map.entry(resource.getKey(), resource.getValue().size() + " objects"))
                : resource.getValue().entrySet().stream())
        .map(each -> "held back until --allow %s: %s".formatted(each.getKey(), each.getValue()))
        .map(ErrorText::oneLine)
        .toList();
  }
}
