package kontiki.e2e.kubectl;

import static kontiki.e2e.fixture.LocalCommands.concat;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import kontiki.e2e.fixture.DetachedCommand;
import kontiki.e2e.fixture.Host;
import kontiki.e2e.fixture.Poll;
import kontiki.e2e.fixture.Result;
import kontiki.e2e.fixture.TestNamespace;
import kontiki.e2e.support.SampleServer;
import org.junit.jupiter.api.Test;

/** Tests of kubectl's exec, cp, attach and port-forward. They need a shared cluster. */
public interface StreamCommands {
  @Test
  default void execReturnsBothOutputsAndTheExitCode(TestNamespace namespace) {
    namespace.runPod("main");
    Result result = namespace.exec("main", "sh -c", "echo to-out; echo to-err >&2; exit 3");
    assertThat(result.exitCode()).as("%s", result).isEqualTo(3);
    assertThat(result.stdout()).isEqualTo("to-out\n");
    assertThat(result.stderr().lines()).contains("to-err");
  }

  @Test
  default void execAndCpTransferLargeFilesInBothDirections(TestNamespace namespace) {
    namespace.runPod("main");
    Host host = namespace.host();
    String tree = namespace.file("tree");
    String large = namespace.file("large");
    host.shell("head -c 32M /dev/urandom >" + large).succeeds();
    // The shell prints last, because containerd closes the input when the output is closed.
    List<String> upload =
        namespace.kubectlCommand("exec -i main -- sh -c", "cat >/tmp/large; sha256sum </tmp/large");
    assertThat(host.run(concat(List.of("sh", "-c", "\"$@\" <\"$0\"", large), upload)).output())
        .isEqualTo(host.shell("sha256sum <" + large).output());
    List<String> download = namespace.kubectlCommand("exec main -- cat /tmp/large");
    host.run(concat(List.of("sh", "-c", "\"$@\" >\"$0\"", large + ".back"), download)).succeeds();
    host.run("cmp", large, large + ".back").succeeds();

    host.shell("mkdir -p %1$s/deep; head -c 2M %2$s >%1$s/deep/file".formatted(tree, large))
        .succeeds();
    host.write(tree + "/hello", "hello\n");
    namespace.kubectl("cp", tree, "main:/tmp/tree").succeeds();
    namespace.kubectl("cp", "main:/tmp/tree", tree + ".back").succeeds();
    host.run("diff", "-r", tree, tree + ".back").succeeds();
  }

  @Test
  default void anAttachedProcessReadsInputAndResponds(TestNamespace namespace) {
    // containerd can drop the last output of a container that exits at once.
    namespace.runPod(
        "listener",
        "--restart=Never",
        "--stdin",
        "--attach=false",
        "--command",
        "--",
        "sh",
        "-c",
        "read line; echo \"heard $line\"; sleep 1");
    namespace.kubectlWithInput("hello\n", "attach -i listener").succeeds("^heard hello");
  }

  @Test
  default void portForwardAndExecExitWhenTheirPodIsDeleted(TestNamespace namespace) {
    namespace.runPod("main");
    Host host = namespace.host();
    // kubectl exits if the pod refuses a connection.
    Poll.within(20, () -> namespace.fetch("main", "http://localhost:8080/").succeeds());
    var forward =
        new DetachedCommand(host, "forward", namespace.kubectlCommand("port-forward main :8080"));
    var exec =
        new DetachedCommand(
            host,
            "exec",
            namespace.kubectlCommand("exec main -- sh -c", "echo started; sleep 999"));
    forward.awaitOutput(20, "^Forwarding from 127");
    exec.awaitOutput(20, "^started");
    String address = forward.extract("^Forwarding from (127\\S+)");
    SampleServer.awaitConcurrentResponses(host, "http://" + address, "main");

    namespace.kubectl("delete pod main --grace-period=1").succeeds();
    exec.awaitExit(20);
    forward.awaitExit(20);
  }
}
