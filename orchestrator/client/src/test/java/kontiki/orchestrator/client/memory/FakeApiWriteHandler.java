package kontiki.orchestrator.client.memory;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import kontiki.orchestrator.client.ApiException;
import org.jspecify.annotations.Nullable;

/** Handles the write verbs of {@link MemoryApi}. Callers hold its lock. */
record FakeApiWriteHandler(FakeApiObjectStore store, Supplier<String> now, RandomGenerator random) {
  private static final String LETTERS = "bcdfghjklmnpqrstvwxz2456789";
  private static final int SUFFIX_LENGTH = 5;

  Map<String, Object> require(FakeApiRequestPath path, String name) {
    Map<String, Object> found =
        store.get(path.collection(), FakeApiObjectStore.key(path.namespace(), name));
    if (found == null) {
      throw new ApiException(404, "NotFound", path.collection() + " \"" + name + "\" not found");
    }
    return found;
  }

  Map<String, Object> create(FakeApiRequestPath path, Map<String, Object> body) {
    Map<String, Object> object = body;
    String name = UnstructuredMaps.text(body, "metadata", "name");
    if (name.isEmpty()) {
      name = UnstructuredMaps.text(body, "metadata", "generateName") + suffix();
      object = UnstructuredMaps.withMeta(object, "name", name);
    }
    if (path.namespace() != null) {
      object = UnstructuredMaps.withMeta(object, "namespace", path.namespace());
      rejectIfNamespaceTerminating(path.namespace());
    }
    if (store.get(path.collection(), FakeApiObjectStore.key(path.namespace(), name)) != null) {
      throw new ApiException(
          409, "AlreadyExists", path.collection() + " \"" + name + "\" already exists");
    }
    object = UnstructuredMaps.withMeta(object, "uid", MemoryApi.uid(random));
    object = UnstructuredMaps.withMeta(object, "creationTimestamp", now.get());
    object = UnstructuredMaps.withMeta(object, "generation", 1);
    if (path.plural().equals("pods")) {
      object = UnstructuredMaps.merge(object, Map.of("status", Map.of("phase", "Pending")));
    }
    if (path.plural().equals("jobs")) {
      object = selectByUid(object);
    }
    if (path.plural().equals("namespaces")) {
      object =
          UnstructuredMaps.merge(
              object, Map.of("spec", Map.of("finalizers", List.of("kubernetes"))));
      object = UnstructuredMaps.merge(object, Map.of("status", Map.of("phase", "Active")));
    }
    return store.put(path.collection(), object);
  }

  /** Gives a Job without a selector one that matches its UID. */
  private static Map<String, Object> selectByUid(Map<String, Object> job) {
    if (UnstructuredMaps.at(job, "spec", "selector") != null) {
      return job;
    }
    Map<String, Object> labels =
        Map.of("batch.kubernetes.io/controller-uid", UnstructuredMaps.text(job, "metadata", "uid"));
    return UnstructuredMaps.merge(
        job,
        Map.of(
            "spec",
            Map.of(
                "selector",
                Map.of("matchLabels", labels),
                "template",
                Map.of("metadata", Map.of("labels", labels)))));
  }

  private void rejectIfNamespaceTerminating(String namespace) {
    Map<String, Object> found = store.get("namespaces", namespace);
    if (found != null && UnstructuredMaps.at(found, "metadata", "deletionTimestamp") != null) {
      throw new ApiException(
          403, "Forbidden", "the namespace " + namespace + " is being terminated");
    }
  }

  private String suffix() {
    StringBuilder out = new StringBuilder();
    for (int i = 0; i < SUFFIX_LENGTH; i++) {
      out.append(LETTERS.charAt(random.nextInt(LETTERS.length())));
    }
    return out.toString();
  }

  Map<String, Object> replace(FakeApiRequestPath path, Map<String, Object> body) {
    String name = Objects.requireNonNull(path.name());
    Map<String, Object> old = require(path, name);
    String version = UnstructuredMaps.text(body, "metadata", "resourceVersion");
    checkVersion(old, version, path);
    return write(path, old, body);
  }

  Map<String, Object> patch(
      FakeApiRequestPath path, Map<String, Object> patch, @Nullable String contentType) {
    if (contentType == null || !contentType.contains("merge-patch")) {
      throw new ApiException(
          415, "UnsupportedMediaType", "only merge patches are supported, not " + contentType);
    }
    Map<String, Object> old = require(path, Objects.requireNonNull(path.name()));
    checkVersion(old, UnstructuredMaps.text(patch, "metadata", "resourceVersion"), path);
    String uid = UnstructuredMaps.text(patch, "metadata", "uid");
    if (!uid.isEmpty() && !uid.equals(UnstructuredMaps.text(old, "metadata", "uid"))) {
      throw new ApiException(409, "Conflict", "the UID does not match");
    }
    return write(path, old, UnstructuredMaps.merge(old, patch));
  }

  private static void checkVersion(
      Map<String, Object> old, String version, FakeApiRequestPath path) {
    if (!version.isEmpty()
        && !version.equals(UnstructuredMaps.text(old, "metadata", "resourceVersion"))) {
      throw new ApiException(
          409,
          "Conflict",
          String.format(
              "Operation cannot be fulfilled on %s \"%s\": the object has been modified; please"
                  + " apply your changes to the latest version",
              path.collection(), path.name()));
    }
  }

