package kontiki.kvstore.server;

import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import kontiki.kvstore.mvcc.Applied;
import kontiki.kvstore.mvcc.Entry;
import kontiki.kvstore.mvcc.MvccStore;
import kontiki.kvstore.mvcc.StoreView;
import kontiki.kvstore.server.auth.SimpleTokenProvider;
import kontiki.kvstore.server.auth.TokenProvider;
import kontiki.kvstore.server.front.CompactionWorker;
import kontiki.kvstore.server.front.LeaseService;
import kontiki.kvstore.server.lease.Lessor;
import kontiki.kvstore.server.memory.LeaseMemory;
import kontiki.kvstore.server.metrics.StoreMetrics;
import kontiki.kvstore.server.raft.ApplyListener;
import kontiki.kvstore.server.raft.RaftNode;
import kontiki.kvstore.server.raft.storage.StorageRewriter;
import kontiki.kvstore.server.watch.WatchHub;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Dispatches apply events to the member's components. Must be connected before raft starts. */
final class ApplyEventDispatcher implements ApplyListener {
  private static final Logger LOG = LoggerFactory.getLogger(ApplyEventDispatcher.class);

  private record Components(
      RaftNode node,
      WatchHub hub,
      Lessor lessor,
      CompactionWorker compaction,
      StorageRewriter rewriter,
      LeaseService leases,
      TokenProvider tokens) {}

  private final StoreMetrics meters;
  private final LeaseMemory leaseMemory;
  private final Consumer<Throwable> onFault;
  private final AtomicBoolean faulted = new AtomicBoolean();
  private volatile @Nullable Components components;
  private volatile UnaryOperator<Throwable> faultExplainer = UnaryOperator.identity();
  private volatile Runnable onApplied = () -> {};
  private long compactRevision;

  ApplyEventDispatcher(StoreMetrics meters, LeaseMemory leaseMemory, Consumer<Throwable> onFault) {
    this.leaseMemory = leaseMemory;
    this.meters = meters;
    this.onFault = onFault;
  }

  /** Sets what diagnoses a fault before it is reported. Called once, when peers can be queried. */
  void setFaultExplainer(UnaryOperator<Throwable> explainer) {
    faultExplainer = explainer;
  }

  void connect(
      RaftNode node,
      WatchHub hub,
      Lessor lessor,
      CompactionWorker compaction,
      StorageRewriter rewriter,
      LeaseService leases,
      TokenProvider tokens) {
    components = new Components(node, hub, lessor, compaction, rewriter, leases, tokens);
  }

  /** Sets a task to run after each entry. It must not block. */
  void onApplied(Runnable task) {
    onApplied = task;
  }

  LeaseService leaseService() {
    return requireConnected().leases;
  }

  @Override
  public void applied(Entry entry, Applied applied, long nanos) {
    Components targets = requireConnected();
    meters.recordApply(entry.commands(), applied, nanos);
    targets.hub.applied(applied);
    targets.lessor.applied(applied.leases());
    leaseMemory.applied(applied.leases());
    targets.rewriter.changed();
    onApplied.run();
    if (targets.tokens instanceof SimpleTokenProvider simple && !applied.tokens().isEmpty()) {
      simple.applied(applied.tokens());
    }
    notifyIfCompacted(targets, applied.state().compactRevision());
  }

  @Override
  public void onStoreReplaced(MvccStore store) {
    Components targets = requireConnected();
    store.readPreviousValuesIf(targets.hub::needsPreviousValues);
    targets.hub.replaced(store.state().revision());
    try (StoreView view = store.view()) {
      leaseMemory.reset(view.leases().size());
    }
    if (targets.tokens instanceof SimpleTokenProvider simple) {
      simple.replaced();
    }
    compactRevision = store.state().compactRevision();
    targets.compaction.replaced(compactRevision);
    targets.rewriter.changed();
  }

  @Override
  public void onLeaderReady() {
    Components targets = requireConnected();
    long term = targets.node.role().term();
    LOG.info("became leader term={}", term);
    try (StoreView view = targets.node.store().view()) {
      targets.lessor.promote(term, view.leases(), view.leaseCheckpoints());
    }
  }

  @Override
  public void onNotLeader() {
    requireConnected().lessor.demote();
  }

  @Override
  public void fault(Throwable failure) {
    if (faulted.compareAndSet(false, true)) {
      // The diagnosis may query another member, and raft threads must not block.
      Thread.ofVirtual()
          .start(() -> {
            Throwable cause = faultExplainer.apply(failure);
            LOG.error("fatal error, this member cannot continue", cause);
            onFault.accept(cause);
          });
    }
  }

  private void notifyIfCompacted(Components targets, long revision) {
    if (revision > compactRevision) {
      compactRevision = revision;
      targets.compaction.compacted(revision);
      var _ = targets.compaction.whenFinished(revision).thenRun(targets.rewriter::changed);
    }
  }

  private Components requireConnected() {
    return Objects.requireNonNull(components, "not connected");
  }
}
