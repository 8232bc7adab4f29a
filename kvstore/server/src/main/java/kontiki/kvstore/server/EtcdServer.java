package kontiki.kvstore.server;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import kontiki.base.time.Poller;
import kontiki.kvstore.server.auth.TokenProvider;
import kontiki.kvstore.server.corruption.CorruptionCheck;
import kontiki.kvstore.server.membership.MemberPublisher;
import kontiki.kvstore.server.raft.RaftNode;
import kontiki.kvstore.server.raft.RaftStatus;
import kontiki.kvstore.server.raft.storage.CorruptionErrors;
import kontiki.pki.transport.TlsIdentity;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A running member: its data directory, raft node and client listeners. Started and closed once;
 * all other methods are thread-safe.
 */
public final class EtcdServer implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(EtcdServer.class);

  private final EtcdConfig config;
  private final OpenedMember member;
  private final MemberComponents components;
  private final ClientServices services;
  private final ClientListeners server;
  private boolean closed;

  private EtcdServer(EtcdConfig config, InstantSource clock, Consumer<Throwable> onFault)
      throws IOException {
    this.config = config;
    TlsIdentity clientIdentity = MemberCertificates.forClients(config, clock);
    TlsIdentity peerIdentity = MemberCertificates.forPeers(config.peers().tls(), clock);
    TlsIdentity outgoingIdentity =
        MemberCertificates.forOutgoing(config.peers().tls(), peerIdentity, clock);
    TokenProvider tokens = TokenProvider.of(config.services().auth(), clock, System::nanoTime);
    this.member = OpenedMember.open(config, outgoingIdentity, clock);
    var credentials = new MemberComponents.Credentials(peerIdentity, outgoingIdentity, tokens);
    this.components = new MemberComponents(config, member, credentials, clock, onFault);
    components.start();
    this.services = new ClientServices(config, components, clock);
    RaftNode node = components.node;
    if (member.isRestart() && node.members().view().voters().size() > 1) {
      new StartupCatchUp(() -> node.role().hasLeader(), node.reads()::barrier)
          .await(components.limits.noLeaderTimeout(), StartupCatchUp.TIMEOUT);
    }
    checkForCorruption();
    this.server = services.listen(clientIdentity);
  }

  /**
   * Starts a member. Use {@link #awaitReady} to wait until it is ready.
   *
   * @param onFault called once on a fatal error; the process must then exit
   * @throws EtcdMemberStartException if the member cannot start with this configuration
   */
  public static EtcdServer start(
      EtcdConfig config, InstantSource clock, Consumer<Throwable> onFault) {
    try {
      return new EtcdServer(config, clock, onFault);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns the bound client addresses, with the actual ports. */
  public List<InetSocketAddress> clientAddresses() {
    return server.addresses();
  }

  /** Waits until the cluster has a leader and this member has published its client URLs. */
  public boolean awaitReady(Duration timeout) throws InterruptedException {
    var poller = new Poller(timeout, Duration.ofMillis(10));
    List<String> urls = advertisedClientUrls();
    MemberPublisher introduction = new MemberPublisher(node(), member.identity(), urls);
    while (!poller.isExpired()) {
      if (role().hasLeader() && introduction.tryPublish()) {
        LOG.info(
            "ready to serve client requests name={} member={} cluster={} urls={}",
            member.self().getName(),
            Long.toHexString(member.self().getID()),
            Long.toHexString(member.identity().clusterId()),
            urls);
        return true;
      }
      poller.pause();
    }
    return false;
  }

  /** Returns the client URLs to advertise, with port 0 replaced by the bound port. */
  private List<String> advertisedClientUrls() {
    return config.clients().advertise().stream()
        .map(url ->
            url.startsWith("http") && url.endsWith(":0")
                ? url.replaceFirst("0$", "" + clientAddresses().getFirst().getPort())
                : url)
        .toList();
  }

  /** Returns this member's current raft role. */
  public RaftStatus role() {
    return components.node.role();
  }

  String lastLogEntry() {
    return components.lastLogEntry();
  }

  RaftNode node() {
    return components.node;
  }

  CorruptionCheck corruption() {
    return components.corruption;
  }

  @Override
  public void close() {
    synchronized (this) {
      if (closed) {
        return;
      }
      closed = true;
    }
    // Clients then wait milliseconds for a new leader instead of seconds.
    var _ = components.membership.transferLeadership();
    components.hub.close();
    server.closeWhenIdle(services::isBusy);
    services.close();
    components.close();
  }

  /** Runs after the catch-up, because members compare only at the same compact revision. */
  private void checkForCorruption() {
    try {
      components.corruption.start();
    } catch (RuntimeException e) {
      components.hub.close();
      services.close();
      components.close();
      EtcdMemberStartException damage = CorruptionErrors.find(e);
      throw damage == null ? e : damage;
    }
  }

  /**
   * Like {@link #close}, for a process that exits next. Returns when the store is closed, because
   * Ratis then waits up to a second for its idle log thread. What the log has acknowledged is
   * already on disk.
   */
  void closeBeforeExit() {
    var closing = CompletableFuture.runAsync(this::close, Thread.ofPlatform().daemon()::start);
    var _ = CompletableFuture.anyOf(closing, components.node.storeClosed()).join();
  }
}
