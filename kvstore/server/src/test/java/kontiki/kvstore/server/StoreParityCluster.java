package kontiki.kvstore.server;

import io.grpc.ManagedChannel;
import java.io.IOException;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import kontiki.pki.transport.GrpcChannels;
import kontiki.pki.transport.TlsIdentity;

/** This store's side of a parity test, running in process. */
record StoreParityCluster(TestCluster cluster, int size, Map<Integer, ManagedChannel> channels)
    implements ParityCluster {
  StoreParityCluster(TestCluster cluster, int size) {
    this(cluster, size, new ConcurrentHashMap<>());
  }

  @Override
  public boolean isEtcd() {
    return false;
  }

  @Override
  public URI endpoint(int member) {
    return cluster.endpoint(member);
  }

  @Override
  public ManagedChannel channel(int member) {
    return channels.computeIfAbsent(
        member, m -> GrpcChannels.open(List.of(endpoint(m)), cluster.clientIdentity()));
  }

  @Override
  public void stop(int member) {
    cluster.stop(member);
  }

  @Override
  public List<Integer> running() {
    return cluster.running();
  }

  @Override
  public TlsIdentity identity() {
    return cluster.clientIdentity();
  }

  @Override
  public String etcdctl(String endpoint, String input, String... words)
      throws IOException, InterruptedException {
    return new Etcdctl(endpoint, cluster.pki()).runWithInput(input, words);
  }

  @Override
  public void close() {
    channels.values().forEach(ManagedChannel::shutdownNow);
    cluster.close();
  }

  @Override
  public String toString() {
    return "here";
  }
}
