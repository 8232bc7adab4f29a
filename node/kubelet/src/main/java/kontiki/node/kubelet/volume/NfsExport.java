package kontiki.node.kubelet.volume;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import kontiki.node.kubelet.files.RawFileNameBytes;

/**
 * The arguments of mount.nfs, validated so that no field can be interpreted as another.
 *
 * @param source as {@code SERVER:/PATH}
 */
record NfsExport(String source, List<String> options) {
  private static final Pattern HOST = Pattern.compile("\\w[\\w.-]*+");
  private static final Pattern IPV6 =
      Pattern.compile("\\[?+([\\p{XDigit}.]*+:[\\p{XDigit}:.]++(?:%[\\w.-]++)?+)\\]?+");
  private static final Pattern PATH = Pattern.compile("/\\P{Cc}*+");

  /** One option and the comma after it. Only an SELinux context needs quotes. */
  private static final Pattern OPTION =
      Pattern.compile("(\\w[\\w.-]*+(?:=(?:[\\w.:@/+%\\[\\]-]++|\"[\\w.:,-]++\"))?+)(?:,|\\z)");

  /** Validates an NFS volume. As in Kubernetes, each mount option may be a comma-separated list. */
  static NfsExport of(String server, String path, List<String> mountOptions, boolean readOnly)
      throws IOException {
    Matcher ipv6 = IPV6.matcher(server);
    String host = ipv6.matches() ? "[" + ipv6.group(1) + "]" : server;
    if (!ipv6.matches() && !HOST.matcher(server).matches()) {
      throw invalid("nfs.server", server, "a host name or an IP address");
    }
    if (!PATH.matcher(path).matches()) {
      throw invalid("nfs.path", path, "an absolute path without control characters");
    }
    List<String> options = new ArrayList<>();
    for (String item : mountOptions) {
      Matcher option = OPTION.matcher(item);
      for (int at = 0; at < item.length(); at = option.end()) {
        if (!option.region(at, item.length()).lookingAt()) {
          throw invalid("the mount option", item, "NAME or NAME=VALUE");
        }
        options.add(option.group(1));
      }
    }
    if (readOnly) {
      // The last option wins.
      options.add("ro");
    }
    return new NfsExport(host + ":" + path, options);
  }

  private static IOException invalid(String field, String value, String expected) {
    return new IOException(
        "%s \"%s\" must be %s".formatted(field, RawFileNameBytes.of(value), expected));
  }
}
