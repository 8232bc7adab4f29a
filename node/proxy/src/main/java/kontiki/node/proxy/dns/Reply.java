package kontiki.node.proxy.dns;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import kontiki.node.proxy.dns.DnsData.Address;
import kontiki.node.proxy.dns.DnsData.Alias;

/**
 * A response from an upstream server, checked to match the query and otherwise kept unchanged.
 *
 * @param lifetimes the offsets of the TTL fields in the message
 * @param seconds the smallest TTL; 0 if there are no records
 */
record Reply(byte[] message, List<Integer> lifetimes, int seconds) {

  private static final int LONGEST_SECONDS = Integer.MAX_VALUE;

  /** Parses the response to the query {@code sent}. */
  static Reply read(byte[] message, byte[] sent) throws MalformedMessageException {
    MessageReader reader = new MessageReader(message);
    int id = reader.number16();
    int flags = reader.number16();
    int questions = reader.number16();
    int counted = reader.number16() + reader.number16();
    int additional = reader.number16();
    MessageReader asked = new MessageReader(sent);
    int askedId = asked.number16();
    asked.skip(Query.HEADER_OCTETS - 2);
    boolean same =
        id == askedId
            && (flags & Query.RESPONSE) != 0
            && questions == 1
            && reader.name().lower().equals(asked.name().lower())
            && reader.position() == asked.position()
            && reader.number32() == asked.number32();
    if (!same) {
      throw new MalformedMessageException("the response does not match the query");
    }
    List<Integer> lifetimes = new ArrayList<>();
    long seconds = LONGEST_SECONDS;
    for (int i = 0; i < counted + additional; i++) {
      reader.name();
      int type = reader.number16();
      reader.skip(2);
      int position = reader.position();
      long lifetime = reader.number32();
      reader.skip(reader.number16());
      if (type != DnsData.OPT) {
        lifetimes.add(position);
        seconds = Math.min(seconds, lifetime);
      }
    }
    return new Reply(message, lifetimes, lifetimes.isEmpty() ? 0 : (int) seconds);
  }

  int code() {
    return message[3] & 0xf;
  }

  boolean isTruncated() {
    return (message[2] << 8 & Query.TRUNCATED) != 0;
  }

  /**
   * Returns a copy for a client, with the ID and letter case of its query and the TTLs reduced by
   * {@code age} seconds.
   */
  byte[] to(Query query, int age) {
    byte[] copy = message.clone();
    copy[0] = (byte) (query.id() >> 8);
    copy[1] = (byte) query.id();
    int position = Query.HEADER_OCTETS;
    for (String label : query.name().labels()) {
      position++;
      for (int i = 0; i < label.length(); i++) {
        copy[position++] = (byte) label.charAt(i);
      }
    }
    for (int lifetime : lifetimes) {
      long left = -age;
      for (int i = 0; i < Integer.BYTES; i++) {
        left += (copy[lifetime + i] & 0xffL) << 24 - 8 * i;
      }
      for (int i = 0; i < Integer.BYTES; i++) {
        copy[lifetime + i] = (byte) (Math.max(left, 0) >> 24 - 8 * i);
      }
    }
    return copy;
  }

  /** Returns the A, AAAA and CNAME records of the answer section. */
  List<DnsRecord> records() throws MalformedMessageException {
    MessageReader reader = new MessageReader(message);
    reader.skip(6);
    int answers = reader.number16();
    reader.skip(4);
    reader.name();
    reader.skip(4);
    List<DnsRecord> records = new ArrayList<>();
    for (int i = 0; i < answers; i++) {
      DnsName owner = reader.name();
      int type = reader.number16();
      reader.skip(2);
      int lifetime = (int) Math.min(reader.number32(), LONGEST_SECONDS);
      int length = reader.number16();
      if (type == DnsData.CNAME) {
        records.add(new DnsRecord(owner, lifetime, new Alias(reader.name())));
      } else if (type == DnsData.A || type == DnsData.AAAA) {
        records.add(new DnsRecord(owner, lifetime, address(reader.octets(length))));
      } else {
        reader.skip(length);
      }
    }
    return records;
  }

  private static DnsData address(byte[] octets) throws MalformedMessageException {
    try {
      return new Address(InetAddress.getByAddress(octets));
    } catch (UnknownHostException wrongLength) {
      throw new MalformedMessageException("invalid address length of " + octets.length + " bytes");
    }
  }
}
