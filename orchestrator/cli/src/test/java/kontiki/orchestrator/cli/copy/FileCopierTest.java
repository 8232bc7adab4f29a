package kontiki.orchestrator.cli.copy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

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

  /** Returns a container that is a directory of this host. */
  private static FileCopier copier(
      Path workingDirectory, UnaryOperator<List<String>> actualCommand) {
    return new FileCopier(
        (command, input, output) -> {
          Process process =
              new ProcessBuilder(actualCommand.apply(command))
                  .directory(workingDirectory.toFile())
                  .redirectError(ProcessBuilder.Redirect.DISCARD)
                  .start();
          try (OutputStream in = process.getOutputStream()) {
            in.write(input == null ? new byte[0] : input.readAllBytes());
          }
          output.write(process.getInputStream().readAllBytes(), false);
          if (process.onExit().join().exitValue() != 0) {
            throw new IOException("the command failed");
          }
        },
        false);
  }

  @Test
  void copiesBothWaysAsKubectlDoes(@TempDir Path directory) throws Exception {
    Path site = Files.createDirectory(directory.resolve("site"));
    Files.writeString(site.resolve("index"), "hello");
    Files.createSymbolicLink(site.resolve("link"), Path.of("index"));
    Path container = Files.createDirectory(directory.resolve("container"));
    FileCopier copier = copier(container, command -> command);

    copier.upload(site.toString(), "./www", false);
    copier.upload(site.toString(), "./www", false);
    assertThat(container.resolve("www/site/link")).isSymbolicLink().hasContent("hello");

    Path target = directory.toRealPath().resolve("new/copy");
    List<Path> skipped = new ArrayList<>();
    copier.downloadWithoutLinks("./www/site", target, skipped::add);
    copier.downloadWithoutLinks("./www/site", target, skipped::add);
    assertThat(target.toFile().list()).containsExactly("index");
    assertThat(skipped).containsOnly(target.resolve("link"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "tar -cPf - --transform 's,.*,../../../outside/file,' new",
        "tar -cPf - --transform \"s,.*,$PWD/../outside/file,\" new",
        "ln -s \"$PWD/../outside\" link && tar -cPf - --transform 's,^new,link/file,' link new"
      })
  void neverWritesOutsideTheTarget(String archive, @TempDir Path directory) throws Exception {
    Path outside =
        Files.writeString(
            Files.createDirectory(directory.resolve("outside")).resolve("file"), "kept");
    Path container = Files.createDirectory(directory.resolve("container"));
    Files.writeString(container.resolve("new"), "overwritten");
    Path target = Files.createDirectory(directory.resolve("target"));
    FileCopier copier = copier(container, _ -> List.of("sh", "-c", archive));

    Throwable failure = catchThrowable(() -> copier.downloadWithoutLinks("./.", target, _ -> {}));

    assertThat(outside).hasContent("kept");
    assertThat(directory.toFile().list()).containsOnly("outside", "container", "target");
    if (failure != null) {
      assertThat(failure).hasMessageContaining("tar failed on this host");
    }
  }

  /** On Windows, a backslash separates directories, and a colon follows a drive. */
  @ParameterizedTest
  @ValueSource(strings = {"..\\..\\..\\file", "site\\..\\..\\file", "C:\\file", "C:file"})
  void aWindowsPathInAnArchiveStaysInsideTheTarget(String name, @TempDir Path directory)
      throws Exception {
    Path container = Files.createDirectory(directory.resolve("container"));
    Files.writeString(container.resolve(name), "new");
    Path target = Files.createDirectories(directory.resolve("parent/target"));

    copier(container, command -> command).downloadWithoutLinks("./.", target, _ -> {});

    assertThat(target.resolveSibling(".").toFile().list()).containsExactly("target");
    assertThat(target.toFile().list()).containsExactly(name);
    assertThat(target.resolve(name)).hasContent("new");
  }
}
