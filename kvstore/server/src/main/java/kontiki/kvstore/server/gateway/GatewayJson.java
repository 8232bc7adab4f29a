package kontiki.kvstore.server.gateway;

import com.google.common.base.Throwables;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonStreamParser;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import io.grpc.Status;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import kontiki.kvstore.mvcc.RefusedException;
import kontiki.kvstore.server.memory.CallMemory;
import org.jspecify.annotations.Nullable;

/**
 * Converts messages to and from JSON as etcd does: proto field names, default values omitted,
 * 64-bit numbers as strings, bytes as base64. Requests may use proto or camelCase names and numeric
 * enums; unknown fields are ignored. Thread-safe.
 */
final class GatewayJson {
  private static final JsonFormat.Printer PRINTER =
      JsonFormat.printer().preservingProtoFieldNames().omittingInsignificantWhitespace();
  private static final JsonFormat.Parser PARSER = JsonFormat.parser().ignoringUnknownFields();

  private GatewayJson() {}

  /** Thrown if a request is not valid JSON or does not match its message type. */
  static final class BadJsonException extends Exception {
    private static final long serialVersionUID = 1;

    BadJsonException(Throwable cause) {
      super(Throwables.getRootCause(cause).getMessage(), cause);
    }
  }

  /** Reads consecutive JSON values from a request body. Not thread-safe. */
  static final class RequestReader {
    private final JsonValueLimitStream body;
    private final JsonStreamParser values;
    private final Message prototype;

    /**
     * @param limit the maximum size of one value, in bytes
     */
    RequestReader(InputStream body, Message prototype, int limit, CallMemory memory) {
      this.body = new JsonValueLimitStream(body, limit, memory);
      this.values = new JsonStreamParser(new InputStreamReader(this.body, StandardCharsets.UTF_8));
      this.prototype = prototype;
    }

    /**
     * Blocks until the client sends the next request. Returns null at the end of the body.
     *
     * @throws RefusedException if there is no memory for the request
     */
    @Nullable Message next() throws BadJsonException {
      try {
        body.nextValue();
        if (!values.hasNext()) {
          return null;
        }
        JsonElement value = values.next();
        Message.Builder message = prototype.newBuilderForType();
        PARSER.merge(value.toString(), message);
        return message.build();
      } catch (JsonParseException | InvalidProtocolBufferException e) {
        if (body.isBlank()) {
          return null;
        }
        throw new BadJsonException(e);
      }
    }
  }

  static String toJson(Message message) {
    try {
      return PRINTER.print(message);
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalStateException("cannot convert the message to JSON", e);
    }
  }

  static void write(Message message, Appendable out) throws IOException {
    PRINTER.appendTo(message, out);
  }

  /** Returns an error body. The text appears twice, for clients of both grpc-gateway versions. */
  static JsonObject error(Status status) {
    String text = status.getDescription() == null ? "" : status.getDescription();
    JsonObject error = new JsonObject();
    error.addProperty("error", text);
    error.addProperty("message", text);
    error.addProperty("code", status.getCode().value());
    return error;
  }

  /** Returns the last line of a failed stream. */
  static JsonObject streamError(Status status, int httpStatus) {
    JsonObject error = new JsonObject();
    error.addProperty("grpc_code", status.getCode().value());
    error.addProperty("http_code", httpStatus);
    error.addProperty("code", status.getCode().value());
    error.addProperty("message", status.getDescription());
    JsonObject line = new JsonObject();
    line.add("error", error);
    return line;
  }
}
