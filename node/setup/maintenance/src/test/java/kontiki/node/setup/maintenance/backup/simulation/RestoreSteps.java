package kontiki.node.setup.maintenance.backup.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.fail;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.Function;
import kontiki.node.setup.host.system.FileTrees;
import kontiki.node.setup.host.system.MemoryFile;
import kontiki.node.setup.host.system.MemoryFileTrees;
import kontiki.node.setup.maintenance.backup.BackupContext;
import kontiki.node.setup.maintenance.backup.BackupPlan;
import kontiki.node.setup.maintenance.backup.BackupRepository;
import kontiki.node.setup.maintenance.backup.BackupRepository.Entry;
import kontiki.node.setup.maintenance.backup.BackupSettings;
import kontiki.node.setup.maintenance.backup.BackupSuspension;
import kontiki.node.setup.maintenance.backup.ClusterApi;
import kontiki.node.setup.maintenance.backup.Manifest.VolumeCopy;
import kontiki.node.setup.maintenance.backup.Restic;
import kontiki.node.setup.maintenance.backup.VolumeRestorer;
import kontiki.node.setup.maintenance.backup.restore.BackupSource;
import kontiki.node.setup.maintenance.backup.restore.ClaimRestorer;
import kontiki.node.setup.maintenance.backup.restore.CopyStarter;
import kontiki.node.setup.maintenance.backup.restore.NamespaceContent;
import kontiki.node.setup.maintenance.backup.restore.NamespaceRestorer;
import kontiki.node.setup.maintenance.backup.restore.StoredObjects.Stored;
import kontiki.node.setup.maintenance.backup.restore.VolumeOptions;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.objects.volume.NodeDisk;

