package kontiki.kvstore.cli.output;

import com.google.protobuf.Message;

/**
 * Prints {@code -w protobuf} output: the serialized response. For leases, etcdctl writes only the
 * header, because its client embeds the header in its own types; this class writes the whole
 * response.
 */
final class ProtobufPrinter extends ResponsePrinter {
  ProtobufPrinter(KvOutputWriter out) {
    super(out);
  }

  @Override
  void message(Message message) {
    out.bytes(message.toByteString());
  }
}
