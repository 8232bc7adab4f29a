package kontiki.kvstore.server.raft;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import kontiki.kvstore.server.peer.PeerConnections;
import kontiki.pki.transport.TlsIdentity;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Queries members by address before this member has joined, and uses the first response. A member
 * that accepts connections is retried until it responds, which can be slow on a busy host.
 * Thread-safe; every call blocks.
 */
public final class PeerQuestions {
  private static final Logger LOG = LoggerFactory.getLogger(PeerQuestions.class);

  /** Addresses the request to whichever member listens at the address. */
  private static final long WHOEVER = 0;

  private static final int CONNECT_MILLIS = 500;
  private static final long AGAIN_MILLIS = 50;

  private final TlsIdentity identity;
  private final RaftSettings settings;

  public PeerQuestions(TlsIdentity identity, RaftSettings settings) {
    this.identity = identity;
    this.settings = settings;
  }

  /** Returns the cluster ID, or empty if no member responded in time. */
  public Optional<Long> cluster(List<URI> members, Duration patience) {
    return first(members, patience, PeerConnections::clusterOf);
  }

  /**
   * Returns the response to {@link PeerMessage.Standing}, or empty if no member responded in time.
   */
  public Optional<ByteBuffer> standing(
      long clusterId, long member, List<URI> members, Duration patience) {
    byte[] question = new PeerMessage.Standing(member).encode();
    return first(
        members,
        patience,
        (connections, place) -> connections.askAt(place, clusterId, WHOEVER, question));
  }

  /** Member IDs are not known yet, so connections are keyed by list position. */
  private <T> Optional<T> first(
      List<URI> members,
      Duration patience,
      BiFunction<PeerConnections, Long, CompletableFuture<T>> question) {
    CompletableFuture<Optional<T>> found = new CompletableFuture<>();
    try (PeerConnections connections = new PeerConnections(0, identity, settings.peerLimits())) {
      List<CompletableFuture<Void>> asked = new ArrayList<>();
      for (int i = 0; i < members.size(); i++) {
        long place = i;
        URI member = members.get(i);
        connections.know(place, member.getHost() + ":" + member.getPort());
        asked.add(
            CompletableFuture.runAsync(
                () -> ask(member, () -> question.apply(connections, place), found),
                Thread::startVirtualThread));
      }
      var _ =
          CompletableFuture.allOf(asked.toArray(CompletableFuture[]::new))
              .thenRun(() -> found.complete(Optional.empty()));
      return found
          .completeOnTimeout(Optional.empty(), patience.toMillis(), TimeUnit.MILLISECONDS)
          .join();
    }
  }

  /** Gives up silently on a member that is not running, because another member may respond. */
  private <T> void ask(
      URI member, Supplier<CompletableFuture<T>> question, CompletableFuture<Optional<T>> found) {
    long patience = settings.peerLimits().silence().toMillis();
    while (!found.isDone()) {
      try {
        T answer = question.get().orTimeout(patience, TimeUnit.MILLISECONDS).join();
        found.complete(Optional.of(answer));
      } catch (CompletionException noAnswer) {
        LOG.debug("no response member={}", member, noAnswer);
        if (!listens(member) || !pause()) {
          return;
        }
      }
    }
  }

  private static boolean pause() {
    try {
      Thread.sleep(AGAIN_MILLIS);
      return true;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  /** Returns whether the address accepts connections, in which case a retry is worthwhile. */
  private static boolean listens(URI member) {
    try (Socket socket = new Socket()) {
      socket.connect(new InetSocketAddress(member.getHost(), member.getPort()), CONNECT_MILLIS);
      return true;
    } catch (IOException nobody) {
      return false;
    }
  }
}
