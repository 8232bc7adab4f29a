package kontiki.kvstore.server.parity;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import io.grpc.Status;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Formats a response as one line of text, omitting the IDs that differ between servers. */
final class ResponseFormatter {
  private static final Set<String> IDS = Set.of("cluster_id", "member_id", "raft_term");

  private ResponseFormatter() {}

  /**
   * @param hidden additional fields to omit, at any depth
   */
  static String text(Message message, String... hidden) {
    return TextFormat.printer()
        .emittingSingleLine(true)
        .printToString(without(Set.of(hidden), message))
        .strip();
  }

  static String text(Throwable failure) {
    Status status = Status.fromThrowable(failure);
    return status.getCode() + ": " + status.getDescription();
  }

  private static Message without(Set<String> hidden, Message message) {
    Message.Builder builder = message.toBuilder();
    for (Map.Entry<FieldDescriptor, Object> entry : message.getAllFields().entrySet()) {
      FieldDescriptor field = entry.getKey();
      if (IDS.contains(field.getName()) || hidden.contains(field.getName())) {
        builder.clearField(field);
      } else if (entry.getValue() instanceof Message nested) {
        builder.setField(field, without(hidden, nested));
      } else if (entry.getValue() instanceof List<?> values) {
        List<Object> kept = new ArrayList<>();
        for (Object value : values) {
          kept.add(value instanceof Message nested ? without(hidden, nested) : value);
        }
        builder.setField(field, kept);
      }
    }
    return builder.build();
  }
}
