package kontiki.node.proxy.network;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import kontiki.orchestrator.api.tree.TreeSyntaxException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects a third-party CNI plugin in the standard directories. A configuration file is used only
 * if it was written after the host became a node, its name starts with 00 to 10, and its binaries
 * are installed, because hosts keep files from earlier clusters and other container runtimes. Not
 * thread-safe.
 */
public final class CniPluginDetector {
  /** The standard directories, relative to the root. */
  public static final String CONF_DIR = "etc/cni/net.d";

  public static final String BIN_DIR = "opt/cni/bin";

  /** A marker in the runtime's CNI binary directory. Older configuration files are ignored. */
  public static final String MARKER_FILE = ".since";

  private static final Pattern NAME = Pattern.compile("(0[0-9]|10)-.*\\.(conf|conflist|json)");
  private static final Logger LOG = LoggerFactory.getLogger(CniPluginDetector.class);

  private final Path confDir;
  private final Path binDir;
  private final Path runtimeBinDir;
  private final Map<Path, String> loggedReasons = new HashMap<>();
  private final List<String> problems = new ArrayList<>();
  private Optional<ExternalCniPlugin> found = Optional.empty();

  /**
   * Creates a detector, which finds nothing until {@link #prepare} has been called.
   *
   * @param confDir such as {@code /etc/cni/net.d}
   * @param binDir such as {@code /opt/cni/bin}
   * @param runtimeBinDir the only directory in which the container runtime looks for CNI binaries
   */
  public CniPluginDetector(Path confDir, Path binDir, Path runtimeBinDir) {
    this.confDir = confDir;
    this.binDir = binDir;
    this.runtimeBinDir = runtimeBinDir;
  }

  /**
   * Creates the runtime's CNI binary directory, with links to the standard plugins. Call it before
   * any pod runs.
   */
  public static void prepare(Path runtimeBinDir, Path standardBinDir) throws IOException {
    Files.createDirectories(runtimeBinDir);
    linkBinaries(runtimeBinDir, standardBinDir);
    if (!Files.exists(runtimeBinDir.resolve(MARKER_FILE))) {
      Files.createFile(runtimeBinDir.resolve(MARKER_FILE));
    }
  }

  private static void linkBinaries(Path runtimeBinDir, Path from) throws IOException {
    for (Path binary : files(from)) {
      Path link = runtimeBinDir.resolve(binary.getFileName());
      if (!Files.exists(link)) {
        // Replaces a dangling link.
        Files.deleteIfExists(link);
        Files.createSymbolicLink(link, binary.toAbsolutePath());
      }
    }
  }

  private static List<Path> files(Path dir) throws IOException {
    if (!Files.isDirectory(dir)) {
      return List.of();
    }
    try (Stream<Path> all = Files.list(dir)) {
      return all.filter(Files::isRegularFile).sorted().toList();
    }
  }

  /**
   * Returns the active plugin, after linking all new binaries for the runtime. An unusable file,
   * such as a partly written one, leaves the result unchanged. No plugin may replace an encrypted
   * pod network.
   */
  public Optional<ExternalCniPlugin> find(PodNetworkModeWatcher setting) throws IOException {
    problems.clear();
    if (!Files.exists(runtimeBinDir.resolve(MARKER_FILE))) {
      return Optional.empty();
    }
    linkBinaries(runtimeBinDir, binDir);
    Optional<Path> file = firstConfigFile();
    if (file.isEmpty()) {
      found = Optional.empty();
      return found;
    }
    boolean encrypted = setting.mode() == PodNetworkMode.ENCRYPTED;
    read(file.get(), encrypted);
    found = found.filter(plugin -> !encrypted || !plugin.replacesPodNetwork());
    return found;
  }

  /** Returns the files that the last {@link #find} ignored, each with the reason. */
  public List<String> problems() {
    return List.copyOf(problems);
  }

  /** Returns the directories in which a change can alter the CNI configuration. */
  public List<Path> directories() {
    return List.of(confDir, binDir);
  }

  private Optional<Path> firstConfigFile() throws IOException {
    Path marker = runtimeBinDir.resolve(MARKER_FILE);
    for (Path file : files(confDir)) {
      if (NAME.matcher(file.getFileName().toString()).matches()
          && !file.endsWith(CniConfigFiles.NAME)) {
        if (Files.getLastModifiedTime(file).compareTo(Files.getLastModifiedTime(marker)) >= 0) {
          return Optional.of(file);
        }
        warnOnce(file, "it is older than this node; touch the file to use it, or delete it");
      }
    }
    return Optional.empty();
  }

  private void read(Path file, boolean encrypted) throws IOException {
    ExternalCniPlugin plugin;
    try {
      plugin = ExternalCniPlugin.of(Files.readAllBytes(file));
    } catch (IllegalArgumentException | TreeSyntaxException malformed) {
      warnOnce(file, String.valueOf(malformed.getMessage()));
      return;
    }
    List<String> missing = new ArrayList<>(plugin.binaries());
    files(runtimeBinDir).forEach(one -> missing.removeIf(one.getFileName().toString()::equals));
    if (encrypted && plugin.replacesPodNetwork()) {
      warnOnce(file, "the pod network is 'encrypted'; choose another one with --pod-network");
      found = Optional.empty();
    } else if (missing.isEmpty()) {
      loggedReasons.remove(file);
      found = Optional.of(plugin);
    } else {
      warnOnce(file, "install " + String.join(", ", missing) + " in " + binDir);
    }
  }

  private void warnOnce(Path file, String reason) {
    problems.add("the CNI configuration " + file + " is ignored: " + reason);
    if (!reason.equals(loggedReasons.put(file, reason))) {
      LOG.warn("ignoring CNI configuration: file={} reason=\"{}\"", file, reason);
    }
  }
}
