package kontiki.node.proxy.dns;

import java.util.List;
import java.util.Optional;

/**
 * The content of a DNS response.
 *
 * @param externalTarget the target of the last CNAME in the answer section, if it is outside the
 *     zone
 */
public record DnsResponse(
    Code code,
    List<DnsRecord> answers,
    List<DnsRecord> authority,
    List<DnsRecord> additional,
    Optional<DnsName> externalTarget) {

  /** The response code. The ordinal is the wire value (RFC 1035, 4.1.1). */
  public enum Code {
    NOERROR,
    FORMERR,
    SERVFAIL,
    NXDOMAIN,
    NOTIMP,
    REFUSED
  }

  public DnsResponse {
    answers = List.copyOf(answers);
    authority = List.copyOf(authority);
    additional = List.copyOf(additional);
  }

  /** Returns a response without records. */
  static DnsResponse of(Code code) {
    return new DnsResponse(code, List.of(), List.of(), List.of(), Optional.empty());
  }

  /** Returns a copy with another answer section. */
  DnsResponse withAnswers(List<DnsRecord> other) {
    return new DnsResponse(code, other, authority, additional, externalTarget);
  }
}
