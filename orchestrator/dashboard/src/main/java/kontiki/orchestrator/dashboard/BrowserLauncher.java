package kontiki.orchestrator.dashboard;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Opens a link in the desktop's browser. Every local user can read command lines, so the browser
 * gets the name of a private file that redirects to the link.
 */
final class BrowserLauncher {
  private BrowserLauncher() {}

  static boolean hasDesktop() {
    return Stream.of("DISPLAY", "WAYLAND_DISPLAY")
        .anyMatch(name -> !System.getenv().getOrDefault(name, "").isEmpty());
  }

  /**
   * Returns at once. The file is deleted when the JVM exits.
   *
   * @param onFailure receives the cause if no browser could be started
   */
  static void open(URI link, Consumer<String> onFailure) throws IOException {
    Path page =
        Files.createTempFile(
            "kontiki-dashboard-",
            ".html",
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
    page.toFile().deleteOnExit();
    Files.writeString(page, "<meta http-equiv=\"refresh\" content=\"0;url=" + link + "\">\n");
    // In a session of its own, so that Ctrl-C does not stop the browser with the dashboard.
    var _ =
        new ProcessBuilder("setsid", "xdg-open", page.toString())
            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
            .redirectError(ProcessBuilder.Redirect.DISCARD)
            .start()
            .onExit()
            .thenAccept(opener -> {
              if (opener.exitValue() != 0) {
                onFailure.accept("xdg-open exited with code " + opener.exitValue());
              }
            });
  }
}
