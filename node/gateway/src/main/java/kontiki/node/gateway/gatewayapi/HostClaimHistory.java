package kontiki.node.gateway.gatewayapi;

import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BinaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import kontiki.node.gateway.route.HostPattern;
import kontiki.node.gateway.route.HostnameNamespaceOwners;

/**
 * Records the order in which namespaces first claimed hosts. Object age alone would let a namespace
 * take over a host by adding it to an old object. Immutable.
 */
public final class HostClaimHistory {
  /** The empty history, in which only object age decides. */
  public static final HostClaimHistory NONE = new HostClaimHistory(0, Map.of());

  /** The limit on {@link #text}; a ConfigMap holds 1 MiB. */
  static final int MAX_TEXT_LENGTH = 256 << 10;

  private static final Pattern LINE =
      Pattern.compile("(host|certificate) (EXACT|ONE_LABEL|LABELS) (\\S+) (\\S+)");

  private record Key(HostPattern host, String namespace, boolean isCertificateOnly) {
    String line() {
      return String.join(
              " ",
              isCertificateOnly ? "certificate" : "host",
              host.kind().name(),
              host.name(),
              namespace)
          + "\n";
    }

    static Key of(HostnameNamespaceOwners.Claim claim) {
      return new Key(claim.host(), claim.namespace(), claim.isCertificateOnly());
    }
  }

  private final long round;

  /** Sort keys that order claims by round, then by age. */
  private final Map<Key, String> ranks;

  private HostClaimHistory(long round, Map<Key, String> ranks) {
    this.round = round;
    this.ranks = ranks;
  }

  /** Parses {@link #text} output, skipping malformed lines. Its claims rank before all others. */
  static HostClaimHistory parse(String text) {
    Map<Key, String> ranks = new HashMap<>();
    for (String line : text.lines().toList()) {
      Matcher words = LINE.matcher(line);
      if (words.matches()) {
        HostPattern host =
            new HostPattern(HostPattern.Kind.valueOf(words.group(2)), words.group(3));
        ranks.putIfAbsent(
            new Key(host, words.group(4), words.group(1).equals("certificate")),
            prefix(ranks.size()));
      }
    }
    return new HostClaimHistory(ranks.size(), ranks);
  }

  private static String prefix(long round) {
    return "%019d ".formatted(round);
  }

  /**
   * Serializes the owners, one per line, oldest first. If there are too many, only contested hosts
   * are kept. Truncated claims are newer than the remaining ones, so truncation cannot cost them a
   * host.
   */
  String text(HostnameNamespaceOwners owners) {
    List<Key> winners = owners.winners().stream().map(Key::of).toList();
    if (winners.stream().mapToLong(key -> key.line().length()).sum() > MAX_TEXT_LENGTH) {
      winners = winners.stream().filter(contested()::contains).toList();
    }
    StringBuilder text = new StringBuilder();
    for (Key key : winners) {
      if (text.length() + key.line().length() > MAX_TEXT_LENGTH) {
        break;
      }
      text.append(key.line());
    }
    return text.toString();
  }

  /** Returns the claims that overlap with a claim of another namespace. */
  private Set<Key> contested() {
    Map<HostPattern, List<Key>> byHost =
        ranks.keySet().stream().collect(Collectors.groupingBy(Key::host));
    byHost.remove(HostPattern.EVERY);
    Set<Key> contested = new HashSet<>();
    for (Key key : ranks.keySet()) {
      key.host.covering().stream()
          .flatMap(wider -> byHost.getOrDefault(wider, List.of()).stream())
          .filter(other -> !other.namespace.equals(key.namespace))
          .forEach(other -> Collections.addAll(contested, key, other));
    }
    return contested;
  }

  /** Returns a history with exactly these claims. New claims rank after all others. */
  HostClaimHistory next(List<HostnameNamespaceOwners.Claim> claims) {
    String prefix = prefix(round);
    Map<Key, String> next = new HashMap<>();
    for (HostnameNamespaceOwners.Claim claim : claims) {
      Key key = Key.of(claim);
      next.merge(
          key,
          ranks.getOrDefault(key, prefix + claim.creationTimestamp()),
          BinaryOperator.minBy(Comparator.naturalOrder()));
    }
    return new HostClaimHistory(round + 1, next);
  }

  /** Determines the owners. All claims must be in this history. */
  HostnameNamespaceOwners owners(List<HostnameNamespaceOwners.Claim> claims) {
    return HostnameNamespaceOwners.of(
        claims.stream()
            .map(claim ->
                new HostnameNamespaceOwners.Claim(
                    claim.host(),
                    claim.namespace(),
                    claim.sharedWith(),
                    Objects.requireNonNull(ranks.get(Key.of(claim))),
                    claim.isCertificateOnly()))
            .toList());
  }
}
