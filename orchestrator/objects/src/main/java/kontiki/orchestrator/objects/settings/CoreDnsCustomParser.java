package kontiki.orchestrator.objects.settings;

import com.google.re2j.Matcher;
import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import kontiki.orchestrator.api.value.RegularExpressions;
import kontiki.orchestrator.objects.settings.DnsServerBlock.Answer;
import kontiki.orchestrator.objects.settings.DnsServerBlock.Scope;

/**
 * Fills a {@link CoreDnsCustomConfig}, with the meaning that the plugins have in CoreDNS 1.14. An
 * entry that cannot be used becomes a problem, and the others apply. Used once, by one thread.
 */
final class CoreDnsCustomParser {
  /** The most zones, plugins and regular expressions. A query may have to try them all. */
  static final int MAX_RULES = 1000;

  private static final int MAX_REGEX_SIZE = 2000;
  private static final String MOUNT = "/etc/coredns/custom/";
  private static final List<String> ROOT = List.of(".");

  /** Nodes do the job of these anyway. */
  private static final Set<String> BUILT_IN =
      Set.of(
          "errors", "health", "kubernetes", "loadbalance", "loop", "prometheus", "ready", "reload");

  /** Without these, the other plugins would answer more clients than they should. */
  private static final Set<String> RESTRICTING = Set.of("acl", "view", "tsig", "bind");

  private static final Map<String, Integer> TYPES =
      Map.of("A", 1, "CNAME", 5, "MX", 15, "TXT", 16, "AAAA", 28, "HTTPS", 65, "ANY", 255);
  private static final Set<String> CODES = Set.of("NOERROR", "NXDOMAIN", "REFUSED", "SERVFAIL");
  private static final Pattern RECORD =
      RegularExpressions.compile(
          "(?i)\\s*(?:\\{\\{\\s*\\.Name\\s*}}|(\\S+))(?:\\s+(\\d{1,9}))?(?:\\s+IN)?\\s+(A|AAAA|CNAME)\\s+(\\S+)\\s*");
  private static final Pattern GROUP = RegularExpressions.compile("\\{(\\d{1,2})}");

  private final SortedMap<String, String> data;
  private final CoreDnsCustomConfig config;
  private final Set<String> hostsFiles = new HashSet<>();
  private String key = "";
  private int rules;

  CoreDnsCustomParser(SortedMap<String, String> data, CoreDnsCustomConfig config) {
    this.data = data;
    this.config = config;
  }

  void parse() {
    List<String> others = new ArrayList<>();
    data.forEach((name, text) -> {
      key = name;
      try {
        if (key.endsWith(".server")) {
          forEach(Directive.parse(text), this::addServer);
        } else if (key.endsWith(".override")) {
          addPlugins(Directive.parse(text), ROOT, config.blockOf("."));
        } else {
          others.add(key);
        }
      } catch (IllegalArgumentException e) {
        config.unreadable().add(key);
        report(
            "the key %s cannot be parsed: %s%s"
                .formatted(key, e.getMessage(), KubeDnsConfig.KEEPS_PREVIOUS));
      }
    });
    others.removeAll(hostsFiles);
    others.forEach(
        one -> report("the key " + one + " has no effect: end it with .server or .override"));
    // A block without forward keeps its names from other servers.
    config.blocks().keySet().forEach(zone -> config.forwards().putIfAbsent(zone, List.of()));
    config.forwards().remove(".", List.of());
  }

  private void report(String problem) {
    config.problems().add(problem);
  }

  /** Reports each line for which the action throws. */
  private void forEach(List<Directive> lines, Consumer<Directive> action) {
    lines.forEach(line -> attempt(line, line.name(), () -> action.accept(line)));
  }

  private void attempt(Directive line, String subject, Runnable action) {
    try {
      action.run();
    } catch (IllegalArgumentException | PatternSyntaxException e) {
      skip(line, subject, String.valueOf(e.getMessage()));
    }
  }

  private void skip(Directive line, String subject, String reason) {
    report("in %s, line %d: %s does not apply: %s".formatted(key, line.line(), subject, reason));
  }

  private static void require(boolean condition, String reason) {
    if (!condition) {
      throw new IllegalArgumentException(reason);
    }
  }

  private void countRule() {
    require(++rules <= MAX_RULES, "there are more than " + MAX_RULES + " rules");
  }

  private Pattern regex(String text) {
    countRule();
    return RegularExpressions.compile(text, MAX_REGEX_SIZE);
  }

