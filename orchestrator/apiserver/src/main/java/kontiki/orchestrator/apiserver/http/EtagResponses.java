package kontiki.orchestrator.apiserver.http;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HexFormat;
import java.util.zip.GZIPOutputStream;
import kontiki.orchestrator.api.value.Sha256;
import kontiki.pki.transport.Headers;

/** Sends rarely changing documents with an ETag, or 304 if the client already has them. */
final class EtagResponses {
  private static final int GZIP_THRESHOLD_BYTES = 8 * 1024;

  private EtagResponses() {}

  /** Returns the quoted ETag of a document. */
  static String etag(byte[] document) {
    return "\"" + HexFormat.of().withUpperCase().formatHex(Sha256.of(document)) + "\"";
  }

  static void send(ApiRequest request, String contentType, byte[] content, String etag) {
    if (matchesIfNoneMatch(request, etag)) {
      request.respond(304, Headers.of("etag", etag, "vary", "Accept"), new byte[0]);
      return;
    }
    Headers headers = Headers.of("content-type", contentType, "etag", etag, "vary", "Accept");
    boolean zip = content.length >= GZIP_THRESHOLD_BYTES && ResponseWriter.acceptsGzip(request);
    request.respond(
        200,
        zip ? headers.with("content-encoding", "gzip") : headers,
        zip ? gzip(content) : content);
  }

  static boolean matchesIfNoneMatch(ApiRequest request, String etag) {
    for (String candidate : request.header("if-none-match").split(",")) {
      String tag = candidate.strip();
      if (tag.equals(etag) || tag.equals("W/" + etag)) {
        return true;
      }
    }
    return false;
  }

  static byte[] gzip(byte[] content) {
    ByteArrayOutputStream zipped = new ByteArrayOutputStream(content.length / 4);
    try (GZIPOutputStream out = new GZIPOutputStream(zipped)) {
      out.write(content);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return zipped.toByteArray();
  }
}
