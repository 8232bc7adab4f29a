package kontiki.orchestrator.client;

import io.fabric8.kubernetes.api.model.Status;
import java.util.function.Supplier;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.client.internal.json.JsonScanner;
import kontiki.orchestrator.client.internal.json.RecentDocuments;
import tools.jackson.core.JacksonException;

/** Decodes one line of a watch stream as a typed object. An ERROR event is an exception. */
record WatchEventDecoder<T>(ResourceRef ref, Class<T> type, boolean trimPods) {
  /** Only for trimmed objects, which are never modified. */
  private static final RecentDocuments RECENT_EVENTS = new RecentDocuments();

  WatchEvent<DecodeResult<T>> decode(byte[] line) {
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

  static WatchEvent.Type type(String name) {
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
}
