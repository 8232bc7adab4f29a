package kontiki.node.proxy.dns;

import java.net.Inet4Address;
import java.net.InetAddress;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import kontiki.base.metrics.Histogram;
import kontiki.base.metrics.MetricsWriter;

/**
 * The metrics of cluster DNS, under CoreDNS's names. No label depends on a queried name, and all
 * label values come from fixed lists. Thread-safe; recording takes no lock.
 */
final class DnsMetrics {
  private static final String[] SERVER = {"server", "dns://:53", "zone", "."};
  private static final String[] CACHE = {"server", "dns://:53", "zones", "."};
  private static final String OTHER = "other";

  /** The query types that CoreDNS counts separately. */
  private static final Map<Integer, String> TYPES =
      Map.ofEntries(
          Map.entry(1, "A"),
          Map.entry(2, "NS"),
          Map.entry(5, "CNAME"),
          Map.entry(6, "SOA"),
          Map.entry(12, "PTR"),
          Map.entry(15, "MX"),
          Map.entry(16, "TXT"),
          Map.entry(28, "AAAA"),
          Map.entry(33, "SRV"),
          Map.entry(43, "DS"),
          Map.entry(46, "RRSIG"),
          Map.entry(47, "NSEC"),
          Map.entry(48, "DNSKEY"),
          Map.entry(50, "NSEC3"),
          Map.entry(65, "HTTPS"),
          Map.entry(251, "IXFR"),
          Map.entry(252, "AXFR"),
          Map.entry(255, "ANY"));

  private static final List<DnsResponse.Code> CODES = List.of(DnsResponse.Code.values());
  private static final double[] SIZE_BUCKETS = {
    0, 100, 200, 300, 400, 511, 1023, 2047, 4095, 8291, 16e3, 32e3, 48e3, 64e3
  };

  private final Map<DnsTransport, TransportMetrics> transports = new EnumMap<>(DnsTransport.class);
  private final Map<String, LongAdder> responsesByCode = new ConcurrentHashMap<>();
  private final Histogram durations = Histogram.seconds(Histogram.exponentialBuckets(0.00025, 16));
  private final LongAdder dnssecOkRequests = new LongAdder();
  private final LongAdder successHits = new LongAdder();
  private final LongAdder denialHits = new LongAdder();
  private final LongAdder misses = new LongAdder();

  private record TransportMetrics(
      Map<String, LongAdder> requestsByType, Histogram requestBytes, Histogram responseBytes) {}

  DnsMetrics() {
    CODES.forEach(code -> counter(responsesByCode, code.name()));
    for (DnsTransport transport : DnsTransport.values()) {
      Map<String, LongAdder> requests = new ConcurrentHashMap<>();
      List.of("A", "AAAA", OTHER).forEach(type -> counter(requests, type));
      transports.put(
          transport,
          new TransportMetrics(
              requests, Histogram.numbers(SIZE_BUCKETS), Histogram.numbers(SIZE_BUCKETS)));
    }
  }

  /**
   * Records a query, which may be malformed. Reads only what it needs, as most are never parsed.
   */
  void recordRequest(byte[] message, DnsTransport transport) {
    int position = DnsQuery.HEADER_BYTES;
    while (position < message.length && message[position] > 0) {
      position += message[position] + 1;
    }
    // The name's last byte is followed by the type, the class, and usually an OPT record or
    // nothing.
    counter(
            of(transport).requestsByType(),
            TYPES.getOrDefault(uint16(message, position + 1), OTHER))
        .increment();
    of(transport).requestBytes().record(message.length);
    int record = position + 5;
    if (uint16(message, record + 1) == DnsRecordData.OPT
        && (uint16(message, record + 7) & 0x8000) != 0) {
      dnssecOkRequests.increment();
    }
  }

  void recordResponse(byte[] response, DnsTransport transport, long nanos) {
    int code = code(response);
    counter(responsesByCode, code < CODES.size() ? CODES.get(code).name() : OTHER).increment();
    of(transport).responseBytes().record(response.length);
    durations.record(nanos);
  }

