package kontiki.bench.simulate;

import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import kontiki.bench.ProgressReporter;
import kontiki.bench.RoundOrder;
import kontiki.bench.api.AbstractLoadCommand;
import kontiki.bench.simulate.SimulationReport.Side;
import kontiki.orchestrator.client.ApiException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code kontiki simulate}: load-tests a control plane with simulated nodes and pods. */
@Command(
    name = "simulate",
    description = {
      "Load-test a control plane with simulated nodes, which send heartbeats and",
      "report their pods as running. The API server, controllers and scheduler",
      "are real. The simulated objects are labelled, and deleted afterwards.",
      "Reports the control plane's CPU time and memory, the wall time and the p99",
      "of single-object calls, for one cluster or for two side by side.",
    },
    footer = {
      "",
      "Examples:",
      "  kontiki simulate --yes                            100 nodes, 1,000 pods",
      "  kontiki simulate --nodes 5000 --pods 50000 --yes  a large cluster",
      "  kontiki simulate --pods 10000 --nodes 1000 --deployment --yes",
      "  kontiki simulate --nodes 5000 --pods 20000 --lose 1000 --yes",
      "",
      "Measure a whole control plane that runs on this machine:",
      "  kontiki simulate --pids 4101,4102,4103,4104 --yes",
      "",
      "Compare two control planes. Restart both first, so that round 1 is cold:",
      "  kontiki simulate --against k8s.kubeconfig --names kontiki,kubernetes \\",
      "    --pids 4001 --against-pids 4101,4102,4103,4104 --plot cost.svg --yes"
    })
public final class SimulateNodesCommand extends AbstractLoadCommand {
  @Mixin private SimulateNodesOptions options = new SimulateNodesOptions();
  @Mixin private SimulateComparisonOptions comparison = new SimulateComparisonOptions();

  @Option(
      names = "--yes",
      description = "Required: confirms adding nodes, pods and load to the cluster.")
  private boolean yes;

  @Override
  public Integer call() throws IOException, InterruptedException {
    options.check();
    comparison.check();
    List<SimulationTarget> targets = comparison.targets(kubeconfig.load());
    if (!yes) {
      return notConfirmed(
          "creates simulated nodes and pods on "
              + targets.stream()
                  .map(target -> String.valueOf(target.config().server()))
                  .collect(Collectors.joining(" and "))
              + " and deletes them afterwards");
    }
    comparison.checkPlotWritable();
    targets.forEach(SimulationTarget::checkReachable);
    try (ProgressReporter progress = newProgressReporter()) {
      SimulationReport report = runRounds(targets, progress);
      printLine("%n%s", report.text().stripTrailing());
      if (comparison.plot != null) {
        Files.writeString(comparison.plot, SimulationPlot.svg(report));
      }
      return 0;
    }
  }

  private SimulationReport runRounds(List<SimulationTarget> targets, ProgressReporter progress)
      throws InterruptedException {
    int rounds = comparison.rounds();
    List<String> names = targets.stream().map(SimulationTarget::name).toList();
    int[] started = new int[targets.size()];
    List<List<SimulationResult>> results =
        RoundOrder.run(
            "simulate",
            names,
            rounds,
            progress,
            index -> {
              targets.forEach(SimulationTarget::checkRunning);
              if (rounds * targets.size() > 1) {
                progress.clear();
                printLine("%n%s, round %d of %d", names.get(index), ++started[index], rounds);
              }
              return runRound(targets.get(index), progress);
            });
    if (progress.isInterrupted()) {
      throw new InterruptedException("interrupted");
    }
    List<Side> sides = new ArrayList<>();
    for (int i = 0; i < targets.size(); i++) {
      List<String> processes = targets.get(i).processes().stream().map(Object::toString).toList();
      sides.add(new Side(names.get(i), processes, results.get(i)));
    }
    return new SimulationReport(options.describe(), options.pods, sides);
  }

  private SimulationResult runRound(SimulationTarget target, ProgressReporter progress)
      throws InterruptedException {
    try (var simulation =
        new SimulatedNodesLoadTest(options, target, progress, spec.commandLine().getOut())) {
      return simulation.run();
    } catch (ApiException e) {
      // A process that has exited explains the failure better than the request does.
      target.checkRunning();
      throw e;
    }
  }
}
