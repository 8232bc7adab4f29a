package kontiki.node.host.restore;

import io.fabric8.kubernetes.api.model.Node;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;
import kontiki.node.host.backup.Manifest.VolumeCopy;
import kontiki.node.host.backup.NodeTaskChannel;
import kontiki.node.host.restore.StoredObjects.Stored;
import kontiki.orchestrator.api.catalog.GroupVersion;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.cli.client.CtlApiConnection;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.ApiRequest;
import kontiki.orchestrator.client.PatchType;
import kontiki.orchestrator.client.volume.Claims;
import kontiki.orchestrator.client.volume.NodeDisk;
import org.jspecify.annotations.Nullable;

/**
 * Restores one namespace into a running cluster: first its volumes, then everything else. It only
 * creates objects, and only in a namespace that it created, which is marked until all is restored.
 * Running it again therefore resumes. Used once, on a platform thread.
 */
public final class NamespaceRestorer {
  private static final String IN_PROGRESS = "backup.kontiki.io/restoring";
  private static final String NAMESPACES = "/api/v1/namespaces";
  private static final String VOLUMES = "/api/v1/persistentvolumes";

  /**
   * What to restore, and where.
   *
   * @param nodes the new node for the volumes of each old one; the empty key stands for all
   */
  public record Request(String source, String target, Map<String, String> nodes) {}

  private final NodeTaskChannel channel;
  private final ApiClient api;
  private final BackupSource backup;
  private final Request request;
  private final ObjectRewriter rewriter;
  private final Consumer<String> progress;
  private final List<Stored> objects = new ArrayList<>();
  private final Map<String, JsonObject> volumes = new HashMap<>();
  private final Map<String, String> newUids = new HashMap<>();
  private final List<String> failures = new ArrayList<>();
  private @Nullable JsonObject namespace;

  public NamespaceRestorer(
      NodeTaskChannel channel, BackupSource backup, Request request, Consumer<String> progress) {
    this.channel = channel;
    this.api = channel.api();
    this.backup = backup;
    this.request = request;
    this.rewriter = new ObjectRewriter(request.source(), request.target());
    this.progress = progress;
  }

  /** Returns the errors of objects that could not be created. Throws if a volume fails. */
  public List<String> run(Path work) throws IOException {
    StoredObjects.read(
        backup.extract(work),
        (resource, in) ->
            in.equals(request.source())
                || resource.equals("namespaces")
                || resource.equals("persistentvolumes"),
        this::add);
    if (namespace == null) {
      throw new IOException("backup " + backup.id() + " has no namespace " + request.source());
    }
    List<Stored> claims =
        objects.stream().filter(one -> one.resource().equals(ObjectRewriter.PVCS)).toList();
    // A missing node is reported before anything is created.
    for (Stored claim : claims) {
      Optional<VolumeCopy> copy = copyOf(claim);
      if (copy.isPresent()) {
        var _ = targetNode(copy.get());
      }
    }
    String uid = createNamespace(namespace);
    for (Stored claim : claims) {
      restoreClaim(claim, uid);
    }
    objects.stream()
        .filter(one -> !one.resource().equals(ObjectRewriter.PVCS))
        .sorted(Comparator.comparingInt(ObjectRewriter::order))
        .forEach(this::restoreObject);
    objects.forEach(this::restoreOwners);
    progress.accept("restored %d of %d objects".formatted(newUids.size(), objects.size()));
    if (failures.isEmpty()) {
      patchMetadata(
          NAMESPACES + "/" + request.target(),
          JsonObject.of("annotations", new JsonObject().put(IN_PROGRESS, null)));
    }
    return failures;
  }

  private void add(Stored stored) {
    if (stored.resource().equals("persistentvolumes")) {
      volumes.put(stored.name(), stored.object());
    } else if (stored.resource().equals("namespaces")) {
      namespace = stored.name().equals(request.source()) ? stored.object() : namespace;
    } else if (ObjectRewriter.isRestored(stored)) {
      objects.add(stored);
    }
  }

  private String createNamespace(JsonObject original) throws IOException {
    String mark = request.source() + " from " + backup.id();
    JsonObject metadata = JsonObject.of("name", request.target());
    metadata.put("labels", original.objectOrEmpty("metadata", "labels"));
    metadata.put(
        "annotations", original.objectOrEmpty("metadata", "annotations").put(IN_PROGRESS, mark));
    JsonObject created =
        createOrGet(
            NAMESPACES,
            JsonObject.of("apiVersion", "v1", "kind", "Namespace", "metadata", metadata));
    String found = created.stringOrEmpty("metadata", "annotations", IN_PROGRESS);
    if (!found.equals(mark) || created.objectOrEmpty("metadata").has("deletionTimestamp")) {
      throw new IOException(
          "the namespace %s exists%s: delete it, or choose another name with --as"
              .formatted(
                  request.target(), found.isEmpty() ? "" : ", with a partial restore of " + found));
    }
    return created.stringOrEmpty("metadata", "uid");
  }

  private JsonObject volumeOf(Stored claim) {
    JsonObject volume =
        volumes.getOrDefault(claim.object().stringOrEmpty("spec", "volumeName"), new JsonObject());
    // A tenant can name any PV in its PVC. Only the PV says whose it is.
    return volume.stringOrEmpty("spec", "claimRef", "uid").equals(uidOf(claim))
        ? volume
        : new JsonObject();
  }

