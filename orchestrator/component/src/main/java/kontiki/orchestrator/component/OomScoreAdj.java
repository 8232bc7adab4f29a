package kontiki.orchestrator.component;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The {@code --oom-score-adj} of a node's components, which protects them from the OOM killer. */
public final class OomScoreAdj {
  /** Lower than the score of Guaranteed pods, so that those are killed first. */
  public static final String DEFAULT = "-999";

  private static final Logger LOG = LoggerFactory.getLogger(OomScoreAdj.class);

  private OomScoreAdj() {}

  /**
   * Applies the value to this process, or logs that this is not permitted.
   *
   * @throws IllegalArgumentException if it is not an integer from -1000 to 1000
   */
  public static void apply(String value) {
    apply(value, Path.of("/proc/self/oom_score_adj"));
  }

  static void apply(String value, Path file) {
    if (!value.matches("-?(1000|0|[1-9][0-9]{0,2})")) {
      throw new IllegalArgumentException(
          "--oom-score-adj (oomScoreAdj) must be an integer from -1000 to 1000");
    }
    try {
      Files.writeString(file, value);
    } catch (IOException denied) {
      LOG.info(
          "cannot set the OOM score adjustment to {}; lowering it needs CAP_SYS_RESOURCE: {}",
          value,
          denied.getMessage());
    }
  }
}
