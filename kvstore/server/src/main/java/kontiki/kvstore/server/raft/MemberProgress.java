package kontiki.kvstore.server.raft;

import java.nio.ByteBuffer;
import java.time.Duration;

/**
 * The response to {@link PeerMessage.GetAppliedIndex}: the index (8 bytes), one byte for each flag,
 * and the delay (8 bytes).
 *
 * @param isCold whether the member started so recently that the JIT compiler still slows it down
 * @param isUnfit whether the member should not become the leader
 * @param cannotReachSender whether the member's own requests to the sender get no response
 * @param delayNanos the longest recent delay of its disk or its threads
 */
public record MemberProgress(
    long appliedIndex,
    boolean isCold,
    boolean isUnfit,
    boolean cannotReachSender,
    long delayNanos) {
  /** How long a member is cold after its start. */
  public static final Duration WARM_UP = Duration.ofSeconds(20);

  byte[] encode() {
    return ByteBuffer.allocate(2 * Long.BYTES + 3)
        .putLong(appliedIndex)
        .put((byte) (isCold ? 1 : 0))
        .put((byte) (isUnfit ? 1 : 0))
        .put((byte) (cannotReachSender ? 1 : 0))
        .putLong(delayNanos)
        .array();
  }

  public static MemberProgress decode(ByteBuffer in) {
    return new MemberProgress(in.getLong(), flag(in), flag(in), flag(in), in.getLong());
  }

  private static boolean flag(ByteBuffer in) {
    return in.get() == 1;
  }
}
