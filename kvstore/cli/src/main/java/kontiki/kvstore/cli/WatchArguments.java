package kontiki.kvstore.cli;

import java.util.ArrayList;
import java.util.List;

/**
 * The arguments of {@code watch} before and after the double dash. The key may also come from
 * etcdctl's environment variables.
 *
 * @param range the key, and an optional range end
 * @param command the command to run for each event
 */
record WatchArguments(List<String> range, List<String> command) {
  private static final String SEPARATOR = "--";

  /**
   * Splits the arguments at the double dash.
   *
   * @param positional all arguments except flags and the double dash
   * @param rawArguments the command line as typed
   * @param key the key from the environment, or empty
   * @param end the range end from the environment, or empty
   */
  static WatchArguments of(
      List<String> positional, List<String> rawArguments, String key, String end) {
    int separator = rawArguments.indexOf(SEPARATOR);
    int commandLength = separator < 0 ? 0 : rawArguments.size() - separator - 1;
    if (separator >= 0 && commandLength == 0) {
      throw KvCommandException.badArguments(
          "bad number of arguments (found separator --, but no commands)");
    }
    var range = new ArrayList<>(positional.subList(0, positional.size() - commandLength));
    if (!key.isEmpty()) {
      if (!range.isEmpty()) {
        throw KvCommandException.badArguments(
            "bad number of arguments (found conflicting environment key)");
      }
      range.add(key);
      if (!end.isEmpty()) {
        range.add(end);
      }
    }
    if (range.isEmpty()) {
      throw KvCommandException.badArguments(
          "bad number of arguments: watch needs a key, or a prefix");
    }
    return new WatchArguments(
        range,
        List.copyOf(positional.subList(positional.size() - commandLength, positional.size())));
  }
}
