package kontiki.orchestrator.api.value;

import org.jspecify.annotations.Nullable;

/**
 * A parsed container image reference: {@code host:5000/repository:tag@sha256:...}.
 *
 * @param repository the repository, including the registry if one is given
 * @param tag the tag, or null
 * @param digest the digest, or null
 */
public record ImageName(String repository, @Nullable String tag, @Nullable String digest) {
  public static ImageName parse(String text) {
    int at = text.indexOf('@');
    String digest = at < 0 ? null : text.substring(at + 1);
    String rest = at < 0 ? text : text.substring(0, at);
    int colon = rest.lastIndexOf(':');
    if (colon < 0 || rest.indexOf('/', colon) >= 0) {
      return new ImageName(rest, null, digest);
    }
    return new ImageName(rest.substring(0, colon), rest.substring(colon + 1), digest);
  }

  /** Returns whether the tag is {@code latest}, or there is neither a tag nor a digest. */
  public boolean latest() {
    return tag == null ? digest == null : tag.equals("latest");
  }
}
