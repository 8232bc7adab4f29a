package kontiki.orchestrator.apiserver.http;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.zip.Deflater;
import java.util.zip.GZIPOutputStream;
import kontiki.pki.transport.Headers;
import org.jspecify.annotations.Nullable;

/**
 * A response body of unknown size. Up to {@link #GZIP_THRESHOLD_BYTES} it is buffered and sent in
 * one piece; beyond that it is streamed, compressed if the client accepts gzip. A failure below the
 * threshold leaves the response unstarted, so an error can still be sent. Confined to the request's
 * thread.
 */
final class BufferedResponseBody extends OutputStream {
  /** Responses of at least this size are gzipped if the client accepts that, as in Kubernetes. */
  static final int GZIP_THRESHOLD_BYTES = 128 * 1024;

  private static final int GZIP_BUFFER_BYTES = 64 * 1024;

  private final ApiRequest request;
  private final String contentType;
  private ByteArrayOutputStream buffer = new ByteArrayOutputStream(1_024);
  private @Nullable OutputStream stream;
  private @Nullable ByteArrayOutputStream auditCopy;

  BufferedResponseBody(ApiRequest request, String contentType) {
    this.request = request;
    this.contentType = contentType;
  }

  @Override
  public void write(int b) throws IOException {
    write(new byte[] {(byte) b}, 0, 1);
  }

  @Override
  public void write(byte[] source, int offset, int length) throws IOException {
    OutputStream out = stream;
    if (out == null && buffer.size() + length < GZIP_THRESHOLD_BYTES) {
      buffer.write(source, offset, length);
      return;
    }
    if (out == null) {
      out = startStreaming();
    }
    if (auditCopy != null) {
      auditCopy.write(source, offset, length);
    }
    out.write(source, offset, length);
  }

  private OutputStream startStreaming() throws IOException {
    boolean zipped = ResponseWriter.acceptsGzip(request);
    Headers headers = Headers.of("content-type", contentType);
    OutputStream plain =
        request.stream(200, zipped ? headers.with("content-encoding", "gzip") : headers);
    OutputStream out = zipped ? new FastGzip(plain) : plain;
    stream = out;
    if (request.auditTrail().wantsResponse()) {
      auditCopy = new ByteArrayOutputStream();
      buffer.writeTo(auditCopy);
    }
    buffer.writeTo(out);
    buffer = new ByteArrayOutputStream(0);
    return out;
  }

  /** Completes the body and sends any remaining bytes. */
  void finish() throws IOException {
    OutputStream out = stream;
    if (out == null) {
      request.respond(200, contentType, buffer.toByteArray());
    } else {
      if (auditCopy != null) {
        request.auditResponseBody(contentType, auditCopy.toByteArray());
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
