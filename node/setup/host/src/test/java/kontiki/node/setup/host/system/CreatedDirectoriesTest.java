package kontiki.node.setup.host.system;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CreatedDirectoriesTest {
  @Test
  void deletesOnlyWhatWasMissingAndIsEmpty(@TempDir Path root) throws IOException {
    Path existing = Files.createDirectories(root.resolve("etc/cni"));
    List<Path> wanted =
        List.of(existing.resolve("net.d"), root.resolve("opt/cni/bin"), root.resolve("log/pods"));
    var created = new CreatedDirectories(root.resolve("record"));
    for (int start = 0; start < 2; start++) {
      created.recordMissing(wanted);
      for (Path directory : wanted) {
        Files.createDirectories(directory);
      }
    }
    Path theirs = Files.writeString(root.resolve("log/pods/theirs"), "");

    created.deleteEmpty();

    assertThat(existing).isEmptyDirectory();
    assertThat(root.resolve("opt")).doesNotExist();
    assertThat(theirs).exists();
  }
}
