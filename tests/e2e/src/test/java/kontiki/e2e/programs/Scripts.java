package kontiki.e2e.programs;

import java.nio.file.Path;
import java.util.List;
import kontiki.e2e.fixture.LocalCommands;

/** Calls the repository's scripts that install or build what a test needs. */
public final class Scripts {
  private Scripts() {}

  /** Writes an image archive that has these Debian packages, and a user "app" with UID 1000. */
  public static void buildImage(String name, Path archive, String... debianPackages) {
    List<String> command = List.of(path("tests/tools/installing/image"), name, archive.toString());
    LocalCommands.run(LocalCommands.concat(command, debianPackages).toArray(String[]::new))
        .succeeds();
  }

  private static String path(String script) {
    return LocalCommands.ROOT.resolve(script).toString();
  }
}
