package kontiki.base;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Properties;

/** The version and source commit of this program, as recorded by the build. */
public record Release(String version, String commit) {
  /** The environment variable that identifies the release a process runs. */
  public static final String VARIABLE = "KONTIKI_RELEASE";

  private static final String FILE = "/kontiki/node/host/version.properties";

  /** Returns this process's release, which is the installed one if the command has just started. */
  public static Release current() {
    Properties build = new Properties();
    try (InputStream in = Release.class.getResourceAsStream(FILE)) {
      if (in != null) {
        build.load(in);
      }
    } catch (IOException unreadable) {
      throw new UncheckedIOException(unreadable);
    }
    return new Release(
        build.getProperty("version", "unknown"), build.getProperty("commit", "unknown"));
  }

  @Override
  public String toString() {
    return version + " (commit " + commit + ")";
  }
}
