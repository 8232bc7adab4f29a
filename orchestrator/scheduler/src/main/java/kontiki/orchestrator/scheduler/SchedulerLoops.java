package kontiki.orchestrator.scheduler;

import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.random.RandomGenerator;
import kontiki.base.metrics.MetricsWriter;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.Events;
import kontiki.orchestrator.client.InformerSet;
import kontiki.orchestrator.component.ElectedProcess;
import kontiki.orchestrator.scheduler.profile.SchedulerConfiguration;
import org.jspecify.annotations.Nullable;

/** Runs the {@link Scheduler}: one thread for scheduling, and virtual threads for binding. */
public final class SchedulerLoops implements ElectedProcess.Loops {
  private final SchedulerInformers informers;
  private final Scheduler scheduler;
  private final ExecutorService binder = Executors.newVirtualThreadPerTaskExecutor();
  private volatile @Nullable Thread thread;

  public SchedulerLoops(ApiClient client, SchedulerConfiguration settings, Events events) {
    InstantSource clock = InstantSource.system();
    RandomGenerator random = RandomGenerator.getDefault();
    this.informers =
        new SchedulerInformers(new InformerSet(client, clock, random), clock, settings);
    this.scheduler = new Scheduler(client, informers, settings, events, binder, clock, random);
  }

  @Override
  public InformerSet views() {
    return informers.informers();
  }

  @Override
  public void start() {
    thread = Thread.ofPlatform().name("scheduler").daemon().start(this::run);
  }

  void writeMetrics(MetricsWriter out) {
    scheduler.writeMetrics(out);
  }

  private void run() {
    try {
      scheduler.run();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public Optional<String> stuck() {
    Thread running = thread;
    boolean exited = running != null && !running.isAlive();
    return exited ? Optional.of("the scheduler thread has exited") : scheduler.stuck();
  }

  @Override
  public void stop() {
    informers.queue().close();
    Thread running = thread;
    if (running != null) {
      running.interrupt();
    }
    binder.shutdownNow();
  }
}
