package kontiki.chaos.mutant;

import java.io.IOException;
import java.lang.reflect.Field;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongConsumer;
import java.util.function.LongUnaryOperator;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import kontiki.kvstore.mvcc.Change;
import kontiki.kvstore.mvcc.Command;
import kontiki.kvstore.mvcc.EngineView;
import kontiki.kvstore.mvcc.LeaseTable;
import kontiki.kvstore.mvcc.MvccStore;
import kontiki.kvstore.mvcc.Outcome;
import kontiki.kvstore.mvcc.StoreState;
import kontiki.kvstore.mvcc.StoreView;
import kontiki.kvstore.server.lease.Lessor;
import kontiki.kvstore.server.raft.proposal.Proposer;
import kontiki.kvstore.server.raft.read.ReadIndex;
import kontiki.kvstore.server.raft.storage.MemberDbDirectories;
import org.jspecify.annotations.Nullable;

/**
 * The buggy methods that replace a call, or alter its result, at the places listed in {@link
 * Mutant}. They run in member processes, never in the test JVM.
 */
public final class InjectedBugs {
  private static final int ENTRIES_FORGOTTEN = 5;
  private static final int REVISIONS_BETWEEN = 20;

  private static final long FIRST_SKIPPED = 10;

  private static long reused;
  private static @Nullable Object firstState;

  private InjectedBugs() {}

  public static void acknowledgeBeforeSync(FileChannel log, boolean metadata) {}

  public static CompletableFuture<Outcome> readWithoutBarrier(ReadIndex reads) {
    return CompletableFuture.completedFuture(Outcome.Unanswered.UNANSWERED);
  }

  public static CompletableFuture<Void> readBeforeApplied(Object applied, long index) {
    return CompletableFuture.completedFuture(null);
  }

  /** The leader does not confirm its leadership with a quorum. */
  public static boolean readWithoutQuorum(Object voters, Set<Long> agreed) {
    return true;
  }

  /** Only a resumed watch misses an event; a watch from the beginning receives all of them. */
  public static boolean skipWatchEvent(StoreView view, long from, Predicate<Change> visitor) {
    return view.changesFrom(from < FIRST_SKIPPED ? from : from + 1, visitor);
  }

  public static StoreState applyTwice(StoreState state) {
    return new StoreState(
        Math.max(-1, state.appliedIndex() - ENTRIES_FORGOTTEN),
        state.appliedTerm(),
        state.revision(),
        state.compactRevision(),
        state.timeMillis(),
        state.keys());
  }

  /** The store fails to advance the revision once, so the next transaction reuses it. */
  public static synchronized long reuseRevision(long revision) {
    if (revision % REVISIONS_BETWEEN != 0 || revision == reused) {
      return revision;
    }
    reused = revision;
    return revision - 1;
  }

  public static void forgetLeases(
      Lessor lessor, long term, List<LeaseTable.Lease> leases, Map<Long, Long> checkpoints) {
    lessor.promote(term, List.of(), checkpoints);
  }

  public static CompletableFuture<Outcome> keepLeases(
      Proposer proposer, Command expire, long term) {
    return new CompletableFuture<>();
  }

  public static boolean proposeAgain(Object message) {
    return false;
  }

  /** Returns the storage engine's view, without the entry's own earlier writes. */
  public static EngineView compareTooEarly(EngineView view) throws ReflectiveOperationException {
    EngineView below = below(view);
    while (below.getClass() == view.getClass()) {
      below = below(below);
    }
    return below;
  }

  /** Installs a snapshot into the existing state directory while a reader is still using it. */
  public static void replaceInPlace(Path snapshot, Path member) throws IOException {
    Path only = MemberDbDirectories.newest(member);
    try (Stream<Path> files = Files.list(only)) {
      for (Path file : files.toList()) {
        Files.delete(file);
      }
    }
    Files.move(snapshot, only, StandardCopyOption.REPLACE_EXISTING);
  }

  /** The member keeps running without serving requests. */
  public static void hideFault(Object listener, Throwable failure) {}

  /**
   * The log is truncated during a snapshot transfer, so the follower cannot get the entries after
   * it.
   */
  public static boolean forgetFetches(
      Object latecomers, long near, LongUnaryOperator committed, LongConsumer over) {
    return false;
  }

  /** The compaction thread keeps using the first state that it saw. */
  public static synchronized Object freeTheOldState(Supplier<MvccStore> store) {
    if (firstState == null) {
      firstState = store.get();
    }
    return firstState;
  }

  private static EngineView below(EngineView overlay) throws ReflectiveOperationException {
    Field base = overlay.getClass().getDeclaredField("base");
    base.setAccessible(true);
    return (EngineView) base.get(overlay);
  }
}
