package kontiki.kvstore.mvcc;

import org.jspecify.annotations.Nullable;

/**
 * The writes of one entry, and a view that includes them. To bound memory, the versions of a large
 * entry are spilled to the engine early. Readers do not see them, because they use the view from
 * before the entry. Everything else, including the {@link StoreState}, is written last. So after a
 * crash, the versions beyond the stored revision are exactly those to undo. Not thread-safe.
 */
final class PendingWrites implements AutoCloseable {
  private final Engine engine;
  private final long spillBytes;
  private final WriteSet writes = new WriteSet();
  private final OverlayView view;
  private @Nullable EngineView afterSpill;

  /**
   * @param base the engine's current content; stays open until the caller closes it
   */
  PendingWrites(Engine engine, EngineView base, long spillBytes) {
    this.engine = engine;
    this.spillBytes = spillBytes;
    this.view = new OverlayView(base, writes);
  }

  WriteSet writes() {
    return writes;
  }

  OverlayView view() {
    return view;
  }

  /** Returns how much to read ahead in a loop that writes, and so cannot keep a cursor open. */
  long batchBytes() {
    return spillBytes / 4 + 1;
  }

  /** Must be called only between whole versions, and while no cursor of the view is open. */
  void spillIfLarge() {
    if (writes.heapBytes() < spillBytes) {
      return;
    }
    engine.write(writes.takeVersions());
    EngineView fresh = engine.view();
    close();
    afterSpill = fresh;
    view.rebase(fresh);
  }

  @Override
  public void close() {
    if (afterSpill != null) {
      afterSpill.close();
      afterSpill = null;
    }
  }
}
