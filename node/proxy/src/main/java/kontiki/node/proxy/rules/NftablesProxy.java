package kontiki.node.proxy.rules;

import java.io.IOException;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import kontiki.node.proxy.program.NetworkNamespaceCommandRunner;
import kontiki.orchestrator.api.value.IpFamily;

/**
 * The nftables proxy mode. The kernel forwards all connections, with one table for each IP family
 * of the cluster. A table that an earlier run left for another family is removed.
 */
public final class NftablesProxy implements ServiceProxyModeBackend {
  private final Map<IpFamily, NftablesTable> tables = new EnumMap<>(IpFamily.class);
  private final Map<IpFamily, ServiceNftTableBuilder> rules = new EnumMap<>(IpFamily.class);
  private final List<ClusterCidrs> ranges;
  private boolean staleTablesRemoved;

  /** Creates the proxy for the cluster's CIDRs, given as one entry per IP family. */
  public NftablesProxy(NetworkNamespaceCommandRunner node, List<ClusterCidrs> ranges) {
    this.ranges = List.copyOf(ranges);
    for (IpFamily family : NetworkNamespaceCommandRunner.families()) {
      NftFamily nftFamily = NftFamily.of(family);
      tables.put(
          family, new NftablesTable(node.command("nft"), nftFamily, ServiceNftTableBuilder.TABLE));
    }
    for (ClusterCidrs entry : ranges) {
      IpFamily family = IpFamily.of(entry.cluster());
      if (!tables.containsKey(family)) {
        throw new IllegalArgumentException(
            "the kernel of this node has no IPv6, but the cluster has the pod CIDR "
                + entry.cluster());
      }
      rules.put(family, new ServiceNftTableBuilder(entry));
    }
  }

  @Override
  public void apply(List<ServicePlan> services) throws IOException {
    for (Map.Entry<IpFamily, ServiceNftTableBuilder> entry : rules.entrySet()) {
      List<ServicePlan> familyPlans = ofFamily(services, entry.getKey());
      Objects.requireNonNull(tables.get(entry.getKey()))
          .apply(entry.getValue().update(familyPlans));
    }
    if (!staleTablesRemoved) {
      for (Map.Entry<IpFamily, NftablesTable> entry : tables.entrySet()) {
        if (!rules.containsKey(entry.getKey())) {
          entry.getValue().remove();
        }
      }
      staleTablesRemoved = true;
    }
  }

  @Override
  public Optional<String> check(List<ServicePlan> services) throws IOException {
    for (ClusterCidrs entry : ranges) {
      IpFamily family = IpFamily.of(entry.cluster());
      NftRuleSet all = ServiceNftTableBuilder.of(ofFamily(services, family), entry);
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
