package kontiki.node.proxy.dns;

import java.net.InetAddress;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.value.Timestamps;
import org.jspecify.annotations.Nullable;
import org.xbill.DNS.WireParseException;

/**
 * Remembers the last names whose address each client could not look up, in at most 2 MiB.
 * Thread-safe.
 *
 * <p>A resolver tries a name with each of its search domains, so most failed queries are normal.
 * The queries of one lookup have the same first label. A success therefore clears the failures with
 * that label, and otherwise the shortest name stands for them all.
 */
final class FailedLookups {
  static final int MAX_CLIENTS = 512;
  static final int MAX_NAMES_PER_CLIENT = 8;
  static final Duration RETENTION = Duration.ofMinutes(10);

  /** Queries within this time belong to one attempt, such as those for A and AAAA. */
  private static final Duration ATTEMPT = Duration.ofSeconds(1);

  private record Failure(String name, long attempts, Instant first, Instant last) {}

  private final InstantSource clock;
  private final SequencedMap<InetAddress, SequencedMap<String, Failure>> byClient =
      new LinkedHashMap<>();

  FailedLookups(InstantSource clock) {
    this.clock = clock;
  }

  /** Records the response to a client's query. */
  synchronized void record(InetAddress client, byte[] response) {
    boolean hasFailed = (response[3] & 0x0f) != 0;
    if (!hasFailed && !byClient.containsKey(client)) {
      return;
    }
    DnsQuery query;
    try {
      query = DnsQuery.read(response);
    } catch (WireParseException withoutQuestion) {
      return;
    }
    List<String> labels = query.name().toLowerCase().labels();
    if (labels.isEmpty()
        || (query.type() != DnsRecordData.A && query.type() != DnsRecordData.AAAA)) {
      return;
    }
    SequencedMap<String, Failure> failures = byClient.remove(client);
    failures = failures == null ? new LinkedHashMap<>() : failures;
    Failure before = failures.remove(labels.getFirst());
    // Some servers fail only for AAAA, which does not stop a client.
    if (hasFailed && query.type() == DnsRecordData.A) {
      failures.put(labels.getFirst(), next(before, String.join(".", labels)));
    } else if (hasFailed && before != null) {
      failures.put(labels.getFirst(), before);
    }
    if (failures.size() > MAX_NAMES_PER_CLIENT) {
      failures.pollFirstEntry();
    }
    if (!failures.isEmpty()) {
      byClient.put(client, failures);
    }
    if (byClient.size() > MAX_CLIENTS) {
      byClient.pollFirstEntry();
    }
  }

  private Failure next(@Nullable Failure before, String name) {
    Instant now = clock.instant();
    if (before == null || isExpired(before) || name.length() < before.name().length()) {
      return new Failure(name, 1, now, now);
    }
    return name.equals(before.name()) && !now.isBefore(before.last().plus(ATTEMPT))
        ? new Failure(name, before.attempts() + 1, before.first(), now)
        : before;
  }

  private boolean isExpired(Failure failure) {
    return failure.last().plus(RETENTION).isBefore(clock.instant());
  }

  /** Returns a client's failures, without single attempts, which may still be under way. */
  synchronized List<JsonObject> of(InetAddress client) {
    Map<String, Failure> failures = byClient.getOrDefault(client, new LinkedHashMap<>());
    return failures.values().stream()
        .filter(one -> one.attempts() > 1 && !isExpired(one))
        .map(one ->
            JsonObject.of("name", one.name().replaceAll("[^!-~]", "?"), "attempts", one.attempts())
                .put("first", Timestamps.seconds(one.first()))
                .put("last", Timestamps.seconds(one.last())))
        .toList();
  }
}
