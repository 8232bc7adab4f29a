package kontiki.e2e;

import static kontiki.e2e.fixture.LocalCommands.concat;
import static kontiki.e2e.fixture.LocalCommands.words;
import static kontiki.e2e.fixture.TestNamespace.IMAGE;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import kontiki.e2e.fixture.DetachedCommand;
import kontiki.e2e.fixture.Host;
import kontiki.e2e.fixture.LocalCommands;
import kontiki.e2e.fixture.Poll;
import kontiki.e2e.fixture.Result;
import kontiki.e2e.fixture.SharedCluster;
import kontiki.e2e.fixture.TestNamespace;
import kontiki.e2e.support.SampleServer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The commands of {@code kontiki ctl} and {@code kontiki kv} that need a running cluster. */
@Tag("cluster")
class CtlCommandsTest {
  @RegisterExtension static final SharedCluster CLUSTER = SharedCluster.perJvm();

  @Test
  void ctlAndKvReadTheClustersState(TestNamespace namespace) {
    namespace.ctl("get nodes").succeeds("kn2 +Ready");
    Host host = namespace.host();
    host.kontiki("kv get --prefix --keys-only --limit=1 /registry").succeeds("^/registry/");
    // A key may have the name of a command.
    host.kontiki("kv get bench check").succeeds();
  }

  /** The limits are explained in docs/decisions/0080-short-commands.md. */
  @ParameterizedTest
  @CsvSource({
    "6500, ctl get pods -A,",
    "6500, ctl describe node kn1,",
    "6500, ctl get --help,",
    "6500, __complete, 'kontiki ctl get nodes '",
    "6500, status,",
    "3700, kv get none,"
  })
  void shortCommandsLoadFewClasses(
      int limit, String line, String lastArgument, TestNamespace namespace) {
    Host host = namespace.host();
    String log = namespace.file("classes");
    String options = "KONTIKI_JVM_OPTIONS=-Xlog:class+load:file=" + log + "::filecount=0";
    List<String> command =
        concat(List.of("env", "LC_ALL=C.UTF-8", options, host.launcher()), words(line));
    host.run(lastArgument == null ? command : concat(command, lastArgument)).succeeds();

    List<String> classes = host.read(log).lines().toList();
    assertThat(classes.size()).as("loaded classes").isBetween(1, limit);
    assertThat(classes.stream().filter(one -> !one.contains("source: shared objects file")).count())
        .as("classes that are not in the AOT cache")
        .isLessThanOrEqualTo(200);
  }

  @Test
  void execPassesArgumentsOutputsAndTheExitCode(TestNamespace namespace) {
    deploy(namespace);
    String localFile = "@" + namespace.host().launcher();
    Result result =
        namespace.ctl(
            "exec deployment/web -- sh -c", "echo \"$0\"; echo to-err >&2; exit 3", localFile);
    assertThat(result.exitCode()).as("%s", result).isEqualTo(3);
    assertThat(result.stdout()).isEqualTo(localFile + "\n");
    assertThat(result.stderr().lines()).contains("to-err");
  }

  @Test
  void execStreamsMoreThanItsHeapHolds(TestNamespace namespace) {
    namespace.runPod("main");
    Host host = namespace.host();
    String file = namespace.file("data");
    host.shell("head -c 40M /dev/urandom >" + file).succeeds();
    // The final echo keeps containerd from closing the input early.
    List<String> echo = namespace.ctlCommand("exec -i main -- sh -c", "cat; echo >&2");
    String redirect = "KONTIKI_JVM_OPTIONS='-Xmx32m -XX:+UseSerialGC' \"$@\" <\"$0\" >\"$0.back\"";
    host.run(concat(List.of("sh", "-c", redirect, file), echo)).succeeds();
    host.run("cmp", file, file + ".back").succeeds();
  }

