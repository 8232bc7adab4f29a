package kontiki.chaos.cluster;

import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import kontiki.chaos.fault.ChaosMemberTrafficDirection;
import kontiki.chaos.fault.FaultKind;
import kontiki.chaos.fault.FaultKind.Requirement;
import kontiki.chaos.fault.PeerProxyNetwork;
import org.jspecify.annotations.Nullable;

/** The environment of members that run on this host. */
final class LocalMemberFaultInjector implements MemberFaultInjector {
  private final PeerProxyNetwork network;
  private final PacketLossInjector packets;
  private final StorageFaults files;
  private final ChaosCertificateRotator certificates;
  private final @Nullable MemberClocks clocks;

  /**
   * @param clocks null if the members use the host's clock
   */
  LocalMemberFaultInjector(
      PeerProxyNetwork network,
      PacketLossInjector packets,
      StorageFaults files,
      ChaosCertificateRotator certificates,
      @Nullable MemberClocks clocks) {
    this.network = network;
    this.packets = packets;
    this.files = files;
    this.certificates = certificates;
    this.clocks = clocks;
  }

  static boolean needClocks(Set<FaultKind> prepared) {
    return prepared.stream().anyMatch(kind -> kind.needs(Requirement.CLOCKS));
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
  public void hold(Set<ChaosMemberTrafficDirection> links) {
    network.hold(links);
  }

  @Override
  public void slow(Set<ChaosMemberTrafficDirection> links, Duration delay, int bytesPerSecond) {
    network.slow(links, delay, bytesPerSecond);
  }

  @Override
  public void holdAndSlow(
      Set<ChaosMemberTrafficDirection> held,
      Set<ChaosMemberTrafficDirection> late,
      Duration delay,
      int bytesPerSecond) {
    network.holdAndSlow(held, late, delay, bytesPerSecond);
  }

  @Override
  public void startPacketLoss(int lostPercent, int doubledPercent) throws IOException {
    packets.start(lostPercent, doubledPercent);
  }

  @Override
  public PacketLossInjector.Counts stopPacketLoss() throws IOException {
    return packets.stop();
  }

  @Override
  public ChaosCertificateRotator certificates() {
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
  public void stallDisk(String member) throws IOException {
    files.disk(member).stall();
  }

  @Override
  public void breakDisk(String member, long soundBytes) throws IOException {
    files.disk(member).failBeyond(soundBytes);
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
