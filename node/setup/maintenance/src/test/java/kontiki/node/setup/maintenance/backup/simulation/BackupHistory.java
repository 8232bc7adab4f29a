package kontiki.node.setup.maintenance.backup.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import kontiki.node.setup.maintenance.backup.BackupCleaner;
import kontiki.node.setup.maintenance.backup.BackupContext;
import kontiki.node.setup.maintenance.backup.BackupPlan;
import kontiki.node.setup.maintenance.backup.BackupRepository;
import kontiki.node.setup.maintenance.backup.BackupSettings;
import kontiki.node.setup.maintenance.backup.BackupSuspension;
import kontiki.node.setup.maintenance.backup.Destination;
import kontiki.node.setup.maintenance.backup.FakeRestic;
import kontiki.node.setup.maintenance.backup.Manifest;
import kontiki.node.setup.maintenance.backup.Manifest.VolumeCopy;
import kontiki.node.setup.maintenance.backup.Restic;
import kontiki.node.setup.maintenance.backup.VolumeReport;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.value.Timestamps;

/** Plays some months of a cluster, and checks the promises of backups after each step. */
final class BackupHistory {
  private static final int STEPS = 40;
  private static final Destination DESTINATION =
      new Destination(BackupModel.LOCATION, keys("admin"), "", keys(FakeRestic.WORKER_KEY));

  private final RandomGenerator random;
  private final List<String> log = new ArrayList<>();
  private final SimulatedCluster cluster;
  private final BackupModel model;
  private final Tenants tenants;
  private final CommandRuns commands;
  private final RestoreSteps restores;
  private final ControlPlanes controlPlanes;
  private BackupSettings settings;
  private boolean isSuspended;
  private boolean isFailing;

  private BackupHistory(long seed) {
    random = new SplittableRandom(seed);
    cluster = new SimulatedCluster(random);
    model = new BackupModel(cluster.restic);
    tenants = new Tenants(cluster, random);
    commands = new CommandRuns(cluster, random, log);
    controlPlanes = new ControlPlanes(cluster, model, tenants);
    restores = new RestoreSteps(cluster, model, tenants, commands);
  }

  /** Returns the steps, or throws an error that has them. */
  static List<String> play(long seed) {
    return play(seed, BackupHistory::takeRandomSteps);
  }

  /** Like {@link #play}, with a sequence of steps that is rare in random histories. */
  static List<String> playReturnOfDiscardedVolumes(long seed) {
    return play(seed, BackupHistory::discardVolumesAndBringThemBack);
  }

  private interface Steps {
    void take(BackupHistory history) throws IOException;
  }

  private static List<String> play(long seed, Steps steps) {
    BackupHistory history = new BackupHistory(seed);
    try {
      history.createRepository();
      steps.take(history);
      return history.log;
    } catch (AssertionError | IOException | RuntimeException violation) {
      throw new AssertionError(
          "-Dseed=" + seed + "\n" + String.join("\n", history.log) + "\n" + violation, violation);
    }
  }

  private static Map<String, String> keys(String id) {
    return Map.of("AWS_ACCESS_KEY_ID", id, "AWS_SECRET_ACCESS_KEY", "secret");
  }

  private void createRepository() throws IOException {
    var access =
        new Restic.Access(cluster.context().host(), DESTINATION, Path.of("/cache"), _ -> {});
    var _ = new BackupRepository(access, "a passphrase", true);
    configure();
  }

  private void discardVolumesAndBringThemBack() {
    log.add(tenants.createApp());
    cluster.reconcile();
    backUp(false);
    log.add(tenants.labelAllClaims(true));
    backUp(false);
    remove(tenants.pick(model.ids()), 0);
    log.add(tenants.labelAllClaims(false));
    backUp(false);
    log.add(tenants.labelAllClaims(true));
    for (int i = 0; i <= settings.backups().keep(); i++) {
      backUp(false);
      model.checkStorage();
    }
  }

