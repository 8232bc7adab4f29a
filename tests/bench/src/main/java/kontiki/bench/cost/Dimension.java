package kontiki.bench.cost;

import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import kontiki.kvstore.api.KeyRange;

/** The ways in which a state grows, each with the cases that run on it. */
enum Dimension {
  KEYS(5_000),
  VALUE_SIZE(4_000),
  REVISIONS(5_000),
  TOMBSTONES(5_000),
  COMPACTED_TOMBSTONES(5_000),
  LEASES(500),
  LEASE_KEYS(2_000),
  WATCHERS(100),
  USERS(30),
  ROLES(30);

  private static final int VALUE_BYTES = 256;
  private static final int LARGE_VALUES = 500;

  private final int baseSize;

  Dimension(int baseSize) {
    this.baseSize = baseSize;
  }

  /** Returns the smaller of the two sizes. */
  int size(double scale) {
    return (int) Math.max(1, baseSize * scale);
  }

  /** Returns the cases in the order in which they run. They do not depend on other dimensions. */
  List<CostCase> cases(long seed, int count) {
    var draws = new CaseDraws(31 * seed + name().hashCode(), count);
    List<CostCase> cases =
        switch (this) {
          case KEYS, VALUE_SIZE, REVISIONS, TOMBSTONES, COMPACTED_TOMBSTONES ->
              KvCases.generate(draws);
          case LEASES, LEASE_KEYS -> LeaseCases.generate(draws);
          case WATCHERS -> WatchCases.generate(draws);
          case USERS, ROLES -> AuthCases.generate(draws);
        };
    var names = new HashSet<String>();
    return cases.stream()
        .filter(drawn -> names.add(drawn.name()))
        .sorted(Comparator.comparing(CostCase::effect))
        .toList();
  }

  /** Loads the state into a server that has been cleared. */
  void load(CostClient client, int size) {
    client.size = size;
    client.valueBytes = this == VALUE_SIZE ? size : VALUE_BYTES;
    client.grant(CostClient.LEASE);
    int keys = Math.max(size, CostClient.GROUPS);
    switch (this) {
      case KEYS, WATCHERS -> client.putKeys(keys, _ -> 0);
      case VALUE_SIZE -> client.putKeys(LARGE_VALUES, _ -> 0);
      case REVISIONS -> {
        for (int written = 0; written < size; written += CostClient.GROUPS) {
          client.putKeys(CostClient.GROUPS, _ -> 0);
        }
      }
      case TOMBSTONES, COMPACTED_TOMBSTONES -> {
        client.putKeys(CostClient.GROUPS + size, _ -> 0);
        for (int i = 0; i < CostClient.GROUPS; i++) {
          var second = CostClient.key(CostClient.GROUPS + i);
          client.delete(new KeyRange(second, CostClient.group(i).end()), false);
        }
        if (this == COMPACTED_TOMBSTONES) {
          client.compact();
        }
      }
      case LEASES -> {
        CostClient.concurrently(16, size - 1, i -> client.grant(CostClient.LEASE + 1 + i));
        client.putKeys(keys, i -> CostClient.LEASE + i % size);
      }
      case LEASE_KEYS -> client.putKeys(keys, _ -> CostClient.LEASE);
      case USERS, ROLES -> AuthCases.load(client, this == USERS);
    }
    client.pastRevision = (client.compactedRevision + client.revision() + 1) / 2;
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
