package kontiki.orchestrator.component;

import io.fabric8.kubernetes.api.model.coordination.v1.Lease;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.InformerSet;
import kontiki.orchestrator.client.LeaderElector;
import kontiki.orchestrator.client.LeaderTerm;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs control loops under leader election: it syncs the informer caches, acquires the lease, and
 * then starts the loops. If the lease is lost, it discards the loops and their informers and begins
 * again with new ones, so that other components in the process keep running. On shutdown it
 * releases the lease, so that another process can take over immediately.
 *
 * @param <L> the component's loops
 */
public final class ElectedProcess<L extends ElectedProcess.Loops> {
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
  private final Function<LeaderTerm, L> factory;
  private final RandomGenerator random = RandomGenerator.getDefault();
  private final AtomicBoolean stopped = new AtomicBoolean();
  private volatile Candidate candidate;
  private volatile @Nullable LeaderElector elector;
  private volatile boolean holdsLease;

  /**
   * @param factory creates the loops of one term. They must use only clients that the term
   *     restricts.
   */
  public ElectedProcess(ApiClient client, Settings settings, Function<LeaderTerm, L> factory) {
    this.client = client;
    this.settings = settings;
    this.factory = factory;
    this.candidate = new Candidate();
  }

  /** Returns the loops of the current term, which may not have started. */
  public L loops() {
    return candidate.loops;
  }

  /** Returns the health checks of this process. A standby that waits for the lease is healthy. */
  public Health health() {
    return new Health()
        .live("leaderElection", () -> Optional.ofNullable(elector).flatMap(LeaderElector::problem))
        .live("loops", () -> candidate.stuck())
        .ready(
            "informer-sync",
            () -> {
              List<String> waiting = loops().views().delayingStart();
              return waiting.isEmpty()
                  ? Optional.empty()
                  : Optional.of("waiting for " + String.join(",", waiting));
            });
  }

  /** Returns whether this process holds the lease. Never blocks. */
  public boolean holdsLease() {
    return holdsLease;
  }

  /** Runs until the process is shut down. */
  public void run() throws InterruptedException {
    Thread hook = Thread.ofPlatform().name("shutdown").unstarted(this::stop);
    Runtime.getRuntime().addShutdownHook(hook);
    syncInformers();
    if (!settings.elect()) {
      candidate.started();
      Thread.currentThread().join();
    }
    String identity = settings.identity().orElseGet(() -> uniqueIdentity(random));
    while (runUntilLeaseIsLost(identity)) {
      LOG.info("lease={} event=restarting-as-standby", settings.lease());
      candidate = new Candidate();
      syncInformers();
    }
  }

  private void syncInformers() throws InterruptedException {
    client.awaitServer();
    long startNanos = System.nanoTime();
    InformerSet informers = loops().views();
    informers.start();
    while (!informers.awaitReadableKinds(SYNC_LOG_INTERVAL)) {
      String kinds = String.join(",", informers.delayingStart());
      LOG.warn("event=waiting server={} kinds={}", client.server(), kinds);
    }
    LOG.info("event=synced millis={}", (System.nanoTime() - startNanos) / 1_000_000);
  }

  /** Returns false if the election stopped for another reason. */
  private boolean runUntilLeaseIsLost(String identity) {
    LeaderElector current =
        new LeaderElector(
            client.resource(Lease.class).inNamespace(settings.namespace()),
            settings.lease(),
            identity,
            settings.timing(),
            candidate,
            InstantSource.system(),
            random);
    elector = current;
    if (!stopped.get()) {
      current.run();
    }
    elector = null; // It refers to the old informers, whose memory the new ones need.
    return candidate.term.isOver() && !stopped.get();
  }

  private boolean mayWrite() {
    LeaderElector current = elector;
    return !settings.elect() || (current != null && current.isOnlyLeader());
  }

  /** One term and its loops. */
  private final class Candidate implements LeaderElector.Listener {
    final LeaderTerm term = new LeaderTerm(ElectedProcess.this::mayWrite);
    final L loops = factory.apply(term);

    Candidate() {
      term.onEnd(loops.views()::close);
      term.onEnd(loops::stop);
    }

    Optional<String> stuck() {
      return loops.stuck().filter(_ -> !term.isOver());
    }

    @Override
    public void started() {
      holdsLease = settings.elect();
      if (!stopped.get()) {
        loops.start();
      }
    }

    @Override
    public void stopped() {
      holdsLease = false;
      term.end();
      LeaderElector current = elector;
      if (current != null) {
        current.close();
      }
    }
  }

  private void stop() {
    if (!stopped.compareAndSet(false, true)) {
      return;
    }
    LeaderElector current = elector;
    candidate.term.end();
    if (current != null) {
      current.close();
      current.release();
    }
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
