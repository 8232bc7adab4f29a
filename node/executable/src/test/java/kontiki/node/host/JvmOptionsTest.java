package kontiki.node.host;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import kontiki.base.process.CommandRunner;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Starts real JVMs with the launcher script and the option files, and reads their settings. */
class JvmOptionsTest {
  private static final Path ROOT = Path.of(System.getProperty("kontiki.root"));
  private static final long MB = 1 << 20;

  /** What the supervisor of 3c69692d passes to the launcher for a node. */
  private static final String RELEASED_NODE_OPTIONS =
      "-XX:+UnlockDiagnosticVMOptions -Xms20m -Xmx192m -XX:NewSize=4m -XX:MaxNewSize=8m"
          + " -XX:NewRatio=4 -XX:MinHeapFreeRatio=15 -XX:MaxHeapFreeRatio=30 -XX:-ShrinkHeapInSteps"
          + " -XX:MarkSweepDeadRatio=0 -XX:TrimNativeHeapInterval=10000 -XX:+UseSerialGC"
          + " -XX:Tier4InvocationThreshold=500000 -XX:-AOTReplayTraining -XX:-C1ProfileCalls"
          + " -XX:+ExitOnOutOfMemoryError -XX:ArchiveRelocationMode=0 -Djava.io.tmpdir=/";

  @TempDir Path parent;
  private Path installation;

  @BeforeEach
  void install() throws IOException {
    installation = parent.resolve("a directory");
    Path run = Files.createDirectories(installation.resolve("run"));
    LauncherTest.copyLauncher(installation);
    Files.writeString(run.resolve("java"), System.getProperty("java.home") + "/bin/java\n");
    for (String file : List.of("args", "server.args", "kv.args", "chaos.args")) {
      Files.writeString(run.resolve(file), "-cp " + file);
    }
  }

  /** Returns the flags and system properties of the command's JVM, which must not warn. */
  private Map<String, String> settings(String command, String options) throws IOException {
    List<String> line = new ArrayList<>(List.of("env", "KONTIKI_TMPDIR=" + installation));
    line.add(
        "KONTIKI_JVM_OPTIONS="
            + options
            + " -Xshare:off -XX:+PrintFlagsFinal -XshowSettings:properties -version");
    line.addAll(List.of("sh", installation.resolve("kontiki").toString()));
    line.addAll(List.of(command.split(" ")));
    CommandRunner.Result result = CommandRunner.tryRun("", line);
    String output = result.output() + result.errors();
    assertThat(result.exitCode()).as(output).isZero();
    assertThat(output).doesNotContain("[warning]", "warning:");
    Map<String, String> settings = new HashMap<>();
    for (String text : output.lines().filter(text -> text.contains(" = ")).toList()) {
      // A flag has its type before the name, and its origin in braces after the value.
      String name = text.substring(0, text.indexOf(" = ")).strip();
      String value = text.substring(text.indexOf(" = ") + 3).split("\\{", 2)[0].strip();
      settings.put(name.substring(name.lastIndexOf(' ') + 1), value);
    }
    return settings;
  }

  private static String bytes(long megabytes) {
    return Long.toString(megabytes * MB);
  }

  @ParameterizedTest
  @CsvSource({
    "etcd, host, server.args",
    "kubelet, host, server.args",
    "together kubelet + proxy, host, server.args",
    "gateway, host, server.args",
    "supervise, 64, server.args",
    "up, host, args",
    "kv --endpoints bench get a, host, kv.args",
    "kv --help, host, args",
    "--help ctl, host, args",
    "__complete kv, host, args",
    "kv bench put, 1024, args",
    "ctl bench get, 1024, args",
    "simulate, 1024, args",
    "federation hub, 1024, args"
  })
  void commandHasItsHeapAndClassPath(String command, String megabytes, String classPath)
      throws IOException {
    Map<String, String> settings = settings(command, "");
    assertThat(settings)
        .containsEntry(
            "MaxHeapSize",
            megabytes.equals("host")
                ? settings("apiserver", "").get("MaxHeapSize")
                : bytes(Long.parseLong(megabytes)));
    assertThat(settings)
        .containsEntry("UseSerialGC", "true")
        .containsEntry("java.class.path", classPath)
        .containsEntry("java.io.tmpdir", installation.toString());
  }

