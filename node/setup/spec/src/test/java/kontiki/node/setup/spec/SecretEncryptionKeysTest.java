package kontiki.node.setup.spec;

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

class SecretEncryptionKeysTest {
  @TempDir Path directory;

  private ClusterSpec cluster() throws IOException {
    Files.createDirectories(directory.resolve("pki"));
    return new ClusterSpec("id", "m", directory, 1, 1, ProcessMode.SHARED, Optional.empty());
  }

  private static List<String> names(SecretEncryptionKeys keys) {
    return keys.keys().stream().map(SecretEncryptionKeys.Key::name).toList();
  }

  @Test
  void newClusterGetsOwnerOnlyKey() throws IOException {
    ClusterSpec spec = cluster();
    SecretEncryptionKeys.ensure(spec);
    Path file = SecretEncryptionKeys.path(spec.layout().pki());
    SecretEncryptionKeys made = SecretEncryptionKeys.read(file);
    assertThat(made.writeKey()).map(SecretEncryptionKeys.Key::name).contains("key1");
    assertThat(SecretEncryptionKeys.isEncryptionOff(spec.layout().pki())).isFalse();
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
        .isEqualTo("rw-------");
    assertThat(made.toString()).doesNotContain(made.keys().getFirst().secret());
    SecretEncryptionKeys.ensure(spec);
    assertThat(SecretEncryptionKeys.read(file)).isEqualTo(made);
  }

  @Test
  void clusterWithExistingDataIsUnchanged() throws IOException {
    ClusterSpec spec = cluster();
    Files.createDirectories(spec.layout().store("m1"));
    SecretEncryptionKeys.ensure(spec);
    assertThat(SecretEncryptionKeys.read(SecretEncryptionKeys.path(spec.layout().pki())))
        .isEqualTo(SecretEncryptionKeys.NONE);
    assertThat(SecretEncryptionKeys.isEncryptionOff(spec.layout().pki())).isTrue();
  }

  @Test
  void eachPhaseDecryptsPreviousPhase() {
    SecretEncryptionKeys keys = SecretEncryptionKeys.NONE;
    for (int number = 1; number <= 4; number++) {
      SecretEncryptionKeys known = keys.withNewKey();
      assertThat(known.isNewestInUse()).isFalse();
      assertThat(known.writeKey()).isEqualTo(keys.writeKey());
      SecretEncryptionKeys used = known.withNewestFirst();
      assertThat(used.isNewestInUse()).isTrue();
      assertThat(names(used)).startsWith("key" + number).hasSize(Math.min(number, 2));
      assertThat(used.keys()).containsAll(keys.writeKey().stream().toList());
      assertThat(List.of(keys.generation(), known.generation(), used.generation()))
          .isSorted()
          .doesNotHaveDuplicates();
      for (SecretEncryptionKeys each : List.of(known, used)) {
        byte[] text = each.text().getBytes(StandardCharsets.UTF_8);
        assertThat(SecretEncryptionKeys.parse(text)).isEqualTo(each);
      }
      keys = used;
    }
  }

  @Test
  void leavesForeignConfigurationUntouched() throws IOException {
    Path file = SecretEncryptionKeys.path(cluster().layout().pki());
    Files.writeString(
        file,
        """
        apiVersion: apiserver.config.k8s.io/v1
        kind: EncryptionConfiguration
        resources:
        - resources: [secrets, configmaps]
          providers: [{identity: {}}]
        """);
    assertThatThrownBy(() -> SecretEncryptionKeys.read(file))
        .isInstanceOf(IOException.class)
        .hasMessageContaining(
            "is not managed by Kontiki (its resources are not exactly [secrets])");
    assertThat(SecretEncryptionKeys.isEncryptionOff(file.getParent())).isFalse();
  }
}
