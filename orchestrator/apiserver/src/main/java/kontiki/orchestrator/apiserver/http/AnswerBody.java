package kontiki.orchestrator.apiserver.http;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.zip.Deflater;
import java.util.zip.GZIPOutputStream;
import kontiki.pki.transport.Headers;
import org.jspecify.annotations.Nullable;

/**
 * A response body of unknown size. Up to {@link #GZIP_FROM_BYTES} it is buffered and sent in one
 * piece; beyond that it is streamed, compressed if the client accepts gzip. A failure below the
 * threshold leaves the response unstarted, so an error can still be sent. Confined to the request's
 * thread.
 */
final class AnswerBody extends OutputStream {
  /**
   * Responses of at least this size are compressed if the client accepts gzip, as in Kubernetes.
   */
  static final int GZIP_FROM_BYTES = 128 * 1024;

  private static final int GZIP_BUFFER_BYTES = 64 * 1024;

  private final ApiRequest request;
  private final String contentType;
  private ByteArrayOutputStream kept = new ByteArrayOutputStream(1_024);
  private @Nullable OutputStream sending;
  private @Nullable ByteArrayOutputStream writtenDown;

  AnswerBody(ApiRequest request, String contentType) {
    this.request = request;
    this.contentType = contentType;
  }

  @Override
  public void write(int b) throws IOException {
    write(new byte[] {(byte) b}, 0, 1);
  }

  @Override
  public void write(byte[] source, int offset, int length) throws IOException {
    OutputStream out = sending;
    if (out == null && kept.size() + length < GZIP_FROM_BYTES) {
      kept.write(source, offset, length);
      return;
    }
    if (out == null) {
      out = begin();
    }
    if (writtenDown != null) {
      writtenDown.write(source, offset, length);
    }
    out.write(source, offset, length);
  }

  private OutputStream begin() throws IOException {
    boolean zipped = Answers.acceptsGzip(request);
    Headers headers = Headers.of("content-type", contentType);
    OutputStream plain =
        request.stream(200, zipped ? headers.with("content-encoding", "gzip") : headers);
    OutputStream out = zipped ? new FastGzip(plain) : plain;
    sending = out;
    if (request.trail().wantsResponse()) {
      writtenDown = new ByteArrayOutputStream();
      kept.writeTo(writtenDown);
    }
    kept.writeTo(out);
    kept = new ByteArrayOutputStream(0);
    return out;
  }

  /** Completes the body and sends any remaining bytes. */
  void end() throws IOException {
    OutputStream out = sending;
    if (out == null) {
      request.respond(200, contentType, kept.toByteArray());
    } else {
      if (writtenDown != null) {
        request.answered(contentType, writtenDown.toByteArray());
      }
      out.close();
    }
  }

  private static final class FastGzip extends GZIPOutputStream {
    FastGzip(OutputStream out) throws IOException {
      super(out, GZIP_BUFFER_BYTES);
      def.setLevel(Deflater.BEST_SPEED);
    }
  }
}