  private void takeRandomSteps() throws IOException {
    for (int step = 0; step < STEPS; step++) {
      List<String> before = model.ids();
      boolean mayDelete = step(step < 3 ? 0 : random.nextInt(100));
      cluster.reconcile();
      cluster.write("running");
      cluster.clock.advance(Duration.ofSeconds(random.nextInt(120)));
      model.checkStorage();
      if (!mayDelete && !model.ids().containsAll(before)) {
        throw new AssertionError("a backup was deleted: " + before + " became " + model.ids());
      }
      if (isFailing && !cluster.context().status().data().has("last-error")) {
        throw new AssertionError("the failure of the last full backup is not reported");
      }
    }
  }

  /** Returns whether the step may delete backups. */
  private boolean step(int choice) throws IOException {
    if (choice < 10) {
      log.add(tenants.createApp());
    } else if (choice < 26) {
      log.add(event());
    } else if (choice < 34) {
      log.add(tenants.changeFiles());
    } else if (choice < 56) {
      return passDays();
    } else if (choice < 66) {
      backUp(false);
      return !isSuspended;
    } else if (choice < 74) {
      configure();
    } else if (choice < 81) {
      log.add(breakStorage());
    } else if (choice < 84) {
      log.add("take a backup file");
      cluster
          .context()
          .status()
          .recordFileResult(
              cluster.context().settings().read(), cluster.clock.now(), Optional.empty());
    } else if (choice < 89) {
      remove(tenants.pick(model.ids()), random.nextInt(3));
      return true;
    } else {
      restore();
    }
    return false;
  }

  /** Something that can also happen during a backup. */
  private String event() {
    return switch (random.nextInt(10)) {
      case 0, 1, 2, 3 -> tenants.replacePod();
      case 4, 5 -> tenants.deleteClaim();
      case 6, 7 -> tenants.breakContainer();
      default -> {
        Duration step =
            Duration.ofSeconds(tenants.pick(List.of(-30, -3600, -400 * 86400, 3600, 400 * 86400)));
        cluster.clock.step(step);
        yield "step the clock by " + step;
      }
    };
  }

  private String eventDuringBackup() {
    return random.nextBoolean() ? event() : controlPlanes.takeOver(settings.maxPauseSeconds());
  }

  private String breakStorage() {
    String node = tenants.pick(SimulatedCluster.NODES);
    switch (random.nextInt(10)) {
      case 0, 1, 2 -> {
        cluster.setUp("n2", !cluster.nodes.get("n2").isUp);
        return "n2 is up: " + cluster.nodes.get("n2").isUp;
      }
      case 3, 4 -> {
        cluster.restic.setFull(true);
        return "fill the destination";
      }
      case 5 -> {
        model.loseRepository(node);
        return "lose the repository of " + node;
      }
      case 6 -> {
        return tenants.labelClaim();
      }
      default -> {
        FakeRestic.Repository repository =
            random.nextInt(5) == 0 ? model.cluster() : model.repositoryOf(node);
        String content = repository == null ? null : tenants.pick(FakeRestic.contents(repository));
        return "damage " + node + ": " + (content != null && repository.damaged().add(content));
      }
    }
  }

  private void configure() throws IOException {
    BackupContext context = cluster.context();
    BackupSettings usual = BackupSettings.DEFAULT;
    settings =
        new BackupSettings(
            DESTINATION,
            "a passphrase",
            new BackupSettings.Schedule(
                tenants.pick(List.of("@daily", "@weekly", "@every 6h")),
                tenants.pick(List.of(1, 1, 2, 3, 7))),
            random.nextInt(8) == 0 ? 0 : 10,
            false,
            usual.snapshots(),
            usual.snapshotBudgetBytes(),
            new BackupSettings.NamespaceLimits(tenants.pick(List.of(7200L, 14400L)), 0));
    BackupSuspension.publish(context.host(), context.layout(), context.api());
    context.settings().write(settings);
    boolean resumes = random.nextInt(4) > 0;
    if (resumes) {
      context.status().resume(settings, cluster.clock.now(), false);
      isSuspended = false;
    }
    cluster.restic.setFull(false);
    cluster
        .nodes
        .values()
        .forEach(node -> node.containers.values().forEach(each -> each.stuck = null));
    commands.supervise();
    log.add(
        "configure "
            + settings.backups()
            + ", pause "
            + settings.maxPauseSeconds()
            + ", resume "
            + resumes);
  }

