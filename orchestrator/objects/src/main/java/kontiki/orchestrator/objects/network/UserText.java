package kontiki.orchestrator.objects.network;

import kontiki.base.Internal;
import org.jspecify.annotations.Nullable;

/** Puts a user's input into a message. */
@Internal
public final class UserText {
  private static final int MAX_QUOTED_CHARACTERS = 64;

  private UserText() {}

  /** Returns the text in quotes, truncated and limited to printable ASCII. */
  public static String quote(@Nullable String text) {
    String full = String.valueOf(text);
    String start = full.substring(0, Math.min(full.length(), MAX_QUOTED_CHARACTERS));
    return '"' + start.replaceAll("[^ -~]", "?") + '"';
  }
}
