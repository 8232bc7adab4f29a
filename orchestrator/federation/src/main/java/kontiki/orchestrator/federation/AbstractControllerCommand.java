package kontiki.orchestrator.federation;

import io.fabric8.kubernetes.api.model.coordination.v1.Lease;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.random.RandomGenerator;
import kontiki.base.metrics.MetricsRegistry;
import kontiki.orchestrator.cli.GoDurationConverter;
import kontiki.orchestrator.cli.KubeconfigOptions;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.KubeConfig;
import kontiki.orchestrator.client.LeaderElector;
import kontiki.orchestrator.component.ComponentMetrics;
import kontiki.orchestrator.component.Health;
import kontiki.orchestrator.component.HealthFlags;
import kontiki.orchestrator.federation.api.PeriodicController;
import kontiki.pki.transport.DeadPeerDetection;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Runs a controller while this process is the leader. It outlasts outages of any length. */
@Command(mixinStandardHelpOptions = true)
abstract class AbstractControllerCommand implements Callable<Integer> {
  private static final Logger LOG = LoggerFactory.getLogger(AbstractControllerCommand.class);
  private static final LeaderElector.Timing ELECTION =
      new LeaderElector.Timing(
          Duration.ofSeconds(30), Duration.ofSeconds(20), Duration.ofSeconds(5));

  @Spec private CommandSpec spec = CommandSpec.create();
  @Mixin private final KubeconfigOptions kubeconfig = new KubeconfigOptions();

  @Option(
      names = "--interval",
      paramLabel = "DURATION",
      converter = GoDurationConverter.class,
      description = "How often to check for changes (default: 5s).")
  Duration interval = Duration.ofSeconds(5);

  @Option(
      names = "--leader-elect",
      arity = "0..1",
      fallbackValue = "true",
      paramLabel = "BOOL",
      description = "Use a Lease, so that only one of several instances is active (default: true).")
  private boolean elect = true;

  @Mixin private final HealthFlags healthFlags = new HealthFlags();

  abstract PeriodicController newController(KubeConfig config);

  @Override
  public final Integer call() throws IOException, InterruptedException {
    if (interval.toMillis() < 100 || interval.toSeconds() > 600) {
      throw new ParameterException(spec.commandLine(), "--interval must be between 100ms and 10m");
    }
    DeadPeerDetection.runAsComponent();
    KubeConfig config = kubeconfig.load();
    LOG.info("event=started component=federation-{} server={}", spec.name(), config.server());
    ControllerStatus status = new ControllerStatus(spec.name());
    MetricsRegistry metrics = new MetricsRegistry().add(status::writeMetrics);
    Health health = status.health();
    if (elect) {
      health = health.ready("lease", startElection(config, status)::lastError);
    } else {
      status.setLeading(true);
    }
    var _ =
        healthFlags.serve(
            health, Map.of("/metrics", exchange -> ComponentMetrics.respond(metrics, exchange)));
    String lastError = "";
    while (true) {
      if (status.isLeading()) {
        lastError = runUntilError(config, status, lastError);
      }
      Thread.sleep(interval);
    }
  }

  /** Returns the error, and logs it unless it repeats the last one. */
  private String runUntilError(KubeConfig config, ControllerStatus status, String lastError)
      throws InterruptedException {
    boolean synced = false;
    // An unusable kubeconfig is not retried.
    PeriodicController controller = newController(config);
    try (controller) {
      while (status.isLeading()) {
        controller.sync();
        status.recordSuccess(InstantSource.system().instant());
        if (!synced) {
          LOG.info("event=synced");
          synced = true;
        }
        Thread.sleep(interval);
      }
      return "";
    } catch (IOException | RuntimeException e) {
      String error = e.toString();
      status.recordFailure(error);
      if (synced || !error.equals(lastError)) {
        LOG.warn("event=retrying error={}", error);
      }
      return error;
    }
  }

  private LeaderElector startElection(KubeConfig config, ControllerStatus status) {
    LeaderElector.Listener listener =
        new LeaderElector.Listener() {
          @Override
          public void started() {
            status.setLeading(true);
          }

          @Override
          public void stopped() {
            status.setLeading(false);
          }
        };
    LeaderElector elector =
        new LeaderElector(
            ApiClient.connect(config).resource(Lease.class).inNamespace("kube-system"),
            "kontiki-federation-" + spec.name(),
            UUID.randomUUID().toString(),
            ELECTION,
            listener,
            InstantSource.system(),
            RandomGenerator.getDefault());
    Thread.startVirtualThread(elector::run);
    Runtime.getRuntime()
        .addShutdownHook(
            new Thread(() -> {
              status.setLeading(false);
              elector.close();
              elector.release();
            }));
    return elector;
  }
}
