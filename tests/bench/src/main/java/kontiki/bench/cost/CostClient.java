package kontiki.bench.cost;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.stub.AbstractStub;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.IntConsumer;
import java.util.function.IntToLongFunction;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;
import kontiki.kvstore.api.KeyRange;
import kontiki.kvstore.api.pb.AuthDisableRequest;
import kontiki.kvstore.api.pb.AuthEnableRequest;
import kontiki.kvstore.api.pb.AuthGrpc;
import kontiki.kvstore.api.pb.AuthRoleDeleteRequest;
import kontiki.kvstore.api.pb.AuthRoleListRequest;
import kontiki.kvstore.api.pb.AuthUserDeleteRequest;
import kontiki.kvstore.api.pb.AuthUserListRequest;
import kontiki.kvstore.api.pb.AuthenticateRequest;
import kontiki.kvstore.api.pb.ClusterGrpc;
import kontiki.kvstore.api.pb.CompactionRequest;
import kontiki.kvstore.api.pb.DefragmentRequest;
import kontiki.kvstore.api.pb.DeleteRangeRequest;
import kontiki.kvstore.api.pb.DeleteRangeResponse;
import kontiki.kvstore.api.pb.KVGrpc;
import kontiki.kvstore.api.pb.LeaseGrantRequest;
import kontiki.kvstore.api.pb.LeaseGrpc;
import kontiki.kvstore.api.pb.LeaseKeepAliveRequest;
import kontiki.kvstore.api.pb.LeaseLeasesRequest;
import kontiki.kvstore.api.pb.LeaseRevokeRequest;
import kontiki.kvstore.api.pb.MaintenanceGrpc;
import kontiki.kvstore.api.pb.PutRequest;
import kontiki.kvstore.api.pb.RangeRequest;
import kontiki.kvstore.api.pb.TxnRequest;
import kontiki.pki.transport.GrpcChannels;
import kontiki.pki.transport.TlsIdentity;

/**
 * The connection to one server, and what the cases need to know about its state. Requests may be
 * sent from any thread; the state is changed by one thread at a time.
 */
final class CostClient implements AutoCloseable {
  static final Duration TIMEOUT = Duration.ofMinutes(1);
  static final KeyRange ALL = KeyRange.prefix("k/");

  /** Keys are spread over this many prefixes. The first key of each exists in every state. */
  static final int GROUPS = 100;

  /** The ID of a lease that exists in every state. */
  static final long LEASE = 1;

