package kontiki.kvstore.server.discovery;

import com.google.common.base.Throwables;
import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.MetadataUtils;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import kontiki.kvstore.api.EtcdError;
import kontiki.kvstore.api.KeyRange;
import kontiki.kvstore.api.pb.AuthGrpc;
import kontiki.kvstore.api.pb.AuthenticateRequest;
import kontiki.kvstore.api.pb.KVGrpc;
import kontiki.kvstore.api.pb.KVGrpc.KVBlockingStub;
import kontiki.kvstore.api.pb.KeyValue;
import kontiki.kvstore.api.pb.PutRequest;
import kontiki.kvstore.api.pb.RangeRequest;
import kontiki.kvstore.api.pb.RangeResponse;
import kontiki.kvstore.server.EtcdMemberStartException;
import kontiki.kvstore.server.InitialCluster;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Implements etcd's v3 discovery protocol. Each new member registers in another etcd cluster, and
 * the first to register, up to the size stored there, found the cluster. Blocks the caller.
 */
public final class DiscoveryServiceClient {
  private static final Logger LOG = LoggerFactory.getLogger(DiscoveryServiceClient.class);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(500);
  private static final int POLLS_PER_LOG_LINE = 20;
  private static final Set<Status.Code> RETRIABLE =
      Set.of(Status.Code.UNAVAILABLE, Status.Code.DEADLINE_EXCEEDED);
  private static final Metadata.Key<String> TOKEN =
      Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);

  private final Channel channel;
  private final AuthenticateRequest login;
  private final Duration timeout;
  private final String prefix;

  /**
   * @param login has no name if the service needs no password
   * @param timeout the timeout of each request
   * @param token identifies the new cluster in the service
   */
  public DiscoveryServiceClient(
      Channel channel, AuthenticateRequest login, Duration timeout, String token) {
    this.channel = channel;
    this.login = login;
    this.timeout = timeout;
    this.prefix = "/_etcd/registry/" + token;
  }

  /**
   * Registers this member, waits for the others, and returns a value for --initial-cluster.
   *
   * @param entries this member's part of that value
   * @throws EtcdMemberStartException if the token is unknown, the cluster is full, names are not
   *     unique, or the service rejects a request
   */
  public String join(long memberId, String entries) throws InterruptedException {
    ByteString key = ByteString.copyFromUtf8(prefix + "/members/" + Long.toHexString(memberId));
    PutRequest registration =
        PutRequest.newBuilder().setKey(key).setValue(ByteString.copyFromUtf8(entries)).build();
    int size = withRetries(this::size);
    boolean registered = false;
    for (long polls = 0; ; polls++) {
      List<KeyValue> members = withRetries(kv -> members(kv, size));
      boolean included = members.stream().anyMatch(member -> member.getKey().equals(key));
      if (members.size() == size && !included) {
        throw new EtcdMemberStartException(
            "--discovery-token: the cluster already has its "
                + size
                + " members; add this one with: kontiki kv member add");
      }
      if (!registered) {
        var _ = withRetries(kv -> kv.put(registration));
        registered = true;
      } else if (members.size() == size) {
        return initialCluster(members);
      } else {
        if (polls % POLLS_PER_LOG_LINE == 1) {
          LOG.info(
              "waiting for members to register with the discovery service found={} needed={}",
              members.size(),
              size);
        }
        Thread.sleep(POLL_INTERVAL);
      }
    }
  }

  /** Members with the same name would merge into one, and each would found its own cluster. */
  private static String initialCluster(List<KeyValue> members) {
    String entries =
        members.stream()
            .map(member -> member.getValue().toStringUtf8().strip())
            .collect(Collectors.joining(","));
    int names = InitialCluster.parse(entries, "").members().size();
    if (names != members.size()) {
      throw new EtcdMemberStartException(
          "--discovery-token: %d members registered with %d names (%s): give each member a unique --name, and start them with a new token"
              .formatted(members.size(), names, entries));
    }
    return entries;
  }

  private int size(KVBlockingStub kv) {
    String key = prefix + "/_config/size";
    RangeResponse found =
        kv.range(RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).build());
    String value = found.getKvsCount() == 0 ? "" : found.getKvs(0).getValue().toStringUtf8();
    if (!value.matches("[1-9]\\d{0,3}")) {
      throw new EtcdMemberStartException(
          "--discovery-token: the discovery service has no valid cluster size; put the number of"
              + " members in the key "
              + key);
    }
    return Integer.parseInt(value);
  }

  /** Returns the first members to register. */
  private List<KeyValue> members(KVBlockingStub kv, int size) {
    KeyRange range = KeyRange.prefix(prefix + "/members/");
    return kv.range(
            RangeRequest.newBuilder()
                .setKey(range.key())
                .setRangeEnd(range.end())
                .setSortTarget(RangeRequest.SortTarget.CREATE)
                .setSortOrder(RangeRequest.SortOrder.ASCEND)
                .setLimit(size)
                .build())
        .getKvsList();
  }

  /** As in etcd, the member waits for as long as the service is unavailable. */
  private <T> T withRetries(Function<KVBlockingStub, T> request) throws InterruptedException {
    for (long attempts = 0; ; attempts++) {
      try {
        return request.apply(authenticate().withDeadlineAfter(timeout));
      } catch (StatusRuntimeException e) {
        if (!RETRIABLE.contains(e.getStatus().getCode())) {
          throw new EtcdMemberStartException(
              "--discovery-endpoints: the service rejected a request: " + e.getMessage(), e);
        }
        if (attempts % POLLS_PER_LOG_LINE == 0) {
          LOG.warn(
              "the discovery service is unavailable, will retry reason=\"{}\"",
              Throwables.getRootCause(e).getMessage());
        }
        Thread.sleep(POLL_INTERVAL);
      }
    }
  }

  /** Logs in for each request, because a token may expire while the member waits. */
  private KVBlockingStub authenticate() {
    KVBlockingStub kv = KVGrpc.newBlockingStub(channel);
    if (login.getName().isEmpty()) {
      return kv;
    }
    Metadata headers = new Metadata();
    try {
      headers.put(
          TOKEN,
          AuthGrpc.newBlockingStub(channel)
              .withDeadlineAfter(timeout)
              .authenticate(login)
              .getToken());
    } catch (StatusRuntimeException e) {
      if (!EtcdError.AUTH_NOT_ENABLED.matches(e.getStatus())) {
        throw e;
      }
    }
    return kv.withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers));
  }
}
