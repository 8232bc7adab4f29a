package kontiki.node.kubelet.pod;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.Pod;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import kontiki.node.kubelet.files.OpenPath;
import kontiki.node.kubelet.plan.ContainerRun;
import kontiki.node.kubelet.plan.Containers;
import kontiki.node.kubelet.plan.PodRuns;
import kontiki.node.kubelet.runtime.PodPaths;
import kontiki.node.kubelet.server.CriLogLine;

/**
 * Reads the termination messages of exited containers (docs: "Customizing the termination
 * message").
 */
final class LastWords {
  private static final int MAX_BYTES = 4096;

  /** Divided equally among the containers of a pod. */
  private static final int MAX_POD_BYTES = 12 * 1024;

  private static final int MAX_LOG_BYTES = 2048;
  private static final int MAX_LOG_LINES = 80;

  private final PodPaths paths;

  LastWords(PodPaths paths) {
    this.paths = paths;
  }

  /** Returns the messages of all exited containers that have one, by container ID. */
  Map<String, String> of(Pod pod, PodRuns runs) {
    Map<String, String> words = new LinkedHashMap<>();
    int share = MAX_POD_BYTES / Math.max(1, Containers.all(pod.getSpec()).size());
    for (ContainerRun run : runs.containers()) {
      if (!run.exited()) {
        continue;
      }
      String message = file(run);
      Container container = Containers.named(pod.getSpec(), run.name());
      boolean fallBack =
          container != null
              && "FallbackToLogsOnError".equals(container.getTerminationMessagePolicy());
      if (message.isEmpty() && run.exitCode() != 0 && fallBack) {
        message = endOfLog(pod.getMetadata(), run);
      }
      if (!message.isEmpty()) {
        byte[] bytes = message.getBytes(StandardCharsets.UTF_8);
        words.put(
            run.id(), new String(bytes, 0, Math.min(bytes.length, share), StandardCharsets.UTF_8));
      }
    }
    return words;
  }

  private static String file(ContainerRun run) {
    String path = run.terminationMessagePath();
    if (path == null) {
      return "";
    }
    try (OpenPath file = OpenPath.of(Path.of(path))) {
      return new String(file.readLast(MAX_BYTES), StandardCharsets.UTF_8);
    } catch (IOException absent) {
      return "";
    }
  }

  private String endOfLog(ObjectMeta pod, ContainerRun run) {
    Path log = paths.logs(pod).resolve(PodPaths.logFile(run.name(), run.attempt()));
    try (OpenPath file = OpenPath.of(log)) {
      // Each log line has a prefix of about 40 bytes.
      byte[] tail = file.readLast(MAX_LOG_BYTES + MAX_LOG_LINES * 48);
      boolean all = tail.length == file.status().size();
      List<String> lines =
          new String(tail, StandardCharsets.UTF_8)
              .lines()
              .skip(all ? 0 : 1)
              .map(line -> CriLogLine.parse(line).map(CriLogLine::textWithEnd).orElse(""))
              .toList();
      String text =
          String.join("", lines.subList(Math.max(0, lines.size() - MAX_LOG_LINES), lines.size()));
      return text.substring(Math.max(0, text.length() - MAX_LOG_BYTES));
    } catch (IOException absent) {
      return "";
    }
  }
}
