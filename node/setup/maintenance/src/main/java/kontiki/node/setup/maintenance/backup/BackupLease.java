package kontiki.node.setup.maintenance.backup;

import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import kontiki.orchestrator.api.table.HumanDuration;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.value.Timestamps;
import kontiki.orchestrator.client.ApiException;

/**
 * A Lease that keeps two control planes from writing to the destination at once. The caller holds
 * its host's own lock, so a Lease with its host's name was left by a killed process.
 */
public final class BackupLease implements AutoCloseable {
  private static final String NAME = "kontiki-backup";
  private static final String LEASES = "/apis/coordination.k8s.io/v1/namespaces/kube-system/leases";
  private static final Duration DURATION = Duration.ofSeconds(60);

  private final ClusterApi api;
  private final String host;
  private final Consumer<String> progress;
  private final ScheduledExecutorService renewals =
      Executors.newSingleThreadScheduledExecutor(Thread.ofVirtual().factory());

  private BackupLease(ClusterApi api, String host, Consumer<String> progress) {
    this.progress = progress;
    this.api = api;
    this.host = host;
  }

  /** Throws if another host holds it. */
  public static BackupLease acquire(ClusterApi api, String host, Consumer<String> progress)
      throws BackupRunningException {
    api.apply(LEASES, SystemObjects.object("coordination.k8s.io/v1", "Lease", NAME));
    BackupLease lease = new BackupLease(api, host, progress);
    lease.write(host);
    long period = DURATION.toSeconds() / 4;
    var _ =
        lease.renewals.scheduleAtFixedRate(
            () -> lease.tryWrite(host), period, period, TimeUnit.SECONDS);
    return lease;
  }

  /** Throws if another host has taken over, which may have deleted this backup's data. */
  public void confirm() throws BackupRunningException {
    String holder = read().stringOrEmpty("spec", "holderIdentity");
    if (!holder.equals(host)) {
      throw new BackupRunningException("another control plane");
    }
  }

  private JsonObject read() {
    return api.get(LEASES + "/" + NAME);
  }

  private void write(String newHolder) throws BackupRunningException {
    JsonObject lease = read();
    String holder = lease.stringOrEmpty("spec", "holderIdentity");
    Instant renewed = HumanDuration.parse(lease.stringAt("spec", "renewTime"));
    Instant now = Instant.now();
    if (!holder.isEmpty()
        && !holder.equals(host)
        && renewed != null
        && renewed.plus(DURATION).isAfter(now)) {
      throw new BackupRunningException(holder);
    }
    JsonObject spec =
        JsonObject.of("holderIdentity", newHolder, "renewTime", Timestamps.micros(now));
    if (!SystemObjects.mergeIfUnchanged(api, LEASES, lease, JsonObject.of("spec", spec))) {
      throw new BackupRunningException("another control plane");
    }
  }

  /** A Lease that is not renewed or released expires, so an error is only a warning. */
  private void tryWrite(String newHolder) {
    try {
      write(newHolder);
    } catch (ApiException | BackupRunningException failed) {
      progress.accept("warning: cannot update the backup's Lease: " + failed.getMessage());
    }
  }

  @Override
  public void close() {
    renewals.close();
    tryWrite("");
  }
}
