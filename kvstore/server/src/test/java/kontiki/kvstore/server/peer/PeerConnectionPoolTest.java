package kontiki.kvstore.server.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import kontiki.kvstore.server.raft.BootstrapPeerClient;
import kontiki.kvstore.server.raft.RaftSettings;
import kontiki.pki.ca.CertificateSet;
import kontiki.pki.ca.ClusterPlan;
import kontiki.pki.ca.PkiDirectory;
import kontiki.pki.transport.FrameConnection;
import kontiki.pki.transport.FrameHandler;
import kontiki.pki.transport.FrameServer;
import kontiki.pki.transport.TlsIdentity;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PeerConnectionPoolTest {
  private static final long MEMBER = 7;
  private static final PeerLimits LIMITS = limits(Duration.ofSeconds(20));

  private static PeerLimits limits(Duration connect) {
    Duration enough = Duration.ofMinutes(1);
    return new PeerLimits(1 << 20, connect, enough, enough, Duration.ofHours(1));
  }

  @TempDir Path directory;
  private TlsIdentity identity;
  private PeerConnectionPool connections;

  @BeforeEach
  void connect() {
    PkiDirectory pki =
        PkiDirectory.create(
            directory,
            ClusterPlan.of(
                List.of(new ClusterPlan.Member("m1", List.of("127.0.0.1"))), List.of(), List.of()),
            InstantSource.system());
    identity =
        TlsIdentity.load(
            pki.certificate(CertificateSet.STORE_PEER, "m1"),
            pki.key(CertificateSet.STORE_PEER, "m1"),
            pki.caCertificate(CertificateSet.STORE_PEER));
    connections = new PeerConnectionPool(1, identity, LIMITS);
  }

  @AfterEach
  void close() {
    connections.close();
  }

  /** Responds to cluster ID requests with its number, and ignores other calls. */
  private static final class FakeMember implements FrameHandler, AutoCloseable {
    private final LinkedBlockingQueue<FrameConnection> silent = new LinkedBlockingQueue<>();
    private final long number;
    private final FrameServer server;

    FakeMember(long number, TlsIdentity identity) throws IOException {
      this.number = number;
      this.server =
          FrameServer.start(
              "member-" + number,
              List.of(new InetSocketAddress("127.0.0.1", 0)),
              identity,
              LIMITS.maxFrameBytes(),
              this);
    }

    String address() {
      return "127.0.0.1:" + server.address().getPort();
    }

    @Override
    public void received(FrameConnection connection, byte[] frame) {
      ByteBuffer in = ByteBuffer.wrap(frame);
      if (PeerFrameType.of(in.get()) == PeerFrameType.CLUSTER) {
        connection.send(
            PeerFrameType.RESPONSE.header(in.getLong()),
            ByteBuffer.allocate(Long.BYTES).putLong(number).array());
      } else {
        silent.add(connection);
      }
    }

    @Override
    public void closed(FrameConnection connection) {}

    @Override
    public void close() {
      server.close();
    }
  }

  @Test
  void reachesMemberAtNewAddress() throws Exception {
    try (FakeMember after = new FakeMember(2, identity)) {
      try (FakeMember before = new FakeMember(1, identity)) {
        connections.setAddress(MEMBER, before.address());
        assertThat(connections.clusterOf(MEMBER).get()).isEqualTo(1);
        // The address in the Raft configuration is older than the one in the member table.
        connections.addIfAbsent(MEMBER, "127.0.0.1:1");
        connections.setAddress(MEMBER, after.address());
        // The address is updated before the member moves.
        assertThat(connections.clusterOf(MEMBER).get()).isEqualTo(1);
        CompletableFuture<ByteBuffer> last = connections.request(9, MEMBER, new byte[1]);
        before.silent.take().close();
        assertThatThrownBy(last::get).hasCauseInstanceOf(ClosedChannelException.class);
      }
      assertThat(connections.clusterOf(MEMBER).get()).isEqualTo(2);
    }
  }

  @Test
  void slowHandshakeBlocksNoCallAndServesLaterCalls() throws Exception {
    try (FakeMember member = new FakeMember(1, identity);
        StallingProxy way = new StallingProxy(member.server.address().getPort());
        PeerConnectionPool impatient =
            new PeerConnectionPool(1, identity, limits(Duration.ofMillis(100)))) {
      impatient.setAddress(MEMBER, way.address());
      assertThatThrownBy(() -> impatient.clusterOf(MEMBER).get())
          .hasCauseInstanceOf(ConnectException.class);
      way.open();
      CompletableFuture<Long> response = impatient.clusterOf(MEMBER);
      while (response.handle((_, failure) -> failure != null).get()) {
        response = impatient.clusterOf(MEMBER);
      }
      assertThat(response.get()).isEqualTo(1);
      assertThat(way.connections()).isEqualTo(1);
    }
  }

  @Test
  void bootstrapRetriesListeningPeerUntilItResponds() throws Exception {
    Duration moment = Duration.ofMillis(100);
    RaftSettings impatient =
        new RaftSettings(moment.dividedBy(2), moment, moment, LIMITS.maxFrameBytes(), 1, 1);
    try (FakeMember member = new FakeMember(1, identity);
        StallingProxy way = new StallingProxy(member.server.address().getPort())) {
      List<URI> members = List.of(URI.create("https://" + way.address()));
      CompletableFuture<Optional<Long>> response =
          CompletableFuture.supplyAsync(() ->
              new BootstrapPeerClient(identity, impatient)
                  .fetchGroupId(members, Duration.ofMinutes(2)));
      while (way.connections() < 2 && !response.isDone()) {
        Thread.yield();
      }
      way.open();
      assertThat(response.get()).contains(1L);
    }
  }

  @Test
  void addressChangeAbandonsHungHandshake() throws Exception {
    try (FakeMember member = new FakeMember(1, identity);
        StallingProxy before = new StallingProxy(member.server.address().getPort())) {
      connections.setAddress(MEMBER, before.address());
      CompletableFuture<Long> response = connections.clusterOf(MEMBER);
      before.awaitConnection();
      connections.setAddress(MEMBER, member.address());
      assertThat(response.get()).isEqualTo(1);
    }
  }

  @Test
  void lostConnectionFailsCallAndAllowsRetry() throws Exception {
    try (FakeMember member = new FakeMember(1, identity)) {
      connections.setAddress(MEMBER, member.address());
      CompletableFuture<ByteBuffer> unanswered = connections.request(9, MEMBER, new byte[1]);
      member.silent.take().close();
      assertThatThrownBy(unanswered::get)
          .isInstanceOf(ExecutionException.class)
          .hasCauseInstanceOf(ClosedChannelException.class);
      assertThat(connections.clusterOf(MEMBER).get()).isEqualTo(1);
    }
  }

  @Test
  void refusedConnectionIsReportedAsNeverSent() throws Exception {
    String address;
    try (FakeMember member = new FakeMember(1, identity)) {
      address = member.address();
    }
    connections.setAddress(MEMBER, address);
    assertThatThrownBy(() -> connections.clusterOf(MEMBER).get())
        .isInstanceOf(ExecutionException.class)
        .hasRootCauseInstanceOf(ConnectException.class);
    assertThatThrownBy(() -> connections.clusterOf(MEMBER + 1).get())
        .isInstanceOf(ExecutionException.class)
        .hasCauseInstanceOf(ConnectException.class);
  }
}
