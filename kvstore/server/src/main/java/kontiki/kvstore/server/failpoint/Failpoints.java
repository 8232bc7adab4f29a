package kontiki.kvstore.server.failpoint;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The actions armed for each {@link Failpoint} in this process. There are none until {@link #arm}
 * is called, and an unarmed failpoint costs one volatile read. Thread-safe.
 */
public final class Failpoints {
  private static final Logger LOG = LoggerFactory.getLogger(Failpoints.class);

  private static final long POLL_MILLIS = 50;

  private static volatile @Nullable Map<Failpoint, FailpointTerms> armed;

  private Failpoints() {}

  /**
   * Arms the given failpoints, replacing any that were armed before.
   *
   * @param text semicolon-separated {@code NAME=TERMS} pairs, as in {@code GOFAIL_FAILPOINTS} of
   *     etcd's test builds; see {@link FailpointTerms}
   * @throws IllegalArgumentException if the text is invalid
   */
  public static void arm(String text) {
    Map<Failpoint, FailpointTerms> points = new EnumMap<>(Failpoint.class);
    for (String part : text.split(";", -1)) {
      int equals = part.indexOf('=');
      if (equals < 0) {
        throw new IllegalArgumentException("'" + part + "' is not of the form NAME=ACTION");
      }
      points.put(
          Failpoint.of(part.substring(0, equals).strip()),
          FailpointTerms.parse(part.substring(equals + 1)));
    }
    armed = points;
    LOG.warn("failpoints are armed, this member will fail on purpose: {}", text);
  }

  /** Runs the action armed for this point, if any. May throw or kill the process. */
  public static void hit(Failpoint point) {
    Map<Failpoint, FailpointTerms> points = armed;
    if (points != null) {
      FailpointTerms terms = points.get(point);
      if (terms != null) {
        terms.execute(point);
      }
    }
  }

  /**
   * Arms the failpoints listed in a file, now and whenever it changes. An empty file disarms all.
   *
   * @throws IllegalArgumentException if the initial content is invalid
   */
  public static void watchFile(Path file) throws IOException {
    String first = Files.readString(file).strip();
    rearm(first);
    Thread.ofPlatform()
        .name("failpoints")
        .daemon()
        .start(() -> {
          String last = first;
          while (true) {
            try {
              Thread.sleep(POLL_MILLIS);
              String current = Files.readString(file).strip();
              if (!current.equals(last)) {
                last = current;
                rearm(current);
              }
            } catch (IOException | IllegalArgumentException e) {
              LOG.warn("failed to reload failpoints, keeping the previous ones: {}", e.toString());
            } catch (InterruptedException e) {
              return;
            }
          }
        });
  }

  private static void rearm(String text) {
    if (text.isEmpty()) {
      armed = null;
    } else {
      arm(text);
    }
  }
}
