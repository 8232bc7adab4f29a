package kontiki.node.host.backup;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import kontiki.node.host.backup.BackupRepository.Entry;
import kontiki.node.host.backup.Manifest.HostCopy;
import kontiki.node.host.backup.Manifest.VolumeCopy;
import kontiki.node.host.cluster.ClusterDataDirLayout;
import kontiki.node.host.cluster.ClusterSpec;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.ListOptions;
import kontiki.orchestrator.client.Resource;
import kontiki.orchestrator.client.ResourceList;
import kontiki.orchestrator.client.volume.Claims;

/**
 * Takes a whole backup: a snapshot of the control plane first, then the nodes' data, and last the
 * manifest that makes it visible. For a volume that cannot be saved, it keeps the previous copy.
 * Used once, on a platform thread.
 */
public final class BackupCreator {
  private static final String LOCK = "cluster";
  private static final int PARALLEL_NODES = 4;
  private static final Pattern SNAPSHOT_ID = Pattern.compile("[0-9a-f]{8,64}");

  /**
   * A stored backup.
   *
   * @param bytes its size
   * @param addedBytes how much of that was new, before compression
   */
  public record Outcome(Manifest manifest, long bytes, long addedBytes) {}

  private final ClusterSpec spec;
  private final ApiClient api;
  private final BackupSettings settings;
  private final Consumer<String> progress;
  private final Map<String, String> passwords = new TreeMap<>();
  private final Map<String, HostCopy> hosts = new TreeMap<>();
  private final Map<String, VolumeCopy> volumes = new TreeMap<>();
  private final List<String> omitted = new ArrayList<>();
  private final List<String> failures = new ArrayList<>();
  private long bytes;
  private long addedBytes;

  public BackupCreator(
      ClusterSpec spec, ApiClient api, BackupSettings settings, Consumer<String> progress) {
    this.spec = spec;
    this.api = api;
    this.settings = settings;
    this.progress = progress;
  }

  /** Throws if no backup was stored. */
  public Outcome run(Destination destination) throws IOException, InterruptedException {
    ClusterDataDirLayout layout = spec.layout();
    String host = spec.localNodes().isEmpty() ? spec.network().node() : firstNode();
    try (WorkDirectory work =
            WorkDirectory.tryLock(layout, LOCK)
                .orElseThrow(() -> new BackupRunningException(host));
        BackupLease lease = BackupLease.acquire(api, host, progress)) {
      Path cache = layout.backups().resolve("cache");
      var repository =
          new BackupRepository(destination, settings.passphrase(), cache, false, progress);
      repository.unlock();
      List<Entry> stored = repository.listOwn(api);
      String id = BackupIds.next(stored.stream().map(Entry::id).toList(), Instant.now());
      // After the number to keep was lowered, this frees space before any more is needed.
      List<Entry> kept = deleteExpired(repository, stored);
      ClusterBackup.export(spec, spec.etcdEndpoints(), work.path());
      progress.accept("took a snapshot of the datastore for backup " + id);
      saveNodes(repository, id, kept);
      Manifest manifest =
          new Manifest(
              Manifest.FORMAT,
              id,
              passwords,
              List.copyOf(hosts.values()),
              List.copyOf(volumes.values()),
              omitted,
              failures);
      lease.confirm();
      Restic.Saved saved = repository.store(manifest, work.path(), bytes, api);
      if (kept.size() >= settings.backups().keep()) {
        var _ = deleteExpired(repository, repository.list());
      }
      return new Outcome(manifest, bytes + saved.bytes(), addedBytes + saved.addedBytes());
    }
  }

  private String firstNode() {
    return spec.localNodes().getFirst().name();
  }

  private List<Entry> deleteExpired(BackupRepository repository, List<Entry> stored) {
    try {
      return repository.keepNewest(stored, settings.backups().keep());
    } catch (IOException failed) {
      failures.add("old backups are not deleted: " + failed.getMessage());
      return stored;
    }
  }