  private static final int MAX_TXN_BYTES = 1 << 20;
  private static final Metadata.Key<String> TOKEN =
      Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);

  final WatchStreams watches;
  private final ManagedChannel channel;
  private Channel root;
  private Channel user;

  /** The size of the state, in the unit of its dimension. */
  int size;

  int valueBytes = 1;
  long compactedRevision;

  /** A revision halfway through the loaded history. */
  long pastRevision;

  CostClient(URI endpoint) {
    channel = GrpcChannels.open(List.of(endpoint), TlsIdentity.ofPem(null, null, null));
    root = channel;
    user = channel;
    watches = new WatchStreams(() -> user);
  }

  static ByteString key(int index) {
    return ByteString.copyFromUtf8(
        String.format(Locale.ROOT, "k/%02d/%08d", index % GROUPS, index / GROUPS));
  }

  static KeyRange group(int index) {
    return KeyRange.prefix(key(index).substring(0, "k/00/".length()));
  }

  /** Returns a put of a value that depends only on the seed and cannot be compressed. */
  PutRequest.Builder put(ByteString key, long seed) {
    byte[] value = new byte[valueBytes];
    new SplittableRandom(seed).nextBytes(value);
    return PutRequest.newBuilder().setKey(key).setValue(ByteString.copyFrom(value));
  }

  /** Writes the keys below {@code count} in transactions, in the same order on every server. */
  void putKeys(int count, IntToLongFunction lease) {
    long seed = revision() << 32;
    int batch = Math.clamp(MAX_TXN_BYTES / valueBytes, 1, GROUPS);
    for (int first = 0; first < count; first += batch) {
      var txn = TxnRequest.newBuilder();
      for (int i = first; i < Math.min(count, first + batch); i++) {
        txn.addSuccessBuilder().setRequestPut(put(key(i), seed + i).setLease(lease.applyAsLong(i)));
      }
      kv().txn(txn.build());
    }
  }

  DeleteRangeResponse delete(KeyRange range, boolean prevKv) {
    var request = DeleteRangeRequest.newBuilder().setKey(range.key()).setRangeEnd(range.end());
    return kv().deleteRange(request.setPrevKv(prevKv).build());
  }

  long grant(long id) {
    var request = LeaseGrantRequest.newBuilder().setID(id).setTTL(Duration.ofDays(1).toSeconds());
    return leases().leaseGrant(request.build()).getTTL();
  }

  void revoke(long id) {
    leases().leaseRevoke(LeaseRevokeRequest.newBuilder().setID(id).build());
  }

  long revision() {
    return kv().range(RangeRequest.newBuilder().setKey(key(0)).build()).getHeader().getRevision();
  }

  boolean isReady() {
    return channel.getState(true) == ConnectivityState.READY && revision() > 0;
  }

  /** Compacts the whole history, and waits until it is removed. */
  void compact() {
    long revision = revision();
    if (revision > compactedRevision) {
      kv().compact(CompactionRequest.newBuilder().setRevision(revision).setPhysical(true).build());
      compactedRevision = revision;
    }
  }

  /** Removes all keys, history, leases, users and roles. */
  void clear() {
    if (!root.equals(channel)) {
      auth().authDisable(AuthDisableRequest.getDefaultInstance());
      root = channel;
      user = channel;
    }
    for (String name : auth().userList(AuthUserListRequest.getDefaultInstance()).getUsersList()) {
      auth().userDelete(AuthUserDeleteRequest.newBuilder().setName(name).build());
    }
    for (String name : auth().roleList(AuthRoleListRequest.getDefaultInstance()).getRolesList()) {
      auth().roleDelete(AuthRoleDeleteRequest.newBuilder().setRole(name).build());
    }
    delete(ALL, false);
    var leases = leases().leaseLeases(LeaseLeasesRequest.getDefaultInstance());
    concurrently(16, leases.getLeasesCount(), i -> revoke(leases.getLeases(i).getID()));
    compact();
    maintenance().defragment(DefragmentRequest.getDefaultInstance());
  }

  /** Sends all further requests as the user, except those that only root may send. */
  void enableAuth(String name) {
    auth().authEnable(AuthEnableRequest.getDefaultInstance());
    root = logIn("root");
    user = logIn(name);
  }

  /** A user's password is its name. */
  Channel logIn(String name) {
    var request = AuthenticateRequest.newBuilder().setName(name).setPassword(name).build();
    var headers = new Metadata();
    headers.put(
        TOKEN, withTimeout(AuthGrpc.newBlockingStub(channel)).authenticate(request).getToken());
    return ClientInterceptors.intercept(
        channel, MetadataUtils.newAttachHeadersInterceptor(headers));
  }

  /** Runs the action for each index below {@code count}. */
  static void concurrently(int threads, int count, IntConsumer action) {
    IntStream.range(0, count)
        .boxed()
        .gather(
            Gatherers.mapConcurrent(
                threads,
                index -> {
                  action.accept(index);
                  return index;
                }))
        .forEach(_ -> {});
  }

  /** Renews a lease on a new stream, and returns its TTL. */
  long keepAlive(long id) {
    var request = LeaseKeepAliveRequest.newBuilder().setID(id).build();
    var options = leases().getCallOptions();
    return ClientCalls.blockingUnaryCall(
            user, LeaseGrpc.getLeaseKeepAliveMethod(), options, request)
        .getTTL();
  }

  KVGrpc.KVBlockingStub kv() {
    return withTimeout(KVGrpc.newBlockingStub(user));
  }

  LeaseGrpc.LeaseBlockingStub leases() {
    return withTimeout(LeaseGrpc.newBlockingStub(user));
  }

  MaintenanceGrpc.MaintenanceBlockingStub maintenance() {
    return withTimeout(MaintenanceGrpc.newBlockingStub(root));
  }

  ClusterGrpc.ClusterBlockingStub cluster() {
    return withTimeout(ClusterGrpc.newBlockingStub(root));
  }

  AuthGrpc.AuthBlockingStub auth() {
    return withTimeout(AuthGrpc.newBlockingStub(root));
  }

  private static <S extends AbstractStub<S>> S withTimeout(S stub) {
    return stub.withDeadlineAfter(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
  }

  @Override
  public void close() {
    channel.shutdownNow();
  }
}
