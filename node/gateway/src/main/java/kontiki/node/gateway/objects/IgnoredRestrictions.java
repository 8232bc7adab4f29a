package kontiki.node.gateway.objects;

import io.fabric8.kubernetes.api.model.HasMetadata;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;

/** The annotation that names the restrictions without which an object may be served. */
public final class IgnoredRestrictions {
  public static final String ANNOTATION = "kontiki.io/ignore-restrictions";

  /** The name that lets a further IngressClass use the gateway's one address. */
  public static final String SEPARATE_ADDRESS = "separate-address";

  /** The name that lets a class of ingress-nginx be served although its settings are unknown. */
  static final String MISSING_CONFIG_MAP = "missing-configmap";

  private IgnoredRestrictions() {}

  static Map<String, String> allAnnotations(HasMetadata object) {
    return Objects.requireNonNullElse(object.getMetadata().getAnnotations(), Map.of());
  }

  static Set<String> names(HasMetadata object) {
    return Arrays.stream(allAnnotations(object).getOrDefault(ANNOTATION, "").split(",", -1))
        .map(String::strip)
        .collect(Collectors.toSet());
  }

  /** Returns a mutable copy of an object's annotations, without those that it ignores. */
  static Map<String, String> remainingAnnotations(HasMetadata object) {
    Map<String, String> remaining = new HashMap<>(allAnnotations(object));
    remaining.keySet().removeAll(names(object));
    return remaining;
  }
}
