package kontiki.orchestrator.client;

import io.fabric8.kubernetes.api.model.Status;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.function.Supplier;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.client.internal.json.JsonScanner;
import kontiki.orchestrator.client.internal.json.RecentDocuments;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;

/**
 * A stream of watch events in resource version order. One thread reads it; any thread may call
 * {@link #close}, which aborts a blocked read.
 */
public final class Watch<T> implements AutoCloseable {
  /** The maximum size of an event. A larger one fails the watch. */
  public static final int MAX_EVENT_BYTES = 16 << 20;

  private static final int BUFFER_BYTES = 16 << 10;

  /** Only for trimmed objects, which are never modified. */
  private static final RecentDocuments RECENT_EVENTS = new RecentDocuments();

  private final ApiTransport.Answer response;
  private final InputStream in;
  private final ResourceRef ref;
  private final Class<T> type;
  private final boolean trimPods;
  private final String server;
  private final byte[] buffer = new byte[BUFFER_BYTES];
  private int position;
  private int end;

  Watch(
      ApiTransport.Answer response,
      ResourceRef ref,
      Class<T> type,
      boolean trimPods,
      String server) {
    this.ref = ref;
    this.response = response;
    this.in = response.body();
    this.type = type;
    this.trimPods = trimPods;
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
    return parseEvent(line);
  }

  /** Returns whether {@link #next} can start reading without blocking. */
  boolean ready() {
    try {
      return position < end || in.available() > 0;
    } catch (IOException e) {
      return true;
    }
  }

  private WatchEvent<DecodeResult<T>> parseEvent(byte[] line) {

    try {
      return parseInOnePass(line);
    } catch (JacksonException e) {
      JsonObject event = DecodeResult.tree(line);
      JsonObject object = event.object("object");
      if (object == null) {
        throw malformedEvent();
      }
      return new WatchEvent<>(
          type(event.string("type", "")),
          new DecodeResult.Unreadable<>(UnreadableObject.of(object, ref, e)));
    }
  }

  private static WatchEvent.Type type(String name) {
    for (WatchEvent.Type type : WatchEvent.Type.values()) {
      if (type.name().equals(name)) {
        return type;
      }
    }
    throw malformedEvent();
  }

  private static ApiException malformedEvent() {
    return new ApiException(0, "MalformedAnswer", "the watch stream contains a malformed event");
  }

  /** Parses an event in one pass, relying on the server to send the type field first. */
  private WatchEvent<DecodeResult<T>> parseInOnePass(byte[] line) {
    JsonScanner in = new JsonScanner(line);
    String kind = "";
    for (boolean more = in.enter('{', '}'); more; more = in.hasNext('}')) {
      String field = in.key();
      if (field.equals("type")) {
        kind = Json.decoder(false).read(in, String.class);
      } else if (field.equals("object") && kind.equals("ERROR")) {
        throw ApiException.of(Json.decoder(false).read(in, Status.class));
      } else if (field.equals("object") && !kind.isEmpty()) {
        Supplier<T> decode = () -> Json.decoder(trimPods).read(in, type);
        T object = trimPods ? RECENT_EVENTS.get(line, type, decode) : decode.get();
        return new WatchEvent<>(type(kind), new DecodeResult.Readable<>(object));
      } else {
        in.skipValue();
      }
    }
    throw malformedEvent();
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
