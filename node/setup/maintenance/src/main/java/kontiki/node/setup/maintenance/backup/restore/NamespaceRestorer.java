package kontiki.node.setup.maintenance.backup.restore;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import kontiki.base.time.Deadline;
import kontiki.node.setup.maintenance.backup.BackupContext;
import kontiki.node.setup.maintenance.backup.ClusterApi;
import kontiki.node.setup.maintenance.backup.restore.StoredObjects.Stored;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.client.ApiException;

/**
 * Restores one namespace into a running cluster: first its volumes, then everything else. It writes
 * only in a namespace that it created, which is marked until all is restored. Running it again
 * therefore resumes. The pods of a volume that fails wait for it. A copy under another name gets no
 * workloads, and nothing that acts outside it: {@link CopyStarter} adds those. Used once, on a
 * platform thread.
 */
public final class NamespaceRestorer {
  static final String IN_PROGRESS = "backup.kontiki.io/restoring";

  /**
   * The annotation of a namespace whose restore has run to its end, with failures. Users may work
   * in it since, so another run replaces only the objects that have failed, which this lists.
   */
  static final String TO_REPLACE = "backup.kontiki.io/to-replace";

  private static final String EVERY_OBJECT = "*";
  private static final int MAX_ANNOTATION_LENGTH = 100_000;
  private static final Duration QUOTA_TIMEOUT = Duration.ofMinutes(1);
  private static final Duration QUOTA_POLL = Duration.ofMillis(100);
  private static final int OBJECTS_PER_PROGRESS_LINE = 500;

  /** Without one of these, pods would have more access or resources than the original's had. */
  private static final Set<String> RESTRICTIONS =
      Set.of("serviceaccounts", "limitranges", CopyRules.POLICIES);

  /** What to restore, and where. */
  public record Request(String source, String target, VolumeOptions volumes) {
    public boolean isCopy() {
      return !source.equals(target);
    }
  }

  private final BackupContext context;
  private final ClusterApi api;
  private final BackupSource backup;
  private final NamespaceContent saved;
  private final Request request;
  private final ObjectCreator creator;
  private final CopyPlanner copy = new CopyPlanner();
  private final List<Stored> restored = new ArrayList<>();
  private Optional<Set<String>> toReplace = Optional.empty();

  public NamespaceRestorer(
      BackupContext context, BackupSource backup, NamespaceContent content, Request request) {
    this.context = context;
    this.api = context.api();
    this.backup = backup;
    this.saved = content;
    this.request = request;
    this.creator = new ObjectCreator(context, request.target());
  }

  /** Returns what is not restored, and why. Throws if it has changed nothing. */
  public List<String> run() throws IOException {
    if (saved.namespace().isEmpty()) {
      throw new IOException("backup " + backup.id() + " has no namespace " + request.source());
    }
    NamespaceContent content = request.isCopy() ? CopyPlanner.withHeldObjects(saved) : saved;
    NamespaceVolumes volumes = NamespaceVolumes.check(context, backup, content, request);
    RestoreOrder order = RestoreOrder.of(volumes.objects());
    var rewriter = new ObjectRewriter(request.source(), request.target(), content.objects());
    Stored namespace =
        rewriter.prepare(new Stored(NamespaceContent.NAMESPACES, content.namespace()));
    String namespaceUid = createNamespace(request.isCopy() ? copy.reduce(namespace) : namespace);
    if (content.namespace().objectOrEmpty("metadata").has("deletionTimestamp")) {
      creator.warn(
          "the namespace was being deleted during the backup: an earlier one may have more");
    }
    order.terminating().forEach(each -> creator.warn(each + " was being deleted, and is left out"));

    boolean isSafe = !request.isCopy() || isolate();
    for (Stored claim : order.claims()) {
      isSafe &=
          volumes.restore(
              claim,
              rewriter.prepare(claim).object(),
              namespaceUid,
              pvc -> restorePassive(new Stored(claim.resource(), pvc)));
    }
    for (Stored object : prepare(order.passive(), rewriter)) {
      isSafe &= restorePassive(object) || !RESTRICTIONS.contains(object.resource());
    }
    JsonObject annotations = new JsonObject();
    isSafe = restoreWorkloads(order, rewriter, isSafe, annotations);
    restored.forEach(object -> creator.setOwners(object, !request.isCopy()));
    creator.setOwners(namespace, !request.isCopy());

    List<String> failures = new ArrayList<>(volumes.failures());
    failures.addAll(creator.failures());
    if (!isSafe) {
      failures.add(
          "no workload is restored, because it could get an empty volume, exceed a quota or"
              + " escape a policy");
    }
    report(order.all().size());
    finish(namespace, annotations, failures.isEmpty());
    return failures;
  }

  private List<Stored> prepare(List<Stored> objects, ObjectRewriter rewriter) {
    List<Stored> prepared = new ArrayList<>();
    objects.forEach(each -> creator.attempt(each, () -> prepared.add(rewriter.prepare(each))));
    return prepared;
  }

