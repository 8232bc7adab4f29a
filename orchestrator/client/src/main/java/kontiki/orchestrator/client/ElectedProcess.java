package kontiki.orchestrator.client;

import io.fabric8.kubernetes.api.model.coordination.v1.Lease;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs control loops under leader election: it syncs the informer caches, acquires the lease, and
 * then starts the loops. If the lease is lost, the process exits with an error, because its loops
 * must no longer act. On shutdown it releases the lease, so that another process can take over
 * immediately.
 */
public final class ElectedProcess {
  private static final Duration SYNC_LOG_INTERVAL = Duration.ofSeconds(10);
  private static final Logger LOG = LoggerFactory.getLogger(ElectedProcess.class);

  /**
   * The leader election settings.
   *
   * @param elect false to run without a lease, if this is the only instance
   * @param lease the name of the Lease in {@code namespace}
   * @param identity the holder identity, or empty to generate a unique one
   */
  public record Settings(
      boolean elect,
      String namespace,
      String lease,
      Optional<String> identity,
      LeaderElector.Timing timing) {}

  /** The leader's control loops. Their informers are started and synced before {@link #start}. */
  public interface Loops {
    InformerSet views();

    void start();

    void stop();

    /** Returns why one of the loops is stuck, or empty if all are healthy. Never blocks. */
    Optional<String> stuck();
  }

  private final ApiClient client;
  private final Settings settings;
  private final Loops loops;
  private final AtomicBoolean stopped = new AtomicBoolean();
  private volatile boolean leaseLost;
  private volatile boolean holdsLease;
  private volatile @Nullable LeaderElector elector;

  public ElectedProcess(ApiClient client, Settings settings, Loops loops) {
    this.client = client;
    this.settings = settings;
    this.loops = loops;
  }

  /** Returns the health checks of this process. A standby that waits for the lease is healthy. */
  public Health health() {
    return new Health()
        .live("leaderElection", () -> Optional.ofNullable(elector).flatMap(LeaderElector::problem))
        .live("loops", loops::stuck)
        .ready(
            "informer-sync",
            () -> {
              List<String> waiting = loops.views().delayingStart();
              return waiting.isEmpty()
                  ? Optional.empty()
                  : Optional.of("waiting for " + String.join(",", waiting));
            });
  }

  /** Returns whether this process holds the lease. Never blocks. */
  public boolean holdsLease() {
    return holdsLease;
  }

  /**
   * Runs until the process is shut down.
   *
   * @throws IllegalStateException if the lease was lost
   */
  public void run() throws InterruptedException {
    Thread hook = Thread.ofPlatform().name("shutdown").unstarted(this::stop);
    Runtime.getRuntime().addShutdownHook(hook);
    client.awaitServer();
    long startNanos = System.nanoTime();
    loops.views().start();
    while (!loops.views().awaitReadableKinds(SYNC_LOG_INTERVAL)) {
      String kinds = String.join(",", loops.views().delayingStart());
      LOG.warn("event=waiting server={} kinds={}", client.server(), kinds);
    }
    LOG.info("event=synced millis={}", (System.nanoTime() - startNanos) / 1_000_000);
    if (settings.elect()) {
      runElection();
    } else {
      loops.start();
      Thread.currentThread().join();
    }
    if (leaseLost) {
      throw new IllegalStateException(
          "the lease " + settings.namespace() + "/" + settings.lease() + " was lost; exiting");
    }
  }

  private void runElection() {
    RandomGenerator random = RandomGenerator.getDefault();
    LeaderElector currentElector =
        new LeaderElector(
            client.resource(Lease.class).inNamespace(settings.namespace()),
            settings.lease(),
            settings.identity().orElseGet(() -> uniqueIdentity(random)),
            settings.timing(),
            new Listener(),
            InstantSource.system(),
            random);
    elector = currentElector;
    if (!stopped.get()) {
      currentElector.run();
    }
  }

  private final class Listener implements LeaderElector.Listener {
    @Override
    public void started() {
      holdsLease = true;
      if (!stopped.get()) {
        loops.start();
      }
    }

    @Override
    public void stopped() {
      holdsLease = false;
      leaseLost = true;
      loops.stop();
      LeaderElector currentElector = elector;
      if (currentElector != null) {
        currentElector.close();
      }
    }
  }

  private void stop() {
    if (!stopped.compareAndSet(false, true)) {
      return;
    }
    loops.stop();
    LeaderElector currentElector = elector;
    if (currentElector != null) {
      currentElector.close();
      currentElector.release();
    }
    loops.views().close();
    client.close();
  }

  private static String uniqueIdentity(RandomGenerator random) {
    byte[] suffix = new byte[8];
    random.nextBytes(suffix);
    String host;
    try {
      host = InetAddress.getLocalHost().getHostName();
    } catch (UnknownHostException e) {
      host = "localhost";
    }
    return host + "_" + HexFormat.of().formatHex(suffix);
  }
}
