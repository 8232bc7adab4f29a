package kontiki.kvstore.server.front;

import com.google.protobuf.ByteString;
import io.grpc.Drainable;
import io.grpc.KnownLength;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import kontiki.kvstore.mvcc.RangeAnswer;
import org.jspecify.annotations.Nullable;

/**
 * Adapts a {@link RangeAnswer} for gRPC, which drains it directly into the connection's buffers. It
 * is buffered in memory only for in-process readers. Closing the stream closes the response.
 */
final class RangeResponseInputStream extends InputStream implements Drainable, KnownLength {
  private final RangeAnswer response;
  private @Nullable InputStream buffered;
  private boolean drained;

  RangeResponseInputStream(RangeAnswer response) {
    this.response = response;
  }

  @Override
  public int drainTo(OutputStream target) throws IOException {
    drained = true;
    response.writeTo(target);
    return response.size();
  }

  @Override
  public int available() throws IOException {
    if (buffered != null) {
      return buffered.available();
    }
    return drained ? 0 : response.size();
  }

  @Override
  public int read() throws IOException {
    return buffered().read();
  }

  @Override
  public int read(byte[] target, int offset, int length) throws IOException {
    return buffered().read(target, offset, length);
  }

  private InputStream buffered() throws IOException {
    InputStream stream = buffered;
    if (stream == null) {
      ByteString.Output bytes = ByteString.newOutput(response.size());
      response.writeTo(bytes);
      stream = bytes.toByteString().newInput();
      buffered = stream;
    }
    return stream;
  }

  @Override
  public void close() {
    response.close();
  }
}
