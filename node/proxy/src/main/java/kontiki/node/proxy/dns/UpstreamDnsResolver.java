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
import kontiki.base.time.MonotonicClock;
import kontiki.node.proxy.dns.DnsQuery.Edns;
import kontiki.node.proxy.dns.DnsResponse.Code;
import org.jspecify.annotations.Nullable;

/**
 * Forwards queries for external names to upstream servers, with a timeout and a limit on concurrent
 * queries. Responses are cached for their TTL, up to a short maximum. Thread-safe.
 */
final class UpstreamDnsResolver {

  /** The maximum number of concurrent upstream queries. Further queries fail. */
  static final int MAX_IN_FLIGHT = 256;

  static final int MAX_CACHE_ENTRIES = 1024;
  private static final int MAX_CACHED_BYTES = 4096;
  private static final int MAX_CACHE_TTL_SECONDS = 30;
  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  /** For a server that failed the previous query. Resolvers try twice and give up after 5 s. */
  private static final Duration SHORT_TIMEOUT = Duration.ofMillis(500);

  /** Consecutive failures before backing off. One lost packet does not mean a server is down. */
  private static final int FAILURE_THRESHOLD = 2;

  /** How long a failing server is skipped before one query probes it again. */
  private static final Duration BACKOFF = Duration.ofSeconds(1);

  private static final int SERVFAIL = Code.SERVFAIL.ordinal();
  private static final int NXDOMAIN = Code.NXDOMAIN.ordinal();
  private static final int REFUSED = Code.REFUSED.ordinal();

  private final Supplier<List<InetSocketAddress>> servers;
  private final InstantSource clock;
  private final RandomGenerator random;
  private final Semaphore permits = new Semaphore(MAX_IN_FLIGHT);
  private final Map<Key, CacheEntry> cache =
      new LinkedHashMap<>(16, 0.75f, true) {
        private static final long serialVersionUID = 1;

        @Override
        protected boolean removeEldestEntry(Map.Entry<Key, CacheEntry> eldest) {
          return size() > MAX_CACHE_ENTRIES;
        }
      };
  private final Map<InetSocketAddress, FailureState> failures = new ConcurrentHashMap<>();
  private volatile @Nullable InetSocketAddress preferred;

  private record Key(DnsQuery query, DnsTransport transport) {}

  private record CacheEntry(UpstreamDnsResponse response, Instant since) {}

  /** The number of consecutive failures of a server, and the start of its backoff. */
  private record FailureState(int count, Instant since) {}

  /**
   * Creates a resolver.
   *
   * @param servers the upstream servers, read for each query; may be empty
   * @param random generates query IDs, which must be unpredictable to prevent spoofing
   */
  UpstreamDnsResolver(
      Supplier<List<InetSocketAddress>> servers, InstantSource clock, RandomGenerator random) {
    this.servers = servers;
    this.clock = MonotonicClock.of(clock);
    this.random = random;
  }

  /** Returns the cached response for a client, unless it has expired. */
  Optional<byte[]> findCached(DnsQuery query, DnsTransport transport) {
    Key key = new Key(normalize(query), transport);
    CacheEntry cached;
    synchronized (cache) {
      cached = cache.get(key);
    }
    if (cached != null) {
      long age = Duration.between(cached.since(), clock.instant()).toSeconds();
      if (age >= 0 && age < Math.min(cached.response().minTtlSeconds(), MAX_CACHE_TTL_SECONDS)) {
        return Optional.of(cached.response().encodeFor(query, (int) age));
      }
    }
    return Optional.empty();
  }

  /** Returns the messages in the cache, including expired ones. They must not be modified. */
  List<byte[]> cachedResponses() {
    synchronized (cache) {
      return cache.values().stream().map(entry -> entry.response().message()).toList();
    }
  }

  /**
   * Forwards a query, and caches and returns the response. Without upstream servers it is REFUSED,
   * which resolvers do not retry here.
   */
  byte[] resolve(DnsQuery query, DnsTransport transport) {
    DnsQuery normalized = normalize(query);
    Key key = new Key(normalized, transport);
    List<InetSocketAddress> all = servers.get();
    if (all.isEmpty()) {
      return error(query, Code.REFUSED);
    }
    Optional<UpstreamDnsResponse> response = forward(normalized, transport, all);
    if (response.isEmpty()) {
      return error(query, Code.SERVFAIL);
    }
    if (isCacheable(response.get())) {
      synchronized (cache) {
        cache.put(key, new CacheEntry(response.get(), clock.instant()));
      }
    }
    return response.get().encodeFor(query, 0);
  }

  private static byte[] error(DnsQuery query, Code code) {
    return DnsMessageWriter.encodeResponse(query, DnsResponse.of(code), query.maxUdpBytes());
  }

