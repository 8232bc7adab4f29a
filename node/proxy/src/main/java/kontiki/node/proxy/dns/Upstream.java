package kontiki.node.proxy.dns;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import kontiki.node.proxy.dns.Answer.Code;
import kontiki.node.proxy.dns.Query.Edns;
import org.jspecify.annotations.Nullable;

/**
 * Forwards queries for external names to upstream servers, with a timeout and a limit on concurrent
 * queries. Responses are cached for their TTL, up to a short maximum. Thread-safe.
 */
final class Upstream {

  /** The maximum number of concurrent upstream queries. Further queries fail. */
  static final int IN_FLIGHT_LIMIT = 256;

  static final int CACHE_LIMIT = 1024;
  private static final int CACHED_OCTETS_LIMIT = 4096;
  private static final int LONGEST_CACHED_SECONDS = 30;
  private static final Duration PATIENCE = Duration.ofSeconds(2);

  /**
   * The timeout for a server that failed the previous query. Resolvers try twice and give up after
   * 5 s.
   */
  private static final Duration LESS_PATIENCE = Duration.ofMillis(500);

  /**
   * Consecutive failures before backing off. One lost packet does not mean that a server is down.
   */
  private static final int SILENT_AFTER = 2;

  /** How long a failing server is skipped before one query probes it again. */
  private static final Duration LEFT_ALONE = Duration.ofSeconds(1);

  private static final int SERVFAIL = Code.SERVFAIL.ordinal();
  private static final int NXDOMAIN = Code.NXDOMAIN.ordinal();
  private static final int REFUSED = Code.REFUSED.ordinal();

  private final Supplier<List<InetSocketAddress>> servers;
  private final InstantSource clock;
  private final RandomGenerator random;
  private final Semaphore free = new Semaphore(IN_FLIGHT_LIMIT);
  private final Map<Key, Cached> cache =
      new LinkedHashMap<>(16, 0.75f, true) {
        private static final long serialVersionUID = 1;

        @Override
        protected boolean removeEldestEntry(Map.Entry<Key, Cached> eldest) {
          return size() > CACHE_LIMIT;
        }
      };
  private final Map<InetSocketAddress, Silence> silences = new ConcurrentHashMap<>();
  private volatile @Nullable InetSocketAddress preferred;

  private record Key(Query query, Transport transport) {}

  private record Cached(Reply reply, Instant since) {}

  /** The number of consecutive failures of a server, and the start of its backoff. */
  private record Silence(int questions, Instant since) {}

  /**
   * Creates a resolver.
   *
   * @param servers the upstream servers, read for each query; may be empty
   * @param random generates query IDs, which must be unpredictable to prevent spoofing
   */
  Upstream(Supplier<List<InetSocketAddress>> servers, InstantSource clock, RandomGenerator random) {
    this.servers = servers;
    this.clock = clock;
    this.random = random;
  }

  /**
   * Returns the response for a client. Without upstream servers it is REFUSED, which resolvers do
   * not retry here.
   */
  byte[] answer(Query query, Transport transport) {
    Query plain = plain(query);
    Key key = new Key(plain, transport);
    Cached cached;
    synchronized (cache) {
      cached = cache.get(key);
    }
    if (cached != null) {
      long age = Duration.between(cached.since(), clock.instant()).toSeconds();
      if (age >= 0 && age < Math.min(cached.reply().seconds(), LONGEST_CACHED_SECONDS)) {
        return cached.reply().to(query, (int) age);
      }
    }
    List<InetSocketAddress> all = servers.get();
    if (all.isEmpty()) {
      return MessageWriter.answer(query, Answer.of(Code.REFUSED), query.datagramOctets());
    }
    Optional<Reply> reply = ask(plain, transport, all);
    reply
        .filter(Upstream::mayBeKept)
        .ifPresent(one -> {
          synchronized (cache) {
            cache.put(key, new Cached(one, clock.instant()));
          }
        });
    return reply
        .map(one -> one.to(query, 0))
        .orElseGet(
            () -> MessageWriter.answer(query, Answer.of(Code.SERVFAIL), query.datagramOctets()));
  }

