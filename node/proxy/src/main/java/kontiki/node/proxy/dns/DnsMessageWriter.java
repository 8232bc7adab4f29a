package kontiki.node.proxy.dns;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import kontiki.node.proxy.dns.DnsRecordData.Address;
import kontiki.node.proxy.dns.DnsRecordData.Cname;
import kontiki.node.proxy.dns.DnsRecordData.NameServer;
import kontiki.node.proxy.dns.DnsRecordData.Ptr;
import kontiki.node.proxy.dns.DnsRecordData.Soa;
import kontiki.node.proxy.dns.DnsRecordData.Srv;
import kontiki.node.proxy.dns.DnsRecordData.Text;
import kontiki.node.proxy.dns.DnsResponse.Code;

/** Encodes one DNS message with name compression (RFC 1035, 4.1.4). Not thread-safe. */
final class DnsMessageWriter {

  private static final int POINTER = 0xc000;
  private static final int POINTER_LIMIT = 0x4000;
  private static final int OPT_BYTES = 11;
  private static final int BAD_VERSION = 16;
  private static final int DNSSEC_OK = 0x8000;
  private static final int REFRESH_SECONDS = 7200;
  private static final int EXPIRE_SECONDS = 86_400;

  private final Buffer out = new Buffer();
  private final Map<List<String>, Integer> names = new HashMap<>();

  private DnsMessageWriter() {}

  /** An output buffer that can be truncated and patched. */
  private static final class Buffer extends ByteArrayOutputStream {
    void truncate(int length) {
      count = length;
    }

    void set16(int position, int value) {
      buf[position] = (byte) (value >> 8);
      buf[position + 1] = (byte) value;
    }
  }

  /** Encodes a header-only response, for a query that could not be processed. */
  static byte[] headerOnly(int id, int flags, Code code) {
    DnsMessageWriter writer = new DnsMessageWriter();
    writer.writeHeader(id, responseFlags(flags) | code.ordinal());
    return writer.out.toByteArray();
  }

  /** Encodes the BADVERS response to an unsupported EDNS version (RFC 6891, 6.1.3). */
  static byte[] badVersion(DnsQuery query) {
    DnsMessageWriter writer = new DnsMessageWriter();
    writer.writeQuestion(query, responseFlags(query.flags()));
    writer.writeOpt(query, DnsQuery.MAX_UDP_BYTES, BAD_VERSION >> 4, 0);
    return writer.out.toByteArray();
  }

  /** Encodes a query for an upstream server. */
  static byte[] encodeQuery(DnsQuery query, int id) {
    DnsMessageWriter writer = new DnsMessageWriter();
    writer.writeQuestion(query, query.flags());
    writer.out.set16(0, id);
    writer.writeOpt(query, query.maxUdpBytes(), 0, 0);
    return writer.out.toByteArray();
  }

  /** Encodes a response. If it exceeds the limit, writes the records that fit and sets TC. */
  static byte[] encodeResponse(DnsQuery query, DnsResponse response, int limit) {
    DnsMessageWriter writer = new DnsMessageWriter();
    int flags =
        responseFlags(query.flags())
            | (response.code() == Code.REFUSED ? 0 : DnsQuery.AUTHORITATIVE)
            | response.code().ordinal();
    writer.writeQuestion(query, flags);
    int maxBytes = limit - (query.edns().isPresent() ? OPT_BYTES : 0);
    int answers = writer.writeRecords(response.answers(), maxBytes);
    boolean complete = answers == response.answers().size();
    int authority = complete ? writer.writeRecords(response.authority(), maxBytes) : 0;
    complete = complete && authority == response.authority().size();
    int additional = complete ? writer.writeRecords(response.additional(), maxBytes) : 0;
    writer.out.set16(2, complete ? flags : flags | DnsQuery.TRUNCATED);
    writer.out.set16(6, answers);
    writer.out.set16(8, authority);
    writer.out.set16(10, additional);
    writer.writeOpt(query, DnsQuery.MAX_UDP_BYTES, 0, additional);
    return writer.out.toByteArray();
  }

  /** Copies the opcode, RD and CD from the query, and sets QR and RA. */
  private static int responseFlags(int flags) {
    return DnsQuery.RESPONSE
        | DnsQuery.RECURSION_AVAILABLE
        | flags & (0x7800 | DnsQuery.RECURSION_DESIRED | DnsQuery.CHECKING_DISABLED);
  }

  private void writeHeader(int id, int flags) {
    put16(id);
    put16(flags);
    for (int section = 0; section < 4; section++) {
      put16(0);
    }
  }

  private void writeQuestion(DnsQuery query, int flags) {
    writeHeader(query.id(), flags);
    out.set16(4, 1);
    writeName(query.name());
    put16(query.type());
    put16(query.dnsClass());
  }

  /** Writes the OPT record after the other additional records, if the query used EDNS. */
  private void writeOpt(DnsQuery query, int payloadSize, int extendedRcode, int additionalCount) {
    if (query.edns().isPresent()) {
      out.write(0);
      put16(DnsRecordData.OPT);
      put16(payloadSize);
      put16(extendedRcode << 8);
      put16(query.edns().get().dnssecOk() ? DNSSEC_OK : 0);
      put16(0);
      out.set16(10, additionalCount + 1);
    }
  }

  /** Writes the records that fit and returns their number. No record may follow a truncation. */
  private int writeRecords(List<DnsRecord> records, int maxBytes) {
    int written = 0;
    for (DnsRecord record : records) {
      int start = out.size();
      writeRecord(record);
      if (out.size() > maxBytes) {
        out.truncate(start);
        break;
      }
      written++;
    }
    return written;
  }

  private void writeRecord(DnsRecord record) {
    writeName(record.name());
    put16(record.data().type());
    put16(DnsQuery.IN);
    put32(record.ttlSeconds());
    int length = out.size();
    put16(0);
    writeData(record.data());
    out.set16(length, out.size() - length - 2);
  }

  private void writeData(DnsRecordData data) {
    switch (data) {
      case Address address -> out.writeBytes(address.address().getAddress());
      case Cname alias -> writeName(alias.target());
      case Ptr pointer -> writeName(pointer.target());
      case NameServer server -> writeName(server.target());
      case Text text -> writeLabel(text.text());
      case Srv location -> {
        put16(location.priority());
        put16(location.weight());
        put16(location.port());
        // Not compressed: RFC 2782.
        location.target().labels().forEach(this::writeLabel);
        out.write(0);
      }
      case Soa authority -> {
        writeName(authority.server());
        writeName(authority.mailbox());
        put32(1);
        put32(REFRESH_SECONDS);
        put32(REFRESH_SECONDS / 4);
        put32(EXPIRE_SECONDS);
        put32(authority.negativeTtlSeconds());
      }
    }
  }

  /** Writes a name, using a pointer for any suffix that was already written in the same case. */
  private void writeName(DnsName name) {
    List<String> labels = name.labels();
    for (int i = 0; i < labels.size(); i++) {
      List<String> rest = labels.subList(i, labels.size());
      Integer earlier = names.get(rest);
      if (earlier != null) {
        put16(POINTER | earlier);
        return;
      }
      if (out.size() < POINTER_LIMIT) {
        names.put(rest, out.size());
      }
      writeLabel(labels.get(i));
    }
    out.write(0);
  }

  private void writeLabel(String text) {
    out.write(text.length());
    out.writeBytes(text.getBytes(StandardCharsets.ISO_8859_1));
  }

  private void put16(int value) {
    out.write(value >> 8);
    out.write(value);
  }

  private void put32(int value) {
    put16(value >>> 16);
    put16(value);
  }
}
