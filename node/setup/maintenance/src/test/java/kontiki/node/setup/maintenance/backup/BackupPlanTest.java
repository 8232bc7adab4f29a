package kontiki.node.setup.maintenance.backup;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import kontiki.node.setup.host.system.FileTrees;
import kontiki.node.setup.maintenance.backup.NodeTask.Hook;
import kontiki.node.setup.maintenance.backup.NodeTask.PodHooks;
import kontiki.node.setup.maintenance.backup.NodeTask.Volume;
import kontiki.node.setup.maintenance.backup.NodeTask.VolumeGroup;
import kontiki.orchestrator.api.tree.JsonLimits;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.yaml.Yaml;
import kontiki.orchestrator.client.Json;
import kontiki.orchestrator.objects.volume.Claims;
import kontiki.orchestrator.objects.volume.NodeDisk;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BackupPlanTest {
  private static final String PRE = "pre.hook.backup.velero.io/";

  private static JsonObject yaml(String fields, Object... values) {
    byte[] text = ("{" + fields.formatted(values) + "}").getBytes(StandardCharsets.UTF_8);
    return Yaml.parseObject(text, JsonLimits.REQUEST, _ -> {});
  }

  private static JsonObject pv(String claim, String driver, String phase) {
    return yaml(
        """
        metadata: {name: pv-%1$s, annotations: {volume.kubernetes.io/selected-node: n1}},
        spec: {claimRef: {namespace: shop, name: %1$s}, persistentVolumeReclaimPolicy: Delete,
          csi: {driver: %2$s, volumeHandle: pvc-0000000%1$s}},
        status: {phase: %3$s}
        """,
        claim, driver, phase);
  }

  private static PodHooks pod(String name, JsonObject annotations, List<String> claims) {
    JsonObject pod =
        yaml(
            "metadata: {namespace: shop, name: %1$s, uid: %1$s}, spec: {containers: [{name:"
                + " first}]}",
            name);
    pod.ensureObject("metadata").put("annotations", annotations);
    claims.forEach(claim ->
        pod.ensureObject("spec")
            .ensureList("volumes")
            .add(yaml("persistentVolumeClaim: {claimName: %s}", claim)));
    return PodGroups.read(pod);
  }

  private static Volume volume(String claim) {
    return new Volume("pvc-" + claim, "shop/" + claim, true, "", "");
  }

  private static VolumeGroup groupOf(Object... annotations) {
    PodHooks pod = pod("p", JsonObject.of(annotations), List.of("a"));
    return PodGroups.of(List.of(volume("a")), List.of(pod)).getFirst();
  }

  private static long pauseSeconds(VolumeGroup group) {
    return PodGroups.pauseSeconds(group.pods(), pod -> pod.pre() != null, 10);
  }

  @ParameterizedTest
  @CsvSource({
    "shop, a, /srv/db, false, true",
    "shop, a, /srv/db, true, false",
    "shop, a, /srv/other, false, false",
    "shop, b, /srv/db, false, false",
    "other, a, /srv/db, false, false"
  })
  void aHostPathIsCopiedOnlyIfAPodWithItsPvcWritesToIt(
      String namespace, String claim, String path, boolean readOnly, boolean isCopied) {
    JsonObject pvc =
        yaml(
            "metadata: {namespace: shop, name: a, annotations: {compose.kontiki.io/host-path:"
                + " /srv/db}}");
    JsonObject pod =
        yaml(
            """
            metadata: {namespace: %s}, spec: {volumes: [{name: a, persistentVolumeClaim: {claimName: %s}},
              {name: b, hostPath: {path: %s}}], containers: [{volumeMounts: [{name: b, readOnly: %s}]}]}
            """,
            namespace, claim, path, readOnly);

    BackupPlan plan =
        HostPathClaims.confirm(
            BackupPlan.of(List.of(pv("a", NodeDisk.DRIVER, "Bound")), List.of(pvc)),
            List.of(pod),
            new CopyHistory(Stream.of(), Set.of()));

    assertThat(plan.volumes()).hasSize(isCopied ? 1 : 0);
    assertThat(plan.omitted()).hasSize(isCopied ? 0 : 1);
  }

  @Test
  void everyVolumeIsInOneGroupWithAllVolumesOfItsPods() {
    Random random = new Random(11);
    List<String> claims = IntStream.range(0, 12).mapToObj(i -> "c" + i).toList();
    for (int round = 0; round < 200; round++) {
      List<PodHooks> pods = new ArrayList<>();
      for (int i = random.nextInt(10); i > 0; i--) {
        pods.add(
            pod(
                "p" + i,
                new JsonObject(),
                random.ints(2, 0, claims.size()).mapToObj(claims::get).toList()));
      }

      List<VolumeGroup> groups =
          PodGroups.of(claims.stream().map(BackupPlanTest::volume).toList(), pods);

      assertThat(groups).flatMap(VolumeGroup::volumes).hasSize(12).doesNotHaveDuplicates();
      for (PodHooks pod : pods) {
        assertThat(groups)
            .filteredOn(group -> group.pods().contains(pod))
            .singleElement()
            .satisfies(
                group -> assertThat(group.volumes()).map(Volume::claim).containsAll(pod.claims()));
      }
    }
  }

  @Test
  void hooksHaveTheDefaultsOfVeleroAndTurnThePauseOff() {
    VolumeGroup group =
        groupOf("hook.backup.velero.io/command", "[\"a\", \"b c\"]", PRE + "timeout", "5s");

    assertThat(group.pods().getFirst().pre())
        .isEqualTo(new Hook("first", List.of("a", "b c"), 30, true));
    assertThat(pauseSeconds(group)).isZero();
    assertThat(pauseSeconds(groupOf())).isEqualTo(10);
  }

  @Test
  void aTenantsMalformedOrHugeValuesAreBounded() {
    VolumeGroup group =
        groupOf(
            PRE + "command",
            "[not json",
            PRE + "timeout",
            "1000h",
            PRE + "on-error",
            "Continue",
            "backup.kontiki.io/max-pause",
            "99h");

    assertThat(group.pods().getFirst().pre())
        .isEqualTo(new Hook("first", List.of("[not json"), 600, false));
    assertThat(pauseSeconds(group)).isEqualTo(600);
    assertThat(pauseSeconds(groupOf("backup.kontiki.io/max-pause", "soon"))).isEqualTo(10);
  }

  @Test
  void whatIsLeftOutIsNamed() {
    JsonObject excluded =
        yaml("metadata: {namespace: shop, name: a, labels: {%s: 'true'}}", BackupPlan.EXCLUDE);
    List<JsonObject> pvs =
        List.of(
            pv("a", NodeDisk.DRIVER, "Bound"),
            pv("b", NodeDisk.DRIVER, "Bound"),
            pv("c", "other.example", "Bound"),
            pv("d", NodeDisk.DRIVER, "Released"));

    BackupPlan plan = BackupPlan.of(pvs, List.of(excluded));

    assertThat(plan.volumes().values()).map(BackupPlan.Planned::claim).containsExactly("shop/b");
    assertThat(plan.omitted()).containsOnlyKeys("shop/a", "shop/c");
  }

  @ParameterizedTest
  @CsvSource({
    "a busy database, 500, 400, 900, false, MIRROR",
    "no room for its mirror, 500, 400, 600, false, DIRECT",
    "reflinks need little room, 500, 5, 200, true, MIRROR",
    "an archive with a small index, 500, 0, 900, true, DIRECT MIRROR",
    "a small volume, 1, 0, 900, false, MIRROR"
  })
  void aMirrorIsMadeIfItFitsAndShortensThePause(
      String name, long gib, long changedGib, long freeGib, boolean canClone, String methods) {
    var files = new FileTrees.Summary(10, gib << 30, 1, changedGib << 30, 50, 0);
    var disk = new FileTrees.Space(1000L << 30, freeGib << 30);

    assertThat(CopyRules.methods(files, disk, canClone, Duration.ofSeconds(10)))
        .as(name)
        .map(Enum::name)
        .containsExactly(methods.split(" ", -1));
  }

  @Test
  void theDetailsOfACopyFromRelease110AreRead() {
    String details =
        """
        {"time":5,"bytes":7,"capacity":"1Gi","isAccepted":true,"isEphemeral":false}
        """;

    assertThat(Json.read(details.getBytes(StandardCharsets.UTF_8), Manifest.Details.class))
        .isEqualTo(new Manifest.Details(5, 7, "1Gi", true, false, 0, ""));
  }

  @Test
  void aNodeIsTrustedOnlyAboutItsOwnVolumes() {
    JsonObject elsewhere = pv("c", NodeDisk.DRIVER, "Bound");
    elsewhere
        .objectOrEmpty("metadata", "annotations")
        .put(Claims.SELECTED_NODE, "n2")
        .put(NodeDisk.HAS_DATA, "true");
    List<JsonObject> pvs =
        List.of(pv("a", NodeDisk.DRIVER, "Bound"), pv("b", NodeDisk.DRIVER, "Bound"), elsewhere);
    JsonObject result =
        yaml(
            """
            hostSnapshot: '', bytes: 1, addedBytes: 1, failures: [{cause: no space},
              {handle: pvc-0000000a, cause: 'hook: too slow'}, {handle: pvc-0000000c, cause: not mine}],
            volumes: [
              {handle: pvc-0000000a, snapshot: aaaaaaaa, consistency: LIVE},
              {handle: pvc-0000000b, snapshot: bbbbbbbb, consistency: LIVE, claim: bank/vault},
              {handle: pvc-0000000c, snapshot: cccccccc, consistency: PAUSED}]
            """);
    var builder =
        new ManifestBuilder(
            "20260131-030000",
            Instant.now(),
            BackupPlan.of(pvs, List.of()),
            BackupScope.ALL,
            Set.of());

    builder.addNode(
        "n1",
        new NodeChannel.Done(
            Json.read(result.toString().getBytes(StandardCharsets.UTF_8), NodeTask.Result.class)));
    Manifest manifest =
        builder.build(new CopyHistory(Stream.empty(), Set.of()), List.of(), node -> node);

    assertThat(manifest.volumes())
        .map(copy -> copy.claim() + " " + copy.isGood())
        .containsExactly("shop/a false", "shop/b true");
    assertThat(manifest.unsaved()).containsOnlyKeys("shop/a", "shop/c");
    assertThat(manifest.failures())
        .containsExactly(
            "the settings of node n1: no space",
            "shop/a: hook: too slow",
            "shop/c: node n2 did not save it");
  }
}
