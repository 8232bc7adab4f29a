package kontiki.node.setup.maintenance.backup.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import kontiki.node.setup.host.system.MemoryFile;
import kontiki.node.setup.maintenance.backup.BackupPlan;
import kontiki.node.setup.maintenance.backup.BackupRepository;
import kontiki.node.setup.maintenance.backup.BackupRepository.Entry;
import kontiki.node.setup.maintenance.backup.BackupSettings;
import kontiki.node.setup.maintenance.backup.BackupSuspension;
import kontiki.node.setup.maintenance.backup.ClusterApi;
import kontiki.node.setup.maintenance.backup.Manifest.VolumeCopy;
import kontiki.node.setup.maintenance.backup.Restic;
import kontiki.node.setup.maintenance.backup.restore.BackupSource;
import kontiki.node.setup.maintenance.backup.restore.ClaimRestorer;
import kontiki.node.setup.maintenance.backup.restore.NamespaceContent;
import kontiki.node.setup.maintenance.backup.restore.NamespaceRestorer;
import kontiki.node.setup.maintenance.backup.restore.StoredObjects.Stored;
import kontiki.node.setup.maintenance.backup.restore.VolumeOptions;
import kontiki.orchestrator.api.tree.JsonObject;

/** The restores of a history, with the checks of their promises. */
record RestoreSteps(
    SimulatedCluster cluster, BackupModel model, Tenants tenants, CommandRuns commands) {
  private static final Map<String, String> RESOURCES =
      Map.of(
          "Namespace", "namespaces",
          "PersistentVolume", "persistentvolumes",
          "PersistentVolumeClaim", SimulatedCluster.PVCS,
          "Pod", "pods",
          "ResourceQuota", "resourcequotas",
          "StatefulSet", "statefulsets.apps");

  private BackupSource.Whole open(BackupSettings settings, BackupModel.Stored backup)
      throws IOException {
    BackupRepository repository = cluster.context().open(settings);
    Entry entry = repository.find(backup.manifest().id());
    return new BackupSource.Whole(repository, entry, repository.manifest(entry));
  }

  private static NamespaceContent content(BackupModel.Stored backup, String namespace) {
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
    CommandRuns.Outcome outcome =
        runToTheEnd(
            80,
            () -> {
              BackupSuspension.begin(
                  cluster.context().host(), SimulatedNode.LAYOUT, backup.manifest().id());
              List<String> errors = new ArrayList<>();
              for (SimulatedNode node : cluster.nodes.values()) {
                var access =
                    new Restic.Access(
                        node.host, settings.requireDestination(), Path.of("/cache"), _ -> {});
                errors.addAll(
                    new BackupRepository(access, settings.passphrase(), false)
                        .restorer(
                            backup.manifest(), node.name, SimulatedNode.LAYOUT.volumes(node.name))
                        .restoreAll(backup.manifest(), node.name, _ -> {}));
              }
              return errors;
            });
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
    SimulatedCluster.NODES.forEach(node -> cluster.setUp(node, true));
    cluster.reconcile();
    for (VolumeCopy copy : backup.manifest().volumes()) {
      MemoryFile volume = cluster.nodes.get(copy.node()).volume(copy.handle());
      assertThat(volume == null || model.isRestorable(copy))
          .as("a pod has an empty %s", copy)
          .isTrue();
    }
  }

  /** Restores a copy of a namespace, checks it, and deletes it again. */
  void restoreNamespace(BackupSettings settings, BackupModel.Stored backup, String source) {
    NamespaceContent content = content(backup, source);
    SortedMap<String, JsonObject> before = cluster.api.snapshot();
    cluster.startedEmpty.clear();
    var request = new NamespaceRestorer.Request(source, "copy", VolumeOptions.DEFAULT);
    CommandRuns.Outcome outcome =
        runToTheEnd(
            80,
            () ->
                new NamespaceRestorer(cluster.context(), open(settings, backup), content, request)
                    .run());
    assertThat(outcome.errors()).as("the result of a restore").isNotNull();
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

  private void checkClaim(BackupModel.Stored backup, JsonObject original, List<String> errors) {
    String name = original.stringAt("metadata", "name");
    String handle = original.stringOrEmpty("spec", "volumeName");
    for (VolumeCopy copy : backup.manifest().volumes()) {
      if (copy.handle().equals(handle)) {
        assertThat(cluster.startedEmpty).doesNotContain("copy/" + name);
        if (model.isRestorable(copy) && cluster.nodes.get(copy.node()).isUp) {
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
    var request = new ClaimRestorer.Request(namespace, name, name + suffix, Map.of());
    CommandRuns.Outcome outcome =
        runToTheEnd(
            50,
            () -> {
              new ClaimRestorer(cluster.context(), open(settings, backup), request)
                  .run(content(backup, namespace));
              return List.of();
            });
    SimulatedNode node = cluster.nodes.get(pv == null ? copy.node() : SimulatedCluster.nodeOf(pv));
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
          .as("where the old data is")
          .anyMatch(each -> old.equals(disks.child(each)));
    }
  }
}
