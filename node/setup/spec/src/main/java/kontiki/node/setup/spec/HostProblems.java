package kontiki.node.setup.spec;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import kontiki.base.files.DurableFiles;
import kontiki.base.files.FileProblems;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Hands what the supervisor finds wrong in the host's settings to its kubelets, which publish it as
 * {@link FileProblems}. One thread may report each subject.
 */
public final class HostProblems {
  private static final Logger LOG = LoggerFactory.getLogger(HostProblems.class);

  private HostProblems() {}

  /**
   * Replaces the problems of a subject. They must leave what may be secret to the log.
   *
   * @param subject a file name, such as {@code containerd}
   */
  public static void report(ClusterSpec spec, String subject, List<String> problems) {
    String text =
        FileProblems.value(
            problems.stream().map(one -> one + "; the supervisor's log has the details").toList());
    for (LocalNode node : spec.localNodes()) {
      Path directory =
          spec.layout().kubeletDirectory(node.name()).resolve(FileProblems.HOST_DIRECTORY);
      Path file = directory.resolve(subject);
      try {
        if (text == null) {
          Files.deleteIfExists(file);
        } else if (!Files.exists(file) || !Files.readString(file).equals(text)) {
          Files.createDirectories(directory);
          DurableFiles.writeUnsynced(file, text.getBytes(StandardCharsets.UTF_8));
        }
      } catch (IOException e) {
        LOG.warn("cannot report invalid settings: file={} reason={}", file, e.toString());
      }
    }
  }
}
