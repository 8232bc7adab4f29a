package kontiki.kvstore.server;

import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import kontiki.kvstore.api.EtcdError;
import kontiki.kvstore.api.KeyRange;
import kontiki.kvstore.api.pb.KVGrpc;
import kontiki.kvstore.api.pb.RangeRequest;
import kontiki.pki.transport.GrpcChannels;

/** A standalone instance of Debian's etcd on loopback. */
final class RealEtcd implements AutoCloseable {
  private static final Path BINARY = Path.of("/usr/bin/etcd");

  private final Process process;
  private final ManagedChannel channel;
  private final String endpoint;

  private RealEtcd(Process process, ManagedChannel channel, String endpoint) {
    this.endpoint = endpoint;
    this.process = process;
    this.channel = channel;
  }

  static boolean isInstalled() {
    return Files.isExecutable(BINARY);
  }

  static RealEtcd start(Path directory, String... flags) throws IOException, InterruptedException {
    List<Integer> ports = TestPortAllocator.take(2);
    String client = "http://127.0.0.1:" + ports.get(0);
    return start(
        directory,
        client,
        ports.get(1),
        NettyChannelBuilder.forAddress("127.0.0.1", ports.get(0)).usePlaintext().build(),
        List.of(flags));
  }

  /** Starts etcd with client certificate authentication, like the cluster's first member. */
  static RealEtcd startSecure(Path directory, TestCluster cluster)
      throws IOException, InterruptedException {
    List<Integer> ports = TestPortAllocator.take(2);
    String client = "https://127.0.0.1:" + ports.get(0);
    EtcdConfig.Certificates files = cluster.config(1).clients().tls();
    return start(
        directory,
        client,
        ports.get(1),
        GrpcChannels.open(List.of(URI.create(client)), cluster.clientIdentity()),
        List.of(
            "--cert-file=" + files.chain(),
            "--key-file=" + files.key(),
            "--trusted-ca-file=" + files.trust(),
            "--client-cert-auth",
            "--bcrypt-cost=4"));
  }

  /** Starts a two-member cluster that exports all of its metrics. */
  static List<RealEtcd> startTwo(Path directory) throws IOException, InterruptedException {
    List<Integer> ports = TestPortAllocator.take(4);
    String peer = "=http://127.0.0.1:";
    String members = "e0" + peer + ports.get(2) + ",e1" + peer + ports.get(3);
    List<RealEtcd> both = new ArrayList<>();
    for (int i = 0; i < 2; i++) {
      int port = ports.get(i);
      both.add(
          begin(
              Files.createDirectories(directory.resolve("e" + i)),
              "http://127.0.0.1:" + port,
              ports.get(2 + i),
              NettyChannelBuilder.forAddress("127.0.0.1", port).usePlaintext().build(),
              List.of("--name=e" + i, "--initial-cluster=" + members, "--metrics=extensive")));
    }
    TestCluster.await(
        "both to serve", () -> both.stream().allMatch(etcd -> isServing(etcd.channel)));
    return both;
  }

  private static RealEtcd start(
      Path directory, String client, int peerPort, ManagedChannel channel, List<String> more)
      throws IOException, InterruptedException {
    RealEtcd etcd = begin(directory, client, peerPort, channel, more);
    TestCluster.await("etcd to serve", () -> isServing(channel));
    return etcd;
  }

  private static RealEtcd begin(
      Path directory, String client, int peerPort, ManagedChannel channel, List<String> more)
      throws IOException {
    String peer = "http://127.0.0.1:" + peerPort;
    List<String> command =
        new ArrayList<>(
            List.of(
                BINARY.toString(),
                "--data-dir",
                directory.resolve("etcd").toString(),
                "--listen-client-urls",
                client,
                "--advertise-client-urls",
                client,
                "--listen-peer-urls",
                peer,
                "--initial-advertise-peer-urls",
                peer,
                "--initial-cluster",
                "default=" + peer));
    command.addAll(more);
    Process process =
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(directory.resolve("etcd.log").toFile())
            .start();
    return new RealEtcd(process, channel, client);
  }

  static boolean isServing(ManagedChannel channel) {
    try {
      KVGrpc.newBlockingStub(channel)
          .withDeadlineAfter(2, TimeUnit.SECONDS)
          .range(RangeRequest.newBuilder().setKey(KeyRange.ZERO).build());
      return true;
    } catch (StatusRuntimeException e) {
      // etcd is up but requires authentication.
      return EtcdError.USER_EMPTY.matches(e.getStatus());
    }
  }

  /** Saves a snapshot with etcdctl. */
  Path snapshot(Path file, String... flags) throws IOException, InterruptedException {
    List<String> command =
        new ArrayList<>(
            List.of(
                "/usr/bin/etcdctl",
                "--endpoints",
                channel.authority(),
                "snapshot",
                "save",
                file.toString()));
    command.addAll(List.of(flags));
    ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
    builder.environment().put("ETCDCTL_API", "3");
    Process save = builder.start();
    String output = new String(save.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    if (save.waitFor() != 0) {
      throw new AssertionError("no snapshot: " + output);
    }
    return file;
  }

  String endpoint() {
    return endpoint;
  }

  ManagedChannel channel() {
    return channel;
  }

  /** Sends SIGKILL and waits for the process to exit. */
  void kill() {
    var _ = process.destroyForcibly().onExit().join();
  }

  @Override
  public void close() {
    channel.shutdownNow();
    kill();
  }
}
