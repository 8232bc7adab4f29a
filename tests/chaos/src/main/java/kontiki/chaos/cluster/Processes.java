package kontiki.chaos.cluster;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import kontiki.chaos.fault.PeerNetwork;

/** Runs members as plain local processes on loopback. */
final class Processes implements Site {
  private final Map<String, MemberProcess> processes = new ConcurrentHashMap<>();
  private final PeerNetwork network = new PeerNetwork(this::memberAt);

  private Optional<String> memberAt(InetSocketAddress caller) {
    return processes.entrySet().stream()
        .filter(
            each -> SocketOwners.of(caller.getPort(), () -> each.getValue().handles()).isPresent())
        .map(Map.Entry::getKey)
        .findFirst();
  }

  @Override
  public List<String> addresses(String member) {
    return List.of();
  }

  @Override
  public PeerNetwork network() {
    return network;
  }

  @Override
  public List<String> inNetwork() {
    return List.of();
  }

  @Override
  public Urls open(String member) throws IOException {
    int peer = PeerNetwork.freePort();
    String client = url(PeerNetwork.freePort());
    return new Urls(client, client, url(peer), url(network.add(member, peer)));
  }

  private static String url(int port) {
    return "https://127.0.0.1:" + port;
  }

  @Override
  public Member member(
      String name, List<String> command, Map<String, String> environment, Path log) {
    var process = new MemberProcess(command, environment, log);
    processes.put(name, process);
    return process;
  }

  @Override
  public void close() {
    processes.values().forEach(MemberProcess::kill);
    network.close();
  }
}
