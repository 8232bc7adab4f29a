package kontiki.orchestrator.dashboard;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;

/**
 * Opens a link in the desktop's browser. Every local user can read command lines, so the browser
 * gets the name of a private file that redirects to the link.
 */
final class BrowserLauncher {
  private BrowserLauncher() {}

  static boolean hasDesktop() {
    return System.getenv("DISPLAY") != null || System.getenv("WAYLAND_DISPLAY") != null;
  }

  /** The file is deleted when the JVM exits. */
  static void open(URI link) throws IOException {
    Path page =
        Files.createTempFile(
            "kontiki-dashboard-",
            ".html",
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
    page.toFile().deleteOnExit();
    Files.writeString(page, "<meta http-equiv=\"refresh\" content=\"0;url=" + link + "\">\n");
    new ProcessBuilder("xdg-open", page.toString())
        .redirectOutput(ProcessBuilder.Redirect.DISCARD)
        .redirectError(ProcessBuilder.Redirect.DISCARD)
        .start();
  }
}
