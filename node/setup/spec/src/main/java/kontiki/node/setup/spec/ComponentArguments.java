package kontiki.node.setup.spec;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;

/**
 * The flags that the user has added to this host's components. Immutable.
 *
 * @param byComponent flags such as {@code audit-log-path=/var/log/audit.log}, without leading
 *     dashes, keyed by the component's command name
 */
public record ComponentArguments(Map<String, List<String>> byComponent) {
  public static final ComponentArguments NONE = new ComponentArguments(Map.of());
  public static final String EXTERNAL_CLOUD_PROVIDER = "cloud-provider=external";

  /** The key of {@code --hardened}. An earlier release keeps it, as it does any unknown key. */
  private static final String HARDENED_KEY = "hardened";

  public ComponentArguments {
    SortedMap<String, List<String>> copy = new TreeMap<>();
    byComponent.forEach((component, flags) -> {
      if (!flags.isEmpty()) {
        copy.put(component, List.copyOf(flags));
      }
    });
    byComponent = Collections.unmodifiableSortedMap(copy);
  }

  public List<String> of(String component) {
    return byComponent.getOrDefault(component, List.of());
  }

  /** Returns whether a cloud controller manager initializes this host's nodes. */
  public boolean hasExternalCloudProvider() {
    return of("kubelet").contains(EXTERNAL_CLOUD_PROVIDER);
  }

  /** Returns whether all control plane nodes run a gateway, behind one address. */
  public boolean hasSharedGatewayAddress() {
    return of("gateway").stream()
        .anyMatch(flag -> List.of("virtual-ip", "publish-address").contains(name(flag)));
  }

  /** Returns whether this host's components get the {@link HardeningProfile}. */
  public boolean isHardened() {
    return of(HARDENED_KEY).contains("cis");
  }

  public ComponentArguments withHardened(boolean isHardened) {
    return with(HARDENED_KEY, List.of(isHardened ? "cis" : "cis-"));
  }

  /** Accepts {@code name=value}, {@code --name=value}, {@code name} and {@code name-}. */
  public static String name(String flag) {
    return flag.split("=", 2)[0].replaceAll("^-+|-$", "");
  }

  /** Returns whether the flag has the form {@code name-}, which removes it. */
  public static boolean isRemoval(String flag) {
    return !flag.contains("=") && flag.endsWith("-");
  }

  /** Returns a copy in which each given flag replaces all earlier flags with the same name. */
  public ComponentArguments with(String component, List<String> given) {
    List<String> names = given.stream().map(ComponentArguments::name).toList();
    List<String> flags = new ArrayList<>(of(component));
    flags.removeIf(flag -> names.contains(name(flag)));
    given.stream()
        .filter(flag -> !isRemoval(flag))
        .forEach(flag -> flags.add(flag.replaceFirst("^-+", "")));
    // Sorted, so that giving the same flags again is not a change.
    flags.sort(Comparator.comparing(ComponentArguments::name));
    Map<String, List<String>> changed = new TreeMap<>(byComponent);
    changed.put(component, flags);
    return new ComponentArguments(changed);
  }

  public JsonObject toJson() {
    JsonObject json = new JsonObject();
    byComponent.forEach((component, flags) -> json.put(component, JsonArray.copyOf(flags)));
    return json;
  }

  public static ComponentArguments of(JsonObject json) {
    Map<String, List<String>> byComponent = new TreeMap<>();
    json.forEach((component, _) -> byComponent.put(component, json.strings(component)));
    return new ComponentArguments(byComponent);
  }

  /** Returns whether the cluster was migrated from kubeadm and may still have its kubelets. */
  public boolean hasKubeadmNodes() {
    return of("apiserver").stream().anyMatch(flag -> flag.startsWith("kubeadm-nodes-before="));
  }
}
