package kontiki.kvstore.server;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What etcd's logging flags ask for. Null and empty values leave the process's settings unchanged.
 *
 * @param level {@code debug}, {@code info}, {@code warn} or {@code error}
 * @param format {@code json} or {@code console}
 * @param outputs {@link #STDERR}, {@link #STDOUT} or file names
 * @param rotation how to rotate the files, if at all
 */
public record EtcdLogSettings(
    @Nullable String level,
    @Nullable String format,
    List<String> outputs,
    @Nullable Rotation rotation) {
  public static final String STDERR = "stderr";
  public static final String STDOUT = "stdout";

  /**
   * Limits for log files.
   *
   * @param maxAgeDays 0 for no limit
   * @param maxBackups 0 for no limit
   */
  public record Rotation(long maxFileBytes, int maxAgeDays, int maxBackups, boolean compress) {}

  /** Applies the settings. The executable, which owns logging, provides this as a service. */
  public interface Configurer {
    /** Standard error replaces an output that cannot be opened. */
    void configure(EtcdLogSettings settings);
  }
}
