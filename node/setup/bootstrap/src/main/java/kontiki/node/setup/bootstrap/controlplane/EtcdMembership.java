package kontiki.node.setup.bootstrap.controlplane;

import com.google.protobuf.Message;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import kontiki.base.time.Poller;
import kontiki.kvstore.api.EtcdError;
import kontiki.kvstore.api.KvClient;
import kontiki.kvstore.api.RetryPolicy;
import kontiki.kvstore.api.pb.ClusterGrpc;
import kontiki.kvstore.api.pb.Member;
import kontiki.kvstore.api.pb.MemberAddRequest;
import kontiki.kvstore.api.pb.MemberListRequest;
import kontiki.kvstore.api.pb.MemberListResponse;
import kontiki.kvstore.api.pb.MemberPromoteRequest;
import kontiki.kvstore.api.pb.MemberRemoveRequest;
import kontiki.kvstore.api.pb.MemberUpdateRequest;
import kontiki.kvstore.cli.direct.ClientTlsConfig;
import kontiki.kvstore.cli.direct.UnaryKvClient;
import kontiki.node.setup.spec.ClusterSlot;
import kontiki.node.setup.spec.ProgramName;
import kontiki.pki.ca.CertificateSet;
import kontiki.pki.ca.PkiDirectory;
import kontiki.pki.transport.GrpcChannels;
import kontiki.pki.transport.TlsIdentity;

/**
 * Changes the etcd membership with a control plane's credentials. With two voters, losing either
 * one would lose quorum, so the second member stays a learner until a third joins. Methods block.
 * Not thread-safe.
 */
public final class EtcdMembership implements AutoCloseable {
  private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(5);

  /** The datastore accepts one membership change at a time, and only after 5 s with a leader. */
  private static final Duration CHANGE_TIMEOUT = Duration.ofSeconds(30);

  /** How long a new member may take to start and catch up. */
  private static final Duration CATCH_UP_TIMEOUT = Duration.ofMinutes(3);

  private static final Duration RETRY_INTERVAL = Duration.ofMillis(250);

  /** Errors that are worth retrying, in addition to the codes in {@link #UNAVAILABLE_CODES}. */
  private static final Set<String> TRANSIENT_ERRORS =
      Set.of(
          EtcdError.LEARNER_NOT_READY.message(),
          EtcdError.TOO_MANY_LEARNERS.message(),
          // A new learner listens at the address of the member it replaced. The retry goes to
          // another member.
          EtcdError.NOT_SUPPORTED_FOR_LEARNER.message(),
          EtcdError.MEMBER_NOT_ENOUGH_STARTED.message());

  private static final Set<Status.Code> UNAVAILABLE_CODES =
      Set.of(Status.Code.UNAVAILABLE, Status.Code.DEADLINE_EXCEEDED);

  private final KvClient client;

  private EtcdMembership(KvClient client) {
    this.client = client;
  }

  /** Returns the client URL of the member on a host. */
  public static String clientUrl(String address) {
    return ClusterSlot.DEFAULT.clientUrl(address, 1);
  }

  /** Returns the peer URL of the member on a host. */
  public static String peerUrl(String address) {
    return ClusterSlot.DEFAULT.peerUrl(address, 1);
  }

  /** Opens a client for these members. The caller closes it. */
  public static KvClient client(List<String> urls, PkiDirectory pki) {
    CertificateSet set = CertificateSet.STORE_CLIENT;
    TlsIdentity identity =
        TlsIdentity.load(pki.certificate(set, "kv"), pki.key(set, "kv"), pki.caCertificate(set));
    return new KvClient(
        GrpcChannels.open(urls.stream().map(URI::create).toList(), identity),
        REQUEST_TIMEOUT,
        RetryPolicy.DEFAULT);
  }

  /**
   * Returns one member's view of the membership. Works with a learner, and without quorum.
   *
   * @throws IOException if no member responds
   */
  public static List<Member> listMembers(List<String> urls, PkiDirectory pki) throws IOException {
    try {
      return requestMemberList(urls, pki);
    } catch (StatusRuntimeException unreachable) {
      throw toIoException(noResponseMessage(urls), unreachable);
    }
  }

  private static List<Member> requestMemberList(List<String> urls, PkiDirectory pki) {
    try (KvClient memberClient = client(urls, pki)) {
      return memberClient
          .cluster()
          .memberList(MemberListRequest.getDefaultInstance())
          .getMembersList();
    }
  }

  private static String noResponseMessage(List<String> urls) {
    return "no etcd member responds at " + String.join(", ", urls);
  }

