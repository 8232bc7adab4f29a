package kontiki.integration.controlplane;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import kontiki.node.host.Main;
import kontiki.orchestrator.apiserver.EtcdProcess;
import kontiki.orchestrator.apiserver.KubectlRunner;
import kontiki.orchestrator.apiserver.TestApiServer;
import kontiki.orchestrator.apiserver.TestClient;
import kontiki.orchestrator.apiserver.storage.MemoryStorage;
import kontiki.pki.ca.CertificateSet;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that {@code kontiki ctl delete} deletes nothing that was not named. */
class CtlDeleteTest {
  private static final String MANIFESTS =
      """
      {apiVersion: v1, kind: ConfigMap, metadata: {name: a, labels: {version: v1}}}
      ---
      {apiVersion: v1, kind: ConfigMap, metadata: {name: b, labels: {version: v2}}}
      """;

  @TempDir static Path directory;
  private static TestApiServer server;
  private static Path kubeconfig;

  @BeforeAll
  static void start() throws IOException {
    server = TestApiServer.start(directory, EtcdProcess.createPki(directory), new MemoryStorage());
    kubeconfig = server.kubeconfig(CertificateSet.API_SERVER, "admin");
    Files.writeString(directory.resolve("app.yaml"), MANIFESTS);
    Files.writeString(
        directory.resolve("unnamed.yaml"),
        "{apiVersion: v1, kind: ConfigMap, metadata: {generateName: run-}}");
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  /** An underscore stands for an empty argument, and a tilde for a space. */
  private static KubectlRunner.Result ctl(String line) {
    StringWriter text = new StringWriter();
    PrintWriter out = new PrintWriter(text, true);
    Stream<String> words =
        Stream.of(line.split(" "))
            .map(word -> word.replace("_", "").replace('~', ' '))
            .map(word -> word.endsWith(".yaml") ? directory.resolve(word).toString() : word);
    String[] all =
        Stream.concat(Stream.of("ctl", "--kubeconfig=" + kubeconfig), words).toArray(String[]::new);
    return new KubectlRunner.Result(Main.run(out, out, all), text.toString());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          configmap _                      | 1 | a b | resource name may not be empty
          configmap ~                      | 1 | a b | not found
          configmap .                      | 1 | a b | invalid resource name
          configmap ..                     | 1 | a b | invalid resource name
          configmap/                       | 1 | a b | is not TYPE/NAME
          configmap/a/..                   | 1 | a b | is not TYPE/NAME
          _ a                              | 1 | a b | doesn't have a resource type
          all a                            | 1 | a b | doesn't have a resource type
          -f unnamed.yaml                  | 1 | a b | resource name may not be empty
          -f _                             | 1 | a b | file name is empty
          -f app.yaml configmap a          | 1 | a b | one of
          -f app.yaml -l _                 | 1 | a b | --selector is empty
          configmaps                       | 1 | a b | specify the names
          configmaps -l _                  | 1 | a b | --selector is empty
          configmap a --dry-run=           | 2 | a b | is not none, client or server
          configmap a --force=             | 2 | a b | has an empty value
          configmap a --wait=              | 2 | a b | is not true or false
          configmaps -l ~                  | 1 | a b | --selector is empty
          configmaps --all -n _            | 2 | a b | --namespace is empty
          configmaps --all -l version=v1   | 1 | a b | at the same time
          configmaps --all a               | 1 | a b | name cannot be provided
          configmap b -l version=v1        | 1 | a b | name cannot be provided
          configmaps -l a=b -l version     | 2 | a b | only once
          configmaps -l version=v3         | 0 | a b | No resources found
          -f app.yaml -l version=v1        | 0 | b   | "a" deleted
          configmap missing a              | 1 | b   | "missing" not found
          """)
  void deletesOnlyWhatIsNamed(String arguments, int code, String remaining, String message) {
    ctl("apply -f app.yaml").ok();

    KubectlRunner.Result result = ctl("delete " + arguments).outputContains(message);

    assertThat(result.code()).isEqualTo(code);
    assertThat(ctl("get configmaps -o jsonpath={.items[*].metadata.name}").ok().output())
        .isEqualTo(remaining);
  }

  @Test
  void undoSaysThatItRestoresNoData() throws Exception {
    Files.writeString(
        directory.resolve("volume.yaml"),
        """
        {apiVersion: v1, kind: PersistentVolume, metadata: {name: data},
         spec: {capacity: {storage: 1Gi}, accessModes: [ReadWriteOnce], hostPath: {path: /data}}}
        """);
    String revision =
        ctl("create -f volume.yaml -o jsonpath={.metadata.resourceVersion}").ok().output();
    try (TestClient admin = new TestClient(server)) {
      admin
          .patch(
              "/api/v1/persistentvolumes/data", "merge-patch", "{'metadata':{'finalizers':null}}")
          .ok();
    }
    ctl("delete pv data").ok();

    ctl("undo pv/data --to=" + revision).ok().outputContains("recreated", "not the data");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "get configmap _",
        "describe configmap _",
        "rollout undo deployment _",
        "scale deployment _ --replicas=0",
        "undo configmap _ --to=1",
        "tree configmap _",
        "exec _ -- ls",
        "logs --purge --all --yes -n _",
        "logs --purge --yes -l _"
      })
  void otherCommandsRejectEmptyNames(String line) {
    ctl(line).fails().outputContains("empty");
  }
}
