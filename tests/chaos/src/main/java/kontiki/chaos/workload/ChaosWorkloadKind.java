package kontiki.chaos.workload;

import java.util.Arrays;
import java.util.Locale;
import java.util.stream.Collectors;

/** The workloads that a run can use. */
public enum ChaosWorkloadKind {
  REGISTERS("get, put, compare-and-set and delete on a few keys", RegisterWorkload::new),
  APPEND("multi-key transactions that read lists and append to them", AppendWorkload::new),
  BANK("transfer money between accounts and read all balances at one revision", BankWorkload::new),
  LOCKS("acquire lease-based locks and write guarded keys; some clients hang", LockWorkload::new),
  KUBERNETES(
      "the requests that API servers send to their datastore", SimulatedApiServerWorkload::new);

  private interface Factory {
    ChaosWorkload create(ChaosWorkloadSettings load, long seed);
  }

  private final String description;
  private final Factory factory;

  ChaosWorkloadKind(String description, Factory factory) {
    this.description = description;
    this.factory = factory;
  }

  public String description() {
    return description;
  }

  /** Creates a workload whose random choices derive from the seed. */
  public ChaosWorkload create(ChaosWorkloadSettings load, long seed) {
    return factory.create(load, seed);
  }

  /** Returns the key prefix for a run. */
  public String prefix(long seed) {
    return "chaos-" + flag() + "/" + Long.toHexString(seed) + "/";
  }

  /** Returns the name used on the command line. */
  public String flag() {
    return name().toLowerCase(Locale.ROOT);
  }

  /**
   * @throws IllegalArgumentException if the name is unknown, listing the valid ones
   */
  public static ChaosWorkloadKind of(String flag) {
    return Arrays.stream(values())
        .filter(kind -> kind.flag().equals(flag))
        .findFirst()
        .orElseThrow(() ->
            new IllegalArgumentException(
                "unknown workload '"
                    + flag
                    + "': choose some of "
                    + Arrays.stream(values())
                        .map(ChaosWorkloadKind::flag)
                        .collect(Collectors.joining(","))));
  }
}
