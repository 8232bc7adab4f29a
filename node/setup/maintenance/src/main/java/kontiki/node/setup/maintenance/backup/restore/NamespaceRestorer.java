package kontiki.node.setup.maintenance.backup.restore;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import kontiki.node.setup.host.system.Deadline;
import kontiki.node.setup.host.system.ErrorText;
import kontiki.node.setup.maintenance.backup.BackupContext;
import kontiki.node.setup.maintenance.backup.ClusterApi;
import kontiki.node.setup.maintenance.backup.HttpClusterApi;
import kontiki.node.setup.maintenance.backup.restore.StoredObjects.Stored;
import kontiki.orchestrator.api.catalog.GroupVersion;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.client.ApiException;

/**
 * Restores one namespace into a running cluster: first its volumes, then everything else. It only
 * creates objects, and only in a namespace that it created, which is marked until all is restored.
 * Running it again therefore resumes. The pods of a volume that fails wait for it. Used once, on a
 * platform thread.
 */
public final class NamespaceRestorer {
  static final String IN_PROGRESS = "backup.kontiki.io/restoring";
  private static final Duration QUOTA_TIMEOUT = Duration.ofMinutes(1);
  private static final Duration QUOTA_POLL = Duration.ofMillis(100);

  /** What to restore, and where. */
  public record Request(String source, String target, VolumeOptions volumes) {}

  private final BackupContext context;
  private final ClusterApi api;
  private final BackupSource backup;
  private final NamespaceContent content;
  private final Request request;
  private final ObjectRewriter rewriter;
  private final Map<String, String> newUids = new HashMap<>();
  private final List<String> failures = new ArrayList<>();

  public NamespaceRestorer(
      BackupContext context, BackupSource backup, NamespaceContent content, Request request) {
    this.context = context;
    this.api = context.api();
    this.backup = backup;
    this.content = content;
    this.request = request;
    this.rewriter = new ObjectRewriter(request.source(), request.target(), content.objects());
  }

  /** Returns what is not restored, and why. Throws if it has changed nothing. */
  public List<String> run() throws IOException {
    if (content.namespace().isEmpty()) {
      throw new IOException("backup " + backup.id() + " has no namespace " + request.source());
    }
    NamespaceVolumes volumes = NamespaceVolumes.check(context, backup, content, request);
    RestoreOrder order = RestoreOrder.of(volumes.objects());
    String namespaceUid = createNamespace();
    if (content.namespace().objectOrEmpty("metadata").has("deletionTimestamp")) {
      warn("the namespace was being deleted during the backup: an earlier one may have more");
    }
    order.terminating().forEach(stored -> warn(stored + " was being deleted, and is left out"));
    boolean isSafe = true;
    for (Stored claim : order.claims()) {
      isSafe &=
          volumes.restore(
              claim,
              rewriter.rewrite(claim),
              namespaceUid,
              pvc -> attempt(claim, () -> create(claim, pvc)));
    }
    failures.addAll(volumes.failures());
    order.passive().forEach(this::restoreObject);
    for (Stored quota : order.quotas()) {
      isSafe &= attempt(quota, () -> createQuota(quota, order));
    }
    if (isSafe) {
      order.workloads().forEach(this::restoreObject);
      order.quotas().forEach(quota -> attempt(quota, () -> completeQuota(quota)));
    } else {
      failures.add(
          "no workload is restored, because it could get an empty volume or exceed a quota");
    }
    order.all().forEach(this::restoreOwners);
    context
        .progress()
        .accept("restored %d of %d objects".formatted(newUids.size(), order.all().size()));
    if (failures.isEmpty()) {
      mergeMetadata(
          ClusterApi.NAMESPACES + "/" + request.target(),
          JsonObject.of("annotations", new JsonObject().put(IN_PROGRESS, null)));
    }
    return failures;
  }

  private void warn(String warning) {
    context.progress().accept("warning: " + ErrorText.oneLine(warning));
  }

  private interface Step {
    void run() throws IOException;
  }

  /** Returns whether it has succeeded. */
  private boolean attempt(Stored subject, Step step) {
    try {
      step.run();
      return true;
    } catch (IOException | ApiException failed) {
      failures.add(ErrorText.oneLine(subject.toString()) + ": " + ErrorText.of(failed));
      return false;
    }
  }

  private String createNamespace() throws IOException {
    String mark = request.source() + " from " + backup.id();
    JsonObject original = content.namespace().objectOrEmpty("metadata").deepCopy();
    JsonObject metadata = JsonObject.of("name", request.target());
    metadata.put("labels", original.objectOrEmpty("labels"));
    metadata.put("annotations", original.objectOrEmpty("annotations").put(IN_PROGRESS, mark));
    JsonObject created =
        createOrGet(
            ClusterApi.NAMESPACES,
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

  /** A quota refuses or ignores everything until its controller has counted the usage. */
  private void createQuota(Stored quota, RestoreOrder order) throws IOException {
    JsonObject relaxed = order.relaxed(rewriter.rewrite(quota));
    create(quota, relaxed);
    Deadline deadline = Deadline.after(context.host(), QUOTA_TIMEOUT);
    while (!relaxed.objectOrEmpty("spec", "hard").isEmpty()
        && api.get(path(quota)).objectOrEmpty("status", "hard").isEmpty()) {
      deadline.check("waiting for the controller manager");
      context.host().sleep(QUOTA_POLL);
    }
  }

  private void completeQuota(Stored quota) {
    api.merge(path(quota), JsonObject.of("spec", rewriter.rewrite(quota).objectOrEmpty("spec")));
  }

  private void restoreObject(Stored stored) {
    attempt(stored, () -> create(stored, rewriter.rewriteWithRelease(stored)));
  }

  private void create(Stored stored, JsonObject object) {
    newUids.put(
        stored.uid(), createOrGet(collection(stored), object).stringOrEmpty("metadata", "uid"));
  }

  private void restoreOwners(Stored stored) {
    JsonArray owners =
        JsonArray.copyOf(
            stored.object().objectOrEmpty("metadata").objects("ownerReferences").stream()
                .filter(owner -> newUids.containsKey(owner.string("uid", "")))
                .map(owner -> owner.deepCopy().put("uid", newUids.get(owner.string("uid", ""))))
                .toList());
    if (!owners.isEmpty() && newUids.containsKey(stored.uid())) {
      attempt(stored, () -> mergeMetadata(path(stored), JsonObject.of("ownerReferences", owners)));
    }
  }

  private String collection(Stored stored) {
    return "%s/namespaces/%s/%s"
        .formatted(
            GroupVersion.parse(stored.object().string("apiVersion", "")).path(),
            request.target(),
            stored.resource().split("\\.", 2)[0]);
  }

  private String path(Stored stored) {
    return collection(stored) + "/" + HttpClusterApi.encode(stored.name());
  }

  private JsonObject createOrGet(String collection, JsonObject object) {
    try {
      return api.create(collection, object);
    } catch (ApiException refused) {
      // Admission can refuse an object, such as one over a quota, before its name is checked.
      try {
        return api.get(
            collection + "/" + HttpClusterApi.encode(object.stringOrEmpty("metadata", "name")));
      } catch (ApiException missing) {
        refused.addSuppressed(missing);
        throw refused;
      }
    }
  }

  private void mergeMetadata(String path, JsonObject metadata) {
    api.merge(path, JsonObject.of("metadata", metadata));
  }
}
