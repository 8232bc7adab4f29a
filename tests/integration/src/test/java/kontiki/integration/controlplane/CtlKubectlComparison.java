package kontiki.integration.controlplane;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import kontiki.node.host.Main;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.apiserver.KubectlRunner;

/** Runs command lines with {@code kontiki ctl} and with the real kubectl, in one new namespace. */
final class CtlKubectlComparison {
  private final KubectlRunner kubectl;

  CtlKubectlComparison(TestControlPlane cluster, Path directory, String namespace)
      throws Exception {
    kubectl =
        new KubectlRunner(
            KubectlRunner.all().getLast(), cluster.adminKubeconfig(), directory, namespace);
    ctl("create ns " + namespace).ok();
  }

  /** Splits a command line at spaces. A tilde stands for a space within an argument. */
  private static List<String> splitArguments(String line) {
    return Stream.of(line.split(" ")).map(word -> word.replace('~', ' ')).toList();
  }

  /** The cluster flags come before the verb. */
  KubectlRunner.Result ctl(String line) {
    List<String> all =
        new ArrayList<>(
            List.of("ctl", "--kubeconfig=" + kubectl.kubeconfig(), "-n", kubectl.namespace()));
    all.addAll(splitArguments(line));
    StringWriter text = new StringWriter();
    PrintWriter out = new PrintWriter(text);
    return new KubectlRunner.Result(
        Main.run(out, out, all.toArray(String[]::new)), text.toString());
  }

  KubectlRunner.Result kubectl(String line) throws Exception {
    return kubectl.run(splitArguments(line).toArray(String[]::new));
  }

  void apply(String manifest) throws Exception {
    kubectl.runWithInput(manifest, "apply", "--validate=false", "-f", "-").ok();
  }

  /** Asserts that both succeed and print the same text, and returns it. */
  String assertSameOutput(String line) throws Exception {
    String expected = kubectl(line).ok().output();
    assertThat(ctl(line).ok().output()).as(line).isEqualTo(expected);
    return expected;
  }

  /** Asserts that both fail with a message that contains the text. */
  void assertBothFail(String line, String message) throws Exception {
    kubectl(line).fails().outputContains(message);
    ctl(line).fails().outputContains(message);
  }

  /** Asserts that both build the same object in a client dry run. */
  void assertSameObject(String line) throws Exception {
    String dryRun = line.replaceFirst("( -- |$)", " --dry-run=client -o json$1");
    // Before 1.34, kubectl prints an empty creation time.
    String expected =
        kubectl(dryRun)
            .ok()
            .output()
            .replaceAll(
                ",\\s*\"creationTimestamp\": null(?=\\s*})|\"creationTimestamp\": null,?", "");
    assertThat(Json.parseObject(ctl(dryRun).ok().output()))
        .as(line)
        .isEqualTo(Json.parseObject(expected));
  }
}
