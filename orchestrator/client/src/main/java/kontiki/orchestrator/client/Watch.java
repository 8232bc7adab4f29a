package kontiki.orchestrator.client;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A stream of watch events in resource version order. One thread reads it; any thread may call
 * {@link #close}, which aborts a blocked read.
 */
public final class Watch<T> implements AutoCloseable {
  /** The maximum size of an event. A larger one fails the watch. */
  public static final int MAX_EVENT_BYTES = 16 << 20;

  private static final int BUFFER_BYTES = 16 << 10;

  private final ApiTransport.Answer response;
  private final InputStream in;
  private final Function<byte[], WatchEvent<DecodeResult<T>>> decoder;
  private final String server;
  private final byte[] buffer = new byte[BUFFER_BYTES];
  private int position;
  private int end;

  Watch(
      ApiTransport.Answer response,
      Function<byte[], WatchEvent<DecodeResult<T>>> decoder,
      String server) {
    this.response = response;
    this.in = response.body();
    this.decoder = decoder;
    this.server = server;
  }

  /**
   * Waits for the next event.
   *
   * @return null if the server closed the watch, which it does periodically; open a new one to
   *     continue
   * @throws ApiException if the server sent an error (on 410, relist) or the stream broke
   */
  public @Nullable WatchEvent<T> next() {
    WatchEvent<DecodeResult<T>> event = nextDecoded();
    if (event == null) {
      return null;
    }
    return switch (event.object()) {
      case DecodeResult.Readable<T>(T object) -> new WatchEvent<>(event.type(), object);
      case DecodeResult.Unreadable<T>(UnreadableObject object) ->
          throw new ApiException(
              0, "MalformedAnswer", "cannot decode " + object.key() + ": " + object.reason());
    };
  }

  /** Passes each event to the consumer until the server closes the watch. Throws like next. */
  public void forEach(Consumer<WatchEvent<T>> consumer) {
    for (WatchEvent<T> event = next(); event != null; event = next()) {
      consumer.accept(event);
    }
  }

  /** Like {@link #next}, but also returns events whose object cannot be decoded. */
  @Nullable WatchEvent<DecodeResult<T>> nextDecoded() {
    byte[] line;
    try {
      line = readLine();
    } catch (IOException e) {
      throw ApiException.unreachable(server, e);
    }
    if (line == null) {
      return null;
    }
    return decoder.apply(line);
  }

  /** Returns whether {@link #next} can start reading without blocking. */
  boolean ready() {
    try {
      return position < end || in.available() > 0;
    } catch (IOException e) {
      return true;
    }
  }

  private byte @Nullable [] readLine() throws IOException {
    ByteArrayOutputStream line = new ByteArrayOutputStream(0);
    while (true) {
      if (position == end) {
        end = in.read(buffer);
        position = 0;
        if (end <= 0) {
          end = 0;
          if (line.size() > 0) {
            throw new IOException("the watch stream closed in the middle of an event");
          }
          return null;
        }
      }
      int from = position;
      position = lineEnd(buffer, from, end);
      if (line.size() == 0 && from < position && position < end) {
        return Arrays.copyOfRange(buffer, from, position++);
      }
      line.write(buffer, from, position - from);
      if (line.size() > MAX_EVENT_BYTES) {
        throw new IOException("a watch event is larger than " + MAX_EVENT_BYTES + " bytes");
      }
      if (position < end) {
        position++;
        if (line.size() > 0) {
          return line.toByteArray();
        }
      }
    }
  }

  private static int lineEnd(byte[] bytes, int from, int to) {
    int at = from;
    while (at < to && bytes[at] != '\n') {
      at++;
    }
    return at;
  }

  @Override
  public void close() {
    response.close();
  }
}