  /**
   * Returns the quorum status as seen from this host. Takes at most a few seconds.
   *
   * @param urls the client URLs of the members on this host
   * @throws IOException if none of them responds
   */
  public static EtcdQuorumStatus quorumStatus(List<String> urls, PkiDirectory pki)
      throws IOException {
    MemberListResponse list;
    try {
      list = askAny(urls, pki, REQUEST_TIMEOUT);
    } catch (IOException maybeOverloaded) {
      list = askAny(urls, pki, REQUEST_TIMEOUT.multipliedBy(3));
    }
    Set<Long> responding = ConcurrentHashMap.newKeySet();
    responding.add(list.getHeader().getMemberId());
    try (ExecutorService executor = Executors.newVirtualThreadPerTaskExecutor()) {
      for (Member member : list.getMembersList()) {
        if (member.getID() != list.getHeader().getMemberId()) {
          var _ = executor.submit(() -> responds(member, pki) && responding.add(member.getID()));
        }
      }
    }
    return new EtcdQuorumStatus(list.getMembersList(), responding);
  }

  /** Returns whether a member responds, with or without quorum. */
  static boolean responds(Member member, PkiDirectory pki) {
    try {
      return askAny(member.getClientURLsList(), pki, REQUEST_TIMEOUT).getMembersCount() > 0;
    } catch (IOException unreachable) {
      return false;
    }
  }

  /** Returns the ID of a member's etcd cluster, or empty if the member does not respond. */
  public static OptionalLong clusterId(String url, PkiDirectory pki) {
    try {
      return OptionalLong.of(askAny(List.of(url), pki, REQUEST_TIMEOUT).getHeader().getClusterId());
    } catch (IOException unreachable) {
      return OptionalLong.empty();
    }
  }

  /** Asks each member once, with the client of short commands. */
  private static MemberListResponse askAny(List<String> urls, PkiDirectory pki, Duration timeout)
      throws IOException {
    CertificateSet set = CertificateSet.STORE_CLIENT;
    ClientTlsConfig tls =
        new ClientTlsConfig(
            pki.caCertificate(set), pki.certificate(set, "kv"), pki.key(set, "kv"), false);
    IOException failure = new IOException(noResponseMessage(urls));
    for (String url : urls) {
      try (var member = new UnaryKvClient(List.of(URI.create(url)), tls, timeout, timeout)) {
        return member.call(
            ClusterGrpc.getMemberListMethod(), MemberListRequest.getDefaultInstance());
      } catch (StatusRuntimeException unreachable) {
        failure = toIoException(noResponseMessage(urls), unreachable);
      }
    }
    throw failure;
  }

  /** Connects to the voting members, given the client URLs of any members. */
  public static EtcdMembership connect(List<String> urls, PkiDirectory pki)
      throws IOException, InterruptedException {
    List<String> voting =
        withRetries(noResponseMessage(urls), () -> requestMemberList(urls, pki)).stream()
            .filter(EtcdMembership::isVoter)
            .flatMap(member -> member.getClientURLsList().stream())
            .toList();
    return new EtcdMembership(client(voting.isEmpty() ? urls : voting, pki));
  }

  private static IOException toIoException(String context, StatusRuntimeException e) {
    Status status = e.getStatus();
    // For a timeout, gRPC's description is only the internal state of the channel.
    String reason =
        status.getCode() == Status.Code.DEADLINE_EXCEEDED
            ? "the request timed out"
            : Objects.requireNonNullElse(status.getDescription(), status.getCode().name());
    return new IOException(context + ": " + reason, e);
  }

  /** Returns whether a member is a voter. A member that was added but has never started is not. */
  public static boolean isVoter(Member member) {
    return !member.getIsLearner() && member.getClientURLsCount() > 0;
  }

  /** Returns all members, using a linearizable read. */
  public List<Member> all() throws IOException, InterruptedException {
    return withRetries("cannot list the etcd members", this::requestAll);
  }

  private List<Member> requestAll() {
    return client
        .cluster()
        .memberList(MemberListRequest.newBuilder().setLinearizable(true).build())
        .getMembersList();
  }

  private Optional<Member> findByPeerUrl(String peerUrl) throws IOException, InterruptedException {
    return all().stream().filter(member -> member.getPeerURLsList().contains(peerUrl)).findFirst();
  }

  /**
   * Adds a member as a learner, so that quorum does not depend on it. An existing member with the
   * same peer URL has lost its data, and is replaced.
   *
   * @param name the name of the new member
   * @param peerUrl the peer URL of the new member
   * @return the value of {@code --initial-cluster} for its first start
   */
  public String addLearner(String name, String peerUrl) throws IOException, InterruptedException {
    Optional<Member> former = findByPeerUrl(peerUrl);
    if (former.isPresent()) {
      remove(former.get());
    }
    for (Member member : all()) {
      if (member.getIsLearner()) {
        promote(member, CHANGE_TIMEOUT);
      }
    }
    applyChange(
        "cannot add the etcd member",
        CHANGE_TIMEOUT,
        EtcdError.PEER_URL_EXIST,
        () ->
            client
                .cluster()
                .memberAdd(
                    MemberAddRequest.newBuilder().addPeerURLs(peerUrl).setIsLearner(true).build()));
    return all().stream()
        .flatMap(member -> {
          boolean isNew = member.getPeerURLsList().contains(peerUrl);
          return member.getPeerURLsList().stream()
              .map(url -> (isNew ? name : member.getName()) + "=" + url);
        })
        .collect(Collectors.joining(","));
  }

