package kontiki.kvstore.mvcc;

import java.nio.file.Path;
import java.util.List;
import kontiki.kvstore.api.pb.AlarmMember;
import org.jspecify.annotations.Nullable;

/**
 * The replicated state machine, on top of a storage engine. One thread applies entries in log
 * order. After each entry a new {@link StoreView} is published, which any thread may read. Given
 * the same entries, all members reach the same state and outcomes.
 */
public final class MvccStore implements AutoCloseable {
  private final Engine engine;
  private final HeaderIds ids;
  private volatile @Nullable StoreView current;

  /** Creates a store that takes ownership of the engine. */
  public MvccStore(Engine engine, HeaderIds ids) {
    this.engine = engine;
    this.ids = ids;
    EngineView view = engine.view();
    this.current =
        new StoreView(
            view,
            StoreState.read(view).withKeyCount(view),
            AuthTable.read(view),
            ClusterTable.alarms(view),
            ids);
  }

  /**
   * Applies one entry atomically. Its writes are in the engine and readable when this returns.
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
    try (StoreView before = viewBefore(index)) {
      EntryApplier application = new EntryApplier(before, ids, index, term, buildResponses);
      Applied applied = application.run(entry);
      write(application.writes(), applied.state(), application.auth(), application.alarms());
      return applied;
    }
  }

  /** Advances the applied index past a log entry that has nothing for the state machine. */
  public Applied skip(long index, long term) {
    try (StoreView before = viewBefore(index)) {
      StoreState state = before.state().applied(index, term, 0);
      WriteSet writes = new WriteSet();
      writes.put(Table.META, StoreState.KEY, state.encode());
      write(writes, state, before.auth(), before.alarms());
      return new Applied(state, List.of(), List.of(), true, List.of(), List.of(), Operations.NONE);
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
    return ids;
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
    synchronized (this) {
      // Replace the current view: it dates from the last entry and pins data removed since then.
      StoreView before = currentView();
      publish(before.state(), before.auth(), before.alarms());
    }
    engine.reclaim();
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

  /**
   * Returns the view that the entry applies to. The caller must close it. {@link #reclaim} may
   * meanwhile publish another view of the same state.
   */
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
    current = new StoreView(engine.view(), state, auth, alarms, ids);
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
