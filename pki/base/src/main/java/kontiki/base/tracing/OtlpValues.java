package kontiki.base.tracing;

import com.google.protobuf.ByteString;
import io.opentelemetry.proto.common.v1.AnyValue;
import io.opentelemetry.proto.common.v1.KeyValue;

/** Builds the values and attributes of OTLP messages. */
public final class OtlpValues {
  private OtlpValues() {}

  /** Half of a surrogate pair, as truncation can leave it, becomes a question mark. */
  public static AnyValue text(String text) {
    return AnyValue.newBuilder().setStringValueBytes(ByteString.copyFromUtf8(text)).build();
  }

  public static KeyValue attribute(String key, String value) {
    return KeyValue.newBuilder().setKey(key).setValue(text(value)).build();
  }

  public static KeyValue attribute(String key, long value) {
    return KeyValue.newBuilder()
        .setKey(key)
        .setValue(AnyValue.newBuilder().setIntValue(value))
        .build();
  }
}
