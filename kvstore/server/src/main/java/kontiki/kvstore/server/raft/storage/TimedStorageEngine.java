package kontiki.kvstore.server.raft.storage;

import java.nio.file.Path;
import kontiki.base.metrics.Histogram;
import kontiki.kvstore.mvcc.Engine;
import kontiki.kvstore.mvcc.EngineView;
import kontiki.kvstore.mvcc.Table;
import kontiki.kvstore.mvcc.TableStats;
import kontiki.kvstore.mvcc.WriteSet;

/** A storage engine wrapper that records the duration of each write. */
record TimedStorageEngine(Engine engine, Histogram writes) implements Engine {
  @Override
  public void write(WriteSet changes) {
    long startNanos = System.nanoTime();
    engine.write(changes);
    writes.record(System.nanoTime() - startNanos);
  }

  @Override
  public EngineView view() {
    return engine.view();
  }

  @Override
  public void flush() {
    engine.flush();
  }

  @Override
  public void checkpoint(Path directory) {
    engine.checkpoint(directory);
  }

  @Override
  public void reclaim() {
    engine.reclaim();
  }

  @Override
  public void reclaim(Table table) {
    engine.reclaim(table);
  }

  @Override
  public TableStats stats(Table table) {
    return engine.stats(table);
  }

  @Override
  public void rewriteInSmallSteps(boolean isEnabled) {
    engine.rewriteInSmallSteps(isEnabled);
  }

  @Override
  public long sizeBytes() {
    return engine.sizeBytes();
  }

  @Override
  public long sizeInUseBytes() {
    return engine.sizeInUseBytes();
  }

  @Override
  public void close() {
    engine.close();
  }
}
