package kontiki.orchestrator.apiserver.http;

import java.util.List;
import kontiki.orchestrator.api.wire.KubernetesProtobuf;
import kontiki.orchestrator.apiserver.status.ApiErrors;
import org.jspecify.annotations.Nullable;

/**
 * The negotiated format of a response.
 *
 * @param version the Table or PartialObjectMetadata version (v1 or v1beta1); empty for the full
 *     object
 */
public record ResponseFormat(Media media, View view, String version, boolean pretty) {
  /** The encoding. */
  public enum Media {
    JSON("application/json"),
    YAML("application/yaml"),
    PROTOBUF(KubernetesProtobuf.MEDIA_TYPE);

    private final String type;

    Media(String type) {
      this.type = type;
    }

    public String type() {
      return type;
    }
  }

  /** The representation of an object. */
  public enum View {
    WHOLE,
    TABLE,
    PARTIAL
  }

  static final ResponseFormat PLAIN = new ResponseFormat(Media.JSON, View.WHOLE, "", false);
  static final ResponseFormat PROTOBUF = new ResponseFormat(Media.PROTOBUF, View.WHOLE, "", false);

  private static final List<String> VERSIONS = List.of("v1", "v1beta1");

  /** Returns the client's most preferred format that the server supports. */
  static ResponseFormat negotiate(ApiRequest request, boolean supportsProtobuf) {
    String accept = request.header("accept");
    boolean pretty = request.query().isTrue("pretty");
    if (accept.isBlank()) {
      return new ResponseFormat(Media.JSON, View.WHOLE, "", pretty);
    }
    for (MediaRange range : MediaRange.parseAll(accept)) {
      ResponseFormat format = format(range, supportsProtobuf, pretty);
      if (format != null) {
        return format;
      }
    }
    throw ApiErrors.notAcceptable(RequestDecoder.ACCEPTED);
  }

  /** Rejects a request that accepts only Table or metadata, which kinds such as reviews lack. */
  static void requireFullObject(ApiRequest request) {
    List<MediaRange> ranges = MediaRange.parseAll(request.header("accept"));
    if (!ranges.isEmpty() && ranges.stream().noneMatch(each -> each.parameter("as").isEmpty())) {
      throw ApiErrors.notAcceptable(RequestDecoder.ACCEPTED);
    }
  }

  private static @Nullable ResponseFormat format(
      MediaRange range, boolean supportsProtobuf, boolean pretty) {
    for (Media media : Media.values()) {
      boolean possible = media != Media.PROTOBUF || supportsProtobuf;
      if (possible && range.accepts(media.type())) {
        String as = range.parameter("as");
        if (as.isEmpty()) {
          return new ResponseFormat(media, View.WHOLE, "", pretty);
        }
        boolean known =
            range.parameter("g").equals("meta.k8s.io") && VERSIONS.contains(range.parameter("v"));
        View view = view(as);
        if (known && view != View.WHOLE && (view != View.TABLE || media != Media.PROTOBUF)) {
          return new ResponseFormat(media, view, range.parameter("v"), pretty);
        }
      }
    }
    return null;
  }

  private static View view(String as) {
    return switch (as) {
      case "Table" -> View.TABLE;
      case "PartialObjectMetadata", "PartialObjectMetadataList" -> View.PARTIAL;
      default -> View.WHOLE;
    };
  }

  String contentType() {
    return media.type();
  }
}
