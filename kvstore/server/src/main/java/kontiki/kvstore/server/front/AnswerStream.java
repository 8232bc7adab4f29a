package kontiki.kvstore.server.front;

import io.grpc.Drainable;
import io.grpc.KnownLength;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import kontiki.kvstore.mvcc.RangeAnswer;
import org.jspecify.annotations.Nullable;

/**
 * Adapts a {@link RangeAnswer} for gRPC, which drains it directly into the connection's buffers. It
 * is buffered in memory only for in-process readers. Closing the stream closes the response.
 */
final class AnswerStream extends InputStream implements Drainable, KnownLength {
  private final RangeAnswer answer;
  private @Nullable InputStream held;
  private boolean drained;

  AnswerStream(RangeAnswer answer) {
    this.answer = answer;
  }

  @Override
  public int drainTo(OutputStream target) throws IOException {
    drained = true;
    answer.writeTo(target);
    return answer.size();
  }

  @Override
  public int available() throws IOException {
    if (held != null) {
      return held.available();
    }
    return drained ? 0 : answer.size();
  }

  @Override
  public int read() throws IOException {
    return held().read();
  }

  @Override
  public int read(byte[] target, int offset, int length) throws IOException {
    return held().read(target, offset, length);
  }

  private InputStream held() throws IOException {
    InputStream known = held;
    if (known == null) {
      ByteArrayOutputStream bytes = new ByteArrayOutputStream(answer.size());
      answer.writeTo(bytes);
      known = new ByteArrayInputStream(bytes.toByteArray());
      held = known;
    }
    return known;
  }

  @Override
  public void close() {
    answer.close();
  }
}
