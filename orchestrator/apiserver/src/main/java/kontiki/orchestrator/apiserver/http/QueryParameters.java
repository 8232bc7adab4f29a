package kontiki.orchestrator.apiserver.http;

import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import kontiki.orchestrator.api.selector.FieldSelector;
import kontiki.orchestrator.api.selector.LabelSelector;
import kontiki.orchestrator.apiserver.status.ApiErrors;
import org.jspecify.annotations.Nullable;

/** The decoded query parameters of a request. Immutable. */
public final class QueryParameters {
  private final Map<String, List<String>> values = new LinkedHashMap<>();

  private QueryParameters() {}

  /**
   * @param raw the query string without the question mark, or null
   */
  public static QueryParameters parse(@Nullable String raw) {
    QueryParameters query = new QueryParameters();
    if (raw == null || raw.isEmpty()) {
      return query;
    }
    for (String pair : raw.split("&", -1)) {
      int equals = pair.indexOf('=');
      String key = decode(equals < 0 ? pair : pair.substring(0, equals));
      String value = equals < 0 ? "" : decode(pair.substring(equals + 1));
      query.values.computeIfAbsent(key, name -> new ArrayList<>()).add(value);
    }
    return query;
  }

  private static String decode(String text) {
    try {
      return URLDecoder.decode(text, StandardCharsets.UTF_8);
    } catch (IllegalArgumentException e) {
      throw ApiErrors.badRequest("invalid query string encoding: " + e.getMessage());
    }
  }

  /** Returns the first value of a key, or an empty string if it is absent. */
  public String get(String key) {
    List<String> all = values.get(key);
    return all == null ? "" : all.getFirst();
  }

  public boolean has(String key) {
    return values.containsKey(key);
  }

  public Set<String> keys() {
    return values.keySet();
  }

  public List<String> all(String key) {
    return values.getOrDefault(key, List.of());
  }

  /** Returns whether a key is present and neither "false" nor "0". */
  public boolean isTrue(String key) {
    if (!has(key)) {
      return false;
    }
    String value = get(key);
    return !value.equalsIgnoreCase("false") && !value.equals("0");
  }

  /** Returns a key's value as an integer, or null if it is absent. */
  public @Nullable Long number(String key) {
    String value = get(key);
    if (value.isEmpty()) {
      return null;
    }
    try {
      return Long.parseLong(value);
    } catch (NumberFormatException e) {
      throw ApiErrors.badRequest(
          "query parameter " + key + ": \"" + value + "\" is not an integer");
    }
  }

  public LabelSelector labelSelector() {
    return selector("labelSelector", LabelSelector::parse);
  }

  public FieldSelector fieldSelector() {
    return selector("fieldSelector", FieldSelector::parse);
  }

  private <T> T selector(String key, Function<String, T> parser) {
    try {
      return parser.apply(get(key));
    } catch (IllegalArgumentException e) {
      throw ApiErrors.badRequest("unable to parse requirement: " + e.getMessage());
    }
  }

  /** Returns the field selector's terms, or none for an invalid one, which is rejected later. */
  List<FieldSelector.Term> fields() {
    try {
      return FieldSelector.parse(get("fieldSelector")).terms();
    } catch (IllegalArgumentException e) {
      return List.of();
    }
  }

  /** Returns the name that the field selector requires, or an empty string if there is none. */
  String nameInFieldSelector() {
    return fields().stream()
        .filter(term -> term.equal() && term.field().equals("metadata.name"))
        .map(FieldSelector.Term::value)
        .findFirst()
        .orElse("");
  }
}
