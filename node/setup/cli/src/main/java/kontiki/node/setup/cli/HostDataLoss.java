package kontiki.node.setup.cli;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import kontiki.base.cli.BackupRecord;
import kontiki.base.cli.DataLoss;
import kontiki.base.cli.DataLoss.Item;
import kontiki.base.cli.DataLoss.LastBackup;
import kontiki.base.time.Deadline;
import kontiki.node.setup.host.system.DirectoryTrees;
import kontiki.node.setup.host.system.Host;
import kontiki.node.setup.host.system.LocalHost;
import kontiki.node.setup.host.system.TimeRange;
import kontiki.node.setup.maintenance.backup.BackupPlan;
import kontiki.node.setup.maintenance.backup.ClusterApi;
import kontiki.node.setup.maintenance.backup.HttpClusterApi;
import kontiki.node.setup.maintenance.backup.LastBackupFile;
import kontiki.node.setup.spec.ClusterDataDirLayout;
import kontiki.node.setup.spec.ClusterSpec;
import kontiki.node.setup.spec.KubeconfigGenerator;
import kontiki.node.setup.spec.LocalNode;
import kontiki.node.setup.supervisor.ClusterLocator;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.objects.volume.NodeDisk;

/**
 * Lists what deleting a cluster's files on this host would destroy. The list comes from the disk,
 * so it is complete even if the cluster is stopped or broken. Used once, by one thread.
 */
public final class HostDataLoss {
  private static final Duration API_TIMEOUT = Duration.ofSeconds(3);

  private final ClusterSpec cluster;
  private final Host host = new LocalHost();
  private final List<Item> items = new ArrayList<>();
  private final Map<String, String> claimsByHandle;
  private final Deadline deadline;

  private HostDataLoss(ClusterSpec cluster) throws IOException, InterruptedException {
    this.cluster = cluster;
    this.claimsByHandle = askApiServer(cluster);
    this.deadline = Deadline.after(host::nanoTime, DataLoss.MEASURING_TIMEOUT);
  }

  /** Returns the loss of the whole data directory. */
  public static DataLoss ofDataDirectory(ClusterSpec cluster)
      throws IOException, InterruptedException {
    HostDataLoss loss = new HostDataLoss(cluster);
    ClusterDataDirLayout layout = cluster.layout();
    for (LocalNode node : cluster.localNodes()) {
      loss.addVolumes(node.name());
      loss.addDeletedVolumes(node.name());
    }
    if (cluster.hasControlPlane()) {
      List<Path> members = DirectoryTrees.list(layout.root().resolve("store"));
      loss.add("the datastore, with all API objects", members);
      loss.add("the local snapshots", DirectoryTrees.list(layout.backups().resolve("snapshots")));
    }
    loss.items.add(new Item("the keys, settings, images and logs"));
    return loss.result();
  }

  /** Returns the loss of removing nodes that have no volumes left, other than deleted ones. */
  public static DataLoss ofDeletedVolumes(ClusterSpec cluster, List<String> nodes)
      throws IOException, InterruptedException {
    HostDataLoss loss = new HostDataLoss(cluster);
    for (String node : nodes) {
      loss.addDeletedVolumes(node);
    }
    return loss.result();
  }

  /** Returns how a {@link DataLoss} names a cluster. */
  public static String nameOf(ClusterSpec cluster) {
    return cluster.network().isHostNode()
        ? "the cluster at " + cluster.network().server()
        : cluster.slot().description();
  }

  private DataLoss result() throws IOException {
    String node = cluster.network().isHostNode() ? " on the node " + cluster.network().node() : "";
    LastBackup lastBackup =
        cluster.hasControlPlane()
            ? BackupRecord.lastBackup(cluster.dataDirectory())
            : new LastBackup.Absent("unknown on a worker; run 'backup ls' on a control plane node");
    return new DataLoss(
        nameOf(cluster) + node + ", in " + cluster.dataDirectory(), items, lastBackup);
  }

  private void addVolumes(String node) throws IOException {
    for (Path entry : DirectoryTrees.list(cluster.layout().volumes(node))) {
      String name = String.valueOf(entry.getFileName());
      if (NodeDisk.isHandle(name)) {
        String claim = claimsByHandle.get(name);
        add((claim == null ? "volume " + name : "PVC " + claim) + " on " + node, List.of(entry));
      }
    }
  }

  private void addDeletedVolumes(String node) throws IOException {
    List<Path> others = new ArrayList<>();
    for (Path entry : DirectoryTrees.list(cluster.layout().volumes(node))) {
      if (!NodeDisk.isHandle(String.valueOf(entry.getFileName()))
          && Files.isDirectory(entry)
          && DirectoryTrees.containsFile(entry)) {
        others.add(entry);
      }
    }
    add("the data of deleted and replaced volumes on " + node, others);
  }

  private void add(String description, List<Path> roots) {
    if (!roots.isEmpty()) {
      items.add(new Item(description, size(roots)));
    }
  }

  /** A directory that cannot be measured is still listed, and must not prevent its deletion. */
  private OptionalLong size(List<Path> roots) {
    try {
      return OptionalLong.of(host.trees().summarize(roots, TimeRange.NONE, deadline).bytes());
    } catch (IOException tooSlowOrUnreadable) {
      return OptionalLong.empty();
    }
  }

  /**
   * Returns the PVC of each volume, and updates the time of the last backup. If no API server
   * responds in time, the volumes are listed by the names of their directories instead.
   */
  private static Map<String, String> askApiServer(ClusterSpec cluster)
      throws IOException, InterruptedException {
    if (!cluster.hasControlPlane() || !ClusterLocator.isRunning(cluster)) {
      return Map.of();
    }
    var request = new FutureTask<>(() -> readFromApiServer(cluster));
    Thread.ofVirtual().start(request);
    try {
      return request.get(API_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    } catch (ExecutionException | TimeoutException unavailable) {
      request.cancel(true);
      return Map.of();
    }
  }

  private static Map<String, String> readFromApiServer(ClusterSpec cluster) throws IOException {
    try (ApiClient client = KubeconfigGenerator.connectAsAdmin(cluster)) {
      ClusterApi api = new HttpClusterApi(client);
      new LastBackupFile(cluster.layout()).update(api);
      Map<String, String> claims = new HashMap<>();
      for (JsonObject pv : api.list(ClusterApi.PVS)) {
        JsonObject claim = pv.objectOrEmpty("spec", "claimRef");
        if (!claim.isEmpty()) {
          claims.put(
              BackupPlan.handleOf(pv), claim.string("namespace") + "/" + claim.string("name"));
        }
      }
      return claims;
    }
  }
}
