package kontiki.orchestrator.compose.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FileCopierTest {
  @Test
  void neverWritesThroughALinkFromAnEarlierCopy(@TempDir Path directory) throws IOException {
    Path outside = Files.createDirectory(directory.resolve("outside"));
    Path secret = Files.writeString(outside.resolve("file"), "kept");
    Path first = Files.createDirectory(directory.resolve("first"));
    Files.createSymbolicLink(first.resolve("directory"), outside);
    Files.createSymbolicLink(first.resolve("file"), secret);
    Path target = directory.resolve("target");
    FileCopier.move(first, target);
    assertThat(target.resolve("directory")).isSymbolicLink();

    Path second = Files.createDirectory(directory.resolve("second"));
    Files.writeString(second.resolve("file"), "new");
    FileCopier.move(second, target);
    assertThat(target.resolve("file")).hasContent("new");

    Files.writeString(Files.createDirectory(second.resolve("directory")).resolve("file"), "new");
    assertThatThrownBy(() -> FileCopier.move(second, target))
        .hasMessageContaining("cannot replace");
    assertThat(secret).hasContent("kept");
  }
}
