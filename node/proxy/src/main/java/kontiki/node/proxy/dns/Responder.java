package kontiki.node.proxy.dns;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import kontiki.node.proxy.dns.Answer.Code;
import kontiki.node.proxy.dns.DnsData.Alias;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Turns an encoded DNS query into an encoded response, for any input. Thread-safe. Only external
 * names need blocking work, which is returned to the caller as a deferred outcome.
 */
final class Responder {

  /** Types from here up to ANY are meta types, such as zone transfers, and not record types. */
  private static final int FIRST_REQUEST = 249;

  private static final Logger LOG = LoggerFactory.getLogger(Responder.class);

  private final Supplier<Zone> zone;
  private final Supplier<Elsewhere> elsewhere;
  private volatile KnownAnswers known;

  Responder(Supplier<Zone> zone, Supplier<Elsewhere> elsewhere) {
    this.zone = zone;
    this.elsewhere = elsewhere;
    this.known = new KnownAnswers(zone.get(), elsewhere.get());
  }

  /** The result of handling a message. */
  sealed interface Outcome {
    /** No response is sent, because it could start an endless loop of messages. */
    record Nothing() implements Outcome {}

    /**
     * A response that is available immediately.
     *
     * @param lasts whether it may be cached until the zone or the settings change
     */
    record Now(byte[] answer, boolean lasts) implements Outcome {
      Now(byte[] answer) {
        this(answer, false);
      }
    }

    /** A response that needs a blocking upstream query. */
    record Later(Supplier<byte[]> answer) implements Outcome {}
  }

  /** Returns the response, blocking if necessary, or empty if the message is dropped. */
  Optional<byte[]> respond(byte[] message, Transport transport) {
    return switch (begin(message, transport)) {
      case Outcome.Nothing _ -> Optional.empty();
      case Outcome.Now now -> Optional.of(now.answer());
      case Outcome.Later later -> Optional.of(later.answer().get());
    };
  }

  /** Handles a message without blocking. */
  Outcome begin(byte[] message, Transport transport) {
    if (message.length < Query.HEADER_OCTETS) {
      return new Outcome.Nothing();
    }
    int id = (message[0] & 0xff) << 8 | message[1] & 0xff;
    int flags = (message[2] & 0xff) << 8 | message[3] & 0xff;
    if ((flags & Query.RESPONSE) != 0) {
      return new Outcome.Nothing();
    }
    if (Query.operation(flags) != 0) {
      return new Outcome.Now(MessageWriter.bare(id, flags, Code.NOTIMP));
    }
    try {
      return transport == Transport.UDP ? known(message) : begin(Query.read(message), transport);
    } catch (MalformedMessageException malformed) {
      return new Outcome.Now(MessageWriter.bare(id, flags, Code.FORMERR));
    } catch (RuntimeException failure) {
      return new Outcome.Now(failed(id, flags, failure));
    }
  }

  /** Pods repeat the same few queries, so most responses are copied from the cache. */
  private Outcome known(byte[] message) throws MalformedMessageException {
    KnownAnswers answers = known;
    if (answers.zone() != zone.get() || answers.elsewhere() != elsewhere.get()) {
      answers = new KnownAnswers(zone.get(), elsewhere.get());
      known = answers;
    }
    Optional<byte[]> before = answers.find(message);
    if (before.isPresent()) {
      return new Outcome.Now(before.get());
    }
    Outcome outcome = begin(Query.read(message), Transport.UDP);
    if (outcome instanceof Outcome.Now now && now.lasts()) {
      answers.keep(message, now.answer());
    }
    return outcome;
  }

  private static byte[] failed(int id, int flags, RuntimeException failure) {
    LOG.error("failed to handle a DNS query", failure);
    return MessageWriter.bare(id, flags, Code.SERVFAIL);
  }

  private static Outcome later(Query query, Supplier<byte[]> answer) {
    return new Outcome.Later(() -> {
      try {
        return answer.get();
      } catch (RuntimeException failure) {
        return failed(query.id(), query.flags(), failure);
      }
    });
  }

  private Outcome begin(Query query, Transport transport) {
    int limit =
        switch (transport) {
          case UDP -> query.datagramOctets();
          case TCP -> Frames.MESSAGE_LIMIT;
        };
    if (query.edns().filter(edns -> edns.version() != 0).isPresent()) {
      return new Outcome.Now(MessageWriter.otherVersion(query));
    }
    boolean isRequest = query.type() >= FIRST_REQUEST && query.type() < DnsData.ANY;
    if (query.dnsClass() != Query.IN || isRequest) {
      return new Outcome.Now(MessageWriter.answer(query, Answer.of(Code.REFUSED), limit));
    }
    Elsewhere others = elsewhere.get();
    Optional<Answer> own =
        others
            .settings()
            .rewritten(query.name())
            .map(target -> renamed(query, target))
            .or(() -> zone.get().answer(query.name(), query.type()));
    if (own.isEmpty()) {
      return later(query, () -> others.forName(query.name()).answer(query, transport));
    }
    Answer answer = own.get();
    boolean wantsAddress = query.type() == DnsData.A || query.type() == DnsData.AAAA;
    if (answer.elsewhere().isPresent() && wantsAddress) {
      return later(
          query, () -> MessageWriter.answer(query, complete(query, answer, others), limit));
    }
    return new Outcome.Now(
        MessageWriter.answer(query, turned(answer, query), limit), answer.answers().size() < 2);
  }

  /** Returns a CNAME for a rewritten name, followed by the records of its target. */
  private Answer renamed(Query query, DnsName target) {
    DnsRecord alias = new DnsRecord(query.name(), Zone.SECONDS, new Alias(target));
    Answer there =
        query.type() == DnsData.CNAME
            ? Answer.of(Code.NOERROR)
            : zone.get()
                .answer(target, query.type())
                .orElse(
                    new Answer(Code.NOERROR, List.of(), List.of(), List.of(), Optional.of(target)));
    List<DnsRecord> all = new ArrayList<>(List.of(alias));
    all.addAll(there.answers());
    return new Answer(there.code(), all, there.authority(), there.additional(), there.elsewhere());
  }

  /**
   * Adds the addresses of an external CNAME target, because stub resolvers in pods do not follow
   * CNAMEs.
   */
  private static Answer complete(Query query, Answer answer, Elsewhere others) {
    DnsName target = answer.elsewhere().orElseThrow();
    List<DnsRecord> all = new ArrayList<>(answer.answers());
    all.addAll(others.forName(target).addresses(target, query.type()));
    return new Answer(answer.code(), all, List.of(), List.of(), Optional.empty());
  }

  /** Rotates the records by the query ID, because many clients use only the first address. */
  private static Answer turned(Answer answer, Query query) {
    boolean hasAlias =
        answer.answers().stream().anyMatch(record -> record.data().type() == DnsData.CNAME);
    if (hasAlias || answer.answers().size() < 2) {
      return answer;
    }
    List<DnsRecord> turned = new ArrayList<>(answer.answers());
    Collections.rotate(turned, query.id());
    return new Answer(
        answer.code(), turned, answer.authority(), answer.additional(), answer.elsewhere());
  }
}