  @Test
  void execOnATerminalIsRawAndFollowsAResize(TestNamespace namespace) {
    namespace.runPod("main");
    String screen = namespace.file("screen");
    String keys = namespace.file("keys");
    String session =
        String.join(
            " ",
            concat(
                List.of(LocalCommands.resource("kubectl/ctl-terminal").toString(), screen),
                namespace.ctlCommand("exec -it main --")));
    // The FIFO keeps stdin open, because script would send Ctrl-D at the end of input.
    String script = "mkfifo %1$s; script -qfec '%2$s' %3$s <>%1$s".formatted(keys, session, screen);
    namespace
        .host()
        .run(Duration.ofSeconds(60), "", List.of("sh", "-ec", script))
        .succeeds("(?s)first 31 101.*-icanon.*exit code 5.*restored");
  }

  @Test
  void runPassesInputAndTheExitCodeAndRemovesThePod(TestNamespace namespace) {
    List<String> run =
        namespace.ctlCommand(
            "run once --image "
                + IMAGE
                + " --rm -i --restart Never --env WORD=heard --command -- sh -c",
            "echo before; read line; echo \"$WORD $line\"; exit 4");
    Result result = namespace.host().run(Host.DEFAULT_TIMEOUT, "hello\n", run);
    assertThat(result.exitCode()).as("%s", result).isEqualTo(4);
    assertThat(result.stdout()).isEqualTo("before\nheard hello\n");
    assertThat(result.stderr()).contains("pod \"once\" deleted");
    namespace.ctl("get pod once").fails("not found");
  }

  @Test
  void portForwardThroughAServiceExitsWhenARolloutReplacesThePod(TestNamespace namespace) {
    String pod = deploy(namespace);
    namespace
        .ctl("expose deployment web --port 80 --target-port 8080")
        .succeeds("^service/web exposed$");
    Poll.within(20, () -> namespace.fetch(pod, "http://localhost:8080/").succeeds());
    var forward =
        new DetachedCommand(
            namespace.host(), "forward", namespace.ctlCommand("port-forward service/web :80"));
    String listening = "^Forwarding from (127.0.0.1:\\d+) -> 8080$";
    forward.awaitOutput(20, listening);
    SampleServer.awaitConcurrentResponses(
        namespace.host(), "http://" + forward.extract(listening), pod);
    namespace.ctl("logs -l app=web --prefix --since 5m").succeeds("^\\[pod/" + pod + "/kubia] ");

    namespace.ctl("rollout restart deployment/web").succeeds();
    namespace.ctl("wait --for=delete --timeout 60s pod/" + pod).succeeds();
    forward.awaitExit(20);
    assertThat(forward.output()).contains("lost connection to pod");
    namespace.ctl("delete namespace", namespace.name()).succeeds();
    namespace.kubectl("get namespace", namespace.name()).fails("NotFound");
  }

  @Test
  void topShowsTheUsageOfNodesAndPods(TestNamespace namespace) {
    namespace.runPod("busy", "--command", "--", "sh", "-c", "trap exit TERM; while :; do :; done");
    String busy = "^busy +[1-9]\\d+m +\\d+Mi";
    Poll.within(90, () -> namespace.kubectl("top pods").succeeds(busy));
    namespace.ctl("top pods").succeeds(busy + "$");
    namespace.kubectl("delete pod busy").succeeds();
    Poll.within(60, () -> namespace.kubectl("top nodes").succeeds("^kn1 +\\d+m", "^kn2 +\\d+m"));
    namespace.ctl("top nodes").succeeds("^kn2 +\\d+m +\\d+% +\\d+Mi +\\d+%$");
    Poll.within(60, () -> namespace.ctl("top nodes --history").succeeds("^kn2 +\\d+m .* \\d+Mi$"));
  }

  /** Creates the Deployment web, and returns the name of its pod. */
  private static String deploy(TestNamespace namespace) {
    String yaml =
        namespace
            .ctl("create deployment web --port 8080 --dry-run=client -o yaml --image", IMAGE)
            .output();
    namespace.host().run(Host.DEFAULT_TIMEOUT, yaml, namespace.ctlCommand("apply -f -")).succeeds();
    namespace
        .ctl("rollout status deployment/web --timeout 120s")
        .succeeds("^deployment \"web\" successfully rolled out$");
    return namespace.pods("app=web").getFirst().getMetadata().getName();
  }
}
