package kontiki.integration.controlplane;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import kontiki.node.host.Main;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code kontiki simulate} on two real control planes. */
@Tag("long")
class SimulateComparisonTest {
  @TempDir Path directory;

  private static String simulate(int exitCode, TestControlPlane cluster, String... flags)
      throws Exception {
    List<String> words = new ArrayList<>(List.of("simulate", "--nodes=2", "--pods=4", "--yes"));
    words.add("--kubeconfig=" + cluster.adminKubeconfig());
    words.addAll(List.of(flags));
    StringWriter text = new StringWriter();
    PrintWriter out = new PrintWriter(text, true);
    assertThat(Main.run(out, out, words.toArray(String[]::new))).as("%s", text).isEqualTo(exitCode);
    return text.toString();
  }

  private static String pids(TestControlPlane cluster) {
    return cluster.pids().stream().map(Object::toString).collect(Collectors.joining(","));
  }

  @Test
  void comparesTwoClustersAndStopsBeforeLoadIfOneIsDown() throws Exception {
    try (var first = new TestControlPlane(Files.createDirectory(directory.resolve("first")));
        var second = new TestControlPlane(Files.createDirectory(directory.resolve("second")))) {
      String against = "--against=" + second.adminKubeconfig();
      Path plot = directory.resolve("plot.svg");
      String text =
          simulate(
              0,
              first,
              against,
              "--names=new,old",
              "--rounds=2",
              "--pids=" + pids(first),
              "--against-pids=" + pids(second),
              "--plot=" + plot);
      assertThat(text)
          .containsSubsequence(
              "new, round 1", "old, round 1", "old, round 2", "new, round 2", "round 2 (warm)")
          .containsPattern("CPU ms/pod( +[1-9]\\d*\\.\\d\\d){2} +\\d+\\.\\d\\d\n")
          .doesNotContain("only the API server");
      assertThat(plot).content().contains(">CPU ms/pod<", ">old<");

      second.apiServer().close();
      assertThat(simulate(1, first, against)).startsWith("error: cannot list the nodes of B");

      assertThat(simulate(0, first))
          .startsWith("2 nodes registered")
          .containsPattern("CPU ms/pod +[1-9]")
          .contains("cover only the API server's process");
    }
  }
}
