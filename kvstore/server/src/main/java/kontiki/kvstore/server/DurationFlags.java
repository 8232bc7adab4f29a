package kontiki.kvstore.server;

import java.time.Duration;
import kontiki.base.text.GoDurationParser;

/** Parses the server's duration flags. */
public final class DurationFlags {
  private DurationFlags() {}

  /** Parses a duration; throws StartException naming the flag if it is invalid. */
  public static Duration parse(String flag, String text) {
    try {
      return GoDurationParser.parseUnsigned(text);
    } catch (IllegalArgumentException invalid) {
      throw new EtcdMemberStartException(
          flag + ": \"" + text + "\" is not a duration such as 10m or 500ms");
    }
  }
}
