package kontiki.node.proxy.dns;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * Decodes one DNS message. For any input, each method terminates with a value or a {@link
 * MalformedMessageException}. Not thread-safe.
 */
final class MessageReader {

  private static final int POINTER = 0xc0;

  private final byte[] message;
  private int position;

  MessageReader(byte[] message) {
    this.message = message;
  }

  int position() {
    return position;
  }

  int octet() throws MalformedMessageException {
    skip(1);
    return Byte.toUnsignedInt(message[position - 1]);
  }

  int number16() throws MalformedMessageException {
    return octet() << 8 | octet();
  }

  long number32() throws MalformedMessageException {
    return (long) number16() << 16 | number16();
  }

  byte[] octets(int count) throws MalformedMessageException {
    skip(count);
    byte[] octets = new byte[count];
    System.arraycopy(message, position - count, octets, 0, count);
    return octets;
  }

  void skip(int count) throws MalformedMessageException {
    if (count > message.length - position) {
      throw new MalformedMessageException("unexpected end of message");
    }
    position += count;
  }

  /**
   * Reads a name, following compression pointers. Each must point backwards, which rules out loops.
   */
  DnsName name() throws MalformedMessageException {
    List<String> labels = new ArrayList<>();
    int octets = 0;
    int end = -1;
    int start = position;
    while (true) {
      int length = octet();
      if (length == 0) {
        break;
      }
      if (length >= POINTER) {
        int target = (length & ~POINTER) << 8 | octet();
        if (target >= start) {
          throw new MalformedMessageException("compression pointer does not point backwards");
        }
        end = end < 0 ? position : end;
        position = target;
        start = target;
      } else if (length > DnsName.LABEL_LIMIT) {
        throw new MalformedMessageException("unknown label type");
      } else {
        octets += length + 1;
        if (octets >= DnsName.NAME_LIMIT) {
          throw new MalformedMessageException("name is too long");
        }
        labels.add(new String(octets(length), StandardCharsets.ISO_8859_1));
      }
    }
    position = end < 0 ? position : end;
    return new DnsName(labels);
  }
}
