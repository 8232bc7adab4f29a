package kontiki.node.kubelet.pod;

import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;

/**
 * A registry, or a path in one, as written in pull secrets: {@code https://index.docker.io/v1/},
 * {@code *.example.com}, {@code registry.example.com:5000/team}. More specific patterns sort first.
 *
 * @param port empty for the default port
 * @param path empty for the whole registry; otherwise starts with a slash
 */
public record RegistryPattern(String host, String port, String path)
    implements Comparable<RegistryPattern> {
  private static final Comparator<RegistryPattern> MOST_SPECIFIC_FIRST =
      Comparator.comparing((RegistryPattern name) -> name.path.length())
          .thenComparing(name -> -name.host.chars().filter(c -> c == '*').count())
          .reversed()
          .thenComparing(RegistryPattern::toString);

  public static RegistryPattern of(String text) {
    String name = text.replaceFirst("^https?://", "");
    int slash = name.indexOf('/');
    String host = slash < 0 ? name : name.substring(0, slash);
    String path = slash < 0 ? "" : name.substring(slash);
    // /v1 and /v2 are registry API prefixes, not part of a repository.
    path = path.replaceFirst("^/v[12](/|$)", "/").replaceFirst("(?<!/)/+$", "");
    int colon = host.lastIndexOf(':');
    boolean hasPort = colon > host.lastIndexOf(']');
    String port = hasPort ? host.substring(colon + 1) : "";
    String hostname = hasPort ? host.substring(0, colon) : host;
    return new RegistryPattern(
        hostname.equals("index.docker.io") ? "docker.io" : hostname, port, path);
  }

  /** Returns whether credentials for this pattern apply to a repository. */
  public boolean covers(RegistryPattern repository) {
    return port.equals(repository.port)
        && repository.path.startsWith(path)
        && matchesHost(repository.host);
  }

  /** An asterisk matches any text within one label of the hostname. */
  private boolean matchesHost(String other) {
    List<String> patterns = List.of(host.split("\\.", -1));
    List<String> labels = List.of(other.split("\\.", -1));
    return patterns.size() == labels.size()
        && IntStream.range(0, labels.size()).allMatch(i -> matches(patterns.get(i), labels.get(i)));
  }

  /** Matches each literal part at its first occurrence, so it never backtracks. */
  private static boolean matches(String pattern, String label) {
    String[] parts = pattern.split("\\*", -1);
    if (parts.length == 1 || !label.startsWith(parts[0])) {
      return pattern.equals(label);
    }
    int at = parts[0].length();
    for (int i = 1; i < parts.length - 1; i++) {
      int found = label.indexOf(parts[i], at);
      if (found < 0) {
        return false;
      }
      at = found + parts[i].length();
    }
    return label.substring(at).endsWith(parts[parts.length - 1]);
  }

  @Override
  public int compareTo(RegistryPattern other) {
    return MOST_SPECIFIC_FIRST.compare(this, other);
  }
}
