package kontiki.orchestrator.apiserver.http;

import java.util.List;
import kontiki.orchestrator.api.wire.KubernetesProtobuf;
import kontiki.orchestrator.apiserver.status.ApiErrors;
import kontiki.orchestrator.apiserver.status.StatusException;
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

  private static final List<String> INCLUDE_OBJECT = List.of("", "Metadata", "Object", "None");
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
        checkView(request, format.view(), range.parameter("as"));
        return format;
      }
    }
    throw ApiErrors.notAcceptable(RequestDecoder.ACCEPTED);
  }

  /** Rejects an invalid Table option, and metadata of a list for one object or the reverse. */
  private static void checkView(ApiRequest request, View view, String as) {
    String include = request.query().get("includeObject");
    if (view == View.TABLE && !INCLUDE_OBJECT.contains(include)) {
      throw ApiErrors.badRequest(
          ("Unable to convert to Table as requested: includeObject: Invalid value: \"%s\": must be"
                  + " 'Metadata', 'Object', 'None', or empty")
              .formatted(include));
    }
    String wrongVerb = as.endsWith("List") ? "get" : "list";
    if (view == View.PARTIAL && request.info().verb().equals(wrongVerb)) {
      throw new StatusException(
          406,
          "NotAcceptable",
          "you requested %s, but the request is a %s".formatted(as, wrongVerb));
    }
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
      // Kubernetes accepts no wildcard other than */* for resources.
      if (possible && (range.type().equals(media.type()) || range.type().equals("*/*"))) {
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