  private boolean passDays() throws IOException {
    cluster.clock.advance(Duration.ofHours(random.nextInt(1, 24 * 21)));
    BackupContext context = cluster.context();
    BackupSuspension.publish(context.host(), context.layout(), context.api());
    boolean isDue = context.status().claimScheduledRun(settings, cluster.clock.now());
    log.add("it is " + cluster.clock.now());
    if (isDue) {
      assertThat(isSuspended).as("a restored cluster starts a backup").isFalse();
      backUp(true);
    }
    return isDue;
  }

  private void backUp(boolean isScheduled) {
    log.add("back up");
    Map<String, BackupModel.VolumeState> before = tenants.volumes(settings.maxPauseSeconds());
    Set<String> troubled = tenants.troubledNamespaces();
    List<BackupModel.Stored> earlier = model.backups();
    int observed = model.observedCount();
    long start = cluster.clock.nanos() - controlPlanes.timeCutOff.toNanos();
    int checks = cluster.restic.checks().size();
    CommandRuns.Outcome outcome =
        commands.run(
            300,
            this::eventDuringBackup,
            () -> controlPlanes.backUp(isScheduled, settings.maxPauseSeconds()));
    controlPlanes.finishSecond();
    int observedMeanwhile = model.observedCount();
    model.observe(tenants.volumes(0).keySet());
    BackupModel.Stored stored =
        model.observedSince(observedMeanwhile).stream().findFirst().orElse(null);
    assertThat(
            model.observedSince(observed).stream().anyMatch(BackupModel.Stored::isComplete)
                || !outcome.isSuccess())
        .as("a successful backup is stored")
        .isTrue();
    assertThat(
            Duration.ofNanos(cluster.clock.nanos() - start)
                .minus(controlPlanes.timeCutOff)
                .toSeconds())
        .as("the backup's time")
        .isLessThan(60 + settings.namespaceLimits().seconds() * 3 * SimulatedCluster.NODES.size());
    assertThat(model.ids()).containsAll(mustStay(earlier, model.observedSince(observed)));
    if (outcome.errors() != null || outcome.isUndisturbed()) {
      isFailing = !outcome.isSuccess();
    } else {
      isFailing = cluster.context().status().data().has("last-error");
    }
    if (outcome.isSuccess() && !isSuspended && outcome.isUndisturbed()) {
      model.checkCleanup(settings.backups().keep());
    }
    if (outcome.isUndisturbed() && !cluster.restic.isFull()) {
      assertThat(stored).as("an undisturbed backup").isNotNull();
      before.forEach(
          (handle, volume) -> checkVolume(stored.manifest(), handle, volume.claim(), troubled));
      List<String> results =
          cluster.restic.checks().subList(checks, cluster.restic.checks().size());
      if (results.stream().anyMatch(result -> result.endsWith(" 1"))) {
        assertThat(cluster.context().status().state().isDamaged()).isTrue();
        assertThat(stored.manifest().failures()).isNotEmpty();
      }
      assertThat(isScheduled && results.isEmpty())
          .as("a scheduled backup checks nothing")
          .isFalse();
    }
  }

  /** The newest backups stay, and the newest complete ones. */
  private List<String> mustStay(List<BackupModel.Stored> earlier, List<BackupModel.Stored> added) {
    List<BackupModel.Stored> all =
        BackupModel.distinct(Stream.concat(earlier.stream(), added.stream())).reversed();
    int keep = settings.backups().keep();
    return Stream.concat(
            all.stream().limit(keep),
            all.stream().filter(BackupModel.Stored::isComplete).limit(keep))
        .map(backup -> backup.manifest().id())
        .toList();
  }