/** The restores of a history, with the checks of their promises. */
record RestoreSteps(
    SimulatedCluster cluster, BackupModel model, Tenants tenants, CommandRuns commands) {
  private static final long DISK_BYTES = 1L << 40;
  private static final VolumeOptions BACKUP_DATA =
      new VolumeOptions(Map.of(), VolumeOptions.Choice.BACKUP, Set.of(), true);
  private static final Map<String, String> RESOURCES =
      Map.of(
          "Namespace", "namespaces",
          "PersistentVolume", "persistentvolumes",
          "PersistentVolumeClaim", SimulatedCluster.PVCS,
          "Pod", "pods",
          "ResourceQuota", "resourcequotas",
          "StatefulSet", "statefulsets.apps");

  BackupSource.Whole open(BackupSettings settings, BackupModel.Stored backup) throws IOException {
    BackupRepository repository = cluster.context().open(settings);
    Entry entry = repository.find(backup.manifest().id());
    return new BackupSource.Whole(repository, entry, repository.manifest(entry));
  }

  static NamespaceContent content(BackupModel.Stored backup, String namespace) {
    return NamespaceContent.of(
        backup.datastore().values().stream()
            .filter(object -> RESOURCES.containsKey(object.string("kind")))
            .map(object -> new Stored(RESOURCES.get(object.string("kind")), object.deepCopy()))
            .toList(),
        namespace);
  }

  /** Returns null if the backup's control plane is damaged, or there is no backup. */
  BackupModel.Stored pickBackup() {
    return model.cluster().damaged().isEmpty() ? tenants.pick(model.backups()) : null;
  }

  /** Runs a restore, and again if it was disturbed. */
  private CommandRuns.Outcome runToTheEnd(int calls, CommandRuns.Action action) {
    CommandRuns.Outcome first = commands.run(calls, () -> "nothing", action);
    return first.isSuccess() || first.isUndisturbed() ? first : commands.run(action);
  }

  /** Checks that a restore fails, and that it changes no object and creates no file. */
  private void assertRefused(CommandRuns.Action action) {
    cluster.reconcile();
    SortedMap<String, JsonObject> objects = cluster.api.snapshot();
    List<String> directories = directories();
    assertThat(commands.run(action).errors()).as("the result of an impossible restore").isNull();
    assertThat(cluster.api.snapshot()).as("the objects after a refusal").isEqualTo(objects);
    assertThat(directories()).as("the volumes after a refusal").isEqualTo(directories);
  }

  private List<String> directories() {
    return cluster.nodes.values().stream()
        .flatMap(
            node -> node.host.directory(SimulatedNode.LAYOUT.volumes(node.name)).names().stream())
        .toList();
  }

  private boolean isFull(String node) {
    try {
      return cluster.nodes.get(node).host.trees().space(Path.of("/")).freeBytes() == 0;
    } catch (IOException impossible) {
      throw new AssertionError(impossible);
    }
  }

  /** Runs a restore to its end, after the operator has freed the full disks for that time. */
  private CommandRuns.Outcome runWithFreeSpace(int calls, CommandRuns.Action action) {
    List<String> full = SimulatedCluster.NODES.stream().filter(this::isFull).toList();
    full.forEach(node -> setFreeBytes(node, DISK_BYTES));
    CommandRuns.Outcome outcome = runToTheEnd(calls, action);
    full.forEach(node -> setFreeBytes(node, 0));
    return outcome;
  }

  private void setFreeBytes(String node, long bytes) {
    MemoryFileTrees trees = cluster.nodes.get(node).host.trees();
    try {
      trees.setDisk(new FileTrees.Space(DISK_BYTES, bytes), trees.canClone(Path.of("/")));
    } catch (IOException impossible) {
      throw new AssertionError(impossible);
    }
  }

  private void assertRestored(MemoryFile volume, BackupModel.Stored backup, VolumeCopy copy) {
    Map<String, String> saved = backup.files().get(copy.handle());
    assertThat(volume).as("the restored %s", copy).isNotNull();
    assertThat(volume.child("static").text()).isEqualTo(saved.get("static"));
    boolean isInUse =
        cluster.nodes.values().stream()
            .flatMap(node -> node.containers.values().stream())
            .anyMatch(container -> container.volumes.contains(volume));
    if (!isInUse) {
      assertThat(volume.names()).containsExactlyElementsOf(saved.keySet());
      saved.forEach((name, text) -> assertThat(volume.child(name).text()).isEqualTo(text));
    }
  }

  /** Loses all hosts, and restores them. */
  void restoreCluster(BackupSettings settings, BackupModel.Stored backup) {
    for (String node : SimulatedCluster.NODES) {
      cluster.replaceHost(node);
      cluster.setUp(node, false);
    }
    cluster.startedEmpty.clear();
    CommandRuns.Action restore =
        () -> {
          BackupSuspension.begin(
              cluster.context().host(), SimulatedNode.LAYOUT, backup.manifest().id());
          List<String> errors = new ArrayList<>();
          for (SimulatedNode node : cluster.nodes.values()) {
            errors.addAll(
                restorer(settings, backup, node).restoreAll(backup.manifest(), node.name, _ -> {}));
          }
          return errors;
        };
    for (VolumeCopy copy : backup.manifest().volumes()) {
      SimulatedNode node = cluster.nodes.get(copy.node());
      if (isFull(node.name)) {
        assertThatThrownBy(
                () -> restorer(settings, backup, node).requireSpace(backup.manifest(), node.name))
            .hasMessageContaining("too little free space");
        commands.run(() ->
            restorer(settings, backup, node).restoreAll(backup.manifest(), node.name, _ -> {}));
        assertThat(node.volume(copy.handle())).as("%s on a full disk", copy).isNull();
      }
    }
    CommandRuns.Outcome outcome = runWithFreeSpace(80, restore);
    assertThat(outcome.errors()).as("the result of a restore").isNotNull();
    for (VolumeCopy copy : backup.manifest().volumes()) {
      MemoryFile volume = cluster.nodes.get(copy.node()).volume(copy.handle());
      if (model.isRestorable(copy)) {
        assertRestored(volume, backup, copy);
      } else {
        assertThat(volume).as("the damaged %s", copy).isNull();
        assertThat(outcome.errors()).anyMatch(error -> error.startsWith(copy.claim()));
      }
    }
    cluster.api.restore(backup.datastore());
    // Starting the cluster outlasts the Lease that the backup has saved.
    cluster.clock.advance(Duration.ofMinutes(5));
    SimulatedCluster.NODES.forEach(node -> cluster.setUp(node, true));
    cluster.reconcile();
    for (VolumeCopy copy : backup.manifest().volumes()) {
      MemoryFile volume = cluster.nodes.get(copy.node()).volume(copy.handle());
      assertThat(volume == null || model.isRestorable(copy))
          .as("a pod has an empty %s", copy)
          .isTrue();
    }
  }

  private static VolumeRestorer restorer(
      BackupSettings settings, BackupModel.Stored backup, SimulatedNode node) throws IOException {
    var access =
        new Restic.Access(node.host, settings.requireDestination(), Path.of("/cache"), _ -> {});
    return new BackupRepository(access, settings.passphrase(), false)
        .restorer(backup.manifest(), node.name, SimulatedNode.LAYOUT.volumes(node.name));
  }

  /** Restores a copy of a namespace, checks it, and deletes it again. */
  void restoreNamespace(BackupSettings settings, BackupModel.Stored backup, String source) {
    NamespaceContent content = content(backup, source);
    cluster.reconcile();
    SortedMap<String, JsonObject> before = cluster.api.snapshot();
    cluster.startedEmpty.clear();
    var request = new NamespaceRestorer.Request(source, "copy", BACKUP_DATA);
    BackupContext context = new SimulatedKubelets(cluster).context();
    CommandRuns.Action restore =
        () -> new NamespaceRestorer(context, open(settings, backup), content, request).run();
    List<String> nodes = nodesOfVolumes(backup, content);
    boolean isNodeDown = nodes.stream().anyMatch(node -> !cluster.nodes.get(node).isUp);
    if (isNodeDown || nodes.stream().anyMatch(this::isFull)) {
      assertRefused(restore);
    }
    if (isNodeDown) {
      return;
    }
    CommandRuns.Outcome outcome = runWithFreeSpace(100, restore);
    assertThat(outcome.errors()).as("the result of a restore").isNotNull();
    assertThat(cluster.api.peekAll(ClusterApi.in("copy", "pods"))).as("a stopped copy").isEmpty();
    CommandRuns.Action start =
        () -> new CopyStarter(cluster.context(), "copy").run(List.of("network"));
    assertThat(runToTheEnd(10, start).errors()).as("the result of starting a copy").isEmpty();
    assertThat(cluster.api.snapshot()).as("the original").containsAllEntriesOf(before);
    for (Stored stored : content.objects()) {
      String name = stored.object().stringAt("metadata", "name");
      switch (stored.resource()) {
        case SimulatedCluster.PVCS -> checkClaim(backup, stored.object(), outcome.errors());
        case "resourcequotas" ->
            assertThat(cluster.api.peekAll(ClusterApi.in("copy", "pods"))).hasSizeLessThan(2);
        case "statefulsets.apps" ->
            assertThat(cluster.api.peek("/apis/apps/v1/namespaces/copy/statefulsets/" + name))
                .isNotNull();
        default -> assertThat(stored.resource()).isEqualTo("pods");
      }
    }
    cluster.api.restore(before);
  }

  private static List<String> nodesOfVolumes(BackupModel.Stored backup, NamespaceContent content) {
    return backup.manifest().volumes().stream()
        .filter(copy ->
            content.objects().stream()
                .anyMatch(pvc -> copy.handle().equals(pvc.object().at("spec", "volumeName"))))
        .map(VolumeCopy::node)
        .toList();
  }

  private void checkClaim(BackupModel.Stored backup, JsonObject original, List<String> errors) {
    String name = original.stringAt("metadata", "name");
    String handle = original.stringOrEmpty("spec", "volumeName");
    for (VolumeCopy copy : backup.manifest().volumes()) {
      if (copy.handle().equals(handle)) {
        assertThat(cluster.startedEmpty).doesNotContain("copy/" + name);
        if (model.isRestorable(copy)) {
          assertRestored(cluster.directoryOf(cluster.pvOf("copy/" + name)), backup, copy);
        } else {
          assertThat(errors).anyMatch(error -> error.contains("/" + name + ":"));
        }
      }
    }
  }

  /** Restores a PVC in place or, if it is gone or its name differs, as a new one. */
  void restoreClaim(
      BackupSettings settings, BackupModel.Stored backup, VolumeCopy copy, String suffix) {
    String namespace = BackupPlan.namespaceOf(copy.claim());
    String name = copy.claim().substring(namespace.length() + 1);
    String claim = copy.claim() + suffix;
    JsonObject pvc = cluster.api.peek(SimulatedCluster.path(SimulatedCluster.PVCS, claim));
    JsonObject pv = cluster.pvOf(claim);
    if (cluster.api.peek(ClusterApi.NAMESPACES + "/" + namespace) == null
        || (pvc != null && !suffix.isEmpty())) {
      return;
    }
    MemoryFile old = cluster.directoryOf(pv);
    SimulatedNode node = cluster.nodes.get(pv == null ? copy.node() : SimulatedCluster.nodeOf(pv));
    var kubelets = new SimulatedKubelets(cluster);
    Function<VolumeOptions, CommandRuns.Action> restore =
        options ->
            () -> {
              var request = new ClaimRestorer.Request(namespace, name, name + suffix, options);
              new ClaimRestorer(kubelets.context(), open(settings, backup), request)
                  .run(content(backup, namespace), loss -> fail("it asks before " + loss));
              return List.of();
            };
    if (old != null
        && copy.handle().equals(BackupPlan.handleOf(pv))
        && tenants.random().nextInt(3) == 0) {
      restoreDeletedClaim(kubelets, claim, restore);
      return;
    }
    if (pv != null) {
      String other = node.name.equals("n1") ? "n2" : "n1";
      assertRefused(
          restore.apply(
              new VolumeOptions(Map.of("", other), VolumeOptions.Choice.BACKUP, Set.of(), true)));
    }
    if (isFull(node.name) || !node.isUp) {
      assertRefused(restore.apply(BACKUP_DATA));
    }
    CommandRuns.Outcome outcome = runWithFreeSpace(60, restore.apply(BACKUP_DATA));
    boolean isPossible =
        model.isRestorable(copy)
            && node.isUp
            && (pvc == null || pvc.at("metadata", "deletionTimestamp") == null);
    assertThat(outcome.isSuccess()).as("the success of the restore").isEqualTo(isPossible);
    if (isPossible) {
      assertRestored(cluster.directoryOf(cluster.pvOf(claim)), backup, copy);
      assertThat(node.containers.values())
          .as("pods with the old data")
          .noneMatch(each -> each.volumes.contains(old));
    }
    if (old != null) {
      MemoryFile disks = node.host.file(SimulatedNode.LAYOUT.volumes(node.name));
      assertThat(disks.names())
          .as("where the old data is: in its volume, or with the record that lets it expire")
          .anyMatch(each ->
              old.equals(disks.child(each))
                  && (NodeDisk.isHandle(each) || disks.child(".record" + each) != null));
    }
  }

  /** Deletes a PVC, and checks that it gets its newer data back, and never the backup's. */
  private void restoreDeletedClaim(
      SimulatedKubelets kubelets,
      String claim,
      Function<VolumeOptions, CommandRuns.Action> restore) {
    List<String> down =
        SimulatedCluster.NODES.stream().filter(node -> !cluster.nodes.get(node).isUp).toList();
    List<JsonObject> apps =
        cluster.api.ofKind("StatefulSet").stream()
            .filter(app -> claim.startsWith(BackupPlan.key(app)))
            .toList();
    String collection =
        "/apis/apps/v1/namespaces/" + BackupPlan.namespaceOf(claim) + "/statefulsets";
    for (JsonObject app : apps) {
      cluster.api.remove(collection + "/" + app.stringAt("metadata", "name"));
      cluster.api.remove(SimulatedCluster.path("pods", app));
    }
    MemoryFile data = kubelets.deleteClaim(claim);
    if (!down.isEmpty()) {
      assertRefused(restore.apply(VolumeOptions.DEFAULT));
      down.forEach(node -> cluster.setUp(node, true));
    }
    assertRefused(
        restore.apply(new VolumeOptions(Map.of(), VolumeOptions.Choice.UNDECIDED, Set.of(), true)));

    assertThat(runToTheEnd(40, restore.apply(VolumeOptions.DEFAULT)).isSuccess()).isTrue();

    assertThat(cluster.directoryOf(cluster.pvOf(claim))).as("the newer data").isSameAs(data);
    down.forEach(node -> cluster.setUp(node, false));
    apps.forEach(app -> cluster.api.add(collection, app));
  }
}
