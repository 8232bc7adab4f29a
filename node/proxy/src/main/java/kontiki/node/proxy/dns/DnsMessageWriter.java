package kontiki.node.proxy.dns;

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
import org.xbill.DNS.DNSOutput;
import org.xbill.DNS.ExtendedFlags;
import org.xbill.DNS.OPTRecord;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Section;

/**
 * Encodes one DNS message with name compression (RFC 1035, 4.1.4). Not thread-safe.
 *
 * <p>dnsjava's {@code Message} is not used for two reasons. It drops all addresses of a name if
 * some do not fit, which leaves none for a resolver that does not retry over TCP. And it compresses
 * names regardless of case, so a target could take on the letter case of the query.
 */
final class DnsMessageWriter {

  private static final int POINTER = 0xc000;
  private static final int POINTER_LIMIT = 0x4000;
  private static final int OPT_BYTES = 11;
  private static final int REFRESH_SECONDS = 7200;
  private static final int EXPIRE_SECONDS = 86_400;

  private final DNSOutput out = new DNSOutput();
  private final Map<List<String>, Integer> names = new HashMap<>();

  private DnsMessageWriter() {}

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
    writer.writeOpt(query, DnsQuery.MAX_UDP_BYTES, Rcode.BADVERS >> 4, 0);
    return writer.out.toByteArray();
  }

  /** Encodes a query for an upstream server. */
  static byte[] encodeQuery(DnsQuery query, int id) {
    DnsMessageWriter writer = new DnsMessageWriter();
    writer.writeQuestion(query, query.flags());
    writer.out.writeU16At(id, 0);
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
    writer.out.writeU16At(complete ? flags : flags | DnsQuery.TRUNCATED, 2);
    writer.out.writeU16At(answers, 6);
    writer.out.writeU16At(authority, 8);
    writer.out.writeU16At(additional, 10);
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
    out.writeU16(id);
    out.writeU16(flags);
    for (int section = 0; section < 4; section++) {
      out.writeU16(0);
    }
  }

  private void writeQuestion(DnsQuery query, int flags) {
    writeHeader(query.id(), flags);
    out.writeU16At(1, 4);
    writeName(query.name());
    out.writeU16(query.type());
    out.writeU16(query.dnsClass());
  }

  /** Writes the OPT record after the other additional records, if the query used EDNS. */
  private void writeOpt(DnsQuery query, int payloadSize, int extendedRcode, int additionalCount) {
    if (query.edns().isPresent()) {
      int flags = query.edns().get().dnssecOk() ? ExtendedFlags.DO : 0;
      out.writeByteArray(
          new OPTRecord(payloadSize, extendedRcode, 0, flags).toWire(Section.ADDITIONAL));
      out.writeU16At(additionalCount + 1, 10);
    }
  }

  /** Writes the records that fit and returns their number. No record may follow a truncation. */
  private int writeRecords(List<DnsRecord> records, int maxBytes) {
    int written = 0;
    for (DnsRecord record : records) {
      int start = out.current();
      writeRecord(record);
      if (out.current() > maxBytes) {
        out.jump(start);
        break;
      }
      written++;
    }
    return written;
  }

  private void writeRecord(DnsRecord record) {
    writeName(record.name());
    out.writeU16(record.data().type());
    out.writeU16(DnsQuery.IN);
    out.writeU32(record.ttlSeconds());
    int length = out.current();
    out.writeU16(0);
    writeData(record.data());
    out.writeU16At(out.current() - length - 2, length);
  }

  private void writeData(DnsRecordData data) {
    switch (data) {
      case Address address -> out.writeByteArray(address.address().getAddress());
      case Cname alias -> writeName(alias.target());
      case Ptr pointer -> writeName(pointer.target());
      case NameServer server -> writeName(server.target());
      case Text text -> writeLabel(text.text());
      case Srv location -> {
        out.writeU16(location.priority());
        out.writeU16(location.weight());
        out.writeU16(location.port());
        // Not compressed: RFC 2782.
        location.target().labels().forEach(this::writeLabel);
        out.writeU8(0);
      }
      case Soa authority -> {
        writeName(authority.server());
        writeName(authority.mailbox());
        out.writeU32(1);
        out.writeU32(REFRESH_SECONDS);
        out.writeU32(REFRESH_SECONDS / 4);
        out.writeU32(EXPIRE_SECONDS);
        out.writeU32(authority.negativeTtlSeconds());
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
        out.writeU16(POINTER | earlier);
        return;
      }
      if (out.current() < POINTER_LIMIT) {
        names.put(rest, out.current());
      }
      writeLabel(labels.get(i));
    }
    out.writeU8(0);
  }

  private void writeLabel(String text) {
    out.writeCountedString(text.getBytes(StandardCharsets.ISO_8859_1));
  }
}
