package kontiki.node.proxy.dns;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import kontiki.node.proxy.dns.DnsRecordData.Address;
import kontiki.node.proxy.dns.DnsRecordData.Cname;
import org.xbill.DNS.AAAARecord;
import org.xbill.DNS.ARecord;
import org.xbill.DNS.CNAMERecord;
import org.xbill.DNS.DNSInput;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Section;
import org.xbill.DNS.WireParseException;

/**
 * A response from an upstream server, checked to match the query and otherwise kept unchanged.
 *
 * @param ttlOffsets the offsets of the TTL fields in the message
 * @param minTtlSeconds the smallest TTL; 0 if there are no records
 */
record UpstreamDnsResponse(byte[] message, List<Integer> ttlOffsets, int minTtlSeconds) {

  /** Parses the response to the query {@code sent}. */
  static UpstreamDnsResponse read(byte[] message, byte[] sent) throws WireParseException {
    DNSInput in = new DNSInput(message);
    DNSInput query = new DNSInput(sent);
    boolean isResponse = in.readU16() == query.readU16() && (in.readU16() & DnsQuery.RESPONSE) != 0;
    int questions = in.readU16();
    int records = in.readU16() + in.readU16() + in.readU16();
    query.jump(DnsQuery.HEADER_BYTES);
    boolean matches =
        isResponse
            && questions == 1
            && new Name(in).equals(new Name(query))
            && in.current() == query.current()
            && in.readU32() == query.readU32();
    if (!matches) {
      throw new WireParseException("the response does not match the query");
    }
    List<Integer> ttlOffsets = new ArrayList<>();
    long minTtlSeconds = Integer.MAX_VALUE;
    for (int i = 0; i < records; i++) {
      var _ = new Name(in);
      int type = in.readU16();
      var _ = in.readU16();
      int offset = in.current();
      long ttl = in.readU32();
      var _ = in.readByteArray(in.readU16());
      if (type != DnsRecordData.OPT) {
        ttlOffsets.add(offset);
        minTtlSeconds = Math.min(minTtlSeconds, ttl);
      }
    }
    return new UpstreamDnsResponse(
        message, ttlOffsets, ttlOffsets.isEmpty() ? 0 : (int) minTtlSeconds);
  }

  int code() {
    return message[3] & 0xf;
  }

  boolean isTruncated() {
    return (message[2] << 8 & DnsQuery.TRUNCATED) != 0;
  }

  /**
   * Returns a copy for a client, with the ID and letter case of its query and the TTLs reduced by
   * {@code age} seconds.
   */
  byte[] encodeFor(DnsQuery query, int age) {
    ByteBuffer copy = ByteBuffer.wrap(message.clone());
    copy.putShort((short) query.id()).position(DnsQuery.HEADER_BYTES);
    for (String label : query.name().labels()) {
      copy.put((byte) label.length()).put(label.getBytes(StandardCharsets.ISO_8859_1));
    }
    for (int ttl : ttlOffsets) {
      copy.putInt(ttl, (int) Math.max(Integer.toUnsignedLong(copy.getInt(ttl)) - age, 0));
    }
    return copy.array();
  }

  /** Returns the A, AAAA and CNAME records of the answer section. */
  List<DnsRecord> records() throws IOException {
    List<DnsRecord> records = new ArrayList<>();
    for (var record : new Message(message).getSection(Section.ANSWER)) {
      DnsRecordData data =
          switch (record) {
            case ARecord address -> new Address(address.getAddress());
            case AAAARecord address -> new Address(address.getAddress());
            case CNAMERecord alias -> new Cname(DnsName.from(alias.getTarget()));
            default -> null;
          };
      if (data != null) {
        records.add(new DnsRecord(DnsName.from(record.getName()), (int) record.getTTL(), data));
      }
    }
    return records;
  }
}
