package kontiki.orchestrator.apiserver;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import kontiki.orchestrator.apiserver.storage.MemoryStorage;
import kontiki.pki.ca.CertificateSet;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs every kubectl verb from {@code verbs.script} with the oldest and newest installed kubectl,
 * or with all of them if {@code -Dkubectl.all=true} is set. No controllers run.
 */
class KubectlVerbsTest {
  @TempDir static Path directory;

  private static TestApiServer server;
  private static Path admin;

  @BeforeAll
  static void start() throws IOException {
    server = TestApiServer.start(directory, EtcdProcess.createPki(directory), new MemoryStorage());
    admin = server.kubeconfig(CertificateSet.API_SERVER, "admin");
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  @Test
  void docsListCurrentCounts() throws IOException {
    List<String> commands = KubectlScript.commands();
    long verbs = commands.stream().map(each -> each.split(" ")[0]).distinct().count();
    assertThat(
            Path.of(System.getProperty("kontiki.root"), "docs/development/conformance/README.md"))
        .content()
        .contains(commands.size() + " commands with " + verbs + " verbs");
  }

  static List<Path> kubectls() {
    return Boolean.getBoolean("kubectl.all")
        ? KubectlRunner.all()
        : KubectlRunner.oldestAndNewest();
  }

  @ParameterizedTest
  @MethodSource("kubectls")
  @Tag("long")
  void everyVerbWorks(Path kubectl) throws Exception {
    String version = kubectl.getFileName().toString().replace("kubectl.1.", "");
    Path own = Files.createDirectory(directory.resolve("verbs-" + version));
    KubectlRunner session = new KubectlRunner(kubectl, admin, own, "verbs-" + version);
    session.run("create", "namespace", session.namespace()).ok();
    session.run("create", "serviceaccount", "default").ok();
    assertThat(new KubectlScript(session, Integer.parseInt(version)).run()).isEmpty();
  }
}
