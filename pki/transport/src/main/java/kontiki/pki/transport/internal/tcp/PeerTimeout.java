package kontiki.pki.transport.internal.tcp;

/** How often an idle connection is probed with TCP keepalive, and when its peer is dead. */
public enum PeerTimeout {
  /** Notices a dead peer within 5 s, and tolerates the loss of two probes in a row. */
  COMPONENT(1, 3),

  /** Notices a dead peer within 30 s, so that a session survives a short outage of a WAN link. */
  USER(2, 13);

  private final int intervalSeconds;
  private final int probes;

  PeerTimeout(int intervalSeconds, int probes) {
    this.intervalSeconds = intervalSeconds;
    this.probes = probes;
  }

  /** Returns the idle time before the first probe, which is also the time between probes. */
  public int intervalSeconds() {
    return intervalSeconds;
  }

  /** Returns after how many unacknowledged probes the kernel closes an idle connection. */
  public int probes() {
    return probes;
  }

  /** Returns how long the peer may send nothing although the kernel waits for it. */
  long millis() {
    return 1000L * intervalSeconds * (1 + probes);
  }
}
