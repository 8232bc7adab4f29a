package kontiki.node.setup.maintenance.backup.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import kontiki.base.cli.DataLoss;
import kontiki.node.setup.host.system.FileTrees;
import kontiki.node.setup.host.system.MemoryFile;
import kontiki.node.setup.host.system.MemoryHost;
import kontiki.node.setup.maintenance.backup.BackupPlan;
import kontiki.node.setup.maintenance.backup.BackupRepository;
import kontiki.node.setup.maintenance.backup.BackupScope;
import kontiki.node.setup.maintenance.backup.BackupSettings;
import kontiki.node.setup.maintenance.backup.ClusterApi;
import kontiki.node.setup.maintenance.backup.Destination;
import kontiki.node.setup.maintenance.backup.Restic;
import kontiki.node.setup.maintenance.backup.restore.BackupSource;
import kontiki.node.setup.maintenance.backup.restore.ClaimRestorer;
import kontiki.node.setup.maintenance.backup.restore.NamespaceRestorer;
import kontiki.node.setup.maintenance.backup.restore.VolumeOptions;
import kontiki.node.setup.maintenance.backup.restore.VolumeOptions.Choice;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.objects.volume.Claims;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which data and which node a restored PVC gets. The namespace shop has the PVCs db and web. */
class VolumeChoicesTest {
  private static final long GIB = 1L << 30;
  private static final String APPS = "/apis/apps/v1/namespaces/shop/statefulsets";
  private static final List<String> CLAIMS = List.of("db", "web");

  private SimulatedCluster cluster;
  private SimulatedKubelets kubelets;
  private ControlPlanes controlPlanes;
  private BackupModel.Stored backup;
  private BackupSource.Whole source;
  private final List<DataLoss.Item> prompts = new ArrayList<>();

  @BeforeEach
  void backUpAndWriteNewerData() throws Exception {
    cluster = new SimulatedCluster(new SplittableRandom(1));
    kubelets = new SimulatedKubelets(cluster);
    SimulatedCluster.NODES.forEach(node -> setFree(node, 500 * GIB, 0));
    createNamespace();
    CLAIMS.forEach(this::deploy);
    CLAIMS.forEach(claim -> write("shop/" + claim, "saved").setSize(10 * GIB));
    addStaticVolume();

    var keys = Map.of("AWS_ACCESS_KEY_ID", "admin", "AWS_SECRET_ACCESS_KEY", "secret");
    var destination = new Destination(BackupModel.LOCATION, keys, "");
    var access =
        new Restic.Access(cluster.context().host(), destination, Path.of("/cache"), _ -> {});
    var _ = new BackupRepository(access, "a passphrase", true);
    BackupSettings usual = BackupSettings.DEFAULT;
    var settings =
        new BackupSettings(
            destination, "a passphrase", usual.backups(), 10, false, usual.snapshots(), 0, null);
    cluster.context().settings().write(settings);
    var model = new BackupModel(cluster.restic);
    var tenants = new Tenants(cluster, new SplittableRandom(1));
    cluster.clock.advance(Duration.ofHours(1));
    controlPlanes = new ControlPlanes(cluster, model, tenants);
    assertThat(controlPlanes.backUp(false, 10)).isEmpty();
    model.observe(tenants.volumes(0).keySet());
    backup = model.backups().getFirst();
    source = new RestoreSteps(cluster, model, tenants, null).open(settings, backup);

    cluster.clock.advance(Duration.ofHours(1));
    CLAIMS.forEach(claim -> write("shop/" + claim, "newer"));
  }

  private void setFree(String node, long bytes, long inodes) {
    var space = new FileTrees.Space(1000 * GIB, bytes, inodes, inodes);
    cluster.nodes.get(node).host.trees().setDisk(space, false);
  }

  private void createNamespace() {
    cluster.api.add(ClusterApi.NAMESPACES, SimulatedCluster.object("v1", "Namespace", "", "shop"));
  }

  private void deploy(String name) {
    JsonObject app = SimulatedCluster.object("apps/v1", "StatefulSet", "shop", name);
    cluster.api.add(
        APPS, app.put("spec", JsonObject.of("node", "n1", "claims", JsonArray.of(name))));
    cluster.reconcile();
  }

