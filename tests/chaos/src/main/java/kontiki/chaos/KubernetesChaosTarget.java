package kontiki.chaos;

import java.io.IOException;
import java.io.PrintWriter;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import kontiki.chaos.checker.CheckerVerdict;
import kontiki.chaos.cluster.FaultyDisk;
import kontiki.chaos.fault.FaultKind;
import kontiki.chaos.history.HistoryFile;
import kontiki.chaos.kubernetes.KubernetesChaosRun;
import picocli.CommandLine.ParseResult;

/** Implements {@code --target cluster}: runs against all of Kubernetes, not only a store. */
final class KubernetesChaosTarget {
  private static final List<String> STORE_ONLY_OPTIONS =
      List.of("--workload", "--executable", "--delay", "--max-pause");

  private KubernetesChaosTarget() {}

  /**
   * Returns whether {@code --target} selects a cluster rather than a store.
   *
   * @throws IllegalArgumentException if an option does not apply to the target
   */
  static boolean isSelected(String target, ParseResult options) {
    if (target.equals("store")) {
      if (options.hasMatchedOption("--hosts")) {
        throw new IllegalArgumentException("--hosts requires --target cluster");
      }
      return false;
    }
    if (!target.equals("cluster")) {
      throw new IllegalArgumentException("--target must be store or cluster, not " + target);
    }
    for (String option : STORE_ONLY_OPTIONS) {
      if (options.hasMatchedOption(option)) {
        throw new IllegalArgumentException(option + " requires --target store");
      }
    }
    return true;
  }

  /**
   * Returns the selected faults; {@code all} selects those that this host supports.
   *
   * @throws IllegalArgumentException if the member count or a fault is not supported
   */
  static List<FaultKind> faults(int members, List<String> flags) throws IOException {
    if (members > 3) {
      throw new IllegalArgumentException("--members must be 1 or 3 with --target cluster");
    }
    var kinds = KubernetesChaosRun.faults(flags);
    var unsupportedReason =
        kinds.contains(FaultKind.FULL_DISK) ? FaultyDisk.unsupportedReason() : Optional.empty();
    if (unsupportedReason.isEmpty()) {
      return kinds;
    }
    if (!flags.equals(List.of("all"))) {
      throw new IllegalArgumentException(
          "full-disk is not supported on this host: " + unsupportedReason.get());
    }
    return kinds.stream().filter(kind -> kind != FaultKind.FULL_DISK).toList();
  }

  static List<CheckerVerdict> run(
      ChaosRun.Plan plan, int clients, int members, int hosts, String launcher, PrintWriter out)
      throws IOException, InterruptedException {
    var clusterPlan =
        new KubernetesChaosRun.Plan(
            plan.seed(), plan.time(), plan.faults(), plan.quietPeriod(), clients, plan.history());
    var directory = Objects.requireNonNull(plan.history().toAbsolutePath().getParent());
    new KubernetesChaosRun(clusterPlan, directory, launcher, members, hosts, out).run();
    return HistoryCheckers.check(HistoryFile.read(plan.history()));
  }
}
