package kontiki.node.setup.host.registry;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.entry;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Random;
import kontiki.node.setup.host.registry.RegistrySettings.Kind;
import kontiki.node.setup.spec.NetworkSpec;
import kontiki.orchestrator.api.tree.JsonObject;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.dataformat.toml.TomlMapper;

class RegistrySettingsTest {
  @TempDir Path directory;
  private final List<String> warnings = new ArrayList<>();

  private RegistryFlagParser inputs(String standardInput) {
    return new RegistryFlagParser(
        new ByteArrayInputStream(standardInput.getBytes(UTF_8)), warnings::add);
  }

  @Test
  void readsDockerConfigAndReportsSkippedEntries() throws IOException {
    String config =
        """
        \uFEFF{"auths": {"https://index.docker.io/v1/": {"auth": "%s"},\r
          "Registry.example.com:5000": {"Username": "u", "password": "p"}, "helper.example": {}}}\r
        """
            .formatted(Base64.getEncoder().encodeToString("me:a:b".getBytes(UTF_8)) + "\\n");
    RegistrySettings settings = inputs(config).credentials("-");
    assertThat(settings.all(Kind.CREDENTIALS))
        .containsExactly(entry("docker.io", "me:a:b"), entry("registry.example.com:5000", "u:p"));
    assertThat(warnings).singleElement().asString().contains("helper.example");
    JsonObject configs = new ContainerdHostsDirectory(directory, settings).credentials();
    assertThat(configs.stringAt("registry-1.docker.io", "auth", "password")).isEqualTo("a:b");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "host=me:secret | | no such file",
        "- | me:secret | HOST=FILE",
        "host=- | secret | USER:PASSWORD",
        "- | {\"auths\": secret} | not valid JSON",
        "- | {\"credsStore\": \"secret\"} | credential helpers"
      })
  void invalidCredentialsAreNotQuoted(String flag, String input, String reason) {
    assertThatThrownBy(() -> inputs(String.valueOf(input)).credentials(flag))
        .hasMessageContaining(reason)
        .hasMessageNotContaining("secret");
  }

  @Test
  void proxyExcludesClusterAndSetsBothCases() throws IOException {
    RegistrySettings proxy =
        HttpProxyVariables.capture(
            Map.of("https_proxy", "proxy:3128", "NO_PROXY", "a.example, .b"));
    assertThat(HttpProxyVariables.forRuntime(proxy, NetworkSpec.DEVELOPMENT))
        .containsEntry("HTTPS_PROXY", "http://proxy:3128")
        .containsEntry("http_proxy", "")
        .containsEntry(
            "no_proxy",
            "a.example,.b,localhost,127.0.0.0/8,::1,10.244.0.0/16,10.96.0.0/16,10.200.0.0/24,.svc,"
                + ".cluster.local");
    assertThat(HttpProxyVariables.capture(Map.of("NO_PROXY", "a")).isEmpty()).isTrue();
    assertThatThrownBy(
            () -> HttpProxyVariables.capture(Map.of("HTTP_PROXY", "ftp://me:secret@host")))
        .hasMessageStartingWith("HTTP_PROXY: 'ftp://***@host'");
  }

  @Test
  void handWrittenFilesKeepWorking() throws IOException {
    Path own = Files.createDirectories(directory.resolve("own.example")).resolve("hosts.toml");
    Files.writeString(own, "# mine\n");
    Path ca = Files.createDirectories(directory.resolve("z.example")).resolve("ca.crt");
    Files.writeString(ca, "mine");
    RegistrySettings settings =
        inputs("")
            .insecure("own.example")
            .with(Kind.CA, "a.example", "pem")
            .withMirrors(List.of("https://z.example", "https://a.example/v2/hub"));
    ContainerdHostsDirectory hosts = new ContainerdHostsDirectory(directory, settings);
    hosts.write();
    assertThat(hosts.overrides()).containsExactly(own);
    assertThat(Files.readString(directory.resolve("docker.io/hosts.toml")))
        .containsSubsequence(
            "[host.\"https://z.example\"]",
            ca.toString(),
            "[host.\"https://a.example/v2/hub\"]",
            "kontiki-registry-ca.crt",
            "override_path = true");

    new ContainerdHostsDirectory(directory, RegistrySettings.NONE).write();
    assertThat(directory.toFile().list()).containsExactlyInAnyOrder("own.example", "z.example");
    assertThat(own).hasContent("# mine");
  }

  @Test
  void storedSettingsCannotNameAnotherDirectory() {
    byte[] stored = RegistrySettings.NONE.with(Kind.CA, "../../etc", "pem").toJson();
    assertThatThrownBy(() -> RegistrySettings.parse(stored)).hasMessageContaining("not a valid");
  }

  @Test
  void escapesAnyTextAndAcceptsOnlySafeHosts() {
    String[] pieces = {
      "a", "b.c", ":", "5000", "/", "..", "@", "http://", "[::1]", "\"", "\\", "\n", "\033", "é",
      " "
    };
    Random random = new Random(31);
    TomlMapper toml = new TomlMapper();
    int accepted = 0;
    for (int round = 0; round < 2000; round++) {
      StringBuilder built = new StringBuilder();
      random.ints(1 + random.nextInt(5), 0, pieces.length).forEach(i -> built.append(pieces[i]));
      String text = built.toString();
      String written = TomlWriter.write(JsonObject.of(text, JsonObject.of("value", text)));
      assertThat(toml.readTree(written).get(text).get("value").asString()).isEqualTo(text);
      try {
        String host = RegistryAddresses.host(text);
        assertThat(host).matches("[\\w\\[][\\w.:\\]-]*").isEqualTo(RegistryAddresses.host(host));
        accepted++;
      } catch (IllegalArgumentException refused) {
        assertThat(refused.getMessage()).doesNotContainPattern("\\p{C}");
      }
    }
    assertThat(accepted).isBetween(50, 1000);
  }
}
