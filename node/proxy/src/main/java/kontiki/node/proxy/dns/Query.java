package kontiki.node.proxy.dns;

import java.util.Optional;

/**
 * A parsed DNS query.
 *
 * @param flags the second 16 bits of the header
 * @param edns the client's EDNS options, if it sent any
 */
record Query(int id, int flags, DnsName name, int type, int dnsClass, Optional<Edns> edns) {

  static final int HEADER_OCTETS = 12;
  static final int RESPONSE = 0x8000;
  static final int AUTHORITATIVE = 0x0400;
  static final int TRUNCATED = 0x0200;
  static final int RECURSION_DESIRED = 0x0100;
  static final int RECURSION_AVAILABLE = 0x0080;
  static final int CHECKING_DISABLED = 0x0010;

  /** The Internet class, the only one that is served. */
  static final int IN = 1;

  /** The UDP payload limit without EDNS. */
  private static final int PLAIN_OCTETS = 512;

  /** The largest UDP payload sent, chosen to avoid fragmentation (RFC 9715). */
  static final int DATAGRAM_OCTETS = 1232;

  /** The fields of an EDNS OPT record (RFC 6891). */
  record Edns(int octets, int version, boolean signatures) {}

  static int operation(int flags) {
    return flags >> 11 & 0xf;
  }

  /** Parses a message with exactly one question. */
  static Query read(byte[] message) throws MalformedMessageException {
    MessageReader reader = new MessageReader(message);
    int id = reader.number16();
    int flags = reader.number16();
    if (reader.number16() != 1) {
      throw new MalformedMessageException("expected exactly one question");
    }
    int others = reader.number16() + reader.number16();
    int additional = reader.number16();
    DnsName name = reader.name();
    int type = reader.number16();
    int dnsClass = reader.number16();
    for (int i = 0; i < others; i++) {
      skipRecord(reader);
    }
    Optional<Edns> edns = Optional.empty();
    for (int i = 0; i < additional; i++) {
      Optional<Edns> found = edns(reader);
      if (found.isPresent() && edns.isPresent()) {
        throw new MalformedMessageException("more than one OPT record");
      }
      edns = edns.or(() -> found);
    }
    return new Query(id, flags, name, type, dnsClass, edns);
  }

  private static void skipRecord(MessageReader reader) throws MalformedMessageException {
    reader.name();
    reader.skip(8);
    reader.skip(reader.number16());
  }

  private static Optional<Edns> edns(MessageReader reader) throws MalformedMessageException {
    DnsName owner = reader.name();
    int type = reader.number16();
    int size = reader.number16();
    long flags = reader.number32();
    reader.skip(reader.number16());
    if (type != DnsData.OPT) {
      return Optional.empty();
    }
    if (!owner.labels().isEmpty()) {
      throw new MalformedMessageException("the name of an OPT record must be the root");
    }
    return Optional.of(new Edns(size, (int) (flags >> 16 & 0xff), (flags & 0x8000) != 0));
  }

  /** Returns the maximum size of a UDP response to this client. */
  int datagramOctets() {
    int wanted = edns.map(Edns::octets).orElse(PLAIN_OCTETS);
    return Math.clamp(wanted, PLAIN_OCTETS, DATAGRAM_OCTETS);
  }
}