  @ParameterizedTest
  @CsvSource({
    "etcd, 16",
    "apiserver, 64",
    "together etcd + apiserver, 64",
    "together kubelet + proxy, 8",
    "together kubelet + proxy + gateway, 8",
    "supervise, 2"
  })
  void largerHeapKeepsTheOtherOptionsOfAServer(String command, long youngMegabytes)
      throws IOException {
    assertThat(settings(command, "-Xmx2g"))
        .containsEntry("MaxHeapSize", bytes(2048))
        .containsEntry("MaxNewSize", bytes(youngMegabytes))
        .containsEntry("ExitOnOutOfMemoryError", "true")
        .containsEntry("java.class.path", "server.args");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "etcd",
        "apiserver",
        "kubelet",
        "gateway",
        "supervise",
        "ctl",
        "dashboard",
        "chaos",
        "federation hub"
      })
  void smallHeapAndOtherCollectorReplaceTheDefaults(String command) throws IOException {
    assertThat(settings(command, "-Xmx16m -XX:+UseSerialGC"))
        .containsEntry("MaxHeapSize", bytes(16))
        .containsEntry("UseCompactObjectHeaders", "true");
    assertThat(settings(command, "-XX:+UseG1GC")).containsEntry("UseG1GC", "true");
  }

  @ParameterizedTest
  @CsvSource({
    "-Xms400m, InitialHeapSize, 419430400",
    "-XX:MaxRAM=4g -XX:MaxRAMPercentage=50, MaxHeapSize, 2147483648",
    "-XX:MaxHeapSize=32m, MaxHeapSize, 33554432",
    "-Xmx33554432, MaxHeapSize, 33554432",
    "-XX:MinHeapFreeRatio=50, MinHeapFreeRatio, 50",
    "-XX:+UseParallelGC, UseParallelGC, true",
    "-XX:-UseCompactObjectHeaders, UseCompactObjectHeaders, false"
  })
  void optionThatContradictsADefaultTakesEffect(String options, String name, String value)
      throws IOException {
    assertThat(settings("etcd", options))
        .containsEntry(name, value)
        .containsEntry("ExitOnOutOfMemoryError", "true");
  }

  @Test
  void userArgumentFileMayChooseTheCollectorAndTheHeap() throws IOException {
    Path file = Files.writeString(parent.resolve("options"), "-Xmx32m -XX:+UseG1GC\n");
    assertThat(settings("etcd", "@" + file))
        .containsEntry("MaxHeapSize", bytes(32))
        .containsEntry("UseG1GC", "true");
  }

  @Test
  void releasedSupervisorCanStartAComponent() throws IOException {
    assertThat(settings("together kubelet + proxy", RELEASED_NODE_OPTIONS))
        .containsEntry("MaxHeapSize", bytes(192))
        .containsEntry("java.io.tmpdir", "/");
  }

  @Test
  void docsNameEveryOption() throws IOException {
    List<String> names = new ArrayList<>();
    try (Stream<Path> files = Files.list(installation.resolve("jvm"))) {
      for (Path file : files.toList()) {
        Files.readAllLines(file).stream()
            .filter(line -> !line.startsWith("#"))
            .map(line -> line.replaceFirst("^-XX:[-+]?", "").replaceFirst("=.*|\\d+[mg]$", ""))
            .forEach(names::add);
      }
    }
    assertThat(Files.readString(ROOT.resolve("docs/development/jvm-settings.md"))).contains(names);
  }
}