  /** Returns the UID of the namespace. */
  private String createNamespace(Stored namespace) throws IOException {
    String mark = request.source() + " from " + backup.id();
    JsonObject object = namespace.object().deepCopy();
    JsonObject metadata = object.ensureObject("metadata");
    List.of("uid", "ownerReferences").forEach(metadata::remove);
    JsonObject annotations = metadata.ensureObject("annotations").put(IN_PROGRESS, mark);
    annotations.remove(TO_REPLACE);
    annotations.putUnlessNull(HeldObjects.COPY_OF, request.isCopy() ? request.source() : null);
    JsonObject created;
    try {
      created = api.create(ClusterApi.NAMESPACES, ObjectCreator.marked(object));
    } catch (ApiException refused) {
      created = creator.existing(creator.path(namespace), refused);
    }
    String found = created.stringOrEmpty("metadata", "annotations", IN_PROGRESS);
    if (!found.equals(mark) || created.objectOrEmpty("metadata").has("deletionTimestamp")) {
      throw new IOException(
          "the namespace %s exists%s: delete it, or choose another name with --as"
              .formatted(
                  request.target(), found.isEmpty() ? "" : ", with a partial restore of " + found));
    }
    toReplace =
        Optional.ofNullable(created.stringAt("metadata", "annotations", TO_REPLACE))
            .filter(names -> !names.equals(EVERY_OBJECT))
            .map(names -> Set.copyOf(names.lines().toList()));
    return created.stringOrEmpty("metadata", "uid");
  }

  private boolean isolate() {
    return creator.create(new Stored(CopyRules.POLICIES, CopyRules.policy(request.target())), true);
  }

  private boolean restorePassive(Stored object) {
    return request.isCopy()
        ? copy.addPassive(object).map(this::create).orElse(true)
        : create(object);
  }

  /** Most fields of a PVC or a workload cannot change, and no controller creates one first. */
  private boolean create(Stored object) {
    boolean replaces =
        !object.resource().equals(NamespaceContent.PVCS)
            && !RestoreOrder.isBuiltInWorkload(object.resource())
            && toReplace.map(names -> names.contains(object.toString())).orElse(true);
    if (!creator.create(object, replaces)) {
      return false;
    }
    restored.add(object);
    if (restored.size() % OBJECTS_PER_PROGRESS_LINE == 0) {
      context.progress().accept("restored %d objects so far".formatted(restored.size()));
    }
    return true;
  }

  /**
   * Restores the quotas, and then the workloads, or holds those back in a copy. Returns false if
   * they are left out.
   *
   * @param annotations gets what the Namespace must record
   */
  private boolean restoreWorkloads(
      RestoreOrder order, ObjectRewriter rewriter, boolean isSafeSoFar, JsonObject annotations)
      throws IOException {
    boolean isSafe = isSafeSoFar;
    List<Stored> quotas = prepare(order.quotas(), rewriter);
    List<Stored> workloads = prepare(order.workloads(), rewriter);
    if (request.isCopy()) {
      copy.addWorkloads(workloads);
      quotas.forEach(copy::addDependent);
      quotas.forEach(quota -> copy.addQuota(order.relaxed(quota.object()), quota));
      // The Secrets come before the quotas, which may leave no room for them.
      HeldObjects.Encoded held = copy.held().encode(request.target());
      for (Stored secret : held.secrets()) {
        isSafe &= creator.create(secret, false);
      }
      annotations.put(HeldObjects.DIGEST, held.digest());
    }
    for (Stored quota : quotas) {
      Stored relaxed = new Stored(quota.resource(), order.relaxed(quota.object()));
      isSafe &= create(relaxed) && creator.attempt(quota, () -> awaitUsage(relaxed));
    }
    if (!isSafe) {
      annotations.remove(HeldObjects.DIGEST);
    } else if (!request.isCopy()) {
      workloads.forEach(this::create);
      for (Stored quota : quotas) {
        JsonObject limits = ObjectDiff.mergePatch(order.relaxed(quota.object()), quota.object());
        creator.attempt(quota, () -> creator.merge(quota, limits));
      }
    }
    return isSafe;
  }

  /** A quota refuses or ignores everything until its controller has counted the usage. */
  private void awaitUsage(Stored quota) throws IOException {
    Deadline deadline = Deadline.after(context.host()::nanoTime, QUOTA_TIMEOUT);
    while (!quota.object().objectOrEmpty("spec", "hard").isEmpty()
        && api.get(creator.path(quota)).objectOrEmpty("status", "hard").isEmpty()) {
      deadline.check("waiting for the controller manager");
      context.host().sleep(QUOTA_POLL);
    }
  }

  private void report(int total) {
    List<HeldObjects.Entry> held = copy.held().entries();
    long absent = held.stream().filter(entry -> !entry.isPatch()).count();
    context
        .progress()
        .accept(
            "restored %d of %d objects%s"
                .formatted(restored.size(), total, absent == 0 ? "" : ", and held back " + absent));
    CopyStarter.describe(held).forEach(context.progress());
  }

  private void finish(Stored namespace, JsonObject annotations, boolean isComplete) {
    if (isComplete) {
      annotations.put(IN_PROGRESS, null).put(TO_REPLACE, null);
    } else {
      String names = String.join("\n", creator.failedObjects());
      annotations.put(TO_REPLACE, names.length() > MAX_ANNOTATION_LENGTH ? EVERY_OBJECT : names);
    }
    creator.merge(namespace, JsonObject.of("metadata", JsonObject.of("annotations", annotations)));
  }
}
