package kontiki.kvstore.server;

import java.util.OptionalLong;

/**
 * A single replicated number, accessed through individual members. Members are identified by their
 * raft names.
 */
public interface ReplicatedRegister extends AutoCloseable {
  /** Waits for a leader and returns it. */
  String leader() throws InterruptedException;

  /** Writes through any member except the given one, and waits for the acknowledgement. */
  void writeAvoiding(String member, long value) throws InterruptedException;

  /** Performs a linearizable read on a member; empty on timeout. */
  OptionalLong read(String member) throws InterruptedException;

  /** Returns a member's local value, which may be stale. */
  long readLocal(String member);

  @Override
  void close();
}
