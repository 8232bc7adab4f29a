package kontiki.node.host.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SecretKeysTest {
  @TempDir Path folder;

  private ClusterSpec cluster() throws IOException {
    Files.createDirectories(folder.resolve("pki"));
    return new ClusterSpec("id", "m", folder, 1, 1, Processes.SHARED, Optional.empty());
  }

  private static List<String> names(SecretKeys keys) {
    return keys.keys().stream().map(SecretKeys.Key::name).toList();
  }

  @Test
  void aNewClusterGetsAKeyThatItsOwnerAloneReads() throws IOException {
    ClusterSpec spec = cluster();
    SecretKeys.ensure(spec);
    Path file = SecretKeys.in(spec.layout().pki());
    SecretKeys made = SecretKeys.read(file);
    assertThat(made.inUse()).map(SecretKeys.Key::name).contains("key1");
    assertThat(SecretKeys.arePlain(spec.layout().pki())).isFalse();
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
        .isEqualTo("rw-------");
    assertThat(made.toString()).doesNotContain(made.keys().getFirst().secret());
    SecretKeys.ensure(spec);
    assertThat(SecretKeys.read(file)).isEqualTo(made);
  }

  @Test
  void aClusterThatHasAStoreGoesOnAsItWas() throws IOException {
    ClusterSpec spec = cluster();
    Files.createDirectories(spec.layout().store("m1"));
    SecretKeys.ensure(spec);
    assertThat(SecretKeys.read(SecretKeys.in(spec.layout().pki()))).isEqualTo(SecretKeys.NONE);
    assertThat(SecretKeys.arePlain(spec.layout().pki())).isTrue();
  }

  @Test
  void eachPhaseCanReadWhatTheOneBeforeHasWritten() {
    SecretKeys keys = SecretKeys.NONE;
    for (int number = 1; number <= 4; number++) {
      SecretKeys known = keys.withNext();
      assertThat(known.isSettled()).isFalse();
      assertThat(known.inUse()).isEqualTo(keys.inUse());
      SecretKeys used = known.withNewestFirst();
      assertThat(used.isSettled()).isTrue();
      assertThat(names(used)).startsWith("key" + number).hasSize(Math.min(number, 2));
      assertThat(used.keys()).containsAll(keys.inUse().stream().toList());
      assertThat(List.of(keys.progress(), known.progress(), used.progress()))
          .isSorted()
          .doesNotHaveDuplicates();
      for (SecretKeys each : List.of(known, used)) {
        byte[] text = each.text().getBytes(StandardCharsets.UTF_8);
        assertThat(SecretKeys.parse(text)).isEqualTo(each);
      }
      keys = used;
    }
  }

  @Test
  void whatSomebodyElseHasWrittenIsLeftToThem() throws IOException {
    Path file = SecretKeys.in(cluster().layout().pki());
    Files.writeString(
        file,
        """
        apiVersion: apiserver.config.k8s.io/v1
        kind: EncryptionConfiguration
        resources:
        - resources: [secrets, configmaps]
          providers: [{identity: {}}]
        """);
    assertThatThrownBy(() -> SecretKeys.read(file))
        .isInstanceOf(IOException.class)
        .hasMessageContaining(
            "is not managed by Kontiki (its resources are not exactly [secrets])");
    assertThat(SecretKeys.arePlain(file.getParent())).isFalse();
  }
}
