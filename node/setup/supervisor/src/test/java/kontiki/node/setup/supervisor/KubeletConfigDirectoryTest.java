package kontiki.node.setup.supervisor;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import kontiki.node.kubelet.pressure.EvictionSignal;
import kontiki.node.kubelet.settings.KubeletConfigFlags;
import kontiki.node.kubelet.settings.KubeletSettings;
import kontiki.node.setup.spec.ClusterSpec;
import kontiki.node.setup.spec.KubeletConfigDirectory;
import kontiki.node.setup.spec.ProcessMode;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.pki.ca.PkiDirectory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** Tests that files which users put in a node's directory reach its kubelet. */
class KubeletConfigDirectoryTest {
  @TempDir Path directory;

  /**
   * Parses the settings as the kubelet does, from the command line that the supervisor gives it.
   */
  private static KubeletSettings settings(ClusterSpec spec) throws IOException {
    List<String> command =
        new ProcessTopology(spec, PkiDirectory.empty(spec.layout().pki()))
            .processes().stream()
                .filter(process -> process.name().equals("kn1/kubelet"))
                .findFirst()
                .orElseThrow()
                .command();
    KubeletConfigFlags flags = new KubeletConfigFlags();
    new CommandLine(flags)
        .setUnmatchedArgumentsAllowed(true)
        .parseArgs(command.toArray(String[]::new));
    return flags.read(flags.loadFiles());
  }

  @Test
  void userFilesOverrideDefaults() throws IOException {
    ClusterSpec spec =
        new ClusterSpec("i", "m", directory, 1, 1, ProcessMode.SEPARATE, Optional.empty());
    KubeletConfigDirectory kubelet = new KubeletConfigDirectory(spec, "kn1");
    Path own = directory.resolve("node-settings/kn1");
    kubelet.prepare();
    ClusterLocator.checkDataDirectory(directory);
    KubeletSettings plain = settings(spec);
    assertThat(plain.pods().staticPods()).contains(own.resolve("manifests"));
    assertThat(plain.resources().pressure().hardThreshold(EvictionSignal.NODE_DISK, 1L << 40))
        .isEqualTo(1L << 30);
    assertThat(plain.resources().pressure().hardThreshold(EvictionSignal.NODE_INODES, 1000))
        .isEqualTo(50);
    assertThat(plain.resources().pressure().hardThreshold(EvictionSignal.IMAGE_INODES, 1000))
        .isEqualTo(50);
    assertThat(plain.images().credentialProviders()).isEmpty();

    kubelet.saveKubeadmConfig(
        KubeletConfigDirectory.document(
            JsonObject.of("shutdownGracePeriod", "40s", "evictionPressureTransitionPeriod", "1m")));
    Files.writeString(
        own.resolve("kubelet.conf.d/mine.conf"),
        KubeletConfigDirectory.document(JsonObject.of("evictionPressureTransitionPeriod", "2m")));
    Files.createFile(own.resolve("credential-providers.yaml"));
    kubelet.prepare();
    KubeletSettings changed = settings(spec);
    assertThat(changed.resources().pressure().transitionPeriod()).hasMinutes(2);
    assertThat(changed.images().credentialProviders()).isPresent();
    assertThat(kubelet.shutdownGracePeriod()).hasSeconds(40);
  }
}
