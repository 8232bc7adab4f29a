package kontiki.node.proxy.dns;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import kontiki.node.proxy.dns.DnsRecordData.Address;
import kontiki.node.proxy.dns.DnsRecordData.Cname;

/**
 * A response from an upstream server, checked to match the query and otherwise kept unchanged.
 *
 * @param ttlOffsets the offsets of the TTL fields in the message
 * @param minTtlSeconds the smallest TTL; 0 if there are no records
 */
record UpstreamDnsResponse(byte[] message, List<Integer> ttlOffsets, int minTtlSeconds) {

  private static final int MAX_TTL_SECONDS = Integer.MAX_VALUE;

  /** Parses the response to the query {@code sent}. */
  static UpstreamDnsResponse read(byte[] message, byte[] sent) throws MalformedDnsMessageException {
    DnsMessageReader reader = new DnsMessageReader(message);
    int id = reader.readUint16();
    int flags = reader.readUint16();
    int questions = reader.readUint16();
    int recordCount = reader.readUint16() + reader.readUint16();
    int additional = reader.readUint16();
    DnsMessageReader queryReader = new DnsMessageReader(sent);
    int queryId = queryReader.readUint16();
    queryReader.skip(DnsQuery.HEADER_BYTES - 2);
    boolean matches =
        id == queryId
            && (flags & DnsQuery.RESPONSE) != 0
            && questions == 1
            && reader.readName().toLowerCase().equals(queryReader.readName().toLowerCase())
            && reader.position() == queryReader.position()
            && reader.readUint32() == queryReader.readUint32();
    if (!matches) {
      throw new MalformedDnsMessageException("the response does not match the query");
    }
    List<Integer> ttlOffsets = new ArrayList<>();
    long minTtlSeconds = MAX_TTL_SECONDS;
    for (int i = 0; i < recordCount + additional; i++) {
      reader.readName();
      int type = reader.readUint16();
      reader.skip(2);
      int position = reader.position();
      long ttl = reader.readUint32();
      reader.skip(reader.readUint16());
      if (type != DnsRecordData.OPT) {
        ttlOffsets.add(position);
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
  List<DnsRecord> records() throws MalformedDnsMessageException {
    DnsMessageReader reader = new DnsMessageReader(message);
    reader.skip(6);
    int answers = reader.readUint16();
    reader.skip(4);
    reader.readName();
    reader.skip(4);
    List<DnsRecord> records = new ArrayList<>();
    for (int i = 0; i < answers; i++) {
      DnsName owner = reader.readName();
      int type = reader.readUint16();
      reader.skip(2);
      int ttl = (int) Math.min(reader.readUint32(), MAX_TTL_SECONDS);
      int length = reader.readUint16();
      if (type == DnsRecordData.CNAME) {
        records.add(new DnsRecord(owner, ttl, new Cname(reader.readName())));
      } else if (type == DnsRecordData.A || type == DnsRecordData.AAAA) {
        records.add(new DnsRecord(owner, ttl, address(reader.readBytes(length))));
      } else {
        reader.skip(length);
      }
    }
    return records;
  }

  private static DnsRecordData address(byte[] octets) throws MalformedDnsMessageException {
    try {
      return new Address(InetAddress.getByAddress(octets));
    } catch (UnknownHostException e) {
      throw new MalformedDnsMessageException(
          "invalid address length of " + octets.length + " bytes");
    }
  }
}