  private Map<String, Object> write(
      FakeApiRequestPath path, Map<String, Object> old, Map<String, Object> desired) {
    Map<String, Object> object = new LinkedHashMap<>(desired);
    Map<String, Object> oldMeta = UnstructuredMaps.object(old.get("metadata"));
    for (String preservedField :
        List.of(
            "uid",
            "creationTimestamp",
            "generation",
            "name",
            "namespace",
            "deletionTimestamp",
            "deletionGracePeriodSeconds")) {
      object = UnstructuredMaps.withMeta(object, preservedField, oldMeta.get(preservedField));
    }
    if ("status".equals(path.subresource())) {
      Map<String, Object> changed = new LinkedHashMap<>(old);
      changed.put("status", object.getOrDefault("status", Map.of()));
      // As in Kubernetes, a status update may also change annotations.
      object =
          UnstructuredMaps.withMeta(
              changed, "annotations", UnstructuredMaps.at(object, "metadata", "annotations"));
    } else if (old.containsKey("status")) {
      object.put("status", old.get("status"));
    }
    if (!Objects.equals(object.get("spec"), old.get("spec"))) {
      long generation = Long.parseLong(UnstructuredMaps.text(old, "metadata", "generation"));
      object = UnstructuredMaps.withMeta(object, "generation", generation + 1);
    }
    object = UnstructuredMaps.withMeta(object, "resourceVersion", oldMeta.get("resourceVersion"));
    if (object.equals(old)) {
      return old;
    }
    return canBeRemoved(path, object)
        ? store.remove(path.collection(), object)
        : store.put(path.collection(), object);
  }

  /** Returns whether an object is being deleted and no finalizer or grace period blocks that. */
  private static boolean canBeRemoved(FakeApiRequestPath path, Map<String, Object> object) {
    if (UnstructuredMaps.at(object, "metadata", "deletionTimestamp") == null) {
      return false;
    }
    boolean inGrace =
        path.plural().equals("pods")
            && !UnstructuredMaps.text(object, "metadata", "deletionGracePeriodSeconds").equals("0");
    boolean hasFinalizers =
        !UnstructuredMaps.strings(UnstructuredMaps.at(object, "metadata", "finalizers")).isEmpty();
    boolean hasNamespaceFinalizers =
        path.plural().equals("namespaces")
            && !UnstructuredMaps.strings(UnstructuredMaps.at(object, "spec", "finalizers"))
                .isEmpty();
    return !inGrace && !hasFinalizers && !hasNamespaceFinalizers;
  }

  Map<String, Object> postSubresource(FakeApiRequestPath path, Map<String, Object> body) {
    String name = Objects.requireNonNull(path.name());
    if (!"binding".equals(path.subresource())) {
      throw new ApiException(404, "NotFound", "unknown subresource " + path.subresource());
    }
    Map<String, Object> pod = require(path, name);
    String uid = UnstructuredMaps.text(body, "metadata", "uid");
    if (!uid.isEmpty() && !uid.equals(UnstructuredMaps.text(pod, "metadata", "uid"))) {
      throw new ApiException(409, "Conflict", "the pod's UID does not match");
    }
    if (!UnstructuredMaps.text(pod, "spec", "nodeName").isEmpty()) {
      throw new ApiException(409, "Conflict", "pod " + name + " is already assigned to a node");
    }
    String node = UnstructuredMaps.text(body, "target", "name");
    store.put(
        path.collection(), UnstructuredMaps.merge(pod, Map.of("spec", Map.of("nodeName", node))));
    return Map.of("kind", "Status", "status", "Success");
  }

  Map<String, Object> delete(FakeApiRequestPath path, String name, Map<String, Object> options) {
    Map<String, Object> object = require(path, name);
    String uid = UnstructuredMaps.text(options, "preconditions", "uid");
    if (!uid.isEmpty() && !uid.equals(UnstructuredMaps.text(object, "metadata", "uid"))) {
      throw new ApiException(409, "Conflict", "the UID does not match");
    }
    checkVersion(object, UnstructuredMaps.text(options, "preconditions", "resourceVersion"), path);
    object = propagate(object, UnstructuredMaps.text(options, "propagationPolicy"));
    boolean first = UnstructuredMaps.at(object, "metadata", "deletionTimestamp") == null;
    String grace = UnstructuredMaps.text(options, "gracePeriodSeconds");
    if (first || grace.equals("0")) {
      boolean graceful =
          path.plural().equals("pods")
              && !UnstructuredMaps.text(object, "spec", "nodeName").isEmpty()
              && !grace.equals("0");
      object = UnstructuredMaps.withMeta(object, "deletionGracePeriodSeconds", graceful ? 30 : 0);
      if (first) {
        object = UnstructuredMaps.withMeta(object, "deletionTimestamp", now.get());
      }
    }
    if (path.plural().equals("namespaces")) {
      object = UnstructuredMaps.merge(object, Map.of("status", Map.of("phase", "Terminating")));
    }
    return canBeRemoved(path, object)
        ? store.remove(path.collection(), object)
        : store.put(path.collection(), object);
  }

  private static Map<String, Object> propagate(Map<String, Object> object, String policy) {
    String finalizer =
        switch (policy) {
          case "Orphan" -> "orphan";
          case "Foreground" -> "foregroundDeletion";
          default -> "";
        };
    List<String> finalizers =
        new ArrayList<>(
            UnstructuredMaps.strings(UnstructuredMaps.at(object, "metadata", "finalizers")));
    if (finalizer.isEmpty() || finalizers.contains(finalizer)) {
      return object;
    }
    finalizers.add(finalizer);
    return UnstructuredMaps.withMeta(object, "finalizers", finalizers);
  }
}
