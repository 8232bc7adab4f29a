package kontiki.node.proxy.dns;

import java.net.InetAddress;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import kontiki.base.metrics.MetricsWriter;
import kontiki.node.proxy.dns.DnsResponse.Code;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.xbill.DNS.WireParseException;

/**
 * Turns an encoded DNS query into an encoded response, for any input. Thread-safe. Only external
 * names need blocking work, which is returned to the caller as a deferred outcome.
 */
final class DnsQueryHandler {

  /** Types from here up to ANY are meta types, such as zone transfers, and not record types. */
  private static final int FIRST_META_TYPE = 249;

  private static final Logger LOG = LoggerFactory.getLogger(DnsQueryHandler.class);

  private final Supplier<ClusterDnsZone> zone;
  private final Supplier<DnsForwarders> forwarders;
  private final DnsMetrics metrics = new DnsMetrics();
  private final FailedLookups failures = new FailedLookups(InstantSource.system());
  private volatile DnsResponseCache responseCache;

  DnsQueryHandler(Supplier<ClusterDnsZone> zone, Supplier<DnsForwarders> forwarders) {
    this.zone = zone;
    this.forwarders = forwarders;
    this.responseCache = new DnsResponseCache(zone.get(), forwarders.get());
  }

  /** The result of handling a message. */
  sealed interface Outcome {
    /** No response is sent, because it could start an endless loop of messages. */
    record Drop() implements Outcome {}

    /** An immediate response. If cacheable, it is valid until the zone or the settings change. */
    record Immediate(byte[] response, boolean cacheable) implements Outcome {
      Immediate(byte[] response) {
        this(response, false);
      }
    }

    /** A response that needs a blocking upstream query. */
    record Deferred(Supplier<byte[]> response) implements Outcome {}
  }

  /** Returns the response, blocking if necessary, or empty if the message is dropped. */
  Optional<byte[]> respond(byte[] message, DnsTransport transport) {
    return switch (handle(message, transport)) {
      case Outcome.Drop _ -> Optional.empty();
      case Outcome.Immediate immediate -> Optional.of(immediate.response());
      case Outcome.Deferred deferred -> Optional.of(deferred.response().get());
    };
  }

  /** Handles a message without blocking. */
  Outcome handle(byte[] message, DnsTransport transport) {
    if (message.length < DnsQuery.HEADER_BYTES) {
      return new Outcome.Drop();
    }
    int id = (message[0] & 0xff) << 8 | message[1] & 0xff;
    int flags = (message[2] & 0xff) << 8 | message[3] & 0xff;
    if ((flags & DnsQuery.RESPONSE) != 0) {
      return new Outcome.Drop();
    }
    long startNanos = System.nanoTime();
    metrics.recordRequest(message, transport);
    Outcome outcome = handleQuery(message, id, flags, transport);
    if (outcome instanceof Outcome.Deferred deferred) {
      return new Outcome.Deferred(() -> {
        byte[] response = deferred.response().get();
        metrics.recordResponse(response, transport, System.nanoTime() - startNanos);
        return response;
      });
    }
    if (outcome instanceof Outcome.Immediate immediate) {
      metrics.recordResponse(immediate.response(), transport, System.nanoTime() - startNanos);
    }
    return outcome;
  }

  /** Returns where the servers record their responses. */
  FailedLookups failures() {
    return failures;
  }

  /** Writes the metrics of a server that listens on this address. */
  void writeMetrics(MetricsWriter out, InetAddress address) {
    List<byte[]> cached = new ArrayList<>(responseCache.responses().values());
    DnsForwarders current = forwarders.get();
    cached.addAll(current.defaultResolver().cachedResponses());
    current.stubDomains().values().forEach(resolver -> cached.addAll(resolver.cachedResponses()));
    metrics.write(out, address, cached);
  }

  private Outcome handleQuery(byte[] message, int id, int flags, DnsTransport transport) {
    if (DnsQuery.opcode(flags) != 0) {
      return new Outcome.Immediate(DnsMessageWriter.headerOnly(id, flags, Code.NOTIMP));
    }
    try {
      return transport == DnsTransport.UDP
          ? handleCached(message)
          : handle(DnsQuery.read(message), transport);
    } catch (WireParseException malformed) {
      return new Outcome.Immediate(DnsMessageWriter.headerOnly(id, flags, Code.FORMERR));
    } catch (RuntimeException failure) {
      return new Outcome.Immediate(serverFailure(id, flags, failure));
    }
  }

