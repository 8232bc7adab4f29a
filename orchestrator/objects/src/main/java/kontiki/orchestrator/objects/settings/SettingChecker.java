package kontiki.orchestrator.objects.settings;

import com.google.common.base.Suppliers;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import kontiki.base.Internal;
import kontiki.base.cli.UsageErrorFormatter;
import kontiki.base.files.FileProblems;
import kontiki.orchestrator.api.tree.JsonObject;

/**
 * Finds the settings of an object that are wrong, misspelled or unsupported. The settings
 * controller records them as events, and {@code ctl problems} prints them. Pure.
 *
 * <p>Each result has at most {@link FileProblems#MAX_PROBLEMS} sentences, each without its capital
 * letter and period. They may quote a tenant's text, but only in printable ASCII.
 */
@Internal
public final class SettingChecker {
  /** The namespace of {@link #CONFIG_MAPS}, and of the Service {@code kube-dns}. */
  public static final String NAMESPACE = "kube-system";

  public static final List<String> CONFIG_MAPS =
      List.of(KubeDnsConfig.NAME, CoreDnsCustomConfig.NAME, "kubeadm-config");

  /** The values of the key {@code pod-network} in {@code kubeadm-config}. */
  public static final List<String> POD_NETWORKS =
      List.of("routes", "vxlan", "encrypted", "cloud", "none");

  /** Limits the time that a tenant's object takes. */
  private static final int MAX_KEYS = 256;

  private static final String POD_NETWORK = "pod-network";
  private static final List<String> QUOTAS =
      List.of("kontiki.io/object-memory", "kontiki.io/write-bytes-per-second");

  /** Controllers copy metadata to these, from objects that are checked. */
  private static final Set<String> DERIVED_KINDS =
      Set.of("ReplicaSet", "ControllerRevision", "Endpoints", "EndpointSlice", "Event");

  private static final Set<String> METALLB_DOMAINS = Set.of("metallb.io/", "metallb.universe.tf/");

  private SettingChecker() {}

  /**
   * Checks an object, apart from the data of a ConfigMap.
   *
   * @param object returns the whole object, which few checks need
   */
  public static List<String> check(
      String kind,
      Map<String, String> annotations,
      Map<String, String> labels,
      Supplier<JsonObject> object) {
    if (DERIVED_KINDS.contains(kind)) {
      return List.of();
    }
    List<String> problems = new ArrayList<>();
    Supplier<JsonObject> once = Suppliers.memoize(object::get);
    firstKeys(annotations)
        .forEach((key, value) -> {
          if (!key.startsWith(FileProblems.PREFIX)) {
            checkEntry(kind, false, key, value)
                .or(() -> checkMetalLb(kind, key, once))
                .ifPresent(text -> problems.add("the annotation " + key + " " + text));
          } else if (kind.equals("Node") || kind.equals("Lease")) {
            String component = key.substring(FileProblems.PREFIX.length());
            value.lines().forEach(line -> problems.add(component + ": " + line));
          }
        });
    firstKeys(labels)
        .forEach((key, value) ->
            checkEntry(kind, true, key, value)
                .ifPresent(text -> problems.add("the label " + key + " " + text)));
    if (kind.equals("ResourceQuota")) {
      for (String key : firstKeys(strings(once.get().objectOrEmpty("spec", "hard"))).keySet()) {
        if (!QUOTAS.contains(key)
            && (key.matches("(requests\\.)?kontiki\\.io/.*") || closest(key, QUOTAS).isPresent())) {
          problems.add("the quota " + key + " has no effect: use " + String.join(" or ", QUOTAS));
        }
      }
    }
    return FileProblems.bounded(problems);
  }

  private static Map<String, String> firstKeys(Map<String, String> all) {
    Map<String, String> first = new TreeMap<>();
    all.entrySet().stream().limit(MAX_KEYS).forEach(one -> first.put(one.getKey(), one.getValue()));
    return first;
  }

  /** Returns whether a key is a setting, or one with which Kontiki records state. */
  public static boolean isKnown(String key) {
    return MetadataSetting.BY_KEY.containsKey(key) || QUOTAS.contains(key) || isState(key);
  }

  /** Only {@code kontiki compose} writes and reads the keys of its domain. */
  private static boolean isState(String key) {
    return MetadataSetting.STATE_KEYS.contains(key)
        || key.startsWith(FileProblems.PREFIX)
        || key.contains("compose.kontiki.io/");
  }

