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
import kontiki.kvstore.server.raft.PeerQuestions;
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

class PeerConnectionsTest {
  private static final long MEMBER = 7;
  private static final PeerLimits LIMITS = limits(Duration.ofSeconds(20));

  private static PeerLimits limits(Duration connect) {
    Duration enough = Duration.ofMinutes(1);
    return new PeerLimits(1 << 20, connect, enough, enough, Duration.ofHours(1));
  }

  @TempDir Path folder;
  private TlsIdentity identity;
  private PeerConnections connections;

  @BeforeEach
  void connect() {
    PkiDirectory pki =
        PkiDirectory.create(
            folder,
            ClusterPlan.of(
                List.of(new ClusterPlan.Member("m1", List.of("127.0.0.1"))), List.of(), List.of()),
            InstantSource.system());
    identity =
        TlsIdentity.load(
            pki.certificate(CertificateSet.STORE_PEER, "m1"),
            pki.key(CertificateSet.STORE_PEER, "m1"),
            pki.authority(CertificateSet.STORE_PEER));
    connections = new PeerConnections(1, identity, LIMITS);
  }

  @AfterEach
  void close() {
    connections.close();
  }

  /** Responds to cluster ID requests with its number, and ignores other calls. */
  private static final class Member implements FrameHandler, AutoCloseable {
    private final LinkedBlockingQueue<FrameConnection> silent = new LinkedBlockingQueue<>();
    private final long number;
    private final FrameServer server;

    Member(long number, TlsIdentity identity) throws IOException {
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
      if (PeerCall.of(in.get()) == PeerCall.CLUSTER) {
        connection.send(
            PeerCall.ANSWER.header(in.getLong()),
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
  void aMemberIsFoundWhereItHasMovedTo() throws Exception {
    try (Member after = new Member(2, identity)) {
      try (Member before = new Member(1, identity)) {
        connections.know(MEMBER, before.address());
        assertThat(connections.clusterOf(MEMBER).get()).isEqualTo(1);
        // The address in the Raft configuration is older than the one in the member table.
        connections.meet(MEMBER, "127.0.0.1:1");
        connections.know(MEMBER, after.address());
        // The address is updated before the member moves.
        assertThat(connections.clusterOf(MEMBER).get()).isEqualTo(1);
        CompletableFuture<ByteBuffer> last = connections.ask(9, MEMBER, new byte[1]);
        before.silent.take().close();
        assertThatThrownBy(last::get).hasCauseInstanceOf(ClosedChannelException.class);
      }
      assertThat(connections.clusterOf(MEMBER).get()).isEqualTo(2);
    }
  }

  @Test
  void aSlowHandshakeHoldsUpNoCallAndServesTheNextOnes() throws Exception {
    try (Member member = new Member(1, identity);
        SlowWay way = new SlowWay(member.server.address().getPort());
        PeerConnections impatient =
            new PeerConnections(1, identity, limits(Duration.ofMillis(100)))) {
      impatient.know(MEMBER, way.address());
      assertThatThrownBy(() -> impatient.clusterOf(MEMBER).get())
          .hasCauseInstanceOf(ConnectException.class);
      way.open();
      CompletableFuture<Long> answer = impatient.clusterOf(MEMBER);
      while (answer.handle((_, failure) -> failure != null).get()) {
        answer = impatient.clusterOf(MEMBER);
      }
      assertThat(answer.get()).isEqualTo(1);
      assertThat(way.connections()).isEqualTo(1);
    }
  }

  @Test
  void aMemberThatStartsAsksWhoeverTakesConnectionsUntilItAnswers() throws Exception {
    Duration moment = Duration.ofMillis(100);
    RaftSettings impatient =
        new RaftSettings(moment.dividedBy(2), moment, moment, LIMITS.maxFrameBytes(), 1, 1);
    try (Member member = new Member(1, identity);
        SlowWay way = new SlowWay(member.server.address().getPort())) {
      List<URI> members = List.of(URI.create("https://" + way.address()));
      CompletableFuture<Optional<Long>> answer =
          CompletableFuture.supplyAsync(
              () -> new PeerQuestions(identity, impatient).cluster(members, Duration.ofMinutes(2)));
      while (way.connections() < 2 && !answer.isDone()) {
        Thread.yield();
      }
      way.open();
      assertThat(answer.get()).contains(1L);
    }
  }

  @Test
  void whoMovesWhileItsHandshakeHangsIsFoundAtOnce() throws Exception {
    try (Member member = new Member(1, identity);
        SlowWay before = new SlowWay(member.server.address().getPort())) {
      connections.know(MEMBER, before.address());
      CompletableFuture<Long> answer = connections.clusterOf(MEMBER);
      before.awaitConnection();
      connections.know(MEMBER, member.address());
      assertThat(answer.get()).isEqualTo(1);
    }
  }

  @Test
  void whoAsksHearsThatTheConnectionWasLostAndMayAskAgain() throws Exception {
    try (Member member = new Member(1, identity)) {
      connections.know(MEMBER, member.address());
      CompletableFuture<ByteBuffer> unanswered = connections.ask(9, MEMBER, new byte[1]);
      member.silent.take().close();
      assertThatThrownBy(unanswered::get)
          .isInstanceOf(ExecutionException.class)
          .hasCauseInstanceOf(ClosedChannelException.class);
      assertThat(connections.clusterOf(MEMBER).get()).isEqualTo(1);
    }
  }

  @Test
  void itIsCertainThatNobodyHeardWhereNobodyListens() throws Exception {
    String address;
    try (Member member = new Member(1, identity)) {
      address = member.address();
    }
    connections.know(MEMBER, address);
    assertThatThrownBy(() -> connections.clusterOf(MEMBER).get())
        .isInstanceOf(ExecutionException.class)
        .hasRootCauseInstanceOf(ConnectException.class);
    assertThatThrownBy(() -> connections.clusterOf(MEMBER + 1).get())
        .isInstanceOf(ExecutionException.class)
        .hasCauseInstanceOf(ConnectException.class);
  }
}
