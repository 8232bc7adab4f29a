package kontiki.node.proxy.dns;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Decodes one DNS message. For any input, each method terminates with a value or a {@link
 * MalformedDnsMessageException}. Not thread-safe.
 */
final class DnsMessageReader {

  private static final int POINTER = 0xc0;

  private final byte[] message;
  private int position;

  DnsMessageReader(byte[] message) {
    this.message = message;
  }

  int position() {
    return position;
  }

  int readUint8() throws MalformedDnsMessageException {
    skip(1);
    return Byte.toUnsignedInt(message[position - 1]);
  }

  int readUint16() throws MalformedDnsMessageException {
    return readUint8() << 8 | readUint8();
  }

  long readUint32() throws MalformedDnsMessageException {
    return (long) readUint16() << 16 | readUint16();
  }

  byte[] readBytes(int count) throws MalformedDnsMessageException {
    skip(count);
    return Arrays.copyOfRange(message, position - count, position);
  }

  void skip(int count) throws MalformedDnsMessageException {
    if (count > message.length - position) {
      throw new MalformedDnsMessageException("unexpected end of message");
    }
    position += count;
  }

  /** Reads a name, following compression pointers. Each must point backwards to prevent loops. */
  DnsName readName() throws MalformedDnsMessageException {
    List<String> labels = new ArrayList<>();
    int octets = 0;
    int end = -1;
    int start = position;
    while (true) {
      int length = readUint8();
      if (length == 0) {
        break;
      }
      if (length >= POINTER) {
        int target = (length & ~POINTER) << 8 | readUint8();
        if (target >= start) {
          throw new MalformedDnsMessageException("compression pointer does not point backwards");
        }
        end = end < 0 ? position : end;
        position = target;
        start = target;
      } else if (length > DnsName.MAX_LABEL_BYTES) {
        throw new MalformedDnsMessageException("unknown label type");
      } else {
        octets += length + 1;
        if (octets >= DnsName.MAX_NAME_BYTES) {
          throw new MalformedDnsMessageException("name is too long");
        }
        labels.add(new String(readBytes(length), StandardCharsets.ISO_8859_1));
      }
    }
    position = end < 0 ? position : end;
    return new DnsName(labels);
  }
}
