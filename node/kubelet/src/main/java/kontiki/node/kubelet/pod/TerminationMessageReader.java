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
import kontiki.node.kubelet.files.PathHandle;
import kontiki.node.kubelet.logs.CriLogLine;
import kontiki.node.kubelet.plan.ContainerInstance;
import kontiki.node.kubelet.plan.PodRuntimeState;
import kontiki.node.kubelet.plan.PodSpecContainers;
import kontiki.node.kubelet.runtime.PodPaths;

/** Reads exited containers' termination messages (docs: "Customizing the termination message"). */
final class TerminationMessageReader {
  private static final int MAX_BYTES = 4096;

  /** Divided equally among the containers of a pod. */
  private static final int MAX_POD_BYTES = 12 * 1024;

  private static final int MAX_LOG_BYTES = 2048;
  private static final int MAX_LOG_LINES = 80;

  private final PodPaths paths;

  TerminationMessageReader(PodPaths paths) {
    this.paths = paths;
  }

  /** Returns the messages of all exited containers that have one, by container ID. */
  Map<String, String> of(Pod pod, PodRuntimeState runs) {
    Map<String, String> messages = new LinkedHashMap<>();
    int maxPerContainer = MAX_POD_BYTES / Math.max(1, PodSpecContainers.all(pod.getSpec()).size());
    for (ContainerInstance run : runs.containers()) {
      if (!run.exited()) {
        continue;
      }
      String message = readMessageFile(run);
      Container container = PodSpecContainers.named(pod.getSpec(), run.name());
      boolean fallBack =
          container != null
              && "FallbackToLogsOnError".equals(container.getTerminationMessagePolicy());
      if (message.isEmpty() && run.exit().code() != 0 && fallBack) {
        message = readLogTail(pod.getMetadata(), run);
      }
      if (!message.isEmpty()) {
        byte[] bytes = message.getBytes(StandardCharsets.UTF_8);
        messages.put(
            run.id(),
            new String(bytes, 0, Math.min(bytes.length, maxPerContainer), StandardCharsets.UTF_8));
      }
    }
    return messages;
  }

  private static String readMessageFile(ContainerInstance run) {
    String path = run.terminationMessagePath();
    if (path == null) {
      return "";
    }
    try (PathHandle file = PathHandle.of(Path.of(path))) {
      return new String(file.readLast(MAX_BYTES), StandardCharsets.UTF_8);
    } catch (IOException absent) {
      return "";
    }
  }

  private String readLogTail(ObjectMeta pod, ContainerInstance run) {
    Path log = paths.logs(pod).resolve(PodPaths.logFile(run.name(), run.attempt()));
    try (PathHandle file = PathHandle.of(log)) {
      // Each log line has a prefix of about 40 bytes.
      byte[] tail = file.readLast(MAX_LOG_BYTES + MAX_LOG_LINES * 48);
      boolean wholeFile = tail.length == file.status().size();
      List<String> lines =
          new String(tail, StandardCharsets.UTF_8)
              .lines()
              .skip(wholeFile ? 0 : 1)
              .map(line -> CriLogLine.parse(line).map(CriLogLine::textWithNewline).orElse(""))
              .toList();
      String text =
          String.join("", lines.subList(Math.max(0, lines.size() - MAX_LOG_LINES), lines.size()));
      return text.substring(Math.max(0, text.length() - MAX_LOG_BYTES));
    } catch (IOException absent) {
      return "";
    }
  }
}
