package kontiki.node.setup.spec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import kontiki.base.platform.FileOperations;
import kontiki.base.platform.Platform;
import kontiki.orchestrator.client.KubeConfig;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class UserKubeconfigTest {

  private static final KubeConfig ADDED =
      KubeConfig.of("kontiki", "kontiki", "https://127.0.0.1:6443", "ca", "cert", "key");

  private static final String OTHERS =
      """
      # my clusters
      apiVersion: v1
      kind: Config
      current-context: work
      contexts:
      - name: work
        context: {cluster: work, user: me}
      clusters:
      - name: work
        cluster: {server: "https://work:6443"}
      users:
      - name: me
        user: {token: secret}
      """;

  @TempDir private Path directory;
  private Path file;

  @BeforeEach
  void place() {
    file = directory.resolve(".kube/config");
  }

  private void choose(String context) throws IOException {
    KubeConfig.load(file).withCurrentContext(context).write(file);
  }

  private static String withCurrent(String text, String context) {
    return text.replace("current-context: work", "current-context: \"" + context + "\"");
  }

  private UserKubeconfig existing(String text) throws IOException {
    Files.createDirectories(file.getParent());
    return new UserKubeconfig(Files.writeString(file, text));
  }

  @Test
  void removalKeepsTheContextThatTheUserHasChosenSince() throws IOException {
    String original =
        OTHERS.replace("contexts:\n", "contexts:\n- {name: staging, context: {cluster: work}}\n");
    UserKubeconfig user = existing(original);
    user.merge(ADDED, List.of());
    choose("staging");

    assertThat(user.remove("kontiki")).isFalse();

    assertThat(file).hasContent(withCurrent(original, "staging"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"missing", "", OTHERS, "{current-context: a, contexts: [{name: a}]}"})
  void removingTheCurrentContextSelectsNoOtherCluster(String first) throws IOException {
    Path second = Files.writeString(directory.resolve("second"), OTHERS.replace("work", "prod"));
    List<Path> files = List.of(file, second);
    UserKubeconfig user = first.equals("missing") ? new UserKubeconfig(file) : existing(first);
    user.merge(ADDED, List.of());

    assertThat(user.remove("kontiki", files)).isTrue();

    KubeConfig merged = KubeConfig.loadAll(files);
    assertThat(merged.currentContext()).isEqualTo("kontiki");
    assertThat(merged.contexts()).contains("prod").doesNotContain("kontiki");
  }

  @Test
  void addingAtBootSelectsNothing() throws IOException {
    existing(OTHERS).add(ADDED, List.of());
    assertThat(KubeConfig.load(file).contexts()).containsExactly("work", "kontiki");
    assertThat(KubeConfig.load(file).currentContext()).isEqualTo("work");
  }

  @Test
  void keepsTheNamespaceOfTheContext() throws IOException {
    UserKubeconfig user = new UserKubeconfig(file);
    user.merge(ADDED, List.of());
    String context = "{name: kontiki, context: {cluster: kontiki, user: kontiki, namespace: shop}}";
    KubeConfig.load(file)
        .merge(KubeConfig.parse("contexts: [" + context + "]", directory))
        .write(file);

    user.renew(ADDED);
    assertThat(user.merge(ADDED, List.of())).isFalse();

    assertThat(KubeConfig.load(file).namespace()).isEqualTo("shop");
  }

  @Test
  void renewsOnlyACopyFromTheSameCluster() throws IOException {
    String old = "-----BEGIN CERTIFICATE-----\nb2xk\n-----END CERTIFICATE-----\n";
    String next = old.replace("b2xk", "bmV3");
    KubeConfig admin =
        KubeConfig.of("kontiki", "kontiki", "https://a:6443", next + old, "c2", "k2");
    KubeConfig.of("kontiki", "kontiki", "https://b:6443", old, "c1", "k1").write(file);
    new UserKubeconfig(file).renewCopy(admin);
    assertThat(KubeConfig.load(file).connection())
        .isEqualTo(
            KubeConfig.of("kontiki", "kontiki", "https://b:6443", next + old, "c2", "k2")
                .connection());

    KubeConfig other =
        KubeConfig.of(
            "kontiki", "kontiki", "https://a:6443", old.replace("b2xk", "eA=="), "c", "k");
    other.write(file);
    new UserKubeconfig(file).renewCopy(admin);
    assertThat(file).hasContent(other.yaml());
  }

  @Test
  void createsAndRemovesMissingFile() throws IOException {
    new UserKubeconfig(file).merge(ADDED, List.of());
    assertThat(KubeConfig.load(file).currentContext()).isEqualTo("kontiki");
    assertThat(PosixFilePermissions.toString(Platform.files().permissions(file)))
        .isEqualTo("rw-------");
    new UserKubeconfig(file).remove("kontiki");
    assertThat(file).doesNotExist();
  }

  @Test
  void preservesOtherEntriesAndRestoresFile() throws IOException {
    Files.createDirectories(file.getParent());
    Files.writeString(file, OTHERS);
    new UserKubeconfig(file).merge(ADDED, List.of());
    new UserKubeconfig(file).merge(ADDED, List.of());
    assertThat(KubeConfig.load(file).contexts()).containsExactly("work", "kontiki");
    assertThat(directory.resolve(".kube/config.before-kontiki")).hasContent(OTHERS);
    choose("work");
    assertThat(new UserKubeconfig(file).remove("kontiki")).isFalse();
    assertThat(Files.readString(file)).isEqualTo(OTHERS);
    assertThat(directory.resolve(".kube/config.before-kontiki")).doesNotExist();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "# nothing yet\n",
        "kind: Config\n",
        "clusters: null\ncontexts: null\nusers: null\n",
        "clusters: []\ncontexts: []\nusers: []\n"
      })
  void restoresFileWithoutEntries(String original) throws IOException {
    Files.createDirectories(file.getParent());
    Files.writeString(file, original);

    new UserKubeconfig(file).merge(ADDED, List.of());
    new UserKubeconfig(file).remove("kontiki");

    assertThat(Files.readString(file)).isEqualTo(original);
    assertThat(directory.resolve(".kube/config.before-kontiki")).doesNotExist();
  }

  @Test
  void backupAndRenewedFileStayPrivate() throws IOException {
    Files.createDirectories(file.getParent());
    Platform.files().setPermissions(Files.writeString(file, OTHERS), FileOperations.PRIVATE_FILE);
    new UserKubeconfig(file).merge(ADDED, List.of());
    new UserKubeconfig(file)
        .renew(KubeConfig.of("kontiki", "kontiki", "https://127.0.0.1:7443", "ca", "cert", "key"));
    assertThat(KubeConfig.load(file).server()).hasPort(7443);
    for (Path path : List.of(file, file.resolveSibling("config.before-kontiki"))) {
      assertThat(Platform.files().permissions(path)).isEqualTo(FileOperations.PRIVATE_FILE);
    }
  }

  @Test
  void keepsEntriesAddedLater() throws IOException {
    Files.createDirectories(file.getParent());
    Files.writeString(file, OTHERS);
    UserKubeconfig user = new UserKubeconfig(file);
    user.merge(ADDED, List.of());
    KubeConfig more = KubeConfig.of("new", "new", "https://new:6443", "ca", "cert", "key");
    KubeConfig.load(file).merge(more).write(file);
    user.remove("kontiki");
    assertThat(KubeConfig.load(file).contexts()).containsExactly("work", "new");
    assertThat(directory.resolve(".kube/config.before-kontiki")).hasContent(OTHERS);
  }

  @Test
  void rejectsCorruptFileWithoutChangingIt() throws IOException {
    Files.createDirectories(file.getParent());
    Files.writeString(file, "not: [yaml");
    UserKubeconfig user = new UserKubeconfig(file);
    assertThatThrownBy(() -> user.check("kontiki"))
        .isInstanceOf(IOException.class)
        .hasMessageContaining(file + " is not a valid kubeconfig");
    assertThatThrownBy(() -> user.merge(ADDED, List.of())).isInstanceOf(IOException.class);
    assertThatThrownBy(() -> user.remove("kontiki")).isInstanceOf(IOException.class);
    assertThat(file).hasContent("not: [yaml");
    assertThat(directory.resolve(".kube/config.before-kontiki")).doesNotExist();
  }

  @ParameterizedTest
  @CsvSource({"kontiki, kontiki-east", "kontiki-east, kontiki"})
  void restoresFileWithTheLastCluster(String first, String last) throws IOException {
    Files.createDirectories(file.getParent());
    Files.writeString(file, OTHERS);
    UserKubeconfig user = new UserKubeconfig(file);
    user.merge(ADDED, List.of());
    user.merge(
        KubeConfig.of(
            "kontiki-east", "kontiki-east", "https://127.0.0.1:6543", "ca", "cert", "key"),
        List.of("kontiki"));

    user.remove(first);
    assertThat(KubeConfig.load(file).contexts()).containsExactly("work", last);
    assertThat(KubeConfig.load(file).currentContext()).isEqualTo("kontiki-east");
    user.remove(last);
    assertThat(Files.readString(file)).isEqualTo(withCurrent(OTHERS, "kontiki-east"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"work", "kontiki"})
  void neverReplacesOrRemovesAnotherClusterOfTheSameName(String context) throws IOException {
    String original =
        OTHERS
            .replace("work\n  context:", "CONTEXT\n  context:")
            .replace("work", "kontiki")
            .replace("CONTEXT", context);
    Files.createDirectories(file.getParent());
    Files.writeString(file, original);

    assertThatThrownBy(() -> new UserKubeconfig(file).merge(ADDED, List.of()))
        .hasMessageContaining("already uses the name kontiki");
    new UserKubeconfig(file).renew(ADDED);
    new UserKubeconfig(file).remove("kontiki");

    assertThat(file).hasContent(original);
  }

  @Test
  @DisabledOnOs(OS.WINDOWS)
  void restoresTheTargetOfALink() throws IOException {
    Path target = Files.writeString(directory.resolve("target"), OTHERS);
    Path link = Files.createSymbolicLink(directory.resolve("link"), target);
    new UserKubeconfig(link).merge(ADDED, List.of());
    new UserKubeconfig(link).remove("kontiki");
    assertThat(link).isSymbolicLink();
    assertThat(target).hasContent(withCurrent(OTHERS, "kontiki"));
  }

  @Test
  void keepsAFileThatHasOnlyTheUsersCredentials() throws IOException {
    new UserKubeconfig(file).merge(ADDED, List.of());
    KubeConfig user = KubeConfig.parse("users: [{name: me, user: {token: secret}}]", directory);
    KubeConfig.load(file).merge(user).write(file);
    new UserKubeconfig(file).remove("kontiki");
    assertThat(file).content().contains("secret");
  }

  @Test
  @DisabledOnOs(OS.WINDOWS)
  void refusesADevice() {
    assertThatThrownBy(() -> new UserKubeconfig(Path.of("/dev/null")).check("kontiki"))
        .hasMessageContaining("not a regular file");
  }
}
