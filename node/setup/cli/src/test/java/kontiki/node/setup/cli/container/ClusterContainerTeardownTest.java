package kontiki.node.setup.cli.container;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.List;
import kontiki.base.cli.BackupRecord;
import kontiki.base.cli.DataLoss;
import kontiki.base.cli.DataLoss.LastBackup;
import kontiki.node.setup.cli.up.DownCommand;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Uses a script in place of Docker, which has only the volume of the stopped cluster east. */
class ClusterContainerTeardownTest {
  /** 'run' executes the container's command on the directory 'volume' next to the script. */
  private static final String DOCKER =
      """
      #!/bin/bash
      volume=${0%/*}/volume
      case "$1 $2" in
        'volume ls') echo kontiki-east ;;
        'volume inspect') echo '[{"Labels": {"kontiki.cluster": "kontiki-east"}}]' ;;
        run*)
          [[ $* = *' --volume=kontiki-east:/var/lib/kontiki:ro '* ]] || exit 125
          [ -d "$volume" ] || { echo 'no such image' >&2; exit 125; }
          while [ "$1" != -c ]; do shift; done
          exec sh "${@//\\/var\\/lib\\/kontiki/$volume}" ;;
      esac
      """;

  @TempDir private Path directory;
  private List<String> programs = List.of();

  @BeforeEach
  void installDocker() throws IOException {
    Path docker = Files.writeString(directory.resolve("docker"), DOCKER);
    Files.setPosixFilePermissions(docker, PosixFilePermissions.fromString("rwx------"));
    programs = List.of(docker.toString());
  }

  @Test
  void listsTheSizeOfTheVolumeAndTheLastBackup() throws IOException {
    Path volume = directory.resolve("volume");
    Files.createDirectories(volume.resolve("backups"));
    Files.write(volume.resolve("data"), new byte[2 << 20]);
    assertThat(loss().items().getFirst().bytes().orElseThrow()).isBetween(2L << 20, 3L << 20);
    assertThat(loss().describe(Instant.now()))
        .contains("Last backup: none that this host knows of.");

    new BackupRecord(1000, true).write(volume);
    assertThat(loss().lastBackup()).isEqualTo(new LastBackup.Taken(Instant.ofEpochSecond(1000)));
  }

  @Test
  void listsAVolumeThatCannotBeRead() throws IOException {
    assertThat(loss().items().getFirst().bytes()).isEmpty();
    assertThat(loss().describe(Instant.now()).getLast()).contains("unknown", "no such image");
  }

  @Test
  void anUnknownNameIsAnErrorThatListsTheClusters() throws IOException {
    ClusterContainer typo = ClusterContainer.find(programs, "eats");
    assertThatThrownBy(() -> ClusterContainerTeardown.steps(typo, false, 0, new DownCommand()))
        .hasMessageContainingAll("no cluster named eats", "has east");
    assertThatThrownBy(() -> typo.run("status", List.of())).hasMessageContaining("has east");
  }

  private DataLoss loss() throws IOException {
    return ClusterContainerTeardown.loss(ClusterContainer.find(programs, "east"));
  }
}