  /**
   * Returns the addresses of a name and the CNAMEs that lead to them, or an empty list on failure.
   */
  List<DnsRecord> addresses(DnsName name, int type) {
    Query query = new Query(0, Query.RECURSION_DESIRED, name, type, Query.IN, Optional.empty());
    List<InetSocketAddress> all = servers.get();
    try {
      Optional<Reply> reply = ask(query, Transport.UDP, all);
      if (reply.filter(Reply::isTruncated).isPresent()) {
        reply = ask(query, Transport.TCP, all);
      }
      return reply.isPresent() ? reply.get().records() : List.of();
    } catch (MalformedMessageException unusable) {
      return List.of();
    }
  }

  /** Normalizes a query, so that clients that can share a response have the same cache key. */
  private static Query plain(Query query) {
    return new Query(
        0,
        query.flags() & (Query.RECURSION_DESIRED | Query.CHECKING_DISABLED),
        query.name().lower(),
        query.type(),
        query.dnsClass(),
        query.edns().map(edns -> new Edns(query.datagramOctets(), 0, edns.signatures())));
  }

  private static boolean mayBeKept(Reply reply) {
    return (reply.code() == 0 || reply.code() == NXDOMAIN)
        && !reply.isTruncated()
        && reply.seconds() > 0
        && reply.message().length <= CACHED_OCTETS_LIMIT;
  }

  private Optional<Reply> ask(Query query, Transport transport, List<InetSocketAddress> all) {
    if (!free.tryAcquire()) {
      return Optional.empty();
    }
    try {
      Optional<Reply> refusal = Optional.empty();
      for (InetSocketAddress server : inOrder(all)) {
        if (!mayAnswer(server)) {
          continue;
        }
        byte[] sent = MessageWriter.question(query, random.nextInt(1 << 16));
        try {
          Reply reply =
              switch (transport) {
                case UDP -> byDatagram(server, sent, patience(server));
                case TCP -> byStream(server, sent, patience(server));
              };
          silences.remove(server);
          if (reply.code() != SERVFAIL && reply.code() != REFUSED) {
            preferred = server;
            return Optional.of(reply);
          }
          refusal = Optional.of(reply);
        } catch (IOException | MalformedMessageException unusable) {
          // Try the next server. The client gets an error if all of them fail.
          preferred = null;
          silences.merge(
              server,
              new Silence(1, clock.instant()),
              (before, one) -> new Silence(before.questions + 1, one.since));
        }
      }
      return refusal;
    } finally {
      free.release();
    }
  }

  /**
   * Returns whether to query a server, since waiting for one that is down delays a pod. After the
   * backoff, exactly one caller gets true.
   */
  private boolean mayAnswer(InetSocketAddress server) {
    Silence silence = silences.get(server);
    if (silence == null || silence.questions < SILENT_AFTER) {
      return true;
    }
    Instant now = clock.instant();
    return !now.isBefore(silence.since.plus(LEFT_ALONE))
        && silences.replace(server, silence, new Silence(silence.questions, now.plus(PATIENCE)));
  }

  private int patience(InetSocketAddress server) {
    Silence silence = silences.get(server);
    boolean isDoubtful = silence != null && silence.questions < SILENT_AFTER;
    return Math.toIntExact((isDoubtful ? LESS_PATIENCE : PATIENCE).toMillis());
  }

  /** Puts the server that responded last first, so that a dead server costs only one timeout. */
  private List<InetSocketAddress> inOrder(List<InetSocketAddress> all) {
    InetSocketAddress first = preferred;
    if (first == null || !all.contains(first)) {
      return all;
    }
    List<InetSocketAddress> ordered = new ArrayList<>(all);
    ordered.remove(first);
    ordered.addFirst(first);
    return ordered;
  }

  /** Uses a new socket for each query, so that an attacker must also guess the source port. */
  private static Reply byDatagram(InetSocketAddress server, byte[] sent, int millis)
      throws IOException, MalformedMessageException {
    try (DatagramSocket socket = new DatagramSocket()) {
      socket.connect(server);
      socket.setSoTimeout(millis);
      socket.send(new DatagramPacket(sent, sent.length));
      byte[] buffer = new byte[CACHED_OCTETS_LIMIT];
      DatagramPacket packet = new DatagramPacket(buffer, buffer.length);
      socket.receive(packet);
      return Reply.read(Arrays.copyOf(buffer, packet.getLength()), sent);
    }
  }

  private static Reply byStream(InetSocketAddress server, byte[] sent, int millis)
      throws IOException, MalformedMessageException {
    try (Socket socket = new Socket()) {
      socket.connect(server, millis);
      socket.setSoTimeout(millis);
      Frames.write(socket, sent);
      return Reply.read(Frames.read(socket), sent);
    }
  }
}