  private List<String> zones(List<String> words, List<String> fallback) {
    words.forEach(_ -> countRule());
    return words.isEmpty()
        ? fallback
        : words.stream().map(word -> word.equals(".") ? word : DnsEntry.name(word)).toList();
  }

  private void addServer(Directive server) {
    require(!server.block().isEmpty(), "expected ZONE { PLUGINS }; plugins alone go in *.override");
    DnsServerBlock block = new DnsServerBlock();
    List<String> zones = new ArrayList<>();
    for (String word : server.words()) {
      attempt(
          server,
          word,
          () -> {
            String zone = word.replaceAll("^dns://|(:53)?,?$", "");
            require(
                !zone.contains(":") && !zone.contains("/"), "only a domain on port 53 is served");
            require(!zone.equals("."), "put the plugins for all names in a key *.override");
            countRule();
            KubeDnsConfig.putOnce(config.blocks(), DnsEntry.name(zone), block);
            zones.add(DnsEntry.name(zone));
          });
    }
    if (!zones.isEmpty()) {
      addPlugins(server.block(), zones, block);
    }
  }

  private void addPlugins(List<Directive> plugins, List<String> zones, DnsServerBlock block) {
    for (Directive plugin : plugins) {
      if (RESTRICTING.contains(plugin.name())) {
        skip(plugin, plugin.name(), "it restricts access, so the plugins beside it are off too");
        return;
      }
    }
    forEach(
        plugins,
        plugin -> {
          switch (plugin.name()) {
            case "forward" -> addForward(plugin, zones, block);
            case "hosts" -> block.hosts.add(hosts(plugin, zones));
            case "rewrite" -> block.rewrites.add(rewrite(plugin));
            case "template" -> block.templates.add(template(plugin, zones));
            case "cache" ->
                require(
                    plugin.block().isEmpty() && String.join(" ", plugin.arguments()).matches("|30"),
                    "nodes always cache for up to 30 seconds");
            default ->
                require(
                    BUILT_IN.contains(plugin.name()),
                    "the supported plugins are forward, hosts, rewrite and template");
          }
        });
  }

  private void addForward(Directive plugin, List<String> zones, DnsServerBlock block) {
    List<String> words = plugin.arguments();
    require(
        words.size() >= 2 && words.size() <= 1 + DnsEntry.MAX_SERVERS,
        "expected a zone and 1 to " + DnsEntry.MAX_SERVERS + " servers");
    require(
        plugin.block().stream().noneMatch(option -> option.name().matches("except|tls.*")),
        "except and TLS are not supported");
    plugin.block().forEach(option -> skip(option, option.name(), "forward takes no options"));
    String from = zones(words.subList(0, 1), ROOT).getFirst();
    List<InetSocketAddress> servers = servers(plugin, words.subList(1, words.size()));
    List<String> forwarded =
        zones.stream()
            .filter(zone -> DnsEntry.isIn(zone, from) || DnsEntry.isIn(from, zone))
            .map(zone -> DnsEntry.isIn(zone, from) ? zone : from)
            .distinct()
            .toList();
    require(!forwarded.isEmpty(), from + " is outside the zones of its server block");
    require(!servers.isEmpty() || !forwarded.equals(ROOT), "it names no other DNS server");
    for (String zone : forwarded) {
      DnsEntry.requireForwardable(zone);
      KubeDnsConfig.putOnce(config.forwards(), zone, servers);
    }
    block.forwards |= !servers.isEmpty() && from.equals(".") && !zones.equals(ROOT);
  }

  private List<InetSocketAddress> servers(Directive plugin, List<String> words) {
    if (words.equals(List.of("/etc/resolv.conf"))) {
      return CoreDnsCustomConfig.NODE_SERVERS;
    }
    List<InetSocketAddress> servers = new ArrayList<>();
    for (String word : words) {
      attempt(plugin, "a server", () -> servers.add(DnsEntry.server(word.replace("dns://", ""))));
    }
    // In a pod, that is CoreDNS itself. Here, the target of a rewrite resolves without it.
    servers.removeIf(one -> one.getAddress().isLoopbackAddress() && one.getPort() == DnsEntry.PORT);
    return servers;
  }