  private void checkVolume(Manifest manifest, String handle, String claim, Set<String> troubled) {
    JsonObject pv = cluster.pvOf(claim);
    if (!troubled.contains(BackupPlan.namespaceOf(claim))
        && cluster.nodes.get(SimulatedCluster.nodeOf(pv)).isUp) {
      assertThat(
              BackupModel.freshCopies(manifest)
                  .anyMatch(copy -> copy.handle().equals(handle) && copy.isGood()))
          .as("%s is saved, whatever the others do", claim)
          .isTrue();
    }
    JsonObject annotations =
        cluster
            .api
            .peek(SimulatedCluster.path(SimulatedCluster.PVCS, claim))
            .objectOrEmpty("metadata", "annotations");
    VolumeCopy good = model.newestGood(handle);
    if (good != null && model.cluster().damaged().isEmpty()) {
      assertThat(annotations.string(VolumeReport.LAST_GOOD_COPY))
          .isEqualTo(Timestamps.seconds(good.time()));
      assertThat(annotations.has(VolumeReport.PROBLEM))
          .isEqualTo(!good.backup().equals(manifest.id()));
    }
  }

  /**
   * @param id null if there is no backup
   * @param flag 0 for {@code --deleted}, 1 for {@code --force}, and 2 for none
   */
  private void remove(String id, int flag) {
    int kind = id == null ? -1 : flag;
    log.add("rm " + id + (kind == 0 ? " --deleted" : kind == 1 ? " --force" : ""));
    BackupContext context = cluster.context();
    List<String> others = model.ids().stream().filter(each -> !each.equals(id)).toList();
    Manifest newest = kind < 0 ? null : model.backups().getLast().manifest();
    commands.run(
        kind == 0 ? 0 : 30,
        tenants::replacePod,
        () ->
            controlPlanes.runExclusively(lease -> {
              BackupCleaner cleaner =
                  new BackupCleaner(context.openForWriting(settings, lease), _ -> {});
              if (kind > 0) {
                return cleaner.remove(
                    List.of(id), context.status().state().discarded(), kind == 1, (_, _) -> {});
              }
              cleaner.discard(_ -> true, context.status(), (_, _) -> {});
              model.release(copy ->
                  newest.retained().stream().anyMatch(each -> each.handle().equals(copy.handle()))
                      && newest.volumes().stream()
                          .noneMatch(each -> each.handle().equals(copy.handle())));
              return List.of();
            }));
    assertThat(model.ids()).containsAll(others);
    if (kind == 1) {
      model.release(copy -> !model.isReferenced(copy));
    }
  }

  private void restore() throws IOException {
    BackupModel.Stored backup = restores.pickBackup();
    VolumeCopy copy = backup == null ? null : tenants.pick(backup.manifest().volumes());
    // A PVC that was recreated during the backup has two copies.
    if (copy == null
        || backup.manifest().volumes().stream()
                .filter(each -> each.claim().equals(copy.claim()))
                .count()
            > 1) {
      return;
    }
    int kind = random.nextInt(4);
    log.add(
        "restore "
            + List.of("cluster", "namespace", "PVC", "PVC as").get(kind)
            + " "
            + copy.claim()
            + " from "
            + backup.manifest().id());
    switch (kind) {
      case 0 -> {
        restores.restoreCluster(settings, backup);
        settings = cluster.context().settings().read();
        isSuspended = true;
        isFailing = false;
      }
      case 1 -> restores.restoreNamespace(settings, backup, BackupPlan.namespaceOf(copy.claim()));
      default -> restores.restoreClaim(settings, backup, copy, kind == 2 ? "" : "-old");
    }
  }
}
