package kontiki.orchestrator.apiserver.connect;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;

/**
 * Builds a URL query string, including the question mark. The result is empty if there are no
 * parameters. Not thread-safe.
 */
final class QueryStringBuilder {
  private final StringBuilder text = new StringBuilder();

  QueryStringBuilder add(String name, String value) {
    text.append(text.isEmpty() ? '?' : '&').append(name).append('=');
    text.append(URLEncoder.encode(value, StandardCharsets.UTF_8));
    return this;
  }

  @Override
  public String toString() {
    return text.toString();
  }
}
