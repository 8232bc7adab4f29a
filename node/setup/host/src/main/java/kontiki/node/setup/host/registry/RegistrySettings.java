package kontiki.node.setup.host.registry;

import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.tree.TreeSyntaxException;

/**
 * Registry settings, or a change to them: a flat map in which an empty value removes its key.
 * Immutable. The values include passwords, so {@link #toString} shows only the keys.
 *
 * @param entries the values, keyed by {@link Kind#key}
 */
public record RegistrySettings(SortedMap<String, String> entries) {
  public static final RegistrySettings NONE = new RegistrySettings(new TreeMap<>());

  /** The names under {@link Kind#PROXY}. */
  public static final List<String> PROXY_VARIABLES =
      List.of("HTTP_PROXY", "HTTPS_PROXY", "NO_PROXY");

  /** The type of an entry, whose name is a registry host, or a variable for {@link #PROXY}. */
  public enum Kind {
    /** URLs separated by spaces, in the order in which they are tried. */
    MIRRORS,
    /** The schemes to try, separated by spaces. */
    INSECURE,
    /** PEM certificates. */
    CA,
    /** {@code USER:PASSWORD}. */
    CREDENTIALS,
    /** The value of the variable. */
    PROXY;

    String key(String name) {
      return name().toLowerCase(Locale.ROOT) + "/" + name;
    }
  }

  public RegistrySettings {
    entries = Collections.unmodifiableSortedMap(new TreeMap<>(entries));
  }

  /** Returns a copy with one more entry. */
  public RegistrySettings with(Kind kind, String name, String value) {
    SortedMap<String, String> more = new TreeMap<>(entries);
    more.put(kind.key(name), value);
    return new RegistrySettings(more);
  }

  /** Returns the entries of one kind, by name. */
  public SortedMap<String, String> all(Kind kind) {
    String prefix = kind.key("");
    SortedMap<String, String> found = new TreeMap<>();
    entries.forEach((key, value) -> {
      if (key.startsWith(prefix) && !value.isEmpty()) {
        found.put(key.substring(prefix.length()), value);
      }
    });
    return found;
  }

  /** Returns the mirrors of Docker Hub. */
  public List<String> mirrors() {
    String urls = all(Kind.MIRRORS).get(RegistryAddresses.DOCKER_HUB);
    return urls == null ? List.of() : List.of(urls.split(" "));
  }

  public RegistrySettings withMirrors(List<String> urls) {
    String joined = urls.stream().distinct().collect(Collectors.joining(" "));
    return with(Kind.MIRRORS, RegistryAddresses.DOCKER_HUB, joined);
  }

  /** Combines this change and a later one into a single change. */
  public RegistrySettings followedBy(RegistrySettings change) {
    SortedMap<String, String> both = new TreeMap<>(entries);
    both.putAll(change.entries);
    return new RegistrySettings(both);
  }

  /** Returns these settings with a change applied. */
  public RegistrySettings changedBy(RegistrySettings change) {
    SortedMap<String, String> kept = new TreeMap<>(followedBy(change).entries);
    kept.values().removeIf(String::isEmpty);
    return new RegistrySettings(kept);
  }

  /** Applies a host's additions: its mirrors come first, and its proxy replaces the cluster's. */
  RegistrySettings withHostAdditions(RegistrySettings additions) {
    RegistrySettings base = additions.all(Kind.PROXY).isEmpty() ? this : withoutProxy();
    List<String> mirrors = Stream.concat(additions.mirrors().stream(), mirrors().stream()).toList();
    return base.changedBy(additions.withMirrors(mirrors));
  }

  /** Returns a copy with entries that remove every proxy variable. */
  public RegistrySettings withoutProxy() {
    RegistrySettings result = this;
    for (String variable : PROXY_VARIABLES) {
      result = result.with(Kind.PROXY, variable, "");
    }
    return result;
  }

  public boolean isEmpty() {
    return entries.isEmpty();
  }

  byte[] toJson() {
    JsonObject json = JsonObject.of();
    entries.forEach(json::put);
    return Json.writeIndented(json);
  }

  /**
   * Parses the output of {@link #toJson}. Hosts become directory names on every node, so they are
   * validated again here.
   *
   * @throws IllegalArgumentException with a message that never contains a password
   */
  static RegistrySettings parse(byte[] text) {
    JsonObject json;
    try {
      json = Json.parseObject(text);
    } catch (TreeSyntaxException malformed) {
      throw new IllegalArgumentException("it is not a JSON object", malformed);
    }
    SortedMap<String, String> entries = new TreeMap<>();
    json.keys().forEach(key -> entries.put(key, json.string(key, "")));
    RegistrySettings settings = new RegistrySettings(entries);
    settings.check();
    return settings;
  }

  private void check() {
    mirrors().forEach(RegistryAddresses::mirror);
    for (Kind kind : List.of(Kind.INSECURE, Kind.CA, Kind.CREDENTIALS)) {
      for (String host : all(kind).keySet()) {
        if (!RegistryAddresses.host(host).equals(host)) {
          throw new IllegalArgumentException(kind.key(host) + " does not end in HOST or HOST:PORT");
        }
      }
    }
    for (Map.Entry<String, String> entry : all(Kind.INSECURE).entrySet()) {
      if (!entry.getValue().matches("https|http|https http")) {
        throw new IllegalArgumentException(Kind.INSECURE.key(entry.getKey()) + " lists no schemes");
      }
    }
    if (all(Kind.PROXY).values().stream().anyMatch(value -> !value.matches("[!-~]+"))) {
      throw new IllegalArgumentException("a proxy variable contains a space or control character");
    }
  }

  @Override
  public String toString() {
    return entries.keySet().toString();
  }
}
