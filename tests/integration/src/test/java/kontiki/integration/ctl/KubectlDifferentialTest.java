package kontiki.integration.ctl;

import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;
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
import java.util.concurrent.ExecutionException;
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
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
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
          "(problems|timeline|tree|claims|disks|move|history|undo|why|bench) .*|drain"
              + " --move-volumes|.*"
              + " --(help|version|kubeconfig|context|contexts|cluster-name|connect-timeout|kustomize|history)|logs"
              + " --(search|all-namespaces|field|until|node|join-stack-traces|output|purge|all|yes)|(logs|events)"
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
  @Timeout(value = 1, unit = TimeUnit.DAYS) // each command has its own timeout
  void generatedCommandLinesHaveOnlyDocumentedDifferences() throws Exception {
    compareLines(System.getProperty("ctl.rule", "line"), Integer.getInteger("ctl.lines", 150));
  }

  @Test
  @Timeout(value = 1, unit = TimeUnit.DAYS) // each command has its own timeout
  void generatedSequencesOnOneObjectHaveOnlyDocumentedDifferences() throws Exception {
    compareLines("step", Integer.getInteger("ctl.lines", 150) / 3);
  }

  private void compareLines(String rule, int lines) throws Exception {
    KubectlRunner.all(); // skips the test if there is no kubectl, which another thread cannot do
    long seed = Long.getLong("seed", 1);
    System.out.println("KubectlDifferentialTest: -Dseed=" + seed + " -Dctl.lines=" + lines);
    CommandLineGenerator generator = new CommandLineGenerator(seed, files);
    Random random = new Random(seed);
    Map<String, Integer> counts = new TreeMap<>();
    List<String> unexplained = new ArrayList<>();
    List<String> changes = new ArrayList<>();
    for (int compared = 0; compared < lines; ) {
      Line line = generator.next(rule);
      // Some changes are made by kubectl in both clusters, so that the two programs are mixed.
      boolean mixed =
          line.has("^(apply|create|scale|rollout|edit|patch|label|annotate|set|taint)")
              && random.nextInt(rule.equals("step") ? 2 : 4) == 0;
      compared += mixed ? 0 : 1;
      OutcomeComparison result;
      try {
        result = compare(line, mixed);
      } catch (AssertionError | ExecutionException timeout) {
        report(unexplained, line + "\n  " + timeout + "\n");
        reset();
        changes.clear();
        continue;
      }
      String verdict = verdict(result);
      counts.merge(mixed ? "run by kubectl only" : verdict, 1, Integer::sum);
      String prefix = mixed ? "(kubectl in both clusters) " : "";
      if (verdict.equals("unexplained")) {
        report(unexplained, prefix + result + String.join("", changes));
      }
      if (!mixed && compared % 100 == 0) {
        System.out.println(compared + " lines, " + unexplained.size() + " unexplained");
      }
      if (!result.ctlChangedNothing()) {
        changes.add("  after " + prefix + line + "\n");
      }
      // kubectl refuses a second restart within one second, which would depend on the timing.
      if (!result.sameObjects()
          || line.has("^rollout restart")
          || changes.size() == CHANGES_BETWEEN_RESETS) {
        reset();
        changes.clear();
      }
    }
    System.out.println(counts);
    assertThat(String.join("", unexplained)).as("seed %d", seed).isEmpty();
    assertThat(counts.get("same, succeeded")).isGreaterThan(lines / 5);
  }

  private static String verdict(OutcomeComparison result) {
    boolean sameEffect = result.sameCode() && result.sameObjects();
    if (sameEffect && !result.sameWarnings()) {
      return "unexplained";
    }
    return sameEffect && result.sameOutput()
        ? "same, " + (result.ctl().code() == 0 ? "succeeded" : "failed")
        : KnownDifference.explaining(result).map(KnownDifference::name).orElse("unexplained");
  }

  /** Also prints the difference at once, so that a long run can be read while it goes on. */
  private static void report(List<String> unexplained, String difference) {
    System.out.print(difference);
    unexplained.add(difference);
  }

  @Test
  void runPrintsTheOutputOfAContainerThatExitsDuringTheAttachOnce() throws Exception {
    KubectlRunner.all(); // skips the test if there is no kubectl, which another thread cannot do
    List<String> run = List.of("run", "once", "-i", "--quiet", "--restart=Never", "--image=app");
    Outcome expected = reference.withShortContainer("once", () -> reference.kubectl(run));
    Outcome actual = tested.withShortContainer("once", () -> tested.ctl(run));
    assertThat(actual.out()).as(actual.err()).isEqualTo("first\nlast\n");
    assertThat(actual.code()).isEqualTo(expected.code()).isEqualTo(3);
    // From 1.36 on, kubectl prints the first line twice.
    assertThat(expected.out()).as(expected.err()).matches("(first\n){1,2}last\n");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          replicas: 1        | replica: 1               | app.yaml:5: spec has no field replica: did you mean replicas?
          value: "8080"      | value: 8080              | app.yaml:13: value must be of type string, not integer: put the value in quotes
          replicas: 1        | containers: []           | app.yaml:5: spec has no field containers
          name: main         | name: Main               | app.yaml:11: Deployment "lines" is invalid: spec.template.spec.containers[0].name
          apps/v1            | extensions/v1beta1       | app.yaml:1: the server has no kind "Deployment" in version "extensions/v1beta1": use Deployment in apps/v1
          kind: Deployment   | kind: Deploymnet         | use Deployment in apps/v1
          """)
  void aMistakeInAFileGetsItsLineAndALikelyFix(String right, String wrong, String message)
      throws Exception {
    String manifest =
        """
        apiVersion: apps/v1
        kind: Deployment
        metadata: {name: lines}
        spec:
          replicas: 1
          selector: {matchLabels: {app: a}}
          template:
            metadata: {labels: {app: a}}
            spec:
              containers:
              - name: main
                image: nginx
                env: [{name: PORT, value: "8080"}]
        """
            .replace(right, wrong);
    Path file = directory.resolve("app.yaml");
    for (byte[] saved :
        List.of(manifest.getBytes(UTF_8), manifest.replace("\n", "\r\n").getBytes(UTF_16))) {
      Files.write(file, saved);
      for (String verb : List.of("apply", "create")) {
        Outcome outcome = tested.ctl(List.of(verb, "-f", file.toString()));
        assertThat(outcome.err()).contains(message);
        assertThat(outcome.code()).isOne();
      }
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          cp web:/tmp/a a/b/web:/a       | if it is a local path, start it with ./
          get pdos                       | did you mean pods?
          apply app.yaml                 | did you mean '-f app.yaml'?
          create app.yaml                | did you mean '-f app.yaml'?
          delete app.yaml                | to read a file, use -f
          exec app -- true               | in namespace shop; did you mean deployment/app?
          logs app                       | in namespace shop; did you mean deployment/app?
          logs deployment/app -n default | not found in namespace default
          why deployment/app             | has no pods: find out why with 'kontiki ctl problems deployment/app'
          """)
  void aMistakeInACommandLineGetsALikelyFix(String line, String message) throws Exception {
    tested.removeNodeWithoutKubelet();
    tested.ctl(List.of("apply", "-f", files + "/app-1.yaml"));
    assertThat(tested.ctl(List.of(line.split(" "))).err()).contains(message);
  }

  /** Runs the lines, which ';' separates, with both programs. Nothing at all may differ. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "create secret generic app --from-literal=password=old; apply -f FILES/secret-1.yaml; apply"
            + " -f FILES/secret-2.yaml",
        "apply -f FILES/app-2.yaml; scale deploy/app --replicas=1; apply -f FILES/app-2.yaml",
        "apply -f FILES/lists-1.yaml; apply -f FILES/lists-2.yaml; apply -f FILES/lists-1.yaml",
        "create -f FILES/warnings.yaml; apply -f FILES/warnings.yaml --server-side",
        "apply -f FILES/lists-2.yaml; set image deploy/app main=nginx:1",
        "delete pod web --grace-period=0 --wait=false -o name",
        "expose deploy/web --name=new --selector=a=1 --selector=b=2 --labels=a=1 --labels=b=2",
        "apply -f FILES/app-2.yaml; set image deploy/app main=redis; label cm app a=1; annotate cm"
            + " app b=2; apply -f FILES/app-1.yaml",
        "patch cm web --patch-file FILES/patch.yaml; taint nodes kn2 pool- a=1:NoExecute;"
            + " certificate approve join",
        "drain kn2 --ignore-daemonsets --delete-emptydir-data --grace-period=0; uncordon kn2",
        "auth can-i delete nodes -A --as=alice --as-group=a --as-group=system:masters"
      })
  void hasTheSameEffectAndWarningsAsKubectl(String lines) throws Exception {
    KubectlRunner.all(); // skips the test if there is no kubectl, which another thread cannot do
    for (String text : lines.replace("FILES", files.toString()).split("; ", -1)) {
      List<String> words = List.of(text.split(" "));
      OutcomeComparison result =
          compare(new Line(words.getFirst(), words.subList(1, words.size()), words), false);
      assertThat(result.ctl().code()).as("%s", result).isZero();
      assertThat(result)
          .matches(OutcomeComparison::sameObjects, "same objects")
          .matches(OutcomeComparison::sameOutput, "same output")
          .matches(OutcomeComparison::sameWarnings, "same warnings");
    }
  }

  @Test
  void bothProgramsPrintAWarningThatIsNotAscii() throws Exception {
    List<String> create = List.of("create", "-f", files + "/warning-utf8.yaml", "--dry-run=server");
    assertThat(tested.ctl(create).err()).contains("grün-日本");
    assertThat(tested.kubectl(create).err()).contains("grün-日本");
  }

  @Test
  void editChangesOneOfTwoPortsWithTheSameNumber() throws Exception {
    Outcome outcome = tested.ctl(List.of("edit", "deploy/web", "--editor=sed -i s/UDP/SCTP/"));
    JsonObject pod =
        outcome
            .objects()
            .get("/apis/apps/v1/namespaces/shop/deployments/web")
            .objectAt("spec", "template", "spec");
    assertThat(pod.objects("containers").getFirst().objects("ports"))
        .as(outcome.err())
        .extracting(port -> port.get("containerPort") + "/" + port.get("protocol"))
        .containsExactly("53/TCP", "53/SCTP", "80/TCP");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          sed -i 's/front/{typed/'                      | invalid YAML
          sed -i 's/front/typed./'                      | is invalid
          sed -i 's/^data:/typed:/'                     | unknown field
          f() { sed -i s/front/typed/ "$1"; false; }; f | exited with code 1
          """)
  void editKeepsWhatItCannotSave(String editor, String error) throws Exception {
    Map<String, JsonObject> before = tested.objects();
    Outcome outcome = tested.ctl(List.of("edit", "cm/web", "--editor", editor));
    assertThat(outcome.err()).contains(error, "Your changes are in");
    assertThat(outcome.code()).isOne();
    assertThat(outcome.objects()).isEqualTo(before);
    assertThat(tested.unsavedEdit()).content().contains("typed");
  }

  @Test
  void editOpensAgainWithTheMistake() throws Exception {
    String editor = "sed -i -e 's/tier: typed[.]/tier: fixed/' -e s/front/typed./";
    Outcome outcome = tested.ctl(List.of("edit", "cm/web", "--editor", editor));
    assertThat(outcome.err()).contains("is invalid");
    assertThat(
            outcome
                .objects()
                .get("/api/v1/namespaces/shop/configmaps/web")
                .at("metadata", "labels", "tier"))
        .isEqualTo("fixed");
  }

  @Test
  void drainRespectsDisruptionBudgets() throws Exception {
    try (var _ = tested.blockEvictions()) {
      Outcome outcome =
          tested.ctl(List.of("drain", "kn1", "--force", "--grace-period=0", "--timeout=1ms"));
      assertThat(outcome.err())
          .contains("waiting to evict pod shop/web", "still on node kn1: shop/web");
      assertThat(outcome.code()).isOne();
      assertThat(outcome.objects()).containsKey("/api/v1/namespaces/shop/pods/web");
    }
  }

  @Test
  void applyAlternatesWithKubectl() throws Exception {
    for (String programs : List.of("kcckck", "ckkckc", "sccsc", "SckSsc")) {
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
              case 'S' -> tested.ctl(with(apply, "--server-side"));
              default -> tested.kubectl(with(apply, "--server-side"));
            };
        boolean onServer = Character.toLowerCase(programs.charAt(step)) == 's';
        Outcome expected = reference.kubectl(onServer ? with(apply, "--server-side") : apply);
        OutcomeComparison result =
            new OutcomeComparison(new Line("apply", apply, apply), before, outcome, expected);
        // A server-side apply can conflict with the defaults that a client-side apply has set.
        assertThat(outcome.code())
            .as("%s, step %d: %s", programs, step, result)
            .isEqualTo(onServer ? expected.code() : 0);
        assertThat(result.sameObjects()).as("%s, step %d: %s", programs, step, result).isTrue();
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
  void serverSideApplyReportsConflictsWithOtherManagers() throws Exception {
    List<String> apply = List.of("apply", "-f", files + "/app-2.yaml", "--server-side");
    tested.kubectl(apply);
    tested.kubectl(List.of("scale", "deployment/app", "--replicas=5"));
    for (String flag : List.of("--dry-run=server", "--dry-run=none")) {
      assertThat(tested.ctl(with(apply, flag)).err())
          .contains(".spec.replicas", "--force-conflicts");
    }
    assertThat(tested.ctl(with(apply, "--force-conflicts")).out())
        .contains("deployment.apps/app serverside-applied");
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
    // A client-side apply always overwrites the fields of other managers.
    return line.arguments().stream()
        .filter(word -> line.has("--server-side") || !word.equals("--force-conflicts"))
        .toList();
  }

  private static OutcomeComparison compare(Line line, boolean mixed) throws Exception {
    if (line.verb().equals("logs")) {
      tested.removeNodeWithoutKubelet();
      reference.removeNodeWithoutKubelet();
    }
    Map<String, JsonObject> before = tested.objects();
    List<String> forKubectl = forKubectl(line);
    FutureTask<Outcome> expected = new FutureTask<>(() -> reference.kubectl(forKubectl));
    Thread.startVirtualThread(expected);
    Outcome actual;
    try {
      actual = mixed ? tested.kubectl(forKubectl) : tested.ctl(line.arguments());
    } finally {
      // Even after a timeout, kubectl must have exited before the next line starts.
      expected.get();
    }
    return new OutcomeComparison(line, before, actual, expected.get());
  }
}
