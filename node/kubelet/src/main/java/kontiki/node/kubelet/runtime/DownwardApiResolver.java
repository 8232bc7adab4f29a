package kontiki.node.kubelet.runtime;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.ResourceFieldSelector;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import kontiki.node.kubelet.plan.PodCgroupResourceCalculator;
import kontiki.node.kubelet.plan.PodSpecContainers;
import org.jspecify.annotations.Nullable;

/** Resolves the pod and container fields that the downward API exposes (docs: "Downward API"). */
public final class DownwardApiResolver {
  private static final Pattern UNPRINTABLE = Pattern.compile("[\\p{C}\\p{Z}]");
  private static final BigDecimal MIN_AMOUNT = new BigDecimal("1e-9");
  private static final BigDecimal MAX_AMOUNT = BigDecimal.valueOf(Long.MAX_VALUE);

  private final List<String> podIps;
  private final List<String> hostIps;
  private final Map<String, Quantity> nodeAllocatable;

  /** Takes the IP addresses from the node, because the pod's status lags behind. */
  public DownwardApiResolver(
      List<String> podIps, List<String> hostIps, Map<String, Quantity> nodeAllocatable) {
    this.podIps = List.copyOf(podIps);
    this.hostIps = List.copyOf(hostIps);
    this.nodeAllocatable = Map.copyOf(nodeAllocatable);
  }

  /**
   * Returns the value of a field path such as {@code metadata.labels['app']}.
   *
   * @throws ContainerConfigException if the field is not supported
   */
  public String field(Pod pod, String path) {
    int bracket = path.indexOf("['");
    if (bracket > 0 && path.endsWith("']")) {
      String key = path.substring(bracket + 2, path.length() - 2);
      Map<String, String> entries = entries(pod, path.substring(0, bracket));
      return entries.getOrDefault(key, "");
    }
    return switch (path) {
      case "metadata.name" -> pod.getMetadata().getName();
      case "metadata.namespace" -> pod.getMetadata().getNamespace();
      case "metadata.uid" -> pod.getMetadata().getUid();
      case "metadata.labels", "metadata.annotations" -> formatMap(entries(pod, path));
      case "spec.nodeName" -> Objects.requireNonNullElse(pod.getSpec().getNodeName(), "");
      case "spec.serviceAccountName" ->
          Objects.requireNonNullElse(pod.getSpec().getServiceAccountName(), "");
      case "status.hostIP" -> hostIps.getFirst();
      case "status.hostIPs" -> String.join(",", hostIps);
      case "status.podIP" -> podIps.isEmpty() ? "" : podIps.getFirst();
      case "status.podIPs" -> String.join(",", podIps);
      default -> throw new ContainerConfigException("fieldPath \"" + path + "\" is not supported");
    };
  }

  /**
   * Returns a resource such as {@code limits.cpu} in units of the divisor, rounded up. An unset
   * limit defaults to the pod's limit, then to the node's allocatable.
   */
  public String resource(
      Pod pod, @Nullable Container defaultContainer, ResourceFieldSelector selector) {
    Container container =
        selector.getContainerName() == null || selector.getContainerName().isEmpty()
            ? defaultContainer
            : PodSpecContainers.named(pod.getSpec(), selector.getContainerName());
    if (container == null) {
      throw new ContainerConfigException(
          "resourceFieldRef refers to an unknown container: " + selector.getContainerName());
    }
    String[] parts = selector.getResource().split("\\.", 2);
    Quantity amount =
        switch (parts[0]) {
          case "limits" -> PodCgroupResourceCalculator.limit(container, parts[1]);
          case "requests" -> PodCgroupResourceCalculator.request(container, parts[1]);
          default ->
              throw new ContainerConfigException(
                  "resource \"" + selector.getResource() + "\" is not supported");
        };
    BigDecimal value = amount(amount);
    if (value.signum() == 0 && parts[0].equals("limits")) {
      value = amount(PodCgroupResourceCalculator.podLevelLimit(pod.getSpec(), parts[1]));
      value = value.signum() == 0 ? amount(nodeAllocatable.get(parts[1])) : value;
    }
    BigDecimal divisor = amount(selector.getDivisor());
    return value
        .divide(divisor.signum() > 0 ? divisor : BigDecimal.ONE, 0, RoundingMode.CEILING)
        .toPlainString();
  }

  /** Returns the value, clamped because arithmetic on a huge exponent would take gigabytes. */
  public static BigDecimal amount(@Nullable Quantity quantity) {
    BigDecimal value = quantity == null ? BigDecimal.ZERO : quantity.getNumericalAmount();
    return value.signum() <= 0 ? BigDecimal.ZERO : value.max(MIN_AMOUNT).min(MAX_AMOUNT);
  }

  private static Map<String, String> entries(Pod pod, String path) {
    return switch (path) {
      case "metadata.labels" -> pod.getMetadata().getLabels();
      case "metadata.annotations" -> pod.getMetadata().getAnnotations();
      default -> throw new ContainerConfigException("fieldPath \"" + path + "\" is not supported");
    };
  }

  /** Formats a map as in downward API files: sorted {@code key="value"} lines. */
  private static String formatMap(Map<String, String> entries) {
    return entries.entrySet().stream()
        .sorted(Map.Entry.comparingByKey())
        .map(entry -> entry.getKey() + "=" + quoted(entry.getValue()))
        .collect(Collectors.joining("\n"));
  }

  /** Quotes a string as Go does, which is what readers of these files expect. */
  private static String quoted(String text) {
    StringBuilder out = new StringBuilder("\"");
    text.codePoints().forEach(each -> out.append(escaped(each)));
    return out.append('"').toString();
  }

  private static String escaped(int codePoint) {
    int known = "\007\b\f\n\r\t\013\"\\".indexOf(codePoint);
    if (known >= 0) {
      return "\\" + "abfnrtv\"\\".charAt(known);
    }
    String plain = Character.toString(codePoint);
    if (codePoint == ' ' || !UNPRINTABLE.matcher(plain).matches()) {
      return plain;
    }
    if (codePoint < 0x80) {
      return "\\x%02x".formatted(codePoint);
    }
    return codePoint <= 0xffff ? "\\u%04x".formatted(codePoint) : "\\U%08x".formatted(codePoint);
  }
}