  private static boolean isKontikis(String key) {
    return key.startsWith("kontiki.io/") || key.contains(".kontiki.io/");
  }

  /** Other programs may read the keys of other domains, also on other kinds. */
  private static Optional<String> checkEntry(
      String kind, boolean isLabel, String key, String value) {
    MetadataSetting setting = MetadataSetting.BY_KEY.get(key);
    if (setting == null) {
      return key.indexOf('/') < 0 || isState(key) ? Optional.empty() : checkUnknown(kind, key);
    }
    if (!setting.isReadOn(kind)) {
      return Optional.of(
              "has no effect here: set it on the "
                  + String.join(" or ", new TreeSet<>(setting.kinds())))
          .filter(_ -> isKontikis(key));
    }
    if (setting.isLabel() != isLabel) {
      return Optional.of("has no effect: make it " + (isLabel ? "an annotation" : "a label"));
    }
    // The value is not quoted, because a hook's command may have a password.
    return setting.isValid().test(value)
        ? Optional.empty()
        : Optional.of("has an invalid value: it must be " + setting.expected());
  }

  private static Optional<String> checkUnknown(String kind, String key) {
    List<String> candidates =
        MetadataSetting.BY_KEY.values().stream()
            .filter(one -> one.isReadOn(kind))
            .map(MetadataSetting::key)
            .toList();
    return closest(key, candidates)
        .map(meant -> "has no effect: it is probably meant to be " + meant)
        .or(() -> Optional.of("is unknown, and has no effect").filter(_ -> isKontikis(key)));
  }

  /** Comparing the lengths first spares most keys the edit distance. */
  private static Optional<String> closest(String key, Collection<String> candidates) {
    return UsageErrorFormatter.closest(
        key,
        candidates.stream()
            .filter(one -> Math.abs(one.length() - key.length()) <= 2)
            .sorted()
            .toList());
  }

  /** MetalLB's annotations are valid on a Service that MetalLB serves. */
  private static Optional<String> checkMetalLb(
      String kind, String key, Supplier<JsonObject> object) {
    boolean isIgnored =
        kind.equals("Service")
            && METALLB_DOMAINS.stream().anyMatch(key::startsWith)
            && !MetadataSetting.BY_KEY.containsKey(key)
            && object.get().objectOrEmpty("status").objects("conditions").stream()
                .anyMatch(one -> "kontiki.io/AddressFromPool".equals(one.string("type")));
    return isIgnored
        ? Optional.of("is not supported: to choose an address, set spec.loadBalancerIP")
        : Optional.empty();
  }

  /**
   * Checks the data of one of the {@link #CONFIG_MAPS}.
   *
   * @param podsServeDns whether the Service {@code kube-dns} has endpoints, which may be a CoreDNS
   *     that imports {@code coredns-custom}
   */
  public static List<String> checkConfigMap(JsonObject configMap, boolean podsServeDns) {
    Map<String, String> data = strings(configMap.objectOrEmpty("data"));
    List<String> problems = new ArrayList<>();
    switch (configMap.stringOrEmpty("metadata", "name")) {
      case KubeDnsConfig.NAME -> {
        if (podsServeDns && !data.isEmpty()) {
          problems.add("the data has no effect while the pods of the Service kube-dns serve DNS");
        }
        problems.addAll(KubeDnsConfig.parse(data).problems());
      }
      case CoreDnsCustomConfig.NAME ->
          problems.addAll(podsServeDns ? List.of() : CoreDnsCustomConfig.parse(data).problems());
      default ->
          data.forEach((key, value) -> {
            if (key.equals(POD_NETWORK) && !POD_NETWORKS.contains(value)) {
              problems.add(
                  "nodes do not update the pod network: %s must be %s"
                      .formatted(key, String.join(" or ", POD_NETWORKS)));
            } else if (!key.equals(POD_NETWORK) && closest(key, List.of(POD_NETWORK)).isPresent()) {
              problems.add(
                  "the key " + key + " has no effect: it is probably meant to be " + POD_NETWORK);
            }
          });
    }
    for (String key : configMap.objectOrEmpty("binaryData").keys()) {
      problems.add("the key " + key + " has no effect in binaryData: move it to data");
    }
    return FileProblems.bounded(problems);
  }

  /** Converts a map of strings, such as labels. */
  public static Map<String, String> strings(JsonObject object) {
    Map<String, String> strings = new TreeMap<>();
    object.forEach((key, value) -> strings.put(key, value instanceof String text ? text : ""));
    return strings;
  }
}