  private DnsServerBlock.Rewrite rewrite(Directive plugin) {
    countRule();
    List<String> words = new ArrayList<>(plugin.arguments());
    plugin.block().forEach(line -> words.addAll(line.words()));
    boolean isLast = words.isEmpty() || !words.getFirst().equalsIgnoreCase("continue");
    if (!words.isEmpty() && words.getFirst().matches("(?i)stop|continue")) {
      words.removeFirst();
    }
    require(
        words.size() >= 3 && words.getFirst().equalsIgnoreCase("name"),
        "only 'rewrite name [TYPE] FROM TO' is supported");
    if (words.size() == 3) {
      words.add(1, "exact");
    }
    // The response is a CNAME, which needs no rule to restore the name.
    require(
        String.join(" ", words.subList(4, words.size())).matches("|answer (auto|name \\S+ \\S+)"),
        "only 'answer auto' or 'answer name FROM TO' may follow the target");
    return new DnsServerBlock.Rewrite(
        nameRule(words.get(1).toLowerCase(Locale.ROOT), words.get(2), words.get(3)), isLast);
  }

  private Function<String, Optional<String>> nameRule(String type, String source, String target) {
    String from = type.equals("exact") ? DnsEntry.name(source) : DnsEntry.absolute(source);
    String to = DnsEntry.absolute(target);
    // A suffix may start with a dot, and a regular expression's target may have groups.
    var _ = DnsEntry.name(GROUP.matcher(to).replaceAll("x").replaceFirst("^\\.", ""));
    require(type.equals("regex") || !to.contains("{"), "only a regex has groups");
    return switch (type) {
      case "exact" -> name -> Optional.of(to).filter(_ -> name.equals(from));
      case "prefix" ->
          name ->
              name.startsWith(from)
                  ? Optional.of(to + name.substring(from.length()))
                  : Optional.empty();
      case "suffix" ->
          name ->
              name.endsWith(from)
                  ? Optional.of(name.substring(0, name.length() - from.length()) + to)
                  : Optional.empty();
      case "substring" ->
          name -> Optional.of(name.replace(from, to)).filter(_ -> name.contains(from));
      case "regex" -> regexRule(regex(source), to);
      default ->
          throw new IllegalArgumentException(
              "the type must be exact, prefix, suffix, substring or regex");
    };
  }

  private static Function<String, Optional<String>> regexRule(Pattern pattern, String to) {
    for (Matcher group = GROUP.matcher(to); group.find(); ) {
      require(
          Integer.parseInt(group.group(1)) <= pattern.groupCount(),
          "the regular expression has no group " + group.group());
    }
    return name -> {
      Matcher match = pattern.matcher(name);
      if (!match.find()) {
        return Optional.empty();
      }
      String target = to;
      for (int i = 0; i <= match.groupCount() && target.length() <= DnsEntry.MAX_NAME_LENGTH; i++) {
        target = target.replace("{" + i + "}", match.group(i) == null ? "" : match.group(i));
      }
      return Optional.of(target);
    };
  }

  /**
   * @param isPartial whether the plugin has no entry for some names of its zones
   */
  private Scope scope(Directive plugin, List<String> zones, boolean isPartial) {
    List<String> fallthrough =
        options(plugin, "fallthrough")
            .flatMap(one -> zones(one.arguments(), ROOT).stream())
            .toList();
    if (isPartial && fallthrough.isEmpty() && zones.contains(".")) {
      report(
          "in %s, line %d: %s would make all other names fail, so fallthrough is assumed: add it"
              .formatted(key, plugin.line(), plugin.name()));
      return new Scope(zones, ROOT);
    }
    return new Scope(zones, fallthrough);
  }

  private static Stream<Directive> options(Directive plugin, String name) {
    return plugin.block().stream().filter(option -> option.name().equals(name));
  }

  private DnsServerBlock.Template template(Directive plugin, List<String> serverZones) {
    countRule();
    List<String> words = plugin.arguments();
    Integer type = words.size() < 2 ? null : TYPES.get(words.get(1));
    if (type == null || !words.getFirst().matches("IN|ANY")) {
      throw new IllegalArgumentException("expected IN or ANY, and a type such as A, AAAA or ANY");
    }
    List<Pattern> patterns = new ArrayList<>();
    List<DnsEntry> entries = new ArrayList<>();
    String code = "NOERROR";
    for (Directive option : plugin.block()) {
      switch (option.name()) {
        case "match" -> option.arguments().forEach(text -> patterns.add(regex(text)));
        case "answer" -> option.arguments().forEach(text -> entries.add(entry(text)));
        case "rcode" -> code = String.join(" ", option.arguments());
        case "fallthrough", "upstream" -> {}
        case "authority", "additional", "ederror" ->
            skip(option, option.name(), "only the answer section is served");
        default -> throw new IllegalArgumentException(option.name() + " is not supported");
      }
    }
    require(CODES.contains(code), "the rcode must be NOERROR, NXDOMAIN, REFUSED or SERVFAIL");
    require(
        options(plugin, "match").allMatch(option -> !option.arguments().isEmpty()),
        "match needs a regular expression");
    List<String> zones = zones(words.subList(2, words.size()), serverZones);
    return new DnsServerBlock.Template(
        scope(plugin, zones, !patterns.isEmpty()), type, patterns, new Answer(code, entries));
  }

