package kontiki.node.proxy.dns;

import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Caches encoded UDP responses for one version of the zone and the settings. Thread-safe.
 *
 * @param answers the responses, keyed by the bytes of the query after its ID
 */
record KnownAnswers(Zone zone, Elsewhere elsewhere, Map<ByteBuffer, byte[]> answers) {
  /** The cache is cleared at this size. Frequent queries refill it at once. */
  static final int LIMIT = 1024;

  private static final int ID_OCTETS = 2;

  KnownAnswers(Zone zone, Elsewhere elsewhere) {
    this(zone, elsewhere, new ConcurrentHashMap<>());
  }

  private static ByteBuffer question(byte[] message) {
    return ByteBuffer.wrap(message, ID_OCTETS, message.length - ID_OCTETS);
  }

  /** Returns the cached response, with the ID of this query. */
  Optional<byte[]> find(byte[] message) {
    byte[] known = answers.get(question(message));
    if (known == null) {
      return Optional.empty();
    }
    byte[] answer = known.clone();
    System.arraycopy(message, 0, answer, 0, ID_OCTETS);
    return Optional.of(answer);
  }

  /**
   * Caches a response.
   *
   * @param message the query, which must not be modified afterwards
   */
  void keep(byte[] message, byte[] answer) {
    if (answers.size() >= LIMIT) {
      answers.clear();
    }
    answers.put(question(message), answer);
  }
}
