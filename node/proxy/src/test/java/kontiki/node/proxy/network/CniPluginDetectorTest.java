package kontiki.node.proxy.network;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CniPluginDetectorTest {
  private static final PodNetworkModeWatcher PLAIN =
      PodNetworkModeWatcher.fixed(PodNetworkMode.VXLAN);
  private static final String FLANNEL =
      "{'name': 'cbr0', 'plugins': [{'type': 'flannel'}, {'type': 'portmap'}]}";

  @TempDir private Path dir;
  private CniPluginDetector plugins;

  @BeforeEach
  void setUpHost() throws IOException {
    write("standard/portmap", "");
    CniPluginDetector.prepare(dir.resolve("engine"), dir.resolve("standard"));
    plugins =
        new CniPluginDetector(dir.resolve("net.d"), dir.resolve("bin"), dir.resolve("engine"));
  }

  private Path write(String name, String text) throws IOException {
    Files.createDirectories(dir.resolve(name).getParent());
    return Files.writeString(dir.resolve(name), text.replace('\'', '"'));
  }

  @ParameterizedTest
  @CsvSource({
    "10-flannel.conflist, flannel",
    "10-calico.conflist, calico",
    "05-cilium.conflist, cilium-cni",
    "05-cilium.conf, cilium-cni"
  })
  void usesPluginFromInstallationUntilRemoval(String name, String type) throws IOException {
    String text = name.endsWith("list") ? FLANNEL : "{'name': 'cbr0', 'type': 'flannel'}";
    Path file = write("net.d/" + name, text.replace("flannel", type));
    assertThat(plugins.find(PLAIN)).isEmpty();
    write("bin/" + type, "program");
    ExternalCniPlugin found = plugins.find(PLAIN).orElseThrow();
    assertThat(found.configuration()).contains("\"plugins\":[{", "cbr0", type);
    assertThat(dir.resolve("engine/" + type)).hasContent("program");
    for (String half : List.of("", "{'name", "{}")) {
      write("net.d/" + name, half);
      assertThat(plugins.find(PLAIN)).contains(found);
      assertThat(plugins.problems()).singleElement().asString().contains(name + " is ignored");
    }
    Files.delete(file);
    assertThat(plugins.find(PLAIN)).isEmpty();
    assertThat(plugins.problems()).isEmpty();
  }

  @Test
  void pluginThatDelegatesToTheBuiltInNetworkMayUseEncryption() throws IOException {
    write("bin/multus", "");
    write("net.d/" + CniConfigFiles.NAME, "{'name': 'kontiki', 'type': 'portmap'}");
    assertThat(plugins.find(PLAIN)).isEmpty();

    write("net.d/00-multus.conf", "{'type': 'multus', 'delegates': [{'name': 'kontiki'}]}");
    assertThat(plugins.find(PodNetworkModeWatcher.fixed(PodNetworkMode.ENCRYPTED))).isPresent();
  }

  @Test
  void ignoresStaleOrUnrelatedConfigsAndKeepsEncryption() throws IOException {
    write("bin/flannel", "");
    write("net.d/87-podman-bridge.conflist", FLANNEL);
    Files.setLastModifiedTime(write("net.d/05-old.conflist", FLANNEL), FileTime.fromMillis(0));
    assertThat(plugins.find(PLAIN)).isEmpty();
    write("net.d/10-flannel.conflist", FLANNEL);
    assertThat(plugins.find(PLAIN)).isPresent();
    assertThat(plugins.find(PodNetworkModeWatcher.fixed(PodNetworkMode.ENCRYPTED))).isEmpty();
  }
}
