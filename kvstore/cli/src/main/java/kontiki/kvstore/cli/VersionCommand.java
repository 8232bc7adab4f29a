package kontiki.kvstore.cli;

import java.io.IOException;
import java.util.Properties;
import picocli.CommandLine.Command;

@Command(name = "version", description = "Show the client version and the etcd API version.")
final class VersionCommand extends AbstractKvCommand {
  /** The etcd release whose flags and output these commands follow. */
  private static final String API_VERSION = "3.4";

  @Override
  public void execute() throws IOException {
    var properties = new Properties();
    try (var in = VersionCommand.class.getResourceAsStream("version.properties")) {
      if (in != null) {
        properties.load(in);
      }
    }
    out().line("kontiki kv version: " + properties.getProperty("version", "unknown"));
    out().line("API version: " + API_VERSION);
  }
}
