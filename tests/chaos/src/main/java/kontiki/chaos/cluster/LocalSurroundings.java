package kontiki.chaos.cluster;

import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import kontiki.chaos.fault.FaultKind;
import kontiki.chaos.fault.FaultKind.Need;
import kontiki.chaos.fault.Link;
import kontiki.chaos.fault.PeerNetwork;
import org.jspecify.annotations.Nullable;

/** The environment of members that run on this host. */
final class LocalSurroundings implements Surroundings {
  private final PeerNetwork network;
  private final PacketLoss packets;
  private final StoreFaults files;
  private final CertificateRotation certificates;
  private final @Nullable MemberClocks clocks;

  /**
   * @param clocks null if the members use the host's clock
   */
  LocalSurroundings(
      PeerNetwork network,
      PacketLoss packets,
      StoreFaults files,
      CertificateRotation certificates,
      @Nullable MemberClocks clocks) {
    this.network = network;
    this.packets = packets;
    this.files = files;
    this.certificates = certificates;
    this.clocks = clocks;
  }

  static boolean needClocks(Set<FaultKind> prepared) {
    return prepared.stream().anyMatch(kind -> kind.needs(Need.CLOCKS));
  }

  Map<String, String> environment(String member) {
    return clocks == null ? Map.of() : clocks.environment(member);
  }

  void heal() throws IOException {
    network.heal();
    packets.close();
    files.healDisks();
    if (clocks != null) {
      clocks.heal();
    }
  }

  void close() {
    packets.close();
  }

  @Override
  public void hold(Set<Link> links) {
    network.hold(links);
  }

  @Override
  public void slow(Set<Link> links, Duration delay, int bytesPerSecond) {
    network.slow(links, delay, bytesPerSecond);
  }

  @Override
  public void holdAndSlow(Set<Link> held, Set<Link> late, Duration delay, int bytesPerSecond) {
    network.holdAndSlow(held, late, delay, bytesPerSecond);
  }

  @Override
  public void losePackets(int lostPercent, int doubledPercent) throws IOException {
    packets.begin(lostPercent, doubledPercent);
  }

  @Override
  public PacketLoss.Counts passPackets() throws IOException {
    return packets.end();
  }

  @Override
  public CertificateRotation certificates() {
    return certificates;
  }

  @Override
  public void resetConnections() {
    network.reset();
  }

  @Override
  public void fillDisk(String member, long freeBytes) throws IOException {
    files.disk(member).fill(freeBytes);
  }

  @Override
  public void slowDisk(String member) throws IOException {
    files.disk(member).slowDown();
  }

  @Override
  public void breakDisk(String member, long soundBytes) throws IOException {
    files.disk(member).breakBehind(soundBytes);
  }

  @Override
  public void remountDisk(String member) throws IOException {
    files.disk(member).restorePower();
  }

  @Override
  public void healDisk(String member) throws IOException {
    files.disk(member).heal();
  }

  @Override
  public void tearLog(String member, long seed) throws IOException {
    files.tearLog(member, seed);
  }

  @Override
  public void setClock(String member, Duration ahead, double speed) throws IOException {
    if (clocks == null) {
      throw new IOException(member + " was not started with a fake clock");
    }
    clocks.set(member, ahead, speed);
  }
}
