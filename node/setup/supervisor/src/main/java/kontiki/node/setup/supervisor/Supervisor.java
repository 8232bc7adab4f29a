package kontiki.node.setup.supervisor;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import kontiki.base.files.FileWatcher;
import kontiki.base.time.MonotonicClock;
import kontiki.node.setup.host.processes.ClusterProcessFinder;
import kontiki.node.setup.host.processes.ProcessIdentity;
import kontiki.node.setup.spec.ClusterSpec;
import kontiki.node.setup.supervisor.HealthProbe.Outcome;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a cluster's components running. Their processes outlive the supervisor: they run in their
 * own sessions and write their own logs, so a restarted supervisor finds them by their environment
 * and adopts them. All state changes happen on the thread that calls {@link #run}. Probes run on
 * virtual threads and queue their results, certificates are renewed on a separate thread, and any
 * thread may call {@link #updateProcesses}.
 */
public final class Supervisor {

  private static final Logger LOG = LoggerFactory.getLogger(Supervisor.class);

  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);
  private static final Duration HEALTHY_POLL_INTERVAL = Duration.ofSeconds(1);
  private static final Duration LOG_ROTATION_INTERVAL = Duration.ofSeconds(10);

  /** The time that a hung process gets to write a thread dump before it is killed. */
  private static final Duration THREAD_DUMP_DELAY = Duration.ofSeconds(2);

  /** A component without a health endpoint is considered healthy after running this long. */
  private static final Duration MIN_UPTIME_WITHOUT_PROBE = Duration.ofSeconds(1);

  /** A probe result, with the process that was probed. */
  private record ProbeResponse(
      ManagedProcess managed,
      ComponentMonitor monitored,
      ProcessIdentity process,
      Outcome outcome) {}

  private final ClusterSpec spec;
  private final CertificateRenewer renewer;
  private final InstantSource clock;
  private final InstantSource monotonic;
  private final ProcessIdentity self = ProcessIdentity.current();
  private final List<ManagedProcess> managed = new ArrayList<>();
  private final Map<String, ComponentStateMachine> trackers = new LinkedHashMap<>();
  private final Map<ProcessIdentity, Process> children = new HashMap<>();
  private final BlockingQueue<ProbeResponse> probeResponses;
  private final FileWatcher wakeUps;
  private final AtomicReference<List<ProcessSpec>> pendingSpecs = new AtomicReference<>(List.of());
  private List<ComponentReport> lastReports = List.of();
  private Instant nextLogCheck = Instant.EPOCH;

  public Supervisor(
      ClusterSpec spec,
      List<ProcessSpec> processes,
      CertificateRenewer renewer,
      InstantSource clock) {
    this.spec = spec;
    this.renewer = renewer;
    this.clock = clock;
    this.monotonic = MonotonicClock.of(clock);
    this.wakeUps = new FileWatcher(List.of(spec.layout().spec()));
    for (ProcessSpec processSpec : processes) {
      ManagedProcess entry = new ManagedProcess(processSpec, monotonic.instant());
      managed.add(entry);
      entry.monitored.forEach(monitor -> trackers.put(monitor.component.name(), monitor.tracker));
    }
    // Each component has at most one probe in flight.
    this.probeResponses = new ArrayBlockingQueue<>(Math.max(1, trackers.size()));
  }

  /** Runs until its thread is interrupted or the cluster spec file is deleted. */
  public void run() throws InterruptedException, IOException {
    adoptRunningProcesses();
    CountDownLatch exit = new CountDownLatch(1);
    Thread certificates =
        Thread.ofPlatform().name("certificates").start(() -> renewCertificates(exit));
    try (wakeUps) {
      reconcileLoop();
    } finally {
      exit.countDown();
      certificates.join();
    }
  }

  /**
   * Renews certificates until the latch is released. Key generation can be slow, so it must not
   * block supervision.
   */
  private void renewCertificates(CountDownLatch exit) {
    try {
      while (!exit.await(renewer.tickDelay(clock.instant()).toMillis(), TimeUnit.MILLISECONDS)) {
        renewer.tick(clock.instant());
      }
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  private void reconcileLoop() throws InterruptedException {
    while (Files.exists(spec.layout().spec())) {
      Instant now = monotonic.instant();
      pendingSpecs.getAndSet(List.of()).forEach(this::applySpec);
      for (ManagedProcess entry : managed) {
        reconcile(entry, now);
      }
      rotateLogs(now);
      writeState();
      wakeUps.await(pause(now));
      ProbeResponse response = probeResponses.poll();
      while (response != null) {
        handleProbeResponse(response);
        response = probeResponses.poll();
      }
    }
    LOG.info("the cluster spec was deleted, exiting: file={}", spec.layout().spec());
  }

  /** Returns the time until the next pass. Probe results and exits of children end it early. */
  private Duration pause(Instant now) {
    List<Duration> limits = new ArrayList<>(List.of(LOG_ROTATION_INTERVAL));
    for (ManagedProcess entry : managed) {
      // Nothing reports the exit of an adopted process.
      if (entry.process().filter(children::containsKey).isEmpty()) {
        limits.add(HEALTHY_POLL_INTERVAL);
      }
      for (ComponentMonitor monitor : entry.monitored) {
        if (monitor.tracker.phase() != ComponentPhase.RUNNING) {
          return POLL_INTERVAL;
        }
        limits.add(monitor.untilNextProbe(now));
      }
    }
    return Collections.min(limits);
  }

  /** Replaces the process specs, and restarts processes whose flags or environment changed. */
  public void updateProcesses(List<ProcessSpec> processes) {
    pendingSpecs.set(processes);
    wakeUps.wake();
  }

  private void applySpec(ProcessSpec processSpec) {
    for (ManagedProcess entry : managed) {
      if (entry.processSpec.name().equals(processSpec.name())
          && !(entry.processSpec.commandLine().equals(processSpec.commandLine())
              && entry.processSpec.environment().equals(processSpec.environment()))) {
        entry.processSpec = processSpec;
        restartForSettings(entry);
      }
    }
  }

  private static void restartForSettings(ManagedProcess entry) {
    entry.stopReason = "its settings have changed";
    entry.monitored.forEach(monitor -> monitor.tracker.resetBackoff());
    entry.process().ifPresent(ProcessIdentity::terminate);
  }

  private void adoptRunningProcesses() throws IOException {
    for (ComponentReport earlier : SupervisorStateFile.read(spec.layout().state())) {
      ComponentStateMachine tracker = trackers.get(earlier.name());
      if (tracker != null) {
        tracker.restoreFrom(earlier);
      }
    }
    Map<String, ProcessIdentity> running = new ClusterProcessFinder(spec.id()).components();
    for (ManagedProcess entry : managed) {
      ProcessIdentity process = running.get(entry.processSpec.name());
      if (process != null) {
        entry.onStarted(process, monotonic.instant());
        if (!entry.processSpec.matchesReleaseOf(process)) {
          entry.stopReason = "planned restart to replace " + ProcessSpec.releaseOf(process);
        } else if (!entry.processSpec.matchesSettingsOf(process)) {
          restartForSettings(entry);
        }
        LOG.info("adopted: process={} pid={}", entry.processSpec.name(), process.pid());
      }
    }
  }

  private void reconcile(ManagedProcess entry, Instant now) throws InterruptedException {
    Optional<ProcessIdentity> process = entry.process();
    if (process.isPresent() && !isAlive(process.get())) {
      String exit = entry.describeExit(children.remove(process.get()));
      String reason = entry.stopReason.isEmpty() ? exit : entry.stopReason;
      entry.onExited(reason, now);
      LOG.warn("exited: process={} reason={}", entry.processSpec.name(), reason);
    }
    if (entry.monitored.stream().allMatch(monitor -> monitor.tracker.shouldStart(now))) {
      start(entry, now);
    }
    // Components start in this order. Probing the later ones too early would only slow the startup.
    for (ComponentMonitor monitor : entry.monitored) {
      if (monitor.isProbeDue(now)) {
        startProbe(entry, monitor, now);
      }
      if (monitor.tracker.phase() == ComponentPhase.STARTING) {
        break;
      }
    }
  }

  /** Only an adopted process has to be looked up in /proc. */
  private boolean isAlive(ProcessIdentity process) {
    Process child = children.get(process);
    return child == null ? process.isAlive() : child.isAlive();
  }

  private void start(ManagedProcess entry, Instant now) throws InterruptedException {
    ProcessSpec processSpec = entry.processSpec;
    try {
      DatastorePresence.checkProcess(spec, processSpec, entry.wasHealthy());
      Files.createDirectories(Objects.requireNonNull(processSpec.log().getParent()));
      ProcessBuilder builder = new ProcessBuilder(processSpec.commandLine());
      builder.environment().putAll(processSpec.environment());
      builder.directory(new File("/"));
      builder.redirectInput(ProcessBuilder.Redirect.from(new File("/dev/null")));
      builder.redirectErrorStream(true);
      builder.redirectOutput(ProcessBuilder.Redirect.appendTo(processSpec.log().toFile()));
      Process child = builder.start();
      Optional<ProcessIdentity> identity = ProcessIdentity.of(child.pid());
      if (identity.isEmpty()) {
        String reason = entry.describeExit(child);
        entry.onExited(reason, now);
        LOG.warn("exited immediately: process={} reason={}", processSpec.name(), reason);
        return;
      }
      children.put(identity.get(), child);
      var _ = child.onExit().thenRun(wakeUps::wake);
      entry.started = now;
      entry.stopReason = "";
      entry.onStarted(identity.get(), now);
      LOG.info("started: process={} pid={}", processSpec.name(), child.pid());
    } catch (IOException failed) {
      entry.onExited(String.valueOf(failed.getMessage()), now);
      LOG.error("cannot start: process={} reason={}", processSpec.name(), failed.getMessage());
    }
  }

  private void startProbe(ManagedProcess entry, ComponentMonitor monitored, Instant now) {
    SupervisedComponent component = monitored.component;
    if (component.probe() instanceof HealthProbe.ProcessAlive) {
      if (!now.isBefore(entry.started.plus(MIN_UPTIME_WITHOUT_PROBE))) {
        monitored.tracker.onHealthy(now);
      }
      return;
    }
    ProcessIdentity process = entry.process().orElseThrow();
    monitored.onProbeStarted();
    Thread.ofVirtual()
        .name("probe-" + component.name())
        .start(() -> {
          Outcome outcome;
          try {
            outcome = monitored.prober.probe(component.probe());
          } catch (RuntimeException failed) {
            outcome = new Outcome.Unready("the health probe failed: " + failed);
          }
          probeResponses.add(new ProbeResponse(entry, monitored, process, outcome));
          wakeUps.wake();
        });
  }

  private void handleProbeResponse(ProbeResponse response) {
    Instant now = monotonic.instant();
    boolean progressing = response.managed().checkStartupProgress(now);
    response
        .monitored()
        .onProbeResult(response.process(), response.outcome(), now)
        .filter(_ -> !progressing)
        .ifPresent(unresponsiveFor -> killHungProcess(response, unresponsiveFor));
  }

  /**
   * Requests a thread dump into the log of a hung process, then kills it. The next pass of the loop
   * restarts it.
   */
  private static void killHungProcess(ProbeResponse response, Duration unresponsiveFor) {
    ManagedProcess entry = response.managed();
    String name = response.monitored().component.name();
    String subject = entry.monitored.size() == 1 ? "it" : name;
    entry.stopReason =
        subject + " was unresponsive for " + unresponsiveFor.toSeconds() + " s and was killed";
    LOG.error(
        "killing hung process: component={} unresponsive={}s", name, unresponsiveFor.toSeconds());
    Thread.ofVirtual()
        .name("end-" + name)
        .start(() -> {
          try {
            response.process().requestThreadDump();
            TimeUnit.MILLISECONDS.sleep(THREAD_DUMP_DELAY.toMillis());
          } catch (IOException failed) {
            LOG.warn(
                "cannot request a thread dump of a hung process: reason={}", failed.getMessage());
          } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
          } finally {
            response.process().kill();
          }
        });
  }

  private void rotateLogs(Instant now) {
    if (now.isBefore(nextLogCheck)) {
      return;
    }
    nextLogCheck = now.plus(LOG_ROTATION_INTERVAL);
    for (ManagedProcess entry : managed) {
      try {
        ComponentLogFile.rotateIfFull(entry.processSpec.log(), ComponentLogFile.SIZE_LIMIT_BYTES);
      } catch (IOException failed) {
        LOG.warn(
            "cannot rotate a log: file={} reason={}", entry.processSpec.log(), failed.getMessage());
      }
    }
  }

  private void writeState() {
    List<ComponentReport> reports = new ArrayList<>();
    for (ManagedProcess entry : managed) {
      for (ComponentMonitor monitor : entry.monitored) {
        reports.add(monitor.tracker.report(monitor.component.name(), entry.processSpec.name()));
      }
    }
    if (reports.equals(lastReports)) {
      return;
    }
    try {
      Path file = spec.layout().state();
      SupervisorStateFile.write(file, self, reports);
      lastReports = reports;
    } catch (IOException failed) {
      // The disk may be full, or the cluster is being removed. Keep supervising either way.
      LOG.warn("cannot write the state file: reason={}", failed.getMessage());
    }
  }
}
