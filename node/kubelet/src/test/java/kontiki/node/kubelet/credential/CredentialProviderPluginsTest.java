package kontiki.node.kubelet.credential;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import kontiki.node.cri.pb.AuthConfig;
import kontiki.node.kubelet.settings.KubeletSettings.PluginPaths;
import kontiki.orchestrator.client.memory.SteppingClock;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CredentialProviderPluginsTest {
  private static final String CONFIGURATION =
      """
      apiVersion: kubelet.config.k8s.io/v1
      kind: CredentialProviderConfig
      providers:
      - name: login
        apiVersion: credentialprovider.kubelet.k8s.io/v1
        matchImages: ["*.registry.example", "cloud.example:5000/team"]
        defaultCacheDuration: 1h
        args: [token]
        env: [{name: REGION, value: north}]
      """;

  @TempDir private Path directory;
  private final SteppingClock clock = new SteppingClock();

  @BeforeEach
  void writePlugin() throws IOException {
    Path program = directory.resolve("login");
    // The plugin responds with its argument, its environment variable and its invocation count.
    Files.writeString(
        program,
        """
        #!/bin/sh
        cd "$(dirname "$0")"
        cat >> questions
        echo >> questions
        if tail -n 1 questions | grep -q /slow; then read line < pipe; fi
        cat <<END
        {"kind": "CredentialProviderResponse", "apiVersion": "credentialprovider.kubelet.k8s.io/v1",
         "cacheKeyType": "$(cat key)", "cacheDuration": "10m",
         "auth": {"*.registry.example": {"username": "$1-$REGION",
                                         "password": "$(wc -l < questions)"},
                  "other.example": {"username": "x", "password": "y"}}}
        END
        """);
    Files.setPosixFilePermissions(program, PosixFilePermissions.fromString("rwx------"));
  }

  private CredentialProviderPlugins open(String configuration) throws IOException {
    Path file = Files.writeString(directory.resolve("config.yaml"), configuration);
    return CredentialProviderPlugins.open(
        new PluginPaths(file, directory),
        new CredentialProviderPlugins.ServiceAccounts(
            pod ->
                new ObjectMetaBuilder()
                    .withUid(pod.getSpec().getServiceAccountName())
                    .withAnnotations(
                        pod.getSpec().getServiceAccountName().equals("plain")
                            ? Map.of()
                            : Map.of("role", "pull", "unlisted", "x"))
                    .build(),
            (pod, audience) -> pod.getMetadata().getName() + "@" + audience),
        clock);
  }

  private static String of(CredentialProviderPlugins programs, String image) {
    List<AuthConfig> found = programs.of(podIn("default"), image);
    return found.isEmpty()
        ? "none"
        : found.getFirst().getUsername() + " " + found.getFirst().getPassword();
  }

  @Test
  void invokesPluginForMatchingImagesAndCachesResponse() throws IOException {
    Files.writeString(directory.resolve("key"), "Registry");
    CredentialProviderPlugins programs = open(CONFIGURATION);
    assertThat(of(programs, "nginx")).isEqualTo("none");
    assertThat(directory.resolve("questions")).doesNotExist();
    assertThat(of(programs, "a.registry.example/web:1")).isEqualTo("token-north 1");
    assertThat(directory.resolve("questions"))
        .content()
        .contains("\"image\":\"a.registry.example/web:1\"")
        .contains("\"kind\":\"CredentialProviderRequest\"");
    assertThat(of(programs, "a.registry.example/db:1")).as("kept").isEqualTo("token-north 1");
    assertThat(of(programs, "b.registry.example/web:1")).isEqualTo("token-north 2");
    clock.advance(Duration.ofMinutes(10));
    assertThat(of(programs, "a.registry.example/web:1")).isEqualTo("token-north 3");
    assertThat(of(programs, "cloud.example:5000/team/web"))
        .as("an image that no provider matches")
        .isEqualTo("none");
  }

  @Test
  void failingPluginProvidesNoCredentials() throws IOException {
    Files.writeString(directory.resolve("key"), "Nobody");
    assertThat(of(open(CONFIGURATION), "a.registry.example/web:1")).isEqualTo("none");
    Files.writeString(directory.resolve("login"), "#!/bin/sh\nexit 3\n");
    assertThat(of(open(CONFIGURATION), "a.registry.example/web:1")).isEqualTo("none");
  }

  @ParameterizedTest(name = "{0} -> {1}")
  @CsvSource(
      delimiter = '|',
      value = {
        "name: login|name: ../login|is not a valid file name",
        "name: login|name: logout|is missing or not executable",
        "kubelet.k8s.io/v1|kubelet.k8s.io/v9|apiVersion: unknown version",
        "1h|soon|defaultCacheDuration: a duration is required",
        "args:|tokenAttributes: {requireServiceAccount: true}\\n"
            + "  args:|serviceAccountTokenAudience: Required",
      })
  void reportsInvalidConfiguration(String part, String other, String message) {
    assertThatThrownBy(() -> open(CONFIGURATION.replace(part, other.replace("\\n", "\n"))))
        .isInstanceOf(IOException.class)
        .hasMessageContaining(message);
  }

  @ParameterizedTest
  @CsvSource({"Token, 1 1 2 3 - -", "ServiceAccount, 1 1 1 2 - -"})
  void cachesCredentialsOfAServiceAccountOnlyForIt(String cacheType, String calls)
      throws IOException {
    Files.writeString(directory.resolve("key"), "Global");
    CredentialProviderPlugins plugins =
        open(
            CONFIGURATION
                + "  tokenAttributes: {serviceAccountTokenAudience: registry,"
                + " requireServiceAccount: true, requiredServiceAccountAnnotationKeys: [role],"
                + " cacheType: "
                + cacheType
                + "}");

    assertThat(
            Stream.of("a:one", "a:one", "b:one", "c:two", "d:plain", "e:")
                .map(names ->
                    new PodBuilder()
                        .withNewMetadata()
                        .withName(names.substring(0, 1))
                        .endMetadata()
                        .withNewSpec()
                        .withServiceAccountName(names.substring(2))
                        .endSpec()
                        .build())
                .map(pod ->
                    plugins.of(pod, "a.registry.example/web").stream()
                        .map(AuthConfig::getPassword)
                        .findFirst()
                        .orElse("-")))
        .containsExactly(calls.split(" ", -1));
    assertThat(directory.resolve("questions"))
        .content()
        .contains("\"serviceAccountToken\":\"a@registry\"", "{\"role\":\"pull\"}");
  }

  @Test
  void slowPluginCallDelaysOnlyItsNamespace() throws Exception {
    Files.writeString(directory.resolve("key"), "Image");
    Path pipe = directory.resolve("pipe");
    assertThat(new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor()).isZero();
    CredentialProviderPlugins plugins =
        open(
            CONFIGURATION
                + "  tokenAttributes: {serviceAccountTokenAudience: registry,"
                + " requireServiceAccount: true, cacheType: Token}");
    var slow = new FutureTask<>(() -> plugins.of(podIn("one"), "a.registry.example/slow"));
    Thread.startVirtualThread(slow);

    // Opening waits for the plugin, which then waits until the pipe is closed.
    try (var _ = Files.newOutputStream(pipe)) {
      assertThat(plugins.of(podIn("two"), "a.registry.example/web")).hasSize(1);
    }

    assertThat(slow.get()).as("the call that must not have timed out").hasSize(1);
  }

  private static Pod podIn(String namespace) {
    return new PodBuilder()
        .withNewMetadata()
        .withNamespace(namespace)
        .endMetadata()
        .withNewSpec()
        .withServiceAccountName(namespace)
        .endSpec()
        .build();
  }

  @Test
  void fullCacheDropsResponsesOfTheLargestNamespace() throws IOException {
    Files.writeString(
        directory.resolve("login"),
        """
        #!/bin/sh
        printf '{"kind": "CredentialProviderResponse", "cacheKeyType": "Image",
          "apiVersion": "credentialprovider.kubelet.k8s.io/v1",
          "auth": {"*.registry.example": {"username": "pid", "password": "%s"}}}' $$
        """);
    CredentialProviderPlugins plugins = open(CONFIGURATION);
    String early = of(plugins, "a.registry.example/early");
    List<AuthConfig> oldest = plugins.of(podIn("busy"), "a.registry.example/0");
    clock.advance(Duration.ofSeconds(1));
    for (int i = 1; i < 512; i++) {
      plugins.of(podIn("busy"), "a.registry.example/" + i);
    }
    String late = of(plugins, "a.registry.example/late");

    assertThat(of(plugins, "a.registry.example/late")).isEqualTo(late);
    assertThat(of(plugins, "a.registry.example/early")).isEqualTo(early);
    assertThat(plugins.of(podIn("busy"), "a.registry.example/0")).isNotEqualTo(oldest);
  }
}
