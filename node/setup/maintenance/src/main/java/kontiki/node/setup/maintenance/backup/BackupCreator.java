package kontiki.node.setup.maintenance.backup;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import kontiki.node.setup.host.system.ErrorText;
import kontiki.node.setup.maintenance.backup.BackupRepository.Entry;
import kontiki.node.setup.maintenance.backup.Manifest.HostCopy;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.client.ApiException;

/**
 * Takes a full backup: a snapshot of the control plane first, then the nodes' data, and last the
 * manifest that makes it visible. Then it deletes what has expired, and records the result. Used
 * once, on a platform thread.
 */
public final class BackupCreator {
  /** The control plane's part of a backup. */
  public interface ControlPlane {
    /** Writes the datastore's snapshot, the CAs and the spec to a directory. */
    void export(Path directory) throws IOException, InterruptedException;
  }

  /**
   * A stored backup.
   *
   * @param bytes its size
   * @param addedBytes how much of that was new, before compression
   * @param errors the backup's failures, and those of the cleanup after it
   */
  public record Outcome(Manifest manifest, long bytes, long addedBytes, List<String> errors) {}

  private final BackupContext context;
  private final ClusterApi api;
  private final BackupStatus status;
  private final BackupSettings settings;
  private final BackupScope scope;
  private final ControlPlane controlPlane;
  private long bytes;
  private long addedBytes;

  /**
   * @param scope the volumes to copy. The datastore is always saved whole.
   */
  public BackupCreator(
      BackupContext context,
      BackupSettings settings,
      BackupScope scope,
      ControlPlane controlPlane) {
    this.scope = scope;
    this.context = context;
    this.api = context.api();
    this.status = context.status();
    this.settings = settings;
    this.controlPlane = controlPlane;
  }

  /**
   * Throws if no backup was stored and confirmed. The caller then records the failure.
   *
   * @param lease keeps other backups from running; nothing is stored or deleted once it is lost
   * @param work an empty directory
   * @param isScheduled whether to check a share of the stored data too
   */
  public Outcome run(BackupLease lease, Path work, boolean isScheduled)
      throws IOException, InterruptedException {
    requireScopeExists();
    BackupSuspension.publish(context.host(), context.layout(), api);
    BackupStatus.State state = status.state();
    BackupRepository repository = context.openForWriting(settings, lease);
    repository.unlock();
    String cluster = SystemObjects.clusterUid(api);
    BackupCatalog catalog = repository.catalog(repository.listOwn(cluster), Set.of());
    Instant now = context.host().now();
    String id = BackupIds.next(catalog.entries().stream().map(Entry::id).toList(), now);
    BackupCleaner cleaner = new BackupCleaner(repository, context.progress());
    if (!state.isSuspended()) {
      // This frees space before more is needed: after a failed backup, or a lower number to keep.
      catalog = cleaner.expire(catalog, settings.backups(), state.discarded(), id);
    }
    BackupPlan earlier = BackupPlan.of(api.list(ClusterApi.PVS), api.list(VolumeReport.PVCS));
    controlPlane.export(work);
    context.progress().accept("took a snapshot of the datastore for backup " + id);
    List<JsonObject> pvcs = api.list(VolumeReport.PVCS);
    BackupPlan listed = BackupPlan.of(api.list(ClusterApi.PVS), pvcs).withVolumesOf(earlier);
    CopyHistory history = catalog.history(stillDiscarded(state.discarded(), listed));
    BackupPlan plan = HostPathClaims.confirm(listed, api, history);
    TaskPlanner tasks = new TaskPlanner(settings, plan, scope, history);
    Map<String, NodeChannel.Outcome> outcomes = runTasks(repository, tasks, id);

    ManifestBuilder builder = new ManifestBuilder(id, now, plan, scope, deletedSince(plan, pvcs));
    DirectVolumes.find(api).forEach(builder::omit);
    tasks.refusals().forEach(builder::failVolume);
    for (BackupPlan.Planned volume : plan.volumes().values()) {
      if (scope.includesClaim(volume.claim())) {
        outcomes.putIfAbsent(volume.node(), new NodeChannel.Failed("the Node was deleted"));
      }
    }
    outcomes.forEach(builder::addNode);
    if (isScheduled || state.isDamaged()) {
      checkShare(repository, catalog, state.checkShare()).forEach(builder::addFailure);
    }
    List<Manifest> confirmed = catalog.confirmed();
    List<HostCopy> hosts = confirmed.isEmpty() ? List.of() : confirmed.getLast().hosts();
    if (!confirmed.isEmpty()) {
      builder.inheritProblems(confirmed.getLast());
    }
    Manifest manifest = builder.build(history, hosts, repository::nodePassword);
    Restic.Saved saved = repository.store(manifest, scope, work, bytes, cluster);
    VolumeReport.annotate(context, pvcs, manifest);
    List<String> errors = new ArrayList<>(manifest.failures());
    if (scope.isAll()) {
      errors.addAll(cleanUp(repository, manifest));
    }
    return new Outcome(manifest, bytes + saved.bytes(), addedBytes + saved.addedBytes(), errors);
  }

