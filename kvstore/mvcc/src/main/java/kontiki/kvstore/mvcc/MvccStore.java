package kontiki.kvstore.mvcc;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import kontiki.kvstore.api.pb.AlarmMember;
import org.jspecify.annotations.Nullable;

/**
 * The replicated state machine, on top of a storage engine. One thread applies entries in log
 * order. After each entry a new {@link StoreView} is published, which any thread may read. Given
 * the same entries, all members reach the same state and outcomes.
 */
public final class MvccStore implements AutoCloseable {
  private static final long MIN_OLD_RECORDS = 2_000;
  private static final long REWRITTEN_BYTES_PER_OLD_RECORD = 8 << 10;

  private final Engine engine;
  private final StoreContext context;
  // Held while an entry is applied, when the engine may have only a part of it.
  private final ReentrantLock applying = new ReentrantLock();
  private boolean isFormat6;
  private volatile BooleanSupplier needsPreviousValues = () -> true;
  private volatile @Nullable StoreView current;

  /**
   * Creates a store that takes ownership of the engine. If a crash or a checkpoint left a part of
   * an entry there, that part is undone.
   */
  public MvccStore(Engine engine, HeaderIds ids) {
    this(engine, ids, MemoryLimits.DEFAULT);
  }

  MvccStore(Engine engine, HeaderIds ids, MemoryLimits limits) {
    this.engine = engine;
    this.context = new StoreContext(ids, limits, new KeyCountCache(limits.changeBytes() / 16));
    undoPartialEntry();
    EngineView view = engine.view();
    this.isFormat6 = StoreState.isFormat6(view);
    this.current =
        new StoreView(
            view,
            StoreState.read(view).withKeyCount(view),
            AuthTable.read(view),
            ClusterTable.alarms(view),
            context);
  }

  private void undoPartialEntry() {
    try (EngineView view = engine.view();
        PendingWrites pending = new PendingWrites(engine, view, context.limits().spillBytes())) {
      VersionTables.undoAfter(StoreState.read(view).revision(), pending);
      if (!pending.writes().isEmpty()) {
        engine.write(pending.writes());
      }
    }
  }

  /**
   * Saves reading the previous values for {@link Applied#changes} while the condition is false. By
   * default they are always read.
   */
  public void readPreviousValuesIf(BooleanSupplier needed) {
    needsPreviousValues = needed;
  }

  /**
   * Applies one entry atomically, with bounded memory. Its writes are in the engine and readable
   * when this returns.
   *
   * <p>An entry that was committed in a different term than it was proposed for changes nothing and
   * has no outcomes.
   *
   * @param index must be greater than that of every entry applied before
   * @param buildResponses whether the outcomes must include responses; does not affect the state
   */
  public Applied apply(long index, long term, Entry entry, boolean buildResponses) {
    if (entry.origin().term() != term) {
      return skip(index, term);
    }
    return betweenEntries(() -> {
      try (StoreView before = viewBefore(index);
          PendingWrites pending =
              new PendingWrites(engine, before.engine(), context.limits().spillBytes())) {
        EntryApplier application = new EntryApplier(before, pending, index, term, buildResponses);
        Applied applied = application.run(entry, needsPreviousValues.getAsBoolean());
        context.keyCounts().applied(before.state().revision(), applied);
        write(pending.writes(), applied.state(), application.auth(), application.alarms());
        return applied;
      }
    });
  }

  /** Advances the applied index past a log entry that has nothing for the state machine. */
  public Applied skip(long index, long term) {
    return apply(index, term, new Entry(new Entry.Origin(0, 0, term), 0, List.of()), false);
  }

  /** Runs a task that writes to the engine, while no other entry is applied. */
  <T> T betweenEntries(Supplier<T> task) {
    applying.lock();
    try {
      if (isFormat6) {
        FormatMigration.begin(engine, state());
        isFormat6 = false;
      }
      return task.get();
    } finally {
      applying.unlock();
    }
  }

  /** Returns a view of the latest state. The caller must close it. */
  public StoreView view() {
    while (true) {
      StoreView view = currentView();
      if (view.retain()) {
        return view;
      }
    }
  }

  public StoreState state() {
    return currentView().state();
  }

  /** Returns the current users and roles. */
  public AuthState auth() {
    return currentView().auth();
  }

  public Engine engine() {
    return engine;
  }

  public HeaderIds ids() {
    return context.ids();
  }

  /** Writes a copy of everything applied so far into {@code directory}, which must not exist. */
  public void checkpoint(Path directory) {
    engine.checkpoint(directory);
  }

  /**
   * Reclaims the disk space of overwritten and deleted data, concurrently with applying entries.
   * May take a long time.
   */
  public void reclaim() {
    releaseOldData();
    engine.reclaim();
  }

  /**
   * Rewrites each table that consists mostly of old records, which slow down its scans. The work is
   * in proportion to the writes that left those records. May take a long time.
   *
   * @param freeBytes the free disk space; a table that needs more is left alone
   */
  public void reclaimWastefulTables(long freeBytes) {
    for (Table table : Table.values()) {
      TableStats stats = engine.stats(table);
      long old = table == Table.LATEST ? stats.records() - state().keys() : 2 * stats.deletions();
      boolean wasteful =
          old >= Math.max(MIN_OLD_RECORDS, stats.records() / 2)
              && old >= stats.bytes() / REWRITTEN_BYTES_PER_OLD_RECORD;
      if (wasteful && 2 * stats.bytes() < freeBytes) {
        releaseOldData();
        engine.reclaim(table);
      }
    }
  }

  /** Replaces the current view: it dates from the last entry and pins data removed since then. */
  void releaseOldData() {
    // An entry that is being applied ends with a new view anyway.
    if (applying.tryLock()) {
      try {
        synchronized (this) {
          StoreView before = currentView();
          publish(before.state(), before.auth(), before.alarms());
        }
      } finally {
        applying.unlock();
      }
    }
  }

  @Override
  public void close() {
    StoreView last;
    synchronized (this) {
      last = current;
      current = null;
    }
    if (last != null) {
      last.close();
      engine.close();
    }
  }

  /** Returns the view that the entry applies to. The caller must close it. */
  private StoreView viewBefore(long index) {
    StoreView before = view();
    long applied = before.state().appliedIndex();
    if (index <= applied) {
      before.close();
      throw new IllegalStateException(
          "entry " + index + " was already applied; the applied index is " + applied);
    }
    return before;
  }

  private synchronized void write(
      WriteSet writes, StoreState state, AuthState auth, List<AlarmMember> alarms) {
    engine.write(writes);
    publish(state, auth, alarms);
  }

  /** Must be called under the same lock as the engine write. */
  private void publish(StoreState state, AuthState auth, List<AlarmMember> alarms) {
    StoreView before = currentView();
    current = new StoreView(engine.view(), state, auth, alarms, context);
    before.close();
  }

  private StoreView currentView() {
    StoreView view = current;
    if (view == null) {
      throw new StoreClosedException();
    }
    return view;
  }
}
