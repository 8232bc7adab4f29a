package kontiki.orchestrator.apiserver.http;

import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import kontiki.orchestrator.apiserver.cache.ObjectSize;
import kontiki.orchestrator.apiserver.limits.RequestMemoryBudget.Reservation;
import kontiki.orchestrator.apiserver.status.ApiErrors;
import kontiki.orchestrator.apiserver.status.StatusException;

/**
 * Reads the body of one request, and reserves the memory for it and for decoding it.
 *
 * @param in the body, which the caller closes
 */
record RequestBodyReader(InputStream in, Reservation memory) {
  /** Matches up to 9,999 bytes, so that a declared length cannot force a large allocation. */
  private static final Pattern SMALL_LENGTH = Pattern.compile("\\d{1,4}");

  private static final int CHUNK_BYTES = 32 << 10;

  /** Typical YAML and protobuf take less than this many times their length once decoded. */
  private static final int DECODED_SIZE_FACTOR = 4;

  /**
   * @param declaredLength the Content-Length header; empty if there is none
   * @param isJson whether the decoded size can be computed from the bytes. For other formats, the
   *     caller reserves it after parsing.
   */
  byte[] read(String declaredLength, boolean isJson) throws IOException {
    List<byte[]> chunks =
        SMALL_LENGTH.matcher(declaredLength).matches()
            ? List.of(readExactly(Integer.parseInt(declaredLength)))
            : readChunks();
    byte[] body = join(chunks);
    if (isJson) {
      memory.reserveDecoded(ObjectSize.memoryOf(body));
    } else {
      memory.reserveUpTo((long) DECODED_SIZE_FACTOR * body.length);
    }
    memory.releaseReceived();
    return body;
  }

  private byte[] readExactly(int length) throws IOException {
    byte[] body = new byte[length];
    if (in.readNBytes(body, 0, length) < length || in.read() >= 0) {
      throw ApiErrors.badRequest("the body length does not match the Content-Length header");
    }
    return body;
  }

  private List<byte[]> readChunks() throws IOException {
    List<byte[]> chunks = new ArrayList<>();
    int length = 0;
    while (true) {
      // The first chunk is free, because a small or absent body need not declare its length.
      byte[] chunk = in.readNBytes(CHUNK_BYTES);
      chunks.add(chunk);
      length += chunk.length;
      if (length > ApiRequest.BODY_LIMIT_BYTES) {
        throw ApiErrors.tooLarge(ApiRequest.BODY_LIMIT_BYTES);
      }
      if (chunk.length < CHUNK_BYTES) {
        return chunks;
      }
      try {
        memory.reserveReceived(CHUNK_BYTES);
      } catch (StatusException refusal) {
        chunks.clear();
        memory.releaseReceived();
        discard(ApiRequest.BODY_LIMIT_BYTES - length);
        throw refusal;
      }
    }
  }

  /** A client that cannot finish sending may see a reset instead of the response. */
  private void discard(int maxBytes) throws IOException {
    var _ = in.skip(maxBytes + 1L);
  }

  /** Empties a list of several chunks, so that the body is not held twice. */
  private static byte[] join(List<byte[]> chunks) {
    if (chunks.size() == 1) {
      return chunks.getFirst();
    }
    byte[] body = new byte[chunks.stream().mapToInt(chunk -> chunk.length).sum()];
    int at = 0;
    for (byte[] chunk : chunks) {
      System.arraycopy(chunk, 0, body, at, chunk.length);
      at += chunk.length;
    }
    chunks.clear();
    return body;
  }
}
