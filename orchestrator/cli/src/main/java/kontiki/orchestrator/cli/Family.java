package kontiki.orchestrator.cli;

import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.client.ApiException;
import org.jspecify.annotations.Nullable;

/**
 * The ownerReference graph of one namespace, or of the cluster-scoped objects. Immutable once read.
 */
final class Family {
  private static final String TABLE =
      "application/json;as=Table;v=v1;g=meta.k8s.io,application/json";

  /** The table columns that summarize an object's status. */
  private static final Set<String> TELLING = Set.of("Ready", "Status", "Completions", "Desired");

  /** Events are skipped, because they are short-lived and have no owners. */
  private static final String EVENTS = "events";

  /**
   * @param title the type and name, such as {@code pod/web-0}
   * @param state the values of its status columns; may be empty
   */
  record Member(String uid, String title, String state, List<String> owners) {}

  private final Map<String, Member> members = new LinkedHashMap<>();

  private Family() {}

  /** Lists all listable resources, skipping those that the user is not allowed to list. */
  static Family read(Session session, String namespace) {
    Family family = new Family();
    for (Discovery.Resource resource : session.discovery().listed()) {
      if (resource.namespaced() == !namespace.isEmpty() && !resource.plural().equals(EVENTS)) {
        try {
          family.add(resource, session.get(resource.path(namespace), TABLE));
        } catch (ApiException e) {
          if (!e.isForbidden() && !e.isNotFound()) {
            throw e;
          }
        }
      }
    }
    return family;
  }

  private void add(Discovery.Resource resource, JsonObject table) {
    List<JsonObject> columns = table.objects("columnDefinitions");
    for (JsonObject row : table.objects("rows")) {
      JsonObject metadata = row.objectAt("object", "metadata");
      if (metadata != null) {
        List<String> owners =
            metadata.objects("ownerReferences").stream().map(one -> one.string("uid", "")).toList();
        String uid = metadata.string("uid", "");
        String title = resource.qualified() + "/" + metadata.string("name", "");
        members.putIfAbsent(uid, new Member(uid, title, state(columns, row.list("cells")), owners));
      }
    }
  }

  private static String state(List<JsonObject> columns, @Nullable JsonArray cells) {
    Map<String, String> said = new LinkedHashMap<>();
    for (int i = 0; cells != null && i < Math.min(columns.size(), cells.size()); i++) {
      String column = columns.get(i).string("name", "");
      if (TELLING.contains(column) && cells.get(i) != null) {
        said.put(column, String.valueOf(cells.get(i)));
      }
    }
    String desired = said.remove("Desired");
    if (desired != null) {
      // Combine the two as ready/desired, like the Ready column of other kinds.
      said.computeIfPresent("Ready", (column, ready) -> ready + "/" + desired);
    }
    return String.join(" ", said.values());
  }

  /** Follows ownerReferences to the top. Returns the object itself if it has no owner. */
  Member eldest(String uid) {
    Member member = members.get(uid);
    if (member == null) {
      throw new IllegalArgumentException(
          "the object was deleted, or its resource type cannot be listed");
    }
    Set<String> seen = new HashSet<>();
    while (seen.add(member.uid())) {
      Member owner =
          member.owners().stream()
              .map(members::get)
              .filter(one -> one != null)
              .findFirst()
              .orElse(null);
      if (owner == null) {
        return member;
      }
      member = owner;
    }
    return member;
  }

  List<Member> ownedBy(Member owner) {
    return members.values().stream()
        .filter(one -> one.owners().contains(owner.uid()) && !one.uid().equals(owner.uid()))
        .sorted(Comparator.comparing(Member::title))
        .toList();
  }
}
