package kontiki.node.setup.maintenance.backup.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import kontiki.node.setup.host.system.Command;
import kontiki.node.setup.host.system.MemoryHost;
import kontiki.node.setup.maintenance.backup.BackupContext;
import kontiki.node.setup.maintenance.backup.BackupCreator;
import kontiki.node.setup.maintenance.backup.BackupLease;
import kontiki.node.setup.maintenance.backup.BackupRunningException;
import kontiki.node.setup.maintenance.backup.BackupScope;
import kontiki.node.setup.maintenance.backup.BackupSuspension;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.client.ApiException;

/**
 * Runs the commands that need the Lease. The operator uses the first control plane. The second has
 * no volumes, and takes a backup while the first is cut off from the API server.
 */
final class ControlPlanes {
  private static final Path WORK = Path.of("/work");

  interface ExclusiveWork {
    /** Returns the errors that make the command exit with 1. */
    List<String> run(BackupLease lease) throws IOException, InterruptedException;
  }

  /** How much the first control plane can know about its Lease. */
  private enum Hold {
    HELD,
    LOST,
    /** It has sent a request since it lost the Lease, so it could have noticed. */
    KNOWN_LOST
  }

  private final SimulatedCluster cluster;
  private final BackupModel model;
  private final Tenants tenants;
  private final MemoryHost second;
  private final List<BackupLease> keptBySecond = new ArrayList<>();
  private Hold hold = Hold.HELD;
  private boolean isRenewing;
  private long renewedNanos;

  /** How long the first control plane has been cut off, in all. */
  Duration timeCutOff = Duration.ZERO;

  /** The volumes that the next backups copy. */
  BackupScope scope = BackupScope.ALL;

  ControlPlanes(SimulatedCluster cluster, BackupModel model, Tenants tenants) {
    this.cluster = cluster;
    this.model = model;
    this.tenants = tenants;
    this.second = cluster.newHost("second");
  }

  /** Runs a command on the first control plane, and does what the Lease's timer does. */
  List<String> runExclusively(ExclusiveWork work) throws IOException, InterruptedException {
    waitForRestoredLease();
    try (BackupLease lease = acquire("n1")) {
      hold = Hold.HELD;
      renewedNanos = cluster.clock.nanos();
      cluster.observer = call -> beforeCall(call, lease);
      cluster.nodes.get("n1").host.install("restic", this::runRestic);
      try {
        return work.run(lease);
      } finally {
        cluster.observer = _ -> {};
        hold = Hold.HELD;
      }
    }
  }

  /** A restored datastore can have the Lease of the second control plane, until that expires. */
  private void waitForRestoredLease() {
    for (JsonObject lease : cluster.api.ofKind("Lease")) {
      if ("second".equals(lease.at("spec", "holderIdentity"))) {
        Instant renewed = Instant.parse(lease.stringAt("spec", "renewTime"));
        if (Duration.between(renewed, cluster.clock.now()).abs().toSeconds() <= 60) {
          cluster.clock.advance(Duration.ofMinutes(3));
        }
      }
    }
  }

  private BackupLease acquire(String host) throws BackupRunningException {
    return BackupLease.acquireWithoutRenewals(cluster.api, host, cluster.clock::now, _ -> {});
  }

  private void beforeCall(String call, BackupLease lease) {
    if (cluster.faults.isInEvent() || isRenewing) {
      return;
    }
    if (hold == Hold.LOST && call.equals("request")) {
      hold = Hold.KNOWN_LOST;
    }
    if (cluster.clock.nanos() - renewedNanos >= BackupLease.RENEWAL_PERIOD.toNanos()) {
      renewedNanos = cluster.clock.nanos();
      isRenewing = true;
      try {
        lease.renew();
      } finally {
        isRenewing = false;
      }
    }
  }

  private Command.Result runRestic(MemoryHost host, Command command) throws IOException {
    List<String> words = command.words();
    boolean changesBackups =
        words.contains("forget") || words.contains("tag") || words.contains("manifest.json");
    assertThat(changesBackups && hold == Hold.KNOWN_LOST && !cluster.faults.isInEvent())
        .as("a control plane that has lost its Lease runs %s", words)
        .isFalse();
    return cluster.restic.run(host, command);
  }

  /** Does what {@code backup create} does on the first control plane. */
  List<String> backUp(boolean isScheduled, long pauseSeconds) throws InterruptedException {
    BackupContext context = cluster.context();
    Map<String, BackupModel.VolumeState> before = tenants.volumes(pauseSeconds);
    return record(
        context, () -> runExclusively(lease -> create(context, lease, before, isScheduled)));
  }

  /** Cuts the first control plane off until its Lease has expired, and the second has used it. */
  String takeOver(long pauseSeconds) {
    long start = cluster.clock.nanos();
    cluster.clock.advance(BackupLease.RENEWAL_PERIOD.multipliedBy(5));
    var context = new BackupContext(second, cluster.api, cluster, SimulatedNode.LAYOUT, _ -> {});
    try {
      // A restore publishes the suspension before another control plane can join.
      BackupSuspension.publish(cluster.context().host(), SimulatedNode.LAYOUT, cluster.api);
      BackupLease lease = acquire("second");
      hold = hold == Hold.HELD ? Hold.LOST : hold;
      Map<String, BackupModel.VolumeState> before = tenants.volumes(pauseSeconds);
      List<String> errors = record(context, () -> create(context, lease, before, false));
      model.observe(tenants.volumes(0).keySet());
      if (tenants.random().nextInt(3) == 0) {
        keptBySecond.add(lease);
      } else {
        lease.close();
      }
      return "the second control plane takes a backup, with the errors " + errors;
    } catch (BackupRunningException refused) {
      return "the second control plane is refused";
    } catch (IOException | InterruptedException impossible) {
      throw new AssertionError(impossible);
    } finally {
      timeCutOff = timeCutOff.plusNanos(cluster.clock.nanos() - start);
    }
  }

  /** Lets the second control plane's command exit, if it has outlasted that of the first. */
  void finishSecond() {
    keptBySecond.forEach(BackupLease::close);
    keptBySecond.clear();
  }

  private List<String> record(BackupContext context, CommandRuns.Action backup)
      throws InterruptedException {
    List<String> errors;
    try {
      errors = backup.run();
    } catch (IOException | ApiException failed) {
      errors = List.of("no backup: " + failed.getMessage());
    }
    context.status().recordResult(cluster.clock.now(), errors.stream().findFirst());
    return errors;
  }

  private List<String> create(
      BackupContext context,
      BackupLease lease,
      Map<String, BackupModel.VolumeState> before,
      boolean isScheduled)
      throws IOException, InterruptedException {
    BackupCreator.ControlPlane controlPlane =
        directory -> {
          context.host().delete(directory);
          String datastore = model.begin(new BackupModel.Start(before, cluster.api.snapshot()));
          context
              .host()
              .write(directory.resolve("store.db"), datastore.getBytes(StandardCharsets.UTF_8));
        };
    return new BackupCreator(context, context.settings().read(), scope, controlPlane)
        .run(lease, WORK, isScheduled)
        .errors();
  }
}
