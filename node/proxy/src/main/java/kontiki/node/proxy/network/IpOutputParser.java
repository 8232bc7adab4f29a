package kontiki.node.proxy.network;

import java.util.Arrays;
import java.util.List;
import kontiki.orchestrator.api.value.IpFamily;

/** Extracts space-separated name-value pairs from the output of {@code ip} and {@code bridge}. */
final class IpOutputParser {
  private IpOutputParser() {}

  /** Returns the {@code ip} option that selects an IP family. */
  static String familyFlag(IpFamily family) {
    return family == IpFamily.IPV4 ? "-4" : "-6";
  }

  /** Returns the word after {@code name}, or an empty string if there is none. */
  static String after(String line, String name) {
    List<String> words = Arrays.asList(line.strip().split("\\s+"));
    int at = words.indexOf(name);
    return at < 0 || at + 1 == words.size() ? "" : words.get(at + 1);
  }

  static boolean has(String line, String word) {
    return Arrays.asList(line.strip().split("\\s+")).contains(word);
  }

  static String first(String line) {
    return line.strip().split("\\s+")[0];
  }
}
