package kontiki.kvstore.server;

import io.grpc.ManagedChannel;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import kontiki.pki.transport.GrpcChannels;
import kontiki.pki.transport.TlsIdentity;

/** etcd on loopback, with one process per member and a test cluster's certificates. */
final class EtcdParityCluster implements ParityCluster {
  private final TestCluster certificates;
  private final List<Integer> ports;
  private final TreeMap<Integer, Process> members = new TreeMap<>();
  private final TreeMap<Integer, ManagedChannel> channels = new TreeMap<>();

  private EtcdParityCluster(TestCluster certificates, List<Integer> ports) {
    this.certificates = certificates;
    this.ports = ports;
  }

  static EtcdParityCluster start(Path directory, TestCluster certificates, int size)
      throws IOException, InterruptedException {
    EtcdParityCluster side = new EtcdParityCluster(certificates, TestPortAllocator.take(2 * size));
    Files.createDirectories(directory);
    for (int member = 1; member <= size; member++) {
      side.members.put(
          member,
          new ProcessBuilder(side.command(directory, member))
              .redirectErrorStream(true)
              .redirectOutput(directory.resolve("m" + member + ".log").toFile())
              .start());
    }
    for (int member = 1; member <= size; member++) {
      ManagedChannel channel = side.channel(member);
      TestCluster.await("etcd to serve", () -> RealEtcd.isServing(channel));
    }
    return side;
  }

  private List<String> command(Path directory, int member) {
    EtcdConfig.Certificates files = certificates.config(member).clients().tls();
    String peers =
        IntStream.rangeClosed(1, size())
            .mapToObj(m -> "m" + m + "=" + peerUrl(m))
            .collect(Collectors.joining(","));
    List<String> command = new ArrayList<>();
    command.add(NEWER_ETCD.orElse("/usr/bin/etcd"));
    command.add("--name=m" + member);
    command.add("--data-dir=" + directory.resolve("m" + member));
    command.add("--listen-client-urls=" + endpoint(member));
    command.add("--advertise-client-urls=" + endpoint(member));
    command.add("--listen-peer-urls=" + peerUrl(member));
    command.add("--initial-advertise-peer-urls=" + peerUrl(member));
    command.add("--initial-cluster=" + peers);
    command.add("--cert-file=" + files.chain());
    command.add("--key-file=" + files.key());
    command.add("--trusted-ca-file=" + files.trust());
    command.add("--client-cert-auth");
    command.add("--bcrypt-cost=4");
    command.add(
        (NEWER_ETCD.isPresent() ? "--" : "--experimental-")
            + "watch-progress-notify-interval="
            + PROGRESS_INTERVAL.toMillis()
            + "ms");
    return command;
  }

  private String peerUrl(int member) {
    return "http://127.0.0.1:" + ports.get(size() + member - 1);
  }

  @Override
  public int size() {
    return ports.size() / 2;
  }

  @Override
  public boolean isEtcd() {
    return true;
  }

  @Override
  public URI endpoint(int member) {
    return URI.create("https://127.0.0.1:" + ports.get(member - 1));
  }

  @Override
  public synchronized ManagedChannel channel(int member) {
    return channels.computeIfAbsent(
        member, m -> GrpcChannels.open(List.of(endpoint(m)), certificates.clientIdentity()));
  }

  @Override
  public void stop(int member) throws InterruptedException {
    members.remove(member).destroyForcibly().waitFor();
  }

  @Override
  public List<Integer> running() {
    return List.copyOf(members.keySet());
  }

  @Override
  public TlsIdentity identity() {
    return certificates.clientIdentity();
  }

  @Override
  public String etcdctl(String endpoint, String input, String... words)
      throws IOException, InterruptedException {
    return new Etcdctl(endpoint, certificates.pki()).runWithInput(input, words);
  }

  @Override
  public synchronized void close() {
    channels.values().forEach(ManagedChannel::shutdownNow);
    members.values().forEach(Process::destroyForcibly);
  }

  @Override
  public String toString() {
    return "etcd";
  }
}
