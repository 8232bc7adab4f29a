package kontiki.kvstore.cli.top;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import kontiki.kvstore.cli.ConnectedCommand;
import kontiki.pki.ca.TerminalWriter;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * {@code kontiki kv top}: redraws a table of the members on a terminal, and prints plain lines
 * otherwise. Uses only standard etcd APIs and metrics, so it also works with etcd.
 */
@Command(
    name = "top",
    description = "Monitor the load, latency and size of all members.",
    footerHeading = "%nExamples:%n",
    footer = {
      "  kontiki kv top",
      "  kontiki kv top --once -w json",
      "* marks the leader. P99 is the 99th percentile of KV request latency, and",
      "FSYNC that of WAL fsync latency. Without a terminal, prints once unless",
      "--interval is given. Press Ctrl-C to exit.",
    })
public final class TopCommand extends ConnectedCommand {
  private static final Duration USUAL = Duration.ofSeconds(1);
  private static final Duration SHORTEST = Duration.ofMillis(100);
  private static final Duration LONGEST = Duration.ofHours(1);

  // ANSI terminal control sequences.
  private static final String HOME = "\033[H";
  private static final String REST_OF_LINE = "\033[K";
  private static final String REST_OF_SCREEN = "\033[J";
  private static final String CUT_LINES = "\033[?7l";
  private static final String WRAP_LINES = "\033[?7h";

  @Option(names = "--once", description = "Measure for one interval, print and exit.")
  private boolean once;

  @Option(
      names = "--interval",
      paramLabel = "TIME",
      converter = Time.class,
      description = "Refresh interval (default: 1s).")
  private @Nullable Duration interval;

  @Override
  protected void perform() throws InterruptedException {
    if (!List.of("simple", "json").contains(format())) {
      throw unsupported(
          "unsupported output format '" + format() + "': top supports simple and json");
    }
    Duration pause = interval == null ? USUAL : interval;
    if (pause.compareTo(SHORTEST) < 0 || pause.compareTo(LONGEST) > 0) {
      throw badArguments("--interval must be between 100ms and 1h");
    }
    boolean terminal = System.console() != null && System.console().isTerminal();
    try (var cluster = new Cluster(connection())) {
      if (once || (interval == null && !terminal)) {
        // Computing rates takes two samples.
        var unused = cluster.look(connection().command().toNanos());
        TimeUnit.NANOSECONDS.sleep(pause.toNanos());
        show(cluster.look(connection().command().toNanos()), false);
        return;
      }
      // The first poll takes longer, because it opens the connections.
      Duration patience = connection().command();
      while (true) {
        long next = System.nanoTime() + pause.toNanos();
        show(cluster.look(patience.toNanos()), terminal);
        TimeUnit.NANOSECONDS.sleep(next - System.nanoTime());
        patience = pause.compareTo(USUAL) < 0 ? USUAL : pause;
      }
    }
  }

  private void show(List<MemberView> members, boolean terminal) {
    if (members.stream().allMatch(member -> member.status() == null) && !terminal) {
      throw failed(
          "no member is reachable: "
              + String.join(", ", members.stream().map(TopCommand::problem).toList()));
    }
    if (format().equals("json")) {
      print(TopJson.of(Instant.now(), members));
    } else if (terminal) {
      paint(TopTable.lines(members));
    } else {
      print(String.join("\n", TopTable.lines(members)) + "\n");
    }
  }

  private static String problem(MemberView member) {
    return member.name() + " (" + String.join(", ", member.alarms()) + ")";
  }

  private void paint(List<String> lines) {
    var picture = new StringBuilder(CUT_LINES + HOME);
    List<String> all = new ArrayList<>(lines);
    all.add("");
    all.add(Instant.now().truncatedTo(ChronoUnit.SECONDS) + "  Ctrl-C to exit");
    all.forEach(
        line -> picture.append(TerminalWriter.escape(line)).append(REST_OF_LINE).append('\n'));
    printRaw(picture + REST_OF_SCREEN + WRAP_LINES);
  }
}
