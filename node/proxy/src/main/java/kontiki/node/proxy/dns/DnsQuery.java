package kontiki.node.proxy.dns;

import java.util.Optional;

/**
 * A parsed DNS query.
 *
 * @param flags the second 16 bits of the header
 * @param edns the client's EDNS options, if it sent any
 */
record DnsQuery(int id, int flags, DnsName name, int type, int dnsClass, Optional<Edns> edns) {

  static final int HEADER_BYTES = 12;
  static final int RESPONSE = 0x8000;
  static final int AUTHORITATIVE = 0x0400;
  static final int TRUNCATED = 0x0200;
  static final int RECURSION_DESIRED = 0x0100;
  static final int RECURSION_AVAILABLE = 0x0080;
  static final int CHECKING_DISABLED = 0x0010;

  /** The Internet class, the only one that is served. */
  static final int IN = 1;

  /** The UDP payload limit without EDNS. */
  private static final int DEFAULT_UDP_BYTES = 512;

  /** The largest UDP payload sent, chosen to avoid fragmentation (RFC 9715). */
  static final int MAX_UDP_BYTES = 1232;

  /** The fields of an EDNS OPT record (RFC 6891). */
  record Edns(int payloadSize, int version, boolean dnssecOk) {}

  static int opcode(int flags) {
    return flags >> 11 & 0xf;
  }

  /** Parses a message with exactly one question. */
  static DnsQuery read(byte[] message) throws MalformedDnsMessageException {
    DnsMessageReader reader = new DnsMessageReader(message);
    int id = reader.readUint16();
    int flags = reader.readUint16();
    if (reader.readUint16() != 1) {
      throw new MalformedDnsMessageException("expected exactly one question");
    }
    int skippedRecords = reader.readUint16() + reader.readUint16();
    int additional = reader.readUint16();
    DnsName name = reader.readName();
    int type = reader.readUint16();
    int dnsClass = reader.readUint16();
    for (int i = 0; i < skippedRecords; i++) {
      skipRecord(reader);
    }
    Optional<Edns> edns = Optional.empty();
    for (int i = 0; i < additional; i++) {
      Optional<Edns> found = edns(reader);
      if (found.isPresent() && edns.isPresent()) {
        throw new MalformedDnsMessageException("more than one OPT record");
      }
      edns = edns.or(() -> found);
    }
    return new DnsQuery(id, flags, name, type, dnsClass, edns);
  }

  private static void skipRecord(DnsMessageReader reader) throws MalformedDnsMessageException {
    reader.readName();
    reader.skip(8);
    reader.skip(reader.readUint16());
  }

  private static Optional<Edns> edns(DnsMessageReader reader) throws MalformedDnsMessageException {
    DnsName owner = reader.readName();
    int type = reader.readUint16();
    int size = reader.readUint16();
    long flags = reader.readUint32();
    reader.skip(reader.readUint16());
    if (type != DnsRecordData.OPT) {
      return Optional.empty();
    }
    if (!owner.labels().isEmpty()) {
      throw new MalformedDnsMessageException("the name of an OPT record must be the root");
    }
    return Optional.of(new Edns(size, (int) (flags >> 16 & 0xff), (flags & 0x8000) != 0));
  }

  /** Returns the maximum size of a UDP response to this client. */
  int maxUdpBytes() {
    int requested = edns.map(Edns::payloadSize).orElse(DEFAULT_UDP_BYTES);
    return Math.clamp(requested, DEFAULT_UDP_BYTES, MAX_UDP_BYTES);
  }
}