  private Optional<VolumeCopy> copyOf(Stored claim) {
    String handle = volumeOf(claim).stringOrEmpty("spec", "csi", "volumeHandle");
    return backup instanceof BackupSource.Whole whole
        ? whole.manifest().volumes().stream().filter(one -> one.handle().equals(handle)).findFirst()
        : Optional.empty();
  }

  private Node targetNode(VolumeCopy copy) throws IOException {
    String name =
        request.nodes().getOrDefault(copy.node(), request.nodes().getOrDefault("", copy.node()));
    return api.resource(Node.class)
        .find(name)
        .orElseThrow(() ->
            new IOException(
                "there is no node %s for %s: choose one with --to-node"
                    .formatted(name, copy.claim())));
  }

  private void restoreClaim(Stored claim, String namespaceUid) throws IOException {
    JsonObject object = rewriter.rewrite(claim);
    Optional<VolumeCopy> copy = copyOf(claim);
    if (copy.isEmpty() || !(backup instanceof BackupSource.Whole whole)) {
      restoreClaimWithoutData(claim, object);
      return;
    }
    String handle =
        "pvc-"
            + UUID.nameUUIDFromBytes(
                (namespaceUid + "/" + claim.name()).getBytes(StandardCharsets.UTF_8));
    JsonObject volume =
        createOrGet(
            VOLUMES,
            rewriter.volume(volumeOf(claim), handle, claim.name(), targetNode(copy.get())));
    object.ensureObject("spec").put("volumeName", handle);
    create(claim, object);
    // After an interruption, the PV keeps the node that it has.
    String node = volume.stringOrEmpty("metadata", "annotations", Claims.SELECTED_NODE);
    try {
      var _ =
          channel.run(
              api.resource(Node.class).get(node),
              whole.repository().restoreTask(whole.manifest(), copy.get(), handle),
              progress);
    } catch (IOException failed) {
      throw new IOException(
          "cannot restore %s on node %s, so no pod was created: %s; run this again to resume"
              .formatted(copy.get().claim(), node, failed.getMessage()),
          failed);
    }
    progress.accept(node + ": restored " + copy.get().describe(whole.manifest()));
  }

  /** A PVC that had data keeps the name of its PV, so that no pod starts on an empty volume. */
  private void restoreClaimWithoutData(Stored claim, JsonObject object) {
    JsonObject volume = volumeOf(claim);
    if (NodeDisk.DRIVER.equals(volume.stringAt("spec", "csi", "driver"))
        && volume.stringAt("metadata", "annotations", NodeDisk.HAS_DATA) == null) {
      object.ensureObject("spec").remove("volumeName");
    } else if (!volume.isEmpty()) {
      progress.accept(
          "warning: the backup has no data for PVC %s. It stays Pending until PV %s is available; recreate it to start empty."
              .formatted(claim.name(), volume.stringOrEmpty("metadata", "name")));
    }
    create(claim, object);
  }

  private void restoreObject(Stored stored) {
    try {
      create(stored, rewriter.rewrite(stored));
    } catch (ApiException refused) {
      failures.add(stored.resource() + "/" + stored.name() + ": " + refused.getMessage());
    }
  }

  private void create(Stored stored, JsonObject object) {
    newUids.put(
        uidOf(stored), createOrGet(collection(stored), object).stringOrEmpty("metadata", "uid"));
  }

  private void restoreOwners(Stored stored) {
    List<JsonObject> owners =
        stored.object().objectOrEmpty("metadata").objects("ownerReferences").stream()
            .filter(owner -> newUids.containsKey(owner.string("uid", "")))
            .map(owner -> owner.deepCopy().put("uid", newUids.get(owner.string("uid", ""))))
            .toList();
    try {
      if (!owners.isEmpty() && newUids.containsKey(uidOf(stored))) {
        patchMetadata(
            collection(stored) + "/" + CtlApiConnection.urlEncode(stored.name()),
            JsonObject.of("ownerReferences", owners));
      }
    } catch (ApiException refused) {
      failures.add(stored.resource() + "/" + stored.name() + ": " + refused.getMessage());
    }
  }

  private static String uidOf(Stored stored) {
    return stored.object().stringOrEmpty("metadata", "uid");
  }

  private String collection(Stored stored) {
    return "%s/namespaces/%s/%s"
        .formatted(
            GroupVersion.parse(stored.object().string("apiVersion", "")).path(),
            request.target(),
            stored.resource().split("\\.", 2)[0]);
  }

  private JsonObject createOrGet(String collection, JsonObject object) {
    try {
      return Json.parseObject(
          api.send(ApiRequest.of("POST", collection, "application/json", Json.write(object))));
    } catch (ApiException refused) {
      // Admission can refuse an object, such as one over a quota, before its name is checked.
      String name = CtlApiConnection.urlEncode(object.stringOrEmpty("metadata", "name"));
      try {
        return Json.parseObject(api.get(collection + "/" + name));
      } catch (ApiException missing) {
        refused.addSuppressed(missing);
        throw refused;
      }
    }
  }

  private void patchMetadata(String path, JsonObject metadata) {
    byte[] patch = Json.write(JsonObject.of("metadata", metadata));
    api.send(ApiRequest.of("PATCH", path, PatchType.MERGE.contentType(), patch));
  }
}
