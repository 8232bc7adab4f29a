package kontiki.orchestrator.cli.problems.checks;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.cli.volume.VolumeUsageList;
import org.junit.jupiter.api.Test;

/** The node kn1 has a disk of 1,000 MiB, with the PVCs db and empty, which request 100Mi each. */
class DiskChecksTest {
  private static final long MIB = 1 << 20;
  private static final String OBJECTS =
      """
      - {kind: PersistentVolumeClaim, metadata: {namespace: shop, name: db}, status: {phase: Bound}}
      - {kind: PersistentVolumeClaim, metadata: {namespace: shop, name: empty}, status: {phase: Bound}}
      """;

  private static JsonObject disk(long freeMib) {
    return JsonObject.of("capacityBytes", 1000 * MIB, "availableBytes", freeMib * MIB);
  }

  private static JsonObject volume(String name, long usedMib, long freeMib) {
    return JsonObject.of("namespace", "shop", "name", name, "node", "kn1", "size", "100Mi")
        .put("usedBytes", usedMib * MIB)
        .put("disk", disk(freeMib));
  }

  /** Returns the name, the number of problems and the summary of each root cause. */
  private static List<String> causes(long usedMib, long freeMib, boolean withDisks) {
    JsonObject usage =
        JsonObject.of(
            "items", JsonArray.of(volume("db", usedMib, freeMib), volume("empty", 0, freeMib)));
    if (withDisks) {
      JsonObject whole =
          disk(freeMib)
              .put("mountPoint", "/data")
              .put("usedBytes", (1000 - freeMib) * MIB)
              .put("used", JsonObject.of("volumes", usedMib * MIB, "kept", 600 * MIB));
      usage.put(
          "nodes", JsonArray.of(JsonObject.of("name", "kn1", "filesystems", JsonArray.of(whole))));
    }
    List<JsonObject> objects = new ArrayList<>(ProblemFinderTest.objects(OBJECTS));
    objects.add(new DiskChecks(new VolumeUsageList(usage)).toSnapshotObject());
    List<JsonObject> summaryApi =
        Stream.of("db", "empty")
            .map(name ->
                disk(freeMib).put("pvcRef", JsonObject.of("namespace", "shop", "name", name)))
            .toList();
    List<Problem> problems =
        new ProblemFinder(
                new ClusterSnapshot(ProblemFinderTest.NOW, objects, summaryApi, Set.of(), ""))
            .find((object, reason) -> {
              throw new AssertionError(object + ": " + reason);
            });
    return RootCauseResolver.group(problems).stream()
        .filter(group -> !group.getFirst().name().equals(BackupChecks.NAME))
        .map(group ->
            "%s %d %s".formatted(group.getFirst().name(), group.size(), group.getFirst().cause()))
        .toList();
  }

  @Test
  void aVolumeIsReportedOnceItHoldsMoreThanItRequests() {
    assertThat(causes(100, 500, false)).isEmpty();
    assertThat(causes(300, 500, false))
        .singleElement()
        .asString()
        .startsWith(
            "KontikiVolumeOverRequest 1 the volume holds 300.0 MiB but requests only 100.0 MiB");
  }

  @Test
  void aFullDiskIsOneCauseThatNamesItsLargestUsers() {
    assertThat(causes(300, 20, true))
        .containsExactly(
            "KontikiDiskFull 2 the disk /data of node kn1 has 2.0% of its space free, and its"
                + " largest users are kept data (600.0 MiB), PVC shop/db (300.0 MiB), other files"
                + " (80.0 MiB)");
  }

  @Test
  void aTenantLearnsThatItsVolumesAreNotTheCause() {
    assertThat(causes(1, 20, false))
        .containsExactly(
            "KontikiDiskFull 1 the disk of node kn1 has 2.0% of its space free, and these volumes"
                + " use little of it");
  }
}
