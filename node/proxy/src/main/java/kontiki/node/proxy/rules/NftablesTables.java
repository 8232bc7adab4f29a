package kontiki.node.proxy.rules;

import java.io.IOException;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import kontiki.node.proxy.program.NetworkNamespaceCommandRunner;
import kontiki.orchestrator.api.value.IpFamily;

/** The nftables tables with one name, for each IP family that the kernel has. Not thread-safe. */
public final class NftablesTables {
  private final Map<IpFamily, NftablesTable> tables = new EnumMap<>(IpFamily.class);

  /** Takes the same arguments as a single {@link NftablesTable}. */
  public NftablesTables(List<String> nft, String name) {
    for (IpFamily family : NetworkNamespaceCommandRunner.families()) {
      tables.put(family, new NftablesTable(nft, NftFamily.of(family), name));
    }
  }

  public Set<IpFamily> families() {
    return tables.keySet();
  }

  /** Returns the table of one of the {@link #families}. */
  public NftablesTable of(IpFamily family) {
    return Objects.requireNonNull(tables.get(family));
  }

  /** Restores each table that was modified externally. */
  public void verify() throws IOException {
    for (NftablesTable table : tables.values()) {
      table.verify();
    }
  }

  public void remove() throws IOException {
    for (NftablesTable table : tables.values()) {
      table.remove();
    }
  }
}
