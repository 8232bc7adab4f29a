package kontiki.orchestrator.apiserver;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assumptions;

/**
 * Runs a real kubectl in a namespace.
 *
 * @param directory the directory for its cache and output
 * @param namespace empty to use kubectl's default
 */
public record KubectlRunner(Path kubectl, Path kubeconfig, Path directory, String namespace) {
  private static final long TIMEOUT_SECONDS = 60;

  private static final int OLDEST = 27;
  private static final int NEWEST = 35;

  /** An editor that changes an annotation set by the test. */
  private static final String EDITOR = "sed -i s/unedited/edited/";

  /** Returns every installed kubectl, named like kubectl.1.27. */
  public static List<Path> all() {
    List<Path> found = new ArrayList<>();
    for (int minor = OLDEST; minor <= NEWEST; minor++) {
      find("kubectl.1." + minor).ifPresent(found::add);
    }
    Assumptions.assumeFalse(
        found.isEmpty(), "skipped: no kubectl.1.%d or newer on the PATH".formatted(OLDEST));
    return found;
  }

  /** Finds a program on the PATH. */
  static Optional<Path> find(String name) {
    return Stream.of(System.getenv("PATH").split(":"))
        .map(each -> Path.of(each, name))
        .filter(Files::isExecutable)
        .findFirst();
  }

  /** Returns the newest installed kubectl, and also the oldest with {@code -Dtests.exhaustive}. */
  public static List<Path> versions() {
    return Boolean.getBoolean("tests.exhaustive") ? oldestAndNewest() : List.of(all().getLast());
  }

  /** Returns the oldest and the newest installed kubectl. */
  public static List<Path> oldestAndNewest() {
    List<Path> found = all();
    return found.size() == 1 ? found : List.of(found.getFirst(), found.getLast());
  }

  /** The exit code and the combined stdout and stderr of one run. */
  public record Result(int code, String output) {
    public Result ok() {
      assertThat(code).as(output).isZero();
      return this;
    }

    public Result fails() {
      assertThat(code).as(output).isNotZero();
      return this;
    }

    public Result outputContains(String... parts) {
      assertThat(output).contains(parts);
      return this;
    }
  }

  public Result run(String... arguments) throws IOException, InterruptedException {
    return runWithInput("", arguments);
  }

  public Result runWithInput(String input, String... arguments)
      throws IOException, InterruptedException {
    List<String> command =
        new ArrayList<>(
            List.of(
                kubectl.toString(),
                "--kubeconfig=" + kubeconfig,
                "--cache-dir=" + directory.resolve("cache-" + kubectl.getFileName())));
    if (!namespace.isEmpty()) {
      command.add("--namespace=" + namespace);
    }
    command.addAll(List.of(arguments));
    return execute(directory, input, command);
  }

  /** Runs any command in a directory. */
  static Result execute(Path directory, String input, List<String> command)
      throws IOException, InterruptedException {
    Path output = Files.createTempFile(directory, "run", ".txt");
    ProcessBuilder builder =
        new ProcessBuilder(command)
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(output.toFile());
    builder.environment().put("KUBE_EDITOR", EDITOR);
    Process process = builder.start();
    try (var in = process.getOutputStream()) {
      in.write(input.getBytes(StandardCharsets.UTF_8));
    }
    if (!process.waitFor(TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
      process.destroyForcibly();
      throw new AssertionError("kubectl timed out: " + command + "\n" + Files.readString(output));
    }
    return new Result(process.exitValue(), Files.readString(output));
  }
}
