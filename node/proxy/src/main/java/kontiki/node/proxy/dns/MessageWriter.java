package kontiki.node.proxy.dns;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import kontiki.node.proxy.dns.Answer.Code;
import kontiki.node.proxy.dns.DnsData.Address;
import kontiki.node.proxy.dns.DnsData.Alias;
import kontiki.node.proxy.dns.DnsData.Authority;
import kontiki.node.proxy.dns.DnsData.Location;
import kontiki.node.proxy.dns.DnsData.NameServer;
import kontiki.node.proxy.dns.DnsData.Pointer;
import kontiki.node.proxy.dns.DnsData.Text;

/** Encodes one DNS message with name compression (RFC 1035, 4.1.4). Not thread-safe. */
final class MessageWriter {

  private static final int POINTER = 0xc000;
  private static final int POINTER_LIMIT = 0x4000;
  private static final int OPT_OCTETS = 11;
  private static final int BAD_VERSION = 16;
  private static final int SIGNATURES = 0x8000;
  private static final int REFRESH_SECONDS = 7200;
  private static final int EXPIRE_SECONDS = 86_400;

  private final Octets out = new Octets();
  private final Map<List<String>, Integer> names = new HashMap<>();

  private MessageWriter() {}

  /** An output buffer that can be truncated and patched. */
  private static final class Octets extends ByteArrayOutputStream {
    void cut(int length) {
      count = length;
    }

    void set16(int position, int value) {
      buf[position] = (byte) (value >> 8);
      buf[position + 1] = (byte) value;
    }
  }

  /** Encodes a header-only response, for a query that could not be processed. */
  static byte[] bare(int id, int flags, Code code) {
    MessageWriter writer = new MessageWriter();
    writer.header(id, responseFlags(flags) | code.ordinal());
    return writer.out.toByteArray();
  }

  /** Encodes the BADVERS response to an unsupported EDNS version (RFC 6891, 6.1.3). */
  static byte[] otherVersion(Query query) {
    MessageWriter writer = new MessageWriter();
    writer.start(query, responseFlags(query.flags()));
    writer.extensions(query, Query.DATAGRAM_OCTETS, BAD_VERSION >> 4, 0);
    return writer.out.toByteArray();
  }

  /** Encodes a query for an upstream server. */
  static byte[] question(Query query, int id) {
    MessageWriter writer = new MessageWriter();
    writer.start(query, query.flags());
    writer.out.set16(0, id);
    writer.extensions(query, query.datagramOctets(), 0, 0);
    return writer.out.toByteArray();
  }

  /**
   * Encodes a response. If it exceeds the limit, writes the records that fit and sets the TC flag.
   */
  static byte[] answer(Query query, Answer answer, int limit) {
    MessageWriter writer = new MessageWriter();
    int flags =
        responseFlags(query.flags())
            | (answer.code() == Code.REFUSED ? 0 : Query.AUTHORITATIVE)
            | answer.code().ordinal();
    writer.start(query, flags);
    int room = limit - (query.edns().isPresent() ? OPT_OCTETS : 0);
    int answers = writer.records(answer.answers(), room);
    boolean whole = answers == answer.answers().size();
    int authority = whole ? writer.records(answer.authority(), room) : 0;
    whole = whole && authority == answer.authority().size();
    int additional = whole ? writer.records(answer.additional(), room) : 0;
    writer.out.set16(2, whole ? flags : flags | Query.TRUNCATED);
    writer.out.set16(6, answers);
    writer.out.set16(8, authority);
    writer.out.set16(10, additional);
    writer.extensions(query, Query.DATAGRAM_OCTETS, 0, additional);
    return writer.out.toByteArray();
  }

  /** Copies the opcode, RD and CD from the query, and sets QR and RA. */
  private static int responseFlags(int flags) {
    return Query.RESPONSE
        | Query.RECURSION_AVAILABLE
        | flags & (0x7800 | Query.RECURSION_DESIRED | Query.CHECKING_DISABLED);
  }

  private void header(int id, int flags) {
    put16(id);
    put16(flags);
    for (int section = 0; section < 4; section++) {
      put16(0);
    }
  }

  private void start(Query query, int flags) {
    header(query.id(), flags);
    out.set16(4, 1);
    name(query.name());
    put16(query.type());
    put16(query.dnsClass());
  }

  /** Writes the OPT record after the other additional records, if the query used EDNS. */
  private void extensions(Query query, int octets, int highCode, int others) {
    if (query.edns().isPresent()) {
      out.write(0);
      put16(DnsData.OPT);
      put16(octets);
      put16(highCode << 8);
      put16(query.edns().get().signatures() ? SIGNATURES : 0);
      put16(0);
      out.set16(10, others + 1);
    }
  }

  /** Writes the records that fit and returns their number. No record may follow a truncation. */
  private int records(List<DnsRecord> records, int room) {
    int written = 0;
    for (DnsRecord record : records) {
      int start = out.size();
      record(record);
      if (out.size() > room) {
        out.cut(start);
        break;
      }
      written++;
    }
    return written;
  }

  private void record(DnsRecord record) {
    name(record.name());
    put16(record.data().type());
    put16(Query.IN);
    put32(record.seconds());
    int length = out.size();
    put16(0);
    data(record.data());
    out.set16(length, out.size() - length - 2);
  }

  private void data(DnsData data) {
    switch (data) {
      case Address address -> out.writeBytes(address.address().getAddress());
      case Alias alias -> name(alias.target());
      case Pointer pointer -> name(pointer.target());
      case NameServer server -> name(server.target());
      case Text text -> label(text.text());
      case Location location -> {
        put16(location.priority());
        put16(location.weight());
        put16(location.port());
        // Not compressed: RFC 2782.
        location.target().labels().forEach(this::label);
        out.write(0);
      }
      case Authority authority -> {
        name(authority.server());
        name(authority.mailbox());
        put32(1);
        put32(REFRESH_SECONDS);
        put32(REFRESH_SECONDS / 4);
        put32(EXPIRE_SECONDS);
        put32(authority.negativeSeconds());
      }
    }
  }

  /** Writes a name, using a pointer for any suffix that was already written in the same case. */
  private void name(DnsName name) {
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
      label(labels.get(i));
    }
    out.write(0);
  }

  private void label(String text) {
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
