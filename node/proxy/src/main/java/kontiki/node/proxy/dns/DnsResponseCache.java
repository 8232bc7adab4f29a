package kontiki.node.proxy.dns;

import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Caches encoded UDP responses for one version of the zone and the settings. Thread-safe.
 *
 * @param responses the responses, keyed by the bytes of the query after its ID
 */
record DnsResponseCache(
    ClusterDnsZone zone, DnsForwarders forwarders, Map<ByteBuffer, byte[]> responses) {
  /** The cache is cleared at this size. Frequent queries refill it at once. */
  static final int MAX_ENTRIES = 1024;

  private static final int ID_BYTES = 2;

  DnsResponseCache(ClusterDnsZone zone, DnsForwarders forwarders) {
    this(zone, forwarders, new ConcurrentHashMap<>());
  }

  private static ByteBuffer cacheKey(byte[] message) {
    return ByteBuffer.wrap(message, ID_BYTES, message.length - ID_BYTES);
  }

  /** Returns the cached response, with the ID of this query. */
  Optional<byte[]> find(byte[] message) {
    byte[] cached = responses.get(cacheKey(message));
    if (cached == null) {
      return Optional.empty();
    }
    byte[] response = cached.clone();
    System.arraycopy(message, 0, response, 0, ID_BYTES);
    return Optional.of(response);
  }

  /** Caches the response to a query message, which must not be modified afterwards. */
  void put(byte[] message, byte[] response) {
    if (responses.size() >= MAX_ENTRIES) {
      responses.clear();
    }
    responses.put(cacheKey(message), response);
  }
}