  private void addStaticVolume() {
    JsonObject claimRef = JsonObject.of("namespace", "shop", "name", "files");
    cluster.api.add(
        ClusterApi.PVS,
        SimulatedCluster.object("v1", "PersistentVolume", "", "nfs")
            .put(
                "spec",
                JsonObject.of("claimRef", claimRef, "persistentVolumeReclaimPolicy", "Retain")));
    cluster.api.add(
        ClusterApi.in("shop", SimulatedCluster.PVCS),
        SimulatedCluster.object("v1", "PersistentVolumeClaim", "shop", "files")
            .put("spec", JsonObject.of("volumeName", "nfs")));
    // The simulation expects a node for each PV, and files in each PVC that is not excluded.
    patchMetadata(ClusterApi.PVS + "/nfs", "annotations", Claims.SELECTED_NODE, "n1");
    patchMetadata(
        SimulatedCluster.path(SimulatedCluster.PVCS, "shop/files"),
        "labels",
        BackupPlan.EXCLUDE,
        "true");
    cluster.reconcile();
  }

  private void patchMetadata(String path, String field, String key, String value) {
    cluster.api.patch(
        path, JsonObject.of("metadata", JsonObject.of(field, JsonObject.of(key, value))));
  }

  private MemoryFile write(String claim, String text) {
    return cluster.nodes.get("n1").write(cluster.directoryOf(cluster.pvOf(claim)), "note", text);
  }

  private String read(String claim) {
    cluster.reconcile();
    return cluster.directoryOf(cluster.pvOf(claim)).child("note").text();
  }

  private void stop(String name) {
    cluster.api.remove(APPS + "/" + name);
    cluster.api.remove(SimulatedCluster.path("pods", "shop/" + name));
  }

  /** Returns the handle of the PVC's volume. */
  private String deleteClaim(String name) {
    String handle = BackupPlan.handleOf(cluster.pvOf("shop/" + name));
    stop(name);
    cluster.clock.advance(Duration.ofMinutes(1));
    kubelets.deleteClaim("shop/" + name);
    return handle;
  }

  /** Deletes a PVC, and leaves its PV with a reclaim policy. Returns the PV's name. */
  private String release(String name, String policy) {
    String handle = BackupPlan.handleOf(cluster.pvOf("shop/" + name));
    JsonObject spec = JsonObject.of("persistentVolumeReclaimPolicy", policy);
    cluster.api.patch(ClusterApi.PVS + "/" + handle, JsonObject.of("spec", spec));
    stop(name);
    cluster.api.remove(SimulatedCluster.path(SimulatedCluster.PVCS, "shop/" + name));
    return handle;
  }

  private void deleteNamespace() {
    Stream.of("db", "web", "later")
        .filter(name -> cluster.pvOf("shop/" + name) != null)
        .forEach(this::deleteClaim);
    cluster.api.snapshot().keySet().stream()
        .filter(path -> path.contains("/namespaces/shop"))
        .forEach(cluster.api::remove);
    cluster.reconcile();
  }

  private static VolumeOptions choice(Choice choice, String... volumes) {
    return new VolumeOptions(Map.of(), choice, Set.of(volumes), true);
  }

  private static VolumeOptions toNode(String old, String node) {
    return new VolumeOptions(Map.of(old, node), Choice.NEWEST, Set.of(), true);
  }

  private List<String> restore(String target, VolumeOptions options) throws IOException {
    var request = new NamespaceRestorer.Request("shop", target, options);
    return new NamespaceRestorer(
            kubelets.context(), source, RestoreSteps.content(backup, "shop"), request)
        .run();
  }

  private void restoreClaim(String target, VolumeOptions options) throws IOException {
    var request = new ClaimRestorer.Request("shop", "db", target, options);
    new ClaimRestorer(kubelets.context(), source, request)
        .run(
            RestoreSteps.content(backup, "shop"),
            loss -> {
              prompts.add(loss);
              throw new IOException("declined");
            });
  }

  private void assertRefused(ThrowingCallable restore, String... message) {
    cluster.reconcile();
    SortedMap<String, JsonObject> before = cluster.api.snapshot();
    assertThatThrownBy(restore).isInstanceOf(IOException.class).hasMessageContainingAll(message);
    assertThat(cluster.api.snapshot()).isEqualTo(before);
  }

