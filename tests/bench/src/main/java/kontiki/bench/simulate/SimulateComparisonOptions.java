package kontiki.bench.simulate;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import kontiki.orchestrator.client.KubeConfig;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The flags of {@code kontiki simulate} that select what is measured and how it is reported. */
final class SimulateComparisonOptions {
  private static final int MAX_ROUNDS = 100;

  /** A cold round, and three warm rounds for a median and a range. */
  private static final int DEFAULT_COMPARISON_ROUNDS = 4;

  /** Fits in a column of the report, and has no characters that XML forbids. */
  private static final Pattern NAME = Pattern.compile("\\P{C}{1,24}");

  @Option(
      names = "--against",
      paramLabel = "FILE",
      description = "The kubeconfig of a second cluster to compare with, in interleaved rounds.")
  private @Nullable Path against;

  @Option(
      names = "--names",
      split = ",",
      paramLabel = "NAME",
      description = "The names of the clusters in the report (default: A,B).")
  private List<String> names = List.of();

  @Option(
      names = "--rounds",
      paramLabel = "N",
      description = {
        "Rounds per cluster. The first is reported separately, as",
        "the cold round (default: 1, or " + DEFAULT_COMPARISON_ROUNDS + " with --against)."
      })
  private @Nullable Integer rounds;

  @Option(
      names = "--pids",
      split = ",",
      paramLabel = "PID",
      description = {
        "The local processes of the datastore, API server,",
        "controller manager and scheduler, whose CPU time and RSS",
        "are added up. Child processes are not included (default:",
        "only the API server's process, from its /metrics)."
      })
  private List<Long> pids = List.of();

  @Option(
      names = "--against-pids",
      split = ",",
      paramLabel = "PID",
      description = {
        "Like --pids, for the second cluster. CPU time and RSS are",
        "compared only if both flags are set."
      })
  private List<Long> againstPids = List.of();

  @Option(
      names = "--plot",
      paramLabel = "FILE.svg",
      description = "Also write the report as a bar chart, replacing the file.")
  @Nullable Path plot;

  int rounds() {
    return rounds != null ? rounds : against == null ? 1 : DEFAULT_COMPARISON_ROUNDS;
  }

  /** Validates the flags. */
  void check() {
    SimulateNodesOptions.check("--rounds", rounds(), 1, MAX_ROUNDS);
    require(against != null || againstPids.isEmpty(), "--against-pids requires --against");
    require(
        names.isEmpty() || names.size() == (against == null ? 1 : 2),
        "--names takes one name per cluster, for example --against FILE --names new,old");
    require(
        names.stream().distinct().filter(NAME.asMatchPredicate()).count() == names.size(),
        "--names must be different, and each must have 1 to 24 printable characters");
    Set<Long> seen = new HashSet<>();
    Stream.concat(pids.stream(), againstPids.stream())
        .forEach(pid ->
            require(seen.add(pid), "PID " + pid + " is listed twice: list each process once"));
    require(
        plot == null || plot.toString().toLowerCase(Locale.ROOT).endsWith(".svg"),
        "--plot writes SVG: use a file name that ends in .svg");
  }

  private static void require(boolean condition, String message) {
    if (!condition) {
      throw new IllegalArgumentException(message);
    }
  }

  /** Returns the given cluster, followed by that of {@code --against} if it is set. */
  List<SimulationTarget> targets(KubeConfig config) throws IOException {
    List<String> labels = names.isEmpty() ? List.of("A", "B") : names;
    var first = new SimulationTarget(labels.getFirst(), config, find("--pids", pids));
    if (against == null) {
      return List.of(first);
    }
    KubeConfig other = KubeConfig.load(against);
    return List.of(
        first, new SimulationTarget(labels.getLast(), other, find("--against-pids", againstPids)));
  }

  private static List<LocalProcess> find(String flag, List<Long> pids) {
    return pids.stream().map(pid -> LocalProcess.find(flag, pid)).toList();
  }

  /** Fails if the plot cannot be written. Leaves an existing file as it is, and creates none. */
  void checkPlotWritable() throws IOException {
    if (plot == null) {
      return;
    }
    boolean existed = Files.exists(plot, LinkOption.NOFOLLOW_LINKS);
    try {
      Files.write(plot, new byte[0], StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    } catch (NoSuchFileException e) {
      throw new IOException("cannot write the plot " + plot + ": its directory does not exist", e);
    }
    if (!existed) {
      Files.delete(plot);
    }
  }
}
