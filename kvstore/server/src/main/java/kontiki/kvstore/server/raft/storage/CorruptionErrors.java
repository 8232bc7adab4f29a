package kontiki.kvstore.server.raft.storage;

import java.nio.file.Path;
import kontiki.kvstore.mvcc.rocks.EngineException;
import kontiki.kvstore.server.EtcdMemberStartException;
import org.jspecify.annotations.Nullable;

/** Builds the errors that report corrupt member files and explain how to recover. */
public final class CorruptionErrors {
  static final String ADVICE =
      "This member serves no data, and the other members have a full copy: replace it (kontiki kv"
          + " member remove, member add, an empty --data-dir); restore a single-member cluster from"
          + " a snapshot (kontiki kv snapshot restore)";

  private CorruptionErrors() {}

  /** Returns the startup or corruption error in the cause chain, or null if there is none. */
  public static @Nullable EtcdMemberStartException find(@Nullable Throwable failure) {
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (cause instanceof EtcdMemberStartException known) {
        return known;
      }
      if (cause instanceof EngineException engine && engine.isDamage()) {
        return new EtcdMemberStartException(engine.getMessage() + ". " + ADVICE, engine);
      }
    }
    return null;
  }

  /** Takes the problem as a sentence without a final period. */
  public static EtcdMemberStartException of(String problem) {
    return new EtcdMemberStartException(problem + ". " + ADVICE);
  }

  public static EtcdMemberStartException missingLog(Path directory) {
    return new EtcdMemberStartException(
        "the raft log is missing in " + directory + ", so this member's votes are lost. " + ADVICE);
  }
}
