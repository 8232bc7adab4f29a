package kontiki.orchestrator.apiserver.http;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.HexFormat;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import kontiki.orchestrator.api.value.Sha256;
import kontiki.pki.transport.Headers;

/** Sends rarely changing documents with an ETag, or 304 if the client already has them. */
final class EtagResponses {
  private static final int GZIP_THRESHOLD_BYTES = 8 * 1024;

  /** A document that is kept compressed, with its quoted ETag. */
  record Document(byte[] compressed, int size, String etag) {
    static Document of(byte[] content) {
      String etag = "\"" + HexFormat.of().withUpperCase().formatHex(Sha256.of(content)) + "\"";
      ByteArrayOutputStream zipped = new ByteArrayOutputStream();
      try (GZIPOutputStream out = new GZIPOutputStream(zipped, BUFFER_BYTES)) {
        out.write(content);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
      return new Document(zipped.toByteArray(), content.length, etag);
    }

    /** Streams the content, which can be larger than all the memory for responses. */
    private void sendUncompressed(ApiRequest request, Headers headers) {
      try (InputStream in = new GZIPInputStream(new ByteArrayInputStream(compressed))) {
        if (size <= BUFFER_BYTES || request.method().equals("HEAD")) {
          request.respond(200, headers, in.readNBytes(Math.min(size, BUFFER_BYTES)));
        } else {
          in.transferTo(request.stream(200, headers));
        }
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }

  private static final int BUFFER_BYTES = 32 * 1024;

  private EtagResponses() {}

  static void send(ApiRequest request, Headers ofContent, Document document) {
    Headers headers = ofContent.with("etag", document.etag()).with("vary", "Accept");
    if (matchesIfNoneMatch(request, document.etag())) {
      request.respond(304, headers, new byte[0]);
    } else if (document.size() >= GZIP_THRESHOLD_BYTES && ResponseWriter.acceptsGzip(request)) {
      request.respond(200, headers.with("content-encoding", "gzip"), document.compressed());
    } else {
      document.sendUncompressed(
          request, headers.with("content-length", Integer.toString(document.size())));
    }
  }

  private static boolean matchesIfNoneMatch(ApiRequest request, String etag) {
    for (String candidate : request.header("if-none-match").split(",")) {
      String tag = candidate.strip();
      if (tag.equals(etag) || tag.equals("W/" + etag)) {
        return true;
      }
    }
    return false;
  }
}
