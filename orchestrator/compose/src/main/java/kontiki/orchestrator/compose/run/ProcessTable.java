package kontiki.orchestrator.compose.run;

import java.io.IOException;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import kontiki.orchestrator.cli.output.TableFormatter;
import kontiki.orchestrator.compose.load.ComposeException;

/** Lists the processes of containers, with the columns of Docker Compose. */
public final class ProcessTable {
  private static final Pattern LINE =
      Pattern.compile("(?md)^(\\d+) (\\d{1,9}) (\\d+) (\\d{1,9}) (\\d{1,15}) (\\d{1,12}) (.*)$");
  private static final int TICKS_PER_SECOND = 100;

  private ProcessTable() {}

  /**
   * Returns an empty text if there are no processes. A container that cannot be read is reported.
   */
  public static String format(List<ServicePod> pods, ZonedDateTime now, Consumer<String> errors) {
    List<List<String>> rows = new ArrayList<>();
    rows.add(List.of("SERVICE", "#", "UID", "PID", "PPID", "C", "STIME", "TTY", "TIME", "CMD"));
    Map<String, Integer> replicas = new HashMap<>();
    for (ServicePod pod : pods) {
      String service = pod.pod().service();
      int replica = replicas.merge(service, 1, Integer::sum);
      try {
        rows.addAll(
            rows(service, replica, pod.read(ServicePod.script("processes", List.of())), now));
      } catch (IOException | ComposeException e) {
        errors.accept(String.valueOf(e.getMessage()));
      }
    }
    return rows.size() == 1 ? "" : new TableFormatter().align(rows);
  }

  /** Skips the lines that are not a process, because the container is not trusted. */
  static List<List<String>> rows(String service, int replica, String output, ZonedDateTime now) {
    return LINE.matcher(output)
        .results()
        .sorted(Comparator.comparing(line -> Integer.valueOf(line.group(2))))
        .map(line -> {
          long terminal = Long.parseLong(line.group(4));
          long ticks = Long.parseLong(line.group(5));
          long ageTicks = Math.max(1, Long.parseLong(line.group(6)));
          long seconds = ticks / TICKS_PER_SECOND;
          ZonedDateTime start = now.minusSeconds(ageTicks / TICKS_PER_SECOND);
          boolean today = start.toLocalDate().equals(now.toLocalDate());
          return List.of(
              service,
              String.valueOf(replica),
              line.group(1).equals("0") ? "root" : line.group(1),
              line.group(2),
              line.group(3),
              String.valueOf(Math.min(99, ticks * 100 / ageTicks)),
              start.format(DateTimeFormatter.ofPattern(today ? "HH:mm" : "MMMdd", Locale.ROOT)),
              terminal == 0 ? "?" : "pts/" + (terminal & 0xff),
              "%02d:%02d:%02d".formatted(seconds / 3600, seconds / 60 % 60, seconds % 60),
              TableFormatter.printable(line.group(7).strip()));
        })
        .toList();
  }
}
