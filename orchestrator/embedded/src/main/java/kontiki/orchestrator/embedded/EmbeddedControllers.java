package kontiki.orchestrator.embedded;

import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.random.RandomGenerator;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.EventRecorder;
import kontiki.orchestrator.client.Informer;
import kontiki.orchestrator.client.InformerSet;
import kontiki.orchestrator.component.ElectedProcess;
import kontiki.orchestrator.controllers.ControllerApiCallBatch;
import kontiki.orchestrator.controllers.ControllerContext;
import kontiki.orchestrator.controllers.ControllerOptions;
import kontiki.orchestrator.controllers.ControllerSet;
import kontiki.orchestrator.controllers.ControllerSharedInformers;
import kontiki.orchestrator.controllers.autoscaling.AutoscalerOptions;
import kontiki.orchestrator.controllers.certificates.CsrSigner;
import kontiki.orchestrator.controllers.certificates.CsrSigningOptions;
import kontiki.orchestrator.controllers.nodelifecycle.NodeEvictionOptions;
import kontiki.orchestrator.controllers.podgc.PodGcController;
import kontiki.orchestrator.controllers.serviceaccount.LegacyTokenCleaner;
import kontiki.orchestrator.controllers.serviceaccount.LegacyTokenSigner;
import kontiki.orchestrator.controllers.serviceaccount.RootCaBundle;
import kontiki.orchestrator.scheduler.SchedulerLoops;
import kontiki.orchestrator.scheduler.profile.SchedulerConfiguration;
import kontiki.orchestrator.scheduler.profile.SchedulerProfile;
import kontiki.pki.ca.RequestSigner;

/**
 * Runs the controllers and the scheduler without leader election. Thread-safe: whatever starts
 * after {@link #close} is stopped at once.
 */
public final class EmbeddedControllers implements AutoCloseable {
  private static final Duration SYNC_TIMEOUT = Duration.ofMinutes(1);
  private static final int WORKERS = 5;
  private static final int MAX_CONCURRENT_POD_REQUESTS = 32;

  /** Long, so that a pause in a debugger does not make the nodes unhealthy. */
  private static final Duration NODE_GRACE_PERIOD = Duration.ofDays(1);

  private final EmbeddedApiServer server;
  private final ClusterFiles files;
  private final InstantSource clock = InstantSource.system();
  private final List<Runnable> stopActions = new ArrayList<>();
  private final FutureTask<Boolean> startup =
      new FutureTask<>(() -> {
        startLoops(SYNC_TIMEOUT);
        return true;
      });
  private boolean closed;

  public EmbeddedControllers(EmbeddedApiServer server, ClusterFiles files) {
    this.server = server;
    this.files = files;
  }

  /**
   * Starts in the background. A test need not wait, because controllers catch up with whatever it
   * has done in the meantime.
   */
  public void start() {
    Thread.ofPlatform().daemon().name("kontiki-controllers").start(startup);
  }

  /** Waits until all loops run, or throws the reason why they do not. */
  public void awaitStarted() throws InterruptedException {
    try {
      startup.get();
    } catch (ExecutionException e) {
      throw new IllegalStateException("the controllers failed to start: " + e.getCause(), e);
    }
  }

  private void startLoops(Duration timeout) throws IOException, InterruptedException {
    List<ElectedProcess.Loops> all = List.of(controllers(), scheduler());
    for (ElectedProcess.Loops loops : all) {
      loops.views().start();
      onClose(loops.views()::close);
    }
    for (ElectedProcess.Loops loops : all) {
      if (!loops.views().awaitSync(timeout)) {
        throw new IllegalStateException(
            "these informers did not sync within "
                + timeout.toSeconds()
                + " s: "
                + loops.views().waiting());
      }
      loops.start();
      onClose(loops::stop);
    }
  }

  private ControllerSet controllers() throws IOException {
    ApiClient client = connect("kube-controller-manager");
    RandomGenerator random = RandomGenerator.getDefault();
    ControllerContext context =
        new ControllerContext(
            client,
            new ControllerSharedInformers(new InformerSet(client, clock, random)),
            component -> recorder(client, component),
            clock,
            random,
            ControllerApiCallBatch.bounded(MAX_CONCURRENT_POD_REQUESTS));
    return new ControllerSet(context, options(), this::startInformer);
  }

  private ControllerOptions options() throws IOException {
    RequestSigner signer = new RequestSigner(files.caCertificate(), files.caKey());
    return new ControllerOptions(
        new ControllerOptions.Credentials(
            new RootCaBundle(Files.readString(files.caCertificate())),
            Optional.of(LegacyTokenSigner.ofPem(Files.readString(files.serviceAccountKey()))),
            new CsrSigningOptions(
                Map.of(CsrSigner.CLIENT, signer), CsrSigningOptions.NONE.maxDuration()),
            LegacyTokenCleaner.DEFAULT_PERIOD),
        new ControllerOptions.Network(
            List.of(), Optional.empty(), "cluster.local", Optional.empty()),
        Optional.empty(),
        NODE_GRACE_PERIOD,
        new NodeEvictionOptions(),
        new AutoscalerOptions(),
        WORKERS,
        PodGcController.DEFAULT_THRESHOLD);
  }

  private SchedulerLoops scheduler() {
    ApiClient client = connect(SchedulerConfiguration.COMPONENT);
    String name = SchedulerProfile.DEFAULT_NAME;
    return new SchedulerLoops(
        client, SchedulerConfiguration.defaults(name), recorder(client, name));
  }

  private ApiClient connect(String component) {
    ApiClient client = server.connect(component);
    onClose(client::close);
    return client;
  }

  private EventRecorder recorder(ApiClient client, String component) {
    EventRecorder recorder = new EventRecorder(client, component, null, clock);
    onClose(recorder::close);
    return recorder;
  }

  private void startInformer(Informer<?> informer) {
    onClose(informer.start()::close);
  }

  private void onClose(Runnable stop) {
    synchronized (this) {
      if (!closed) {
        stopActions.add(stop);
        return;
      }
    }
    stop.run();
  }

  @Override
  public void close() {
    synchronized (this) {
      closed = true;
    }
    startup.cancel(true);
    stopActions.reversed().forEach(Runnable::run);
  }
}