  private void saveNodes(BackupRepository repository, String id, List<Entry> kept)
      throws IOException, InterruptedException {
    BackupPlan plan = plan();
    omitted.addAll(plan.omitted());
    // A copy that any stored backup took over from an expired one is also in the oldest.
    Manifest oldest = kept.isEmpty() ? null : repository.manifest(kept.getFirst());
    NodeTaskChannel channel = new NodeTaskChannel(spec, api);
    Map<String, Future<NodeTask.Result>> results = new TreeMap<>();
    try (ExecutorService local = Executors.newSingleThreadExecutor();
        ExecutorService remote = Executors.newFixedThreadPool(PARALLEL_NODES)) {
      for (Node node : api.resource(Node.class).listAll(ListOptions.ALL).items()) {
        String name = node.getMetadata().getName();
        var save =
            new NodeTask.Save(
                id,
                plan.groups().getOrDefault(name, List.of()),
                !channel.isLocal(name) || name.equals(firstNode()),
                settings.images(),
                kept.stream().map(Entry::id).toList(),
                oldest == null ? List.of() : oldest.snapshotsOf(name));
        var task =
            new NodeTask(repository.destination(), name, repository.nodePassword(name), save, null);
        results.put(
            name,
            (channel.isLocal(name) ? local : remote)
                .submit(
                    () -> channel.run(node, task, text -> progress.accept(name + ": " + text))));
      }
    }
    for (var result : results.entrySet()) {
      collect(result.getKey(), result.getValue(), plan, id);
    }
    plan.groups().keySet().stream()
        .filter(node -> !results.containsKey(node))
        .forEach(node -> failures.add("the volumes of node " + node + ": the Node was deleted"));
    if (!kept.isEmpty()) {
      keepEarlierCopies(repository.manifest(kept.getLast()), plan, results.keySet());
    }
    hosts.keySet().forEach(node -> passwords.put(node, repository.nodePassword(node)));
    volumes.values().forEach(one -> passwords.put(one.node(), repository.nodePassword(one.node())));
  }

  private BackupPlan plan() {
    // Only pods with a PVC are kept, because a large cluster's pods may not fit in memory.
    List<Pod> pods = new ArrayList<>();
    String token = null;
    do {
      ResourceList<Pod> page =
          api.resource(Pod.class).list(ListOptions.ALL.page(Resource.CHUNK, token));
      page.items().stream().filter(pod -> !Claims.of(pod).isEmpty()).forEach(pods::add);
      token = page.continueToken();
    } while (token != null && !token.isEmpty());
    return BackupPlan.of(
        api.resource(PersistentVolume.class).listAll(ListOptions.ALL).items(),
        api.resource(PersistentVolumeClaim.class).listAll(ListOptions.ALL).items(),
        pods,
        settings.maxPauseSeconds());
  }

  /** A node is believed only about its own volumes. */
  private void collect(String node, Future<NodeTask.Result> task, BackupPlan plan, String id)
      throws InterruptedException {
    NodeTask.Result result;
    try {
      result = task.get();
    } catch (ExecutionException failed) {
      String cause = Objects.requireNonNullElse(failed.getCause(), failed).getMessage();
      if (plan.groups().containsKey(node)) {
        failures.add("the volumes of node " + node + ": " + cause);
      } else {
        omitted.add("the settings of node " + node + ", which has no volumes: " + cause);
      }
      return;
    }
    Map<String, String> claims = plan.claimsByHandle(node);
    for (VolumeCopy copy : result.volumes()) {
      String claim = claims.get(copy.handle());
      if (claim != null && SNAPSHOT_ID.matcher(copy.snapshot()).matches()) {
        volumes.put(
            copy.handle(),
            new VolumeCopy(copy.handle(), claim, node, copy.snapshot(), id, copy.consistency()));
      }
    }
    if (SNAPSHOT_ID.matcher(result.hostSnapshot()).matches()) {
      hosts.put(node, new HostCopy(node, result.hostSnapshot()));
    }
    result.failures().forEach(failure -> failures.add(MonitoredProcess.oneLine(failure)));
    bytes += result.bytes();
    addedBytes += result.addedBytes();
  }

  private void keepEarlierCopies(Manifest previous, BackupPlan plan, Set<String> nodes) {
    for (VolumeCopy copy : previous.volumes()) {
      if (!volumes.containsKey(copy.handle())
          && plan.claimsByHandle(copy.node()).containsKey(copy.handle())) {
        volumes.put(copy.handle(), copy);
        progress.accept("kept the copy of " + copy.claim() + " from backup " + copy.backup());
      }
    }
    previous.hosts().stream()
        .filter(host -> nodes.contains(host.node()) || plan.groups().containsKey(host.node()))
        .forEach(host -> hosts.putIfAbsent(host.node(), host));
  }
}