  /** A misspelled name would otherwise give a backup of nothing, and the exit code 0. */
  private void requireScopeExists() throws IOException {
    if (scope.isAll()) {
      return;
    }
    if (api.find(ClusterApi.NAMESPACES, scope.namespace()).isEmpty()) {
      throw new IOException("there is no namespace " + scope.namespace());
    }
    BackupPlan plan = BackupPlan.of(api.list(ClusterApi.PVS), api.list(VolumeReport.PVCS));
    if (!scope.claim().isEmpty()
        && plan.volumes().values().stream().noneMatch(each -> scope.includesClaim(each.claim()))) {
      throw new IOException(
          "the PVC %s %s"
              .formatted(
                  scope,
                  plan.omitted()
                      .getOrDefault(scope.toString(), "does not exist, or has no volume yet")));
    }
  }

  /** A discarded volume can return: with a restore of the cluster, or when it loses its label. */
  private Set<String> stillDiscarded(Set<String> discarded, BackupPlan plan) {
    Set<String> gone = new HashSet<>(discarded);
    gone.removeAll(plan.volumes().keySet());
    status.forgetDiscardedExcept(gone, discarded);
    return gone;
  }

  private Map<String, NodeChannel.Outcome> runTasks(
      BackupRepository repository, TaskPlanner planner, String id) {

    List<String> local = context.nodes().localNodes();
    Map<String, NodeTask> tasks = new TreeMap<>();
    for (JsonObject object : api.list(ClusterApi.NODES)) {
      String node = object.stringOrEmpty("metadata", "name");
      NodeTask.Save save = planner.taskOf(node, id, scope.isAll() && local.indexOf(node) <= 0);
      if (!scope.isAll() && save.volumes().isEmpty()) {
        continue;
      }
      Destination destination =
          local.contains(node) ? repository.destination() : repository.destination().forWorkers();
      tasks.put(node, new NodeTask(destination, node, repository.nodePassword(node), save, null));
    }
    Map<String, NodeChannel.Outcome> outcomes =
        new TreeMap<>(context.nodes().runAll(tasks, context.progress()));
    for (NodeChannel.Outcome outcome : outcomes.values()) {
      if (outcome instanceof NodeChannel.Done(var result)) {
        bytes += result.bytes();
        addedBytes += result.addedBytes();
      }
    }
    return outcomes;
  }

  private Set<String> deletedSince(BackupPlan plan, List<JsonObject> pvcs) {
    Set<String> deleted = new HashSet<>(plan.volumes().keySet());
    deleted.removeAll(BackupPlan.of(api.list(ClusterApi.PVS), pvcs).volumes().keySet());
    return deleted;
  }

  /** A new backup shares the stored data, so it is incomplete while that is damaged. */
  private List<String> checkShare(BackupRepository repository, BackupCatalog catalog, int share) {
    List<String> errors = repository.check(catalog.snapshots().keySet(), share);
    status.recordCheck(context.host().now(), share, errors);
    return errors;
  }

  /** The settings and the status are read again, because a backup can take hours. */
  private List<String> cleanUp(BackupRepository repository, Manifest stored) {
    try {
      BackupSettings current = context.settings().read();
      status.recordStored(current, context.host().now());
      BackupStatus.State state = status.state();
      if (state.isSuspended() || !repository.destination().equals(current.destination())) {
        return List.of();
      }
      BackupCatalog catalog = repository.catalog(repository.list(), stored.repositories());
      if (catalog.entries().stream()
          .noneMatch(entry -> entry.id().equals(stored.id()) && entry.isConfirmed())) {
        return List.of("another control plane has deleted backup " + stored.id() + " already");
      }
      BackupCatalog remaining =
          new BackupCleaner(repository, context.progress())
              .expire(catalog, current.backups(), state.discarded(), stored.id());
      List<String> errors = new ArrayList<>(remaining.errors());
      if (errors.isEmpty()) {
        status.forgetDiscardedExcept(remaining.history(Set.of()).handles(), state.discarded());
      }
      errors.addAll(remaining.missingData());
      return errors;
    } catch (IOException | ApiException failed) {
      return List.of("old backups are not deleted: " + ErrorText.of(failed));
    }
  }
}