  void recordCacheHit(byte[] response) {
    (isSuccess(response) ? successHits : denialHits).increment();
  }

  void recordCacheMiss() {
    misses.increment();
  }

  /**
   * Writes the metrics, also under the names that CoreDNS used before 1.7, which dashboards still
   * read.
   *
   * @param cached the responses in all caches
   */
  void write(MetricsWriter out, InetAddress address, List<byte[]> cached) {
    String family = address instanceof Inet4Address ? "1" : "2";
    Map<String, Long> byType = new HashMap<>();
    transports.forEach((transport, metrics) -> {
      String[] labels =
          MetricsWriter.concat(SERVER, "proto", transport.name().toLowerCase(Locale.ROOT));
      metrics
          .requestsByType()
          .forEach((type, count) -> {
            out.counter(
                "coredns_dns_requests_total",
                "Queries.",
                count.sum(),
                MetricsWriter.concat(labels, "family", family, "type", type));
            byType.merge(type, count.sum(), Long::sum);
          });
      out.counter(
          "coredns_dns_request_count_total",
          "Queries.",
          metrics.requestBytes().count(),
          MetricsWriter.concat(labels, "family", family));
      out.histogram(
          "coredns_dns_request_size_bytes", "Size of queries.", metrics.requestBytes(), labels);
      out.histogram(
          "coredns_dns_response_size_bytes", "Size of responses.", metrics.responseBytes(), labels);
    });
    byType.forEach((type, count) ->
        out.counter(
            "coredns_dns_request_type_count_total",
            "Queries by type.",
            count,
            MetricsWriter.concat(SERVER, "type", type)));
    for (String name :
        List.of("coredns_dns_responses_total", "coredns_dns_response_rcode_count_total")) {
      responsesByCode.forEach((code, count) ->
          out.counter(
              name,
              "Responses by code.",
              count.sum(),
              MetricsWriter.concat(SERVER, "rcode", code)));
    }
    for (String name :
        List.of("coredns_dns_do_requests_total", "coredns_dns_request_do_count_total")) {
      out.counter(name, "Queries with the DNSSEC OK bit.", dnssecOkRequests.sum(), SERVER);
    }
    out.histogram("coredns_dns_request_duration_seconds", "Time to respond.", durations, SERVER);
    writeCache(out, cached);
  }

  private void writeCache(MetricsWriter out, List<byte[]> cached) {
    String[] success = MetricsWriter.concat(CACHE, "type", "success");
    String[] denial = MetricsWriter.concat(CACHE, "type", "denial");
    var hits = out.counter("coredns_cache_hits_total", "Responses from a cache.");
    hits.sample(successHits.sum(), success);
    hits.sample(denialHits.sum(), denial);
    out.counter(
        "coredns_cache_misses_total", "Responses that were in no cache.", misses.sum(), CACHE);
    long successes = cached.stream().filter(DnsMetrics::isSuccess).count();
    for (String name : List.of("coredns_cache_entries", "coredns_cache_size")) {
      var entries = out.gauge(name, "Cached responses.");
      entries.sample(successes, success);
      entries.sample(cached.size() - successes, denial);
    }
  }

  private TransportMetrics of(DnsTransport transport) {
    return Objects.requireNonNull(transports.get(transport));
  }

  private static LongAdder counter(Map<String, LongAdder> counters, String key) {
    LongAdder existing = counters.get(key);
    return existing != null ? existing : counters.computeIfAbsent(key, _ -> new LongAdder());
  }

  /** Returns whether a response has no error and at least one answer. */
  private static boolean isSuccess(byte[] response) {
    return code(response) == 0 && uint16(response, 6) > 0;
  }

  private static int code(byte[] response) {
    return uint16(response, 2) & 0xf;
  }

  /** Returns 0 beyond the end of the message. */
  private static int uint16(byte[] message, int position) {
    return position + 1 < message.length
        ? (message[position] & 0xff) << 8 | message[position + 1] & 0xff
        : 0;
  }
}
