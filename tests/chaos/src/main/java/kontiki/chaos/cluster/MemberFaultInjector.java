package kontiki.chaos.cluster;

import java.io.IOException;
import java.time.Duration;
import java.util.Set;
import kontiki.chaos.fault.ChaosMemberTrafficDirection;

/**
 * Injects faults into the members' network links, disks, clocks and certificates. {@link
 * ChaosEtcdCluster#recover} reverts them all. Used only by the fault thread.
 */
public interface MemberFaultInjector {

  /** Blocks these links, and unblocks all others, until the cluster is healed. */
  void hold(Set<ChaosMemberTrafficDirection> links);

  /** Slows these links until the cluster is healed. The delay is one-way. */
  void slow(Set<ChaosMemberTrafficDirection> links, Duration delay, int bytesPerSecond);

  /** Blocks some links and slows others. */
  void holdAndSlow(
      Set<ChaosMemberTrafficDirection> held,
      Set<ChaosMemberTrafficDirection> slowLinks,
      Duration delay,
      int bytesPerSecond);

  /**
   * Makes the kernel drop and duplicate some peer packets until {@link #stopPacketLoss} is called.
   *
   * @param duplicatedPercent the percentage of the packets not dropped to duplicate
   * @throws IOException if the kernel does not support it, with the reason
   */
  void startPacketLoss(int lostPercent, int duplicatedPercent) throws IOException;

  /** Stops dropping and duplicating packets and returns the counts. */
  PacketLossInjector.Counts stopPacketLoss() throws IOException;

  /** Returns the rotator for the certificates and CAs that the members are using. */
  ChaosCertificateRotator certificates();

  /** Closes all peer connections, so members reconnect with their current certificates and CAs. */
  void resetConnections();

  /**
   * Fills a member's disk, leaving only {@code freeBytes} free until it is healed.
   *
   * @throws IOException if this fails or the members have no fault-injection disks
   */
  void fillDisk(String member, long freeBytes) throws IOException;

  /** Stalls a member's writes repeatedly until its disk is healed. */
  void slowDisk(String member) throws IOException;

  /** Blocks all writes to a member's disk until it is healed. The member cannot exit meanwhile. */
  void stallDisk(String member) throws IOException;

  /**
   * Makes reads and writes beyond the given offset of a member's disk fail until it is healed.
   * Cached data can still be read.
   */
  void breakDisk(String member, long healthyBytes) throws IOException;

  /** Restores the free space and speed of a member's disk and stops its I/O errors. */
  void healDisk(String member) throws IOException;

  /** Remounts the disk of a stopped member, discarding data that never reached it. */
  void remountDisk(String member) throws IOException;

  /**
   * Appends a partial entry to the log of a stopped member, as a power failure during a write
   * would. That entry was never acknowledged.
   *
   * @param seed selects which parts are written
   */
  void tearLog(String member, long seed) throws IOException;

  /**
   * Changes the wall clock of one member. Its monotonic clock is not affected.
   *
   * @param offset the offset from the real time; negative sets the clock back
   * @param speed the rate; 1 is real time
   * @throws IOException if the members were started without fake clocks
   */
  void setClock(String member, Duration offset, double speed) throws IOException;
}
