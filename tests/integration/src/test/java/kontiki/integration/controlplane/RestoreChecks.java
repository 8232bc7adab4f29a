package kontiki.integration.controlplane;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;

/** The promises about a restored namespace and about a copy, in docs/restore-namespaces.md. */
final class RestoreChecks {
  static final Set<String> WORKLOADS =
      Set.of(
          "Pod",
          "Deployment",
          "StatefulSet",
          "DaemonSet",
          "ReplicaSet",
          "ReplicationController",
          "Job",
          "CronJob",
          "HorizontalPodAutoscaler",
          "Database",
          "Queue");

  private static final Pattern SHARED =
      Pattern.compile(
          "prod|192\\.0\\.2\\.|hostPort|hostNetwork|\"privileged\":true|[nN]odePort|LoadBalancer");

  private RestoreChecks() {}

  /** Returns the objects without what the manual lists as different after a restore. */
  static SortedMap<String, JsonObject> comparable(Map<String, JsonObject> objects) {
    SortedMap<String, JsonObject> result = new TreeMap<>();
    objects.forEach((key, object) -> {
      boolean hasController =
          object.objectOrEmpty("metadata").objects("ownerReferences").stream()
              .anyMatch(owner -> owner.bool("controller"));
      boolean isRecreated =
          (hasController && key.matches("(Pod|EndpointSlice)/.*"))
              || object.at("metadata", "labels", "endpoints.kubernetes.io/managed-by") != null;
      if (!isRecreated) {
        // A reference by UID is right if it names the same object as before.
        String text = object.toString();
        for (Map.Entry<String, JsonObject> other : objects.entrySet()) {
          text = text.replace(other.getValue().stringOrEmpty("metadata", "uid"), other.getKey());
        }
        result.put(key, normalize(NamespaceGenerator.yaml(text)));
      }
    });
    return result;
  }

  private static JsonObject normalize(JsonObject object) {
    JsonObject metadata = object.objectOrEmpty("metadata");
    List.of("resourceVersion", "creationTimestamp").forEach(metadata::remove);
    String kind = object.string("kind", "");
    boolean keepsStatus =
        kind.matches("Database|Queue")
            || (kind.equals("Job") && NamespaceReader.isFinished(object));
    if (!keepsStatus) {
      object.remove("status");
    }
    if ("kubernetes.io/service-account-token".equals(object.get("type"))) {
      assertThat(object.objectOrEmpty("data").keys()).isNotEmpty();
      object.objectOrEmpty("data").put("token", object.at("data", "token") != null);
    }
    List<JsonObject> managers = new ArrayList<>(metadata.objects("managedFields"));
    managers.removeIf(manager -> !keepsStatus && manager.has("subresource"));
    managers.forEach(manager -> manager.remove("time"));
    managers.sort(Comparator.comparing(manager -> manager.get("manager") + " " + manager.keys()));
    metadata.put("managedFields", JsonArray.copyOf(managers));
    return object;
  }

  /** Returns the fields in which two results of {@link #comparable} differ. */
  static List<String> differences(
      Map<String, JsonObject> expected, Map<String, JsonObject> actual) {
    List<String> differences = new ArrayList<>();
    Set<String> keys = new TreeSet<>(expected.keySet());
    keys.addAll(actual.keySet());
    keys.forEach(key -> compare(key, expected.get(key), actual.get(key), differences));
    return differences;
  }

  private static void compare(String path, Object expected, Object actual, List<String> found) {
    if (expected instanceof JsonObject first && actual instanceof JsonObject second) {
      Set<String> keys = new TreeSet<>(first.keys());
      keys.addAll(second.keys());
      keys.forEach(key -> compare(path + " " + key, first.get(key), second.get(key), found));
    } else if (!Objects.equals(expected, actual)) {
      found.add("%s was %.600s, and is %.600s".formatted(path, expected, actual));
    }
  }

  static void assertStopped(Map<String, JsonObject> copy) {
    assertThat(copy.keySet())
        .as("the workloads of a copy that is not started")
        .noneMatch(key -> WORKLOADS.contains(key.split("/", 2)[0]));
  }

  /** Checks that a copy has nothing that belongs to the original alone, and does not name it. */
  static void assertSharesNothing(Map<String, JsonObject> copy, String original) {
    List<String> shared = new ArrayList<>();
    copy.forEach((key, stored) -> {
      JsonObject object = stored.deepCopy();
      object.objectOrEmpty("metadata").remove("managedFields");
      object.objectOrEmpty("metadata", "annotations").remove("backup.kontiki.io/copy-of");
      if (key.startsWith("Secret/")) {
        JsonObject data = object.objectOrEmpty("data");
        List.of("part", "token", "ca.crt").forEach(data::remove);
        data.keys()
            .forEach(name ->
                data.put(
                    name, new String(Base64.getDecoder().decode(data.string(name, "")), UTF_8)));
      }
      object.objectOrEmpty("data").remove("ca.crt");
      if (key.matches("(Ingress|Database|Queue)/.*")) {
        shared.add(key);
      }
      Pattern.compile(SHARED.pattern() + "|" + original)
          .matcher(object.toString())
          .results()
          .forEach(match -> shared.add(key + " has " + match.group()));
    });
    assertThat(shared).as("what the copy shares with the original").isEmpty();
  }
}
