package kontiki.e2e.support;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import kontiki.e2e.fixture.LocalCommands;

/**
 * An image that is built from Debian packages, with a user whose ID is 1000.
 *
 * @param command the shell command that it runs, without double quotes, or empty for none
 */
public record DebianImage(String name, String command, List<String> packages) {
  /** Returns the path of its archive, which is kept in target/e2e-images for later runs. */
  public String archive() {
    Path directory = LocalCommands.ROOT.resolve("target/e2e-images");
    Path file = directory.resolve("%08x.tar".formatted(toString().hashCode()));
    if (!Files.exists(file)) {
      String partial = file + ".partial";
      List<String> environment =
          command.isEmpty()
              ? List.of("env", "-u", "COMMAND")
              : List.of("env", "COMMAND=" + command);
      List<String> build =
          LocalCommands.concat(
              environment, LocalCommands.ROOT + "/tests/tools/installing/image", name, partial);
      LocalCommands.run("mkdir", "-p", directory.toString()).succeeds();
      LocalCommands.run(Duration.ofMinutes(10), "", LocalCommands.concat(build, packages))
          .succeeds();
      LocalCommands.run("mv", partial, file.toString()).succeeds();
    }
    return file.toString();
  }
}
