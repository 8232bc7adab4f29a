package kontiki.orchestrator.objects.device;

import io.fabric8.kubernetes.api.model.resource.v1.DeviceTaintRule;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceTaintSelector;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.Stream;
import kontiki.base.Internal;
import kontiki.orchestrator.client.Informer;
import kontiki.orchestrator.client.InformerSet;
import kontiki.orchestrator.client.ResourceHandler;
import kontiki.orchestrator.client.Store;

/** Finds the DeviceTaintRules of a device. An older API server has none. Thread-safe. */
@Internal
public final class DeviceTaintRules {
  private static final String POOL_INDEX = "pool";
  private static final String ANY_POOL = "";

  private DeviceTaintRules() {}

  /** Adds an informer that reports each rule that is added or deleted, or whose spec changes. */
  public static Informer<DeviceTaintRule> watch(
      InformerSet informers, Consumer<DeviceTaintRule> onChange) {
    return informers.addLate(
        DeviceTaintRule.class,
        informer ->
            informer
                .optional()
                .index(POOL_INDEX, DeviceTaintRules::poolKeys)
                .handler(
                    ResourceHandler.onChange(
                        (old, rule) -> !old.getSpec().equals(rule.getSpec()), onChange)));
  }

  private static List<String> poolKeys(DeviceTaintRule rule) {
    return Stream.ofNullable(rule.getSpec().getDeviceSelector())
        .map(selector -> Objects.requireNonNullElse(selector.getPool(), ANY_POOL))
        .toList();
  }

  /** Returns the rules that select a device, from the store of an informer of {@link #watch}. */
  public static Stream<DeviceTaintRule> selecting(
      Store<DeviceTaintRule> rules, String driver, String pool, String device) {
    return Stream.concat(
            rules.byIndex(POOL_INDEX, pool).stream(), rules.byIndex(POOL_INDEX, ANY_POOL).stream())
        .filter(rule -> selects(rule, driver, pool, device));
  }

  /** An empty selector selects all devices, and a rule without one selects none. */
  public static boolean selects(DeviceTaintRule rule, String driver, String pool, String device) {
    DeviceTaintSelector selector = rule.getSpec().getDeviceSelector();
    return selector != null
        && (selector.getDriver() == null || selector.getDriver().equals(driver))
        && (selector.getPool() == null || selector.getPool().equals(pool))
        && (selector.getDevice() == null || selector.getDevice().equals(device));
  }
}
