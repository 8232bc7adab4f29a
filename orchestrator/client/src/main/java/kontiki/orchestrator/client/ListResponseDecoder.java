package kontiki.orchestrator.client;

import io.fabric8.kubernetes.api.model.ListMeta;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.UnaryOperator;
import kontiki.orchestrator.client.internal.json.JsonScanner;
import kontiki.orchestrator.client.internal.json.ListItemSplitter;
import kontiki.orchestrator.client.internal.json.ModelDecoder;
import tools.jackson.core.JacksonException;

/** Decodes a list response item by item, without building a tree of the whole response. */
final class ListResponseDecoder {
  private ListResponseDecoder() {}

  /** Decodes a list. One undecodable item fails the whole list. */
  static <T> ResourceList<T> read(byte[] json, Class<T> type, boolean trimPods) {
    try {
      return readList(new JsonScanner(json), type, Json.decoder(trimPods));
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
            body, item -> items.add(admit.apply(decode(item, ref, type, Json.decoder(trimPods)))));
    ResourceList<T> list = read(rest, type, trimPods);
    return new ResourceList<>(items, list.resourceVersion(), list.continueToken());
  }

  private static <T> DecodeResult<T> decode(
      byte[] item, ResourceRef ref, Class<T> type, ModelDecoder decoder) {
    try {
      return new DecodeResult.Readable<>(decoder.read(item, type));
    } catch (JacksonException e) {
      return new DecodeResult.Unreadable<>(UnreadableObject.of(DecodeResult.tree(item), ref, e));
    }
  }

  private static <T> ResourceList<T> readList(JsonScanner in, Class<T> type, ModelDecoder decoder) {
    List<T> items = new ArrayList<>();
    ListMeta metadata = new ListMeta();
    for (boolean more = in.enter('{', '}'); more; more = in.hasNext('}')) {
      String field = in.key();
      if (field.equals("items") && in.peek() == '[') {
        for (boolean hasItem = in.enter('[', ']'); hasItem; hasItem = in.hasNext(']')) {
          items.add(decoder.read(in, type));
        }
      } else if (field.equals("metadata") && in.peek() == '{') {
        metadata = decoder.read(in, ListMeta.class);
      } else {
        in.skipValue();
      }
    }
    String token = metadata.getContinue();
    return new ResourceList<>(
        items,
        Objects.requireNonNullElse(metadata.getResourceVersion(), ""),
        token == null || token.isEmpty() ? null : token);
  }
}