  /** Returns the client URL of the only voter, or empty unless there is exactly one. */
  public Optional<String> soleVoterUrl() throws IOException, InterruptedException {
    List<Member> voters = all().stream().filter(EtcdMembership::isVoter).toList();
    return voters.size() == 1 ? Optional.of(voters.getFirst().getClientURLs(0)) : Optional.empty();
  }

  /**
   * Promotes the member with this peer URL once it has caught up, unless that would result in two
   * voters.
   *
   * @return whether the member is now a voter
   */
  public boolean promoteWhenReady(String peerUrl) throws IOException, InterruptedException {
    Optional<Member> member = findByPeerUrl(peerUrl);
    if (member.isEmpty() || all().stream().filter(EtcdMembership::isVoter).count() < 2) {
      return false;
    }
    promote(member.get(), CATCH_UP_TIMEOUT);
    return true;
  }

  private void promote(Member learner, Duration timeout) throws IOException, InterruptedException {
    String name = learner.getName().isEmpty() ? learner.getPeerURLs(0) : learner.getName();
    applyChange(
        ("the etcd member %s has not caught up: start it, or remove its host with '%s reset"
                + " --lost %s'")
            .formatted(name, ProgramName.NAME, name),
        timeout,
        EtcdError.MEMBER_NOT_LEARNER,
        () -> {
          // A learner can catch up before it has published its name and client URLs. Without them,
          // the next member cannot name it, and it does not count as a voter.
          if (requestAll().stream()
              .anyMatch(one -> one.getID() == learner.getID() && one.getClientURLsCount() == 0)) {
            throw EtcdError.LEARNER_NOT_READY.asException();
          }
          return client
              .cluster()
              .memberPromote(MemberPromoteRequest.newBuilder().setID(learner.getID()).build());
        });
  }

  private void remove(Member member) throws IOException, InterruptedException {
    applyChange(
        "cannot remove the etcd member " + member.getName(),
        CHANGE_TIMEOUT,
        EtcdError.MEMBER_NOT_FOUND,
        () ->
            client
                .cluster()
                .memberRemove(MemberRemoveRequest.newBuilder().setID(member.getID()).build()));
  }

  /**
   * Removes the member with this peer URL. If it is the only voter, a learner is promoted first.
   *
   * @return whether other members remain; the last member is never removed
   */
  public boolean leave(String peerUrl) throws IOException, InterruptedException {
    Optional<Member> leaving = findByPeerUrl(peerUrl);
    List<Member> others =
        all().stream().filter(member -> !member.getPeerURLsList().contains(peerUrl)).toList();
    if (leaving.isPresent() && !others.isEmpty()) {
      if (others.stream().noneMatch(EtcdMembership::isVoter)) {
        promote(others.getFirst(), CHANGE_TIMEOUT);
      }
      remove(leaving.get());
    }
    return !others.isEmpty();
  }

  /** Updates a member that was first started with an address that other hosts cannot reach. */
  public void updatePeerUrl(String peerUrl, String to) throws IOException, InterruptedException {
    Optional<Member> member = findByPeerUrl(peerUrl);
    if (member.isPresent()) {
      applyChange(
          "cannot update the etcd member's peer URL",
          CHANGE_TIMEOUT,
          EtcdError.PEER_URL_EXIST,
          () ->
              client
                  .cluster()
                  .memberUpdate(
                      MemberUpdateRequest.newBuilder()
                          .setID(member.get().getID())
                          .addPeerURLs(to)
                          .build()));
    }
  }

  /**
   * Retries a membership change until it succeeds.
   *
   * @param alreadyDone the error that means the change was already made, by another client or an
   *     earlier attempt
   */
  private static void applyChange(
      String failure, Duration timeout, EtcdError alreadyDone, Supplier<Message> request)
      throws IOException, InterruptedException {
    withRetries(
        failure,
        timeout,
        () -> {
          try {
            return Optional.of(request.get());
          } catch (StatusRuntimeException e) {
            if (alreadyDone.message().equals(e.getStatus().getDescription())) {
              return Optional.empty();
            }
            throw e;
          }
        });
  }

  /** Retries a request while it fails with a transient error. */
  private static <T> T withRetries(String failure, Supplier<T> request)
      throws IOException, InterruptedException {
    return withRetries(failure, CHANGE_TIMEOUT, request);
  }

  private static <T> T withRetries(String failure, Duration timeout, Supplier<T> request)
      throws IOException, InterruptedException {
    try {
      return new Poller(timeout, RETRY_INTERVAL).retry(request::get, EtcdMembership::isTransient);
    } catch (StatusRuntimeException e) {
      throw toIoException(failure, e);
    }
  }

  private static boolean isTransient(Exception error) {
    Status status = Status.fromThrowable(error);
    return TRANSIENT_ERRORS.contains(String.valueOf(status.getDescription()))
        || UNAVAILABLE_CODES.contains(status.getCode());
  }

  @Override
  public void close() {
    client.close();
  }
}
