package kontiki.base;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.module.ModuleDescriptor.Version;
import java.util.Properties;
import java.util.regex.Pattern;

/** The version and source commit of this program, as recorded by the build. */
public record Release(String version, String commit) {
  /** The environment variable that identifies the release a process runs. */
  public static final String VARIABLE = "KONTIKI_RELEASE";

  /**
   * The header in which an API server's {@code /version} reports Kontiki's version. Some Kubernetes
   * clients reject an unknown field in the body.
   */
  public static final String VERSION_HEADER = "kontiki-version";

  private static final Pattern SEMANTIC = Pattern.compile("\\d{1,9}(\\.\\d{1,9}){2}(-[\\w.]+)?");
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

  /**
   * Returns whether this release has a higher version, such as 2.0.0 against 2.0.0-rc.1 or 1.10.0.
   * False if either is not a version number.
   */
  public boolean isNewerThan(String other) {
    return SEMANTIC.matcher(version).matches()
        && SEMANTIC.matcher(other).matches()
        && Version.parse(version).compareTo(Version.parse(other)) > 0;
  }

  @Override
  public String toString() {
    return version + " (commit " + commit + ")";
  }
}
