package kontiki.integration.ctl;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import kontiki.integration.ctl.CommandLineGenerator.Line;
import kontiki.integration.ctl.ComparedCluster.Outcome;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.apiserver.EtcdProcess;
import kontiki.orchestrator.apiserver.KubectlRunner;
import kontiki.orchestrator.cli.CtlCommand;
import kontiki.pki.ca.CertificateSet;
import kontiki.pki.ca.PkiDirectory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.api.parallel.Resources;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/**
 * Runs generated command lines with {@code kontiki ctl} and with the real kubectl, on two equal
 * clusters, and compares the exit codes, standard output and the objects afterwards.
 */
@ResourceLock(Resources.SYSTEM_OUT)
class KubectlDifferentialTest {
  private static final int CHANGES_BETWEEN_RESETS = 20;

  /** The flags that kubectl does not have, and those that the test itself sets or cannot stop. */
  private static final Pattern NOT_GENERATED =
      Pattern.compile(
          "(problems|timeline|tree|claims|history|undo|why|bench) .*|.*"
              + " --(help|version|kubeconfig|context|contexts|connect-timeout|kustomize|history)|logs"
              + " --(search|all-namespaces|field|until|node|join-stack-traces|output|purge|yes)|(logs|events)"
              + " --(grep|fixed-strings|ignore-case)|events --(since|watch)|top node --namespace");

  @TempDir static Path directory;
  private static Path files;
  private static ComparedCluster tested;
  private static ComparedCluster reference;

  @BeforeAll
  static void start() throws Exception {
    PkiDirectory pki = EtcdProcess.createPki(directory);
    files = directory.resolve("files");
    Path source = ComparedCluster.RESOURCES.resolve("files");
    try (Stream<Path> paths = Files.walk(source)) {
      for (Path path : paths.toList()) {
        Files.copy(path, files.resolve(source.relativize(path)));
      }
    }
    Files.copy(pki.certificate(CertificateSet.API_SERVER, "admin"), files.resolve("tls.crt"));
    Files.copy(pki.key(CertificateSet.API_SERVER, "admin"), files.resolve("tls.key"));
    tested = new ComparedCluster(directory.resolve("tested"), pki);
    reference = new ComparedCluster(directory.resolve("reference"), pki);
  }

  @AfterAll
  static void stop() {
    tested.close();
    reference.close();
  }

  @BeforeEach
  void reset() throws Exception {
    tested.reset();
    reference.reset();
  }

  @Test
  @Timeout(value = 1, unit = TimeUnit.HOURS)
  void generatedCommandLinesHaveOnlyDocumentedDifferences() throws Exception {
    KubectlRunner.all(); // skips the test if there is no kubectl, which another thread cannot do
    long seed = Long.getLong("seed", 1);
    int lines = Integer.getInteger("ctl.lines", 150);
    System.out.println("KubectlDifferentialTest: -Dseed=" + seed + " -Dctl.lines=" + lines);
    CommandLineGenerator generator = new CommandLineGenerator(seed, files);
    Random random = new Random(seed);
    Map<String, Integer> counts = new TreeMap<>();
    List<String> unexplained = new ArrayList<>();
    int changes = 0;
    for (int compared = 0; compared < lines; ) {
      Line line = generator.next();
      // Some changes are made by kubectl in both clusters, so that the two programs are mixed.
      boolean mixed = line.has("^(apply|create|scale|rollout)") && random.nextInt(4) == 0;
      compared += mixed ? 0 : 1;
      OutcomeComparison result = compare(line, mixed);
      boolean same = result.sameCode() && result.sameObjects() && result.sameOutput();
      String verdict =
          same
              ? "same, " + (result.ctl().code() == 0 ? "succeeded" : "failed")
              : KnownDifference.explaining(result).map(KnownDifference::name).orElse("unexplained");
      counts.merge(mixed ? "run by kubectl only" : verdict, 1, Integer::sum);
      if (verdict.equals("unexplained")) {
        unexplained.add((mixed ? "(kubectl in both clusters) " : "") + result);
      }
      changes += result.ctlChangedNothing() ? 0 : 1;
      // kubectl refuses a second restart within one second, which would depend on the timing.
      if (!result.sameObjects()
          || line.has("^rollout restart")
          || changes == CHANGES_BETWEEN_RESETS) {
        reset();
        changes = 0;
      }
    }
    System.out.println(counts);
    assertThat(String.join("", unexplained)).as("seed %d", seed).isEmpty();
    assertThat(counts.get("same, succeeded")).isGreaterThan(lines / 5);
  }

