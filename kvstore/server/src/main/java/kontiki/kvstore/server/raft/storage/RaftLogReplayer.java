package kontiki.kvstore.server.raft.storage;

import com.google.protobuf.UnsafeByteOperations;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import kontiki.kvstore.mvcc.Entry;
import kontiki.kvstore.mvcc.MvccStore;
import kontiki.kvstore.mvcc.StoreState;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;

/**
 * Applies the log of a stopped member to its store, up to the last entry, whether or not the
 * entries were committed. The member must never rejoin its Raft group afterwards.
 */
public final class RaftLogReplayer {
  private RaftLogReplayer() {}

  /**
   * @param log the directory of the log segments, which {@link RaftLogVerifier} has accepted
   */
  public static void replay(Path log, MvccStore store) throws IOException {
    for (RaftLogSegment segment : RaftLogVerifier.files(log)) {
      if (!segment.isOpen() && segment.last() < store.state().appliedIndex()) {
        continue;
      }
      for (LogEntryProto entry : segment.entries()) {
        StoreState state = store.state();
        if (entry.getIndex() == state.appliedIndex() && entry.getTerm() != state.appliedTerm()) {
          // The state is a snapshot from a leader that had replaced this part of the log.
          return;
        }
        if (entry.getIndex() > state.appliedIndex()) {
          apply(entry, store);
        }
      }
    }
  }

  /** Returns whether the directory exists and holds at least one entry. */
  public static boolean hasEntries(Path log) throws IOException {
    if (!Files.exists(log)) {
      return false;
    }
    List<RaftLogSegment> segments = RaftLogVerifier.files(log);
    return !segments.isEmpty() && segments.getFirst().read().last() >= segments.getFirst().first();
  }

  private static void apply(LogEntryProto entry, MvccStore store) {
    if (entry.hasStateMachineLogEntry()) {
      var data = entry.getStateMachineLogEntry().getLogData().asReadOnlyByteBuffer();
      Entry commands = Entry.decode(UnsafeByteOperations.unsafeWrap(data));
      var _ = store.apply(entry.getIndex(), entry.getTerm(), commands, false);
    } else {
      var _ = store.skip(entry.getIndex(), entry.getTerm());
    }
  }
}
