package kontiki.kvstore.server;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.grpc.Status;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/** A record of a server's responses, without server-specific IDs. */
final class Transcript {
  private static final List<String> IDS = List.of("cluster_id", "member_id", "raft_term");

  private final List<String> lines = new ArrayList<>();

  /** Records a response or an error. */
  void add(String request, Supplier<? extends Message> call) {
    String response;
    try {
      response = without(IDS, call.get()).toString();
    } catch (RuntimeException e) {
      Status status = Status.fromThrowable(e);
      response = status.getCode() + ": " + status.getDescription();
    }
    lines.add(request + " -> " + response);
  }

  void add(String note) {
    lines.add(note);
  }

  List<String> lines() {
    return lines;
  }

  /** Returns the message without the named fields, at any depth. */
  static Message without(List<String> names, Message message) {
    Message.Builder builder = message.toBuilder();
    for (Map.Entry<FieldDescriptor, Object> field : message.getAllFields().entrySet()) {
      if (names.contains(field.getKey().getName())) {
        builder.clearField(field.getKey());
      } else if (field.getValue() instanceof Message nested) {
        builder.setField(field.getKey(), without(names, nested));
      }
    }
    return builder.build();
  }
}