  private static DnsEntry entry(String text) {
    Matcher parts = RECORD.matcher(text);
    require(
        parts.matches(),
        "an answer must be like \"{{ .Name }} 60 IN A ADDRESS\", or AAAA or CNAME");
    int type =
        TYPES.getOrDefault(Objects.requireNonNull(parts.group(3)).toUpperCase(Locale.ROOT), 0);
    int ttl =
        parts.group(2) == null ? DnsEntry.DEFAULT_TTL_SECONDS : Integer.parseInt(parts.group(2));
    String value = Objects.requireNonNull(parts.group(4));
    require(
        type == DnsEntry.CNAME || DnsEntry.ofAddress(value, ttl).type() == type,
        "the address " + value + " is of the other IP family");
    return new DnsEntry(
        parts.group(1) == null ? "" : DnsEntry.name(parts.group(1)),
        ttl,
        type,
        type == DnsEntry.CNAME ? DnsEntry.name(value) : value);
  }

  private DnsServerBlock.Hosts hosts(Directive plugin, List<String> serverZones) {
    countRule();
    List<String> words = plugin.arguments();
    List<String> zones = zones(words.stream().skip(1).toList(), serverZones);
    var hosts = new DnsServerBlock.Hosts(scope(plugin, zones, true), new HashMap<>());
    List<Directive> ttls = options(plugin, "ttl").toList();
    int[] ttl = {DnsEntry.DEFAULT_TTL_SECONDS};
    forEach(
        ttls,
        option -> {
          String seconds = String.join(" ", option.arguments());
          require(seconds.matches("[1-9]\\d{0,4}"), "it must be a number of seconds");
          ttl[0] = Integer.parseInt(seconds);
        });
    boolean hasReverse = options(plugin, "no_reverse").findAny().isEmpty();
    Consumer<Directive> add = line -> addHost(line, hosts, ttl[0], hasReverse);
    forEach(
        plugin.block().stream()
            .filter(line -> !line.name().matches("fallthrough|ttl|no_reverse|reload"))
            .toList(),
        add);
    if (!words.isEmpty()) {
      attempt(plugin, "the file " + words.getFirst(), () -> readHostsFile(words.getFirst(), add));
    }
    return hosts;
  }

  private void readHostsFile(String path, Consumer<Directive> add) {
    String name = path.replace(MOUNT, "");
    String text = path.startsWith(MOUNT) ? data.get(name) : null;
    if (text == null) {
      throw new IllegalArgumentException(
          "it must be " + MOUNT + "KEY, with a key of this ConfigMap");
    }
    require(hostsFiles.add(name), "an earlier plugin reads it too");
    List<Directive> lines = Directive.parse(text);
    String outer = key;
    key = name;
    forEach(lines, add);
    key = outer;
  }

  private void addHost(Directive line, DnsServerBlock.Hosts hosts, int ttl, boolean hasReverse) {
    DnsEntry address = DnsEntry.ofAddress(line.name(), ttl);
    require(!line.arguments().isEmpty(), "the address needs a name");
    for (String word : line.arguments()) {
      attempt(
          line,
          word,
          () -> {
            String name = DnsEntry.nameOrWildcard(word);
            require(hosts.scope().contains(name), "it is outside the zones of its plugin");
            hosts.entries().computeIfAbsent(name, _ -> new ArrayList<>()).add(address);
            if (hasReverse && !name.startsWith("*")) {
              hosts
                  .entries()
                  .computeIfAbsent(reverseName(address.value()), _ -> new ArrayList<>())
                  .add(new DnsEntry("", ttl, DnsEntry.PTR, name));
            }
          });
    }
  }

  private static String reverseName(String text) {
    InetAddress address = InetAddress.ofLiteral(text);
    boolean isV4 = address.getAddress().length == 4;
    String[] labels =
        isV4
            ? address.getHostAddress().split("\\.")
            : HexFormat.of().formatHex(address.getAddress()).split("");
    return String.join(".", List.of(labels).reversed()) + (isV4 ? ".in-addr.arpa." : ".ip6.arpa.");
  }
}
