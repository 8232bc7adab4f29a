package kontiki.kvstore.server;

import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import kontiki.kvstore.mvcc.Applied;
import kontiki.kvstore.mvcc.MvccStore;
import kontiki.kvstore.mvcc.StoreView;
import kontiki.kvstore.server.auth.SimpleTokens;
import kontiki.kvstore.server.auth.Tokens;
import kontiki.kvstore.server.front.Compaction;
import kontiki.kvstore.server.front.LeaseService;
import kontiki.kvstore.server.lease.Lessor;
import kontiki.kvstore.server.metrics.StoreMeters;
import kontiki.kvstore.server.raft.ApplyListener;
import kontiki.kvstore.server.raft.RaftNode;
import kontiki.kvstore.server.watch.WatchHub;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Dispatches raft apply events to the member's components. Must be connected before raft starts.
 */
final class AppliedFanOut implements ApplyListener {
  private static final Logger LOG = LoggerFactory.getLogger(AppliedFanOut.class);

  private record Parts(
      RaftNode node,
      WatchHub hub,
      Lessor lessor,
      Compaction compaction,
      LeaseService leases,
      Tokens tokens) {}

  private final StoreMeters meters;
  private final Consumer<Throwable> onFault;
  private final AtomicBoolean faulty = new AtomicBoolean();
  private volatile @Nullable Parts parts;
  private volatile UnaryOperator<Throwable> explain = UnaryOperator.identity();
  private long compactRevision;

  AppliedFanOut(StoreMeters meters, Consumer<Throwable> onFault) {
    this.meters = meters;
    this.onFault = onFault;
  }

  /**
   * Sets the function that diagnoses a fault before it is reported. Called once, when peers can be
   * queried.
   */
  void explain(UnaryOperator<Throwable> explanation) {
    explain = explanation;
  }

  void connect(
      RaftNode node,
      WatchHub hub,
      Lessor lessor,
      Compaction compaction,
      LeaseService leases,
      Tokens tokens) {
    parts = new Parts(node, hub, lessor, compaction, leases, tokens);
  }

  LeaseService leaseService() {
    return connected().leases;
  }

  @Override
  public void applied(Applied applied, long nanos) {
    Parts to = connected();
    meters.applied(applied, nanos);
    to.hub.applied(applied);
    to.lessor.applied(applied.leases());
    if (to.tokens instanceof SimpleTokens simple && !applied.tokens().isEmpty()) {
      simple.applied(applied.tokens());
    }
    compacted(to, applied.state().compactRevision());
  }

  @Override
  public void replaced(MvccStore store) {
    Parts to = connected();
    to.hub.replaced(store.state().revision());
    if (to.tokens instanceof SimpleTokens simple) {
      simple.replaced();
    }
    compactRevision = store.state().compactRevision();
    to.compaction.replaced(compactRevision);
  }

  @Override
  public void leading() {
    Parts to = connected();
    long term = to.node.role().term();
    LOG.info("became leader term={}", term);
    try (StoreView view = to.node.store().view()) {
      to.lessor.promote(term, view.leases());
    }
  }

  @Override
  public void notLeading() {
    connected().lessor.demote();
  }

  @Override
  public void fault(Throwable failure) {
    if (faulty.compareAndSet(false, true)) {
      // The diagnosis may query another member, and raft threads must not block.
      Thread.ofVirtual()
          .start(() -> {
            Throwable cause = explain.apply(failure);
            LOG.error("fatal error, this member cannot continue", cause);
            onFault.accept(cause);
          });
    }
  }

  private void compacted(Parts to, long revision) {
    if (revision > compactRevision) {
      compactRevision = revision;
      to.compaction.compacted(revision);
    }
  }

  private Parts connected() {
    return Objects.requireNonNull(parts, "not connected");
  }
}
