package kontiki.orchestrator.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.cli.output.TableFormatter;
import kontiki.orchestrator.cli.volume.VolumeUsageList;
import org.junit.jupiter.api.Test;

class CtlPvcUsageTableTest {
  private static final JsonObject VOLUME =
      Json.parseObject(
          """
          {"metadata":{"name":"pv-1"},"spec":{"nodeAffinity":{"required":{"nodeSelectorTerms":[
           {"matchExpressions":[{"key":"kubernetes.io/hostname","operator":"In","values":["kn2"]}]}]}}}}\
          """);

  private static JsonObject claim(String name, String volume) {
    return Json.parseObject(
        """
        {"metadata":{"name":"%s","namespace":"shop"},
         "spec":{"storageClassName":"standard","volumeName":"%s","resources":{"requests":{"storage":"2Gi"}}},
         "status":{"phase":"Bound","capacity":{"storage":"1Gi"}}}\
        """
            .formatted(name, volume));
  }

  private static JsonObject pod(String name, String phase, String volume) {
    return Json.parseObject(
        """
        {"metadata":{"name":"%s","namespace":"shop"},"spec":{"nodeName":"kn1","volumes":[%s]},
         "status":{"phase":"%s"}}\
        """
            .formatted(name, volume, phase));
  }

  private static JsonObject volumeStats() {
    return Json.parseObject(
        """
        {"pods":[{"volume":[{"availableBytes":851443712,"usedBytes":2048,
         "pvcRef":{"name":"data-db-0","namespace":"shop"}},{"availableBytes":7}]}]}\
        """);
  }

  @Test
  void showsPodsAndNodeOfPvc() {
    String used = "{\"name\":\"v\",\"persistentVolumeClaim\":{\"claimName\":\"data-db-0\"}}";
    var table =
        new CtlPvcUsageTable(
            List.of(VOLUME),
            List.of(
                pod("db-0", "Running", used),
                pod("backup", "Succeeded", used),
                pod("job", "Running", "{\"name\":\"scratch\",\"ephemeral\":{}}")));
    assertThat(table.nodesWithUnknownUsage()).containsExactly("kn1");
    table.addVolumeStats(volumeStats());
    // The disk has less left than the request.
    String onDisk =
        """
        {"namespace":"shop","name":"files","node":"kn3","size":"1Gi","usedBytes":314572800,
         "disk":{"availableBytes":1048576}}
        """;
    table.addUsage(List.of(new VolumeUsageList.Volume(Json.parseObject(onDisk))));
    String text =
        TableFormatter.format(
            table.build(
                Stream.of("data-db-0", "data-db-1", "files", "job-scratch")
                    .map(name -> claim(name, "pv-1"))
                    .toList()),
            new TableFormatter.Style(false, true, false, true, ""));
    assertThat(text)
        .isEqualTo(
            """
            NAMESPACE   CLAIM         STATUS   SIZE   USED    FREE    CLASS      NODE   PODS
            shop        data-db-0     Bound    1Gi    2.0Ki   812Mi   standard   kn1    db-0
            shop        data-db-1     Bound    1Gi    -       -       standard   kn2    <none>
            shop        files         Bound    1Gi    300Mi   1.0Mi   standard   kn3    <none>
            shop        job-scratch   Bound    1Gi    -       -       standard   kn1    job
            """);
  }

  @Test
  void formatsByteQuantities() {
    assertThat(
            Stream.of(0L, 1023L, 1024L, 10_485_760L, 1L << 62).map(CtlPvcUsageTable::formatBytes))
        .containsExactly("0", "1023", "1.0Ki", "10Mi", "4.0Ei");
  }
}
