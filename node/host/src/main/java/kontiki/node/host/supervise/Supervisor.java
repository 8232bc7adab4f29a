package kontiki.node.host.supervise;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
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
import kontiki.node.host.cluster.ClusterSpec;
import kontiki.node.host.cluster.Release;
import kontiki.node.host.machine.ClusterProcesses;
import kontiki.node.host.machine.Engine;
import kontiki.node.host.machine.ProcessIdentity;
import kontiki.node.host.supervise.Probe.Finding;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a cluster's components running. Their processes outlive the supervisor: they run in their
 * own sessions and write their own logs, so a restarted supervisor finds them by their environment
 * and adopts them. All state changes happen on the thread that calls {@link #run}. Probes run on
 * virtual threads and queue their results, certificates are renewed on a separate thread, and any
 * thread may call {@link #replan}.
 */
public final class Supervisor {

  private static final Logger LOG = LoggerFactory.getLogger(Supervisor.class);

  private static final Duration LOOK = Duration.ofMillis(100);
  private static final Duration LOOK_WHILE_WELL = Duration.ofSeconds(1);
  private static final Duration LOG_CHECK = Duration.ofSeconds(10);

  private static final Duration REAPED_AFTER = Duration.ofMillis(500);

  /** The time that a hung process gets to write a thread dump before it is killed. */
  private static final Duration TELLS_THREADS = Duration.ofSeconds(2);

  /** A component without a health endpoint is considered healthy after running this long. */
  private static final Duration ALIVE_IS_WELL_AFTER = Duration.ofSeconds(1);

  /** A probe result, with the process that was probed. */
  private record Answer(Kept kept, Watched watched, ProcessIdentity process, Finding finding) {}

  /** A supervised process and its state. */
  private static final class Kept {
    ProcessSpec plan;
    final List<Watched> watched;
    Instant started = Instant.EPOCH;

    /** Why this supervisor stopped the process; empty if it did not. */
    String endedBecause = "";

    Kept(ProcessSpec plan, Instant now) {
      this.plan = plan;
      this.watched = plan.components().stream().map(one -> new Watched(one, now)).toList();
    }

    /** All components of a process start and stop together, so the first one is representative. */
    Optional<ProcessIdentity> process() {
      return watched.getFirst().tracker.process();
    }

    void runs(ProcessIdentity process, Instant now) {
      watched.forEach(one -> one.runs(process, now));
    }

    void ended(String reason, Instant now) {
      watched.forEach(one -> one.tracker.ended(reason, now));
    }
  }

  private final ClusterSpec spec;
  private final CertificateKeeper renewal;
  private final InstantSource clock;
  private final ProcessIdentity self =
      ProcessIdentity.of(ProcessHandle.current().pid()).orElseThrow();
  private final List<Kept> kept = new ArrayList<>();
  private final Map<String, Tracker> byName = new LinkedHashMap<>();
  private final Map<ProcessIdentity, Process> children = new HashMap<>();
  private final BlockingQueue<Answer> answers;
  private final AtomicReference<List<ProcessSpec>> planned = new AtomicReference<>(List.of());
  private List<ComponentReport> written = List.of();
  private Instant nextLogCheck = Instant.EPOCH;

  public Supervisor(
      ClusterSpec spec,
      List<ProcessSpec> processes,
      CertificateKeeper renewal,
      InstantSource clock) {
    this.spec = spec;
    this.renewal = renewal;
    this.clock = clock;
    for (ProcessSpec plan : processes) {
      Kept one = new Kept(plan, clock.instant());
      kept.add(one);
      one.watched.forEach(each -> byName.put(each.component.name(), each.tracker));
    }
    // Each component has at most one probe in flight.
    this.answers = new ArrayBlockingQueue<>(Math.max(1, byName.size()));
  }

  /** Runs until its thread is interrupted or the cluster spec file is deleted. */
  public void run() throws InterruptedException, IOException {
    adopt();
    CountDownLatch end = new CountDownLatch(1);
    Thread certificates =
        Thread.ofPlatform().name("certificates").start(() -> keepCertificates(end));
    try {
      watch();
    } finally {
      end.countDown();
      certificates.join();
    }
  }

  /**
   * Renews certificates until the latch is released. Key generation can be slow, so it must not
   * block supervision.
   */
  private void keepCertificates(CountDownLatch end) {
    try {
      while (!end.await(LOOK_WHILE_WELL.toMillis(), TimeUnit.MILLISECONDS)) {
        renewal.tick(clock.instant());
      }
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  private void watch() throws InterruptedException {
    while (Files.exists(spec.layout().spec())) {
      Instant now = clock.instant();
      planned.getAndSet(List.of()).forEach(this::change);
      for (Kept one : kept) {
        look(one, now);
      }
      boundLogs(now);
      report();
      boolean allWell = byName.values().stream().allMatch(one -> one.phase() == Phase.RUNNING);
      Duration pause = allWell ? LOOK_WHILE_WELL : LOOK;
      Answer answer = answers.poll(pause.toMillis(), TimeUnit.MILLISECONDS);
      while (answer != null) {
        take(answer);
        answer = answers.poll();
      }
    }
    LOG.info("the cluster spec was deleted, exiting: file={}", spec.layout().spec());
  }

  /**
   * Replaces the specs of the existing processes, and restarts those whose flags or environment
   * changed.
   */
  public void replan(List<ProcessSpec> processes) {
    planned.set(processes);
  }

  private void change(ProcessSpec plan) {
    for (Kept one : kept) {
      if (one.plan.name().equals(plan.name())
          && !(one.plan.commandLine().equals(plan.commandLine())
              && one.plan.environment().equals(plan.environment()))) {
        one.plan = plan;
        restartForSettings(one);
      }
    }
  }

  private static void restartForSettings(Kept one) {
    one.endedBecause = "its settings have changed";
    one.watched.forEach(each -> each.tracker.resetBackoff());
    one.process().ifPresent(ProcessIdentity::terminate);
  }

  private void adopt() throws IOException {
    for (ComponentReport earlier : StateFile.read(spec.layout().state())) {
      Tracker tracker = byName.get(earlier.name());
      if (tracker != null) {
        tracker.continueFrom(earlier);
      }
    }
    Map<String, ProcessIdentity> running = new HashMap<>();
    for (ProcessIdentity process : new ClusterProcesses(spec.id()).all()) {
      ClusterProcesses.component(process).ifPresent(name -> running.put(name, process));
    }
    for (Kept one : kept) {
      ProcessIdentity process = running.get(one.plan.name());
      if (process != null) {
        one.runs(process, clock.instant());
        String release = process.variable(Release.VARIABLE).orElse("an earlier release");
        if (!release.equals(one.plan.environment().getOrDefault(Release.VARIABLE, release))) {
          one.endedBecause = "it was running " + release + ", and exited";
        } else if ((process.variable(ProcessSpec.SETTINGS).isPresent()
                // A containerd started by an older release lacks this variable, and has outdated
                // settings.
                || one.plan.environment().containsKey(Engine.CONFIGURATION_HASH))
            && !one.plan.isFollowedBy(process)) {
          restartForSettings(one);
        }
        LOG.info("adopted: process={} pid={}", one.plan.name(), process.pid());
      }
    }
  }

  private void look(Kept one, Instant now) throws InterruptedException {
    Optional<ProcessIdentity> process = one.process();
    if (process.isPresent() && !process.get().isAlive()) {
      String end = endOf(children.remove(process.get()), one.plan.log());
      String reason = one.endedBecause.isEmpty() ? end : one.endedBecause;
      one.ended(reason, now);
      LOG.warn("exited: process={} reason={}", one.plan.name(), reason);
    }
    if (one.watched.stream().allMatch(each -> each.tracker.isDue(now))) {
      start(one, now);
    }
    // Components start in this order. Probing the later ones too early would only slow the startup.
    for (Watched each : one.watched) {
      if (each.isToBeAsked(now)) {
        ask(one, each, now);
      }
      if (each.tracker.phase() == Phase.STARTING) {
        break;
      }
    }
  }

  /**
   * Describes how a process exited. Waits briefly, because the kernel reports the exit before Java
   * does.
   *
   * @param child null if another supervisor started the process
   */
  private static String endOf(@Nullable Process child, Path log) throws InterruptedException {
    if (child == null || !child.waitFor(REAPED_AFTER.toMillis(), TimeUnit.MILLISECONDS)) {
      return "it exited";
    }
    int code = child.exitValue();
    return code > 128
        ? "killed by signal " + (code - 128)
        : "it exited with code "
            + code
            + LogFile.lastError(log).map(words -> " (" + words + ")").orElse("");
  }

  private void start(Kept one, Instant now) throws InterruptedException {
    ProcessSpec plan = one.plan;
    try {
      Files.createDirectories(Objects.requireNonNull(plan.log().getParent()));
      ProcessBuilder builder = new ProcessBuilder(plan.commandLine());
      builder.environment().putAll(plan.environment());
      builder.directory(new File("/"));
      builder.redirectInput(ProcessBuilder.Redirect.from(new File("/dev/null")));
      builder.redirectErrorStream(true);
      builder.redirectOutput(ProcessBuilder.Redirect.appendTo(plan.log().toFile()));
      Process child = builder.start();
      Optional<ProcessIdentity> identity = ProcessIdentity.of(child.pid());
      if (identity.isEmpty()) {
        String reason = endOf(child, plan.log());
        one.ended(reason, now);
        LOG.warn("exited immediately: process={} reason={}", plan.name(), reason);
        return;
      }
      children.put(identity.get(), child);
      one.started = now;
      one.endedBecause = "";
      one.runs(identity.get(), now);
      LOG.info("started: process={} pid={}", plan.name(), child.pid());
    } catch (IOException failed) {
      one.ended(String.valueOf(failed.getMessage()), now);
      LOG.error("cannot start: process={} reason={}", plan.name(), failed.getMessage());
    }
  }

  private void ask(Kept one, Watched watched, Instant now) {
    Component component = watched.component;
    if (component.probe() instanceof Probe.Alive) {
      if (!now.isBefore(one.started.plus(ALIVE_IS_WELL_AFTER))) {
        watched.tracker.isHealthy(now);
      }
      return;
    }
    ProcessIdentity process = one.process().orElseThrow();
    watched.asked();
    Thread.ofVirtual()
        .name("probe-" + component.name())
        .start(() -> {
          Finding finding;
          try {
            finding = watched.prober.ask(component.probe());
          } catch (RuntimeException failed) {
            finding = new Finding.Unready("the health probe failed: " + failed);
          }
          answers.add(new Answer(one, watched, process, finding));
        });
  }

  private void take(Answer answer) {
    answer
        .watched()
        .take(answer.process(), answer.finding(), clock.instant())
        .ifPresent(silence -> end(answer, silence));
  }

  /**
   * Requests a thread dump into the log of a hung process, then kills it. The next pass of the loop
   * restarts it.
   */
  private static void end(Answer answer, Duration silence) {
    Kept one = answer.kept();
    String name = answer.watched().component.name();
    String who = one.watched.size() == 1 ? "it" : name;
    one.endedBecause = who + " was unresponsive for " + silence.toSeconds() + " s and was killed";
    LOG.error("killing hung process: component={} unresponsive={}s", name, silence.toSeconds());
    Thread.ofVirtual()
        .name("end-" + name)
        .start(() -> {
          try {
            answer.process().tellThreads();
            TimeUnit.MILLISECONDS.sleep(TELLS_THREADS.toMillis());
          } catch (IOException failed) {
            LOG.warn(
                "cannot request a thread dump of a hung process: reason={}", failed.getMessage());
          } catch (InterruptedException ended) {
            Thread.currentThread().interrupt();
          } finally {
            answer.process().kill();
          }
        });
  }

  private void boundLogs(Instant now) {
    if (now.isBefore(nextLogCheck)) {
      return;
    }
    nextLogCheck = now.plus(LOG_CHECK);
    for (Kept one : kept) {
      try {
        LogFile.bound(one.plan.log(), LogFile.SIZE_LIMIT_BYTES);
      } catch (IOException failed) {
        LOG.warn("cannot rotate a log: file={} reason={}", one.plan.log(), failed.getMessage());
      }
    }
  }

  private void report() {
    List<ComponentReport> reports = new ArrayList<>();
    for (Kept one : kept) {
      for (Watched each : one.watched) {
        reports.add(each.tracker.report(each.component.name(), one.plan.name()));
      }
    }
    if (reports.equals(written)) {
      return;
    }
    try {
      Path file = spec.layout().state();
      StateFile.write(file, self, reports);
      written = reports;
    } catch (IOException failed) {
      // The disk may be full, or the cluster is being removed. Keep supervising either way.
      LOG.warn("cannot write the state file: reason={}", failed.getMessage());
    }
  }
}
