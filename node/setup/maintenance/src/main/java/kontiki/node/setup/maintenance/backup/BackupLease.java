package kontiki.node.setup.maintenance.backup;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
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
 * its host's own lock, so a Lease with its host's name was left by a killed process. Thread-safe.
 *
 * <p>Only {@link #acquire} writes this host's name over another. So for as long as the Lease has
 * that name, no other host has held it. Once it has another name or none, it is lost for good, even
 * if it is free again: the other host may have deleted what this one had saved.
 */
public final class BackupLease implements AutoCloseable {
  public static final Duration RENEWAL_PERIOD = Duration.ofSeconds(15);

  private static final String NAME = "kontiki-backup";
  private static final String LEASES = "/apis/coordination.k8s.io/v1/namespaces/kube-system/leases";
  private static final Duration DURATION = RENEWAL_PERIOD.multipliedBy(4);

  /** A write conflicts if the other thread of this process renews the Lease at the same time. */
  private static final int ATTEMPTS = 5;

  private final ClusterApi api;
  private final String host;
  private final InstantSource clock;
  private final Consumer<String> progress;
  private final ScheduledExecutorService renewals =
      Executors.newSingleThreadScheduledExecutor(Thread.ofVirtual().factory());

  private BackupLease(ClusterApi api, String host, InstantSource clock, Consumer<String> progress) {
    this.api = api;
    this.host = host;
    this.clock = clock;
    this.progress = progress;
  }

  /** Takes the Lease, and renews it until it is closed. Throws if another host holds it. */
  public static BackupLease acquire(ClusterApi api, String host, Consumer<String> progress)
      throws BackupRunningException {
    BackupLease lease = acquireWithoutRenewals(api, host, InstantSource.system(), progress);
    long period = RENEWAL_PERIOD.toSeconds();
    var _ = lease.renewals.scheduleAtFixedRate(lease::renew, period, period, TimeUnit.SECONDS);
    return lease;
  }

  /** Like {@link #acquire}, but the caller calls {@link #renew} every {@link #RENEWAL_PERIOD}. */
  public static BackupLease acquireWithoutRenewals(
      ClusterApi api, String host, InstantSource clock, Consumer<String> progress)
      throws BackupRunningException {
    api.apply(LEASES, SystemObjects.object("coordination.k8s.io/v1", "Lease", NAME));
    JsonObject found = api.get(LEASES + "/" + NAME);
    String holder = holderOf(found);
    Instant renewed = HumanDuration.parse(found.stringAt("spec", "renewTime"));
    // A time far in the future was written before the clock was set back.
    if (!holder.isEmpty()
        && !holder.equals(host)
        && renewed != null
        && Duration.between(renewed, clock.instant()).abs().compareTo(DURATION) < 0) {
      throw new BackupRunningException(holder);
    }
    BackupLease lease = new BackupLease(api, host, clock, progress);
    if (!lease.write(found, host)) {
      throw new BackupRunningException("another control plane");
    }
    return lease;
  }

  /** Renews the Lease. Throws unless this host has held it without a break. */
  public void confirm() throws IOException {
    if (!writeIfHeld(host)) {
      throw new IOException(
          "the Lease kube-system/%s was lost, so another control plane may have changed the backups meanwhile: check that %s reaches the API server and that the clocks agree, and try again"
              .formatted(NAME, host));
    }
  }

  /** Renews the Lease, unless it is lost. */
  public void renew() {
    tryWrite(host);
  }

  /** A Lease that is not renewed or released expires, so an error is only a warning. */
  private void tryWrite(String newHolder) {
    try {
      var _ = writeIfHeld(newHolder);
    } catch (ApiException | IOException failed) {
      progress.accept("warning: cannot update the backup's Lease: " + failed.getMessage());
    }
  }

  /** Returns false if the Lease is lost. */
  private boolean writeIfHeld(String newHolder) throws IOException {
    for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
      JsonObject found = api.find(LEASES, NAME).orElseGet(JsonObject::new);
      if (!holderOf(found).equals(host)) {
        return false;
      }
      if (write(found, newHolder)) {
        return true;
      }
    }
    throw new IOException("another client keeps changing the Lease kube-system/" + NAME);
  }

  private static String holderOf(JsonObject lease) {
    return lease.stringOrEmpty("spec", "holderIdentity");
  }

  /** Returns false if the Lease has changed since it was read. */
  private boolean write(JsonObject found, String newHolder) {
    JsonObject spec =
        JsonObject.of("holderIdentity", newHolder, "renewTime", Timestamps.micros(clock.instant()));
    return SystemObjects.mergeIfUnchanged(api, LEASES, found, JsonObject.of("spec", spec));
  }

  @Override
  public void close() {
    renewals.close();
    tryWrite("");
  }
}
