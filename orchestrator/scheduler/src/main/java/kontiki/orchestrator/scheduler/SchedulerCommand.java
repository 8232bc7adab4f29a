package kontiki.orchestrator.scheduler;

import java.io.IOException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.concurrent.Callable;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.EventRecorder;
import kontiki.orchestrator.client.KubeConfig;
import kontiki.orchestrator.component.ComponentMetrics;
import kontiki.orchestrator.component.ElectedProcess;
import kontiki.orchestrator.component.Health;
import kontiki.orchestrator.component.HealthFlags;
import kontiki.orchestrator.component.LeaderElectionFlags;
import kontiki.orchestrator.component.SecureServingFlags;
import kontiki.orchestrator.scheduler.profile.SchedulerConfiguration;
import kontiki.orchestrator.scheduler.profile.SchedulerProfile;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Runs the scheduler, the equivalent of kube-scheduler. */
@Command(
    name = "scheduler",
    mixinStandardHelpOptions = true,
    description = {"Run the scheduler, which assigns pending pods to nodes."},
    footer = {
      "",
      "Example:",
      "  kontiki scheduler --kubeconfig scheduler.kubeconfig",
      "  kontiki scheduler --config scheduler.yaml"
    })
public final class SchedulerCommand implements Callable<Integer> {
  private static final int KUBERNETES_PORT = 10_259;

  @Option(
      names = "--kubeconfig",
      paramLabel = "FILE",
      description = "The kubeconfig with the API server's address and credentials.")
  private @Nullable Path kubeconfig;

  @Option(
      names = "--config",
      paramLabel = "FILE",
      description = {
        "A KubeSchedulerConfiguration: profiles with plugins, weights and arguments.",
        "Its leaderElection section overrides the flags."
      })
  private @Nullable Path config;

  @Option(
      names = "--scheduler-name",
      defaultValue = SchedulerProfile.DEFAULT_NAME,
      paramLabel = "NAME",
      description = "Schedule the pods with this schedulerName (default: default-scheduler).")
  private String name = SchedulerProfile.DEFAULT_NAME;

  @Spec private CommandSpec spec = CommandSpec.create();
  @Mixin private LeaderElectionFlags election = new LeaderElectionFlags();
  @Mixin private HealthFlags health = new HealthFlags();
  @Mixin private SecureServingFlags serving = new SecureServingFlags();

  @Override
  public Integer call() throws IOException, InterruptedException {
    SchedulerConfiguration settings =
        config == null
            ? SchedulerConfiguration.defaults(name)
            : SchedulerConfiguration.load(config);
    Path kubeconfigFile = kubeconfig == null ? settings.kubeconfig().orElse(null) : kubeconfig;
    if (kubeconfigFile == null) {
      throw new ParameterException(
          spec.commandLine(),
          "no kubeconfig specified: set --kubeconfig, or clientConnection.kubeconfig in --config");
    }
    ComponentMetrics metrics = new ComponentMetrics();
    ApiClient client =
        metrics.instrument(
            ApiClient.unlimited(KubeConfig.load(kubeconfigFile), SchedulerConfiguration.COMPONENT));
    String source = settings.profiles().getFirst().name();
    ElectedProcess.Settings electionSettings =
        settings.election().orElseGet(() -> election.settings(SchedulerConfiguration.COMPONENT));
    ElectedProcess<SchedulerLoops> process =
        new ElectedProcess<>(
            client,
            electionSettings,
            term -> {
              ApiClient restricted = term.restrict(client);
              EventRecorder events =
                  new EventRecorder(restricted, source, null, InstantSource.system());
              term.onEnd(events::close);
              return new SchedulerLoops(restricted, settings, events);
            });
    metrics.addLeaderElection(process, electionSettings);
    metrics.registry().add(out -> process.loops().writeMetrics(out));
    Health checks = process.health();
    serving.serve(
        health,
        checks,
        SchedulerConfiguration.COMPONENT,
        KUBERNETES_PORT,
        metrics.handlers(checks));
    process.run();
    return 0;
  }
}
