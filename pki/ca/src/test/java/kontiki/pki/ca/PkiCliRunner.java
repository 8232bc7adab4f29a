package kontiki.pki.ca;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Assumptions;
import picocli.CommandLine;

/** Runs {@code kontiki pki} on one directory as a user would, and runs openssl. */
public record PkiCliRunner(Path root) {
  /** The exit code and output of a command. */
  public record Outcome(int code, String out) {}

  /** Creates a directory with the certificates of a small cluster. */
  public static PkiCliRunner init(Path root) {
    PkiCliRunner cli = new PkiCliRunner(root);
    Outcome made = cli.run("init", "--members", "m1=10.0.0.1", "--nodes", "n1=10.0.0.11");
    if (made.code != 0) {
      throw new AssertionError(made.out);
    }
    return cli;
  }

  public PkiDirectory directory() {
    return PkiDirectory.open(root);
  }

  public Outcome run(Object... arguments) {
    StringWriter out = new StringWriter();
    CommandLine line = new CommandLine(new PkiCommand());
    line.setOut(new PrintWriter(out));
    line.setErr(new PrintWriter(out));
    line.setExecutionExceptionHandler((failure, command, parsed) -> {
      out.append("error: ").append(failure.getMessage()).append('\n');
      return 1;
    });
    List<String> words = new ArrayList<>();
    for (Object argument : arguments) {
      words.add(argument.toString());
    }
    words.addAll(1, List.of("--dir", root.toString()));
    return new Outcome(line.execute(words.toArray(String[]::new)), out.toString());
  }

  public static Outcome openssl(Object... arguments) throws IOException, InterruptedException {
    Assumptions.assumeTrue(
        Files.isExecutable(Path.of("/usr/bin/openssl")), "openssl is not installed here");
    List<String> command = new ArrayList<>(List.of("/usr/bin/openssl"));
    for (Object argument : arguments) {
      command.add(argument.toString());
    }
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    process.getOutputStream().close();
    String out = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    return new Outcome(process.waitFor(), out);
  }
}
