package kontiki.node.proxy.network;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Optional;
import kontiki.base.files.DurableFiles;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonObject;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CniConfigFilesTest {
  @TempDir private Path dir;
  private Path runtime;
  private Path standard;
  private CniConfigFiles files;

  @BeforeEach
  void writeBuiltInNetwork() throws IOException {
    runtime = dir.resolve("runtime").resolve(CniConfigFiles.NAME);
    standard = dir.resolve("net.d").resolve(CniConfigFiles.STANDARD_NAME);
    files = new CniConfigFiles(dir.resolve("runtime"), dir.resolve("net.d"));
    files.write(builtIn(0), Optional.empty());
  }

  private static String builtIn(int mtu) {
    return CniConfiguration.render(List.of("10.244.1.0/24"), Path.of("/ipam"), mtu);
  }

  private static String appendPlugin(Path file) throws IOException {
    JsonObject config = Json.parseObject(Files.readAllBytes(file));
    config.ensureList("plugins").add(JsonObject.of("type", "mesh"));
    Files.write(file, Json.write(config));
    return Json.writeText(config);
  }

  private static List<String> types(Path file) throws IOException {
    return ExternalCniPlugin.of(Files.readAllBytes(file)).binaries();
  }

  private static Optional<ExternalCniPlugin> plugin(String text) {
    return Optional.of(ExternalCniPlugin.of(text.replace('\'', '"').getBytes(UTF_8)));
  }

  @Test
  void onlyTheOwnerCanReadTheFilesAlsoAfterAnUpgrade() throws IOException {
    for (Path file : List.of(runtime, standard)) {
      assertThat(Files.getPosixFilePermissions(file)).isEqualTo(DurableFiles.OWNER_ONLY);
      Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r--r--"));
      files.write(builtIn(0), Optional.empty());
      assertThat(Files.getPosixFilePermissions(file)).isEqualTo(DurableFiles.OWNER_ONLY);
    }
  }

  @Test
  void keepsChainedPluginUntilItsAgentRemovesIt() throws IOException {
    String agents = appendPlugin(standard);
    files.write(builtIn(0), Optional.empty());
    assertThat(standard).as("an agent would react to a rewrite").hasContent(agents);
    assertThat(types(runtime)).containsExactly("bridge", "portmap", "mesh");

    files.write(builtIn(1400), Optional.empty());
    assertThat(standard).hasSameTextualContentAs(runtime).content().contains("1400", "mesh");

    Files.writeString(standard, builtIn(1400));
    files.write(builtIn(1400), Optional.empty());
    assertThat(types(runtime)).containsExactly("bridge", "portmap");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "{\"name", "[]"})
  void partlyWrittenFileChangesNothing(String text) throws IOException {
    appendPlugin(standard);
    files.write(builtIn(0), Optional.empty());
    Files.writeString(standard, text);

    files.write(builtIn(0), Optional.empty());

    assertThat(standard).hasContent(text);
    assertThat(types(runtime)).contains("mesh");
  }

  @Test
  void runtimeIsConfiguredIfStandardDirectoryCannotBeWritten() throws IOException {
    Path file = Files.createFile(dir.resolve("file"));
    new CniConfigFiles(dir.resolve("runtime"), file).write(builtIn(1400), Optional.empty());
    assertThat(runtime).content().contains("1400");
  }

  @Test
  void oneDirectoryKeepsChainedPluginsButNoReplacement() throws IOException {
    files = new CniConfigFiles(dir.resolve("runtime"), dir.resolve("runtime"));
    appendPlugin(runtime);
    files.write(builtIn(0), Optional.empty());
    assertThat(types(runtime)).contains("mesh");

    files.write(builtIn(0), plugin("{'name': 'cbr0', 'type': 'flannel'}"));
    files.write(builtIn(0), Optional.empty());
    assertThat(types(runtime)).containsExactly("bridge", "portmap");
  }

  @Test
  void standardFileIsRemovedOnlyForPluginThatReplacesTheNetwork() throws IOException {
    String multus = "{'name': 'multus-cni-network', 'type': 'multus', %s}";
    for (String delegate :
        List.of(
            "'delegates': [" + builtIn(0) + "]",
            "'clusterNetwork': '/host/etc/cni/net.d/11-kontiki.conflist'")) {
      files.write(builtIn(0), plugin(multus.formatted(delegate)));
      assertThat(types(runtime)).containsExactly("multus");
      assertThat(types(standard)).containsExactly("bridge", "portmap");
    }

    files.write(builtIn(0), plugin("{'name': 'cbr0', 'type': 'flannel'}"));
    assertThat(types(runtime)).containsExactly("flannel");
    assertThat(standard).doesNotExist();
  }
}
