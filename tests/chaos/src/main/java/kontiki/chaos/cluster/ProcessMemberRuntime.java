package kontiki.chaos.cluster;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import kontiki.chaos.fault.PeerProxyNetwork;

/** Runs members as plain local processes on loopback. */
final class ProcessMemberRuntime implements MemberRuntime {
  private final Map<String, MemberProcess> processes = new ConcurrentHashMap<>();
  private final PeerProxyNetwork network = new PeerProxyNetwork(this::memberAt);

  private Optional<String> memberAt(InetSocketAddress caller) {
    return processes.entrySet().stream()
        .filter(each ->
            SocketOwnerLookup.of(caller.getPort(), () -> each.getValue().handles()).isPresent())
        .map(Map.Entry::getKey)
        .findFirst();
  }

  @Override
  public List<String> addresses(String member) {
    return List.of();
  }

  @Override
  public PeerProxyNetwork network() {
    return network;
  }

  @Override
  public List<String> namespacePrefix() {
    return List.of();
  }

  @Override
  public Urls open(String member) throws IOException {
    int peer = PeerProxyNetwork.freePort();
    String client = url(PeerProxyNetwork.freePort());
    return new Urls(client, client, url(peer), url(network.add(member, peer)));
  }

  private static String url(int port) {
    return "https://127.0.0.1:" + port;
  }

  @Override
  public ChaosEtcdMember member(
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
