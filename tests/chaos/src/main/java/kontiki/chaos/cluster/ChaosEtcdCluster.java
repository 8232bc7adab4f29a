package kontiki.chaos.cluster;

import io.grpc.ManagedChannel;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * A multi-member store under test, and the faults that can be injected into it. Faults must come
 * from one thread; the other methods are thread-safe.
 */
public interface ChaosEtcdCluster extends AutoCloseable {

  /** Returns the member names in a fixed order. */
  List<String> members();

  /** Opens a mutual TLS channel to one member. The caller must close it. */
  ManagedChannel connect(String member);

  /** Returns the current leader as reported by the members, or empty if there is none. */
  Optional<String> leader();

  /**
   * Waits until every member serves a linearizable read.
   *
   * @throws IOException on timeout, naming the members that are not ready
   */
  void awaitReady(Duration timeout) throws IOException, InterruptedException;

  /** Starts a stopped member without waiting for it to become ready. */
  void start(String member) throws IOException;

  /**
   * Kills a member if it is running, deletes its data, and starts it as a new member of an existing
   * cluster.
   *
   * @throws IOException if this fails or is not supported
   */
  default void startEmpty(String member) throws IOException {
    throw new IOException("this cluster does not support restarting a member without its data");
  }

  /**
   * Kills a member if it is running, and starts it with additional flags, which replace those of an
   * earlier call.
   *
   * @throws IOException if this fails or is not supported
   */
  default void restartWith(String member, List<String> flags) throws IOException {
    throw new IOException("this cluster does not support changing the flags of a member");
  }

  /** Sends SIGKILL, so nothing is flushed, and waits for the process to exit. */
  void kill(String member) throws IOException;

  /** Sends SIGTERM and waits for the process to exit, killing it after a timeout. */
  void terminate(String member) throws IOException;

  /** Returns whether the member's process is alive. */
  boolean isRunning(String member);

  /**
   * Simulates a power failure on all members at once: processes are killed and unsynced data is
   * lost. Power is restored when this returns.
   *
   * @throws IOException if the cluster's disks do not support this
   */
  void cutPower() throws IOException;

  /**
   * Sets the failpoints of a running member. Supported only by Kontiki's store.
   *
   * @param failpoints in the syntax of {@code --failpoints}; empty clears them
   */
  void setFailpoints(String member, String failpoints) throws IOException;

  /**
   * Kills a member, flips a bit in its log, starts it, and restores the bit once the member has
   * refused to start. Supported only by Kontiki's store.
   *
   * @throws IOException if the member starts with the corrupt log
   */
  void verifyCorruptLogIsRejected(String member) throws IOException;

  /**
   * Returns the index of the first entry still in a member's log. Supported only by Kontiki's
   * store.
   *
   * @throws IOException if the member's files are not accessible
   */
  default long firstLogEntry(String member) throws IOException {
    throw new IOException("the files of " + member + " are not accessible");
  }

  /** Sends SIGSTOP. The process is suspended and its connections stay open. */
  void pause(String member) throws IOException;

  /** Sends SIGCONT. */
  void resume(String member) throws IOException;

  /** Blocks traffic in both directions between these members and the others until healed. */
  void partition(Set<String> side);

  /**
   * Returns the members' network, disks, clocks and certificates.
   *
   * @throws IOException if the cluster does not control them
   */
  default MemberFaultInjector environment() throws IOException {
    throw new IOException(
        "this cluster does not support network, disk, clock or certificate faults");
  }

  /** Restores the network. Traffic that was held back is delivered late. */
  void heal();

  /** Reverts every fault: heals the network, disks and clocks, and resumes and starts members. */
  void recover() throws IOException;

  /** Kills every process of the cluster. */
  @Override
  void close();
}