  /** Returns a name's addresses and the CNAMEs that lead to them, or an empty list on failure. */
  List<DnsRecord> addresses(DnsName name, int type) {
    DnsQuery query =
        new DnsQuery(0, DnsQuery.RECURSION_DESIRED, name, type, DnsQuery.IN, Optional.empty());
    List<InetSocketAddress> all = servers.get();
    try {
      Optional<UpstreamDnsResponse> response = forward(query, DnsTransport.UDP, all);
      if (response.filter(UpstreamDnsResponse::isTruncated).isPresent()) {
        response = forward(query, DnsTransport.TCP, all);
      }
      return response.isPresent() ? response.get().records() : List.of();
    } catch (IOException malformed) {
      return List.of();
    }
  }

  /** Normalizes a query, so that clients that can share a response have the same cache key. */
  private static DnsQuery normalize(DnsQuery query) {
    return new DnsQuery(
        0,
        query.flags() & (DnsQuery.RECURSION_DESIRED | DnsQuery.CHECKING_DISABLED),
        query.name().toLowerCase(),
        query.type(),
        query.dnsClass(),
        query.edns().map(edns -> new Edns(query.maxUdpBytes(), 0, edns.dnssecOk())));
  }

  private static boolean isCacheable(UpstreamDnsResponse response) {
    return (response.code() == 0 || response.code() == NXDOMAIN)
        && !response.isTruncated()
        && response.minTtlSeconds() > 0
        && response.message().length <= MAX_CACHED_BYTES;
  }

  private Optional<UpstreamDnsResponse> forward(
      DnsQuery query, DnsTransport transport, List<InetSocketAddress> all) {
    if (!permits.tryAcquire()) {
      return Optional.empty();
    }
    try {
      Optional<UpstreamDnsResponse> errorResponse = Optional.empty();
      for (InetSocketAddress server : preferredFirst(all)) {
        if (!tryAcquireServer(server)) {
          continue;
        }
        byte[] sent = DnsMessageWriter.encodeQuery(query, random.nextInt(1 << 16));
        try {
          UpstreamDnsResponse response =
              switch (transport) {
                case UDP -> exchangeUdp(server, sent, timeoutMillis(server));
                case TCP -> exchangeTcp(server, sent, timeoutMillis(server));
              };
          failures.remove(server);
          if (response.code() != SERVFAIL && response.code() != REFUSED) {
            preferred = server;
            return Optional.of(response);
          }
          errorResponse = Optional.of(response);
        } catch (IOException e) {
          // Try the next server. The client gets an error if all of them fail.
          preferred = null;
          failures.merge(
              server,
              new FailureState(1, clock.instant()),
              (before, one) -> new FailureState(before.count + 1, one.since));
        }
      }
      return errorResponse;
    } finally {
      permits.release();
    }
  }

  /**
   * Returns whether to query a server, since waiting for one that is down delays a pod. After the
   * backoff, exactly one caller gets true.
   */
  private boolean tryAcquireServer(InetSocketAddress server) {
    FailureState failure = failures.get(server);
    if (failure == null || failure.count < FAILURE_THRESHOLD) {
      return true;
    }
    Instant now = clock.instant();
    return !now.isBefore(failure.since.plus(BACKOFF))
        && failures.replace(server, failure, new FailureState(failure.count, now.plus(TIMEOUT)));
  }

  private int timeoutMillis(InetSocketAddress server) {
    FailureState failure = failures.get(server);
    boolean failedRecently = failure != null && failure.count < FAILURE_THRESHOLD;
    return Math.toIntExact((failedRecently ? SHORT_TIMEOUT : TIMEOUT).toMillis());
  }

  /** Puts the server that responded last first, so that a dead server costs only one timeout. */
  private List<InetSocketAddress> preferredFirst(List<InetSocketAddress> all) {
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
  private static UpstreamDnsResponse exchangeUdp(
      InetSocketAddress server, byte[] sent, int timeoutMillis) throws IOException {
    try (DatagramSocket socket = new DatagramSocket()) {
      socket.connect(server);
      socket.setSoTimeout(timeoutMillis);
      socket.send(new DatagramPacket(sent, sent.length));
      byte[] buffer = new byte[MAX_CACHED_BYTES];
      DatagramPacket packet = new DatagramPacket(buffer, buffer.length);
      socket.receive(packet);
      return UpstreamDnsResponse.read(Arrays.copyOf(buffer, packet.getLength()), sent);
    }
  }

  private static UpstreamDnsResponse exchangeTcp(
      InetSocketAddress server, byte[] sent, int timeoutMillis) throws IOException {
    try (Socket socket = new Socket()) {
      socket.connect(server, timeoutMillis);
      socket.setSoTimeout(timeoutMillis);
      DnsTcpFraming.write(socket, sent);
      return UpstreamDnsResponse.read(DnsTcpFraming.read(socket), sent);
    }
  }
}
