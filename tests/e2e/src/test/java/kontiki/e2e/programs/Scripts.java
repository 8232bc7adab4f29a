package kontiki.e2e.programs;

import java.nio.file.Path;
import java.util.List;
import kontiki.e2e.fixture.LocalCommands;

/** Calls the repository's scripts that install or build what a test needs. */
public final class Scripts {
  private Scripts() {}

  /** Installs the Debian package on this machine, unless the program is already there. */
  public static void installPackage(String debianPackage, String program) {
    LocalCommands.run(path("tests/tools/installing/packages"), debianPackage + "=" + program)
        .succeeds();
  }

  /** Writes an image archive that has these Debian packages, and a user "app" with UID 1000. */
  public static void buildImage(String name, Path archive, String... debianPackages) {
    List<String> command = List.of(path("tests/tools/installing/image"), name, archive.toString());
    LocalCommands.run(LocalCommands.concat(command, debianPackages).toArray(String[]::new))
        .succeeds();
  }

  /** Returns the command that runs a script of the dashboard's package.json. */
  public static List<String> npm(String... arguments) {
    return LocalCommands.concat(List.of(path("orchestrator/dashboard/scripts/npm")), arguments);
  }

  private static String path(String script) {
    return LocalCommands.ROOT.resolve(script).toString();
  }
}