  @Test
  void aDeletedNamespaceGetsItsNewerDataAfterAKillAtAnyCall() throws Exception {
    boolean wasKilled = true;
    for (int call = 1; wasKilled; call++) {
      backUpAndWriteNewerData();
      deploy("later");
      write("shop/later", "in no backup");
      release("web", "Retain");
      deleteNamespace();
      cluster.faults.arm(Map.of(call, Faults.Kind.KILL), () -> {}, _ -> {});
      Throwable thrown =
          catchThrowable(() -> assertThat(restore("shop", VolumeOptions.DEFAULT)).isEmpty());
      wasKilled = cluster.faults.disarm();
      assertThat(thrown instanceof MemoryHost.Killed || thrown == null).as("%s", thrown).isTrue();
      if (wasKilled) {
        assertThat(restore("shop", VolumeOptions.DEFAULT)).isEmpty();
      }

      assertThat(List.of(read("shop/db"), read("shop/web"), read("shop/later")))
          .as("after a kill at call %d", call)
          .containsExactly("newer", "newer", "in no backup");
      assertThat(cluster.pvOf("shop/files")).as("the static PV").isNotNull();
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aDeletedPvcGetsItsNewerDataAfterAKillAtAnyCall(boolean isRetained) throws Exception {
    boolean wasKilled = true;
    for (int call = 1; wasKilled; call++) {
      backUpAndWriteNewerData();
      var _ = isRetained ? release("db", "Retain") : deleteClaim("db");
      cluster.faults.arm(Map.of(call, Faults.Kind.KILL), () -> {}, _ -> {});
      Throwable thrown = catchThrowable(() -> restoreClaim("db", VolumeOptions.DEFAULT));
      wasKilled = cluster.faults.disarm();
      assertThat(thrown instanceof MemoryHost.Killed || thrown == null).as("%s", thrown).isTrue();
      if (wasKilled) {
        restoreClaim("db", VolumeOptions.DEFAULT);
      }
      assertThat(read("shop/db")).as("after a kill at call %d", call).isEqualTo("newer");
    }
  }

  @Test
  void itStopsWhereTheUserCouldWantEitherData() throws IOException {
    deleteNamespace();
    assertRefused(
        () -> restore("shop", choice(Choice.UNDECIDED)),
        "newer data",
        "--kept-volumes",
        "--backup-volumes");
    assertRefused(() -> restore("shop-2", VolumeOptions.DEFAULT), "Omit --as");
    assertRefused(() -> restore("shop", toNode("", "n2")), "--to-node cannot move the newer data");
    assertRefused(() -> restore("shop", choice(Choice.NEWEST, "pvc-0123456789")), "no node keeps");
    cluster.setUp("n2", false);
    assertRefused(() -> restore("shop", VolumeOptions.DEFAULT), "do not respond", "n2");

    assertThat(restore("shop", choice(Choice.BACKUP))).isEmpty();
    assertThat(read("shop/db")).isEqualTo("saved");
  }

  @Test
  void aVolumeThatItsNodeHasNotReleasedYetIsNotOverlooked() {
    release("db", "Delete");
    deleteNamespace();
    assertRefused(() -> restore("shop", VolumeOptions.DEFAULT), "node n1 has not released");
  }

  @Test
  void anEmptyPvcThatTookTheNameNeedsAChoice() throws IOException {
    String original = deleteClaim("db");
    deploy("db");
    write("shop/db", "empty");
    assertRefused(() -> restoreClaim("db", VolumeOptions.DEFAULT), original, "Delete the PVC");
    assertRefused(() -> restoreClaim("db", choice(Choice.KEPT)), "exists");
    deleteNamespace();
    assertRefused(() -> restore("shop", VolumeOptions.DEFAULT), original, "--volume");

    assertThat(restore("shop", choice(Choice.BACKUP, original))).isEmpty();
    assertThat(List.of(read("shop/db"), read("shop/web"))).containsExactly("newer", "saved");
  }

  @Test
  void dataOfAnotherNamespaceOfTheNameIsNeitherTakenNorOverlooked() throws IOException {
    deleteNamespace();
    createNamespace();
    deploy("db");
    deploy("later");
    write("shop/db", "another tenant's");
    deleteNamespace();
    assertRefused(() -> restore("shop", VolumeOptions.DEFAULT), "later", "another namespace");

    assertThat(restore("shop", choice(Choice.KEPT))).isEmpty();
    assertThat(read("shop/db")).isEqualTo("newer");
    assertThat(cluster.pvOf("shop/later")).isNull();
  }

  @Test
  void aStaticPvIsNotTakenFromAnotherPvcOrForACopy() throws IOException {
    deleteNamespace();
    JsonObject released = cluster.api.peek(ClusterApi.PVS + "/nfs");
    assertThat(restore("shop-2", choice(Choice.BACKUP))).isEmpty();
    assertThat(cluster.api.peek(ClusterApi.PVS + "/nfs")).isEqualTo(released);

    JsonObject other = JsonObject.of("claimRef", JsonObject.of("namespace", "blog"));
    cluster.api.patch(ClusterApi.PVS + "/nfs", JsonObject.of("spec", other));
    released = cluster.api.peek(ClusterApi.PVS + "/nfs");
    assertThat(restore("shop", VolumeOptions.DEFAULT)).isEmpty();
    assertThat(cluster.api.peek(ClusterApi.PVS + "/nfs")).isEqualTo(released);
  }

  @Test
  void theSumOfTheVolumesMustFitBesideTheReserve() throws IOException {
    setFree("n1", 20 * GIB + GIB / 2, 0);
    assertRefused(() -> restore("copy", VolumeOptions.DEFAULT), "node n1", "needs 20", "--to-node");
    setFree("n1", 500 * GIB, 9);
    assertRefused(() -> restore("copy", VolumeOptions.DEFAULT), "needs 10 inodes, but only 9");
    setFree("n1", GIB, 0);
    assertRefused(
        () -> restoreClaim("db", VolumeOptions.DEFAULT), "needs 10", "--as and --to-node");

    assertThat(restore("copy", toNode("n1", "n2"))).isEmpty();
    assertThat(read("copy/db")).isEqualTo("saved");
    var unchecked = new VolumeOptions(Map.of(), Choice.NEWEST, Set.of(), false);
    restoreClaim("old", unchecked);
    assertThat(read("shop/old")).isEqualTo("saved");
    assertRefused(() -> restoreClaim("db", unchecked), "declined");
    assertThat(prompts).singleElement().matches(loss -> loss.description().contains("pressure"));
  }

  @Test
  void aNodeThatCannotBeHonoredStopsTheRestore() throws IOException {
    assertRefused(() -> restoreClaim("db", toNode("", "n2")), "already has a volume on node n1");
    assertRefused(() -> restoreClaim("db", toNode("n1", "n2")), "already has a volume on node n1");
    assertRefused(() -> restoreClaim("old", toNode("n3", "n2")), "names the old node n3");
    assertRefused(() -> restore("copy", toNode("n3", "n2")), "names the old node n3");
    assertRefused(() -> restore("copy", toNode("", "n3")), "there is no node n3");
    assertThat(read("shop/db")).isEqualTo("newer");

    Set<String> damaged = new BackupModel(cluster.restic).repositoryOf("n1").damaged();
    damaged.add("saved");
    assertThat(restore("copy", VolumeOptions.DEFAULT)).isNotEmpty();
    damaged.clear();
    assertRefused(
        () -> restore("copy", toNode("n1", "n2")), "delete the partly restored namespace");
    assertThat(restore("copy", toNode("", "n1"))).isEmpty();
    assertThat(read("copy/db")).isEqualTo("saved");
  }

  @Test
  void itAsksOnlyIfTheReplacedDataWouldNotBeKept() throws IOException {
    kubelets.keepsDataFor = Duration.ZERO;
    assertRefused(() -> restoreClaim("db", VolumeOptions.DEFAULT), "declined");
    assertThat(read("shop/db")).isEqualTo("newer");
    assertThat(prompts).singleElement().matches(loss -> loss.description().contains("shop/db"));

    kubelets.keepsDataFor = Duration.ofHours(1);
    restoreClaim("db", VolumeOptions.DEFAULT);
    assertThat(read("shop/db")).isEqualTo("saved");
  }

  @Test
  void aBackupOfOnePvcIsUsedOnlyForThatPvc() throws Exception {
    var db = new BackupScope("shop", "db");
    controlPlanes.scope = db;
    assertThat(controlPlanes.backUp(false, 10)).isEmpty();

    BackupRepository repository = source.repository();
    BackupRepository.Entry newest = repository.find(null, db);
    assertThat(newest.scope()).isEqualTo(db);
    assertThat(repository.manifest(newest).volumes())
        .extracting(copy -> copy.claim() + " " + copy.backup())
        .containsExactlyInAnyOrder("shop/db " + newest.id(), "shop/web " + source.id());
    assertThat(repository.manifest(newest).hosts()).isEqualTo(source.manifest().hosts());
    for (BackupScope wider : List.of(new BackupScope("shop", ""), BackupScope.ALL)) {
      assertThat(repository.find(null, wider).id()).isEqualTo(source.id());
    }

    controlPlanes.scope = new BackupScope("shop", "bd");
    assertThat(controlPlanes.backUp(false, 10))
        .singleElement()
        .asString()
        .contains("does not exist");
  }
}
