package kontiki.orchestrator.objects.settings;

import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import kontiki.base.Internal;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonLimits;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.tree.TreeSyntaxException;
import kontiki.orchestrator.api.value.IpAddresses;
import org.jspecify.annotations.Nullable;

/**
 * The valid entries of the ConfigMap {@code kube-system/kube-dns}: stub domains and upstream
 * servers as in Kubernetes, plus rewrites. It does not change after {@link #parse}.
 *
 * @param stubDomains a domain without a valid server has an empty list, so that its names are not
 *     sent to other servers
 * @param rewrites addresses or one CNAME, by a name that may start with {@code *.}
 * @param unreadable the keys of which nothing could be parsed
 */
@Internal
public record KubeDnsConfig(
    Map<String, List<InetSocketAddress>> stubDomains,
    List<InetSocketAddress> upstream,
    Map<String, List<DnsEntry>> rewrites,
    Set<String> unreadable,
    List<String> problems) {
  public static final String NAME = "kube-dns";

  static final String KEEPS_PREVIOUS = "; nodes keep its previous value until they restart";

  private static final String STUB_DOMAINS = "stubDomains";
  private static final String UPSTREAM = "upstreamNameservers";
  private static final String REWRITES = "rewrites";

  /** Parses the ConfigMap's data. Pure, and never throws. */
  public static KubeDnsConfig parse(Map<String, String> data) {
    KubeDnsConfig config =
        new KubeDnsConfig(
            new HashMap<>(),
            new ArrayList<>(),
            new HashMap<>(),
            new HashSet<>(),
            new ArrayList<>());
    new TreeMap<>(data)
        .forEach((key, text) -> {
          try {
            config.add(key, text.isBlank() ? key.equals(UPSTREAM) ? "[]" : "{}" : text);
          } catch (TreeSyntaxException | IllegalArgumentException e) {
            config.unreadable.add(key);
            config.problems.add(
                "the key " + key + " cannot be parsed: " + e.getMessage() + KEEPS_PREVIOUS);
          }
        });
    return config;
  }

  private void add(String key, String text) {
    switch (key) {
      case UPSTREAM -> addServers(UPSTREAM, json(key, text), upstream);
      case STUB_DOMAINS -> forEachEntry(key, text, this::addStubDomain);
      case REWRITES -> forEachEntry(key, text, this::addRewrite);
      default ->
          problems.add(
              "the key %s has no effect: use %s, %s or %s"
                  .formatted(key, STUB_DOMAINS, UPSTREAM, REWRITES));
    }
  }

  private @Nullable Object json(String key, String text) {
    return Json.parse(
        text.getBytes(StandardCharsets.UTF_8),
        JsonLimits.REQUEST,
        name ->
            problems.add("in " + key + ": " + name + " is listed twice, and the last one applies"));
  }

  private void forEachEntry(String key, String text, BiConsumer<String, @Nullable Object> add) {
    if (!(json(key, text) instanceof JsonObject entries)) {
      throw new IllegalArgumentException("it must be a JSON object");
    }
    entries.forEach((name, value) -> {
      try {
        add.accept(name, value);
      } catch (IllegalArgumentException e) {
        problems.add("in " + key + ": the entry " + name + " does not apply: " + e.getMessage());
      }
    });
  }

  private void addStubDomain(String domain, @Nullable Object list) {
    String zone = DnsEntry.name(domain);
    DnsEntry.requireForwardable(zone);
    List<InetSocketAddress> servers = new ArrayList<>();
    putOnce(stubDomains, zone, servers);
    addServers(STUB_DOMAINS + ": " + domain, list, servers);
  }

  private void addServers(String subject, @Nullable Object list, List<InetSocketAddress> servers) {
    if (!(list instanceof JsonArray items) || items.size() > DnsEntry.MAX_SERVERS) {
      throw new IllegalArgumentException(
          "it must be a JSON list of at most " + DnsEntry.MAX_SERVERS + " addresses");
    }
    for (Object item : items) {
      try {
        servers.add(DnsEntry.server(String.valueOf(item)));
      } catch (IllegalArgumentException e) {
        problems.add("in " + subject + ": " + e.getMessage() + ", and is skipped");
      }
    }
  }

  private void addRewrite(String from, @Nullable Object to) {
    String name = DnsEntry.nameOrWildcard(from);
    if (to instanceof String text && !IpAddresses.isAddress(text)) {
      String target = name.startsWith("*") ? DnsEntry.nameOrWildcard(text) : DnsEntry.name(text);
      putOnce(
          rewrites,
          name,
          List.of(new DnsEntry("", DnsEntry.DEFAULT_TTL_SECONDS, DnsEntry.CNAME, target)));
      return;
    }
    List<?> addresses = to instanceof JsonArray list ? list : List.of(String.valueOf(to));
    if (addresses.isEmpty()) {
      throw new IllegalArgumentException("it has no address");
    }
    putOnce(
        rewrites,
        name,
        addresses.stream()
            .map(one -> DnsEntry.ofAddress(String.valueOf(one), DnsEntry.DEFAULT_TTL_SECONDS))
            .distinct()
            .toList());
  }

  static <T> void putOnce(Map<String, T> map, String name, T value) {
    if (map.putIfAbsent(name, value) != null) {
      throw new IllegalArgumentException("an earlier entry is for " + name + " too");
    }
  }
}