  @Test
  void applyAlternatesWithKubectl() throws Exception {
    for (String programs : List.of("kcckck", "ckkckc", "sccsc")) {
      reset();
      for (int step = 0; step < programs.length(); step++) {
        List<String> apply = List.of("apply", "-f", files + "/app-" + (step % 3 + 1) + ".yaml");
        Map<String, JsonObject> before = tested.objects();
        Outcome dryRun = tested.ctl(with(apply, "--dry-run=server"));
        assertThat(dryRun.out())
            .as(dryRun.err())
            .startsWith("configmap/app c")
            .hasLineCount(step % 3 == 2 ? 3 : 2);
        Outcome outcome =
            switch (programs.charAt(step)) {
              case 'c' -> tested.ctl(apply);
              case 'k' -> tested.kubectl(apply);
              default -> tested.kubectl(with(apply, "--server-side"));
            };
        OutcomeComparison result =
            new OutcomeComparison(
                new Line("apply", apply, apply), before, outcome, reference.kubectl(apply));
        assertThat(outcome.code()).as("%s, step %d: %s", programs, step, result).isZero();
        assertThat(result.sameObjects() || programs.charAt(step) == 's')
            .as("%s, step %d: %s", programs, step, result)
            .isTrue();
      }
    }
  }

  @Test
  void applyTakesOverAnObjectWithoutManagedFields() throws Exception {
    tested.kubectl(List.of("apply", "-f", files + "/app-1.yaml"));
    tested.kubectl(
        List.of("patch", "configmap/app", "-p", "{\"metadata\":{\"managedFields\":[{}]}}"));
    String path = "/api/v1/namespaces/shop/configmaps/app";
    assertThat(tested.objects().get(path).at("metadata", "managedFields")).isNull();

    Outcome outcome = tested.ctl(List.of("apply", "-f", files + "/app-2.yaml"));

    assertThat(outcome.objects().get(path).object("data").keys())
        .as(outcome.err())
        .containsOnly("keep", "added");
  }

  @Test
  void applyReportsConflictsWithOtherManagers() throws Exception {
    List<String> apply = List.of("apply", "-f", files + "/app-2.yaml");
    tested.kubectl(apply);
    tested.kubectl(List.of("scale", "deployment/app", "--replicas=5"));
    for (String flag : List.of("--dry-run=server", "--dry-run=none")) {
      assertThat(tested.ctl(with(apply, flag)).err())
          .contains(".spec.replicas", "--force-conflicts");
    }
    assertThat(tested.ctl(with(apply, "--force-conflicts")).out())
        .contains("deployment.apps/app configured");
  }

  @Test
  void generatesEveryFlag() throws IOException {
    Set<String> missing = new TreeSet<>();
    addFlags(new CommandLine(new CtlCommand()).getCommandSpec(), missing);
    missing.removeIf(NOT_GENERATED.asMatchPredicate());
    assertThat(missing).contains("delete --all", "rollout undo --to-revision");
    CommandLineGenerator generator = new CommandLineGenerator(1, files);
    for (int i = 0; i < 200_000 && !missing.isEmpty(); i++) {
      Line line = generator.next();
      line.words().forEach(word -> missing.remove(line.verb() + " " + word.split("=", 2)[0]));
    }
    assertThat(missing).as("flags to add to ctl/grammar.txt").isEmpty();
  }

  @Test
  void knownDifferencesAreDocumented() throws IOException {
    String page = Files.readString(Path.of(System.getProperty("kontiki.root"), "docs/ctl.md"));
    assertThat(KnownDifference.ALL).allSatisfy(known -> assertThat(page).contains(known.name()));
  }

  private static List<String> with(List<String> arguments, String flag) {
    return Stream.concat(arguments.stream(), Stream.of(flag)).toList();
  }

  private static void addFlags(CommandSpec command, Set<String> flags) {
    String verb = command.qualifiedName().replaceFirst("^ctl ?", "");
    command.options().forEach(option -> flags.add(verb + " " + option.longestName()));
    command.subcommands().values().forEach(child -> addFlags(child.getCommandSpec(), flags));
  }

  /** Leaves out the flags that only ctl has, so that the effects can still be compared. */
  private static List<String> forKubectl(Line line) {
    if (line.has(KnownDifference.DELETE_FORMAT)) {
      return Stream.concat(Stream.of(line.verb()), line.words().stream())
          .filter(word -> !word.matches("--output=.*|--show-managed-fields"))
          .toList();
    }
    // kubectl's client-side apply always overwrites the fields of other managers.
    return line.arguments().stream().filter(word -> !word.equals("--force-conflicts")).toList();
  }

  private static OutcomeComparison compare(Line line, boolean mixed) throws Exception {
    Map<String, JsonObject> before = tested.objects();
    List<String> forKubectl = forKubectl(line);
    FutureTask<Outcome> expected = new FutureTask<>(() -> reference.kubectl(forKubectl));
    Thread.startVirtualThread(expected);
    Outcome actual = mixed ? tested.kubectl(forKubectl) : tested.ctl(line.arguments());
    return new OutcomeComparison(line, before, actual, expected.get());
  }
}
