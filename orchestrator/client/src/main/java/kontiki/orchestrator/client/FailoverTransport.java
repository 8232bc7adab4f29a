package kontiki.orchestrator.client;

import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends requests to the first ready API server in a list. A request that could not be sent goes to
 * the next server immediately; any other failure is thrown to the caller, which may retry. Streams
 * to a failed server are closed, even if its host vanished without closing the connection, so that
 * watches restart on another server. Thread-safe.
 */
final class FailoverTransport implements ApiTransport {
  private static final Logger LOG = LoggerFactory.getLogger(FailoverTransport.class);

  /** How often the servers are probed. */
  static final Duration LOOK = Duration.ofSeconds(5);

  /** More than one failed probe is needed, so that a briefly busy server keeps its clients. */
  private static final int MISSES = 2;

  private static final ApiRequest READY =
      ApiRequest.get("/readyz").withTimeout(Duration.ofSeconds(3));

  private final Supplier<List<URI>> known;
  private final Function<URI, ApiTransport> opener;
  private final Map<URI, ApiTransport> open = new HashMap<>();
  private final Thread looking = Thread.ofVirtual().name("api-servers").unstarted(this::run);
  private URI current;
  private int misses;

  /**
   * @param known supplies the servers, never an empty list; called repeatedly
   * @param opener creates the transport for a server
   */
  FailoverTransport(Supplier<List<URI>> known, Function<URI, ApiTransport> opener) {
    this.known = known;
    this.opener = opener;
    this.current = known.get().getFirst();
  }

  /** Starts probing the servers until this transport is closed. */
  FailoverTransport start() {
    looking.start();
    return this;
  }

  @Override
  public String server() {
    return current().toString();
  }

  private synchronized URI current() {
    return current;
  }

  private synchronized ApiTransport to(URI server) {
    return open.computeIfAbsent(server, opener);
  }

  @Override
  public Answer send(ApiRequest request) throws IOException, InterruptedException {
    URI first = current();
    List<URI> others = new ArrayList<>(known.get());
    others.remove(first);
    try {
      return to(first).send(request);
    } catch (IOException failed) {
      if (others.isEmpty() || !OneConnection.isUnsent(failed)) {
        throw failed;
      }
      return sendTo(others, first, request, failed);
    }
  }

  private Answer sendTo(List<URI> others, URI dead, ApiRequest request, IOException failure)
      throws IOException, InterruptedException {
    for (URI other : others) {
      try {
        Answer answer = to(other).send(request);
        leave(dead, other);
        return answer;
      } catch (IOException failed) {
        if (!OneConnection.isUnsent(failed)) {
          throw failed;
        }
        failure.addSuppressed(failed);
      }
    }
    throw failure;
  }

  /** Switches to another server and cancels the requests still pending on the failed one. */
  private void leave(URI dead, URI next) {
    ApiTransport left;
    synchronized (this) {
      if (!current.equals(dead)) {
        return;
      }
      current = next;
      left = open.remove(dead);
    }
    LOG.info("event=server-changed from={} to={}", dead, next);
    if (left != null) {
      left.close();
    }
  }

  private void run() {
    try {
      while (true) {
        Thread.sleep(LOOK);
        look();
      }
    } catch (InterruptedException closed) {
      Thread.currentThread().interrupt();
    }
  }

  /** Selects the first ready server. Must be called by one thread only. */
  void look() throws InterruptedException {
    List<URI> servers = known.get();
    URI present = current();
    if (servers.equals(List.of(present))) {
      return;
    }
    boolean isDead = !servers.contains(present);
    for (URI server : servers) {
      if (isReady(server)) {
        misses = 0;
        if (isDead) {
          leave(present, server);
        } else if (!server.equals(present)) {
          comeBack(server);
        }
        return;
      }
      if (server.equals(present)) {
        misses++;
        isDead = misses >= MISSES;
        if (!isDead) {
          return;
        }
      }
    }
  }

  /**
   * Switches to a more preferred server. Streams to the previous one stay open until they finish.
   */
  private synchronized void comeBack(URI server) {
    LOG.info("event=server-changed from={} to={}", current, server);
    current = server;
  }

  private boolean isReady(URI server) throws InterruptedException {
    try (Answer answer = to(server).send(READY)) {
      return answer.status() == 200;
    } catch (IOException absent) {
      return false;
    }
  }

  @Override
  public void close() {
    looking.interrupt();
    List<ApiTransport> all;
    synchronized (this) {
      all = List.copyOf(open.values());
    }
    all.forEach(ApiTransport::close);
  }
}
