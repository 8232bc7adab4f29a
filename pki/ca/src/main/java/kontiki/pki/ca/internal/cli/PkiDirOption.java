package kontiki.pki.ca.internal.cli;

import java.nio.file.Path;
import picocli.CommandLine.Option;

/** The {@code --dir} option. */
public final class PkiDirOption {
  @Option(
      names = "--dir",
      paramLabel = "DIR",
      defaultValue = "/var/lib/kontiki/pki",
      description = "Certificate directory (default: ${DEFAULT-VALUE}).")
  private Path directory = Path.of("/var/lib/kontiki/pki");

  public Path path() {
    return directory;
  }
}
