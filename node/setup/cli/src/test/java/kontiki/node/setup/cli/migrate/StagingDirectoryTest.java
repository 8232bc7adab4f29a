package kontiki.node.setup.cli.migrate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import kontiki.node.setup.spec.ClusterDataDirLayout;
import kontiki.node.setup.supervisor.ClusterLocator;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StagingDirectoryTest {
  private ClusterDataDirLayout layout;
  private StagingDirectory staging;
  private Path key;

  /** Leaves what a migration has written when it is killed just before it writes the spec. */
  @BeforeEach
  void interrupt(@TempDir Path directory) throws IOException {
    layout = new ClusterDataDirLayout(directory.resolve("data"));
    staging = new StagingDirectory(layout);
    staging.open().close();
    Files.writeString(staging.path().resolve("converted.db"), "secrets");
    key = Files.writeString(Files.createDirectory(layout.pki()).resolve("ca.key"), "key");
    Files.createDirectories(layout.store("m1"));
  }

  @Test
  void noClusterStartsOnItAndItCanBeUndone() throws Exception {
    assertThatThrownBy(() -> ClusterLocator.checkDataDirectory(layout.root()))
        .hasMessageContaining("is not empty");
    staging.delete().action().run();
    assertThat(layout.root()).doesNotExist();
  }

  @Test
  void theNextMigrationStartsOver() throws IOException {
    staging.check();
    staging.open().close();
    assertThat(key).doesNotExist();
    assertThat(staging.path().resolve("converted.db")).doesNotExist();
  }

  @Test
  void onceTheSpecExistsOnlyTheCopiedObjectsAreDeleted() throws Exception {
    Files.writeString(layout.spec(), "{}");
    staging.delete().action().run();
    assertThat(staging.path()).doesNotExist();
    assertThat(key).exists();
    assertThat(layout.store("m1")).exists();
  }
}
