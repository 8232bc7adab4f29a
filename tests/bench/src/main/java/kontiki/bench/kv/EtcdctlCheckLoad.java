package kontiki.bench.kv;

import org.jspecify.annotations.Nullable;

/** The workload sizes of etcdctl's checks. */
enum EtcdctlCheckLoad {
  SMALL("s", 150, 50, 10_000),
  MEDIUM("m", 1_000, 200, 100_000),
  LARGE("l", 8_000, 500, 1_000_000),
  XLARGE("xl", 15_000, 1_000, 3_000_000);

  private final String abbreviation;

  /** The writes per second that the cluster must sustain. */
  final int rate;

  final int clients;

  /** The number of keys to write. */
  final long pairs;

  EtcdctlCheckLoad(String abbreviation, int rate, int clients, long pairs) {
    this.abbreviation = abbreviation;
    this.rate = rate;
    this.clients = clients;
    this.pairs = pairs;
  }

  /** Returns the model with this abbreviation or name ({@code xl} or {@code xLarge}), or null. */
  static @Nullable EtcdctlCheckLoad parse(String name) {
    for (EtcdctlCheckLoad model : values()) {
      if (name.equals(model.abbreviation) || name.equalsIgnoreCase(model.name())) {
        return model;
      }
    }
    return null;
  }
}
