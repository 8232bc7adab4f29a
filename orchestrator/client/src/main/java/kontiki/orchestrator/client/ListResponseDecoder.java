package kontiki.orchestrator.client;

import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import kontiki.orchestrator.client.internal.json.ListItemSplitter;
import kontiki.orchestrator.client.internal.json.ManagedFieldsStripper;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.databind.ObjectReader;

/** Decodes a list response item by item, without building a tree of the whole response. */
final class ListResponseDecoder {
  private ListResponseDecoder() {}

  /** Decodes a list. One undecodable item fails the whole list. */
  static <T> ResourceList<T> read(byte[] json, Class<T> type, boolean trimPods) {
    try {
      return stream(json, ManagedFieldsStripper.strip(json), type, trimPods);
    } catch (JacksonException e) {
      throw new ApiException(
          0,
          "MalformedAnswer",
          "cannot decode the API server's response as a list of " + type.getSimpleName(),
          null,
          e);
    }
  }

  /**
   * Decodes a list in which an undecodable item does not fail the others.
   *
   * @param admit receives each item as it arrives, and returns the value to keep
   */
  static <T> ResourceList<DecodeResult<T>> readEach(
      InputStream body,
      ResourceRef ref,
      Class<T> type,
      boolean trimPods,
      UnaryOperator<DecodeResult<T>> admit)
      throws IOException {
    List<DecodeResult<T>> items = new ArrayList<>();
    byte[] rest =
        ListItemSplitter.split(
            body,
            item ->
                items.add(admit.apply(decode(item, ref, Json.streamingReader(type, trimPods)))));
    ResourceList<T> list = read(rest, type, trimPods);
    return new ResourceList<>(items, list.resourceVersion(), list.continueToken());
  }

  private static <T> DecodeResult<T> decode(byte[] item, ResourceRef ref, ObjectReader reader) {
    int length = ManagedFieldsStripper.strip(item);
    try {
      return new DecodeResult.Readable<>(reader.<T>readValue(item, 0, length));
    } catch (JacksonException e) {
      return DecodeResult.of(DecodeResult.tree(item, length), ref, reader);
    }
  }

  private static <T> ResourceList<T> stream(
      byte[] json, int length, Class<T> type, boolean trimPods) {
    List<T> items = new ArrayList<>();
    String version = "";
    @Nullable String token = null;
    try (JsonParser in = Json.mapper().createParser(json, 0, length)) {
      in.nextToken();
      while (in.nextToken() == JsonToken.PROPERTY_NAME) {
        String field = in.currentName();
        in.nextToken();
        if (field.equals("items")) {
          readItems(in, type, trimPods, items);
        } else if (field.equals("metadata")) {
          while (in.nextToken() == JsonToken.PROPERTY_NAME) {
            String name = in.currentName();
            in.nextToken();
            if (name.equals("resourceVersion")) {
              version = in.getValueAsString("");
            } else if (name.equals("continue")) {
              token = in.getValueAsString(null);
            } else {
              in.skipChildren();
            }
          }
        } else {
          in.skipChildren();
        }
      }
    }
    return new ResourceList<>(items, version, token == null || token.isEmpty() ? null : token);
  }

  private static <T> void readItems(JsonParser in, Class<T> type, boolean trimPods, List<T> items) {
    if (in.currentToken() != JsonToken.START_ARRAY) {
      return;
    }
    // Created lazily: introspecting a type costs more than reading an empty list.
    ObjectReader reader = null;
    while (in.nextToken() != JsonToken.END_ARRAY) {
      if (reader == null) {
        reader = Json.streamingReader(type, trimPods);
      }
      items.add(reader.<T>readValue(in));
    }
  }
}
