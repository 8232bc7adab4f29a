package kontiki.orchestrator.objects.settings;

import com.google.re2j.Pattern;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import kontiki.base.Internal;

/**
 * The plugins of a CoreDNS server block that answer queries, in the order in which CoreDNS runs
 * them. Only {@link CoreDnsCustomConfig#parse} changes it.
 */
@Internal
public final class DnsServerBlock {
  private static final Answer FAILURE = new Answer("SERVFAIL", List.of());

  final List<Rewrite> rewrites = new ArrayList<>();
  final List<Template> templates = new ArrayList<>();
  final List<Hosts> hosts = new ArrayList<>();
  boolean forwards;

  /**
   * @param code the name of a response code, such as {@code NXDOMAIN}
   */
  @Internal
  public record Answer(String code, List<DnsEntry> entries) {}

  /**
   * @param target returns the new name, or empty if the rule does not match
   */
  record Rewrite(Function<String, Optional<String>> target, boolean isLast) {}

  /**
   * The names that a plugin is for.
   *
   * @param fallthrough the zones in which a name without an entry goes to the next plugin
   */
  record Scope(List<String> zones, List<String> fallthrough) {
    boolean contains(String name) {
      return zones.stream().anyMatch(zone -> DnsEntry.isIn(name, zone));
    }

    Optional<Answer> withoutEntry(String name) {
      return contains(name) && fallthrough.stream().noneMatch(zone -> DnsEntry.isIn(name, zone))
          ? Optional.of(FAILURE)
          : Optional.empty();
    }
  }

  record Template(Scope scope, int type, List<Pattern> patterns, Answer answer) {
    Optional<Answer> lookup(String name, int queryType) {
      if (!scope.contains(name)
          || (type != queryType && type != DnsEntry.ANY && queryType != DnsEntry.ANY)) {
        return Optional.empty();
      }
      return patterns.isEmpty() || patterns.stream().anyMatch(one -> one.matcher(name).find())
          ? Optional.of(answer)
          : scope.withoutEntry(name);
    }
  }

  /**
   * @param entries by name, by reverse name, or by a wildcard, which stands for one label
   */
  record Hosts(Scope scope, Map<String, List<DnsEntry>> entries) {
    Optional<Answer> lookup(String name, int queryType) {
      Optional<Answer> found =
          Optional.ofNullable(entries.getOrDefault(name, entries.get("*." + DnsEntry.parent(name))))
              .filter(all -> (all.getFirst().type() == DnsEntry.PTR) == (queryType == DnsEntry.PTR))
              .map(all -> new Answer("NOERROR", all));
      return queryType == DnsEntry.PTR ? found : found.or(() -> scope.withoutEntry(name));
    }
  }

  /** Returns whether the block has its own upstream servers. */
  public boolean forwards() {
    return forwards;
  }

  /** Returns the name after all rewrites, which may be the same name, or an invalid one. */
  public String rewrite(String queryName) {
    String name = queryName;
    for (Rewrite rule : rewrites) {
      Optional<String> target = rule.target.apply(name);
      name = target.orElse(name);
      if ((target.isPresent() && rule.isLast) || name.length() > DnsEntry.MAX_NAME_LENGTH) {
        break;
      }
    }
    return name;
  }

  /** Returns an answer, which may have entries of other types, or empty to pass the query on. */
  public Optional<Answer> lookup(String name, int type) {
    return Stream.concat(
            templates.stream().map(one -> one.lookup(name, type)),
            hosts.stream().map(one -> one.lookup(name, type)))
        .flatMap(Optional::stream)
        .findFirst();
  }
}