  /** Pods repeat the same few queries, so most responses are copied from the cache. */
  private Outcome handleCached(byte[] message) throws WireParseException {
    DnsResponseCache cache = responseCache;
    if (cache.zone() != zone.get() || cache.forwarders() != forwarders.get()) {
      cache = new DnsResponseCache(zone.get(), forwarders.get());
      responseCache = cache;
    }
    Optional<byte[]> cached = cache.find(message);
    if (cached.isPresent()) {
      metrics.recordCacheHit(cached.get());
      return new Outcome.Immediate(cached.get());
    }
    Outcome outcome = handle(DnsQuery.read(message), DnsTransport.UDP);
    if (outcome instanceof Outcome.Immediate immediate && immediate.cacheable()) {
      cache.put(message, immediate.response());
    }
    return outcome;
  }

  private static byte[] serverFailure(int id, int flags, RuntimeException failure) {
    LOG.error("failed to handle a DNS query", failure);
    return DnsMessageWriter.headerOnly(id, flags, Code.SERVFAIL);
  }

  private static Outcome defer(DnsQuery query, Supplier<byte[]> response) {
    return new Outcome.Deferred(() -> {
      try {
        return response.get();
      } catch (RuntimeException failure) {
        return serverFailure(query.id(), query.flags(), failure);
      }
    });
  }

  private Outcome handle(DnsQuery query, DnsTransport transport) {
    int limit =
        switch (transport) {
          case UDP -> query.maxUdpBytes();
          case TCP -> DnsTcpFraming.MAX_MESSAGE_BYTES;
        };
    if (query.edns().filter(edns -> edns.version() != 0).isPresent()) {
      return new Outcome.Immediate(DnsMessageWriter.badVersion(query));
    }
    boolean isMetaType = query.type() >= FIRST_META_TYPE && query.type() < DnsRecordData.ANY;
    if (query.dnsClass() != DnsQuery.IN || isMetaType) {
      return new Outcome.Immediate(
          DnsMessageWriter.encodeResponse(query, DnsResponse.of(Code.REFUSED), limit));
    }
    DnsForwarders currentForwarders = forwarders.get();
    Optional<DnsResponse> local =
        zone.get().lookup(query.name(), query.type(), currentForwarders.settings());
    if (local.isEmpty()) {
      return defer(query, () -> forward(currentForwarders.forName(query.name()), query, transport));
    }
    metrics.recordCacheMiss();
    DnsResponse response = local.get();
    boolean wantsAddress = query.type() == DnsRecordData.A || query.type() == DnsRecordData.AAAA;
    if (response.externalTarget().isPresent() && wantsAddress) {
      return defer(
          query,
          () ->
              DnsMessageWriter.encodeResponse(
                  query, resolveExternalTarget(query, response, currentForwarders), limit));
    }
    return new Outcome.Immediate(
        DnsMessageWriter.encodeResponse(query, rotateRecords(response, query), limit),
        response.answers().size() < 2);
  }

  private byte[] forward(UpstreamDnsResolver resolver, DnsQuery query, DnsTransport transport) {
    Optional<byte[]> cached = resolver.findCached(query, transport);
    cached.ifPresentOrElse(metrics::recordCacheHit, metrics::recordCacheMiss);
    return cached.orElseGet(() -> resolver.resolve(query, transport));
  }

  /** Adds an external CNAME target's addresses, since pods' stub resolvers do not follow CNAMEs. */
  private static DnsResponse resolveExternalTarget(
      DnsQuery query, DnsResponse response, DnsForwarders currentForwarders) {
    DnsName target = response.externalTarget().orElseThrow();
    List<DnsRecord> all = new ArrayList<>(response.answers());
    DnsName routed =
        currentForwarders.settings().forwardsTargetOf(query.name()) ? query.name() : target;
    all.addAll(currentForwarders.forName(routed).addresses(target, query.type()));
    return new DnsResponse(response.code(), all, List.of(), List.of(), Optional.empty());
  }

  /** Rotates the records by the query ID, because many clients use only the first address. */
  private static DnsResponse rotateRecords(DnsResponse response, DnsQuery query) {
    boolean hasAlias =
        response.answers().stream().anyMatch(record -> record.data().type() == DnsRecordData.CNAME);
    if (hasAlias || response.answers().size() < 2) {
      return response;
    }
    List<DnsRecord> rotated = new ArrayList<>(response.answers());
    Collections.rotate(rotated, query.id());
    return response.withAnswers(rotated);
  }
}
