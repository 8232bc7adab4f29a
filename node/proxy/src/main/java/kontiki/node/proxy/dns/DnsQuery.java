package kontiki.node.proxy.dns;

import java.util.Optional;
import org.xbill.DNS.DNSInput;
import org.xbill.DNS.ExtendedFlags;
import org.xbill.DNS.Name;
import org.xbill.DNS.WireParseException;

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

  /**
   * Parses a message with exactly one question. dnsjava's {@code Message} would also parse the data
   * of each record, and so reject a query for an EDNS option that the server does not use.
   */
  static DnsQuery read(byte[] message) throws WireParseException {
    DNSInput in = new DNSInput(message);
    int id = in.readU16();
    int flags = in.readU16();
    if (in.readU16() != 1) {
      throw new WireParseException("expected exactly one question");
    }
    int firstAdditional = in.readU16() + in.readU16();
    int records = firstAdditional + in.readU16();
    DnsName name = DnsName.from(new Name(in));
    int type = in.readU16();
    int dnsClass = in.readU16();
    Optional<Edns> edns = Optional.empty();
    for (int i = 0; i < records; i++) {
      Name owner = new Name(in);
      boolean isOpt = in.readU16() == DnsRecordData.OPT && i >= firstAdditional;
      int payloadSize = in.readU16();
      long ttl = in.readU32();
      var _ = in.readByteArray(in.readU16());
      if (isOpt) {
        if (edns.isPresent() || !owner.equals(Name.root)) {
          throw new WireParseException("expected one OPT record, whose name is the root");
        }
        boolean dnssecOk = (ttl & ExtendedFlags.DO) != 0;
        edns = Optional.of(new Edns(payloadSize, (int) (ttl >> 16 & 0xff), dnssecOk));
      }
    }
    return new DnsQuery(id, flags, name, type, dnsClass, edns);
  }

  /** Returns the maximum size of a UDP response to this client. */
  int maxUdpBytes() {
    int requested = edns.map(Edns::payloadSize).orElse(DEFAULT_UDP_BYTES);
    return Math.clamp(requested, DEFAULT_UDP_BYTES, MAX_UDP_BYTES);
  }
}
