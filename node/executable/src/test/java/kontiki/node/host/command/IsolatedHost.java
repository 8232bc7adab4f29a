package kontiki.node.host.command;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import kontiki.node.host.Main;
import kontiki.node.setup.host.preflight.PreflightChecks;

/** Runs host commands in namespaces with their own network and an empty /var/lib and /run. */
final class IsolatedHost {
  private static final String HIDE_HOST =
      """
      mount --make-rprivate /
      cut -d ' ' -f 2 /proc/self/mounts | grep ^/var/lib/kontiki | tac | xargs -r umount -l || true
      mount -t sysfs none /sys
      for directory in /var/lib /run /etc/systemd; do
        [ ! -d $directory ] || mount -t tmpfs none $directory
      done
      """;

  private IsolatedHost() {}

  /** Runs a script and then a class of the tests, and returns what {@link #runScript} does. */
  static String runMain(String script, Class<?> main) throws IOException, InterruptedException {
    return runScript(
        script + "; exec \"$@\"",
        System.getProperty("java.home") + "/bin/java",
        "-XX:TieredStopAtLevel=1",
        "--enable-native-access=ALL-UNNAMED",
        "-Dkontiki.root=" + System.getProperty("kontiki.root"),
        "-cp",
        System.getProperty("java.class.path"),
        main.getName());
  }

  /** Runs a script, and returns its output followed by its exit code. */
  static String runScript(String script, String... arguments)
      throws IOException, InterruptedException {
    assumeTrue(PreflightChecks.isRoot(), "needs root");
    List<String> command =
        new ArrayList<>(
            List.of("unshare", "--mount", "--net", "sh", "-ec", HIDE_HOST + script, "sh"));
    command.addAll(List.of(arguments));
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    return new String(process.getInputStream().readAllBytes(), UTF_8) + "exit " + process.waitFor();
  }

  /** Runs a command line in this process, which must be one of {@link #runMain}. '~' is a space. */
  static String run(String line) {
    StringWriter text = new StringWriter();
    PrintWriter out = new PrintWriter(text, true);
    Stream<String> words = Stream.of(line.strip().split(" ")).map(word -> word.replace('~', ' '));
    int code = Main.run(out, out, words.toArray(String[]::new));
    return text + "exit " + code;
  }
}
