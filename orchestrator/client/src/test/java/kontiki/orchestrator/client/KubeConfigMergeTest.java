package kontiki.orchestrator.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests reading several kubeconfig files. */
class KubeConfigMergeTest {
  @TempDir private Path directory;

  private Path write(String subdirectory, String yaml) throws IOException {
    Path parent = Files.createDirectory(directory.resolve(subdirectory));
    return Files.writeString(parent.resolve("config"), yaml);
  }

  @Test
  void firstFileWinsAndKeepsItsPaths() throws IOException {
    Path first =
        write(
            "a",
            """
            clusters: [{name: c, cluster: {server: "https://a", certificate-authority: ca.crt}}]
            """);
    Path second =
        write(
            "b",
            """
            current-context: work
            contexts: [{name: work, context: {cluster: c, user: u, namespace: shop}}]
            clusters: [{name: c, cluster: {server: "https://b", tls-server-name: b}}]
            users:
            - {name: u, user: {tokenFile: token}}
            - {name: near, user: {exec: {command: bin/login}}}
            - {name: path, user: {exec: {command: login}}}
            """);
    Path third = write("c", "{current-context: other, users: [{name: u, user: {token: t}}]}");
    KubeConfig merged =
        KubeConfig.loadAll(
            List.of(directory.resolve("missing"), first, write("d", ""), second, third));
    Connection connection = merged.connection();
    assertThat(connection.server()).hasHost("a");
    assertThat(connection.authority())
        .isEqualTo(new PemSource.File(first.resolveSibling("ca.crt")));
    assertThat(connection.tokenFile()).isEqualTo(second.resolveSibling("token"));
    assertThat(connection.token()).isNull();
    assertThat(merged.namespace()).isEqualTo("shop");
    assertThat(merged.yaml())
        .contains("command: " + second.resolveSibling("bin/login"), "command: login");
  }

  @Test
  void namesInvalidFile() throws IOException {
    Path invalid = write("b", "users: [3]");
    List<Path> files = List.of(write("a", ""), invalid);
    assertThatThrownBy(() -> KubeConfig.loadAll(files))
        .hasMessage("kubeconfig " + invalid + ": an entry of users is not a mapping");
  }
}
