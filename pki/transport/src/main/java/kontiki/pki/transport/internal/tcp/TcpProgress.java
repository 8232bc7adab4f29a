package kontiki.pki.transport.internal.tcp;

/**
 * What Linux reports about a connection in {@code TCP_INFO}.
 *
 * @param retransmits how often the oldest unacknowledged data has been sent again
 * @param probes the unacknowledged keepalive probes and zero window probes
 * @param quietMillis the time since the last data or acknowledgement from the peer
 */
record TcpProgress(int retransmits, int probes, long quietMillis) {
  /**
   * A peer that does not read is probed at growing intervals, so it may be quiet for long and be
   * alive. A single unacknowledged probe proves nothing, because it may have just been sent.
   */
  boolean isPeerDead(PeerTimeout timeout) {
    return quietMillis >= timeout.millis() && (retransmits > 0 || probes > 1);
  }
}
