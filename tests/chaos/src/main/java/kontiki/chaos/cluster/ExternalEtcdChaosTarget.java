package kontiki.chaos.cluster;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import kontiki.kvstore.api.KeyRange;
import kontiki.kvstore.api.KvClient;
import kontiki.kvstore.api.pb.DeleteRangeRequest;
import kontiki.pki.transport.GrpcChannels;
import kontiki.pki.transport.TlsIdentity;

/** An externally managed store. Clients can connect to it, but faults cannot be injected. */
public final class ExternalEtcdChaosTarget implements ChaosEtcdCluster {
  private final TlsIdentity identity;
  private final Map<String, URI> endpoints = new LinkedHashMap<>();
  private final Map<String, ManagedChannel> channels = new LinkedHashMap<>();
  private final ChaosMemberStatusClient probe;

  /** Throws IllegalArgumentException unless each member's URL is {@code https://HOST:PORT}. */
  public ExternalEtcdChaosTarget(List<URI> members, TlsIdentity identity) {
    this.identity = identity;
    for (URI member : members) {
      String name = member.getAuthority();
      endpoints.put(name, member);
      channels.put(name, GrpcChannels.open(List.of(member), identity));
    }
    this.probe = new ChaosMemberStatusClient(List.copyOf(endpoints.keySet()), this::channel);
  }

  private ManagedChannel channel(String member) {
    return Objects.requireNonNull(channels.get(member), member);
  }

  /**
   * Deletes all keys with the prefix.
   *
   * @throws IOException if the request fails
   */
  public void delete(ByteString prefix) throws IOException {
    String member = probe.members().getFirst();
    KeyRange range = KeyRange.prefix(prefix);
    try (var client = new KvClient(connect(member))) {
      var _ =
          client.delete(
              DeleteRangeRequest.newBuilder().setKey(range.key()).setRangeEnd(range.end()).build());
    } catch (StatusRuntimeException e) {
      throw new IOException(
          "cannot delete the keys under " + prefix.toStringUtf8() + ": " + e.getStatus(), e);
    }
  }

  @Override
  public List<String> members() {
    return probe.members();
  }

  @Override
  public ManagedChannel connect(String member) {
    return GrpcChannels.open(
        List.of(Objects.requireNonNull(endpoints.get(member), member)), identity);
  }

  @Override
  public Optional<String> leader() {
    return probe.leader();
  }

  @Override
  public void awaitReady(Duration timeout) throws IOException, InterruptedException {
    probe.awaitReads(timeout, "whether they are running and trust the certificate in --cert");
  }

  @Override
  public void start(String member) throws IOException {
    throw unsupported();
  }

  @Override
  public void kill(String member) throws IOException {
    throw unsupported();
  }

  @Override
  public void terminate(String member) throws IOException {
    throw unsupported();
  }

  /** Always returns true, because the process cannot be observed. */
  @Override
  public boolean isRunning(String member) {
    return true;
  }

  @Override
  public void cutPower() throws IOException {
    throw unsupported();
  }

  @Override
  public void setFailpoints(String member, String failpoints) throws IOException {
    throw unsupported();
  }

  @Override
  public void verifyCorruptLogIsRejected(String member) throws IOException {
    throw unsupported();
  }

  @Override
  public void pause(String member) throws IOException {
    throw unsupported();
  }

  @Override
  public void resume(String member) throws IOException {
    throw unsupported();
  }

  @Override
  public void partition(Set<String> side) {
    throw new UnsupportedOperationException("cannot partition the network of an external store");
  }

  private static IOException unsupported() {
    return new IOException("cannot inject faults into an external store");
  }

  /** Does nothing, because no faults are injected. */
  @Override
  public void heal() {}

  /** Does nothing, because no faults are injected. */
  @Override
  public void recover() {}

  @Override
  public void close() {
    channels.values().forEach(ManagedChannel::shutdownNow);
  }
}
