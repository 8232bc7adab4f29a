package kontiki.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Namespace;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import kontiki.orchestrator.client.DeleteOptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the {@code sh} blocks of docs/tutorial.md in order, and checks that each prints the {@code
 * text} block that follows it. The {@code console} blocks start and delete the cluster, which
 * {@link LiveCluster} does for this test. The commands have no kubectl on their PATH.
 */
@Tag("cluster")
@ExtendWith(LiveClusterExtension.class)
class TutorialTest {
  private static final Path ROOT = Path.of(System.getProperty("kontiki.root"));
  private static final Pattern BLOCK = Pattern.compile("(?ms)^```(sh|text)\n(.*?)^```$");
  private static final int BLOCK_TIMEOUT_MINUTES = 4;

  @TempDir Path directory;

  @Test
  @Timeout(value = 15, unit = TimeUnit.MINUTES) // for all blocks, in a guest shared by other tests
  void commandsPrintTheDocumentedOutput(TestNamespace space) throws Exception {
    // The cluster may already have a namespace with the tutorial's name.
    String namespace = space.name() + "-tutorial";
    String page = Files.readString(ROOT.resolve("docs/tutorial.md")).replace("tutorial", namespace);
    List<MatchResult> blocks = BLOCK.matcher(page).results().toList();
    assertThat(blocks).hasSizeGreaterThan(10);
    // The programs that the tutorial and the launcher need.
    run("mkdir bin; ln -s $(type -P cat curl locale uname) bin", System.getenv("PATH"), space);
    String path = ROOT + ":" + directory.resolve("bin");
    run("! type kubectl", path, space);
    try {
      String output = "";
      for (MatchResult block : blocks) {
        if (block.group(1).equals("sh")) {
          output = run(block.group(2), path, space);
        } else {
          assertThat(output).containsPattern(outputPattern(block.group(2)));
        }
      }
    } finally {
      space.admin().resource(Namespace.class).deleteIfPresent(namespace, DeleteOptions.DEFAULT);
    }
  }

  /** Matches the lines in order, with any lines between them. "..." matches any text in a line. */
  private static String outputPattern(String expected) {
    return expected
        .lines()
        .map(line ->
            Stream.of(line.split("\\.\\.\\.", -1))
                .map(Pattern::quote)
                .collect(Collectors.joining(".*", "^", "$")))
        .collect(Collectors.joining("(?s:.*)", "(?m)", ""));
  }

  private String run(String script, String path, TestNamespace space)
      throws IOException, InterruptedException {
    Path log = directory.resolve("output");
    ProcessBuilder builder =
        new ProcessBuilder("bash", "-euo", "pipefail", "-c", script)
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile());
    Map<String, String> environment = builder.environment();
    environment.put("PATH", path);
    environment.put("KUBECONFIG", space.kubeconfig().toString());
    environment.put("no_proxy", "*");
    Process shell = builder.start();
    try {
      shell.getOutputStream().close();
      boolean exited = shell.waitFor(BLOCK_TIMEOUT_MINUTES, TimeUnit.MINUTES);
      String output = Files.readString(log);
      assertThat(exited && shell.exitValue() == 0).as("%s%nfailed:%n%s", script, output).isTrue();
      return output;
    } finally {
      shell.descendants().forEach(ProcessHandle::destroyForcibly);
      shell.destroyForcibly();
    }
  }
}
