package kontiki.node.setup.maintenance.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.fabric8.kubernetes.api.model.coordination.v1.Lease;
import io.fabric8.kubernetes.api.model.coordination.v1.LeaseSpec;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import kontiki.orchestrator.api.backup.BackupCoverage;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.Json;
import kontiki.orchestrator.client.LeaseLock;

/**
 * A Lease that keeps two control planes from writing to the destination at once. The caller holds
 * its host's own lock, so a Lease with its host's name was left by a killed process. Thread-safe.
 *
 * <p>Only {@link #acquire} writes this host's name over another. So for as long as the Lease has
 * that name, no other host has held it. Once it has another name or none, it is lost for good, even
 * if it is free again: the other host may have deleted what this one had saved.
 */
public final class BackupLease implements AutoCloseable {
  public static final Duration RENEWAL_PERIOD = BackupCoverage.LEASE_DURATION.dividedBy(4);

  private static final String NAME = BackupCoverage.LEASE;
  private static final String LEASES = "/apis/coordination.k8s.io/v1/namespaces/kube-system/leases";
  private static final Duration DURATION = BackupCoverage.LEASE_DURATION;

  /** A write conflicts if the other thread of this process renews the Lease at the same time. */
  private static final int ATTEMPTS = 5;

  private final LeaseLock lock;
  private final String host;
  private final Consumer<String> progress;
  private final ScheduledExecutorService renewals =
      Executors.newSingleThreadScheduledExecutor(Thread.ofVirtual().factory());

  private BackupLease(ClusterApi api, String host, InstantSource clock, Consumer<String> progress) {
    this.lock = new LeaseLock(new Leases(api), NAME, DURATION, clock);
    this.host = host;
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
    BackupLease lease = new BackupLease(api, host, clock, progress);
    LeaseLock.State found = lease.lock.read();
    // A command cannot wait to see whether the Lease is renewed, so it compares the clocks. A time
    // far in the future was written before the clock was set back.
    boolean isRecent =
        found
            .spec()
            .map(LeaseSpec::getRenewTime)
            .filter(renewed ->
                Duration.between(renewed.toInstant(), clock.instant()).abs().compareTo(DURATION)
                    < 0)
            .isPresent();
    if (!found.holder().isEmpty() && !found.holder().equals(host) && isRecent) {
      throw new BackupRunningException(found.holder());
    }
    if (!lease.hold(found)) {
      throw new BackupRunningException("another control plane");
    }
    return lease;
  }

  /** Renews the Lease. Throws unless this host has held it without a break. */
  public void confirm() throws IOException {
    if (!renewIfHeld()) {
      throw new IOException(
          "the Lease kube-system/%s was lost, so another control plane may have changed the backups meanwhile: check that %s reaches the API server and that the clocks agree, and try again"
              .formatted(NAME, host));
    }
  }

  /** Renews the Lease, unless it is lost. */
  public void renew() {
    try {
      var _ = renewIfHeld();
    } catch (ApiException | IOException failed) {
      warn(failed);
    }
  }

  /** A Lease that is not renewed or released expires, so an error is only a warning. */
  private void warn(Exception failed) {
    progress.accept("warning: cannot update the backup's Lease: " + failed.getMessage());
  }

  /** Returns false if the Lease is lost. */
  private boolean renewIfHeld() throws IOException {
    for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
      LeaseLock.State found = lock.read();
      if (!found.holder().equals(host)) {
        return false;
      }
      if (hold(found)) {
        return true;
      }
    }
    throw new IOException("another client keeps changing the Lease kube-system/" + NAME);
  }

  /** Returns false if the Lease has changed since it was read. */
  private boolean hold(LeaseLock.State found) {
    try {
      lock.hold(found, host);
      return true;
    } catch (ApiException e) {
      if (e.isConflict() || e.isAlreadyExists() || e.isNotFound()) {
        return false;
      }
      throw e;
    }
  }

  @Override
  public void close() {
    renewals.close();
    try {
      lock.release(host);
    } catch (ApiException failed) {
      warn(failed);
    }
  }

  private record Leases(ClusterApi api) implements LeaseLock.Storage {
    @Override
    public Optional<Lease> find(String name) {
      return api.find(LEASES, name)
          .map(found -> Json.read(found.toString().getBytes(UTF_8), Lease.class));
    }

    @Override
    public Lease save(Lease lease) {
      JsonObject object = kontiki.orchestrator.api.tree.Json.parseObject(Json.write(lease));
      if (lease.getMetadata().getResourceVersion() == null) {
        api.create(LEASES, object);
      } else {
        api.merge(LEASES + "/" + NAME, object);
      }
      return lease; // Its resource version is out of date, but each write here reads first.
    }
  }
}
