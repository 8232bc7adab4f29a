package kontiki.node.proxy.rules;

import java.io.IOException;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import kontiki.node.proxy.program.Surroundings;
import kontiki.orchestrator.api.value.IpFamily;

/**
 * The nftables proxy mode. The kernel forwards all connections, with one table for each IP family
 * of the cluster. A table that an earlier run left for another family is removed.
 */
public final class NftablesProxy implements ServiceProxy {
  private final Map<IpFamily, NftablesTable> tables = new EnumMap<>(IpFamily.class);
  private final Map<IpFamily, ServiceRules> rules = new EnumMap<>(IpFamily.class);
  private final List<Ranges> ranges;
  private boolean isAlone;

  /**
   * Creates the proxy.
   *
   * @param ranges the cluster's CIDRs, one entry per IP family
   */
  public NftablesProxy(Surroundings node, List<Ranges> ranges) {
    this.ranges = List.copyOf(ranges);
    for (IpFamily family : Surroundings.families()) {
      NftFamily words = NftFamily.of(family);
      tables.put(family, new NftablesTable(node.command("nft"), words, ServiceRules.TABLE));
    }
    for (Ranges each : ranges) {
      IpFamily family = IpFamily.of(each.cluster());
      if (!tables.containsKey(family)) {
        throw new IllegalArgumentException(
            "the kernel of this node has no IPv6, but the cluster has the pod CIDR "
                + each.cluster());
      }
      rules.put(family, new ServiceRules(each));
    }
  }

  @Override
  public void apply(List<ServicePlan> services) throws IOException {
    for (Map.Entry<IpFamily, ServiceRules> each : rules.entrySet()) {
      List<ServicePlan> own = ofFamily(services, each.getKey());
      Objects.requireNonNull(tables.get(each.getKey())).apply(each.getValue().update(own));
    }
    if (!isAlone) {
      for (Map.Entry<IpFamily, NftablesTable> each : tables.entrySet()) {
        if (!rules.containsKey(each.getKey())) {
          each.getValue().remove();
        }
      }
      isAlone = true;
    }
  }

  @Override
  public Optional<String> check(List<ServicePlan> services) throws IOException {
    for (Ranges each : ranges) {
      IpFamily family = IpFamily.of(each.cluster());
      RuleSet all = ServiceRules.of(ofFamily(services, family), each);
      Optional<String> error = Objects.requireNonNull(tables.get(family)).check(all);
      if (error.isPresent()) {
        return error;
      }
    }
    return Optional.empty();
  }

  private static List<ServicePlan> ofFamily(List<ServicePlan> services, IpFamily family) {
    return services.stream().filter(plan -> plan.service().family() == family).toList();
  }

  @Override
  public void verify() throws IOException {
    for (NftablesTable table : tables.values()) {
      table.verify();
    }
  }

  @Override
  public void remove() throws IOException {
    for (NftablesTable table : tables.values()) {
      table.remove();
    }
  }
}
